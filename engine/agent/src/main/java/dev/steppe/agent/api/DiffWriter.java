package dev.steppe.agent.api;

import static dev.steppe.agent.object.JobDiff.ADDED;
import static dev.steppe.agent.object.JobDiff.DELETED;
import static dev.steppe.agent.object.JobDiff.EDITED;
import static dev.steppe.agent.object.JobDiff.NONE;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.JobDiff;
import dev.steppe.agent.object.JobDiff.Content;
import dev.steppe.agent.object.JobDiff.OfField;
import dev.steppe.agent.object.JobDiff.OfGroup;
import dev.steppe.agent.object.JobDiff.OfList;
import dev.steppe.agent.object.JobDiff.OfObject;
import dev.steppe.agent.object.JobDiff.OfTask;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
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
public final class DiffWriter {
    /** Members whose own difference has another place. */
    private static final Set<String> OF_JOB = Set.of("ID", "TaskGroups");

    private static final Set<String> OF_GROUP = Set.of("Name", "Tasks");
    private static final Set<String> OF_TASK = Set.of("Name");
    /** Maps whose entries are shown as {@code Env[KEY]}. */
    private static final Set<String> MAPS = Set.of("Env", "Meta");

    /** Lists whose items Nomad does not call by the singular. */
    private static final Map<String, String> ITEM_NAMES =
            Map.of("DynamicPorts", "Dynamic Port", "ReservedPorts", "Static Port");

    private final @Nullable Job before;
    private final Job after;
    private final Map<String, Map<String, Integer>> updates;
    private final int level;

    private DiffWriter(@Nullable Job before, Job after, Map<String, Map<String, Integer>> updates, int level) {
        this.before = before;
        this.after = after;
        this.updates = updates;
        this.level = level;
    }

    /** The difference between two versions. */
    public static JobDiff diff(Job before, Job after) {
        return new DiffWriter(before, after, Map.of(), ApplyRule.NEWEST_LEVEL).job(false);
    }

    /**
     * The difference from {@code current}, which is null for a new job, to a submission of {@code job}.
     *
     * @param updates what the plan would do with allocations, by group
     * @param level of the region
     */
    static JobDiff ofPlan(@Nullable JobVersion current, Job job, Map<String, Map<String, Integer>> updates, int level) {
        return new DiffWriter(current == null ? null : current.spec(), job, updates, level)
                .job(current != null && current.stopped());
    }

    private JobDiff job(boolean wasStopped) {
        JsonNode old = before == null ? null : JobWriter.specification(before).put("Stop", wasStopped);
        JsonNode now = JobWriter.specification(after).put("Stop", false);
        Content content = members(old, now, OF_JOB, false);
        List<OfGroup> groups = named(old, now, "TaskGroups", this::group);
        boolean hasEditedPart = groups.stream().anyMatch(group -> !group.type().equals(NONE));
        return new JobDiff(content, after.key().id(), groups, type(old, now, content, hasEditedPart));
    }

    private OfGroup group(@Nullable JsonNode old, @Nullable JsonNode now) {
        Content content = members(old, now, OF_GROUP, false);
        String name = nameOf(old, now);
        int from = old == null ? 0 : old.path("Count").asInt();
        int to = now == null ? 0 : now.path("Count").asInt();
        List<String> effect = List.of(to > from ? "forces create" : "forces destroy");
        content.fields()
                .replaceAll(field -> field.name().equals("Count") && from != to
                        ? new OfField(field.type(), field.name(), field.old(), field.now(), effect)
                        : field);
        List<OfTask> tasks = named(old, now, "Tasks", (oldTask, newTask) -> task(name, oldTask, newTask));
        boolean hasEditedPart = tasks.stream().anyMatch(task -> !task.type().equals(NONE));
        return new OfGroup(content, name, tasks, type(old, now, content, hasEditedPart), updates.get(name));
    }

    private OfTask task(String group, @Nullable JsonNode old, @Nullable JsonNode now) {
        Content content = members(old, now, OF_TASK, false);
        String name = nameOf(old, now);
        String type = type(old, now, content, false);
        return new OfTask(content, name, type, type.equals(NONE) ? null : List.of(effect(group, name)));
    }

    private String effect(String group, String task) {
        if (before == null || before.group(group).isEmpty()) {
            return "forces create";
        } else if (after.group(group).isEmpty()) {
            return "forces destroy";
        }
        return SpecDifference.isDestructive(before, after, group, task, rule -> rule.holdsAt(level))
                ? "forces create/destroy update"
                : "forces in-place update";
    }

    private static String nameOf(@Nullable JsonNode old, @Nullable JsonNode now) {
        JsonNode any = now == null ? old : now;
        return any == null ? "" : any.path("Name").asText();
    }

    private static String type(@Nullable JsonNode old, @Nullable JsonNode now, Content content, boolean hasEditedPart) {
        boolean isEdited = hasEditedPart
                || !content.objects().isEmpty()
                || content.fields().stream().anyMatch(field -> !field.type().equals(NONE));
        return old == null ? ADDED : now == null ? DELETED : isEdited ? EDITED : NONE;
    }

