package dev.steppe.reconcile;

import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Splits the allocations of a group into those to reschedule now, those to reschedule later, and those that stay; see
 * {@code engine/docs/jobs/rescheduling.md}. An allocation that waits for its delay or has no attempt left stays and
 * keeps its name. An allocation in none of the three sets no longer counts.
 */
final class RescheduleSplit {
    /** A time that is at most this far ahead counts as reached. */
    private static final long NEAR_MS = 1_000;

    final List<Allocation> untainted = new ArrayList<>();
    final Map<AllocationId, Allocation> rescheduledNow = new LinkedHashMap<>();
    final List<Due> rescheduledLater = new ArrayList<>();

    private final AllocationClassifier allocationClassifier;
    private final boolean isBatch;
    private final long nowMs;
    private final @Nullable Deployment active;

    /** An allocation with the time of its follow-up. */
    record Due(Allocation allocation, long atMs) {}

    private enum Choice {
        KEEP,
        DROP,
        CONSIDER
    }

    /**
     * @param active the active deployment of the current version, which decides itself when its allocations are
     *     rescheduled
     */
    RescheduleSplit(
            AllocationClassifier allocationClassifier, boolean isBatch, long nowMs, @Nullable Deployment active) {
        this.allocationClassifier = allocationClassifier;
        this.isBatch = isBatch;
        this.nowMs = nowMs;
        this.active = active;
    }

    /** Splits the allocations; {@code disconnecting}: their nodes have just disconnected. */
    RescheduleSplit add(Collection<Allocation> allocations, boolean disconnecting) {
        for (Allocation allocation : allocations) {
            if (disconnecting && allocation.status().client() == ClientStatus.UNKNOWN) {
                continue;
            }
            if (allocation.history().next() != null
                    && allocation.isTerminal()
                    && !isDoneAfterReconnecting(allocation)) {
                continue;
            }
            Choice choice = isBatch ? ofBatch(allocation) : ofService(allocation);
            if (choice == Choice.CONSIDER || (choice == Choice.KEEP && disconnecting)) {
                consider(allocation, disconnecting);
            } else if (choice == Choice.KEEP) {
                untainted.add(allocation);
            }
        }
        return this;
    }

    /** Its replacement was stopped when it reconnected, so it keeps its name like any successful batch allocation. */
    private boolean isDoneAfterReconnecting(Allocation allocation) {
        return isBatch
                && allocation.history().tasks().hasSucceeded()
                && !allocation.isServerTerminal()
                && DisconnectTimeouts.hasReconnected(allocation);
    }

    private static Choice ofBatch(Allocation allocation) {
        History.Transition transition = allocation.history().transition();
        if (transition.migrateDisablePlacement()) {
            return Choice.KEEP;
        }
        if (transition.reschedule()) {
            return Choice.CONSIDER;
        }
        if (allocation.status().desired() == DesiredStatus.STOP) {
            return allocation.history().tasks().hasSucceeded() ? Choice.KEEP : ofRefused(allocation);
        }
        if (allocation.status().desired() == DesiredStatus.EVICT) {
            return Choice.DROP;
        }
        return allocation.status().client() == ClientStatus.FAILED ? Choice.CONSIDER : Choice.KEEP;
    }

    private static Choice ofService(Allocation allocation) {
        if (allocation.isServerTerminal()) {
            return ofRefused(allocation);
        }
        ClientStatus client = allocation.status().client();
        return client == ClientStatus.COMPLETE || client == ClientStatus.LOST ? Choice.DROP : Choice.CONSIDER;
    }

    /** A stopped allocation is rescheduled only if no node was found for its replacement. */
    private static Choice ofRefused(Allocation allocation) {
        return allocation.history().tracker().last() == History.Last.FOUND_NO_NODE ? Choice.CONSIDER : Choice.DROP;
    }

    private void consider(Allocation allocation, boolean disconnecting) {
        long dueMs = dueMs(allocation, disconnecting);
        // A follow-up may come early. If it finds no node, no other one follows.
        boolean hasHadItsTurn = allocationClassifier.isFollowUpOf(allocation)
                || allocation.history().tracker().last() == History.Last.FOUND_NO_NODE;
        if (dueMs != Rescheduling.NEVER && (hasHadItsTurn || dueMs - nowMs <= NEAR_MS)) {
            rescheduledNow.put(allocation.id(), allocation);
            return;
        }
        untainted.add(allocation);
        if (dueMs != Rescheduling.NEVER && !allocationClassifier.awaitsFollowUp(allocation)) {
            rescheduledLater.add(new Due(allocation, dueMs));
        }
    }

    private long dueMs(Allocation allocation, boolean disconnecting) {
        History.Transition transition = allocation.history().transition();
        boolean isDeployed = active != null && allocation.origin().deploymentId() == active.id();
        if (isDeployed && !transition.reschedule()) {
            return Rescheduling.NEVER;
        }
        if (transition.forceReschedule() && allocation.status().client().isTerminal()) {
            return nowMs;
        }
        GroupPolicies policies = allocationClassifier.policiesOf(allocation);
        List<History.Attempt> attempts = allocation.history().tracker().attempts();
        if (disconnecting) {
            boolean isReplaced = policies.disconnect().replace()
                    && Rescheduling.hasAttemptLeft(policies.reschedule(), attempts, nowMs);
            return isReplaced ? nowMs : Rescheduling.NEVER;
        }
        if (allocation.status().client() == ClientStatus.UNKNOWN
                && allocation.history().next() != null) {
            return Rescheduling.NEVER; // it was replaced when its node disconnected, and may still reconnect
        }
        if (allocation.status().client() == ClientStatus.UNKNOWN && allocationClassifier.isFollowUpOf(allocation)) {
            return policies.disconnect().replace()
                    ? Rescheduling.dueMs(policies.reschedule(), attempts, DisconnectTimeouts.sinceMs(allocation))
                    : Rescheduling.NEVER;
        }
        return Rescheduling.dueMs(policies.reschedule(), allocation, isBatch);
    }
}
