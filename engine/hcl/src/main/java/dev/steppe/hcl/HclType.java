package dev.steppe.hcl;

import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.Expression.Call;
import dev.steppe.hcl.Expression.Field;
import dev.steppe.hcl.Expression.Fields;
import dev.steppe.hcl.Expression.Items;
import dev.steppe.hcl.Expression.Name;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The type of a variable, as its declaration writes it: {@code list(string)}. */
public sealed interface HclType {
    /** As written. */
    String text();

    /** {@code string}, {@code number}, {@code bool} or {@code any}. */
    record Simple(String text) implements HclType {
        /** Accepts every value. */
        public static final HclType ANY = new Simple("any");
    }

    /** {@code list}, {@code set} or {@code map} of items of one type. */
    record Of(String collection, HclType items) implements HclType {
        @Override
        public String text() {
            return collection + "(" + items.text() + ")";
        }
    }

    /** {@code tuple}: a list with a type for each item. */
    record Tuple(List<HclType> items) implements HclType {
        @Override
        public String text() {
            return "tuple(["
                    + String.join(", ", items.stream().map(HclType::text).toList()) + "])";
        }
    }

    /** {@code object}: a map with a type for each key, some of which may be absent. */
    record Structure(SortedMap<String, HclType> fields, TreeSet<String> optional) implements HclType {
        @Override
        public String text() {
            List<String> texts = new ArrayList<>();
            fields.forEach((name, type) -> texts.add(
                    name + " = " + (optional.contains(name) ? "optional(" + type.text() + ")" : type.text())));
            return "object({" + String.join(", ", texts) + "})";
        }
    }

    /** The type that {@code expression} writes. */
    static HclType of(Expression expression) throws HclFault {
        return of(expression, new WorkBudget(Evaluator.STEPS_MAX)); // No file is long enough to use that up.
    }

    /** The same within {@code budget}, for a type that a loop may read many times. */
    static HclType of(Expression expression, WorkBudget budget) throws HclFault {
        budget.spend(WorkBudget.VALUE_STEPS);
        if (expression instanceof Name name
                && List.of("string", "number", "bool", "any").contains(name.name())) {
            return new Simple(name.name());
        }
        if (expression instanceof Call call && call.arguments().size() == 1) {
            Expression argument = call.arguments().get(0);
            if (List.of("list", "set", "map").contains(call.name())) {
                return new Of(call.name(), of(argument, budget));
            }
            if (call.name().equals("tuple") && argument instanceof Items items) {
                List<HclType> types = new ArrayList<>();
                for (Expression item : items.items()) {
                    types.add(of(item, budget));
                }
                return new Tuple(types);
            }
            if (call.name().equals("object") && argument instanceof Fields fields) {
                return structure(fields, budget);
            }
        }
        throw new HclFault(
                expression.place(),
                "The type must be string, number, bool, any, list(…), set(…), map(…), object({…}) or tuple([…])");
    }

    private static Structure structure(Fields fields, WorkBudget budget) throws HclFault {
        SortedMap<String, HclType> types = new TreeMap<>(ValueOrder.OF_TEXTS);
        TreeSet<String> optional = new TreeSet<>();
        for (Field field : fields.fields()) {
            String name = field.key() instanceof Expression.Literal literal ? Conversion.text(literal.value()) : null;
            if (name == null) {
                throw new HclFault(field.key().place(), "The name of a member must be plain text");
            }
            Expression type = field.value();
            if (type instanceof Call call
                    && call.name().equals("optional")
                    && call.arguments().size() == 1) {
                optional.add(name);
                type = call.arguments().get(0);
            }
            budget.spend(name.length());
            types.put(name, of(type, budget));
        }
        return new Structure(types, optional);
    }

    /**
     * {@code value} as this type; the fault says why it cannot be. Null is of every type. The work counts against
     * {@code budget}: a type with optional fields makes more than it is given.
     */
    default HclValue convert(HclValue value, Place place, WorkBudget budget) throws HclFault {
        budget.spend(WorkBudget.VALUE_STEPS);
        if (value instanceof Null) {
            return value;
        }
        if (this instanceof Simple simple) {
            return simple(simple.text(), value, place);
        }
        if (this instanceof Of of && of.collection().equals("map") && value instanceof Mapping map) {
            SortedMap<String, HclValue> fields = new TreeMap<>(ValueOrder.OF_TEXTS);
            for (String key : map.fields().keySet()) {
                fields.put(key, of.items().convert(map.fields().get(key), place, budget));
            }
            return Mapping.of(fields);
        }
        if (this instanceof Of of && !of.collection().equals("map") && value instanceof Sequence list) {
            Collection<HclValue> unified =
                    of.items().equals(Simple.ANY) ? Conversion.unified(list.items()) : list.items();
            List<HclValue> items = new ArrayList<>();
            for (HclValue item : unified) {
                items.add(of.items().convert(item, place, budget));
            }
            return of.collection().equals("set") ? Sequence.setOf(items) : Sequence.of(items);
        }
        if (this instanceof Tuple tuple
                && value instanceof Sequence list
                && list.items().size() == tuple.items().size()) {
            List<HclValue> items = new ArrayList<>();
            for (int i = 0; i < tuple.items().size(); i++) {
                items.add(tuple.items().get(i).convert(list.items().get(i), place, budget));
            }
            return Sequence.of(items);
        }
        if (this instanceof Structure structure && value instanceof Mapping map) {
            return structure(structure, map, place, budget);
        }
        throw mismatch(value, place);
    }

    private static HclValue structure(Structure structure, Mapping map, Place place, WorkBudget budget)
            throws HclFault {
        SortedMap<String, HclValue> fields = new TreeMap<>(ValueOrder.OF_TEXTS);
        for (String name : structure.fields().keySet()) {
            budget.spend((long) WorkBudget.VALUE_STEPS + name.length());
            HclValue field = map.fields().get(name);
            if (field == null && !structure.optional().contains(name)) {
                throw new HclFault(
                        place, () -> "The value lacks " + Excerpt.of(name) + "; its type is " + structure.text());
            }
            fields.put(
                    name,
                    field == null ? new Null() : structure.fields().get(name).convert(field, place, budget));
        }
        return Mapping.of(fields);
    }

    private HclValue simple(String type, HclValue value, Place place) throws HclFault {
        if (type.equals("any")) {
            return value;
        }
        if (type.equals("bool")) {
            Boolean flag = Conversion.flag(value);
            if (flag != null) {
                return new HclValue.Bool(flag);
            }
        } else if (type.equals("number")) {
            BigDecimal number = Conversion.number(value);
            if (number != null) {
                return new Num(number);
            }
        } else {
            String text = Conversion.text(value);
            if (text != null) {
                return new Text(text);
            }
        }
        throw mismatch(value, place);
    }

    private HclFault mismatch(HclValue value, Place place) {
        return new HclFault(place, () -> "The value is " + Excerpt.of(value) + "; it must be of type " + text());
    }
}
