package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.placement.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads allocations field by field, without creating their records. It begins before the first allocation; the fields
 * are those of {@link Allocation}, and only the methods that say so allocate. Used by one thread; a cursor of the
 * transaction is valid until the next write.
 */
public interface AllocationCursor {

    /** A cursor over records. */
    static AllocationCursor of(List<Allocation> records) {
        return new RecordCursor(records);
    }

    /** Number of allocations, wherever the cursor is. */
    int count();

    /** Moves to the next allocation; false if there is none. */
    boolean next();

    /** Moves to the allocation at {@code position}, from 0 and below {@link #count()}. */
    void moveTo(int position);

    /**
     * Moves to the first live allocation at position {@code from} or later; false if there is none. Stored allocations
     * that have ended are skipped without being read.
     */
    default boolean nextLive(int from) {
        for (int position = from; position < count(); position++) {
            moveTo(position);
            if (!isTerminal()) {
                return true;
            }
        }
        return false;
    }

    /** The current position, from 0; -1 before the first allocation. */
    int position();

    /**
     * The position of the allocation with this id in a cursor that is ordered by id; negative if it has none. Does not
     * move. O(log n).
     */
    int positionOf(AllocationId id);

    /** The allocation's id. Allocates. */
    AllocationId id();

    /** Whether the current allocation has this id. */
    default boolean hasId(AllocationId id) {
        return id().equals(id);
    }

    JobKey job();

    String group();

    /** The number in the allocation's name. */
    int ordinal();

    String nodeId();

    Allocation.Origin origin();

    Resources resources();

    /** The id of the predecessor, or null. Allocates, unless it is null. */
    @Nullable
    AllocationId previous();

    Allocation.Status status();

    long createIndex();

    long modifyIndex();

    /** The ports, cores, devices and amounts that the allocation holds. Allocates if it has ports. */
    Held held();

    /** Whether the allocation holds a port with this number, on any address. */
    boolean holdsPort(int number);

    /**
     * Moves to the next allocation that holds a port with one of these numbers, which may be equal; false if there is
     * none.
     */
    default boolean nextWithPort(int number, int other) {
        while (next()) {
            if (holdsPort(number) || holdsPort(other)) {
                return true;
            }
        }
        return false;
    }

    /** The allocation's history. Allocates. */
    History history();

    /**
     * Whether the allocation's history has nothing but times and the summary of its tasks: no successor, preemption,
     * transition, reschedule attempt, follow-up or status set by the server.
     */
    boolean hasPlainHistory();

    /** See {@link Allocation#isServerTerminal()}. */
    default boolean isServerTerminal() {
        return status().desired() != Allocation.DesiredStatus.RUN;
    }

    /** See {@link Allocation#outcome()}. */
    default Optional<Allocation.Outcome> outcome() {
        return status().outcome();
    }

    /** See {@link Allocation#hasSucceeded()}. */
    default boolean hasSucceeded() {
        return status().endedAs(Allocation.Outcome.SUCCEEDED);
    }

    /** See {@link Allocation.Status#overdue()}. */
    default boolean isOverdue() {
        return status().overdue();
    }

    /** Whether the servers have given up waiting for the allocation's end after its time limit. It may still run. */
    default boolean isHung() {
        return status().cause() == StopCause.HUNG;
    }

    /** See {@link History#transition()}. Allocates, unless the history is plain. */
    default History.Transition transition() {
        return hasPlainHistory() ? History.Transition.NONE : history().transition();
    }

    /**
     * Whether a drain has stopped the allocation without a replacement, and nobody has requested a replacement since.
     */
    default boolean isLeftStopped() {
        return isServerTerminal()
                && transition().migrateDisablePlacement()
                && !transition().reschedule()
                && !status().endedAs(Allocation.Outcome.LOST)
                && !status().endedAs(Allocation.Outcome.TIMED_OUT)
                && history().next() == null;
    }

    /** See {@link Allocation#isTerminal()}. */
    boolean isTerminal();

    /** See {@link Allocation#isShuttingDown()}. */
    boolean isShuttingDown();

    /** The whole allocation; allocates about 200 bytes. Records of one allocation are equal, but not identical. */
    Allocation record();

    /** Moves to the next live allocation that {@code filter} accepts; false if there is none. */
    default boolean hasLive(Predicate<AllocationCursor> filter) {
        while (nextLive(position() + 1)) {
            if (filter.test(this)) {
                return true;
            }
        }
        return false;
    }

    /** Moves to the last live allocation, and returns the live allocations on the way. The caller owns the list. */
    default List<Allocation> liveRecords() {
        List<Allocation> records = new ArrayList<>();
        while (nextLive(position() + 1)) {
            records.add(record());
        }
        return records;
    }

    /** Moves to the end, and returns the allocations on the way that {@code filter} accepts. */
    default List<Allocation> records(Predicate<AllocationCursor> filter) {
        List<Allocation> records = new ArrayList<>();
        while (next()) {
            if (filter.test(this)) {
                records.add(record());
            }
        }
        return records;
    }

    /** The quota usage of the remaining live allocations that {@code filter} accepts. Allocates. */
    default Usage liveUsage(Predicate<AllocationCursor> filter) {
        Usage sum = Usage.NONE;
        while (nextLive(position() + 1)) {
            sum = filter.test(this) ? sum.plus(Usage.of(resources(), held())) : sum;
        }
        return sum;
    }
}
