package dev.steppe.client.driver;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The {@code config} of a task, as the job has it: texts, numbers, flags, lists and maps. Remembers which options a
 * driver has read, so that {@link #refuseRest} finds misspelled ones. Owned by one thread.
 */
public final class TaskOptions {
    private static final int DIGITS_MAX = 18;

    private final Map<String, Object> values;
    private final Set<String> known = new HashSet<>();

    private TaskOptions(Map<String, Object> values) {
        this.values = values;
    }

    /** Options with these values: {@code String}, {@code Number}, {@code Boolean}, {@code List} and {@code Map}. */
    public static TaskOptions of(Map<String, Object> values) {
        return new TaskOptions(Collections.unmodifiableMap(new LinkedHashMap<>(values)));
    }

    /** All values by name. */
    public Map<String, Object> values() {
        return values;
    }

    /** The same options, none of them read yet. */
    public TaskOptions unread() {
        return new TaskOptions(values);
    }

    /** A text; numbers and flags count as their text. */
    public String text(String name, String whenAbsent) throws DriverFault {
        Object value = take(name);
        return value == null ? whenAbsent : scalar(name, value);
    }

    /** A text that must be there. */
    public String text(String name) throws DriverFault {
        String text = text(name, "");
        if (text.isEmpty()) {
            throw DriverFault.lasting("the task's config lacks \"" + name + "\"; add it");
        }
        return text;
    }

    /** A flag. */
    public boolean flag(String name, boolean whenAbsent) throws DriverFault {
        String text = text(name, Boolean.toString(whenAbsent));
        if (!text.equals("true") && !text.equals("false")) {
            throw wrong(name, "true or false, not \"" + text + "\"");
        }
        return Boolean.parseBoolean(text);
    }

    /** A list of texts, which the caller may change; empty if absent. */
    public List<String> texts(String name) throws DriverFault {
        Object value = take(name);
        if (value == null) {
            return new ArrayList<>();
        }
        if (!(value instanceof List<?> list)) {
            throw wrong(name, "a list of texts");
        }
        List<String> texts = new ArrayList<>();
        for (Object item : list) {
            texts.add(scalar(name, item));
        }
        return texts;
    }

    /** A map of texts; empty if absent. A list of maps, as a job file with several blocks has it, counts as one map. */
    public SortedMap<String, String> textMap(String name) throws DriverFault {
        Object value = take(name);
        TreeMap<String, String> texts = new TreeMap<>();
        for (Object part : value == null ? List.of() : value instanceof List<?> list ? list : List.of(value)) {
            if (!(part instanceof Map<?, ?> map)) {
                throw wrong(name, "an object of texts");
            }
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                texts.put(String.valueOf(entry.getKey()), scalar(name, entry.getValue()));
            }
        }
        return texts;
    }

    /** Objects with options of their own; a single one counts as a list. */
    public List<TaskOptions> objects(String name) throws DriverFault {
        Object value = take(name);
        List<TaskOptions> objects = new ArrayList<>();
        for (Object part : value == null ? List.of() : value instanceof List<?> list ? list : List.of(value)) {
            if (!(part instanceof Map<?, ?> map)) {
                throw wrong(name, "an object");
            }
            Map<String, Object> members = new LinkedHashMap<>();
            map.forEach((member, content) -> members.put(String.valueOf(member), content));
            objects.add(of(members));
        }
        return objects;
    }

    /** A whole number from 0; 0 if absent. */
    public long number(String name) throws DriverFault {
        String digits = text(name, "");
        return digits.isEmpty() ? 0 : whole(name, digits);
    }

    /** The number that {@code digits} stands for, in the option {@code name}. */
    public static long whole(String name, String digits) throws DriverFault {
        boolean isNumber = !digits.isEmpty()
                && digits.length() <= DIGITS_MAX
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!isNumber) {
            throw wrong(name, "a whole number from 0, not \"" + digits + "\"");
        }
        return Long.parseLong(digits);
    }

    /** Refuses options that were not read, with the names that the driver knows. */
    public void refuseRest(String driver) throws DriverFault {
        for (Map.Entry<String, Object> entry : values.entrySet()) {
            if (!known.contains(entry.getKey()) && !isBlank(entry.getValue())) {
                throw DriverFault.lasting("the driver " + driver + " has no option \"" + entry.getKey()
                        + "\"; it knows " + String.join(", ", new TreeSet<>(known)));
            }
        }
    }

    private @Nullable Object take(String name) {
        known.add(name);
        Object value = values.get(name);
        return isBlank(value) ? null : value;
    }

    private static boolean isBlank(@Nullable Object value) {
        return value == null || value.equals("") || (value instanceof List<?> list && list.isEmpty());
    }

    private static String scalar(String name, @Nullable Object value) throws DriverFault {
        if (value instanceof String || value instanceof Number || value instanceof Boolean) {
            return value.toString();
        }
        throw wrong(name, "a text");
    }

    private static DriverFault wrong(String name, String expected) {
        return DriverFault.lasting("\"" + name + "\" in the task's config must be " + expected);
    }
}
