package dev.steppe.client.template;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.RecordValue;
import dev.steppe.client.provider.TypedMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds and changes the maps of a template. They are ordered by key, as Go iterates them. */
final class Maps {
    private Maps() {}

    /** Every map of a template but a record and the items of a variable may be changed in place. */
    @SuppressWarnings("unchecked") // Functions make only maps with texts as keys.
    static Map<String, @Nullable Object> changeable(Map<?, ?> map) throws TemplateFault {
        if (map instanceof TreeMap<?, ?>) {
            return (Map<String, @Nullable Object>) map;
        }
        throw new TemplateFault("changes "
                + (map instanceof RecordValue record
                        ? record.noun() + ", whose fields are fixed"
                        : "the items of a variable; change a copy made by sprig_deepCopy"));
    }

    /** Whether it is or contains a map that can be changed in place. */
    static boolean mayChange(@Nullable Object value, WorkBudget budget) {
        budget.spend(1);
        for (Object element : value instanceof List<?> list ? list : List.of()) {
            if (mayChange(element, budget)) {
                return true;
            }
        }
        return value instanceof TreeMap<?, ?>;
    }

    /**
     * Adds the fields of {@code source} to {@code target}, also in the maps that both have under one key.
     *
     * @param overwrites whether other values of {@code target} are replaced too, and not only empty ones
     */
    static Map<?, ?> merged(Map<?, ?> target, Map<?, ?> source, boolean overwrites, WorkBudget budget)
            throws TemplateFault {
        Map<String, @Nullable Object> fields = changeable(target);
        // A copy, so that no map becomes a part of itself while it is merged.
        for (Map.Entry<Object, Object> field : Values.entries(Values.ordered(source))) {
            budget.spend(4L * WorkBudget.VALUE_STEPS);
            Object present = fields.get(field.getKey().toString());
            if (present instanceof Map<?, ?> inner && field.getValue() instanceof Map<?, ?> added) {
                merged(inner, added, overwrites, budget);
            } else if (overwrites || !Values.isTrue(present)) {
                fields.put(field.getKey().toString(), field.getValue());
            }
        }
        return target;
    }

    /** Nested maps for keys such as {@code a/b}. */
    static Map<?, ?> exploded(Map<?, ?> flat, WorkBudget budget) throws TemplateFault {
        Map<String, @Nullable Object> root = new TreeMap<>();
        for (Map.Entry<Object, Object> field : Values.entries(flat)) {
            List<String> steps = budget.split(field.getKey().toString(), "/");
            Map<String, @Nullable Object> level = root;
            for (String step : steps.subList(0, steps.size() - 1)) {
                budget.spend(4L * WorkBudget.VALUE_STEPS);
                if (!(level.computeIfAbsent(step, absent -> new TreeMap<>()) instanceof Map<?, ?> inner)) {
                    throw TemplateFault.quoting(
                            "gives explodeMap the key " + step + " both with a value and as a folder");
                }
                level = changeable(inner);
            }
            level.put(steps.get(steps.size() - 1), Values.ordered(field.getValue()));
        }
        return root;
    }

    /** The map of a text such as {@code a=1,b=2}. */
    static Map<?, ?> ofPairs(String text, String between, String within, WorkBudget budget) throws TemplateFault {
        if (between.isEmpty() || within.isEmpty()) {
            throw new TemplateFault("gives splitToMap an empty separator");
        }
        TypedMap map = TypedMap.ofTexts();
        for (String pair : budget.split(text, between)) {
            budget.spendOnSearch(pair, within);
            int end = pair.indexOf(within);
            if (end >= 0) {
                map.put(pair.substring(0, end), pair.substring(end + within.length()));
            }
        }
        return map;
    }
}
