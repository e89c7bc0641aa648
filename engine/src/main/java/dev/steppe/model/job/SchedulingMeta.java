package dev.steppe.model.job;

import dev.steppe.base.Internal;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The rules for the meta by which a job states named amounts, limits and dependencies. Stateless, any thread. */
@Internal
public final class SchedulingMeta {
    /** With {@code true} in the meta of a group, a move never runs an allocation beside its successor. */
    public static final String STOPS_FIRST = "steppe_move_stops_first";

    private SchedulingMeta() {}

    /** Whether the job has amounts, limits or dependencies. */
    public static boolean isUsedBy(Job job) {
        boolean isUsed = !Dependency.allOf(job).isEmpty();
        for (int i = 0; !isUsed && i < job.groups().size(); i++) {
            isUsed = !job.groups().get(i).amounts().isEmpty()
                    || !job.groups().get(i).limits().isEmpty();
        }
        return isUsed;
    }

    /** The first rule that the job breaks, whatever the state; null if there is none. */
    public static @Nullable JobProblem check(Job job) {
        String violation = AmountMeta.mayHaveSettings(job.meta()) ? ofJob(job) : "";
        if (!violation.isEmpty()) {
            return problem("Meta", violation);
        }
        for (int i = 0; i < job.groups().size(); i++) {
            TaskGroup group = job.groups().get(i);
            violation = AmountMeta.mayHaveSettings(group.meta()) ? ofGroup(group) : "";
            if (!violation.isEmpty()) {
                return problem("TaskGroups[" + i + "].Meta", violation);
            }
            for (int k = 0; k < group.tasks().size(); k++) {
                Task task = group.tasks().get(k);
                violation = AmountMeta.mayHaveSettings(task.meta()) ? ofTask(task, job.type()) : "";
                if (!violation.isEmpty()) {
                    return problem("TaskGroups[" + i + "].Tasks[" + k + "].Meta", violation);
                }
            }
            if (Math.max(group.amounts().size(), group.limits().size()) > AmountMeta.NAMES_MAX) {
                return problem("TaskGroups[" + i + "]", "names too many amounts; name at most " + AmountMeta.NAMES_MAX);
            }
        }
        return null;
    }

    private static JobProblem problem(String field, String violation) {
        return new JobProblem(field, field + " " + violation);
    }

    private static String ofJob(Job job) {
        String violation = dependencyViolation(job);
        return violation.isEmpty() ? misplaced(job.meta(), "job") : violation;
    }

    /** The rule that the dependencies break, to go on after the name of their field; empty if there is none. */
    public static String dependencyViolation(Job job) {
        List<String> awaited = Dependency.allOf(job);
        if (!awaited.isEmpty()
                && (job.type() != JobType.BATCH || job.lineage().isParent() || job.multiregion() != null)) {
            return "has dependencies, which are for batch jobs of one region that are neither periodic nor"
                    + " parameterized; remove them";
        }
        return awaited.contains(job.key().id()) ? "lets the job await itself, which is a cycle; name other jobs" : "";
    }

    private static String ofGroup(TaskGroup group) {
        if (group.maxLosses() == 0 && group.meta().containsKey(LossMeta.KEY)) {
            return "has an invalid " + LossMeta.KEY + ": write a whole number from 1 to " + LossMeta.MAX;
        }
        for (String key : List.of(AmountMeta.SCORES_DISK, STOPS_FIRST)) {
            String flag = group.meta().getOrDefault(key, "false");
            if (!flag.equals("true") && !flag.equals("false")) {
                return "has an invalid " + key + ": write true or false";
            }
        }
        return misplaced(group.meta(), "group");
    }

    private static String ofTask(Task task, JobType type) {
        for (AmountMeta kind : AmountMeta.values()) {
            String violation = kind.violation(task.meta());
            if (!violation.isEmpty()) {
                return "has an invalid " + violation;
            }
        }
        return type.isOnEveryNode() && !task.limits().isEmpty()
                ? "names a limit of the region, which is for jobs of type service and batch only; remove it"
                : misplaced(task.meta(), "task");
    }

    private static String misplaced(SortedMap<String, String> meta, String owner) {
        for (String key : meta.keySet()) {
            String right = ownerOf(key);
            if (!right.isEmpty() && !right.equals(owner)) {
                return "sets " + key + ", which has no effect there; set it in the meta of the " + right;
            }
        }
        return "";
    }

    private static String ownerOf(String key) {
        if (AmountMeta.OF_NODE.isKey(key) || AmountMeta.OF_REGION.isKey(key)) {
            return "task";
        } else if (key.equals(Dependency.SUCCESS.metaKey()) || key.equals(Dependency.END.metaKey())) {
            return "job";
        } else if (key.equals(Topology.REQUIRE_KEY) || key.equals(Topology.PREFER_KEY)) {
            return "job";
        }
        return key.equals(AmountMeta.SCORES_DISK) || key.equals(LossMeta.KEY) || key.equals(STOPS_FIRST) ? "group" : "";
    }
}
