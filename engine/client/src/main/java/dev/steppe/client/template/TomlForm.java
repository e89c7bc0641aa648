package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.RecordValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes a map of a template as TOML, in the layout of Nomad. Fields without a value are left out. */
final class TomlForm {
    private final WorkBudget budget;
    private final MeteredText text;

    private TomlForm(WorkBudget budget) {
        this.budget = budget;
        text = budget.newText();
    }

    static String write(Map<?, ?> map, WorkBudget budget) throws TemplateFault {
        TomlForm form = new TomlForm(budget);
        form.table(map, "", "");
        return form.text.toString().strip();
    }

    /** Plain values come first: after a header they would belong to its table. */
    private void table(Map<?, ?> given, String path, String margin) throws TemplateFault {
        Map<?, ?> map = fields(given);
        for (Map.Entry<?, ?> field : map.entrySet()) {
            budget.spend(WorkBudget.VALUE_STEPS);
            if (tables(field.getValue()).isEmpty()) {
                text.append(margin + key(field.getKey()) + " = " + inline(field.getValue()) + "\n");
            }
        }
        for (Map.Entry<?, ?> field : map.entrySet()) {
            String name = path + key(field.getKey());
            budget.spend(name.length());
            boolean isRepeated = field.getValue() instanceof List<?>;
            for (Object table : tables(field.getValue())) {
                text.append(isRepeated || path.isEmpty() ? "\n" : "")
                        .append(margin + (isRepeated ? "[[" + name + "]]\n" : "[" + name + "]\n"));
                table((Map<?, ?>) table, name + ".", margin + "  ");
            }
        }
    }

    /** A record has its visible fields, and a variable a table for each item. */
    private static Map<?, ?> fields(Map<?, ?> map) {
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
        if (map instanceof RecordValue record) {
            record.visibleFields().forEach(field -> fields.put(field.name(), field.value()));
        } else if (map instanceof Items items) {
            items.forEach((key, value) -> fields.put(key, new TreeMap<>(Map.of("Key", key, "Value", value))));
        } else {
            fields.putAll(map);
        }
        fields.values().removeIf(Values::isNil);
        return fields;
    }

    /** The map that {@code value} is, or the maps that it consists of. */
    private static List<?> tables(@Nullable Object value) {
        if (value instanceof List<?> list && list.stream().allMatch(Map.class::isInstance)) {
            return list;
        }
        return value instanceof Map<?, ?> ? List.of(value) : List.of();
    }

    private String key(Object key) {
        String name = key.toString();
        boolean isBare = !name.isEmpty()
                && name.chars()
                        .allMatch(
                                code -> code == '_' || code == '-' || (code <= 'z' && Character.isLetterOrDigit(code)));
        return isBare ? name : Escapes.toml(name, budget);
    }

    private String inline(@Nullable Object value) throws TemplateFault {
        budget.spend(WorkBudget.VALUE_STEPS);
        if (value instanceof List<?> || value instanceof Map<?, ?>) {
            List<String> parts = new ArrayList<>();
            for (Map.Entry<Object, Object> entry : Values.entries(value)) {
                parts.add((value instanceof List<?> ? "" : key(entry.getKey()) + " = ") + inline(entry.getValue()));
            }
            String joined = budget.join(", ", parts);
            return value instanceof List<?> ? "[" + joined + "]" : "{" + joined + "}";
        } else if (Values.numeric(value) instanceof Double number) {
            String digits = Floats.text(number, 'f', Floats.SHORTEST, budget);
            return digits.contains(".") ? digits : digits + ".0";
        } else if (value == null) {
            throw new TemplateFault("writes a list with an empty element as TOML, which has no null");
        }
        return value instanceof String string
                ? Escapes.toml(string, budget)
                : JsonForm.write(value, false, false, budget);
    }
}
