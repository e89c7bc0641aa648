package dev.steppe.hcl;

import dev.steppe.hcl.Expression.Literal;
import dev.steppe.hcl.Expression.Name;
import dev.steppe.hcl.Expression.Step;
import dev.steppe.hcl.Expression.Traversal;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Sequence;
import java.math.BigDecimal;
import java.util.List;

/** Follows attributes and indexes into a value. */
final class Steps {
    private final Evaluator evaluator;
    private final Scope scope;

    Steps(Evaluator evaluator, Scope scope) {
        this.evaluator = evaluator;
        this.scope = scope;
    }

    HclValue follow(Traversal traversal) throws HclFault {
        List<Step> steps = traversal.steps();
        if (!(traversal.source() instanceof Name root) || scope.value(root.name()) != null) {
            return follow(evaluator.evaluate(traversal.source(), scope), steps);
        }
        Scope.Namespace namespace = scope.namespace(root.name());
        if (namespace == null) {
            checkConstant(steps);
            return Evaluator.forClients(traversal, root, scope);
        }
        if (!steps.isEmpty()) {
            Step first = steps.get(0);
            String name = null;
            if (first instanceof Step.Attribute attribute) {
                name = attribute.name();
            } else if (first instanceof Step.Index index) {
                name = evaluator.key(evaluator.evaluate(index.key(), scope), index.place());
            }
            if (name != null) {
                return follow(namespace.field(name, first.place()), steps.subList(1, steps.size()));
            }
        }
        return follow(evaluator.charged(namespace.all(root.place())), steps);
    }

    /** What clients fill in is passed on as written, so nothing of it can be computed here. */
    private static void checkConstant(List<Step> steps) throws HclFault {
        for (Step step : steps) {
            if (step instanceof Step.Index index && !(index.key() instanceof Literal)) {
                throw new HclFault(
                        index.key().place(),
                        "The index of a value that only clients know must be a plain text or number");
            }
        }
    }

    private HclValue follow(HclValue source, List<Step> steps) throws HclFault {
        HclValue value = source;
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (step instanceof Step.Splat splat) {
                value = splat(value, splat);
            } else if (step instanceof Step.Attribute attribute) {
                evaluator.spend(attribute.name().length(), attribute.place());
                value = field(value, attribute.name(), attribute.place());
            } else if (step instanceof Step.Index index) {
                HclValue key = evaluator.charged(evaluator.evaluate(index.key(), scope));
                value = item(value, key, index.place());
            }
        }
        return value;
    }

    private HclValue splat(HclValue value, Step.Splat splat) throws HclFault {
        evaluator.enter(splat.place());
        try {
            List<HclValue> items = evaluator.budget().newList();
            for (HclValue item : splatted(value)) {
                items.add(follow(item, splat.steps()));
            }
            return Sequence.of(items);
        } finally {
            evaluator.leave();
        }
    }

    /** A value that is no list counts as a list of one, and null as an empty one. */
    private static List<HclValue> splatted(HclValue value) {
        if (value instanceof Sequence list) {
            return list.items();
        }
        return value instanceof Null ? List.of() : List.of(value);
    }

    private static HclValue field(HclValue value, String name, Place place) throws HclFault {
        if (!(value instanceof Mapping map)) {
            throw new HclFault(
                    place, "There is no " + Excerpt.of(name) + " in " + Excerpt.of(value) + "; only a map has members");
        }
        HclValue field = map.fields().get(name);
        if (field == null) {
            throw new HclFault(
                    place,
                    () -> "The map has no member " + Excerpt.of(name)
                            + NearestName.advice(
                                    name, map.fields().keySet(), "add it, or write lookup(map, key, default)"));
        }
        return field;
    }

    /** Item {@code key} of a list, or the field of a map. */
    static HclValue item(HclValue value, HclValue key, Place place) throws HclFault {
        if (!(value instanceof Sequence list) || list.isSet()) {
            return field(value, Evaluator.keyText(key, place), place);
        }
        BigDecimal number = Conversion.number(key);
        if (number == null
                || number.signum() < 0
                || number.compareTo(BigDecimal.valueOf(list.items().size())) >= 0
                || number.stripTrailingZeros().scale() > 0) {
            int size = list.items().size();
            throw new HclFault(
                    place,
                    "The list has no item " + Excerpt.of(key) + "; "
                            + (size == 0 ? "it is empty" : "its items are 0 to " + (size - 1)));
        }
        return list.items().get(number.intValueExact());
    }
}
