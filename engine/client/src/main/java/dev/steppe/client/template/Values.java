package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.ConsulChecks;
import dev.steppe.client.provider.JsonNumber;
import dev.steppe.client.provider.NilList;
import dev.steppe.client.provider.RecordValue;
import dev.steppe.client.provider.TypedMap;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** How Go treats values: texts, numbers, flags, lists, maps, records and nothing. */
final class Values {
    private Values() {}

    /** Whether it is not empty. */
    static boolean isTrue(@Nullable Object value) {
        return switch (value) {
            case Boolean flag -> flag;
            case Number number -> number.doubleValue() != 0;
            case String text -> !text.isEmpty();
            case List<?> list -> !list.isEmpty();
            case Items.Item item -> !item.value().isEmpty();
            case null, default -> value instanceof Map<?, ?> map ? !map.isEmpty() : value != null;
        };
    }

    /** Whether JSON has {@code null} for it. */
    static boolean isNil(@Nullable Object value) {
        return value == null
                || value instanceof NilList
                || (value instanceof RecordValue record && record.isEmpty())
                || (value instanceof TypedMap map && map.isNil());
    }

    /** Whether Nomad passes it by a pointer, which Go's functions print with an ampersand. */
    static boolean isPointer(@Nullable Object value) {
        return value instanceof Items || (value instanceof RecordValue record && record.isPointer() && !isNil(record));
    }

    /** As Go's functions print it. */
    static String text(@Nullable Object value, WorkBudget budget) {
        return isPointer(value) ? "&" + written(value, budget) : written(value, budget);
    }

    /** As an action writes it. */
    static String written(@Nullable Object value, WorkBudget budget) {
        if (value == null) {
            return Template.NO_VALUE;
        }
        return value instanceof String text
                ? text
                : print(value, budget.newText(), budget).toString();
    }

