package dev.steppe.leader.node;

import dev.steppe.gateway.AwaitedDisk;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.Predecessor;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which ended allocations hand their data to a replacement, read from a view
 * ({@code engine/docs/operate/clients.md#sticky-and-migrating-disks}). Such an allocation is awaited until its
 * replacement runs, fails or is no longer wanted. Until then its client keeps the files, and the leader keeps the row
 * through which the replacement finds them.
 *
 * <p>A replacement may itself be stopped before it has the data, so chains of up to eight are followed. An allocation
 * that has failed ends a chain: it had taken the data over.
 */
public final class EphemeralDisks {
    private static final int CHAIN_MAX = 8;

    private EphemeralDisks() {}

    /** The allocations that may have the data of a new one, the nearest first. A canary's predecessor keeps its own. */
    public static GatewayMessage.Answer predecessors(GatewayMessage.ReadPredecessors request, StateView view) {
        List<Predecessor> found = new ArrayList<>();
        Allocation row = view.allocation(request.allocation());
        row = row == null ? null : row(row.previous(), view);
        while (row != null && row.isTerminal() && found.size() < CHAIN_MAX) {
            ClientStatus status = row.status().client();
            found.add(new Predecessor(
                    row.id(), row.nodeId(), attribute(row, Node.ADDRESS_ATTRIBUTE, view), status == ClientStatus.LOST));
            row = status == ClientStatus.FAILED ? null : row(row.previous(), view);
        }
        return new GatewayMessage.Predecessors(request.requestId(), found);
    }

    /** Which of a node's ended allocations are collected, and which are awaited. */
    public static GatewayMessage.Answer disks(GatewayMessage.ReadDisks request, StateView view, long forcedIndex) {
        List<AllocationId> collected = new ArrayList<>();
        List<AwaitedDisk> awaited = new ArrayList<>();
        for (AllocationId id : request.allocations()) {
            Allocation row = view.allocation(id);
            if (row == null && Assignments.isRegionNew(view)) {
                awaited.add(new AwaitedDisk(id, "")); // A snapshot may bring it back.
            } else if (row == null) {
                collected.add(id);
            } else if (row.nodeId().equals(request.nodeId())) {
                Allocation heir = heir(row, view);
                if (heir != null && !heir.isTerminal()) {
                    awaited.add(new AwaitedDisk(id, attribute(heir, Node.CLIENT_ATTRIBUTE, view)));
                } else if (heir != null) {
                    awaited.add(new AwaitedDisk(id, ""));
                }
            }
        }
        return new GatewayMessage.Disks(request.requestId(), collected, awaited, forcedIndex);
    }

    /** Whether a replacement needs the row to find its data. */
    public static boolean isAwaited(Allocation row, StateView view) {
        Allocation heir = row.history().next() == null ? null : heir(row, view);
        return heir != null && !heir.isTerminal();
    }

    /**
     * The end of the chain of replacements, if that wants the data: it is pending, or has ended and is still to be
     * replaced. Null otherwise.
     */
    private static @Nullable Allocation heir(Allocation row, StateView view) {
        JobVersion job = view.job(row.slot().job());
        TaskGroup group = job == null || job.stopped()
                ? null
                : job.spec().group(row.slot().group()).orElse(null);
        if (group == null || !(group.needs().stickyDisk() || group.needs().migrateDisk())) {
            return null;
        }
        Allocation last = row;
        for (int i = 0; i < CHAIN_MAX && last.history().next() != null; i++) {
            last = row(last.history().next(), view);
            if (last == null || last.status().client() == ClientStatus.FAILED) {
                return null;
            }
        }
        ClientStatus status = last.status().client();
        boolean isDone = last.hasSucceeded() && !last.isServerTerminal();
        boolean isWanted = last.isTerminal()
                ? last.history().next() == null && !isDone && last.slot().ordinal() < group.count()
                : status == ClientStatus.PENDING;
        return isWanted ? last : null;
    }

    private static @Nullable Allocation row(@Nullable AllocationId id, StateView view) {
        return id == null ? null : view.allocation(id);
    }

    private static String attribute(Allocation row, String name, StateView view) {
        NodeRow node = view.node(row.nodeId());
        return node == null ? "" : node.node().attributes().getOrDefault(name, "");
    }
}
