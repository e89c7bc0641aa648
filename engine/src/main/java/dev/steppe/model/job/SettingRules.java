package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.field.Fields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules for the {@linkplain SpecSettings settings} of a submitted job. Stateless, any thread. */
@Internal
public final class SettingRules {
    private SettingRules() {}

    /** Whether the job names amounts, limits or other jobs. */
    public static boolean hasReferences(Job job) {
        boolean isUsed = !Dependency.allOf(job).isEmpty();
        for (int i = 0; !isUsed && i < job.groups().size(); i++) {
            isUsed = !job.groups().get(i).amounts().isEmpty()
                    || !job.groups().get(i).limits().isEmpty();
        }
        return isUsed;
    }

    /** The first rule that the job breaks, whatever the state; null if there is none. */
    public static @Nullable JobProblem check(Job job) {
        String violation = SettingSet.mayHaveSettings(job.meta()) ? ofJob(job) : "";
        violation = violation.isEmpty() ? handlerViolation(job) : violation;
        if (!violation.isEmpty()) {
            return problem("Meta", violation);
        }
        for (int i = 0; i < job.groups().size(); i++) {
            TaskGroup group = job.groups().get(i);
            violation = SettingSet.mayHaveSettings(group.meta()) ? ofSpelling(group.settings()) : "";
            if (!violation.isEmpty()) {
                return problem("TaskGroups[" + i + "].Meta", violation);
            }
            for (int k = 0; k < group.tasks().size(); k++) {
                Task task = group.tasks().get(k);
                violation = SettingSet.mayHaveSettings(task.meta()) ? ofTask(task, job.type()) : "";
                if (!violation.isEmpty()) {
                    return problem("TaskGroups[" + i + "].Tasks[" + k + "].Meta", violation);
                }
            }
            if (Math.max(group.amounts().size(), group.limits().size()) > AmountRules.NAMES_MAX) {
                return problem(
                        "TaskGroups[" + i + "]", "names too many amounts; name at most " + AmountRules.NAMES_MAX);
            }
        }
        return null;
    }

    private static JobProblem problem(String field, String violation) {
        return new JobProblem(field, field + " " + violation);
    }

    private static String ofJob(Job job) {
        String violation = dependencyViolation(job);
        return violation.isEmpty() ? ofSpelling(job.settings()) : violation;
    }

    private static String handlerViolation(Job job) {
        Fields fields = job.settings().fields();
        if (!job.hasHandler()) {
            return fields.has(SpecSettings.INPUT.field()) || fields.has(SpecSettings.START_MS.field())
                    ? "has the input or start time of a task, but no " + SpecSettings.HANDLER + "; remove them"
                    : "";
        }
        boolean isSingle = job.type() == JobType.BATCH
                && !job.lineage().isParent()
                && job.multiregion() == null
                && job.groups().size() == 1
                && job.groups().get(0).count() == 1;
        return isSingle
                ? ""
                : "sets " + SpecSettings.HANDLER + ", which is for a plain batch job with one allocation; remove it";
    }

    /**
     * The rule that the dependencies break, as the rest of a message that begins with the name of their field; empty if
     * there is none.
     */
    public static String dependencyViolation(Job job) {
        List<String> awaited = Dependency.allOf(job);
        if (!awaited.isEmpty()
                && (job.type() != JobType.BATCH || job.lineage().isParent() || job.multiregion() != null)) {
            return "has dependencies, which are for batch jobs of one region that are neither periodic nor"
                    + " parameterized; remove them";
        }
        return awaited.contains(job.key().id()) ? "lets the job await itself, which is a cycle; name other jobs" : "";
    }

    private static String ofTask(Task task, JobType type) {
        String violation = invalid(task.settings());
        if (violation.isEmpty() && type.isOnEveryNode() && !task.limits().isEmpty()) {
            return "names a limit of the region, which is for jobs of type service and batch only; remove it";
        }
        return violation.isEmpty() ? misplaced(task.settings()) : violation;
    }

    private static String ofSpelling(Meta meta) {
        String violation = invalid(meta);
        return violation.isEmpty() ? misplaced(meta) : violation;
    }

    private static String invalid(Meta meta) {
        for (Setting<?> setting : meta.set().all()) {
            String violation = isCheckedHere(setting) ? setting.violationIn(meta) : "";
            if (!violation.isEmpty()) {
                return "has an invalid " + violation;
            }
        }
        return "";
    }

    private static String misplaced(Meta meta) {
        for (String key : meta.keySet()) {
            for (SettingSet other : SpecSettings.OF_JOBS) {
                Setting<?> setting = meta.set().withKey(key) == null ? other.withKey(key) : null;
                if (setting != null && isCheckedHere(setting)) {
                    return "sets " + key + ", which has no effect there; set it in the meta of the " + other.record();
                }
            }
        }
        return "";
    }

    /**
     * Whether this class checks the setting. The rules for gangs check the member loss instead, because the wording of
     * their refusals is among the results of apply at level 4.
     */
    private static boolean isCheckedHere(Setting<?> setting) {
        return !setting.equals(SpecSettings.ON_MEMBER_LOSS);
    }
}
