package dev.steppe.worker;

import dev.steppe.feasible.StartOrder;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a node may start and must stop, whether a worker or a client serves it
 * ({@code engine/docs/embed/workers.md#what-is-guaranteed}). An instance reads one view, and is used by one thread.
 */
public final class NodeWork {
    private final StateView view;
    private final StartOrder order;

    /**
     * Whether a node may run an allocation now.
     *
     * @param awaited the allocations that must end first, if nothing else prevents the start
     */
    public record Verdict(boolean mayRun, List<AllocationId> awaited) {
        private static final Verdict RUN = new Verdict(true, List.of());
        private static final Verdict WITHHELD = new Verdict(false, List.of());
    }

    public NodeWork(StateView view) {
        this.view = view;
        order = new StartOrder(view);
    }

    /** An allocation that has started may go on for as long as it is wanted. */
    public Verdict verdictOn(Allocation row) {
        if (row.isReported()) {
            return row.isTerminal() ? Verdict.WITHHELD : Verdict.RUN;
        }
        NodeRow node = view.node(row.nodeId());
        if (node == null || !awaitsStart(row, node) || versionOf(row, view) == null) {
            return Verdict.WITHHELD;
        }
        List<AllocationId> before = order.before(row);
        return before.isEmpty() ? Verdict.RUN : new Verdict(false, before);
    }

    /**
     * Whether the allocation is wanted and has not started, and its node is ready. Work on a node that is not ready may
     * be replaced soon.
     */
    public static boolean awaitsStart(Allocation row, NodeRow node) {
        return node.status() == NodeStatus.READY && !row.isTerminal() && !row.isReported();
    }

    /**
     * The job version that the allocation runs. Null if the job was purged; a plan is then about to stop the
     * allocation.
     */
    public static @Nullable JobVersion versionOf(Allocation row, StateReads state) {
        return state.jobVersion(
                row.slot().job(), row.origin().jobCreateIndex(), row.origin().jobVersion());
    }

    /** The allocations that the region wants on the node, which must stop all others. */
    public static List<Allocation> wantedOn(@Nullable NodeRow node, StateReads state) {
        return node == null ? List.of() : state.liveAllocationsOn(node.ordinal());
    }

    /** The stopped allocations whose end the node has yet to report, even if it never heard of them; ordered by id. */
    public static List<Allocation> stoppingOn(@Nullable NodeRow node, StateReads state) {
        if (node == null) {
            return List.of();
        }
        List<Allocation> shuttingDown = state.shuttingDownOn(node.ordinal());
        List<Allocation> withdrawn = state.withdrawnOn(node.ordinal());
        return withdrawn.isEmpty()
                ? shuttingDown
                : Stream.concat(shuttingDown.stream(), withdrawn.stream())
                        .sorted(Comparator.comparing(Allocation::id))
                        .toList();
    }

    /** The allocations that may have started on the node, and whose end it has not reported. */
    public static Stream<Allocation> startedOn(NodeRow node, StateReads state) {
        return Stream.concat(
                wantedOn(node, state).stream().filter(Allocation::isReported),
                state.shuttingDownOn(node.ordinal()).stream());
    }
}