    /** The differences of the objects of a list that have names, in the order of their names. */
    private static <T> List<T> named(
            @Nullable JsonNode old,
            @Nullable JsonNode now,
            String list,
            BiFunction<@Nullable JsonNode, @Nullable JsonNode, T> difference) {
        Map<String, JsonNode> oldByName = byName(old, list);
        Map<String, JsonNode> newByName = byName(now, list);
        TreeSet<String> names = new TreeSet<>(oldByName.keySet());
        names.addAll(newByName.keySet());
        return names.stream()
                .map(name -> difference.apply(oldByName.get(name), newByName.get(name)))
                .toList();
    }

    private static Map<String, JsonNode> byName(@Nullable JsonNode owner, String list) {
        Map<String, JsonNode> named = new TreeMap<>();
        if (owner != null) {
            owner.path(list).forEach(item -> named.put(item.path("Name").asText(), item));
        }
        return named;
    }

    /**
     * Fields and objects that differ; with {@code isWhole} also those that do not, as the surroundings of a change.
     * {@code omitted} members are left out.
     */
    private static Content members(
            @Nullable JsonNode old, @Nullable JsonNode now, Set<String> omitted, boolean isWhole) {
        TreeSet<String> names = new TreeSet<>();
        if (old != null) {
            old.fieldNames().forEachRemaining(names::add);
        }
        if (now != null) {
            now.fieldNames().forEachRemaining(names::add);
        }
        names.removeAll(omitted);
        Content content = new Content(new ArrayList<>(), new ArrayList<>());
        for (String name : names) {
            member(name, value(old, name), value(now, name), isWhole, content);
        }
        return content;
    }

    /** The value of a member; null for one that is absent or says nothing. */
    private static @Nullable JsonNode value(@Nullable JsonNode owner, String name) {
        JsonNode value = owner == null ? null : owner.get(name);
        return value == null || value.isNull() || (value.isContainerNode() && value.isEmpty()) ? null : value;
    }

    private static void member(
            String name, @Nullable JsonNode old, @Nullable JsonNode now, boolean isWhole, Content content) {
        JsonNode any = now == null ? old : now;
        if (any == null) {
            return;
        }
        if (MAPS.contains(name) && any.isObject()) {
            for (OfField entry : members(old, now, Set.of(), isWhole).fields()) {
                field(name + "[" + entry.name() + "]", entry.old(), entry.now(), isWhole, content.fields());
            }
        } else if (any.isObject()) {
            object(name, old, now, content.objects());
        } else if (any.isArray() && any.get(0).isObject()) {
            list(ITEM_NAMES.getOrDefault(name, singular(name)), old, now, content.objects());
        } else if (any.isArray()) {
            values(name, old, now, isWhole, content);
        } else {
            field(name, text(old), text(now), isWhole, content.fields());
        }
    }

    private static void object(String name, @Nullable JsonNode old, @Nullable JsonNode now, List<Object> objects) {
        if (old != null && old.equals(now)) {
            return;
        }
        Content content = members(old, now, Set.of(), true);
        String type = type(old, now, content, false);
        if (!type.equals(NONE)) {
            objects.add(new OfObject(content, name, type));
        }
    }

    /** Objects of a list: those with names are compared by name, others are there or not. */
    private static void list(String name, @Nullable JsonNode old, @Nullable JsonNode now, List<Object> objects) {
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
            for (JsonNode item : list) {
                JsonNode name = item.has("Name") ? item.get("Name") : item.get("Label");
                keyed.put(name == null || name.asText().isEmpty() ? item.toString() : name.asText(), item);
            }
        }
        return keyed;
    }

    /** Plain values: in the surroundings of a change each with its position, else only those that came or went. */
    private static void values(
            String name, @Nullable JsonNode old, @Nullable JsonNode now, boolean isWhole, Content content) {
        if (isWhole) {
            int count = Math.max(old == null ? 0 : old.size(), now == null ? 0 : now.size());
            for (int i = 0; i < count; i++) {
                String from = old == null || i >= old.size() ? "" : text(old.get(i));
                String to = now == null || i >= now.size() ? "" : text(now.get(i));
                field(name + "[" + i + "]", from, to, true, content.fields());
            }
            return;
        }
        List<String> before = texts(old);
        List<String> after = texts(now);
        List<OfField> changes = new ArrayList<>();
        before.stream().filter(text -> !after.contains(text)).forEach(text -> field(name, text, "", false, changes));
        after.stream().filter(text -> !before.contains(text)).forEach(text -> field(name, "", text, false, changes));
        if (!changes.isEmpty()) {
            String type = before.isEmpty() ? ADDED : after.isEmpty() ? DELETED : EDITED;
            content.objects().add(new OfList(changes, name, List.of(), type));
        }
    }

    private static List<String> texts(@Nullable JsonNode list) {
        List<String> texts = new ArrayList<>();
        if (list != null) {
            list.forEach(item -> texts.add(text(item)));
        }
        return texts;
    }

    private static void field(String name, String old, String now, boolean isWhole, List<OfField> fields) {
        boolean isSame = old.equals(now);
        if (isSame && (!isWhole || now.isEmpty())) {
            return;
        }
        String type = isSame ? NONE : old.isEmpty() ? ADDED : now.isEmpty() ? DELETED : EDITED;
        fields.add(new OfField(type, name, old, now, null));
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
