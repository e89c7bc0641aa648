package dev.steppe.state.table;

import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The fields of an allocation that have no column in {@link AllocationRow}. The allocations of one group in a plan
 * share a shape as long as they have the same status, so these fields are stored and hashed once. A shape follows from
 * the record alone: whether rows share it is never visible. Immutable, any thread.
 */
public final class AllocationShape {
    static final int HAS_PREVIOUS = 1;
    static final int HAS_NEXT = 1 << 1;
    static final int HAS_SUCCEEDED = 1 << 2;

    /** The numbers and the address of the ports are in columns. */
    static final int HAS_PORT_COLUMNS = 1 << 3;

    /** In a port whose number is in a column: the port inside the allocation has the same number. */
    static final int TO_SAME_NUMBER = -1;

    private static final long RECORD_BYTES = 32;
    /** The size of a shape, including its origin and resources. */
    private static final long OWN_BYTES = 80 + 2 * RECORD_BYTES;

    final JobKey job;
    /** Tells the jobs of neighbouring rows apart without reading their keys, which are rarely in the cache. */
    private final int jobHash;

    final String group;
    final Allocation.Origin origin;
    final Resources resources;
    final Allocation.Status status;
    final long createIndex;
    final long createTimeMs;
    final int flags;

    /** What the allocation holds. With {@link #HAS_PORT_COLUMNS}, the ports lack number and address. */
    final Held held;

    /** The history without successor, tasks and times; {@link History#NONE} itself if nothing else is left. */
    final History history;

    /** The hash of all other fields. */
    final long hash;
    /** How many current rows have this shape. Only the transaction uses it. */
    int rowCount;

    AllocationShape(AllocationDraft row) {
        job = row.job;
        jobHash = job.hashCode();
        group = row.group;
        origin = row.origin;
        resources = row.resources;
        status = row.status;
        createIndex = row.createIndex;
        createTimeMs = row.createTimeMs;
        flags = row.flags;
        held = row.held;
        history = row.history;
        hash = RowHash.of(this);
    }

    /** An estimate of the heap that the shape retains apart from its job, as if it shared nothing with other shapes. */
    @SuppressWarnings("ReferenceEquality") // A shape has no other empty history.
    public long heapBytes() {
        long bytes = OWN_BYTES + (status.description().isEmpty() ? 0 : 3 * RECORD_BYTES);
        if (!held.isNone()) {
            bytes += RECORD_BYTES
                    + HeapSize.of(held.ports(), port -> HeapSize.of(port.label()))
                    + HeapSize.of(held.cores(), core -> 0)
                    + HeapSize.of(
                            held.devices(), device -> RECORD_BYTES + HeapSize.of(device.instances(), HeapSize::of))
                    + HeapSize.of(held.amounts())
                    + HeapSize.of(held.limits());
        }
        if (history != History.NONE) {
            bytes += 4 * RECORD_BYTES
                    + HeapSize.of(history.tracker().attempts(), attempt -> 3 * RECORD_BYTES)
                    + HeapSize.of(history.states(), state -> 0);
        }
        return bytes;
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Whether {@code row} has this shape. */
    boolean isOf(AllocationDraft row) {
        return isOfSamePlan(row)
                && flags == row.flags
                && createTimeMs == row.createTimeMs
                && Objects.equals(status, row.status)
                && Objects.equals(origin, row.origin)
                && isPlacedLike(row)
                && Objects.equals(history, row.history);
    }

    /** Whether one entry placed this shape's rows and {@code row} for one job. */
    @SuppressWarnings("ReferenceEquality") // The rows of a plan have the same key, whose hash is then not needed.
    boolean isOfSamePlan(AllocationDraft row) {
        return createIndex == row.createIndex
                && (job == row.job || (jobHash == row.job.hashCode() && job.equals(row.job)));
    }

    /** Whether {@code row} agrees in the fields that an allocation keeps for life. */
    boolean isPlacedLike(AllocationDraft row) {
        return Objects.equals(job, row.job)
                && group.equals(row.group)
                && Objects.equals(resources, row.resources)
                && Objects.equals(held, row.held);
    }

    static History withoutColumns(History all) {
        boolean isPlain = all.followUpEvalId() == 0
                && all.preemptedBy() == null
                && all.transition().equals(History.Transition.NONE)
                && all.tracker().equals(History.Tracker.NONE)
                && all.states().isEmpty();
        return isPlain
                ? History.NONE
                : all.toBuilder()
                        .next(null)
                        .tasks(History.Tasks.UNHEARD)
                        .createTimeMs(0)
                        .modifyTimeMs(0)
                        .build();
    }

    static Held withoutColumns(Held all) {
        List<Held.Port> ports = new ArrayList<>();
        for (Held.Port port : all.ports()) {
            ports.add(new Held.Port(port.label(), 0, sharedTo(port), "", port.shared()));
        }
        return all.withParts(ports, all.cores(), all.devices());
    }

    /** Whether {@code shared} is {@code all} without its columns. Allocates nothing. */
    static boolean areAlike(Held shared, Held all) {
        boolean areAlike = shared.ports().size() == all.ports().size()
                && shared.memoryMaxMb() == all.memoryMaxMb()
                && shared.amounts().equals(all.amounts())
                && shared.limits().equals(all.limits())
                && areEqual(shared.cores(), all.cores())
                && areEqual(shared.devices(), all.devices());
        for (int i = 0; areAlike && i < all.ports().size(); i++) {
            Held.Port known = shared.ports().get(i);
            Held.Port port = all.ports().get(i);
            areAlike = known.label().equals(port.label())
                    && known.to() == sharedTo(port)
                    && known.shared() == port.shared();
        }
        return areAlike;
    }

    private static int sharedTo(Held.Port port) {
        return port.to() == port.number() ? TO_SAME_NUMBER : port.to();
    }

    /** Compares two lists, without an iterator if they are empty. */
    private static <T> boolean areEqual(List<T> left, List<T> right) {
        return left.isEmpty() ? right.isEmpty() : left.equals(right);
    }
}
