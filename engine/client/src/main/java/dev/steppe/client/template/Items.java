package dev.steppe.client.template;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.RecordValue;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The items of a variable, in the order of their keys, with the fields that Nomad gives them. */
final class Items extends AbstractMap<String, String> {
    private final SortedMap<String, String> values;
    private final String path;
    private final String namespace;

    /** @param written the path as the template has it */
    Items(String written, String namespace, Map<String, String> values) {
        path = VariableName.parse(written).path();
        this.namespace = namespace;
        this.values = new TreeMap<>(values);
    }

    /** One item. Functions receive its value. */
    record Item(String key, String value, Items variable) {
        @Override
        public String toString() {
            return value;
        }
    }

    /** What {@code .Metadata} and {@code .Parent} stand for. */
    record Metadata(Items variable) {
        Object field(String name) throws TemplateFault {
            return switch (name) {
                case "Path" -> variable.path;
                case "Namespace" -> variable.namespace;
                case "Items" -> variable;
                default ->
                    throw new TemplateFault(
                            "reads ." + name + " of a variable; clients know Path, Namespace and Items");
            };
        }

        @Override
        public String toString() {
            return variable.path;
        }
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        return values.entrySet();
    }

    @Override
    public @Nullable String get(Object key) {
        return values.get(key);
    }

    /** An empty item if there is none with {@code key}. */
    Item item(String key) {
        String value = values.get(key);
        return value == null ? new Item("", "", this) : new Item(key, value, this);
    }

    /** What {@code .name} stands for: an item, or else a field that every variable has. */
    Object field(String name, boolean refusesMissingKeys, WorkBudget budget) throws TemplateFault {
        if (values.containsKey(name)) {
            return item(name);
        }
        List<Object> list = budget.newList();
        switch (name) {
            case "Keys" -> list.addAll(values.keySet());
            case "Values" -> list.addAll(values.values());
            case "Tuples" ->
                values.forEach((key, value) -> list.add(RecordValue.plain("an element of Tuples")
                        .add("K", key)
                        .add("V", value)
                        .build()));
            case "Metadata", "Parent" -> {
                return new Metadata(this);
            }
            case "ItemsMap" -> {
                return this;
            }
            default -> {
                if (refusesMissingKeys) {
                    throw Values.missingKey(name);
                }
                return item(name);
            }
        }
        return list;
    }
}
