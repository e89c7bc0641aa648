package dev.steppe.agent.api;

import dev.steppe.agent.object.ApiJob;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.EvaluationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a job does at present, computed from its allocations and evaluations.
 *
 * @param status {@code pending}, {@code running} or {@code dead}
 * @param groups by name
 * @param modifyIndex the last entry that changed any of these rows
 */
public record JobProgress(String status, SortedMap<String, Counts> groups, long modifyIndex) {
    /** Allocations of one group by client status. */
    public static final class Counts {
        int queued;
        int starting;
        int running;
        int complete;
        int failed;
        int lost;
        int unknown;
        int healthy;
        int unhealthy;
        int placed;

        /** As the summary of a job shows them. */
        public ApiJob.GroupCounts summary() {
            return new ApiJob.GroupCounts(queued, complete, failed, running, starting, lost, unknown);
        }
    }

    /** The progress of the job {@code key}, of which {@code row} is the current version. */
    public static JobProgress of(StateView view, JobVersion row) {
        TreeMap<String, Counts> groups = new TreeMap<>();
        row.spec().groups().stream().map(TaskGroup::name).forEach(name -> groups.put(name, new Counts()));
        long modifyIndex = row.indexes().modifyIndex();
        boolean isRunning = false;
        boolean mayHaveTasks = ReportedTasks.anyExist(view);
        String group = null;
        Counts counts = null; // of that group: neighbours mostly have the same
        for (AllocationCursor allocation = view.cursorOfJob(row.key()); allocation.next(); ) {
            TaskStatesRow tasks = mayHaveTasks ? ReportedTasks.stored(view, allocation.id()) : null;
            if (allocation.origin().jobCreateIndex() == row.indexes().createIndex()) {
                if (counts == null || !allocation.group().equals(group)) {
                    group = allocation.group();
                    counts = groups.computeIfAbsent(group, _ -> new Counts());
                }
                count(counts, allocation, tasks);
                isRunning |= runs(allocation);
            }
            modifyIndex =
                    Math.max(modifyIndex, Math.max(allocation.modifyIndex(), tasks == null ? 0 : tasks.modifyIndex()));
        }
        List<Evaluation> evaluations = view.evaluationsOfJob(row.key());
        boolean isPending = false;
        for (Evaluation evaluation : evaluations) {
            isPending |= !evaluation.status().isTerminal();
            modifyIndex = Math.max(modifyIndex, evaluation.modifyIndex());
        }
        queued(view, evaluations, groups);
        if (row.spec().isGang()) {
            queuedMembers(view, row, groups);
        }
        return new JobProgress(status(row, isRunning, isPending), groups, modifyIndex);
    }

    /** The status alone, which the youngest rows mostly decide. */
    public static String status(StateView view, JobVersion row) {
        AllocationCursor allocation = view.cursorOfJob(row.key());
        for (int position = allocation.count() - 1; position >= 0; position--) {
            allocation.moveTo(position);
            if (allocation.origin().jobCreateIndex() == row.indexes().createIndex() && runs(allocation)) {
                return status(row, true, false);
            }
        }
        EvaluationCursor evaluations = view.evaluationCursorOf(row.key());
        int open = evaluations.count() - 1;
        while (open >= 0 && evaluations.at(open).status().isTerminal()) {
            open--;
        }
        return status(row, false, open >= 0);
    }

    private static String status(JobVersion row, boolean isRunning, boolean isPending) {
        boolean runsUntilStopped = row.spec().lineage().isParent() || row.spec().type() == JobType.SYSTEM;
        return isRunning || (runsUntilStopped && !row.stopped()) ? "running" : isPending ? "pending" : "dead";
    }

    private static boolean runs(AllocationCursor allocation) {
        return !allocation.status().client().isTerminal() && !isStoppedUnstarted(allocation);
    }

    /** The last entry that changed a row of the job; 0 if it has none. */
    public static long modifyIndex(StateView view, JobKey key) {
        JobVersion row = view.job(key);
        return row == null ? 0 : of(view, row).modifyIndex();
    }

    private static boolean isStoppedUnstarted(AllocationCursor allocation) {
        return allocation.isServerTerminal() && allocation.status().client() == Allocation.ClientStatus.PENDING;
    }

    private static void count(Counts counts, AllocationCursor allocation, @Nullable TaskStatesRow tasks) {
        switch (ReportedTasks.status(allocation.status().client(), tasks)) {
            case PENDING -> counts.starting += allocation.isServerTerminal() ? 0 : 1;
            case RUNNING -> counts.running++;
            case COMPLETE -> counts.complete++;
            case FAILED -> counts.failed++;
            case LOST -> counts.lost++;
            case UNKNOWN -> counts.unknown++;
        }
        if (!allocation.isTerminal()) {
            counts.placed++;
            counts.healthy += allocation.status().health() == Allocation.Health.HEALTHY ? 1 : 0;
            counts.unhealthy += allocation.status().health() == Allocation.Health.UNHEALTHY ? 1 : 0;
        }
    }

    /** A blocked evaluation waits for what the newest evaluation with failures could not place. */
    private static void queued(StateView view, List<Evaluation> evaluations, SortedMap<String, Counts> groups) {
        boolean isBlocked =
                evaluations.stream().anyMatch(evaluation -> evaluation.status() == Evaluation.Status.BLOCKED);
        for (int i = evaluations.size() - 1; isBlocked && i >= 0; i--) {
            List<GroupFailure> failures = evaluations.get(i).failures();
            if (!failures.isEmpty()) {
                for (GroupFailure failure : failures) {
                    Counts counts = groups.get(failure.group());
                    if (counts != null) {
                        counts.queued = Shortfall.waitingCount(view, evaluations.get(i), failure);
                    }
                }
                return;
            }
        }
    }

    /** An evaluation does not count the members that found a node, and were dropped with the others. */
    private static void queuedMembers(StateView view, JobVersion gang, SortedMap<String, Counts> groups) {
        Evaluation blocked = view.blockedEvaluationOf(gang.key());
        if (blocked == null || groups.values().stream().allMatch(counts -> counts.queued == 0)) {
            return;
        }
        // Without the checks of plugins, so that one which throws does not break the list of jobs.
        Shortfall missing = Shortfall.recover(blocked, gang, view, new PluginChecks(List.of()));
        for (Shortfall.Group group : missing.groups()) {
            Counts counts = groups.get(group.group().name());
            if (counts != null) {
                counts.queued = Math.max(counts.queued, group.count());
            }
        }
    }
}
