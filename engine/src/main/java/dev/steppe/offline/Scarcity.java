package dev.steppe.offline;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/** The scarcity of each dimension of {@link NodeAmounts} that some jobs need: demand divided by supply. Immutable. */
final class Scarcity {
    /** The needed dimensions, the scarcest first. */
    private final List<String> dimensions;
    /** What one unit of each dimension adds to the size of an allocation. */
    private final double[] weights;

    Scarcity(StateView view, List<Job> jobs) {
        List<TaskGroup> groups =
                jobs.stream().flatMap(job -> job.groups().stream()).toList();
        List<NodeAmounts> needs = groups.stream().map(NodeAmounts::withSlotOf).toList();
        List<String> all = NodeAmounts.dimensionsOf(needs);
        double[] demand = new double[all.size()];
        double[] supply = new double[all.size()];
        for (int i = 0; i < groups.size(); i++) {
            add(needs.get(i).toArray(all), groups.get(i).count(), demand);
        }
        for (int node = 0; node < view.nodeCount(); node++) {
            add(NodeAmounts.freeWithSlotsOn(node, view).toArray(all), 1, supply);
        }
        IntToDoubleFunction scarcity = i -> demand[i] / Math.max(1, supply[i]);
        List<Integer> order = IntStream.range(0, demand.length)
                .filter(i -> demand[i] > 0)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> -scarcity.applyAsDouble(i)))
                .toList();
        dimensions = order.stream().map(all::get).toList();
        weights = order.stream()
                .mapToDouble(i -> scarcity.applyAsDouble(i) / Math.max(1, supply[i]))
                .toArray();
    }

    private static void add(long[] amounts, int count, double[] sums) {
        for (int i = 0; i < sums.length; i++) {
            sums[i] += (double) count * amounts[i];
        }
    }

    /** One number by which amounts are compared. */
    private double sizeOf(NodeAmounts amounts) {
        double sum = 0;
        for (int i = 0; i < weights.length; i++) {
            sum += weights[i] * amounts.get(dimensions.get(i));
        }
        return sum;
    }

    /** The size of the job's largest allocation. */
    double largestOf(Job job) {
        return job.groups().stream()
                .mapToDouble(group -> sizeOf(NodeAmounts.withSlotOf(group)))
                .max()
                .orElse(0);
    }
}
