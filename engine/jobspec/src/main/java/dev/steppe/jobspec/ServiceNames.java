package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * The names of the services of a group or task, and of their checks. A job is stored as it was written, and its names
 * are filled in wherever it is shown, compared or run.
 *
 * @param task empty for the services of the group
 */
public record ServiceNames(String job, String group, String task) {
    private static final String NAME = "Name";

    /** A periodic or parameterized job shares the names with its children, which know only its ID. */
    public static ServiceNames of(Job job, String group, String task) {
        Lineage lineage = job.lineage();
        boolean isParent = lineage.periodic() != null || lineage.parameterized() != null;
        String own = isParent ? job.key().id() : job.name();
        return new ServiceNames(lineage.parentId().isEmpty() ? own : lineage.parentId(), group, task);
    }

    /**
     * The name with the values of {@code ${JOB}}, {@code ${TASKGROUP}}, {@code ${TASK}} and {@code ${BASE}}, which is
     * the default.
     */
    public String service(String written) {
        String base = job + "-" + group + (task.isEmpty() ? "" : "-" + task);
        return written.isEmpty()
                ? base
                : written.replace("${BASE}", base)
                        .replace("${JOB}", job)
                        .replace("${TASKGROUP}", group)
                        .replace("${TASK}", task.isEmpty() ? "group" : task);
    }

    /** The name of a check; the default quotes the name of its service. */
    public String check(String written, String writtenService) {
        boolean isDefault = written.isEmpty() || written.equals(defaultCheck(writtenService));
        return isDefault ? defaultCheck(service(writtenService)) : written;
    }

    static String defaultCheck(String service) {
        return "service: \"" + service + "\" check";
    }

    /** {@code job} with the names under which its services and checks are registered. */
    public static Job filledIn(Job job) {
        return job.withGroups(
                job.groups().stream().map(group -> filledIn(job, group)).toList());
    }

    private static TaskGroup filledIn(Job job, TaskGroup group) {
        return group.withLoose(of(job, group.name(), "").filledIn(group.loose()))
                .withTasks(group.tasks().stream()
                        .map(task -> task.withLoose(
                                of(job, group.name(), task.name()).filledIn(task.loose())))
                        .toList());
    }

    /** The same for the fields of the group or task that are updated in place. */
    Opaque filledIn(Opaque kept) {
        if (kept.lengthBytes() == 0) {
            return kept;
        }
        SortedMap<String, Json> fields;
        try {
            fields = KeptFields.together(Opaque.NONE, kept, Set.of());
        } catch (OperatingFault noJson) {
            return kept; // An embedder may store any bytes.
        }
        boolean hasServices = editBlocks(fields, "Services", service -> {
            String written = name(service);
            rename(service, service(written));
            editBlocks(service, "Checks", check -> rename(check, check(name(check), written)));
        });
        return hasServices ? UnknownFields.of(fields) : kept;
    }

    /** Returns whether {@code owner} has such a list. */
    static boolean editBlocks(Map<String, Json> owner, String name, Consumer<Map<String, Json>> edit) {
        String field = spelling(owner, name);
        if (!(owner.get(field) instanceof Json.Arr list)) {
            return false;
        }
        owner.put(
                field,
                new Json.Arr(
                        list.items().stream().map(item -> edited(item, edit)).toList(), list.place()));
        return true;
    }

    private static Json edited(Json item, Consumer<Map<String, Json>> edit) {
        if (!(item instanceof Json.Obj block)) {
            return item;
        }
        Map<String, Json> fields = new LinkedHashMap<>(block.fields());
        edit.accept(fields);
        return new Json.Obj(fields, block.place());
    }

    /** Earlier releases stored the letter case of the submission. */
    private static String spelling(Map<String, Json> block, String name) {
        return new Json.Obj(block, Json.Place.START).written(name);
    }

    private static String name(Map<String, Json> block) {
        return block.get(spelling(block, NAME)) instanceof Json.Text text ? text.value() : "";
    }

    /** A name that is no text stays, for the reader that refuses it. */
    private static void rename(Map<String, Json> block, String name) {
        String field = spelling(block, NAME);
        Json written = block.get(field);
        if (written == null || written instanceof Json.Text || written instanceof Json.Null) {
            block.put(field, new Json.Text(name, Json.Place.START));
        }
    }
}
