package dev.steppe.state.proposal;

import dev.steppe.base.Internal;
import dev.steppe.base.Invariant;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A view with the changes of an unfinished plan: the live allocations of the view, less those that the plan stops or
 * preempts, plus those that it places. Owned by one planner, for one attempt.
 *
 * <p>Placed allocations have provisional ids ({@link #nextId}), whose term no stored allocation has. Lists have the
 * order of the view, then that of placement. Only the methods that return allocations create records.
 */
public final class ProposedState implements ProposedRows {
    private final StateView view;
    private final PlacedRows placed = new PlacedRows();
    private @Nullable StoppedRows stopped; // null until the first stop
    private @Nullable RecordCache records; // null until the first is read
    private long lastSequence;
    private int unheldOn = -1; // the node on which no allocation of the view holds unheldPort
    private int unheldPort;

    /** Reports how the live allocations of one job change, so that counts need not be computed again. */
    public final class Tracker {
        private final JobKey job;
        private final int withdrawnCount = placed.withdrawnCount();
        private int placedCount = placed.count();
        private int stopCount = stopped == null ? 0 : stopped.changeCount();

        private Tracker(JobKey job) {
            this.job = job;
        }

        /** Whether {@link #visitChanges} describes {@code rows}; it does not after a {@link #withdraw}. */
        public boolean follows(ProposedRows rows) {
            return rows == ProposedState.this && withdrawnCount == placed.withdrawnCount();
        }

        /** Visits the changes since the last call, or since this tracker was created. */
        public void visitChanges(LiveVisitor visitor) {
            placed.visit(job, placedCount, view, visitor);
            placedCount = placed.count();
            if (stopped != null) {
                stopped.visit(job, stopCount, visitor);
                stopCount = stopped.changeCount();
            }
        }
    }

    /** The view without changes. */
    public ProposedState(StateView view) {
        this(view, null);
    }

    /**
     * The view without changes. {@code records} has the records that were read from earlier views; null = none are
     * kept.
     */
    public ProposedState(StateView view, @Nullable RecordCache records) {
        this.view = view;
        this.records = records;
    }

    @Override
    public StateView view() {
        return view;
    }

    /** The allocations placed for the job, in the order of placement. */
    public List<Allocation> placedOf(JobKey job) {
        List<Allocation> rows = new ArrayList<>();
        placed.addOf(job, rows);
        return rows;
    }

    /** An id for the next allocation that the plan places. */
    public AllocationId nextId() {
        return new AllocationId(PlacedRows.PROVISIONAL_TERM, ++lastSequence);
    }

    /** The id of the row that was {@linkplain #place(PlanPlacements, int) placed} last. */
    public AllocationId latestId() {
        return new AllocationId(PlacedRows.PROVISIONAL_TERM, lastSequence);
    }

    /** Whether the allocation was placed by the plan, not read from the view. */
    public static boolean isProvisional(AllocationId id) {
        return id.term() == PlacedRows.PROVISIONAL_TERM;
    }

    /** Stops or preempts an allocation of the view. False if the plan already did so. */
    public boolean stop(AllocationId id) {
        return stops().add(id, view.allocation(id));
    }

    /** Like {@link #stop(AllocationId)}, without a look-up of the allocation. */
    public boolean stop(Allocation allocation) {
        return stops().add(allocation.id(), isProvisional(allocation.id()) ? null : allocation);
    }

    /** Reverts a {@link #stop(AllocationId)}. */
    public void keep(AllocationId id) {
        stops().remove(id, view.allocation(id));
    }

    /** Like {@link #keep(AllocationId)}, without a look-up of the allocation. */
    public void keep(Allocation allocation) {
        stops().remove(allocation.id(), isProvisional(allocation.id()) ? null : allocation);
    }

    private StoppedRows stops() {
        if (stopped == null) {
            stopped = new StoppedRows(view);
        }
        return stopped;
    }

    /** Number of allocations of a group that the plan stops or preempts. */
    public int stoppedCount(JobKey job, String group) {
        return stopped == null ? 0 : stopped.countOf(job, group);
    }

    @Override
    public boolean isStopped(AllocationId id) {
        return stopped != null && stopped.contains(id);
    }

    private boolean isStopped(AllocationCursor cursor) {
        return stopped != null && stopped.contains(cursor.id());
    }

    /** Places a row of {@code placements}, whose ordinals are those of the view, under the next provisional id. */
    public void place(PlanPlacements placements, int row) {
        placed.add(placements, row, ++lastSequence);
    }

    /** Places an allocation with a provisional id. */
    public void place(Allocation allocation) {
        NodeRow node = view.node(allocation.nodeId());
        if (node == null) {
            throw Invariant.broken("an allocation was placed on a node that does not exist", allocation.nodeId());
        }
        place(allocation, node.ordinal());
    }

    /** Places an allocation with a provisional id, without a look-up of its node. */
    public void place(Allocation allocation, int nodeOrdinal) {
        if (!isProvisional(allocation.id())) {
            throw Invariant.broken(
                    "a proposed allocation has a stored id instead of a provisional one",
                    allocation.id().toString());
        }
        placed.add(PlanPlacements.of(allocation, nodeOrdinal, view), allocation);
    }

    /** Reverts a placement. */
    public void withdraw(AllocationId id) {
        placed.remove(id);
    }

    /** Number of allocations that would be live on the node. */
    public int liveCountOn(int nodeOrdinal) {
        return view.liveCountOn(nodeOrdinal) + placed.countOn(nodeOrdinal) - stoppedCountOn(nodeOrdinal);
    }

    /** The nodes on which allocations of other jobs than {@code job} were placed, withdrawn ones too. A new set. */
    public BitSet nodesOfOtherJobs(JobKey job) {
        return placed.nodesOfOtherJobs(job);
    }

    /** Whether the plan places or stops anything on the node. */
    public boolean isChangedOn(int nodeOrdinal) {
        return placed.countOn(nodeOrdinal) > 0 || stoppedCountOn(nodeOrdinal) > 0;
    }

    private int stoppedCountOn(int nodeOrdinal) {
        return stopped == null ? 0 : stopped.liveCountOn(nodeOrdinal);
    }

    @Override
    public List<Allocation> liveOn(int nodeOrdinal) {
        List<Allocation> live = remaining(records().liveOn(nodeOrdinal, view));
        placed.addOn(nodeOrdinal, live);
        return live;
    }

    /** The ports, cores and devices of the allocations of {@link #liveOn} that have any. The caller owns the list. */
    public List<Held> heldOn(int nodeOrdinal) {
        List<Held> all = new ArrayList<>();
        for (AllocationCursor cursor = view.liveCursorOn(nodeOrdinal); cursor.next(); ) {
            Held held = cursor.held();
            if (!held.isNone() && !isStopped(cursor)) {
                all.add(held);
            }
        }
        placed.addHeldOn(nodeOrdinal, all);
        return all;
    }

    /** The named amounts of the node that the allocations of {@link #liveOn} leave free. */
    @Internal
    public NamedAmounts freeAmounts(int nodeOrdinal) {
        if (!isChangedOn(nodeOrdinal)) {
            return view.freeAmounts(nodeOrdinal);
        }
        if (stoppedCountOn(nodeOrdinal) == 0) {
            return placed.subtractAmountsOn(nodeOrdinal, view.freeAmounts(nodeOrdinal));
        }
        NamedAmounts free = view.amountsOf(nodeOrdinal);
        for (Held held : heldOn(nodeOrdinal)) {
            free = free.minus(held.amounts());
        }
        return free;
    }

    /** False if no allocation of {@link #liveOn} or {@link #shuttingDownOn} holds this port number on any address. */
    public boolean mayHoldPort(int nodeOrdinal, int number) {
        if (isUnheldInView(nodeOrdinal, number)) {
            return placed.holdsPort(nodeOrdinal, number);
        }
        if (view.shuttingDownCursorOn(nodeOrdinal).nextWithPort(number, number)) {
            return true;
        }
        for (AllocationCursor cursor = view.liveCursorOn(nodeOrdinal); cursor.nextWithPort(number, number); ) {
            if (!isStopped(cursor)) {
                return true;
            }
        }
        return placed.holdsPort(nodeOrdinal, number);
    }

    /**
     * True only if no allocation of the view holds the port. The dynamic ports of an allocation are consecutive, so one
     * pass over the node also settles the next number.
     */
    private boolean isUnheldInView(int nodeOrdinal, int number) {
        if (nodeOrdinal == unheldOn && number == unheldPort) {
            return true;
        }
        if (view.shuttingDownCursorOn(nodeOrdinal).nextWithPort(number, number + 1)
                || view.liveCursorOn(nodeOrdinal).nextWithPort(number, number + 1)) {
            return false;
        }
        unheldOn = nodeOrdinal;
        unheldPort = number + 1;
        return true;
    }

    /** The sum of the resources of the allocations of {@link #liveOn}. */
    public Resources usedOn(int nodeOrdinal) {
        Resources sum = placed.usedOn(nodeOrdinal);
        for (AllocationCursor cursor = view.liveCursorOn(nodeOrdinal); cursor.next(); ) {
            sum = isStopped(cursor) ? sum : sum.plus(cursor.resources());
        }
        return sum;
    }

    @Override
    public List<Allocation> liveOf(JobKey job) {
        List<Allocation> live = remaining(records().liveOf(job, view));
        placed.addOf(job, live);
        return live;
    }

    private RecordCache records() {
        if (records == null) {
            records = new RecordCache();
        }
        return records;
    }

    private List<Allocation> remaining(List<Allocation> stored) {
        List<Allocation> live = new ArrayList<>(stored);
        if (stopped != null) {
            live.removeIf(allocation -> isStopped(allocation.id()));
        }
        return live;
    }

    @Override
    public void visitLive(JobKey job, LiveVisitor visitor) {
        for (AllocationCursor cursor = view.cursorOfJob(job); cursor.nextLive(cursor.position() + 1); ) {
            NodeRow node = isStopped(cursor) ? null : view.node(cursor.nodeId());
            if (node != null) {
                visitor.visit(cursor.group(), cursor.origin(), node, 1);
            }
        }
        placed.visit(job, 0, view, visitor);
    }

    /** Undoes the counts of {@link #visitLive} for the allocations that run beside the successors of their moves. */
    public void discountMoving(JobKey job, LiveVisitor visitor) {
        if (!view.hasMoves()) {
            return;
        }
        for (AllocationCursor cursor = view.cursorOfJob(job); cursor.nextLive(cursor.position() + 1); ) {
            AllocationId next =
                    cursor.hasPlainHistory() ? null : cursor.history().next();
            Allocation successor = next == null ? null : view.allocation(next);
            NodeRow node = view.node(cursor.nodeId());
            // An allocation that was replaced because its node disconnected has a server-set status; it is not moving.
            if (successor != null
                    && !successor.isTerminal()
                    && node != null
                    && cursor.history().states().isEmpty()
                    && !isStopped(cursor)) {
                visitor.visit(cursor.group(), cursor.origin(), node, -1);
            }
        }
    }

    /** Tracks the changes of the job from now on. */
    public Tracker track(JobKey job) {
        return new Tracker(job);
    }
}
