package dev.steppe.verify;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.placement.StopCause;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored allocations of a plan's job, and what the plan does to each. Creates no records: all methods that return a
 * cursor return the same one, so each look-up invalidates the result of the previous look-up. Used for one plan.
 */
final class JobAllocations {
    /** The plan stops the allocation or updates it in place. */
    static final int CHANGED = 1 << 4;

    /** A placement of the plan replaces the allocation. */
    static final int REPLACED = 1 << 5;

    /** The plan marks the allocation as disconnected, and its node is not ready. */
    static final int DISCONNECTED = 1 << 6;

    private static final int STOP_MASK = CHANGED - 1;
    private static final List<StopReason> STOP_REASONS = List.of(StopReason.values());

    private final VerifyView view;
    private final JobKey job;
    private @Nullable AllocationCursor rows;

    /** The notes, by position: the flags above, and below them the position in {@link #STOP_REASONS} plus 1. */
    private byte @Nullable [] notes;

    JobAllocations(VerifyView view, JobKey job) {
        this.view = view;
        this.job = job;
    }

    /** The cursor, at no defined position. */
    AllocationCursor rows() {
        if (rows == null) {
            rows = view.cursorOfJob(job);
        }
        return rows;
    }

    /** The cursor at the allocation; null if the job has none with this id. */
    @Nullable
    AllocationCursor find(AllocationId id) {
        AllocationCursor cursor = rows();
        int position = cursor.positionOf(id);
        if (position < 0) {
            return null;
        }
        cursor.moveTo(position);
        return cursor;
    }

    /** The cursor at an allocation that an earlier check has found. */
    AllocationCursor known(AllocationId id) {
        AllocationCursor row = find(id);
        if (row == null) {
            throw Invariant.broken("an allocation disappeared while a plan was verified", id.toString());
        }
        return row;
    }

    /** Sets a flag of the allocation at the cursor; false if it was set before. */
    boolean note(int flag) {
        if (notes == null) {
            notes = new byte[rows().count()];
        }
        int before = notes[rows().position()];
        notes[rows().position()] = (byte) (before | flag);
        return (before & flag) == 0;
    }

    /** Notes that the plan stops the allocation at the cursor. */
    void noteStop(StopReason reason) {
        note(STOP_REASONS.indexOf(reason) + 1);
    }

    /** Why the plan stops the allocation at the cursor; null if it does not. */
    @Nullable
    StopReason stopReason() {
        return stopReasonAt(rows().position());
    }

    /** Why the plan stops the allocation with this id; null if it does not. Does not move the cursor. */
    @Nullable
    StopReason stopReasonOf(AllocationId id) {
        return notes == null ? null : stopReasonAt(rows().positionOf(id));
    }

    private @Nullable StopReason stopReasonAt(int position) {
        int number = notes == null || position < 0 ? 0 : notes[position] & STOP_MASK;
        return number == 0 ? null : STOP_REASONS.get(number - 1);
    }

    /** Whether the node of the allocation at the cursor is disconnected, according to the plan or the view. */
    boolean isDisconnected() {
        return rows().status().client() == ClientStatus.UNKNOWN
                || (notes != null && (notes[rows().position()] & DISCONNECTED) != 0);
    }

    /** Whether the allocation at the cursor failed, is to be rescheduled on request, or is disconnected. */
    boolean mayBeRescheduled() {
        AllocationCursor row = rows();
        ClientStatus client = row.status().client();
        return client == ClientStatus.FAILED
                || (client == ClientStatus.LOST && row.history().tracker().last() == History.Last.FOUND_NO_NODE)
                || row.transition().reschedule()
                || row.transition().forceReschedule()
                || stopReason() == StopReason.MEMBER_LOST
                || row.status().cause() == StopCause.MEMBER_LOST
                || isDisconnected();
    }
}
