package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.JobBlocks.BlockType;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SettingSet;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.UnaryOperator;

/**
 * Gives a submitted job the bytes of its stored version wherever both mean the same. The engine compares kept fields by
 * their bytes, and the stored version may have been spelled by an earlier release, or only one of them may name a
 * default, or have its {@link ServiceNames} and {@link ImpliedFields} filled in. None of this must make a new version
 * or restart a task.
 */
public final class StoredSpelling {
    private StoredSpelling() {}

    /** Completes kept fields with those that are implied. */
    private record Context(BlockType type, UnaryOperator<Map<String, Json>> filledIn) {
        static final Context OF_JOB = new Context(JobBlocks.JOB, UnaryOperator.identity());

        static Context of(ImpliedFields implied) {
            return new Context(implied.type(), implied::filledIn);
        }
    }

    /** The kept fields of a job, group or task. */
    private record Kept(Opaque destructive, Opaque inPlace) {
        Kept spelledAs(Kept stored, Context context) {
            if (meansSame(stored, context)) {
                return stored;
            }
            Kept trimmed = withoutDefaults(stored, context);
            boolean restarts =
                    !new Kept(destructive, Opaque.NONE).meansSame(new Kept(stored.destructive, Opaque.NONE), context);
            return restarts ? trimmed : new Kept(stored.destructive, trimmed.inPlace);
        }

        /** The same for a group or task, whose services may have the same names in other words. */
        Kept spelledAs(Kept stored, Context context, ServiceNames names) {
            return equals(stored) || named(names).meansSame(stored.named(names), context)
                    ? stored
                    : spelledAs(stored, context);
        }

        /** Without the defaults that {@code stored} does not spell out either, so that a diff shows only the edits. */
        private Kept withoutDefaults(Kept stored, Context context) {
            try {
                Map<String, Json> written = stored.fields();
                SpelledDefaults defaults = new SpelledDefaults(
                        context.type(), written, context.filledIn().apply(written));
                Kept trimmed = new Kept(defaults.removedFrom(destructive), defaults.removedFrom(inPlace));
                return trimmed.meansSame(this, context) ? trimmed : this; // An edit may have changed what is implied.
            } catch (OperatingFault noJson) {
                return this;
            }
        }

        private Kept named(ServiceNames names) {
            return new Kept(destructive, names.filledIn(inPlace));
        }

        private boolean meansSame(Kept other, Context context) {
            try {
                return equals(other) || meaning(context).equals(other.meaning(context));
            } catch (OperatingFault noJson) {
                return false; // An embedder may store any bytes.
            }
        }

        private String meaning(Context context) throws OperatingFault {
            return JsonText.compact(CanonicalFields.MEANING.of(
                    context.type(), context.filledIn().apply(fields())));
        }

        private Map<String, Json> fields() throws OperatingFault {
            return KeptFields.together(destructive, inPlace, Set.of());
        }
    }

    /** A job that means the same as {@code job}, and equals {@code stored} in all that has not changed. */
    public static Job of(Job job, Job stored) {
        Kept kept =
                new Kept(job.opaque(), Opaque.NONE).spelledAs(new Kept(stored.opaque(), Opaque.NONE), Context.OF_JOB);
        boolean isRespelled = isRespelled(job.meta(), stored.meta())
                && job.coordination().equals(stored.coordination())
                && job.labels().equals(stored.labels());
        return job.withMeta(isRespelled ? stored.meta() : job.meta())
                .withOpaque(kept.destructive())
                .withGroups(job.groups().stream()
                        .map(group -> stored.group(group.name())
                                .map(before -> of(job, group, before))
                                .orElse(group))
                        .toList());
    }

    /**
     * The same, but a group that an earlier release stored without what {@link TaskPorts} adds stays so, until the
     * config, the environment or a like field of a task changes.
     *
     * @param literalGroups see {@link JobReading.Accepted}
     */
    public static Job of(Job job, Job stored, List<TaskGroup> literalGroups) {
        Job spelled = of(job, stored);
        if (literalGroups.isEmpty()) {
            return spelled;
        }
        Job literal = of(job.withGroups(literalGroups), stored);
        return spelled.withGroups(spelled.groups().stream()
                .map(group -> literal.group(group.name())
                        .filter(plain -> startsAlike(plain, stored))
                        .map(plain -> group.withTasks(plain.tasks()))
                        .orElse(group))
                .toList());
    }

    /** Whether only values differ, which may spell the same settings, such as {@code a, b} and {@code a,b}. */
    private static boolean isRespelled(SortedMap<String, String> meta, SortedMap<String, String> stored) {
        return SettingSet.mayHaveSettings(meta) && meta.keySet().equals(stored.keySet()) && !meta.equals(stored);
    }

    private static boolean startsAlike(TaskGroup group, Job stored) {
        List<Task> before = stored.group(group.name()).map(TaskGroup::tasks).orElse(List.of());
        return group.tasks().stream()
                .allMatch(task -> before.stream()
                        .anyMatch(old -> old.name().equals(task.name())
                                && old.env().equals(task.env())
                                && old.opaque().equals(task.opaque())));
    }

    private static TaskGroup of(Job job, TaskGroup group, TaskGroup stored) {
        Kept kept = new Kept(group.opaque(), group.loose())
                .spelledAs(
                        new Kept(stored.opaque(), stored.loose()),
                        Context.of(ImpliedFields.ofGroups(job)),
                        ServiceNames.of(job, group.name(), ""));
        Context ofTasks = Context.of(ImpliedFields.ofTasks(job, group));
        return group.withOpaque(kept.destructive())
                .withLoose(kept.inPlace())
                .withTasks(group.tasks().stream()
                        .map(task -> of(job, task, stored, ofTasks))
                        .toList());
    }

    private static Task of(Job job, Task task, TaskGroup storedGroup, Context context) {
        for (Task stored : storedGroup.tasks()) {
            if (stored.name().equals(task.name())) {
                Kept kept = new Kept(task.opaque(), task.loose())
                        .spelledAs(
                                new Kept(stored.opaque(), stored.loose()),
                                context,
                                ServiceNames.of(job, storedGroup.name(), task.name()));
                boolean isRespelled = isRespelled(task.meta(), stored.meta())
                        && task.amounts().equals(stored.amounts())
                        && task.limits().equals(stored.limits())
                        && task.labels().equals(stored.labels());
                return task.withMeta(isRespelled ? stored.meta() : task.meta())
                        .withOpaque(kept.destructive())
                        .withLoose(kept.inPlace());
            }
        }
        return task;
    }
}
