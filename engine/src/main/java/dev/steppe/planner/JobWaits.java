package dev.steppe.planner;

import dev.steppe.feasible.StartOrder;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.JobState.Wait;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.pipeline.JobGate;
import dev.steppe.reconcile.CanaryHealth;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.reconcile.EndedAllocations;
import dev.steppe.reconcile.Losses;
import dev.steppe.reconcile.ReconcileResult.Placement;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Names the waits of a job for which a planner can do nothing now. It decides nothing: it describes the wanted
 * placements that found no node, and the rows that the reconciler leaves as they are. Used once.
 */
final class JobWaits {
    private final StateView view;
    private final JobVersion job;
    /** Each key is the first wait of its reason and group. */
    private final SortedMap<Wait, Wait> waits = new TreeMap<>(Wait.ORDER);

    private final Set<String> unplacedGroups = new HashSet<>(); // look-up only
    private final Set<String> drainingGroups = new HashSet<>(); // look-up only

    /** The latest deployment of the current version. */
    private @Nullable Deployment current;

    private @Nullable StartOrder startOrder; // created on demand

    /** The name of an allocation; {@code nodeId} is empty unless the job runs on every node. */
    private record Name(String group, int ordinal, String nodeId) {}

    JobWaits(StateView view, JobVersion job) {
        this.view = view;
        this.job = job;
    }

    /** The state of a job that waits for this reason alone, until log time {@code untilMs}; 0 = no known time. */
    JobState only(ReasonCode reason, long untilMs) {
        add(reason, "", 0, untilMs);
        return JobState.waitingFor(List.copyOf(waits.values()));
    }

    /** The state of a job whose {@code blocked} evaluation, if any, waits for the {@code wanted} placements. */
    JobState state(List<Placement> wanted, @Nullable Evaluation blocked) {
        wanted.forEach(placement -> unplacedGroups.add(placement.group()));
        view.deploymentsOfJob(job.key()).forEach(this::addDeployment);
        if (current != null && current.status() == DeploymentStatus.FAILED) {
            add(ReasonCode.DEPLOYMENT_FAILED, "", 0, 0);
        }
        Map<Name, Allocation> vacant = addAllocations();
        JobGate gate = job.stopped() ? JobGate.OPEN : JobGate.of(view, job.key());
        if (gate.isHeld()) {
            add(ReasonCode.AWAITS_RELEASE, "", 0, 0);
        }
        if (gate.awaitsTime()) {
            Wait start = Wait.ofCoded(ReasonCode.AWAITS_START_TIME.reason()).withUntilMs(gate.startMs());
            waits.put(start, start);
        }
        if (gate.awaitsJobs()) {
            add(ReasonCode.AWAITS_DEPENDENCIES, "", 0, 0);
        }
        for (Placement placement : wanted) {
            if (!gate.isClosed()) {
                add(reasonOf(placement, blocked), placement.group(), placement.count(), 0);
            }
            for (int i = 0; i < placement.count() && !vacant.isEmpty(); i++) {
                vacant.remove(new Name(placement.group(), placement.ordinal() + i, placement.onlyNodeId()));
            }
            AllocationId previousId = vacant.isEmpty() ? null : placement.previous();
            AllocationCursor previous = previousId == null ? null : view.cursorAt(previousId);
            if (previous != null) {
                vacant.remove(nameOf(previous));
            }
        }
        vacant.values().forEach(this::addVacancy);
        if (blocked != null && KeptTimeLimits.isWaitOf(blocked)) {
            addKeptTimeLimits();
        }
        return JobState.waitingFor(List.copyOf(waits.values()));
    }

