package dev.steppe.client.template;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.NilList;
import dev.steppe.client.provider.TypedMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What one rendering stores by the {@code scratch} functions. Maps are copied, so that none can contain itself. */
final class Scratch {
    private final Map<String, @Nullable Object> values = new HashMap<>();
    private final Map<String, Map<String, @Nullable Object>> maps = new HashMap<>();
    private final WorkBudget budget;

    Scratch(WorkBudget budget) {
        this.budget = budget;
    }

    boolean has(String key) {
        return values.containsKey(key) || maps.containsKey(key);
    }

    @Nullable
    Object get(String key) {
        Map<String, @Nullable Object> map = maps.get(key);
        return map == null ? values.get(key) : copy(map);
    }

    /** Returns the empty text that the action writes. */
    String set(String key, @Nullable Object value, boolean replaces) {
        if (replaces || !has(key)) {
            values.remove(key);
            maps.remove(key);
            if (value instanceof TreeMap<?, ?> map) {
                maps.put(key, copy(map));
            } else {
                values.put(key, value);
            }
        }
        return "";
    }

    /** Returns the empty text that the action writes. */
    String setInMap(String key, String field, @Nullable Object value, boolean replaces) throws TemplateFault {
        if (values.containsKey(key)) {
            throw TemplateFault.quoting(
                    "uses \"" + key + "\" of scratch as a map, but it is " + Values.kind(values.get(key)));
        }
        Map<String, @Nullable Object> map = maps.computeIfAbsent(key, absent -> new TreeMap<>());
        if (replaces || !map.containsKey(field)) {
            map.put(field, value);
        }
        return "";
    }

    /** In the order of their keys. */
    List<?> valuesOfMap(String key) {
        List<@Nullable Object> list = budget.newList();
        list.addAll(maps.getOrDefault(key, Map.of()).values());
        return maps.containsKey(key) ? list : NilList.INSTANCE;
    }

    private Map<String, @Nullable Object> copy(Map<?, ?> map) {
        budget.spend((long) WorkBudget.VALUE_STEPS * map.size());
        Map<String, @Nullable Object> copy = map instanceof TypedMap typed ? typed.emptyCopy() : new TreeMap<>();
        map.forEach((field, value) -> copy.put(String.valueOf(field), value));
        return copy;
    }
}
