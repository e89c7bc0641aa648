package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.model.job.Job;
import dev.steppe.reconcile.SpecDifference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two versions of a job, member by member, as {@code job plan} and {@code job history} show it.
 * Whether a task restarts is decided by the function that also decides it when the job is updated.
 */
public final class JobDiff {
    private static final String NONE = "None";
    private static final String ADDED = "Added";
    private static final String DELETED = "Deleted";
    private static final String EDITED = "Edited";
    /** Members whose own difference has another place. */
    private static final Set<String> OF_JOB = Set.of("ID", "TaskGroups");

    private static final Set<String> OF_GROUP = Set.of("Name", "Tasks");
    private static final Set<String> OF_TASK = Set.of("Name");
    /** Maps whose entries are shown as {@code Env[KEY]}. */
    private static final Set<String> MAPS = Set.of("Env", "Meta");

    private final @Nullable Job before;
    private final @Nullable Job after;

    private JobDiff(@Nullable Job before, @Nullable Job after) {
        this.before = before;
        this.after = after;
    }

    /** The difference from {@code before} to {@code after}; null for a job that does not exist. */
    public static ObjectNode of(@Nullable Job before, @Nullable Job after) {
        return new JobDiff(before, after).job();
    }

    private ObjectNode job() {
        JsonNode old = before == null ? null : JobWriter.specification(before);
        JsonNode now = after == null ? null : JobWriter.specification(after);
        ObjectNode node = members(old, now, OF_JOB, false);
        Job any = after == null ? before : after;
        node.put("ID", any == null ? "" : any.key().id());
        ArrayNode groups = named(old, now, "TaskGroups", this::group);
        node.set("TaskGroups", groups);
        return typed(node, old, now, groups);
    }

    private ObjectNode group(@Nullable JsonNode old, @Nullable JsonNode now) {
        ObjectNode node = members(old, now, OF_GROUP, false);
        String name = nameOf(old, now);
        node.put("Name", name);
        annotateCount(node.get("Fields"), old, now);
        ArrayNode tasks = named(old, now, "Tasks", (oldTask, newTask) -> task(name, oldTask, newTask));
        node.set("Tasks", tasks);
        return typed(node, old, now, tasks);
    }

    private static void annotateCount(JsonNode fields, @Nullable JsonNode old, @Nullable JsonNode now) {
        int from = old == null ? 0 : old.path("Count").asInt();
        int to = now == null ? 0 : now.path("Count").asInt();
        for (JsonNode field : fields) {
            if (field.path("Name").asText().equals("Count") && from != to) {
                ((ObjectNode) field).putArray("Annotations").add(to > from ? "forces create" : "forces destroy");
            }
        }
    }

    private ObjectNode task(String group, @Nullable JsonNode old, @Nullable JsonNode now) {
        ObjectNode node = members(old, now, OF_TASK, false);
        String name = nameOf(old, now);
        node.put("Name", name);
        typed(node, old, now, JsonNodeFactory.instance.arrayNode());
        String type = node.path("Type").asText();
        if (type.equals(NONE) || before == null || after == null) {
            String whole = before == null ? "forces create" : "forces destroy";
            annotate(node, type.equals(NONE) ? "" : whole);
        } else if (before.group(group).isEmpty() || after.group(group).isEmpty()) {
            annotate(node, before.group(group).isEmpty() ? "forces create" : "forces destroy");
        } else {
            boolean restarts = SpecDifference.isDestructive(before, after, group, name);
            annotate(node, restarts ? "forces create/destroy update" : "forces in-place update");
        }
        return node;
    }

    private static void annotate(ObjectNode node, String annotation) {
        if (annotation.isEmpty()) {
            node.putNull("Annotations");
        } else {
            node.putArray("Annotations").add(annotation);
        }
    }

    private static String nameOf(@Nullable JsonNode old, @Nullable JsonNode now) {
        JsonNode any = now == null ? old : now;
        return any == null ? "" : any.path("Name").asText();
    }

    /** Sets the type of a difference from its parts. */
    private static ObjectNode typed(ObjectNode node, @Nullable JsonNode old, @Nullable JsonNode now, ArrayNode parts) {
        boolean isEdited = false;
        for (JsonNode list : List.of(node.get("Fields"), node.get("Objects"), parts)) {
            for (JsonNode one : list) {
                isEdited |= !one.path("Type").asText().equals(NONE);
            }
        }
        return node.put("Type", old == null ? ADDED : now == null ? DELETED : isEdited ? EDITED : NONE);
    }

    /** The differences of the objects of a list that have names, in the order of their names. */
    private static ArrayNode named(
            @Nullable JsonNode old,
            @Nullable JsonNode now,
            String list,
            BiFunction<@Nullable JsonNode, @Nullable JsonNode, ObjectNode> difference) {
        Map<String, JsonNode> oldByName = byName(old, list);
        Map<String, JsonNode> newByName = byName(now, list);
        TreeSet<String> names = new TreeSet<>(oldByName.keySet());
        names.addAll(newByName.keySet());
        ArrayNode differences = JsonNodeFactory.instance.arrayNode();
        for (String name : names) {
            differences.add(difference.apply(oldByName.get(name), newByName.get(name)));
        }
        return differences;
    }

    private static Map<String, JsonNode> byName(@Nullable JsonNode owner, String list) {
        Map<String, JsonNode> named = new TreeMap<>();
        if (owner != null) {
            owner.path(list).forEach(one -> named.put(one.path("Name").asText(), one));
        }
        return named;
    }

