package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan.StopReason;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the allocations of one group by the state of their nodes, and finds the group specification and policies
 * that apply to them.
 *
 * <ul>
 *   <li>Untainted: its node is connected, even if draining. This includes an allocation that ended by itself, until
 *       rescheduling decides about it.
 *   <li>Migrating: it is marked to leave its node.
 *   <li>Lost: its node is down or gone, or {@code lost_after} has expired. It is stopped, and replaced up to the count.
 *   <li>Disconnecting: its node has just disconnected. It becomes {@code unknown} and may be replaced.
 *   <li>Reconnecting: its node has returned.
 * </ul>
 *
 * <p>An allocation that was stopped does not count. If its node has reported it and goes down before its end, it
 * becomes {@code lost} but is not replaced again.
 */
final class AllocationClassifier {
    /** How early a follow-up may come, as follow-ups that are due within this time are combined. */
    private static final long EARLY_MAX_MS = 5_000;

    private final ReconcileInput input;
    private final String group;
    private final Map<Allocation.Origin, Optional<TaskGroup>> groups = new HashMap<>(); // never iterated
    private Allocation.@Nullable Origin lastOrigin; // adjacent rows mostly share their origin
    private GroupPolicies lastPolicies = GroupPolicies.OF_SERVICE;

    /** What to do about an allocation because of its node and its own status. */
    enum Category {
        /** It goes on as it is, or ended without being stopped. */
        UNTAINTED,
        /** It must leave its node. */
        MIGRATING,
        /** Its node is gone. */
        LOST,
        /** Its node has just disconnected, and the allocation may reconnect. */
        DISCONNECTING,
        /** Its node has reconnected. */
        RECONNECTING,
        /** Its node was disconnected for too long. */
        EXPIRING
    }

    AllocationClassifier(ReconcileInput input, String group) {
        this.input = input;
        this.group = group;
    }

    /** The policies of the allocation's version; those of the current version if its own is not stored. */
    GroupPolicies policiesOf(Allocation allocation) {
        if (!allocation.origin().equals(lastOrigin)) {
            lastOrigin = allocation.origin();
            lastPolicies = groupOf(allocation).map(TaskGroup::policies).orElse(GroupPolicies.OF_SERVICE);
        }
        return lastPolicies;
    }

    /** The group in the allocation's version; in the current version if its own is not stored. */
    Optional<TaskGroup> groupOf(Allocation allocation) {
        return groups.computeIfAbsent(
                allocation.origin(),
                _ -> groupIn(input.versionOf(allocation.origin())).or(() -> groupIn(input.job())));
    }

    private Optional<TaskGroup> groupIn(@Nullable JobVersion version) {
        return version == null ? Optional.empty() : version.spec().group(group);
    }

    /**
     * Whether the columns alone show that the allocation is untainted and is not rescheduled: nothing has happened to
     * it, and it is live on a connected node. False leaves that to {@link #of} and {@link RescheduleSplit}.
     */
    boolean isSteady(int position) {
        AllocationColumns allocations = input.allocations();
        if (!allocations.hasPlainHistory(position)
                || allocations.isTerminal(position)
                || allocations.status(position).client() == ClientStatus.UNKNOWN) {
            return false;
        }
        NodeRow node = input.nodes().node(allocations.nodeId(position));
        return node != null && node.status() != NodeStatus.DOWN && node.status() != NodeStatus.DISCONNECTED;
    }

    /** Stops an allocation for {@code reason}, or as lost if its client can no longer report its end. */
    void stop(int position, StopReason reason, ReconcileDraft draft) {
        AllocationColumns allocations = input.allocations();
        boolean isLost = !isSteady(position)
                && !allocations.isTerminal(position)
                && (isGone(allocations.nodeId(position)) || of(allocations.record(position)) == Category.LOST);
        draft.stop(allocations.id(position), isLost ? StopReason.LOST : reason, 0);
    }

    private boolean isGone(String nodeId) {
        NodeRow node = input.nodes().node(nodeId);
        return node == null || node.status() == NodeStatus.DOWN;
    }

