package dev.steppe.hcl;

import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Functions of lists, sets and maps. */
final class CollectionFunctions {
    /** Most numbers that {@code range} makes. */
    private static final int RANGE_MAX = 1_024;

    private CollectionFunctions() {}

    static void addTo(Functions functions) {
        functions.add("length", 1, 1, CollectionFunctions::length);
        functions.add("concat", 1, -1, args -> {
            List<HclValue> all = new ArrayList<>();
            for (int i = 0; i < args.count(); i++) {
                all.addAll(args.items(i));
            }
            return Sequence.of(all);
        });
        functions.add(
                "contains",
                2,
                2,
                args -> new Bool(args.items(0).stream()
                        .anyMatch(item -> ValueOrder.INSTANCE.compare(item, args.value(1)) == 0)));
        functions.add("distinct", 1, 1, args -> {
            Set<HclValue> seen = new TreeSet<>(ValueOrder.INSTANCE); // Hash codes of texts can be made to collide.
            return Sequence.of(
                    Conversion.unified(args.items(0)).stream().filter(seen::add).toList());
        });
        functions.add(
                "compact",
                1,
                1,
                args -> Sequence.ofTexts(args.texts(0, true).stream()
                        .filter(text -> !text.isEmpty())
                        .toList()));
        functions.add("element", 2, 2, CollectionFunctions::element);
        functions.add("index", 2, 2, args -> Steps.item(args.value(0), args.value(1), args.place(1)));
        functions.add("flatten", 1, 1, args -> {
            List<HclValue> flat = new ArrayList<>();
            flatten(args.items(0), flat);
            return Sequence.of(flat);
        });
        functions.add("reverse", 1, 1, CollectionFunctions::reversed);
        functions.add("slice", 3, 3, args -> {
            List<HclValue> items = args.items(0);
            int end = args.whole(2, 0, items.size());
            return Sequence.of(List.copyOf(items.subList(args.whole(1, 0, end), end)));
        });
        functions.add("sort", 1, 1, args -> {
            List<String> texts = args.texts(0, false);
            texts.sort(ValueOrder.OF_TEXTS);
            return Sequence.ofTexts(texts);
        });
        functions.add("chunklist", 2, 2, CollectionFunctions::chunks);
        functions.add("range", 1, 3, CollectionFunctions::range);
        functions.add("coalesce", 1, -1, CollectionFunctions::firstValue);
        functions.add("coalescelist", 1, -1, CollectionFunctions::firstFilled);
        addMaps(functions);
        SetFunctions.addTo(functions);
    }

    private static void addMaps(Functions functions) {
        functions.add(
                "keys",
                1,
                1,
                args -> Sequence.ofTexts(List.copyOf(args.map(0).fields().keySet())));
        functions.add(
                "values",
                1,
                1,
                args -> Sequence.of(List.copyOf(args.map(0).fields().values())));
        functions.add("lookup", 2, 3, args -> {
            HclValue value = args.map(0).fields().get(args.text(1));
            if (value == null && args.count() == 2) {
                throw args.fault(1, "is no key of the map; add it, or a third argument for that case");
            }
            return value == null ? args.value(2) : value;
        });
        functions.add("merge", 0, -1, args -> {
            Map<String, HclValue> merged = new TreeMap<>(ValueOrder.OF_TEXTS);
            for (int i = 0; i < args.count(); i++) {
                if (!(args.value(i) instanceof Null)) {
                    merged.putAll(args.map(i).fields());
                }
            }
            return Mapping.of(merged);
        });
        functions.add("zipmap", 2, 2, args -> {
            List<String> keys = args.texts(0, false);
            List<HclValue> values = args.items(1);
            if (keys.size() != values.size()) {
                throw args.fault("has " + keys.size() + " keys and " + values.size() + " values; make them equal");
            }
            Map<String, HclValue> zipped = new TreeMap<>(ValueOrder.OF_TEXTS);
            for (int i = 0; i < keys.size(); i++) {
                zipped.put(keys.get(i), values.get(i));
            }
            return Mapping.of(zipped);
        });
    }

