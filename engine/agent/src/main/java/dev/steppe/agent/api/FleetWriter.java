package dev.steppe.agent.api;

import dev.steppe.agent.object.ApiFleet;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Held;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Writes the use of nodes as columns. Reads allocations only on nodes with GPUs. */
public final class FleetWriter {
    private static final String GPU = "gpu";
    private static final int WHOLE_THOUSANDTHS = 1_000;

    private final RegionRows rows;
    private final StateView view;
    private final List<NodeRow> nodes;

    public FleetWriter(RegionRows rows, List<NodeRow> nodes) {
        this.rows = rows;
        view = rows.view();
        this.nodes = nodes;
    }

    /** The fleet; without the columns of the nodes themselves unless {@code withNodes}. */
    public ApiFleet fleet(long nodesIndex, boolean withNodes) {
        return new ApiFleet(
                nodesIndex,
                withNodes ? nodeColumns() : null,
                column(row -> view.liveCountOn(row.ordinal())),
                new ApiFleet.Amounts(
                        column(row -> row.node().capacity().cpuMhz() - view.freeCpuMhz(row.ordinal())),
                        column(row -> row.node().capacity().memoryMb() - view.freeMemoryMb(row.ordinal())),
                        column(this::allocatedGpus)));
    }

    private ApiFleet.Nodes nodeColumns() {
        return new ApiFleet.Nodes(
                column(row -> rows.ids().nodeText(row.node().id())),
                column(row -> row.node().name()),
                column(row -> row.node().nodePool()),
                column(row -> row.node().datacenter()),
                column(FleetWriter::status),
                new ApiFleet.Amounts(
                        column(row -> row.node().capacity().cpuMhz()),
                        column(row -> row.node().capacity().memoryMb()),
                        column(FleetWriter::gpuCount)));
    }

    private <T> List<T> column(Function<NodeRow, T> cell) {
        return nodes.stream().map(cell).toList();
    }

    private static String status(NodeRow row) {
        Enum<?> status = row.status() == NodeStatus.READY && !row.isReady() ? row.eligibility() : row.status();
        return status.name().toLowerCase(Locale.ROOT);
    }

    private static double gpuCount(NodeRow row) {
        int count = 0;
        for (DeviceGroup group : row.node().equipment().devices()) {
            count += group.type().equals(GPU) ? group.instances().size() : 0;
        }
        return count;
    }

    private double allocatedGpus(NodeRow row) {
        long thousandths = 0;
        for (DeviceGroup group : row.node().equipment().devices()) {
            thousandths += group.type().equals(GPU) ? allocatedThousandths(row, group.id()) : 0;
        }
        return (double) thousandths / WHOLE_THOUSANDTHS;
    }

    private long allocatedThousandths(NodeRow row, String deviceGroup) {
        long thousandths = 0;
        for (AllocationCursor allocation = view.liveCursorOn(row.ordinal()); allocation.next(); ) {
            for (Held.Device device : allocation.held().devices()) {
                long each = device.thousandths() == 0 ? WHOLE_THOUSANDTHS : device.thousandths();
                thousandths += device.group().equals(deviceGroup)
                        ? each * device.instances().size()
                        : 0;
            }
        }
        return thousandths;
    }
}