    private static MeteredText print(@Nullable Object value, MeteredText text, WorkBudget budget) {
        String separator = "";
        return switch (value) {
            case RecordValue record -> {
                if (isNil(record)) {
                    yield text.append("<nil>");
                }
                text.append('{');
                for (RecordValue.Field field : record.visibleFields()) {
                    print(field.value(), text.append(separator), budget);
                    separator = " ";
                }
                yield text.append('}');
            }
            case List<?> list -> {
                text.append('[');
                for (Object element : list) {
                    print(element, text.append(separator), budget);
                    separator = " ";
                }
                yield text.append(']');
            }
            case Map<?, ?> map -> {
                text.append("map[");
                for (Map.Entry<?, ?> field : map.entrySet()) {
                    print(field.getValue(), text.append(separator + field.getKey() + ":"), budget);
                    separator = " ";
                }
                yield text.append(']');
            }
            case Double number -> text.append(Floats.text(number, 'g', Floats.SHORTEST, budget));
            case null, default -> text.append(value == null ? "<nil>" : value.toString());
        };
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

    /** The fault of {@code error_on_missing_key}. */
    static TemplateFault missingKey(String name) {
        return new TemplateFault("reads the key \"" + name + "\", which does not exist, and has error_on_missing_key;"
                + " add the key, or correct its name");
    }

    /** The value of a key; for an absent one, the zero of the map's type. A record must have the field. */
    static @Nullable Object element(Map<?, ?> map, String key) throws TemplateFault {
        if (map instanceof Items items) {
            return items.item(key);
        } else if (map.containsKey(key)) {
            return map.get(key);
        } else if (map instanceof RecordValue record) {
            throw TemplateFault.quoting(noField(record, key));
        }
        return map instanceof TypedMap typed ? typed.zero() : null;
    }

    private static String noField(RecordValue record, String name) {
        return "asks for ." + name + " of " + record.noun()
                + (record.isEmpty() ? "" : ", which has only " + String.join(", ", record.keySet()));
    }

    /** What {@code .name} stands for. */
    static @Nullable Object field(@Nullable Object of, String name, boolean refusesMissingKeys, WorkBudget budget)
            throws TemplateFault {
        if (of instanceof Items items) {
            return items.field(name, refusesMissingKeys, budget);
        } else if (of instanceof RecordValue record && !record.containsKey(name)) {
            throw new TemplateFault(noField(record, name));
        } else if (of instanceof Map<?, ?> map) {
            if (refusesMissingKeys && !map.containsKey(name)) {
                throw missingKey(name);
            }
            return element(map, name);
        } else if (of instanceof JsonNumber number && name.equals("String")) {
            return number.digits();
        } else if (of instanceof JsonNumber number && name.equals("Float64")) {
            return number.value().doubleValue();
        } else if (of instanceof JsonNumber number && name.equals("Int64") && number.value() instanceof Long whole) {
            return whole;
        } else if (of instanceof Items.Metadata metadata) {
            return metadata.field(name);
        } else if (of instanceof Items.Item item
                && List.of("Metadata", "Parent").contains(name)) {
            return new Items.Metadata(item.variable());
        } else if (of instanceof Items.Item item
                && List.of("Key", "Value", "String").contains(name)) {
            return name.equals("Key") ? item.key() : item.value();
        } else if (of instanceof List<?> list
                && name.equals("AggregatedStatus")
                && list.stream().allMatch(ConsulChecks::isCheck)) {
            budget.spend(list.size());
            return ConsulChecks.worstStatus(list);
        }
        throw new TemplateFault("asks for ." + name + " of " + kind(of));
    }

    /** A number of a secret as a number; every other value as it is. */
    static @Nullable Object numeric(@Nullable Object value) {
        return value instanceof JsonNumber number ? number.value() : value;
    }

    /** A number of a secret as a text; every other value as it is. */
    static @Nullable Object textual(@Nullable Object value) {
        return value instanceof JsonNumber number ? number.digits() : value;
    }

    /** Compares numbers, or texts by their bytes. */
    static int compare(@Nullable Object left, @Nullable Object right) throws TemplateFault {
        if (textual(left) instanceof String first && textual(right) instanceof String second) {
            return ByteText.compare(first, second);
        } else if (numeric(left) instanceof Long first && numeric(right) instanceof Long second) {
            return Long.compare(first, second);
        } else if (numeric(left) instanceof Number first && numeric(right) instanceof Number second) {
            return Double.compare(first.doubleValue() + 0.0, second.doubleValue() + 0.0); // The zeros are equal.
        }
        throw new TemplateFault("compares " + kind(left) + " with " + kind(right)
                + "; convert one of them, for instance with parseInt");
    }

    static boolean isEqual(@Nullable Object left, @Nullable Object right) throws TemplateFault {
        if (left == null || right == null) {
            return isNil(left) && isNil(right);
        } else if ((left instanceof Boolean && right instanceof Boolean)
                || (left instanceof RecordValue && right instanceof RecordValue)) {
            return left.equals(right);
        }
        return compare(left, right) == 0;
    }

    static String kind(@Nullable Object value) {
        return switch (value) {
            case null -> "nothing";
            case String _, Items.Item _ -> "a text";
            case Number _, JsonNumber _ -> "a number";
            case Boolean _ -> "a flag";
            case RecordValue record -> record.noun();
            case List<?> _ -> "a list";
            default -> "a map";
        };
    }

    /** The name of its type in Go. */
    static String goType(@Nullable Object value) {
        if (value instanceof JsonNumber) {
            return "json.Number";
        } else if (value instanceof TypedMap map && map.zero() instanceof String) {
            return "map[string]string";
        }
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
        } else if (isPointer(value) || value instanceof RecordValue) {
            return isPointer(value) || isNil(value) ? "ptr" : "struct";
        } else if (value instanceof List<?> || value instanceof Map<?, ?>) {
            return value instanceof List<?> ? "slice" : "map";
        }
        return value == null ? "invalid" : value instanceof Boolean ? "bool" : "string";
    }

    /** Java also accepts the digits of other scripts. */
    static long parseInt(String text) {
        if (text.chars().anyMatch(code -> code > 'z')) {
            throw new NumberFormatException();
        }
        return Long.parseLong(text);
    }

    /** Java also accepts blanks, a suffix for the type and numbers that are too large, and has other words. */
    static double parseFloat(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "nan" -> Double.NaN;
            case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
            case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
            default -> {
                if (!text.chars().allMatch(code -> "0123456789+-.eE".indexOf(code) >= 0)
                        || Double.isInfinite(Double.parseDouble(text))) {
                    throw new NumberFormatException();
                }
                yield Double.parseDouble(text);
            }
        };
    }

    /** A deep copy with ordered maps, as Go iterates them. */
    static @Nullable Object ordered(@Nullable Object value) {
        return ordered(value, scalar -> scalar);
    }

    /** The same with the keys converted, and the values that are neither lists, maps nor records. */
    static @Nullable Object ordered(@Nullable Object value, UnaryOperator<Object> conversion) {
        return switch (value) {
            case RecordValue record -> record.mapped(field -> ordered(field, conversion));
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> fields =
                        map instanceof TypedMap typed ? typed.emptyCopy() : new TreeMap<>();
                map.forEach((name, field) -> fields.put(conversion.apply(name).toString(), ordered(field, conversion)));
                yield fields;
            }
            case List<?> list
            when !isNil(list) -> {
                List<Object> elements = new ArrayList<>();
                list.forEach(element -> elements.add(ordered(element, conversion)));
                yield elements;
            }
            case null, default -> value == null ? null : conversion.apply(value);
        };
    }
}
