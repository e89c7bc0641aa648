package dev.steppe.sim.engine;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares a job with its allocations in one view, without the reconciler's code. */
final class JobDemand {
    private static final long KILL_MIN_MS = 5_000;

    private final StateView view;
    private final @Nullable JobVersion job;
    private final List<Allocation> allocations;
    private final List<Allocation> live;
    private final List<Evaluation> open;

    JobDemand(StateView view, JobKey key) {
        this.view = view;
        job = view.job(key);
        allocations = view.allocationsOfJob(key);
        live = allocations.stream().filter(row -> !row.isTerminal()).toList();
        open = view.evaluationsOfJob(key).stream()
                .filter(row -> !row.status().isTerminal())
                .toList();
    }

    static @Nullable JobVersion versionOf(Allocation row, StateView view) {
        return view.jobVersion(
                row.slot().job(), row.origin().jobCreateIndex(), row.origin().jobVersion());
    }

    /** Whether the latest deployment of the version is under way or has failed, and so holds allocations back. */
    static boolean hasUnfinishedDeployment(StateView view, JobVersion job) {
        Deployment.Version version = new Deployment.Version(job.indexes().createIndex(), job.version());
        boolean isUnfinished = false;
        for (Deployment deployment : view.deploymentsOfJob(job.key())) {
            if (deployment.version().equals(version)) {
                isUnfinished = deployment.status() != DeploymentStatus.SUCCESSFUL;
            }
        }
        return isUnfinished;
    }

    List<Allocation> live() {
        return live;
    }

    List<Evaluation> openEvaluations() {
        return open;
    }

    List<Evaluation> blocked() {
        return open.stream()
                .filter(row -> row.status() == Evaluation.Status.BLOCKED)
                .toList();
    }

    /** What a planner would have to change; empty if nothing. */
    String problem() {
        if (job == null || job.stopped() || job.spec().lineage().isParent()) {
            return live.isEmpty() ? "" : "it is stopped or periodic, and has " + live.get(0);
        }
        if (job.spec().type().isOnEveryNode()) {
            return "";
        }
        for (Allocation row : live) {
            NodeRow node = view.node(row.nodeId());
            if (node == null || node.status() == NodeStatus.DOWN) {
                return "the node is down of " + row;
            }
        }
        if (hasUnfinishedDeployment(view, job)) {
            return "";
        }
        for (TaskGroup group : job.spec().groups()) {
            String problem = problem(job, group);
            if (!problem.isEmpty()) {
                return problem;
            }
        }
        return "";
    }

    private String problem(JobVersion current, TaskGroup group) {
        Set<Integer> names = new HashSet<>(); // look-up only
        for (Allocation row : NodeUsage.ofGroup(live, current.key(), group.name())) {
            if (row.status().client() == ClientStatus.UNKNOWN) {
                continue;
            }
            if (!names.add(row.slot().ordinal())) {
                return "a name runs twice: " + row;
            }
            if (!current.equals(versionOf(row, view))) {
                return "outdated: " + row;
            }
        }
        if (names.size() > group.count()) {
            return group.name() + " has " + names.size() + " allocations of " + group.count();
        }
        int missingCount = missingCount(group);
        return missingCount > 0 ? group.name() + " lacks " + missingCount + " of " + group.count() : "";
    }

    /** How many allocations of a service or batch group are neither live nor over for good. */
    int missingCount(TaskGroup group) {
        int count = group.count();
        for (Allocation row : allocations) {
            if (row.slot().group().equals(group.name()) && (!row.isTerminal() || keepsItsName(row, group))) {
                count--;
            }
        }
        return count;
    }

    private boolean keepsItsName(Allocation row, TaskGroup group) {
        boolean isBatch = job != null && job.spec().type().runsToCompletion();
        boolean isDone = row.history().tasks().hasSucceeded()
                || row.history().transition().migrateDisablePlacement();
        boolean hasFailedForGood = row.status().client() == ClientStatus.FAILED
                && !row.isServerTerminal()
                && !group.policies().reschedule().unlimited();
        // An allocation that has reconnected still names the replacement that it has outlasted.
        boolean hasSucceeded = isBatch && row.history().tasks().hasSucceeded() && !row.isServerTerminal();
        return hasSucceeded || (row.history().next() == null && ((isBatch && isDone) || hasFailedForGood));
    }

