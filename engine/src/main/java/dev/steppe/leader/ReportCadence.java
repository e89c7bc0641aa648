package dev.steppe.leader;

import dev.steppe.access.Principal;
import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader proposes the reports that wait. An entry costs every server a force and several thread
 * switches, however little it contains, so the reports of clients share one entry in each interval
 * ({@code engine/docs/reference/allocations.md#client-reports}). Owned by the leader agent; time is log time.
 *
 * <p>The leader earns an entry in each interval, and saves up to four: light traffic never waits. Reports go earlier if
 * they fill a batch, or if half of the interval is over and they can share the force of another entry. Sharing every
 * force would double the entries of a busy leader.
 *
 * <p>A report that somebody waits for is never held back: any report of an embedder or worker, whose call blocks; a
 * failure, which needs a replacement; and an end while a job is in the queue, or if a dependent or successor awaits it.
 * One such report takes all others along, so their order is kept.
 */
final class ReportCadence {
    /**
     * The interval equals a client's pause between two reports, so that the wait here does not delay its next report.
     */
    static final long INTERVAL_MS = 50;

    /** Entries that may follow each other at once after a pause. */
    static final int BURST_COUNT = 4;

    /** Allocations of a full batch. Its responses may all go over one link, which holds 1,024 frames. */
    static final int BATCH_COUNT = 512;

    private final BooleanSupplier hasQueuedJobs;
    private final NodeWatches watches;

    /** The allocations that the waiting reports may end. */
    private final List<AllocationId> ends = new ArrayList<>();

    /** How many of the first {@link #ends} were found not to be awaited when the two fields below were read. */
    private int checkedCount;

    private long withheldCount;
    private long dependenciesIndex;
    private int allocationCount;
    private boolean isUrgent;
    private boolean isHolding;
    private long nextMs = Long.MIN_VALUE;

    ReportCadence(BooleanSupplier hasQueuedJobs, NodeWatches watches) {
        this.hasQueuedJobs = hasQueuedJobs;
        this.watches = watches;
    }

    /** Resets the interval for a new leadership, whose log time may be below that of the previous leadership. */
    void restart() {
        nextMs = Long.MIN_VALUE;
    }

    /** The request has joined the reports that wait. */
    void onQueued(LeaderMessage.Request request) {
        isHolding = true;
        Principal.Kind sender = request.principal().kind();
        boolean isOfClient = sender == Principal.Kind.NODE || sender == Principal.Kind.CLIENT;
        Command command =
                isOfClient && request.message() instanceof GatewayMessage.Propose propose ? propose.command() : null;
        if (command instanceof Command.Report report) {
            report.nodes().forEach(this::note);
        } else if (command instanceof Command.WriteKeyValues states) {
            states.writes().forEach(write -> noteTaskStates(TaskStateKeys.allocationOf(write.key())));
        } else {
            isUrgent = true;
        }
    }

    /** Whether a request was queued since {@link #onDrained}. */
    boolean isHolding() {
        return isHolding;
    }

    private void note(NodeReport report) {
        boolean hasOnlyStates = report.hasOnlyStates();
        for (int i = 0; i < report.items().size(); i++) {
            ReportItem item = report.items().get(i);
            allocationCount += item.hasStatus() ? 1 : 0;
            if (hasOnlyStates) {
                noteTaskStates(item.id());
            } else if (item.client() == ClientStatus.FAILED) {
                isUrgent = true;
            } else if (item.client().isTerminal()) {
                ends.add(item.id());
            }
        }
    }

    /** States without a status may be the first half of an end, which the client reports after the response. */
    private void noteTaskStates(@Nullable AllocationId id) {
        allocationCount++;
        if (id != null) {
            ends.add(id);
        }
    }

    /**
     * Whether the waiting reports are to be proposed now. Stays true until {@link #onDrained}.
     *
     * @param sharesForce whether the leader has proposed another entry in this duty cycle
     */
    boolean isDue(StateView view, long nowMs, boolean sharesForce) {
        isUrgent = isUrgent
                || nowMs + (sharesForce ? INTERVAL_MS / 2 : 0) >= nextMs
                || allocationCount >= BATCH_COUNT
                || isAnyEndAwaited(view);
        return isUrgent;
    }

    /** No report waits any more. */
    void onDrained(long nowMs) {
        long savedFromMs = nowMs - (BURST_COUNT - 1) * INTERVAL_MS;
        nextMs = Math.min(nowMs, Math.max(nextMs, savedFromMs)) + INTERVAL_MS;
        ends.clear();
        checkedCount = 0;
        allocationCount = 0;
        isUrgent = false;
        isHolding = false;
    }

    private boolean isAnyEndAwaited(StateView view) {
        if (ends.isEmpty()) {
            return false;
        } else if (hasQueuedJobs.getAsBoolean()) {
            return true;
        }
        long index = view.hasGates() ? view.keyValuesIndex() : 0;
        if (index != dependenciesIndex || watches.withheldCount() != withheldCount) {
            // A dependent or successor may have come since.
            dependenciesIndex = index;
            withheldCount = watches.withheldCount();
            checkedCount = 0;
        }
        for (; checkedCount < ends.size(); checkedCount++) {
            AllocationCursor row = view.cursorAt(ends.get(checkedCount));
            if (row != null && (hasSuccessor(row) || hasDependent(row, view))) {
                return true;
            }
        }
        return false;
    }

    /** The history also names a successor on the node of a worker, which has no watch. */
    private boolean hasSuccessor(AllocationCursor row) {
        return row.isShuttingDown()
                && (watches.isAwaited(row)
                        || (!row.hasPlainHistory()
                                && (row.history().next() != null
                                        || row.history().preemptedBy() != null)));
    }

    private static boolean hasDependent(AllocationCursor row, StateView view) {
        return view.hasGates()
                && !DependencyRows.of(view, row.job(), DependencyRows.Role.AWAITED_BY, 1)
                        .isEmpty();
    }
}
