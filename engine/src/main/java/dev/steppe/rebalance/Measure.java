package dev.steppe.rebalance;

import dev.steppe.capacity.Dimension;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.state.StateView;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What is evened out: the number of allocations, CPU, memory, disk or a named amount. */
record Measure(String name, @Nullable Dimension dimension) {
    /** Throws IllegalArgumentException if no node has such an amount. */
    static Measure named(String name, StateView view) {
        Measure measure = new Measure(
                name,
                Stream.of(Dimension.values())
                        .filter(each -> each.text().equals(name))
                        .findFirst()
                        .orElse(null));
        if (!measure.isCount()
                && measure.dimension == null
                && IntStream.range(0, view.nodeCount()).allMatch(node -> measure.capacityOf(node, view) == 0)) {
            throw new IllegalArgumentException("no node has the amount \"" + name
                    + "\"; even out count, cpu, memory, disk or an amount of the nodes");
        }
        return measure;
    }

    boolean isCount() {
        return name.equals(RebalanceGoal.COUNT);
    }

    long of(Allocation row) {
        return dimension != null
                ? dimension.of(row.resources())
                : isCount() ? 1 : row.held().amounts().get(name);
    }

    /** 1 for the count, which is the same for nodes of any size. */
    long capacityOf(int node, StateView view) {
        return dimension != null
                ? dimension.of(view.nodeAt(node).node().capacity())
                : isCount() ? 1 : view.amountsOf(node).get(name);
    }

    long usedOn(int node, StateView view) {
        if (dimension == null) {
            return isCount()
                    ? view.liveCountOn(node)
                    : capacityOf(node, view) - view.freeAmounts(node).get(name);
        }
        int free = switch (dimension) {
            case CPU -> view.freeCpuMhz(node);
            case MEMORY -> view.freeMemoryMb(node);
            case DISK -> view.freeDiskMb(node);
        };
        return capacityOf(node, view) - free;
    }

    /** A load, which is the use divided by the capacity, for people. */
    String text(double load) {
        return String.format(Locale.ROOT, isCount() ? "%.0f" : "%.1f %%", isCount() ? load : 100 * load);
    }
}
