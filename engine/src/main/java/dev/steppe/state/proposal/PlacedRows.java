package dev.steppe.state.proposal;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The allocations that a proposal places, in the order of placement, as ranges of the rows of {@link PlanPlacements}.
 * Most plans need only amounts, so the links by node and the records are created when they are first read. Owned by one
 * {@link ProposedState}.
 */
final class PlacedRows {
    static final long PROVISIONAL_TERM = Long.MAX_VALUE;
    private static final Allocation[] NO_RECORDS = {};
    private static final boolean[] NONE_WITHDRAWN = {};

    private final Map<JobKey, Range> lastOfJob = new HashMap<>(); // look-up only, never iterated
    private @Nullable Range last;
    private int count; // with the rows that were withdrawn
    private int withdrawnCount;
    private @Nullable Int2ObjectHashMap<Link> lastOn; // by node
    private int linkedCount;

    /** Consecutive rows of one plan, which have consecutive ids and positions. */
    private static final class Range {
        private final PlanPlacements source;
        private final int firstRow;
        private final int firstPosition;
        private final long firstSequence;
        private final @Nullable Range before;
        private @Nullable Range beforeOfJob;
        private int count;
        private @Nullable Allocation[] records = NO_RECORDS;
        private boolean[] isWithdrawn = NONE_WITHDRAWN;

        Range(PlanPlacements source, int firstRow, int firstPosition, long firstSequence, @Nullable Range before) {
            this.source = source;
            this.firstRow = firstRow;
            this.firstPosition = firstPosition;
            this.firstSequence = firstSequence;
            this.before = before;
        }

        boolean has(long offset) {
            return offset >= 0 && offset < count && (offset >= isWithdrawn.length || !isWithdrawn[(int) offset]);
        }

        Allocation record(int offset) {
            if (offset >= records.length) {
                records = Arrays.copyOf(records, Math.max(count, 2 * records.length));
            }
            Allocation record = records[offset];
            if (record == null) {
                AllocationId id = new AllocationId(PROVISIONAL_TERM, firstSequence + offset);
                record = source.allocation(firstRow + offset, id);
                records[offset] = record;
            }
            return record;
        }
    }

    /** A row, and the previous row on its node. */
    private record Link(Range range, int offset, @Nullable Link before) {
        boolean isPlaced() {
            return range.has(offset);
        }

        Held held() {
            return range.source.held(range.firstRow + offset);
        }
    }

    /** Adds a row of {@code source}, whose id has this sequence number. */
    void add(PlanPlacements source, int row, long sequence) {
        Range range = last;
        if (range == null
                || range.source != source
                || range.firstRow + range.count != row
                || range.firstSequence + range.count != sequence) {
            range = addRange(source, row, sequence);
        }
        range.count++;
        count++;
    }

    private Range addRange(PlanPlacements source, int row, long sequence) {
        Range range = new Range(source, row, count, sequence, last);
        range.beforeOfJob = lastOfJob.put(source.kind(row).job(), range);
        last = range;
        return range;
    }

    /** Adds the only row of {@code source}, which is {@code allocation}; its id must be new. */
    void add(PlanPlacements source, Allocation allocation) {
        if (rangeOf(allocation.id()) != null) {
            throw Invariant.broken(
                    "an allocation was placed twice", allocation.id().toString());
        }
        Range range = addRange(source, 0, allocation.id().sequence());
        range.records = new Allocation[] {allocation};
        range.count++;
        count++;
    }

    /** Removes an allocation, which must exist. */
    void remove(AllocationId id) {
        Range range = rangeOf(id);
        if (range == null) {
            throw Invariant.broken("an allocation was withdrawn that had not been placed", id.toString());
        }
        if (range.isWithdrawn.length < range.count) {
            range.isWithdrawn = Arrays.copyOf(range.isWithdrawn, range.count);
        }
        range.isWithdrawn[(int) (id.sequence() - range.firstSequence)] = true;
        withdrawnCount++;
    }

    private @Nullable Range rangeOf(AllocationId id) {
        Range range = id.term() == PROVISIONAL_TERM ? last : null;
        while (range != null && !range.has(id.sequence() - range.firstSequence)) {
            range = range.before;
        }
        return range;
    }

    /** The number of rows that were added, which is the position of the next. */
    int count() {
        return count;
    }

    int withdrawnCount() {
        return withdrawnCount;
    }

