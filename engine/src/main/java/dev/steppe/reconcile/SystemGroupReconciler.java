package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.NodeCheck.Verdict;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles one group of a system or sysbatch job on all nodes; see {@code engine/docs/jobs/system-jobs.md}. Used
 * once: {@link #classify} every allocation, then {@link #evaluate}, then {@link #add}.
 */
final class SystemGroupReconciler extends GroupStep {
    private static final Comparator<Allocation> BY_AGE = Comparator.comparingLong(Allocation::createIndex)
            .thenComparingLong(allocation -> allocation.history().createTimeMs())
            .thenComparing(Allocation::id);
    /** Nodes without capacity come last, so that they never block the others; nodes with nothing to lose come first. */
    private static final Comparator<Target> IN_TURN = Comparator.comparing((Target target) -> !target.fits())
            .thenComparing(Target::isUp)
            .thenComparing(target ->
                    target.previous() != null && target.previous().status().health() == Health.HEALTHY)
            .thenComparingInt(target -> target.node().ordinal())
            .thenComparingInt(Target::ordinal);

    final GroupUpdate update;
    /** The placements whose nodes lack capacity. */
    final List<Placement> waiting = new ArrayList<>();

    private final long requestIndex;
    private final Set<Name> live = new HashSet<>(); // never iterated
    private final Map<Name, Allocation> ended = new HashMap<>(); // never iterated
    private final Set<Name> unstarted = new HashSet<>(); // their earlier holders were replaced, and may be collected
    private final Set<AllocationId> reconnected = new LinkedHashSet<>();
    /** Allocations that hold their names as they are. */
    private final List<Allocation> kept = new ArrayList<>();

    private final List<Allocation> outdated = new ArrayList<>();
    /** Outdated allocations on nodes that were closed after the current version was submitted. */
    private final List<Allocation> closed = new ArrayList<>();
    /** Outdated allocations on nodes that the current version excludes. */
    private final List<Allocation> ruledOut = new ArrayList<>();

    private final List<Allocation> inPlace = new ArrayList<>();
    private final List<Target> missing = new ArrayList<>();
    private final List<Target> destructive = new ArrayList<>();
    private boolean hasExcludedNodes;
    private boolean stopsMember;

    private record Name(String nodeId, int ordinal) {}

    /** A name on a node where the current version should run; {@code previous} is its current or last holder. */
    private record Target(
            NodeRow node, int ordinal, @Nullable Allocation previous, boolean fits, boolean isUp) {}

    /**
     * Creates the reconciler; {@code requestIndex} is the last entry that created a version, or in which an operator
     * evaluated the job.
     */
    SystemGroupReconciler(
            ReconcileInput input, TaskGroup group, DeploymentContext context, ReconcileDraft draft, long requestIndex) {
        super(input, group, context, draft);
        this.requestIndex = requestIndex;
        update = new GroupUpdate(this);
    }

    /**
     * Decides what happens to an allocation. The first matching rule applies:
     *
     * <ol>
     *   <li>If its node is down or gone, it is lost.
     *   <li>If it is beyond the count, is marked to migrate, or can no longer start, it is stopped.
     *   <li>On a disconnected node, it is unknown until the node returns or goes down.
     *   <li>If its node has left the job's pool, or is ready and has left its datacenters, it is stopped.
     *   <li>On a draining node, it runs until the drain marks it.
     *   <li>On an ineligible or initializing node, it runs until the job's next version, or until a deployment replaces
     *       its version.
     *   <li>If it is outdated, it is updated in place or replaced.
     * </ol>
     */
    void classify(Allocation allocation, SystemNodes systemNodes) {
        Name name = new Name(allocation.nodeId(), allocation.slot().ordinal());
        NodeRow node = input.nodes().node(allocation.nodeId());
        if (allocation.isTerminal()) {
            end(name, allocation);
            if (context.isMember(allocation.origin()) && GroupUpdate.isFailureFinal(allocation, job)) {
                update.note(allocation.origin(), Health.UNHEALTHY); // Whatever has become of its node.
            }
        } else if (node == null || node.status() == NodeStatus.DOWN) {
            stop(allocation, StopReason.LOST);
        } else if (name.ordinal() >= group.count()) {
            stop(allocation, StopReason.NOT_NEEDED);
        } else if (allocation.history().transition().migrate()) {
            stop(allocation, StopReason.MIGRATING);
            end(name, allocation);
        } else if (node.isReady() && input.isUnstartable(allocation.status(), allocation.origin())) {
            stop(allocation, StopReason.NOT_NEEDED);
            unstarted.add(name);
        } else {
            live.add(name);
            classifyLive(allocation, node, systemNodes);
        }
    }

    private void classifyLive(Allocation allocation, NodeRow node, SystemNodes systemNodes) {
        ClientStatus client = allocation.status().client();
        boolean isDisconnected = node.status() == NodeStatus.DISCONNECTED;
        if (isDisconnected && client == ClientStatus.RUNNING) {
            draft.marks.add(new Plan.Mark(allocation.id(), Plan.MarkKind.DISCONNECTED, 0));
            count(Change.DISCONNECT, 1);
            count(Change.IGNORE, -1); // It is among the kept allocations.
        }
        if (isDisconnected || client == ClientStatus.UNKNOWN) {
            kept.add(allocation);
            return;
        }
        if (DisconnectTimeouts.hasToReconnect(allocation)) {
            reconnected.add(allocation.id());
        }
        String pool = job.spec().nodePool();
        boolean isClosed = !node.isReady()
                && (pool.equals(Job.ALL_POOL) || pool.equals(node.node().nodePool()));
        if (!isClosed && !systemNodes.isCandidate(node)) {
            stop(allocation, StopReason.NOT_NEEDED);
        } else if (isCurrent(allocation) || context.isHalted() || node.eligibility() == NodeRow.Eligibility.DRAINING) {
            kept.add(allocation);
        } else if (isClosed && node.modifyIndex() <= job.indexes().jobModifyIndex()) {
            stop(allocation, StopReason.NOT_NEEDED);
        } else {
            (isClosed ? closed : outdated).add(allocation);
        }
    }

    private void end(Name name, Allocation allocation) {
        ended.merge(name, allocation, (before, next) -> BY_AGE.compare(before, next) > 0 ? before : next);
    }

    private void stop(Allocation allocation, StopReason reason) {
        draft.stop(allocation, reason, 0);
        stopsMember |= context.isMember(allocation.origin());
        count(reason == StopReason.MIGRATING ? Change.MIGRATE : Change.STOP, 1);
    }

    /** Finds out what to place on the {@code nodes} that should run the group, and which of them have capacity. */
    void evaluate(List<NodeRow> nodes, NodeCheck check) {
        SpecDifference difference = new SpecDifference(this);
        for (Allocation allocation : outdated) {
            NodeRow node = input.nodes().node(allocation.nodeId());
            if (difference.of(allocation) != SpecDifference.Verdict.DESTRUCTIVE) {
                inPlace.add(allocation);
            } else if (node == null || !target(node, allocation.slot().ordinal(), allocation, check, destructive)) {
                ruledOut.add(allocation);
            }
        }
        for (NodeRow node : nodes) {
            for (int ordinal = 0; ordinal < group.count(); ordinal++) {
                Name name = new Name(node.node().id(), ordinal);
                if (!live.contains(name)) {
                    fill(node, ordinal, unstarted.contains(name) ? null : ended.get(name), difference, check);
                }
            }
        }
        destructive.sort(IN_TURN);
    }

    /** Decides about a name without a live holder; {@code last} is null if it never had one. */
    private void fill(
            NodeRow node, int ordinal, @Nullable Allocation last, SpecDifference difference, NodeCheck check) {
        if (last != null && Losses.isGivenUp(job, last)) {
            kept.add(last);
            count(Change.LOST_TOO_OFTEN, 1);
        } else if (last == null
                ? !context.isHalted()
                : runsToCompletion() ? isLostWork(last) : isReplaced(last, node)) {
            target(node, ordinal, last, check, missing);
        } else if (last != null) {
            if (runsToCompletion() ? runsAgain(last, difference) : !isCurrent(last)) {
                target(node, ordinal, last, check, destructive);
            } else if (!draft.isStopped(last.id())) {
                kept.add(last);
            }
        }
    }

    private boolean isLostWork(Allocation last) {
        return last.status().endedAs(Allocation.Outcome.LOST) && input.rules().test(ApplyRule.LOSSES_ARE_BOUNDED);
    }

    /** Whether the current version of a sysbatch job repeats the work of an ended allocation, or retries it. */
    private boolean runsAgain(Allocation last, SpecDifference difference) {
        Allocation.Origin origin = last.origin();
        long firstOfRun = allocations.ended.run.firstVersionOf(group.name());
        if (firstOfRun < 0
                || origin.jobCreateIndex() != job.indexes().createIndex()
                || !input.rules().test(ApplyRule.ONLY_CHANGED_WORK_REPEATS)) {
            return difference.of(last) == SpecDifference.Verdict.DESTRUCTIVE;
        }
        if (last.isServerTerminal() || !last.hasSucceeded()) {
            return !isCurrent(last);
        }
        // Level 3 began runs that repeated nothing, as for another constraint, and an upgrade starts no work.
        JobVersion own = input.versionOf(origin);
        JobVersion beforeRun = input.versions().version(firstOfRun - 1);
        return origin.jobVersion() < firstOfRun
                && (own == null
                        || (beforeRun != null && beforeRun.stopped())
                        || !GroupWork.isSame(own.spec(), job.spec(), group.name()));
    }

    /**
     * Whether the ended allocation of a system job is replaced on its node. After a crash or an operator's stop, that
     * takes an event that is newer than its row; see {@code engine/docs/jobs/system-jobs.md}, Ended allocations.
     */
    private boolean isReplaced(Allocation last, NodeRow node) {
        Drains.Ended drain = node.drains().last();
        boolean mayBeDrained =
                drain != null && drain.endTimeMs() > last.history().createTimeMs();
        boolean isWanted = last.history().transition().migrate()
                ? mayBeDrained || context.isMember(last.origin())
                : last.isServerTerminal();
        Deployment current = context.current();
        long haltIndex = current != null && context.isHalted() ? current.modifyIndex() : 0;
        return isWanted
                || DisconnectTimeouts.hasToReconnect(last)
                || last.modifyIndex() <= Math.max(Math.max(requestIndex, haltIndex), node.modifyIndex());
    }

    /** Adds the name to {@code targets}; false if a constraint excludes the node. */
    private boolean target(
            NodeRow node, int ordinal, @Nullable Allocation previous, NodeCheck check, List<Target> targets) {
        Verdict verdict = check.of(node, group, ordinal, isRunning(previous) ? previous : null);
        hasExcludedNodes |= verdict == Verdict.FILTERED;
        boolean isUp = previous != null
                && !DisruptionBudget.isDown(previous.status(), input.nodes().allocationFields(previous.id()));
        return verdict != Verdict.FILTERED
                && targets.add(new Target(node, ordinal, previous, verdict == Verdict.FITS, isUp));
    }

    private int changeCount() {
        return inPlace.size() + destructive.size() + missing.size();
    }

    boolean needsDeployment() {
        boolean hasCurrent = kept.stream().anyMatch(this::isCurrent);
        return update.needsDeployment(changeCount() > missing.size(), !missing.isEmpty(), hasCurrent);
    }

    /** Whether the group runs nowhere because constraints exclude every candidate node. */
    boolean isRuledOut() {
        return hasExcludedNodes && changeCount() == 0 && kept.isEmpty() && ruledOut.isEmpty();
    }

    /**
     * Adds the changes of the group to the draft; returns whether the group is complete and healthy.
     *
     * @param isCreated whether this reconciliation creates a deployment
     */
    boolean add(boolean isCreated) {
        boolean begins = isCreated && update.mayBegin();
        int missingCanaries = begins || update.isCounted() ? missingCanaries() : 0;
        int desiredTotal = changeCount()
                + (int) kept.stream()
                        .map(Allocation::origin)
                        .filter(context::isMember)
                        .count();
        if (begins) {
            update.begin(desiredTotal);
        }
        update.adjust(desiredTotal); // Nodes come and go.
        inPlace.forEach(allocation -> draft.updates.add(new Plan.InPlace(allocation.id(), update.isCounted())));
        for (Target target : missing) {
            place(target, update.isCanarying() && update.isCounted() && isCanary(target.previous()));
        }
        int replacedCount = (int) destructive.stream()
                .filter(target -> isRunning(target.previous()))
                .count();
        int count = Math.min(limit(), update.isCanarying() ? missingCanaries : destructive.size());
        destructive.subList(0, count).forEach(target -> place(target, update.isCanarying()));
        if (update.isRolling()) {
            ruledOut.forEach(allocation -> stop(allocation, StopReason.NOT_NEEDED));
        }
        if (update.isRolling() && update.isCounted()) {
            closed.forEach(allocation -> stop(allocation, StopReason.NOT_NEEDED));
        }
        reconnected.forEach(id -> draft.marks.add(new Plan.Mark(id, Plan.MarkKind.RECONNECTED, 0)));
        count(Change.RECONNECT, reconnected.size());
        count(Change.IGNORE, (int)
                kept.stream().filter(row -> !reconnected.contains(row.id())).count());
        count(Change.IN_PLACE_UPDATE, inPlace.size());
        count(Change.DESTRUCTIVE_UPDATE, replacedCount);
        count(Change.PLACE, missing.size() + destructive.size() - replacedCount);
        return changeCount() == 0 && !stopsMember && update.isHealthy();
    }

    /**
     * How many allocations may be replaced now. Without a deployment nobody watches health, so an allocation counts
     * against the limit until it has started.
     */
    private int limit() {
        int startingCount = 0;
        for (Allocation allocation : kept) {
            update.note(allocation.origin(), allocation.status().health());
            boolean isStarting = !allocation.isTerminal() && allocation.status().client() == ClientStatus.PENDING;
            startingCount += isStarting && isCurrent(allocation) ? 1 : 0;
        }
        for (Target target : missing) {
            if (target.previous() != null) {
                update.note(target.previous().origin(), Health.UNKNOWN); // Its replacement takes over its turn.
            }
        }
        return Math.max(0, update.limit() - (update.isCounted() ? 0 : startingCount));
    }

    /**
     * The number of outdated allocations to replace with canaries, which are a percentage of the nodes involved. A
     * version with the tasks of the stable version needs no canaries: a rollback must not wait for a promotion.
     */
    private int missingCanaries() {
        JobVersion stable = input.stable();
        boolean isProven =
                stable != null && !SpecDifference.isDestructive(stable.spec(), job.spec(), group.name(), input.rules());
        boolean isTried = update.isCanarying() || (job.version() != 0 && !isProven);
        if (!isTried || !update.wantsCanaries(!destructive.isEmpty())) {
            return 0;
        }
        long presentCount = kept.stream().filter(this::isCanary).count()
                + missing.stream().map(Target::previous).filter(this::isCanary).count();
        long share = (group.update().canary() * (destructive.size() + presentCount) + 99) / 100;
        int wantedCount = (int) Math.min(share, group.update().maxParallel());
        update.awaitCanaries(wantedCount);
        return (int) Math.max(0, Math.min(wantedCount - presentCount, destructive.size()));
    }

    private void place(Target target, boolean isCanary) {
        Allocation previous = target.previous();
        AllocationId id = previous == null ? null : previous.id();
        Plan.Stop stop = id != null && isRunning(previous) ? new Plan.Stop(id, false, StopReason.UPDATED) : null;
        String nodeId = target.node().node().id();
        int ordinal = target.ordinal();
        Placement placement = new Placement(
                group.name(), ordinal, update.version(), update.isCounted(), id, stop, isCanary, false, nodeId, 1);
        (!target.fits() ? waiting : stop == null ? draft.places : draft.destructive).add(placement);
        count(Change.CANARY, isCanary ? 1 : 0);
    }

    private boolean isRunning(@Nullable Allocation allocation) {
        return allocation != null && !allocation.isTerminal() && !draft.isStopped(allocation.id());
    }

    private boolean isCanary(@Nullable Allocation allocation) {
        return allocation != null && allocation.origin().canary() && isCurrent(allocation);
    }

    private boolean isCurrent(Allocation allocation) {
        return allocation.origin().isOf(job);
    }
}
