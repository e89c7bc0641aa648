package dev.steppe.offline;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** Needs and free capacity as vectors of the amounts that some jobs need, the scarcest first. Immutable. */
final class Dimensions {
    /** CPU, memory, disk, cores, devices, and the slots of nodes that limit their allocations. */
    private static final int BUILT_IN = 6;

    private final List<String> names;
    private final int[] order;
    /** What one unit of each amount adds to the size of an allocation. */
    private final double[] weights;

    Dimensions(StateView view, List<Job> jobs) {
        List<TaskGroup> groups =
                jobs.stream().flatMap(job -> job.groups().stream()).toList();
        names = groups.stream()
                .flatMap(group -> group.amounts().toMap().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        double[] demand = new double[BUILT_IN + names.size()];
        double[] supply = new double[demand.length];
        groups.forEach(group -> add(all(NodeAmounts.of(group), 1), group.count(), demand));
        IntStream.range(0, view.nodeCount()).forEach(node -> add(allFree(node, view), 1, supply));
        IntToDoubleFunction scarcity = i -> demand[i] / Math.max(1, supply[i]);
        order = IntStream.range(0, demand.length)
                .filter(i -> demand[i] > 0)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> -scarcity.applyAsDouble(i)))
                .mapToInt(Integer::intValue)
                .toArray();
        weights = IntStream.of(order)
                .mapToDouble(i -> scarcity.applyAsDouble(i) / Math.max(1, supply[i]))
                .toArray();
    }

    private static void add(long[] amounts, int count, double[] sums) {
        Arrays.setAll(sums, i -> sums[i] + (double) count * amounts[i]);
    }

    long[] of(TaskGroup group) {
        return ordered(all(NodeAmounts.of(group), 1));
    }

    long[] freeOn(int node, StateView view) {
        return ordered(allFree(node, view));
    }

    /** One number by which vectors are compared. */
    double sizeOf(long[] amounts) {
        double sum = 0;
        for (int i = 0; i < amounts.length; i++) {
            sum += weights[i] * amounts[i];
        }
        return sum;
    }

    /** The size of the job's largest allocation. */
    double largestOf(Job job) {
        return job.groups().stream()
                .mapToDouble(group -> sizeOf(of(group)))
                .max()
                .orElse(0);
    }

    private long[] ordered(long[] all) {
        return IntStream.of(order).mapToLong(i -> all[i]).toArray();
    }

    private long[] allFree(int node, StateView view) {
        int slotsMax = view.nodeAt(node).node().equipment().allocationsMax();
        return all(
                NodeAmounts.freeOn(node, view), slotsMax == 0 ? Integer.MAX_VALUE : slotsMax - view.liveCountOn(node));
    }

    private long[] all(NodeAmounts amounts, int slotCount) {
        long[] all = Arrays.copyOf(
                new long[] {
                    amounts.cpuMhz(),
                    amounts.memoryMb(),
                    amounts.diskMb(),
                    amounts.coreCount(),
                    amounts.deviceThousandths(),
                    slotCount
                },
                BUILT_IN + names.size());
        for (int i = 0; i < names.size(); i++) {
            all[BUILT_IN + i] = amounts.named().get(names.get(i));
        }
        return all;
    }
}