    private static HclValue length(Arguments arguments) throws HclFault {
        HclValue value = arguments.value(0);
        if (value instanceof Mapping map) {
            return Num.of(map.fields().size());
        }
        if (value instanceof Text) {
            throw arguments.fault(0, "is a text; use strlen for it");
        }
        return Num.of(arguments.items(0).size());
    }

    /** Counts on from the start after the last item. */
    private static HclValue element(Arguments arguments) throws HclFault {
        List<HclValue> items = arguments.items(0);
        if (items.isEmpty()) {
            throw arguments.fault(0, "is an empty list; it must have an item");
        }
        return items.get(Math.floorMod(arguments.whole(1, Integer.MIN_VALUE, Integer.MAX_VALUE), items.size()));
    }

    private static void flatten(List<HclValue> items, List<HclValue> flat) {
        for (HclValue item : items) {
            if (item instanceof Sequence list) {
                flatten(list.items(), flat);
            } else {
                flat.add(item);
            }
        }
    }

    private static HclValue reversed(Arguments arguments) throws HclFault {
        if (arguments.value(0) instanceof Sequence list) {
            List<HclValue> items = new ArrayList<>(list.items());
            Collections.reverse(items);
            return Sequence.of(items);
        }
        return new Text(new Characters(arguments.text(0)).reversed());
    }

    /** Size 0 stands for one chunk with everything. */
    private static HclValue chunks(Arguments arguments) throws HclFault {
        List<HclValue> items = Conversion.unified(arguments.items(0));
        int size = arguments.whole(1, 0, Integer.MAX_VALUE);
        List<HclValue> chunks = arguments.budget().newList();
        int step = size == 0 ? Math.max(1, items.size()) : size;
        for (int start = 0; start < items.size(); start += Math.min(step, items.size() - start)) {
            chunks.add(Sequence.of(items.subList(start, start + Math.min(step, items.size() - start))));
        }
        return Sequence.of(chunks);
    }

    private static HclValue range(Arguments arguments) throws HclFault {
        BigDecimal start = arguments.count() == 1 ? BigDecimal.ZERO : arguments.number(0);
        BigDecimal end = arguments.number(arguments.count() == 1 ? 0 : 1);
        boolean isDown = end.compareTo(start) < 0;
        BigDecimal step =
                arguments.count() == 3 ? arguments.number(2) : isDown ? BigDecimal.ONE.negate() : BigDecimal.ONE;
        boolean leadsAway = step.signum() < 0 != isDown && end.compareTo(start) != 0;
        if (step.signum() == 0 || leadsAway) {
            throw arguments.fault("never reaches its end with this step; change the step");
        }
        List<HclValue> numbers = arguments.budget().newList();
        for (BigDecimal next = start; (next.compareTo(end) > 0) == isDown && next.compareTo(end) != 0; ) {
            if (numbers.size() == RANGE_MAX) {
                throw arguments.fault("makes more than " + RANGE_MAX + " numbers; make the range smaller");
            }
            numbers.add(new Num(next));
            next = next.add(step);
        }
        return Sequence.of(numbers);
    }

    private static HclValue firstValue(Arguments arguments) throws HclFault {
        List<HclValue> typed = Conversion.unified(arguments.values());
        for (HclValue value : typed) {
            if (!(value instanceof Null)) {
                return value;
            }
        }
        throw arguments.fault("has only null arguments; add one with a value");
    }

    private static HclValue firstFilled(Arguments arguments) throws HclFault {
        for (int i = 0; i < arguments.count(); i++) {
            if (!arguments.items(i).isEmpty()) {
                return arguments.value(i);
            }
        }
        throw arguments.fault("has only empty lists; add one with an item");
    }
}
