package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the versions of a group to find out whether an allocation needs a restart; see
 * {@code engine/docs/internals/reconciliation.md}, Updates. Changes of tasks, drivers, environments, resources, merged
 * labels, configuration, or of what the group needs of a node are destructive. Changes of counts, constraints,
 * priorities, policies, scored disk and coordination are made in place. Used for one group of one version.
 */
public final class SpecDifference extends GroupStep {
    private final Map<Allocation.Origin, Verdict> verdicts = new HashMap<>(); // never iterated
    private Allocation.@Nullable Origin lastOrigin; // neighbours mostly have the same
    private Verdict lastVerdict = Verdict.NONE;

    /** The kinds of updates. */
    enum Verdict {
        /** No update is needed. */
        NONE,
        /** The allocation goes on where it is. */
        IN_PLACE,
        /** The allocation is stopped and replaced. */
        DESTRUCTIVE
    }

    SpecDifference(GroupStep whole) {
        super(whole);
    }

    /** The update that this allocation needs. */
    Verdict of(Allocation allocation) {
        Verdict bySpec = bySpec(allocation.origin(), allocation.status());
        if (bySpec != Verdict.IN_PLACE) {
            return bySpec;
        }
        if (allocation.isTerminal()) {
            return Verdict.NONE;
        }
        return changesOnlyTimeLimit(allocation) || input.nodes().canUpdateInPlace(allocation, job, group)
                ? Verdict.IN_PLACE
                : Verdict.DESTRUCTIVE;
    }

    /** The same for the allocation at this position; only an update in place needs its record. */
    Verdict of(int position) {
        Verdict bySpec = bySpec(allocations.origin(position), allocations.status(position));
        return bySpec == Verdict.IN_PLACE ? of(allocations.record(position)) : bySpec;
    }

    /** Then its node need not be checked. */
    private boolean changesOnlyTimeLimit(Allocation allocation) {
        JobVersion old = input.versionOf(allocation.origin());
        return old != null
                && changesOnlyTimeLimit(old.spec(), job.spec(), group.name())
                && input.nodes().node(allocation.nodeId()) != null;
    }

    /**
     * Whether a batch allocation of {@code group} gets another time limit under {@code to}, in the same datacenters and
     * pool. Its client enforces the limit. The caller must check that no other change requires a restart.
     */
    public static boolean changesOnlyTimeLimit(Job from, Job to, String group) {
        TaskGroup before = from.group(group).orElse(null);
        TaskGroup after = to.group(group).orElse(null);
        return to.type().runsToCompletion()
                && before != null
                && after != null
                && before.policies().maxRunDurationMs() != after.policies().maxRunDurationMs()
                && from.datacenters().equals(to.datacenters())
                && from.nodePool().equals(to.nodePool());
    }

    private Verdict bySpec(Allocation.Origin origin, Allocation.Status status) {
        boolean hasEnded =
                status.desired() != DesiredStatus.RUN || status.client().isTerminal();
        if (hasEnded && job.spec().type() == JobType.BATCH) {
            return Verdict.NONE; // Those of other runs are not compared.
        }
        if (hasEnded
                && job.spec().type() == JobType.SYSBATCH
                && origin.jobCreateIndex() == job.indexes().createIndex()) {
            long firstOfRun = input.allocations().ended.run.firstVersionOf(group.name());
            JobVersion beforeRun = input.versions().version(firstOfRun - 1);
            // After a stop the versions may be equal; a version that is gone can be judged only by its run.
            if ((beforeRun != null && beforeRun.stopped()) || input.versionOf(origin) == null) {
                return origin.jobVersion() < firstOfRun ? Verdict.DESTRUCTIVE : Verdict.NONE;
            }
        }
        if (!origin.equals(lastOrigin)) {
            lastOrigin = origin;
            lastVerdict = verdicts.computeIfAbsent(origin, this::compare);
        }
        return lastVerdict;
    }

    private Verdict compare(Allocation.Origin origin) {
        if (origin.isOf(job)) {
            return Verdict.NONE;
        }
        JobVersion old = input.versionOf(origin);
        if (old == null) {
            return Verdict.DESTRUCTIVE; // it is unknown what it runs
        }
        if (old.indexes().jobModifyIndex() == job.indexes().jobModifyIndex()) {
            return Verdict.NONE;
        }
        if (old.specHash() == job.specHash()) {
            return origin.jobCreateIndex() == job.indexes().createIndex() ? Verdict.IN_PLACE : Verdict.NONE;
        }
        return isDestructive(old.spec(), job.spec(), group.name(), input.rules())
                ? Verdict.DESTRUCTIVE
                : Verdict.IN_PLACE;
    }

    /** Whether the change of {@code group} between {@code from} and {@code to} is destructive under {@code rules}. */
    static boolean isDestructive(Job from, Job to, String group, Predicate<ApplyRule> rules) {
        TaskGroup before = from.group(group).orElse(null);
        TaskGroup after = to.group(group).orElse(null);
        return before == null
                || after == null
                || before.diskMb() != after.diskMb()
                || !before.opaque().equals(after.opaque())
                || !before.needs().equals(after.needs())
                || before.tasks().size() != after.tasks().size()
                || after.tasks().stream().anyMatch(task -> isDestructive(from, to, group, task.name(), rules));
    }

    /** Whether the change of {@code task} alone is destructive; true also if it is in only one of the jobs. */
    public static boolean isDestructive(Job from, Job to, String group, String task, Predicate<ApplyRule> rules) {
        boolean ignoresSpelling = rules.test(ApplyRule.SETTINGS_CHANGE_IN_PLACE);
        Optional<List<Object>> before = fixedAtStart(from, group, task, ignoresSpelling);
        return before.isEmpty() || !before.equals(fixedAtStart(to, group, task, ignoresSpelling));
    }

    private static Optional<List<Object>> fixedAtStart(
            Job job, String groupName, String taskName, boolean ignoresSpelling) {
        return job.group(groupName)
                .flatMap(group -> group.tasks().stream()
                        .filter(task -> task.name().equals(taskName))
                        .findFirst()
                        .map(task -> fixedAtStart(task, mergedMeta(job, group, task, ignoresSpelling))));
    }

    private static SortedMap<String, String> mergedMeta(Job job, TaskGroup group, Task task, boolean ignoresSpelling) {
        return ignoresSpelling
                ? OrderedCopy.overlay(OrderedCopy.overlay(job.labels(), group.labels()), task.labels())
                : OrderedCopy.overlay(OrderedCopy.overlay(job.meta(), group.meta()), task.meta());
    }

    /** The values that cannot change while a task runs; its kill timeout can. */
    private static List<Object> fixedAtStart(Task task, SortedMap<String, String> mergedMeta) {
        return List.of(
                List.of(task.driver(), task.opaque(), task.env(), mergedMeta),
                List.of(task.cpuMhz(), task.memoryMb(), task.needs(), task.amounts(), task.limits()),
                List.of(task.life().phase(), task.life().sidecar(), task.life().leader()));
    }
}
