package dev.steppe.reconcile;

import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Splits the allocations of a group into those to reschedule now, those to reschedule later, and those that stay; see
 * {@code engine/docs/jobs/rescheduling.md}. An allocation that waits for its delay or has no attempt left stays and
 * keeps its name. An allocation in none of the three sets no longer counts.
 *
 * <p>During a deployment, a replacement also waits until the deployment has recorded the allocation as unhealthy.
 */
final class RescheduleSplit extends GroupStep {
    /** A time that is at most this far ahead counts as reached, except for a handler, whose delay may be shorter. */
    private static final long NEAR_MS = 1_000;

    final Map<AllocationId, Allocation> rescheduledNow = new LinkedHashMap<>();
    final Map<AllocationId, Due> rescheduledLater = new LinkedHashMap<>();

    private final AllocationClassifier classifier;

    /** An allocation with the time of its follow-up. */
    record Due(Allocation allocation, long atMs) {}

    RescheduleSplit(GroupStep whole, AllocationClassifier classifier) {
        super(whole);
        this.classifier = classifier;
    }

    /** Returns whether the allocation stays; {@code disconnecting}: its node has just disconnected. */
    boolean add(Allocation allocation, boolean disconnecting) {
        ClientStatus client = allocation.status().client();
        boolean isDone = runsToCompletion() && allocation.hasSucceeded();
        boolean isReplaced = isDone
                ? !classifier.hasOutlastedReplacements(allocation)
                : allocation.history().next() != null;
        if (client.isTerminal() && (isReplaced || (client != ClientStatus.FAILED && !isDone))) {
            return false;
        }
        long dueMs = dueMs(allocation, disconnecting);
        // A follow-up may come early. If it finds no node, no further follow-up is scheduled.
        boolean hasHadItsTurn = classifier.isFollowUpOf(allocation)
                || allocation.history().tracker().last() == History.Last.FOUND_NO_NODE;
        long nearMs = job.spec().hasHandler() ? 0 : NEAR_MS;
        if (dueMs != Rescheduling.NEVER && (hasHadItsTurn || dueMs - input.nowMs() <= nearMs)) {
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
        if (context.isMember(allocation.origin()) && !transition.reschedule()) {
            return Rescheduling.NEVER; // The deployment decides when its allocations are rescheduled.
        }
        if (transition.forceReschedule() && allocation.status().client().isTerminal()) {
            return input.nowMs();
        }
        GroupPolicies policies = classifier.policiesOf(allocation);
        List<History.Attempt> attempts = allocation.history().tracker().attempts();
        boolean isUnknown = allocation.status().client() == ClientStatus.UNKNOWN;
        if (isUnknown && allocation.history().next() != null) {
            return Rescheduling.NEVER; // it was replaced when its node disconnected, and may still reconnect
        }
        if ((disconnecting || isUnknown) && isGivenUpIfLost(allocation)) {
            return Rescheduling.NEVER; // it reconnects, or is lost for the last time
        }
        if (disconnecting || (isUnknown && allocation.history().tracker().last() == History.Last.FOUND_NO_NODE)) {
            boolean isReplaced = policies.disconnect().replace()
                    && Rescheduling.hasAttemptLeft(policies.reschedule(), attempts, input.nowMs());
            return isReplaced ? input.nowMs() : Rescheduling.NEVER;
        }
        if (isUnknown && classifier.isFollowUpOf(allocation)) {
            return policies.disconnect().replace()
                    ? Rescheduling.dueMs(policies.reschedule(), attempts, DisconnectTimeouts.sinceMs(allocation))
                    : Rescheduling.NEVER;
        }
        Reschedule policy = Rescheduling.policyFor(
                allocation, policies.reschedule(), job.spec().type(), input.rules());
        return Rescheduling.dueMs(policy, allocation, runsToCompletion());
    }
}
