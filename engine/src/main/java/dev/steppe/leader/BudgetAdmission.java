package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.leader.retention.Growth;
import dev.steppe.leader.retention.ReclaimableSpace;
import dev.steppe.leader.retention.ReportTrimmer;
import dev.steppe.leader.retention.StateBudget;
import dev.steppe.metrics.StateUsage;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import dev.steppe.state.table.RowSize;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits commands while the state has room for them ({@code engine/docs/operate/memory.md}). Besides the committed
 * rows, it counts what admitted work is about to add: the commands in flight, and for each evaluation that awaits a
 * planner the row that it leaves if no node is found. Owned by the leader agent.
 *
 * <p>A request without room is refused only if collecting all history would not make that room; otherwise it is busy.
 *
 * <p>{@code RowSize} and {@code JobSizes} estimate the rows, {@code GrowthTable} the commands, and
 * {@code EarlyCollection} frees room.
 */
final class BudgetAdmission {
    /**
     * A divisor of the budget that gives the margin. While more than the margin is history that awaits its collection,
     * new work must leave the margin free below its mark. A state that is full of history thus stays below the mark,
     * above which the next leader would spare that history.
     */
    private static final int MARGIN_SHARE = 16;

    private final StateBudget budget;
    private final ReclaimableSpace reclaimable;
    private final IntSupplier unplannedCount;
    private final ReportTrimmer trimmer = new ReportTrimmer();
    private long inFlightBytes;
    /** The part of {@link #inFlightBytes} that reports bring. */
    private long reportedBytes;

    private volatile long refusedCount;

    BudgetAdmission(StateBudget budget, IntSupplier unplannedCount, ReclaimableSpace reclaimable) {
        this.reclaimable = reclaimable;
        this.budget = budget;
        this.unplannedCount = unplannedCount;
    }

    StateBudget budget() {
        return budget;
    }

    ReportTrimmer trimmer() {
        return trimmer;
    }

    /**
     * Trims the texts of a report to the available room; returns any other command unchanged. Call it before
     * {@link #admit}.
     */
    Command fitted(Command command, StateView view) {
        return trimmer.fit(command, view, inFlightBytes, reportedBytes, budget.bytes());
    }

    /**
     * Whether a worker has to repeat its call, because its results have room only after a collection. The ends in
     * flight are about to become history too. Call it before {@link #fitted}, which would fail these tasks.
     */
    boolean postponesResults(Command command, StateView view) {
        long resultBytes = ReportTrimmer.resultBytesOf(command);
        if (resultBytes == 0) {
            return false;
        }
        long lackingBytes = view.sizeBytes() + inFlightBytes + resultBytes - Growth.Limit.UPKEEP.markOf(budget.bytes());
        long historyBytes = Math.min(reclaimable.possibleBytes(), view.sizeBytes()) + reportedBytes;
        boolean isPostponed = lackingBytes > 0 && lackingBytes <= historyBytes;
        if (isPostponed) {
            reclaimable.demand();
        }
        return isPostponed;
    }

    /** How many commands were refused. Any thread. */
    long refusedCount() {
        return refusedCount;
    }

    /**
     * Reserves room for a request, and returns the handler of its response, which frees the room. If there is no room,
     * responds at once and returns null.
     */
    @Nullable
    Consumer<Answer> admit(Growth growth, StateView view, long requestId, Consumer<Answer> onResponse) {
        if (growth.bytes() == 0) {
            return onResponse;
        }
        long roomBytes = roomBytes(growth, view);
        long unplannedBytes = unplannedCount.getAsInt()
                * (RowSize.QUEUED_BYTES
                        + (long) RowSize.CLASS_VERDICT_BYTES * view.content().nodeClassCount());
        boolean isNewWork = growth.limit() == Growth.Limit.NEW_WORK;
        long lackingBytes = inFlightBytes + (isNewWork ? unplannedBytes : 0) - roomBytes;
        long marginBytes = budget.bytes() / MARGIN_SHARE;
        if (lackingBytes + (isNewWork && reclaimable.endedBytes() > marginBytes ? marginBytes : 0) <= 0) {
            return Responses.after(reserve(growth), onResponse);
        }
        long historyBytes = Math.min(reclaimable.possibleBytes(), view.sizeBytes());
        boolean isOfBacklog = isOnlyBacklogInTheWay(roomBytes, view);
        boolean isOfHistory = lackingBytes <= historyBytes || isOnlyBacklogInTheWay(roomBytes + historyBytes, view);
        if (isOfHistory && !isOfBacklog) {
            reclaimable.demand();
        }
        onResponse.accept(
                isOfBacklog || isOfHistory
                        ? new GatewayMessage.Busy(requestId)
                        : new GatewayMessage.Refused(requestId, refuse(view)));
        return null;
    }

    private boolean isOnlyBacklogInTheWay(long roomBytes, StateView view) {
        return roomBytes > budget.bytes() / 8 && !view.config().pausesPlanning();
    }

    /**
     * Why the state has no room for a command that cannot be delayed; null if it has. The command may borrow room that
     * collection is about to free, up to an eighth of the budget. Reserves nothing.
     */
    @Nullable
    Refusal refusal(Growth growth, StateView view) {
        long borrowedBytes = Math.min(reclaimable.endedBytes(), budget.bytes() / 8);
        return growth.bytes() > 0 && inFlightBytes - borrowedBytes > roomBytes(growth, view) ? refuse(view) : null;
    }

    /** Counts an admitted command as in flight, until the result is run. */
    Runnable reserve(Growth growth) {
        long reservedBytes = growth.bytes();
        long ofReportBytes = growth.limit() == Growth.Limit.NEVER_REFUSED ? reservedBytes : 0;
        inFlightBytes += reservedBytes;
        reportedBytes += ofReportBytes;
        return () -> {
            inFlightBytes -= reservedBytes;
            reportedBytes -= ofReportBytes;
        };
    }

    /** The room that would be left after {@code growth}; may be negative. */
    private long roomBytes(Growth growth, StateView view) {
        return budget.markOf(growth.limit(), view) - view.sizeBytes() - growth.bytes();
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // The owner is the only writer.
    private Refusal refuse(StateView view) {
        refusedCount++;
        StateUsage usage = budget.usage(view);
        return Refusal.of(RefusalCode.STATE_FULL, usage.sizeBytes() >> 20, usage.budgetBytes() >> 20, usage.memberId());
    }
}
