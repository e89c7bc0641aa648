package dev.steppe.verify;

import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.state.AllocationCursor;
import org.jspecify.annotations.Nullable;

/** Verifies the allocations that the placements of a plan replace, after its stops are noted. */
final class ReplacementCheck {
    private ReplacementCheck() {}

    /** Why the whole plan is refused because of the allocations that its placements replace, or null. */
    static @Nullable String refusal(PlanContext context) {
        PlaceColumns places = context.places();
        String reason = null;
        for (int row = 0; row < places.size() && reason == null; row++) {
            AllocationId id = places.previous(row);
            if (id != null) {
                reason = ofPrevious(context, row, id);
            } else if (places.rescheduled(row)) {
                reason = context.nameOf(row) + " counts as a reschedule, but replaces nothing";
            }
        }
        return reason;
    }

    private static @Nullable String ofPrevious(PlanContext context, int row, AllocationId id) {
        JobAllocations allocations = context.allocations();
        AllocationCursor previous = allocations.find(id);
        if (previous != null && !allocations.note(JobAllocations.REPLACED)) {
            return "allocation " + id + " is replaced twice";
        }
        if (previous == null || !previous.group().equals(context.places().group(row))) {
            return replacing(context, row) + ", which is not one of its group";
        }
        boolean isBeside = !previous.isTerminal() && MoveCheck.isBeside(context, row);
        if (allocations.stopReason() == null && !previous.isTerminal() && !allocations.isDisconnected() && !isBeside) {
            return replacing(context, row) + ", which is not stopped";
        }
        String reason = ofAttempt(context, row, previous);
        if (reason != null) {
            return reason;
        }
        AllocationId next =
                previous.hasPlainHistory() ? null : previous.history().next();
        AllocationCursor successor = next == null ? null : allocations.find(next);
        boolean isReplaced = successor != null && !successor.isTerminal() && allocations.stopReason() == null;
        return isReplaced ? replacing(context, row) + ", which " + next + " replaces already" : null;
    }

    private static String replacing(PlanContext context, int row) {
        return context.nameOf(row) + " replaces allocation " + context.places().previous(row);
    }

    /** A placement counts as a reschedule attempt if, and only if, it replaces a failed allocation. */
    private static @Nullable String ofAttempt(PlanContext context, int row, AllocationCursor previous) {
        StopReason stoppedFor = context.allocations().stopReason();
        // An allocation that failed on a disconnected node is stopped on reconnection, and its replacement is no
        // reschedule.
        boolean must = stoppedFor == null
                ? !previous.isTerminal() && !MoveCheck.isBeside(context, row)
                : stoppedFor == StopReason.RESCHEDULED
                        && (previous.hasPlainHistory() || !DisconnectTimeouts.hasToReconnect(previous.record()));
        boolean may = must
                || stoppedFor == StopReason.RESCHEDULED
                || stoppedFor == StopReason.MEMBER_LOST
                || ((stoppedFor == null || stoppedFor == StopReason.MIGRATING)
                        && context.allocations().mayBeRescheduled());
        boolean isRescheduled = context.places().rescheduled(row);
        return (isRescheduled ? may : !must)
                ? null
                : context.nameOf(row) + " counts as a reschedule: " + isRescheduled + ", but replaces allocation "
                        + previous.id() + ", which is " + previous.status().client();
    }
}
