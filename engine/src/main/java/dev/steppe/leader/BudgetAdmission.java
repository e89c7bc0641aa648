package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.leader.retention.Growth;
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
 * <p>{@code RowSize} and {@code JobSizes} estimate the rows, {@code GrowthTable} the commands, and
 * {@code EarlyCollection} frees room.
 */
final class BudgetAdmission {
    private final StateBudget budget;
    private final IntSupplier unplannedCount;
    private final ReportTrimmer trimmer = new ReportTrimmer();
    private long inFlightBytes;
    /** The part of {@link #inFlightBytes} that reports bring. */
    private long reportedBytes;

    private volatile long refusedCount;

    BudgetAdmission(StateBudget budget, IntSupplier unplannedCount) {
        this.budget = budget;
        this.unplannedCount = unplannedCount;
    }

    StateBudget budget() {
        return budget;
    }

    ReportTrimmer trimmer() {
        return trimmer;
    }

    /** A report with those of its texts that have room; any other command as it is. Call it before {@link #admit}. */
    Command fitted(Command command, StateView view) {
        return trimmer.fit(command, view, inFlightBytes, reportedBytes, budget.bytes());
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
        if (inFlightBytes + (growth.limit() == Growth.Limit.NEW_WORK ? unplannedBytes : 0) > roomBytes) {
            // With this much room, only the backlog is in the way.
            boolean isTransient =
                    roomBytes > budget.bytes() / 8 && !view.config().pausesPlanning();
            onResponse.accept(
                    isTransient
                            ? new GatewayMessage.Busy(requestId)
                            : new GatewayMessage.Refused(requestId, refuse(view)));
            return null;
        }
        return Responses.after(reserve(growth), onResponse);
    }

    /** Why the state has no room for a command that cannot be delayed; null if it has. Reserves nothing. */
    @Nullable
    Refusal refusal(Growth growth, StateView view) {
        return growth.bytes() > 0 && inFlightBytes > roomBytes(growth, view) ? refuse(view) : null;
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