    private @Nullable Link lastOn(int nodeOrdinal) {
        if (count == 0) {
            return null;
        }
        if (lastOn == null) {
            lastOn = new Int2ObjectHashMap<>();
        }
        if (linkedCount < count) {
            link(lastOn);
        }
        return lastOn.get(nodeOrdinal);
    }

    private void link(Int2ObjectHashMap<Link> links) {
        List<Range> unlinked = new ArrayList<>(); // the latest first
        for (Range range = last; range != null && range.firstPosition + range.count > linkedCount; ) {
            unlinked.add(range);
            range = range.before;
        }
        for (int i = unlinked.size() - 1; i >= 0; i--) {
            Range range = unlinked.get(i);
            for (int offset = linkedCount - range.firstPosition; offset < range.count; offset++) {
                int nodeOrdinal = range.source.nodeOrdinal(range.firstRow + offset);
                links.put(nodeOrdinal, new Link(range, offset, links.get(nodeOrdinal)));
                linkedCount++;
            }
        }
    }

    int countOn(int nodeOrdinal) {
        int placedCount = 0;
        for (Link link = lastOn(nodeOrdinal); link != null; link = link.before()) {
            placedCount += link.isPlaced() ? 1 : 0;
        }
        return placedCount;
    }

    BitSet nodesOfOtherJobs(JobKey job) {
        BitSet nodes = new BitSet();
        for (Range range = last; range != null; range = range.before) {
            int otherCount = range.source.kind(range.firstRow).job().equals(job) ? 0 : range.count;
            for (int offset = 0; offset < otherCount; offset++) {
                nodes.set(range.source.nodeOrdinal(range.firstRow + offset));
            }
        }
        return nodes;
    }

    /** Appends the allocations on the node to {@code live}. */
    void addOn(int nodeOrdinal, List<Allocation> live) {
        int from = live.size();
        for (Link link = lastOn(nodeOrdinal); link != null; link = link.before()) {
            if (link.isPlaced()) {
                live.add(from, link.range().record(link.offset()));
            }
        }
    }

    /** Appends the ports, cores and devices of the allocations on the node that have any. */
    void addHeldOn(int nodeOrdinal, List<Held> all) {
        int from = all.size();
        for (Link link = lastOn(nodeOrdinal); link != null; link = link.before()) {
            Held held = link.held();
            if (link.isPlaced() && !held.isNone()) {
                all.add(from, held);
            }
        }
    }

    NamedAmounts subtractAmountsOn(int nodeOrdinal, NamedAmounts free) {
        NamedAmounts left = free;
        for (Link link = lastOn(nodeOrdinal); link != null; link = link.before()) {
            left = link.isPlaced() ? left.minus(link.held().amounts()) : left;
        }
        return left;
    }

    boolean holdsPort(int nodeOrdinal, int number) {
        for (Link link = lastOn(nodeOrdinal); link != null; link = link.before()) {
            if (link.isPlaced() && link.held().hasPort(number)) {
                return true;
            }
        }
        return false;
    }

    /** The sum of the resources of the allocations on the node. */
    Resources usedOn(int nodeOrdinal) {
        Resources sum = Resources.NONE;
        for (Link link = lastOn(nodeOrdinal); link != null; link = link.before()) {
            if (link.isPlaced()) {
                sum = sum.plus(link.range()
                        .source
                        .kind(link.range().firstRow + link.offset())
                        .resources());
            }
        }
        return sum;
    }

    /** Appends the allocations of the job to {@code live}. */
    void addOf(JobKey job, List<Allocation> live) {
        int from = live.size();
        for (Range range = lastOfJob.get(job); range != null; range = range.beforeOfJob) {
            int at = from;
            for (int offset = 0; offset < range.count; offset++) {
                if (range.has(offset)) {
                    live.add(at++, range.record(offset));
                }
            }
        }
    }

    /** Visits the allocations of the job from {@code fromPosition} on, in no defined order. */
    void visit(JobKey job, int fromPosition, StateView view, LiveVisitor visitor) {
        Range range = fromPosition == count ? null : lastOfJob.get(job);
        for (; range != null && range.firstPosition + range.count > fromPosition; range = range.beforeOfJob) {
            for (int offset = Math.max(0, fromPosition - range.firstPosition); offset < range.count; offset++) {
                if (range.has(offset)) {
                    int row = range.firstRow + offset;
                    PlanPlacements.Kind kind = range.source.kind(row);
                    visitor.visit(kind.group(), kind.origin(), view.nodeAt(range.source.nodeOrdinal(row)), 1);
                }
            }
        }
    }
}