    /** A node that is not {@code reserved} and on which a missing allocation would fit; null if there is none. */
    @Nullable
    String unusedNode(Set<String> reserved) {
        if (job == null || job.stopped() || job.spec().lineage().isParent()) {
            return null;
        }
        if (job.spec().allAtOnce() && !fitsAtOnce(job, reserved)) {
            return null;
        }
        for (TaskGroup group : job.spec().groups()) {
            if (isPlacing(job, group) && QuotaUsage.hasRoom(view, job.key().namespace(), List.of(group))) {
                for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
                    if (fittingCount(job, group, ordinal, reserved) > 0) {
                        return view.nodeAt(ordinal).node().id();
                    }
                }
            }
        }
        return null;
    }

    private long fittingCount(JobVersion current, TaskGroup group, int ordinal, Set<String> reserved) {
        String nodeId = view.nodeAt(ordinal).node().id();
        return reserved.contains(nodeId) || isDoneOn(current, nodeId)
                ? 0
                : NodeUsage.fittingCount(view, ordinal, current.spec(), group);
    }

    /**
     * Whether the plan has only to add the missing allocations, and all of them fit. Groups are placed without
     * backtracking, so each earlier allocation may spoil the best node of a later group.
     */
    private boolean fitsAtOnce(JobVersion current, Set<String> reserved) {
        boolean isSettled = live.stream()
                .allMatch(row -> current.equals(versionOf(row, view))
                        && row.status().client() != ClientStatus.UNKNOWN
                        && !row.history().transition().migrate());
        List<TaskGroup> missing = new ArrayList<>();
        for (TaskGroup group : current.spec().groups()) {
            int missingCount = Math.max(0, missingCount(group));
            long room = IntStream.range(0, view.nodeCount())
                    .mapToLong(ordinal -> fittingCount(current, group, ordinal, reserved))
                    .sorted()
                    .limit(Math.max(0, view.nodeCount() - missing.size()))
                    .sum();
            if (room < missingCount) {
                return false;
            }
            missing.addAll(Collections.nCopies(missingCount, group));
        }
        return isSettled && QuotaUsage.hasRoom(view, current.key().namespace(), missing);
    }

    /** Whether a planner would place an allocation of the group's current version, if it found a node. */
    private boolean isPlacing(JobVersion current, TaskGroup group) {
        if (current.spec().type().isOnEveryNode()) {
            // A sysbatch run that has ended does not reach the nodes that it has missed.
            boolean isOver = current.spec().type().runsToCompletion() && open.isEmpty();
            return group.count() > 0 && !isOver && !hasUnfinishedDeployment(view, current);
        }
        boolean awaitsDelay = allocations.stream()
                .anyMatch(row -> row.status().client() == ClientStatus.FAILED
                        && row.history().next() == null);
        Deployment active = view.activeDeployment(current);
        boolean isRolling = active != null
                && active.status() == DeploymentStatus.RUNNING
                && active.groups().stream().noneMatch(state -> state.canaries().isWaiting());
        return missingCount(group) > awaitedCount(group)
                && !awaitsDelay
                && (isRolling || !hasUnfinishedDeployment(view, current));
    }

    /** How many lost allocations may not be replaced yet, because of {@code stop_on_client_after}. */
    private long awaitedCount(TaskGroup group) {
        return allocations.stream()
                .filter(row -> row.slot().group().equals(group.name())
                        && row.status().client() == ClientStatus.LOST
                        && row.history().next() == null)
                .filter(this::mayStillRun)
                .count();
    }

    /** By the allocation's own version. After a purge, only the follow-up evaluation still has the time. */
    private boolean mayStillRun(Allocation lost) {
        JobVersion version = versionOf(lost, view);
        if (version == null) {
            return open.stream()
                    .filter(followUp -> followUp.id() == lost.history().followUpEvalId())
                    .anyMatch(followUp -> followUp.trigger() == Evaluation.Trigger.ALLOC_FAILURE);
        }
        TaskGroup group = version.spec().group(lost.slot().group()).orElseThrow();
        long stopAfterMs = group.policies().disconnect().stopOnClientAfterMs();
        long killMs = group.tasks().stream()
                .mapToLong(task -> task.life().killTimeoutMs())
                .reduce(KILL_MIN_MS, Math::max);
        return stopAfterMs > 0
                && lost.history().states().stream()
                        .filter(state -> state.client() == ClientStatus.LOST)
                        .anyMatch(state -> view.logTimeMs() < state.atMs() + stopAfterMs + killMs);
    }

    /** A system job does not return to a node on which it has failed, nor a sysbatch job to one on which it has run. */
    private boolean isDoneOn(JobVersion current, String nodeId) {
        JobType type = current.spec().type();
        return type.isOnEveryNode()
                && allocations.stream()
                        .anyMatch(row -> row.nodeId().equals(nodeId)
                                && (type.runsToCompletion() || row.status().client() == ClientStatus.FAILED));
    }
}
