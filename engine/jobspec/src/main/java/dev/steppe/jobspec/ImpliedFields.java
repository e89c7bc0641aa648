package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.JobBlocks.BlockType;
import dev.steppe.jobspec.Json.Place;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The kept fields of a group or task that have a value although nobody wrote one, and whose default {@link JobBlocks}
 * cannot state: it depends on the job's type or on an enclosing block. A job is stored without them. They are filled in
 * wherever it is shown or compared, so a job that was read from the API means the same as its file.
 */
public final class ImpliedFields {
    private static final String RESTART = "RestartPolicy";
    private static final String CHECK_RESTART = "CheckRestart";
    private static final String DEFAULT = "default";

    private final String namespace;
    private final Map<String, Json> restart;
    private final BlockType type;

    private ImpliedFields(String namespace, Map<String, Json> restart, BlockType type) {
        this.namespace = namespace;
        this.restart = restart;
        this.type = type;
    }

    static ImpliedFields ofGroups(Job job) {
        GroupSettings.Restart policy = GroupSettingsReader.defaultRestart(job.type());
        Map<String, Json> restart = Map.of(
                "Attempts", number(policy.attempts()),
                "Interval", number(PolicyWriter.nanos(policy.intervalMs())),
                "Delay", number(PolicyWriter.nanos(policy.delayMs())),
                "Mode", text(policy.isDelaying() ? "delay" : "fail"));
        return new ImpliedFields(job.key().namespace(), restart, JobBlocks.GROUP);
    }

    /** Tasks inherit the fields of their group's restart policy that clients read. */
    static ImpliedFields ofTasks(Job job, TaskGroup group) {
        ImpliedFields ofGroup = ofGroups(job);
        Map<String, Json> restart = new TreeMap<>(ofGroup.restart);
        try {
            Map<String, Json> kept = KeptFields.together(group.opaque(), group.loose(), Set.of());
            if (ofGroup.filledIn(kept).get(RESTART) instanceof Json.Obj policy) {
                restart.replaceAll(policy.fields()::getOrDefault);
            }
        } catch (OperatingFault noJson) {
            restart.clear(); // An embedder may store any bytes.
        }
        return new ImpliedFields(ofGroup.namespace, restart, JobBlocks.TASK);
    }

    /** {@code job} with these fields, to be written as a document. Throws if its kept fields are no JSON. */
    public static Job filledIn(Job job) throws OperatingFault {
        ImpliedFields ofGroups = ofGroups(job);
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : job.groups()) {
            ImpliedFields ofTasks = ofTasks(job, group);
            List<Task> tasks = new ArrayList<>();
            for (Task task : group.tasks()) {
                Opaque filled = ofTasks.filledIn(task.opaque(), task.loose());
                tasks.add(task.withOpaque(Opaque.NONE).withLoose(filled));
            }
            groups.add(group.withOpaque(Opaque.NONE)
                    .withLoose(ofGroups.filledIn(group.opaque(), group.loose()))
                    .withTasks(tasks));
        }
        return job.withGroups(groups);
    }

    private Opaque filledIn(Opaque destructive, Opaque inPlace) throws OperatingFault {
        return UnknownFields.of(filledIn(KeptFields.together(destructive, inPlace, Set.of())));
    }

    /** The kind of block whose fields are filled in. */
    BlockType type() {
        return type;
    }

    /** The canonical form of {@code kept}, with these fields. What is malformed stays, for its reader. */
    SortedMap<String, Json> filledIn(Map<String, Json> kept) {
        SortedMap<String, Json> fields = CanonicalFields.STORED.of(type, kept);
        fill(fields, RESTART, restart);
        ServiceNames.editBlocks(fields, "Services", this::service);
        if (type.name().equals(JobBlocks.TASK.name())) {
            identities(fields);
            if (fields.containsKey("Vault")) {
                fill(fields, "Vault", Map.of("ChangeSignal", text(TaskVault.DEFAULT_SIGNAL)));
            }
        }
        return fields;
    }

    private void service(Map<String, Json> service) {
        if (is(service.get("Provider"), GroupSettings.Service.CATALOG)) {
            service.put("Namespace", text(namespace));
        } else {
            service.putIfAbsent("Namespace", text(DEFAULT));
        }
        if (service.containsKey("Weights")) {
            fill(
                    service,
                    "Weights",
                    Map.of(
                            "Passing", number(ConsulOptions.DEFAULT.passingWeight()),
                            "Warning", number(ConsulOptions.DEFAULT.warningWeight())));
        }
        Map<String, Json> grace = Map.of("Grace", number(PolicyWriter.nanos(GroupSettingsReader.NO_RESTART.graceMs())));
        if (service.containsKey(CHECK_RESTART)) {
            fill(service, CHECK_RESTART, grace);
        }
        ServiceNames.editBlocks(service, "Checks", check -> {
            check.putIfAbsent("OnUpdate", service.getOrDefault("OnUpdate", text("require_healthy")));
            if (service.get(CHECK_RESTART) instanceof Json.Obj ofService) {
                fill(check, CHECK_RESTART, ofService.fields());
            } else if (check.containsKey(CHECK_RESTART)) {
                fill(check, CHECK_RESTART, grace);
            }
        });
    }

    /** Every task has the default identity, which is in {@code Identity} unless the list of the others has it. */
    private static void identities(Map<String, Json> task) {
        boolean isListed = task.get("Identities") instanceof Json.Arr list
                && list.items().stream().anyMatch(ImpliedFields::isDefaultIdentity);
        if (!isListed && (!task.containsKey("Identity") || isDefaultIdentity(task.get("Identity")))) {
            Json audience = new Json.Arr(List.of(text(TaskIdentity.API_AUDIENCE)), Place.START);
            fill(task, "Identity", Map.of("Audience", audience));
        }
    }

    private static boolean isDefaultIdentity(@Nullable Json identity) {
        return identity instanceof Json.Obj block
                && (!block.fields().containsKey("Name") || is(block.field("Name"), TaskIdentity.DEFAULT_NAME));
    }

    /** Gives the block {@code name}, which may be absent, the {@code defaults} that it lacks. */
    private static void fill(Map<String, Json> owner, String name, Map<String, Json> defaults) {
        if (owner.getOrDefault(name, new Json.Obj(Map.of(), Place.START)) instanceof Json.Obj block) {
            Map<String, Json> fields = new TreeMap<>(defaults);
            fields.putAll(block.fields());
            owner.put(name, new Json.Obj(fields, block.place()));
        }
    }

    private static boolean is(@Nullable Json value, String word) {
        return value instanceof Json.Text text && text.value().equals(word);
    }

    private static Json text(String value) {
        return new Json.Text(value, Place.START);
    }

    private static Json number(long value) {
        return new Json.Num(Long.toString(value), Place.START);
    }
}
