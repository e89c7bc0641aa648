package dev.steppe.bench.place;

import dev.steppe.bench.place.BestFitLoop.Columns;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.stream.IntStream;

/** Converts a state view to the arrays of a plain loop. Stateless. */
public final class FleetColumns {
    private FleetColumns() {}

    /** Copies the columns of a view. */
    public static Columns of(StateView view) {
        NodeColumns nodes = view.nodes();
        Columns columns = new Columns(nodes.nodeCount());
        for (int from = 0; from < nodes.nodeCount(); from += NodeColumns.PAGE_ROWS) {
            NodeColumns.Page page = nodes.page(from >> NodeColumns.PAGE_SHIFT);
            int rowCount = Math.min(NodeColumns.PAGE_ROWS, nodes.nodeCount() - from);
            System.arraycopy(page.freeCpuMhz(), 0, columns.freeCpu, from, rowCount);
            System.arraycopy(page.freeMemoryMb(), 0, columns.freeMemory, from, rowCount);
            System.arraycopy(page.freeDiskMb(), 0, columns.freeDisk, from, rowCount);
            System.arraycopy(page.capacityCpuMhz(), 0, columns.capacityCpu, from, rowCount);
            System.arraycopy(page.capacityMemoryMb(), 0, columns.capacityMemory, from, rowCount);
            System.arraycopy(page.nodeClass(), 0, columns.nodeClass, from, rowCount);
        }
        return columns;
    }

    /** By node class: whether the first group of the job may use its nodes. */
    public static boolean[] usableClasses(FeasibilityMemo memo, Job job, StateView view, Columns columns) {
        TaskGroup group = job.groups().get(0);
        GroupFeasibility conditions = memo.of(job, group, view);
        boolean[] isClassUsable =
                new boolean[1 + IntStream.of(columns.nodeClass).max().orElseThrow()];
        for (int i = 0; i < columns.nodeClass.length; i++) {
            isClassUsable[columns.nodeClass[i]] = conditions.admits(i, columns.nodeClass[i]);
        }
        return isClassUsable;
    }

    /** The nodes that the first group of the job may use, ascending. */
    public static int[] usableNodes(Job job, StateView view) {
        Columns columns = of(view);
        boolean[] isClassUsable = usableClasses(new FeasibilityMemo(1), job, view, columns);
        return IntStream.range(0, columns.nodeClass.length)
                .filter(i -> isClassUsable[columns.nodeClass[i]])
                .toArray();
    }
}
