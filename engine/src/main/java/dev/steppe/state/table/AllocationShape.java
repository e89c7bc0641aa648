package dev.steppe.state.table;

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

    final JobKey job;
    final String group;
    final Allocation.Origin origin;
    final Resources resources;
    final Allocation.Status status;
    final long createIndex;
    final long createTimeMs;
    final int flags;

    /** With {@link #HAS_PORT_COLUMNS}, its ports lack number and address. */
    final Held held;

    /** Without successor, tasks and times; {@link History#NONE} itself if nothing else is left. */
    final History history;

    /** Of all other fields. */
    final long hash;

    AllocationShape(Allocation row) {
        job = row.slot().job();
        group = row.slot().group();
        origin = row.origin();
        resources = row.resources();
        status = row.status();
        createIndex = row.createIndex();
        createTimeMs = row.history().createTimeMs();
        flags = flagsOf(row);
        held = has(HAS_PORT_COLUMNS) ? withoutColumns(row.held()) : row.held();
        history = withoutColumns(row.history());
        hash = RowHash.of(this);
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Whether {@code row} has this shape. Allocates nothing. */
    boolean isOf(Allocation row) {
        return createIndex == row.createIndex()
                && status.equals(row.status())
                && job.equals(row.slot().job())
                && group.equals(row.slot().group())
                && origin.equals(row.origin())
                && resources.equals(row.resources())
                && createTimeMs == row.history().createTimeMs()
                && flags == flagsOf(row)
                && areAlike(history, row.history())
                && (has(HAS_PORT_COLUMNS) ? areAlike(held, row.held()) : held.equals(row.held()));
    }

    /** A number that is the same for all rows of one shape, in every process, and mostly differs for others. */
    static int keyOf(Allocation row) {
        Allocation.Status status = row.status();
        int key = Long.hashCode(row.createIndex());
        key = 31 * key + row.slot().job().hashCode();
        key = 31 * key + row.slot().group().hashCode();
        key = 31 * key + Long.hashCode(row.origin().jobVersion());
        key = 31 * key + status.desired().name().hashCode();
        key = 31 * key + status.client().name().hashCode();
        key = 31 * key + status.health().name().hashCode();
        return 31 * key + flagsOf(row);
    }

    private static int flagsOf(Allocation row) {
        return (row.previous() == null ? 0 : HAS_PREVIOUS)
                | (row.history().next() == null ? 0 : HAS_NEXT)
                | (row.history().tasks().hasSucceeded() ? HAS_SUCCEEDED : 0)
                | (AllocationRow.fitColumns(row.held().ports()) ? HAS_PORT_COLUMNS : 0);
    }

    private static History withoutColumns(History all) {
        return areAlike(History.NONE, all)
                ? History.NONE
                : all.toBuilder()
                        .next(null)
                        .tasks(History.Tasks.UNHEARD)
                        .createTimeMs(0)
                        .modifyTimeMs(0)
                        .build();
    }

    private static boolean areAlike(History shared, History all) {
        return shared.followUpEvalId() == all.followUpEvalId()
                && Objects.equals(shared.preemptedBy(), all.preemptedBy())
                && shared.transition().equals(all.transition())
                && shared.tracker().equals(all.tracker())
                && areEqual(shared.states(), all.states());
    }

    private static Held withoutColumns(Held all) {
        List<Held.Port> ports = new ArrayList<>();
        for (Held.Port port : all.ports()) {
            ports.add(new Held.Port(port.label(), 0, sharedTo(port), "", port.shared()));
        }
        return new Held(ports, all.cores(), all.devices(), all.memoryMaxMb());
    }

    private static boolean areAlike(Held shared, Held all) {
        boolean areAlike = shared.ports().size() == all.ports().size()
                && shared.memoryMaxMb() == all.memoryMaxMb()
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

    /** Needs no iterator for empty lists. */
    private static <T> boolean areEqual(List<T> left, List<T> right) {
        return left.isEmpty() ? right.isEmpty() : left.equals(right);
    }
}
