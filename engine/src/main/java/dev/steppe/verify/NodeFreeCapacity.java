package dev.steppe.verify;

import dev.steppe.capacity.Dimension;
import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.VerifyView;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The free capacity of nodes after a plan's own stops and earlier placements. Reads each node of the view once. Reused
 * for one plan after another; used by one thread.
 */
final class NodeFreeCapacity {
    private static final int PLAN = 0;
    private static final int CPU = 1;
    private static final int MEMORY = 2;
    private static final int DISK = 3;
    private static final int WIDTH = 4;

    /** For each node ordinal, side by side: the number of the plan that last read the node, and its free amounts. */
    private int[] free = new int[WIDTH * 256];

    private int planNumber;

    /** Starts a new plan. */
    void clear() {
        if (++planNumber == 0) {
            Arrays.fill(free, 0);
            planNumber = 1;
        }
    }

    /** Reads the node now, unless the plan has read it. */
    void readAhead(NodeRow node, VerifyView view) {
        positionOf(node.ordinal(), view);
    }

    /** Frees {@code amount}, because the plan stops or evicts an allocation. */
    void free(NodeRow node, Resources amount, VerifyView view) {
        add(positionOf(node.ordinal(), view), amount, 1);
    }

    /** Reverts {@link #free}. */
    void keep(NodeRow node, Resources amount, VerifyView view) {
        add(positionOf(node.ordinal(), view), amount, -1);
    }

    /**
     * Takes {@code requested} from the node and returns null if it fits; otherwise returns the reason with the numbers.
     */
    @Nullable
    String take(NodeRow node, Resources requested, VerifyView view) {
        int at = positionOf(node.ordinal(), view);
        int shortage = NodeFit.check(free[at + CPU], free[at + MEMORY], free[at + DISK], requested);
        if (shortage != NodeFit.FITS) {
            return reason(node, requested, NodeFit.dimension(shortage), at);
        }
        add(at, requested, -1);
        return null;
    }

    private String reason(NodeRow node, Resources requested, Dimension dimension, int at) {
        int amount = switch (dimension) {
            case CPU -> free[at + CPU];
            case MEMORY -> free[at + MEMORY];
            case DISK -> free[at + DISK];
        };
        int capacity = dimension.of(node.node().capacity());
        return node.node().id() + " refused: " + dimension.text() + " " + ((long) capacity - amount) + "+"
                + dimension.of(requested) + " > " + capacity;
    }

    private void add(int at, Resources amount, int sign) {
        free[at + CPU] += sign * amount.cpuMhz();
        free[at + MEMORY] += sign * amount.memoryMb();
        free[at + DISK] += sign * amount.diskMb();
    }

    private int positionOf(int nodeOrdinal, VerifyView view) {
        int at = nodeOrdinal * WIDTH;
        if (at >= free.length || free[at + PLAN] != planNumber) {
            read(nodeOrdinal, view);
        }
        return at;
    }

    private void read(int nodeOrdinal, VerifyView view) {
        int at = nodeOrdinal * WIDTH;
        if (at >= free.length) {
            free = Arrays.copyOf(free, Math.max(at + WIDTH, free.length * 2));
        }
        free[at + PLAN] = planNumber;
        free[at + CPU] = view.freeCpuMhz(nodeOrdinal);
        free[at + MEMORY] = view.freeMemoryMb(nodeOrdinal);
        free[at + DISK] = view.freeDiskMb(nodeOrdinal);
    }
}
