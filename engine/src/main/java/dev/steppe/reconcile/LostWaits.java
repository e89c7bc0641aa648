package dev.steppe.reconcile;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.reconcile.RescheduleSplit.Due;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The lost allocations of one group that their clients may still run ({@code stop_on_client_after}), so that their
 * replacements must wait. A follow-up evaluation ends each wait. Used once.
 */
final class LostWaits extends GroupStep {
    private final AllocationClassifier classifier;
    private final List<Due> renewals = new ArrayList<>();
    private Map<AllocationId, Integer> begun = Map.of(); // never iterated

    LostWaits(GroupStep whole, AllocationClassifier classifier) {
        super(whole);
        this.classifier = classifier;
    }

    /** Begins the waits for allocations that this evaluation finds lost; returns the positions of their follow-ups. */
    Map<AllocationId, Integer> begin(Collection<Allocation> lost) {
        if (lost.isEmpty()) {
            return begun;
        }
        List<Due> dues = lost.stream()
                .map(allocation -> new Due(allocation, endedByMs(allocation)))
                .filter(due -> due.atMs() > input.nowMs())
                .toList();
        begun = draft.scheduleFollowUps(dues, Trigger.ALLOC_FAILURE);
        return begun;
    }

    boolean hasBegun(Allocation allocation) {
        return begun.containsKey(allocation.id());
    }

    /**
     * Whether the allocation still holds its name: it is lost and its client may still run it, or it awaits a
     * reschedule delay. An open follow-up gives the end of the wait. If the follow-up came early or was deleted, the
     * wait is noted for {@link #renew()}, unless the allocation's version, from which the time is computed, is gone.
     */
    boolean holdsName(Allocation allocation) {
        if (!allocation.isServerTerminal()) {
            return hasBegun(allocation);
        }
        if (allocation.history().followUpEvalId() == 0 || classifier.isFollowUpOf(allocation)) {
            return false;
        }
        Evaluation followUp = input.followUpOf(allocation);
        if (followUp != null && !followUp.status().isTerminal()) {
            return followUp.trigger() != Trigger.MAX_DISCONNECT_TIMEOUT && followUp.waitUntilMs() > input.nowMs();
        }
        long endedByMs = endedByMs(allocation);
        if (allocation.status().client() != Allocation.ClientStatus.LOST
                || input.versionOf(allocation.origin()) == null
                || endedByMs <= input.nowMs()) {
            return false;
        }
        renewals.add(new Due(allocation, endedByMs));
        return true;
    }

    /** Schedules follow-ups for the waits that nothing else would end. */
    void renew() {
        draft.scheduleFollowUps(renewals, Trigger.ALLOC_FAILURE);
    }

    private long endedByMs(Allocation allocation) {
        return DisconnectTimeouts.endedByMs(
                allocation, classifier.groupOf(allocation).orElse(group), input.nowMs());
    }
}
