package dev.steppe.client.template;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.steppe.budget.WorkBudget;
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

    Items(Map<String, String> values) {
        this.values = new TreeMap<>(values);
    }

    /** One item. Functions receive its value. */
    record Item(String key, String value) {
        @Override
        public String toString() {
            return value;
        }
    }

    /** An element of {@code .Tuples}. */
    record Tuple(
            @JsonProperty("K") String key,
            @JsonProperty("V") String value) {
        @Override
        public String toString() {
            return "{" + key + " " + value + "}";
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
        return value == null ? new Item("", "") : new Item(key, value);
    }

    /** What {@code .name} stands for: an item, or else a list of all items. */
    Object field(String name, WorkBudget budget) {
        if (values.containsKey(name)) {
            return item(name);
        }
        List<Object> list = budget.newList();
        switch (name) {
            case "Keys" -> list.addAll(values.keySet());
            case "Values" -> list.addAll(values.values());
            case "Tuples" -> values.forEach((key, value) -> list.add(new Tuple(key, value)));
            default -> {
                return item(name);
            }
        }
        return list;
    }
}
