package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares the versions of a group to find out whether an allocation needs a restart; see
 * {@code engine/docs/internals/reconciliation.md}, Updates. Changes of tasks, drivers, environments, resources, merged
 * labels, configuration, or of what the group needs of a node are destructive. Changes of counts, constraints,
 * priorities and policies are made in place, and each {@code Setting} declares its own kind. Used for one group of one
 * version.
 */
public final class SpecDifference extends GroupStep {
    private final Map<Allocation.Origin, Verdict> verdicts = new HashMap<>(); // never iterated
    private Allocation.@Nullable Origin lastOrigin; // adjacent rows mostly share their origin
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

    /** The update that the allocation at this position needs; only an update in place reads its record. */
    Verdict of(int position) {
        Verdict bySpec = bySpec(allocations.origin(position), allocations.status(position));
        return bySpec == Verdict.IN_PLACE ? of(allocations.record(position)) : bySpec;
    }

    /** Whether the update gives the allocation another time limit and needs no check of its node. */
    private boolean changesOnlyTimeLimit(Allocation allocation) {
        JobVersion old = input.versionOf(allocation.origin());
        return old != null
                && changesOnlyTimeLimit(old.spec(), job.spec(), group.name())
                && !requiresNewTopology(old.spec())
                && input.nodes().node(allocation.nodeId()) != null;
    }

    private boolean requiresNewTopology(Job old) {
        Topology topology = Topology.of(job.spec());
        return topology.isRequired()
                && !topology.equals(Topology.of(old))
                && input.rules().test(ApplyRule.GANGS_HAVE_TOPOLOGY);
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
            return Verdict.NONE; // Allocations of other runs are not compared.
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
        if (origin.isOf(job)) {
            return Verdict.NONE;
        }
        if (!origin.equals(lastOrigin)) {
            lastOrigin = origin;
            lastVerdict = verdicts.computeIfAbsent(origin, this::compare);
        }
        return lastVerdict;
    }

    private Verdict compare(Allocation.Origin origin) {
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
                || before.settings().differsDestructivelyFrom(after.settings())
                || from.settings().differsDestructivelyFrom(to.settings())
                || before.tasks().size() != after.tasks().size()
                || isDestructiveForAnyTask(from, to, after, rules);
    }

    private static boolean isDestructiveForAnyTask(Job from, Job to, TaskGroup group, Predicate<ApplyRule> rules) {
        for (int i = 0; i < group.tasks().size(); i++) {
            if (isDestructive(from, to, group.name(), group.tasks().get(i).name(), rules)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the change of {@code task} alone is destructive; true also if it is in only one of the jobs. */
    public static boolean isDestructive(Job from, Job to, String group, String task, Predicate<ApplyRule> rules) {
        TaskGroup oldGroup = from.group(group).orElse(null);
        TaskGroup newGroup = to.group(group).orElse(null);
        if (oldGroup == null || newGroup == null) {
            return true;
        }
        Task before = taskIn(oldGroup, task);
        Task after = taskIn(newGroup, task);
        if (before == null || after == null || !startAlike(before, after)) {
            return true;
        }
        boolean ignoresSpelling = rules.test(ApplyRule.SETTINGS_CHANGE_IN_PLACE);
        return !mergedMeta(from, oldGroup, before, ignoresSpelling)
                .equals(mergedMeta(to, newGroup, after, ignoresSpelling));
    }

    private static @Nullable Task taskIn(TaskGroup group, String name) {
        for (int i = 0; i < group.tasks().size(); i++) {
            if (group.tasks().get(i).name().equals(name)) {
                return group.tasks().get(i);
            }
        }
        return null;
    }

    private static SortedMap<String, String> mergedMeta(Job job, TaskGroup group, Task task, boolean ignoresSpelling) {
        return ignoresSpelling
                ? OrderedCopy.overlay(OrderedCopy.overlay(job.labels(), group.labels()), task.labels())
                : OrderedCopy.overlay(OrderedCopy.overlay(job.meta(), group.meta()), task.meta());
    }

    /** Compares the values that cannot change while a task runs, except its meta; its kill timeout can. */
    private static boolean startAlike(Task before, Task after) {
        return before.cpuMhz() == after.cpuMhz()
                && before.memoryMb() == after.memoryMb()
                && before.driver().equals(after.driver())
                && before.env().equals(after.env())
                && before.opaque().equals(after.opaque())
                && before.needs().equals(after.needs())
                && !before.settings().differsDestructivelyFrom(after.settings())
                && before.life().phase() == after.life().phase()
                && before.life().sidecar() == after.life().sidecar()
                && before.life().leader() == after.life().leader();
    }
}