    /** Classifies an allocation that is not stopped; the first matching rule applies. */
    Category of(Allocation allocation) {
        ClientStatus client = allocation.status().client();
        boolean mayReconnect =
                client == ClientStatus.UNKNOWN || client == ClientStatus.RUNNING || client == ClientStatus.FAILED;
        if (mayReconnect && DisconnectTimeouts.hasToReconnect(allocation)) {
            return client == ClientStatus.FAILED ? Category.RECONNECTING : ofLive(allocation, true);
        }
        if (client.isTerminal()) {
            boolean isLeaving = allocation.origin().canary()
                    && allocation.history().transition().migrate();
            return isLeaving ? Category.MIGRATING : Category.UNTAINTED;
        }
        return ofLive(allocation, false);
    }

    private Category ofLive(Allocation allocation, boolean reconnects) {
        if (isExpired(allocation)) {
            return Category.EXPIRING;
        }
        NodeRow node = input.nodes().node(allocation.nodeId());
        if (node != null && node.status() == NodeStatus.DISCONNECTED) {
            return ofDisconnected(allocation);
        }
        if (allocation.history().transition().migrate()) {
            return isGone(allocation.nodeId()) ? Category.LOST : Category.MIGRATING;
        }
        if (node == null || node.status() == NodeStatus.DOWN) {
            return node == null ? Category.LOST : ofDown(allocation);
        }
        return reconnects ? Category.RECONNECTING : Category.UNTAINTED;
    }

    private Category ofDisconnected(Allocation allocation) {
        if (allocation.status().client() == ClientStatus.UNKNOWN) {
            return ofUnknown(allocation);
        }
        boolean isWaitedFor = allocation.status().client() != ClientStatus.PENDING
                && policiesOf(allocation).disconnect().lostAfterMs() > 0;
        return isWaitedFor ? Category.DISCONNECTING : Category.LOST;
    }

    private Category ofDown(Allocation allocation) {
        if (policiesOf(allocation).disconnect().replace()) {
            return Category.LOST;
        }
        return switch (allocation.status().client()) {
            case UNKNOWN -> ofUnknown(allocation);
            case RUNNING -> Category.DISCONNECTING;
            default -> Category.LOST;
        };
    }

    /**
     * Classifies an {@code unknown} allocation. Its timeout begins again if its follow-up would miss the timeout's end,
     * as after an update of {@code lost_after}.
     */
    private Category ofUnknown(Allocation allocation) {
        long lostAfterMs = policiesOf(allocation).disconnect().lostAfterMs();
        Evaluation followUp = input.followUpOf(allocation);
        long earlyMs = followUp == null || followUp.trigger() != Evaluation.Trigger.MAX_DISCONNECT_TIMEOUT
                ? 0
                : DisconnectTimeouts.sinceMs(allocation) + lostAfterMs - followUp.waitUntilMs();
        return lostAfterMs > 0 && (earlyMs < 0 || earlyMs > EARLY_MAX_MS) ? Category.DISCONNECTING : Category.UNTAINTED;
    }

    /** Whether every replacement of the allocation was stopped, as after a reconnection. */
    boolean hasOutlastedReplacements(Allocation allocation) {
        Allocation successor = input.allocations().find(allocation.history().next());
        return successor == null || (successor.isServerTerminal() && hasOutlastedReplacements(successor));
    }

    /** Whether this evaluation is the allocation's follow-up. */
    boolean isFollowUpOf(Allocation allocation) {
        long followUpId = allocation.history().followUpEvalId();
        return followUpId != 0 && followUpId == input.evaluation().id();
    }

    /**
     * Whether the allocation's follow-up is still to come. A follow-up may have been deleted, or have passed without
     * effect.
     */
    boolean awaitsFollowUp(Allocation allocation) {
        Evaluation followUp = input.followUpOf(allocation);
        return followUp != null && !followUp.status().isTerminal();
    }

    /** Whether the allocation's disconnect timeout is over, or is the reason for this evaluation. */
    private boolean isExpired(Allocation allocation) {
        Disconnect policy = policiesOf(allocation).disconnect();
        long nowMs = input.nowMs();
        if (isFollowUpOf(allocation)) {
            // The time of a view is that of its last entry, which may be long ago in a quiet region.
            nowMs = Math.max(nowMs, input.evaluation().waitUntilMs()) + EARLY_MAX_MS;
        }
        return DisconnectTimeouts.isOver(allocation, policy, nowMs);
    }
}