    /**
     * Fields and objects that differ; with {@code isWhole} also those that do not, as the surroundings of a change.
     * {@code omitted} members are left out.
     */
    private static ObjectNode members(
            @Nullable JsonNode old, @Nullable JsonNode now, Set<String> omitted, boolean isWhole) {
        TreeSet<String> names = new TreeSet<>();
        if (old != null) {
            old.fieldNames().forEachRemaining(names::add);
        }
        if (now != null) {
            now.fieldNames().forEachRemaining(names::add);
        }
        names.removeAll(omitted);
        ObjectNode node = RegionRows.object();
        ArrayNode fields = node.putArray("Fields");
        ArrayNode objects = node.putArray("Objects");
        for (String name : names) {
            member(name, value(old, name), value(now, name), isWhole, fields, objects);
        }
        return node;
    }

    /** The value of a member; null for one that is absent or says nothing. */
    private static @Nullable JsonNode value(@Nullable JsonNode owner, String name) {
        JsonNode value = owner == null ? null : owner.get(name);
        return value == null || value.isNull() || (value.isContainerNode() && value.isEmpty()) ? null : value;
    }

    private static void member(
            String name,
            @Nullable JsonNode old,
            @Nullable JsonNode now,
            boolean isWhole,
            ArrayNode fields,
            ArrayNode objects) {
        JsonNode any = now == null ? old : now;
        if (any == null) {
            return;
        }
        if (MAPS.contains(name) && any.isObject()) {
            ObjectNode entries = members(old, now, Set.of(), isWhole);
            for (JsonNode entry : entries.get("Fields")) {
                fields.add(((ObjectNode) entry)
                        .put("Name", name + "[" + entry.path("Name").asText() + "]"));
            }
        } else if (any.isObject()) {
            object(name, old, now, objects);
        } else if (any.isArray() && any.get(0).isObject()) {
            list(singular(name), old, now, objects);
        } else if (any.isArray()) {
            values(name, old, now, isWhole, fields, objects);
        } else {
            field(name, text(old), text(now), isWhole, fields);
        }
    }

    private static void object(String name, @Nullable JsonNode old, @Nullable JsonNode now, ArrayNode objects) {
        if (old != null && old.equals(now)) {
            return;
        }
        ObjectNode node = members(old, now, Set.of(), true);
        node.put("Name", name);
        if (!typed(node, old, now, JsonNodeFactory.instance.arrayNode())
                .path("Type")
                .asText()
                .equals(NONE)) {
            objects.add(node);
        }
    }

    /** Objects of a list: those with names are compared by name, others are there or not. */
    private static void list(String name, @Nullable JsonNode old, @Nullable JsonNode now, ArrayNode objects) {
        Map<String, JsonNode> before = keyed(old);
        Map<String, JsonNode> after = keyed(now);
        TreeSet<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        for (String key : keys) {
            object(name, before.get(key), after.get(key), objects);
        }
    }

    private static Map<String, JsonNode> keyed(@Nullable JsonNode list) {
        Map<String, JsonNode> keyed = new LinkedHashMap<>();
        if (list != null) {
            for (JsonNode one : list) {
                JsonNode name = one.has("Name") ? one.get("Name") : one.get("Label");
                keyed.put(name == null || name.asText().isEmpty() ? one.toString() : name.asText(), one);
            }
        }
        return keyed;
    }

    /** Plain values: in the surroundings of a change each with its position, else only those that came or went. */
    private static void values(
            String name,
            @Nullable JsonNode old,
            @Nullable JsonNode now,
            boolean isWhole,
            ArrayNode fields,
            ArrayNode objects) {
        if (isWhole) {
            int count = Math.max(old == null ? 0 : old.size(), now == null ? 0 : now.size());
            for (int i = 0; i < count; i++) {
                String from = old == null || i >= old.size() ? "" : text(old.get(i));
                String to = now == null || i >= now.size() ? "" : text(now.get(i));
                field(name + "[" + i + "]", from, to, true, fields);
            }
            return;
        }
        List<String> before = texts(old);
        List<String> after = texts(now);
        ObjectNode node = RegionRows.object();
        ArrayNode changes = node.putArray("Fields");
        before.stream().filter(one -> !after.contains(one)).forEach(one -> field(name, one, "", false, changes));
        after.stream().filter(one -> !before.contains(one)).forEach(one -> field(name, "", one, false, changes));
        if (!changes.isEmpty()) {
            node.put("Name", name);
            node.putArray("Objects");
            node.put("Type", before.isEmpty() ? ADDED : after.isEmpty() ? DELETED : EDITED);
            objects.add(node);
        }
    }

    private static List<String> texts(@Nullable JsonNode list) {
        List<String> texts = new ArrayList<>();
        if (list != null) {
            list.forEach(one -> texts.add(text(one)));
        }
        return texts;
    }

    private static void field(String name, String old, String now, boolean isWhole, ArrayNode fields) {
        boolean isSame = old.equals(now);
        if (isSame && (!isWhole || now.isEmpty())) {
            return;
        }
        fields.addObject()
                .put("Type", isSame ? NONE : old.isEmpty() ? ADDED : now.isEmpty() ? DELETED : EDITED)
                .put("Name", name)
                .put("Old", old)
                .put("New", now)
                .putNull("Annotations");
    }

    private static String text(@Nullable JsonNode value) {
        return value == null ? "" : value.isTextual() ? value.textValue() : value.toString();
    }

    /** {@code Constraints} are shown one by one, each as a {@code Constraint}. */
    private static String singular(String name) {
        return name.endsWith("ies")
                ? name.substring(0, name.length() - 3) + "y"
                : name.endsWith("s") ? name.substring(0, name.length() - 1) : name;
    }
}
