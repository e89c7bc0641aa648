package dev.steppe.reconcile;

import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment;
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

    final Map<AllocationId, Allocation> rescheduledNow = new LinkedHashMap<>();
    final Map<AllocationId, Due> rescheduledLater = new LinkedHashMap<>();

    private final AllocationClassifier classifier;
    private final boolean isBatch;
    private final long nowMs;
    private final @Nullable Deployment active;

    /** An allocation with the time of its follow-up. */
    record Due(Allocation allocation, long atMs) {}

    /**
     * @param active the active deployment of the current version, which decides itself when its allocations are
     *     rescheduled
     */
    RescheduleSplit(AllocationClassifier classifier, boolean isBatch, long nowMs, @Nullable Deployment active) {
        this.classifier = classifier;
        this.isBatch = isBatch;
        this.nowMs = nowMs;
        this.active = active;
    }

    /** Returns whether the allocation stays; {@code disconnecting}: its node has just disconnected. */
    boolean add(Allocation allocation, boolean disconnecting) {
        ClientStatus client = allocation.status().client();
        boolean isDone = isBatch && client == ClientStatus.COMPLETE;
        boolean isReplaced = isDone
                ? !classifier.hasOutlastedReplacements(allocation)
                : allocation.history().next() != null;
        if (client.isTerminal() && (isReplaced || (client != ClientStatus.FAILED && !isDone))) {
            return false;
        }
        long dueMs = dueMs(allocation, disconnecting);
        // A follow-up may come early. If it finds no node, no other one follows.
        boolean hasHadItsTurn = classifier.isFollowUpOf(allocation)
                || allocation.history().tracker().last() == History.Last.FOUND_NO_NODE;
        if (dueMs != Rescheduling.NEVER && (hasHadItsTurn || dueMs - nowMs <= NEAR_MS)) {
            rescheduledNow.put(allocation.id(), allocation);
            return false;
        }
        if (dueMs != Rescheduling.NEVER && !classifier.awaitsFollowUp(allocation)) {
            rescheduledLater.put(allocation.id(), new Due(allocation, dueMs));
        }
        return true;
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
        GroupPolicies policies = classifier.policiesOf(allocation);
        List<History.Attempt> attempts = allocation.history().tracker().attempts();
        boolean isUnknown = allocation.status().client() == ClientStatus.UNKNOWN;
        if (isUnknown && allocation.history().next() != null) {
            return Rescheduling.NEVER; // it was replaced when its node disconnected, and may still reconnect
        }
        if (disconnecting || (isUnknown && allocation.history().tracker().last() == History.Last.FOUND_NO_NODE)) {
            boolean isReplaced = policies.disconnect().replace()
                    && Rescheduling.hasAttemptLeft(policies.reschedule(), attempts, nowMs);
            return isReplaced ? nowMs : Rescheduling.NEVER;
        }
        if (isUnknown && classifier.isFollowUpOf(allocation)) {
            return policies.disconnect().replace()
                    ? Rescheduling.dueMs(policies.reschedule(), attempts, DisconnectTimeouts.sinceMs(allocation))
                    : Rescheduling.NEVER;
        }
        return Rescheduling.dueMs(policies.reschedule(), allocation, isBatch);
    }
}
