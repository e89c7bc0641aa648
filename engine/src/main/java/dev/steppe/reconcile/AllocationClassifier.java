package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the allocations of one group by the state of their nodes, and finds the group specification and policies
 * that apply to them; see {@code engine/docs/internals/reconciliation.md}, Allocation states.
 */
final class AllocationClassifier {
    /** How early a follow-up may come, as follow-ups that are due within this time are combined. */
    private static final long EARLY_MAX_MS = 5_000;

    private final ReconcileInput reconcileInput;
    private final String group;
    private final Map<Allocation.Origin, Optional<TaskGroup>> groups = new HashMap<>(); // never iterated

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
        /** Nothing needs to be done, and it does not count for the group. */
        IGNORED,
        /** Its node was disconnected for too long. */
        EXPIRING
    }

    AllocationClassifier(ReconcileInput reconcileInput, String group) {
        this.reconcileInput = reconcileInput;
        this.group = group;
    }

    /** The policies of the version that it runs; of the current version if that one is not stored. */
    GroupPolicies policiesOf(Allocation one) {
        return groupOf(one).map(TaskGroup::policies).orElse(GroupPolicies.OF_SERVICE);
    }

    /** The group in the version that it runs; in the current version if that one is not stored. */
    Optional<TaskGroup> groupOf(Allocation one) {
        return groups.computeIfAbsent(
                one.origin(), unused -> groupIn(reconcileInput.versionOf(one)).or(() -> groupIn(reconcileInput.job())));
    }

    private Optional<TaskGroup> groupIn(@Nullable JobVersion version) {
        return version == null ? Optional.empty() : version.spec().group(group);
    }

    /** Classifies an allocation; the first matching rule applies. */
    Category of(Allocation one) {
        Allocation.Status status = one.status();
        ClientStatus client = status.client();
        boolean mayReconnect =
                client == ClientStatus.UNKNOWN || client == ClientStatus.RUNNING || client == ClientStatus.FAILED;
        if (mayReconnect && DisconnectTimeouts.hasToReconnect(one)) {
            if (client == ClientStatus.FAILED) {
                return status.desired() == DesiredStatus.RUN ? Category.RECONNECTING : Category.IGNORED;
            }
            return ofLive(one, true);
        }
        if (one.isServerTerminal() && one.history().transition().migrateDisablePlacement()) {
            return Category.UNTAINTED;
        }
        if (one.isServerTerminal()) {
            return Category.IGNORED;
        }
        if (client.isTerminal()) {
            boolean isLeaving =
                    one.origin().canary() && one.history().transition().migrate();
            return isLeaving ? Category.MIGRATING : Category.UNTAINTED;
        }
        return ofLive(one, false);
    }

    private Category ofLive(Allocation one, boolean reconnects) {
        if (isExpired(one)) {
            return Category.EXPIRING;
        }
        NodeRow node = reconcileInput.nodes().node(one.nodeId());
        boolean isDisconnected = node != null && node.status() == NodeStatus.DISCONNECTED;
        if (isDisconnected) {
            return ofDisconnected(one);
        }
        if (one.history().transition().migrate()) {
            return Category.MIGRATING;
        }
        if (node == null) {
            return Category.LOST;
        }
        return node.status() == NodeStatus.DOWN ? ofDown(one) : ofConnected(node, reconnects);
    }

    private static Category ofConnected(NodeRow node, boolean reconnects) {
        boolean isTainted = node.eligibility() == NodeRow.Eligibility.DRAINING && node.status() != NodeStatus.READY;
        return reconnects && !isTainted ? Category.RECONNECTING : Category.UNTAINTED;
    }

    private Category ofDisconnected(Allocation one) {
        if (one.status().client() == ClientStatus.UNKNOWN) {
            return Category.UNTAINTED;
        }
        boolean isWaitedFor = one.status().client() != ClientStatus.PENDING
                && policiesOf(one).disconnect().lostAfterMs() > 0;
        return isWaitedFor ? Category.DISCONNECTING : Category.LOST;
    }

    private Category ofDown(Allocation one) {
        if (policiesOf(one).disconnect().replace()) {
            return Category.LOST;
        }
        return switch (one.status().client()) {
            case UNKNOWN -> Category.UNTAINTED;
            case RUNNING -> Category.DISCONNECTING;
            default -> Category.LOST;
        };
    }

    /** Whether this evaluation is the allocation's follow-up. */
    boolean isFollowUpOf(Allocation one) {
        long followUpId = one.history().followUpEvalId();
        return followUpId != 0 && followUpId == reconcileInput.evaluation().id();
    }

    /** Whether its disconnect timeout is over, or is the reason for this evaluation. */
    private boolean isExpired(Allocation one) {
        Disconnect policy = policiesOf(one).disconnect();
        boolean isLastLook = isFollowUpOf(one);
        return DisconnectTimeouts.isOver(one, policy, reconcileInput.nowMs() + (isLastLook ? EARLY_MAX_MS : 0));
    }
}
