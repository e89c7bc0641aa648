package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** How Go treats values: texts, whole and other numbers, flags, lists, objects and nothing. */
final class Values {
    private Values() {}

    /** Whether it is not empty. */
    static boolean isTrue(@Nullable Object value) {
        if (value instanceof Boolean flag) {
            return flag;
        } else if (value instanceof Number number) {
            return number.doubleValue() != 0;
        } else if (value instanceof String text) {
            return !text.isEmpty();
        } else if (value instanceof List<?> list) {
            return !list.isEmpty();
        } else if (value instanceof Items.Item item) {
            return !item.value().isEmpty();
        }
        return value instanceof Map<?, ?> map ? !map.isEmpty() : value != null;
    }

    /** As Go prints it. */
    static String text(@Nullable Object value, WorkBudget budget) {
        if (value == null) {
            return "<no value>";
        }
        return value instanceof String text
                ? text
                : print(value, budget.newText(), budget).toString();
    }

    private static MeteredText print(@Nullable Object value, MeteredText text, WorkBudget budget) {
        String separator = "";
        if (value instanceof List<?> list) {
            text.append('[');
            for (Object element : list) {
                print(element, text.append(separator), budget);
                separator = " ";
            }
            return text.append(']');
        } else if (value instanceof Map<?, ?> map) {
            text.append("map[");
            for (Map.Entry<?, ?> field : map.entrySet()) {
                print(field.getValue(), text.append(separator + field.getKey() + ":"), budget);
                separator = " ";
            }
            return text.append(']');
        } else if (value instanceof Double number) {
            return text.append(Floats.text(number, 'g', Floats.SHORTEST, budget));
        }
        return text.append(value == null ? "<nil>" : value.toString());
    }

    /** What {@code range} goes through: positions and elements, or names and fields. */
    static List<Map.Entry<Object, Object>> entries(@Nullable Object value) throws TemplateFault {
        List<Map.Entry<Object, Object>> entries = new ArrayList<>();
        if (value instanceof List<?> list) {
            long position = 0;
            for (Object item : list) {
                entries.add(new SimpleEntry<>(position++, item));
            }
        } else if (value instanceof Items items) {
            items.keySet().forEach(key -> entries.add(new SimpleEntry<>(key, items.item(key))));
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((name, field) -> entries.add(new SimpleEntry<>(name, field)));
        } else if (value != null) {
            throw new TemplateFault("cannot go through " + kind(value) + " with range");
        }
        return entries;
    }

    /** The field of an object; nothing if it has none. */
    static @Nullable Object field(@Nullable Object of, String name, WorkBudget budget) throws TemplateFault {
        if (of instanceof Items items) {
            return items.field(name, budget);
        } else if (of instanceof Map<?, ?> map) {
            return map.get(name);
        } else if (of instanceof Items.Metadata metadata) {
            return metadata.field(name);
        } else if (of instanceof Items.Item item
                && List.of("Metadata", "Parent").contains(name)) {
            return new Items.Metadata(item.variable());
        } else if (of instanceof Items.Item item
                && List.of("Key", "Value", "String").contains(name)) {
            return name.equals("Key") ? item.key() : item.value();
        } else if (of instanceof Items.Tuple tuple && List.of("K", "V").contains(name)) {
            return name.equals("K") ? tuple.key() : tuple.value();
        }
        throw new TemplateFault("asks for ." + name + " of " + kind(of));
    }

    /** Compares numbers, or texts. */
    static int compare(@Nullable Object left, @Nullable Object right) throws TemplateFault {
        if (left instanceof Long first && right instanceof Long second) {
            return Long.compare(first, second);
        } else if (left instanceof Number former && right instanceof Number latter) {
            return Double.compare(former.doubleValue(), latter.doubleValue());
        } else if (left instanceof String leftText && right instanceof String other) {
            return leftText.compareTo(other);
        }
        throw new TemplateFault("compares " + kind(left) + " with " + kind(right)
                + "; convert one of them, for instance with parseInt");
    }

    static boolean isEqual(@Nullable Object left, @Nullable Object right) throws TemplateFault {
        if (left == null || right == null || (left instanceof Boolean && right instanceof Boolean)) {
            return Objects.equals(left, right);
        }
        return compare(left, right) == 0;
    }

    static String kind(@Nullable Object value) {
        if (value == null) {
            return "nothing";
        } else if (value instanceof String || value instanceof Items.Item) {
            return "a text";
        } else if (value instanceof Number) {
            return "a number";
        } else if (value instanceof Boolean) {
            return "a flag";
        }
        return value instanceof List ? "a list" : "an object";
    }

    /** The name of its type in Go. */
    static String goType(@Nullable Object value) {
        return switch (goKind(value)) {
            case "invalid" -> "<nil>";
            case "slice" -> "[]interface {}";
            case "map" -> "map[string]interface {}";
            default -> goKind(value);
        };
    }

    /** The name of its kind in Go. */
    static String goKind(@Nullable Object value) {
        if (value instanceof Number) {
            return value instanceof Long ? "int" : "float64";
        } else if (value instanceof List<?> || value instanceof Map<?, ?>) {
            return value instanceof List<?> ? "slice" : "map";
        }
        return value == null ? "invalid" : value instanceof Boolean ? "bool" : "string";
    }

    /** Java also accepts blanks and a suffix for the type. */
    static double parseFloat(String text) {
        if (!text.chars().allMatch(code -> "0123456789+-.eE".indexOf(code) >= 0)) {
            throw new NumberFormatException();
        }
        return Double.parseDouble(text);
    }

    /** A deep copy with ordered maps, as Go iterates them. */
    static @Nullable Object ordered(@Nullable Object value) {
        return ordered(value, number -> number);
    }

    /** The same with other numbers. */
    static @Nullable Object ordered(@Nullable Object value, UnaryOperator<Number> conversion) {
        if (value instanceof Map<?, ?> map) {
            TreeMap<String, Object> fields = new TreeMap<>();
            map.forEach((name, field) -> fields.put(String.valueOf(name), ordered(field, conversion)));
            return fields;
        } else if (value instanceof List<?> list) {
            List<Object> elements = new ArrayList<>();
            list.forEach(element -> elements.add(ordered(element, conversion)));
            return elements;
        }
        return value instanceof Number number ? conversion.apply(number) : value;
    }
}
