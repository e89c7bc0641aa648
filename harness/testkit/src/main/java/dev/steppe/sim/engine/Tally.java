package dev.steppe.sim.engine;

import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Sums of every resource that can be counted, by the name of its dimension. Each named amount and each limit of the
 * region is a dimension of its own. All devices of the simulation are GPUs. Mutable.
 */
final class Tally {
    static final String CPU = "cpu";
    static final String MEMORY = "memory";
    static final String DISK = "disk";
    static final String CORES = "cores";
    /** In thousandths. */
    static final String GPUS = "gpus";

    private static final String AMOUNT = "amount ";
    private static final String LIMIT = "limit ";

    private final Map<String, long[]> sums = new HashMap<>(); // iterated only by sums, by maxima and by dimensions()

    static String amount(String name) {
        return AMOUNT + name;
    }

    static String limit(String name) {
        return LIMIT + name;
    }

    static boolean isLimit(String dimension) {
        return dimension.startsWith(LIMIT);
    }

    /** What one allocation of the group requests. The tasks of a simulated group all run at the same time. */
    static Tally of(TaskGroup group, int coreMhz) {
        Tally tally = new Tally().add(DISK, group.diskMb()).add(GPUS, NodeUsage.gpuThousandths(group));
        for (Task task : group.tasks()) {
            int coreCount = task.needs().coreCount();
            tally.add(CPU, task.cpuMhz() + (long) coreCount * coreMhz)
                    .add(MEMORY, task.memoryMb())
                    .add(CORES, coreCount)
                    .add(AMOUNT, task.amounts())
                    .add(LIMIT, task.limits());
        }
        return tally;
    }

    /** Adds what the node offers. */
    Tally add(Node node) {
        return add(CPU, node.capacity().cpuMhz())
                .add(MEMORY, node.capacity().memoryMb())
                .add(DISK, node.capacity().diskMb())
                .add(CORES, node.equipment().cores().ids().size())
                .add(GPUS, NodeUsage.gpuThousandths(node))
                .add(AMOUNT, node.amounts());
    }

    /** The same without the devices that are not healthy. */
    Tally addHealthy(Node node) {
        return add(node).add(GPUS, NodeUsage.healthyGpuThousandths(node) - NodeUsage.gpuThousandths(node));
    }

    /** Adds what an allocation has of its node. */
    Tally addOfNode(Resources resources, Held held) {
        return add(CPU, resources.cpuMhz())
                .add(MEMORY, resources.memoryMb())
                .add(DISK, resources.diskMb())
                .add(CORES, held.cores().size())
                .add(GPUS, NodeUsage.gpuThousandths(held))
                .add(AMOUNT, held.amounts());
    }

    /** Adds what an allocation has of the region's limits. */
    Tally addLimits(Held held) {
        return add(LIMIT, held.limits());
    }

    Tally add(Tally other, long factor) {
        return add(other, factor, dimension -> true);
    }

    Tally add(Tally other, long factor, Predicate<String> isCounted) {
        other.sums.forEach((dimension, sum) -> add(dimension, isCounted.test(dimension) ? factor * sum[0] : 0));
        return this;
    }

    Tally add(String dimension, long amount) {
        if (amount != 0) {
            sums.computeIfAbsent(dimension, _ -> new long[1])[0] += amount;
        }
        return this;
    }

    private Tally add(String prefix, NamedAmounts named) {
        for (int i = 0; i < named.size(); i++) {
            add(prefix + named.nameAt(i), named.amountAt(i));
        }
        return this;
    }

    long get(String dimension) {
        long[] sum = sums.get(dimension);
        return sum == null ? 0 : sum[0];
    }

    /** The largest fraction of any dimension that {@code whole} has. */
    double dominantFraction(Tally whole) {
        double most = 0;
        for (String dimension : sums.keySet()) {
            long capacity = whole.get(dimension);
            most = Math.max(most, capacity <= 0 ? 0 : (double) get(dimension) / capacity);
        }
        return most;
    }

    /** Those with a positive sum, ordered. */
    Stream<String> dimensions() {
        return sums.keySet().stream().filter(dimension -> get(dimension) > 0).sorted();
    }

    @Override
    public String toString() {
        return dimensions().map(name -> name + " " + get(name)).toList().toString();
    }
}
