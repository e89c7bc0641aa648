package dev.steppe.sim.engine;

import dev.steppe.backlog.Backlog;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.move.StoredMove;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares a job with its allocations in one view, without the reconciler's code.
 *
 * <p>The exemptions from PL13 are computed from the job and the rows. {@code QueueMutantTest} and
 * {@code QueueCheckerTest} show that the mistake next to each is still found. A job may wait beside capacity:
 *
 * <ul>
 *   <li>for its quota or a limit of the region, but only if the allocation would exceed it.
 *   <li>for a volume, but only while it is missing or not ready, or has one writer and another job claims it.
 *   <li>for a reservation, but only as far as PL20 allows; the mixed workload turns reservations off before its last
 *       check.
 *   <li>as an {@code all_at_once} job, but only until its missing allocations fit together, in the order of its groups,
 *       and no update or migration is under way; or while it stays down. With a required topology they must fit on one
 *       value, which is that of most live members if there are any. A preference excuses nothing.
 *   <li>for a reschedule delay or {@code stop_on_client_after}, but only with the allocations concerned, until their
 *       time.
 *   <li>for a deployment, but only while it has its canaries and awaits promotion; or while it is paused or has failed,
 *       unless a group without canaries has lost an allocation of that version.
 *   <li>for queued moves, but only beside the room that {@link MoveClaims} allows them.
 *   <li>for the retries of jobs ahead, but only beside the room that {@link RetryClaims} allows them.
 *   <li>as a task, but only while its stopped handler may run on a connected node. W10 forbids a placement then.
 *   <li>after lost races, but only for a minute.
 *   <li>as a system job, but only on a node where it has failed, until it is submitted or evaluated by hand; and during
 *       a deployment.
 *   <li>as a sysbatch job, but only on a node that has run its tasks, or after the run has ended.
 * </ul>
 */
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

    /** The {@code max_run_duration} of the allocation's own version; 0 if it has none. */
    static long timeLimitMs(Allocation row, StateView view) {
        JobVersion version = versionOf(row, view);
        return version == null
                ? 0
                : version.spec()
                        .group(row.slot().group())
                        .orElseThrow()
                        .policies()
                        .maxRunDurationMs();
    }

    /** When its time limit ends at the earliest; 0 if it has none. */
    static long endMs(Allocation row, StateView view) {
        long limitMs = timeLimitMs(row, view);
        return limitMs == 0 ? 0 : row.history().createTimeMs() + limitMs;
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
            return live.isEmpty() ? "" : "it is stopped or periodic, and has " + Descriptions.describe(live.get(0));
        }
        if (job.spec().type().isOnEveryNode()) {
            return "";
        }
        for (Allocation row : live) {
            NodeRow node = view.node(row.nodeId());
            if (node == null || node.status() == NodeStatus.DOWN) {
                return "the node is down of " + Descriptions.describe(row);
            }
        }
        if (hasUnfinishedDeployment(view, job) || JobGate.of(view, job.key()).isClosed()) {
            return "";
        }
        if (staysDown(job)) {
            boolean runs = live.stream().anyMatch(row -> row.status().client() != ClientStatus.UNKNOWN);
            return runs ? "a gang that has lost a member for good has " + Descriptions.describe(live) : "";
        }
        for (TaskGroup group : job.spec().groups()) {
            String problem = problem(job, group);
            if (!problem.isEmpty()) {
                return problem;
            }
        }
        return "";
    }

    /** Whether a member of a gang was stopped at its time limit. Its end, or its hanging, must cause an evaluation. */
    private boolean awaitsMember(JobVersion current) {
        return current.spec().allAtOnce()
                && allocations.stream()
                        .anyMatch(row -> row.status().overdue()
                                && row.status().cause() != StopCause.HUNG
                                && row.origin().isOf(current));
    }

    /** Whether the job restarts as a whole, and a member of its current version has failed for good. */
    private boolean staysDown(JobVersion current) {
        return MemberLoss.of(current.spec()) == MemberLoss.RESTART
                && allocations.stream()
                        .filter(row -> (row.status().client() == ClientStatus.FAILED
                                        || row.status().endedAs(Allocation.Outcome.LOST))
                                && row.origin().isOf(current))
                        .anyMatch(row -> keepsItsName(row, Objects.requireNonNull(groupOf(row))));
    }

    private String problem(JobVersion current, TaskGroup group) {
        Set<Integer> names = new HashSet<>(); // look-up only
        for (Allocation row : NodeUsage.ofGroup(live, current.key(), group.name())) {
            if (row.status().client() == ClientStatus.UNKNOWN || isOnTrial(row)) {
                continue;
            }
            if (!names.add(row.slot().ordinal())) {
                return "a name runs twice: " + Descriptions.describe(row);
            }
            // A pair is updated once its move has ended, which evaluates the job.
            boolean isPaired = row.history().next() != null && JobBudget.isUnderWay(view, row.id());
            if (!current.equals(versionOf(row, view)) && !isPaired) {
                return "outdated: " + Descriptions.describe(row);
            }
        }
        if (names.size() > group.count()) {
            return group.name() + " has " + names.size() + " allocations of " + group.count();
        }
        int missingCount = missingCount(group);
        return missingCount > 0 && !awaitsMember(current)
                ? group.name() + " lacks " + missingCount + " of " + group.count()
                : "";
    }

    /** How many allocations of a service or batch group are neither live nor over for good. */
    int missingCount(TaskGroup group) {
        // The count of a backlog's job is only its capacity.
        int count = job != null && job.spec().holdsTasks() ? Backlog.waitingCountOf(view, job.key()) : group.count();
        for (Allocation row : allocations) {
            if (row.slot().group().equals(group.name())
                    && (row.isTerminal() ? keepsItsName(row, group) : !isOnTrial(row))) {
                count--;
            }
        }
        return count;
    }

    /** How many of the missing allocations may be placed at log time {@code nowMs}. */
    long dueCount(TaskGroup group, long nowMs) {
        return missingCount(group) - awaitedCount(group, nowMs);
    }

    /** Whether a stored move lets the live allocation run on its target, beside a live predecessor of its name. */
    boolean isOnTrial(Allocation row) {
        Allocation previous = row.previous() == null ? null : view.allocation(row.previous());
        StoredMove move = previous == null || previous.isTerminal() ? null : StoredMove.of(view, previous.id());
        return previous != null
                && move != null
                && move.phase() == StoredMove.Phase.PAIRED
                && move.toNodeId().equals(row.nodeId())
                && previous.slot().equals(row.slot())
                && row.id().equals(previous.history().next());
    }

    private boolean keepsItsName(Allocation row, TaskGroup group) {
        History history = row.history();
        if (isLostTooOften(row, group) || isStoppingHandler(row, view)) {
            return true;
        }
        boolean hasFailedForGood = row.status().client() == ClientStatus.FAILED
                && !row.isServerTerminal()
                && history.next() == null
                && (!group.policies().reschedule().unlimited() || row.status().cause() == StopCause.HUNG);
        if (job == null || !job.spec().type().runsToCompletion()) {
            return hasFailedForGood;
        }
        long firstOfRun = BatchRun.of(view, job).firstVersionOf(group.name());
        // An allocation that has reconnected still names the replacement that it has outlasted.
        boolean isCompleteInRun = row.status().client() == ClientStatus.COMPLETE
                && row.origin().jobCreateIndex() == job.indexes().createIndex()
                && row.origin().jobVersion() >= firstOfRun;
        boolean isDrained = history.transition().migrateDisablePlacement()
                && !history.transition().reschedule()
                && !row.status().endedAs(Allocation.Outcome.LOST) // No drain has stopped lost work.
                && !row.status().endedAs(Allocation.Outcome.TIMED_OUT)
                && history.next() == null
                && !(row.isServerTerminal() && MemberLoss.of(job.spec()) == MemberLoss.RESTART);
        // Earlier releases took drained work for done if it was reported complete, and an upgrade starts nothing.
        boolean staysDrained =
                isDrained && (row.origin().isOf(job) || (isCompleteInRun && firstOfRun == BatchRun.UNRECORDED));
        return (row.slot().ordinal() < group.count() || firstOfRun == BatchRun.UNRECORDED)
                && ((isCompleteInRun && !row.isServerTerminal())
                        || staysDrained
                        || (row.origin().isOf(job) && row.status().overdue())
                        || (row.origin().isOf(job) && hasFailedForGood));
    }

    /** Whether the allocation is a stopped run of a task, and a connected node has yet to report its end. */
    static boolean isStoppingHandler(Allocation row, StateView view) {
        JobVersion task = row.isShuttingDown() ? view.job(row.slot().job()) : null;
        NodeRow node = view.node(row.nodeId());
        return task != null
                && task.spec().hasHandler()
                && node != null
                && (node.status() == NodeStatus.READY || node.status() == NodeStatus.INITIALIZING);
    }

    private boolean isLostTooOften(Allocation row, TaskGroup group) {
        return job != null
                && group.maxLosses() > 0
                && row.history().tracker().lossCount() >= group.maxLosses()
                && row.status().endedAs(Allocation.Outcome.LOST)
                && row.origin().isOf(job)
                && !row.origin().canary()
                && row.slot().ordinal() < group.count()
                && row.history().next() == null
                && !row.history().transition().forceReschedule();
    }

    /** A node on which an allocation would fit that is due at log time {@code nowMs}; null if there is none. */
    @Nullable
    String unusedNode(Outlook outlook, long nowMs) {
        if (job == null
                || job.stopped()
                || job.spec().lineage().isParent()
                || JobGate.of(view, job.key()).isClosed()) {
            return null;
        }
        if (job.spec().allAtOnce() && (awaitsMember(job) || staysDown(job))) {
            return null;
        }
        if (!GangDomains.isRequired(job.spec())) {
            return unusedNode(job, outlook, nowMs);
        }
        String nodeId = null;
        boolean hasHome = !GangDomains.homesOf(live, job.spec(), view).isEmpty();
        for (BitSet domain : domains()) {
            nodeId = unusedNode(job, outlook.within(domain), nowMs);
            // Of several homes, the manual does not say which it takes.
            if (hasHome ? nodeId == null : nodeId != null) {
                break;
            }
        }
        return nodeId;
    }

    /** Where the missing members of a gang that requires a topology may go. */
    List<BitSet> domains() {
        JobVersion current = Objects.requireNonNull(job);
        SortedMap<String, BitSet> domains = GangDomains.of(current.spec(), view);
        List<String> homes = GangDomains.homesOf(live, current.spec(), view);
        if (!homes.isEmpty() && isSettled(current)) {
            domains.keySet().retainAll(homes);
        }
        return List.copyOf(domains.values());
    }

    private @Nullable String unusedNode(JobVersion current, Outlook outlook, long nowMs) {
        if (current.spec().allAtOnce() && !fitsAtOnce(current, outlook)) {
            return null;
        }
        for (TaskGroup group : current.spec().groups()) {
            if (isPlacing(current, group, nowMs) && outlook.admits(current.spec(), List.of(group))) {
                int openCount = 0;
                for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
                    if (fittingCount(current, group, ordinal, outlook) > 0 && ++openCount > outlook.closedCount()) {
                        return view.nodeAt(ordinal).node().id();
                    }
                }
            }
        }
        return null;
    }

    /** The groups of the allocations that are due and must start together, or else one of each group. */
    List<TaskGroup> due(long nowMs) {
        JobVersion current = Objects.requireNonNull(job);
        return current.spec().groups().stream()
                .filter(group -> isPlacing(current, group, nowMs))
                .map(group ->
                        Collections.nCopies(Math.max(1, current.spec().allAtOnce() ? missingCount(group) : 1), group))
                .flatMap(List::stream)
                .toList();
    }

    private long fittingCount(JobVersion current, TaskGroup group, int ordinal, Outlook outlook) {
        String nodeId = view.nodeAt(ordinal).node().id();
        return isDoneOn(current, group, nodeId) ? 0 : NodeUsage.fittingCount(outlook, ordinal, current.spec(), group);
    }

    /**
     * Whether the plan has only to add the missing allocations, and all of them fit. Groups are placed without
     * backtracking, so each earlier allocation may spoil the best node of a later group.
     */
    private boolean fitsAtOnce(JobVersion current, Outlook outlook) {
        if (!isSettled(current)) {
            return false;
        }
        List<TaskGroup> missing = new ArrayList<>();
        for (TaskGroup group : current.spec().groups()) {
            int missingCount = Math.max(0, missingCount(group));
            long room = IntStream.range(0, view.nodeCount())
                    .mapToLong(ordinal -> fittingCount(current, group, ordinal, outlook))
                    .sorted()
                    .limit(Math.max(0, view.nodeCount() - missing.size() - outlook.closedCount()))
                    .sum();
            if (room < missingCount) {
                return false;
            }
            missing.addAll(Collections.nCopies(missingCount, group));
        }
        return outlook.admits(current.spec(), missing);
    }

    private boolean isSettled(JobVersion current) {
        return live.stream()
                .allMatch(row -> current.equals(versionOf(row, view))
                        && row.status().client() != ClientStatus.UNKNOWN
                        && !row.history().transition().migrate());
    }

    /**
     * Whether the job is a gang of two groups that fits in some arrangement. {@link #unusedNode} finds only gangs that
     * fit in every order, so its failure proves nothing. The outlook must have no holds.
     */
    boolean hasArrangement(Outlook outlook) {
        if (job == null || !job.spec().isGang() || job.spec().groups().size() != 2) {
            return false;
        }
        JobVersion gang = job;
        return GangDomains.isRequired(gang.spec())
                ? domains().stream().anyMatch(domain -> hasArrangement(gang, outlook.within(domain)))
                : hasArrangement(gang, outlook);
    }

    private boolean hasArrangement(JobVersion gang, Outlook outlook) {
        TaskGroup first = gang.spec().groups().get(0);
        TaskGroup second = gang.spec().groups().get(1);
        int firstCount = Math.max(0, missingCount(first));
        int secondCount = Math.max(0, missingCount(second));
        long[] room = new long[firstCount + 1]; // for the second group, by the allocations of the first so far
        Arrays.fill(room, 1, room.length, Long.MIN_VALUE);
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            long[] before = room.clone();
            for (int here = (int) Math.min(firstCount, fittingCount(gang, first, ordinal, outlook));
                    here >= 0;
                    here--) {
                List<Outlook.Hold> placed = List.of(new Outlook.Hold(gang.spec(), first, here, here, outlook));
                Outlook.Load load = new Outlook.Load(outlook.nodes().stay(), placed);
                long left = fittingCount(
                        gang,
                        second,
                        ordinal,
                        new Outlook(outlook.census(), load, load, 0, outlook.isOpen(), outlook.kept()));
                for (int sum = here; sum <= firstCount; sum++) {
                    room[sum] = Math.max(room[sum], before[sum - here] + Math.min(left, secondCount));
                }
            }
        }
        List<TaskGroup> missing = new ArrayList<>(Collections.nCopies(firstCount, first));
        missing.addAll(Collections.nCopies(secondCount, second));
        return room[firstCount] >= secondCount && outlook.admits(gang.spec(), missing);
    }

    /** Whether a planner would place an allocation of the group's current version, if it found a node. */
    private boolean isPlacing(JobVersion current, TaskGroup group, long nowMs) {
        if (current.spec().type().isOnEveryNode()) {
            // A sysbatch run that has ended does not reach the nodes that it has missed.
            boolean isOver = current.spec().type().runsToCompletion() && open.isEmpty();
            return group.count() > 0 && !isOver && !hasUnfinishedDeployment(view, current);
        }
        Deployment active = view.activeDeployment(current);
        boolean isRunning = active != null && active.status() == DeploymentStatus.RUNNING;
        if (active != null
                && isRunning
                && active.groups().stream().anyMatch(state -> state.canaries().isWaiting())) {
            return lacksCanaries(current, active, group);
        }
        return dueCount(group, nowMs) > 0
                && (isRunning || !hasUnfinishedDeployment(view, current) || hasLostAName(current, group, nowMs));
    }

    /** A deployment that is paused or has failed holds back no replacement of a lost allocation of its version. */
    private boolean hasLostAName(JobVersion current, TaskGroup group, long nowMs) {
        Map<Integer, Allocation> lastByName = new TreeMap<>();
        NodeUsage.ofGroup(allocations, current.key(), group.name())
                .forEach(row -> lastByName.put(row.slot().ordinal(), row));
        return !current.spec().allAtOnce()
                && group.update().canary() == 0
                && lastByName.values().stream()
                        .anyMatch(row -> row.status().endedAs(Allocation.Outcome.LOST)
                                && row.origin().isOf(current)
                                && row.history().next() == null
                                && !isLostTooOften(row, group)
                                && !mayStillRun(row, nowMs));
    }

    /** Canaries are placed only for outdated allocations. */
    private boolean lacksCanaries(JobVersion current, Deployment active, TaskGroup group) {
        return NodeUsage.ofGroup(live, current.key(), group.name()).stream().anyMatch(row -> isOutdated(row, group))
                && active.groups().stream()
                        .filter(state -> state.group().equals(group.name()))
                        .map(Deployment.GroupState::canaries)
                        .anyMatch(canaries ->
                                canaries.isWaiting() && canaries.placed().size() < canaries.desiredCount());
    }

    private boolean isOutdated(Allocation row, TaskGroup current) {
        TaskGroup own = groupOf(row);
        return own != null && !own.tasks().equals(current.tasks());
    }

    /** In the allocation's own version; null after a purge. */
    private @Nullable TaskGroup groupOf(Allocation row) {
        JobVersion version = versionOf(row, view);
        return version == null ? null : version.spec().group(row.slot().group()).orElseThrow();
    }

    /** How many of the missing allocations may not be replaced yet. */
    private long awaitedCount(TaskGroup group, long nowMs) {
        return allocations.stream()
                .filter(row ->
                        row.slot().group().equals(group.name()) && row.history().next() == null)
                .filter(row -> switch (row.status().client()) {
                    case LOST -> mayStillRun(row, nowMs);
                    case FAILED -> !row.isServerTerminal() && !keepsItsName(row, group) && isDelayed(row, group, nowMs);
                    default -> false;
                })
                .count();
    }

    /** The workloads have only constant delays, with unlimited attempts or none. */
    private boolean isDelayed(Allocation failed, TaskGroup current, long nowMs) {
        Reschedule policy =
                Objects.requireNonNullElse(groupOf(failed), current).policies().reschedule();
        long finishedAtMs = failed.history().tasks().finishedAtMs();
        long failedAtMs = finishedAtMs == 0 ? failed.history().modifyTimeMs() : finishedAtMs;
        return !policy.unlimited() || nowMs < failedAtMs + policy.delayMs();
    }

    /** By its {@code stop_on_client_after}. After a purge, only the follow-up evaluation still has the time. */
    private boolean mayStillRun(Allocation lost, long nowMs) {
        TaskGroup group = groupOf(lost);
        if (group == null) {
            return open.stream()
                    .filter(followUp -> followUp.id() == lost.history().followUpEvalId())
                    .anyMatch(followUp -> followUp.trigger() == Evaluation.Trigger.ALLOC_FAILURE);
        }
        long stopAfterMs = group.policies().disconnect().stopOnClientAfterMs();
        long killMs = group.tasks().stream()
                .mapToLong(task -> task.life().killTimeoutMs())
                .reduce(KILL_MIN_MS, Math::max);
        return stopAfterMs > 0
                && lost.history().states().stream()
                        .filter(state -> state.client() == ClientStatus.LOST)
                        .anyMatch(state -> nowMs < state.atMs() + stopAfterMs + killMs);
    }

    /**
     * A sysbatch job does not run the same tasks on a node again. A system job returns to a node on which it has failed
     * when it is submitted or evaluated by hand.
     */
    private boolean isDoneOn(JobVersion current, TaskGroup group, String nodeId) {
        JobType type = current.spec().type();
        return type.isOnEveryNode()
                && allocations.stream()
                        .filter(row -> row.nodeId().equals(nodeId))
                        .anyMatch(row -> type.runsToCompletion()
                                ? !isOutdated(row, group)
                                : isLostTooOften(row, group)
                                        || (row.status().client() == ClientStatus.FAILED && !isRequestedAgain(row)));
    }

    private boolean isRequestedAgain(Allocation row) {
        return view.evaluationsOfJob(row.slot().job()).stream()
                .anyMatch(evaluation -> evaluation.trigger() == Evaluation.Trigger.JOB_REGISTER
                        && evaluation.createIndex() > row.modifyIndex());
    }
}
