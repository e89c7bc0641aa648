package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private void table(Map<?, ?> map, String path, String margin) throws TemplateFault {
        for (Map.Entry<?, ?> field : map.entrySet()) {
            budget.spend(WorkBudget.VALUE_STEPS);
            if (field.getValue() != null && tables(field.getValue()).isEmpty()) {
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
        return isBare ? name : Escapes.json(name, false, budget);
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
        } else if (value instanceof Double number) {
            String digits = Floats.text(number, 'g', Floats.SHORTEST, budget);
            return digits.contains(".") || digits.contains("e") ? digits : digits + ".0";
        } else if (value == null) {
            throw new TemplateFault("writes a list with an empty element as TOML, which has no null");
        }
        return JsonForm.write(value, false, false, budget);
    }
}
