package dev.steppe.jobfile;

import dev.steppe.hcl.Evaluator;
import dev.steppe.hcl.HclBody.Attribute;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclValue;
import dev.steppe.hcl.NearestName;
import dev.steppe.hcl.Place;
import dev.steppe.hcl.Scope;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** The values of {@code locals}. Each is computed when it is first used, so they may stand in any order. */
final class LocalValues implements Scope.Namespace {
    private final Map<String, Attribute> written;
    private final Evaluator evaluator;
    private final Map<String, HclValue> known = new TreeMap<>();
    private final TreeSet<String> open = new TreeSet<>();
    private Scope scope = Scope.CONSTANT;

    LocalValues(Map<String, Attribute> written, Evaluator evaluator) {
        this.written = written;
        this.evaluator = evaluator;
    }

    /** Sets the names that the values may use, this namespace among them. */
    void useIn(Scope file) {
        scope = file;
    }

    @Override
    public HclValue field(String name, Place place) throws HclFault {
        HclValue value = known.get(name);
        if (value != null) {
            return value;
        }
        Attribute attribute = written.get(name);
        if (attribute == null) {
            throw new HclFault(
                    place,
                    () -> "There is no local." + WrittenNames.printable(name)
                            + NearestName.advice(name, written.keySet(), "add it to the block locals"));
        }
        if (!open.add(name)) {
            throw new HclFault(place, "local." + name + " needs its own value; break the circle");
        }
        try {
            value = evaluator.evaluate(attribute.value(), scope);
        } finally {
            open.remove(name);
        }
        known.put(name, value);
        return value;
    }

    @Override
    public HclValue all(Place place) throws HclFault {
        for (String name : written.keySet()) {
            field(name, place);
        }
        return HclValue.Mapping.of(known);
    }
}
