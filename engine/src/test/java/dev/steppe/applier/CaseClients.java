package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.StartOrder;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The clients of all nodes of a region. They start what the region lets them start, and run it until they are told that
 * it has ended. Two allocations that run at once must never have the same port, core, device or volume, and a node must
 * never run more than its memory.
 */
final class CaseClients {
    private static final History.Tasks STARTED = new History.Tasks(0, false, 1);

    private final CheckedRegion region;
    private final TreeMap<AllocationId, RunningProcess> processes = new TreeMap<>();
    /** What ran on machines that went down; their clients report it as failed when they return. */
    private final List<Allocation> dead = new ArrayList<>();

    /** What runs on a node, whether or not it should; {@code volumes} are those that it writes. */
    record RunningProcess(Allocation allocation, Set<String> volumes) {}

    CaseClients(CheckedRegion region) {
        this.region = region;
    }

    /** Starts every allocation on the nodes that may start now, and reports it. */
    void start(Predicate<String> nodeIds) {
        reportDead();
        StateView view = region.view();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            for (Allocation row : view.liveAllocationsOn(ordinal)) {
                boolean isNew = view.nodeAt(ordinal).status() == NodeStatus.READY
                        && nodeIds.test(row.nodeId())
                        && !processes.containsKey(row.id());
                if (isNew && new StartOrder(view).before(row).isEmpty()) {
                    run(row, view);
                    report(row, ClientStatus.RUNNING);
                }
            }
        }
    }

    private void run(Allocation row, StateView view) {
        JobVersion version = view.jobVersion(row.slot().job(), row.origin().jobVersion());
        Set<String> volumes = version == null
                ? Set.of()
                : version.spec().group(row.slot().group()).orElseThrow().needs().volumes().stream()
                        .map(VolumeAsk::source)
                        .collect(Collectors.toSet());
        for (RunningProcess other : processes.values()) {
            boolean isSamePart = row.nodeId().equals(other.allocation().nodeId())
                    && row.held().excludes(other.allocation().held());
            assertFalse(
                    isSamePart || !Collections.disjoint(volumes, other.volumes()),
                    () -> words(row, view) + " runs beside " + words(other.allocation(), view) + " at " + view.index());
        }
        processes.put(row.id(), new RunningProcess(row, volumes));
        int usedMb = processes.values().stream()
                .map(RunningProcess::allocation)
                .filter(other -> other.nodeId().equals(row.nodeId()))
                .mapToInt(other -> other.resources().memoryMb())
                .sum();
        assertFalse(
                usedMb > view.node(row.nodeId()).node().capacity().memoryMb(),
                () -> words(row, view) + " exceeds the memory of its node at " + view.index());
    }

    private static String words(Allocation row, StateView view) {
        Allocation now = view.allocation(row.id());
        return row.slot().name() + " " + row.id() + " on " + row.nodeId() + " "
                + (now == null ? "collected" : now.status());
    }

    /** What runs though it was stopped. */
    List<Allocation> shuttingDown() {
        List<Allocation> rows = new ArrayList<>();
        for (AllocationId id : processes.keySet()) {
            Allocation row = region.view().allocation(id);
            if (row != null && row.isServerTerminal()) {
                rows.add(row);
            }
        }
        return rows;
    }

    /** The allocation ends on its node, and its client reports it. */
    void end(Allocation row, ClientStatus client) {
        processes.remove(row.id());
        report(row, client);
    }

    /** The machine is gone, and all that ran on it. */
    void lose(String nodeId) {
        processes.values().stream()
                .map(RunningProcess::allocation)
                .filter(row -> row.nodeId().equals(nodeId))
                .forEach(dead::add);
        dead.forEach(row -> processes.remove(row.id()));
    }

    private void reportDead() {
        for (Allocation row : List.copyOf(dead)) {
            NodeRow node = region.view().node(row.nodeId());
            if (node != null && node.status() == NodeStatus.READY) {
                dead.remove(row);
                report(row, ClientStatus.FAILED);
            }
        }
    }

    private void report(Allocation row, ClientStatus client) {
        region.apply(
                Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), client, Health.HEALTHY, STARTED))));
    }
}