    private void addKeptTimeLimits() {
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.nextLive(row.position() + 1); ) {
            if (TimeExtensions.endMs(row, job, view) > TimeExtensions.endMs(row, view)) {
                add(ReasonCode.AWAITS_TIME_LIMIT, row.group(), 1, 0);
            }
        }
    }

    private ReasonCode reasonOf(Placement wanted, @Nullable Evaluation blocked) {
        NamedAmounts need = wanted.version()
                .spec()
                .group(wanted.group())
                .map(TaskGroup::limits)
                .orElse(NamedAmounts.NONE);
        if (RegionLimits.shortage(need.times(job.spec().isGang() ? wanted.count() : 1), view) != null) {
            return ReasonCode.AWAITS_LIMIT;
        }
        for (GroupFailure failure : blocked == null ? List.<GroupFailure>of() : blocked.failures()) {
            if (failure.group().equals(wanted.group()) && failure.quotaShortage() != null) {
                return ReasonCode.AWAITS_QUOTA;
            } else if (failure.group().equals(wanted.group())
                    && failure.restrictions().contains(Claim.ACCOUNT)) {
                return ReasonCode.AWAITS_LIMIT;
            }
        }
        return drainingGroups.contains(wanted.group()) ? ReasonCode.AWAITS_OTHER_NODE : ReasonCode.AWAITS_CAPACITY;
    }

    private void addDeployment(Deployment deployment) {
        if (deployment.isOf(job)) {
            current = deployment;
        }
        RolloutMembership membership = deployment.membership();
        if (deployment.status().isTerminal()) {
            return;
        }
        if (deployment.status() == DeploymentStatus.PAUSED || deployment.isHeld()) {
            add(ReasonCode.AWAITS_RESUMPTION, "", 0, 0);
        } else if (deployment.status() != DeploymentStatus.RUNNING
                || (deployment.isBaking() && deployment.knowsOfSuccessor())) {
            add(ReasonCode.AWAITS_OTHER_REGIONS, "", 0, 0);
        } else if (membership != null && deployment.isBaking()) {
            boolean isUnapproved = membership.stallByMs() == RolloutMembership.UNAPPROVED_MS;
            add(
                    isUnapproved ? ReasonCode.AWAITS_APPROVAL : ReasonCode.AWAITS_HEALTH,
                    "",
                    0,
                    isUnapproved ? 0 : membership.stallByMs());
        } else {
            deployment.groups().forEach(this::addProgress);
        }
    }

    private void addProgress(Deployment.GroupState group) {
        Deployment.Canaries canaries = group.canaries();
        int lackingCount = group.desiredTotal() - group.healthyCount();
        long untilMs = group.requireProgressByMs();
        if (canaries.isWaiting()) {
            lackingCount = canaries.desiredCount() - CanaryHealth.healthyCount(view, group);
            untilMs = group.isArmed() ? untilMs : 0; // No deadline runs once all canaries have been healthy.
        }
        if (unplacedGroups.contains(group.group()) && group.placedCount() <= group.healthyCount()) {
            return; // No allocation awaits its health verdict, and the next placement reports its own wait.
        } else if (lackingCount > 0) {
            add(ReasonCode.AWAITS_HEALTH, group.group(), lackingCount, untilMs);
        } else if (canaries.isWaiting()) {
            add(ReasonCode.AWAITS_PROMOTION, group.group(), canaries.desiredCount(), 0);
        }
    }

    /** Adds the allocations that wait for their clients; returns the names whose last holders have left work undone. */
    private Map<Name, Allocation> addAllocations() {
        Map<Name, Allocation> vacant = new LinkedHashMap<>();
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.next(); ) {
            ClientStatus client = row.status().client();
            if (!unplacedGroups.isEmpty() && isOutdatedOnDrainingNode(row)) {
                drainingGroups.add(row.group());
            }
            if (row.isShuttingDown()) {
                add(ReasonCode.AWAITS_CLIENT_STOP, row.group(), 1, 0);
            } else if (client == ClientStatus.UNKNOWN && !row.isServerTerminal()) {
                Evaluation followUp = followUpOf(row.record());
                add(ReasonCode.AWAITS_RECONNECTION, row.group(), 1, followUp == null ? 0 : followUp.waitUntilMs());
            } else if (client == ClientStatus.PENDING && awaitsOtherJob(row)) {
                add(ReasonCode.AWAITS_START_ORDER, row.group(), 1, 0);
            }
            if (MovesUnderWay.isSpare(view, row)
                    || (!vacant.isEmpty() && DisconnectTimeouts.hasOutlasted(vacant.get(nameOf(row)), row))) {
                continue;
            }
            boolean isDone = row.hasSucceeded() && job.spec().type().runsToCompletion();
            boolean hasEndedBadly = row.isServerTerminal() || (row.isTerminal() && !isDone);
            if (hasEndedBadly && !job.stopped() && row.history().next() == null) {
                vacant.put(nameOf(row), row.record());
            } else if (!vacant.isEmpty()) {
                vacant.remove(nameOf(row));
            }
        }
        return vacant;
    }

    /** Whether the allocation is outdated and its node is draining, so that its update cannot reuse the room. */
    private boolean isOutdatedOnDrainingNode(AllocationCursor row) {
        NodeRow node = row.isTerminal() || row.origin().isOf(job) ? null : view.node(row.nodeId());
        return node != null && node.eligibility() == NodeRow.Eligibility.DRAINING;
    }

    /**
     * Whether the allocation must start after an allocation of another job has ended. The job's own allocations that
     * are shutting down are already reported as a wait.
     */
    private boolean awaitsOtherJob(AllocationCursor row) {
        if (view.shuttingDownCount() == 0) {
            return false;
        }
        startOrder = startOrder == null ? new StartOrder(view) : startOrder;
        return startOrder.before(row.record()).stream()
                .anyMatch(id -> !Objects.requireNonNull(view.cursorAt(id)).job().equals(job.key()));
    }

    private void addVacancy(Allocation last) {
        TaskGroup group = job.spec().group(last.slot().group()).orElse(null);
        boolean isBatch = job.spec().type() == JobType.BATCH;
        if (group == null
                || ((isBatch || last.isServerTerminal()) && last.slot().ordinal() >= group.count())) {
            return;
        }
        Evaluation followUp = followUpOf(last);
        boolean isDelayed = followUp != null
                && followUp.trigger() == Evaluation.Trigger.ALLOC_RESCHEDULE
                && last.history().transition().migrate();
        if (Losses.isGivenUp(job, last)) {
            add(ReasonCode.LOST_TOO_OFTEN, group.name(), 1, 0);
        } else if (followUp != null
                && followUp.trigger() == Evaluation.Trigger.ALLOC_FAILURE
                && last.isServerTerminal()) {
            add(ReasonCode.AWAITS_CLIENT_STOP, group.name(), 1, followUp.waitUntilMs());
        } else if (isBatch && EndedAllocations.isDrained(job, Objects.requireNonNull(view.cursorAt(last.id())))) {
            add(ReasonCode.WORK_DRAINED, group.name(), 1, 0);
        } else if (isStoppedOnItsNode(last)) {
            add(ReasonCode.WORK_STOPPED, group.name(), 1, 0);
        } else if ((last.isServerTerminal() && !isDelayed) || !isWantedOn(last.nodeId())) {
            return;
        } else if (followUp != null && followUp.trigger() != Evaluation.Trigger.MAX_DISCONNECT_TIMEOUT) {
            add(ReasonCode.AWAITS_RESCHEDULE_DELAY, group.name(), 1, followUp.waitUntilMs());
        } else if (!isLeftToDeployment(last) && !isSurplus(last)) {
            add(ReasonCode.ATTEMPTS_USED_UP, group.name(), 1, 0);
        }
    }

    private boolean isStoppedOnItsNode(Allocation last) {
        return job.spec().type() == JobType.SYSTEM
                && last.isServerTerminal()
                && last.origin().isOf(job)
                && last.history().transition().migrate()
                && isWantedOn(last.nodeId());
    }

    /**
     * Whether the allocation is surplus. A service replaces a completed allocation unless its group has enough without
     * it.
     */
    private boolean isSurplus(Allocation last) {
        return job.spec().type() == JobType.SERVICE && last.status().client() == ClientStatus.COMPLETE;
    }

    private boolean isWantedOn(String nodeId) {
        NodeRow node = view.node(nodeId);
        return !job.spec().type().isOnEveryNode() || (node != null && node.isReady());
    }

    private boolean isLeftToDeployment(Allocation last) {
        return current != null
                && current.status() != DeploymentStatus.SUCCESSFUL
                && last.origin().deploymentId() == current.id();
    }

    /** The allocation's follow-up evaluation; null if it has none, or the follow-up has ended. */
    private @Nullable Evaluation followUpOf(Allocation allocation) {
        long id = allocation.history().followUpEvalId();
        Evaluation followUp = id == 0 ? null : view.evaluation(id);
        return followUp == null || followUp.status().isTerminal() ? null : followUp;
    }

    private Name nameOf(AllocationCursor row) {
        return new Name(row.group(), row.ordinal(), job.spec().type().isOnEveryNode() ? row.nodeId() : "");
    }

    /** Adds a wait that lasts until log time {@code untilMs}; 0 = no known time. */
    private void add(ReasonCode reason, String group, int count, long untilMs) {
        long wallMs = untilMs == 0 ? 0 : view.timeline().wallMs(untilMs, view.index());
        Wait wait = Wait.ofCoded(reason.reason()).withGroup(group, count).withUntilMs(wallMs);
        waits.merge(wait, wait, JobWaits::sum);
    }

    private static Wait sum(Wait left, Wait right) {
        boolean isLeftFirst = right.untilMs() == 0 || (left.untilMs() != 0 && left.untilMs() < right.untilMs());
        return (isLeftFirst ? left : right).withGroup(left.group(), left.allocationCount() + right.allocationCount());
    }
}
