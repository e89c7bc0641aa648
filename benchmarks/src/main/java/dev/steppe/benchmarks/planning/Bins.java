package dev.steppe.benchmarks.planning;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Scanner;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A problem that both solvers get: items with sizes in several dimensions, for equal bins. */
final class Bins {
    private static final int RACK_COUNT = 4;

    final long[] capacity;
    final long[][] sizes;
    final int binCount;
    /** So many successive items are replicas, which must be in different racks. */
    final int replicaCount;

    Bins(long[] capacity, long[][] sizes, int binCount, int replicaCount) {
        this.capacity = capacity;
        this.sizes = sizes;
        this.binCount = binCount;
        this.replicaCount = replicaCount;
    }

    /** Reads the format VBP: dimensions, capacities, the number of items, and the sizes and count of each. */
    static Bins read(Path file) throws IOException, OperatingFault {
        try (Scanner numbers = new Scanner(file, StandardCharsets.UTF_8)) {
            int dimensionCount = numbers.nextInt();
            long[] capacity =
                    LongStream.generate(numbers::nextLong).limit(dimensionCount).toArray();
            List<long[]> sizes = new ArrayList<>();
            for (int left = numbers.nextInt(); left > 0; left--) {
                long[] size = LongStream.generate(numbers::nextLong)
                        .limit(dimensionCount)
                        .toArray();
                sizes.addAll(Collections.nCopies(numbers.nextInt(), size));
            }
            return new Bins(capacity, sizes.toArray(long[][]::new), sizes.size(), 1);
        } catch (NoSuchElementException | IllegalArgumentException malformed) {
            throw new OperatingFault(file + " is not in the format VBP: a number is missing or negative", malformed);
        }
    }

    /** Shards of three replicas, most of them small. */
    static Bins shards(int binCount, int shardCount, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<long[]> sizes = new ArrayList<>();
        for (int shard = 0; shard < shardCount; shard++) {
            sizes.addAll(Collections.nCopies(3, new long[] {5 + (long) (195 * Math.pow(random.nextDouble(), 3))}));
        }
        return new Bins(new long[] {10_000}, sizes.toArray(long[][]::new), binCount, 3);
    }

    static String amount(int dimension) {
        return "d" + dimension;
    }

    List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        for (int bin = 0; bin < binCount; bin++) {
            Node node = Node.of(
                            Integer.toString(bin),
                            "dc1",
                            Resources.cores(1_000).memoryGib(1_000).diskGib(1_000))
                    .withMeta("rack", "r" + bin % RACK_COUNT);
            for (int i = 0; i < capacity.length; i++) {
                node = node.withAmount(amount(i), capacity[i]);
            }
            nodes.add(node);
        }
        return nodes;
    }

    List<Job> jobs() {
        List<Job> jobs = new ArrayList<>();
        List<Constraint> apart = replicaCount == 1
                ? List.of()
                : List.of(new Constraint("${meta.rack}", Constraint.Operator.DISTINCT_PROPERTY, "1"));
        for (int item = 0; item < sizes.length; item += replicaCount) {
            Task task = Task.of("run", "exec", 1, 10);
            for (int i = 0; i < capacity.length; i++) {
                task = task.withAmount(amount(i), sizes[item][i]);
            }
            jobs.add(Job.of(
                    Integer.toString(item),
                    TaskGroup.of("item", replicaCount, task).withConstraints(apart)));
        }
        return jobs;
    }

    static int itemOf(Allocation.Slot slot) {
        return Integer.parseInt(slot.job().id()) + slot.ordinal();
    }

    /** The load of each used bin in the first dimension; throws if the result of a solver breaks a rule. */
    long[] checkedLoads(int[] binOfItem) {
        long[][] loads = new long[binCount][capacity.length];
        for (int item = 0; item < sizes.length; item++) {
            int bin = binOfItem[item];
            boolean isValid = bin >= 0 && rackmateCount(binOfItem, item) == 0;
            for (int i = 0; isValid && i < capacity.length; i++) {
                loads[bin][i] += sizes[item][i];
                isValid = loads[bin][i] <= capacity[i];
            }
            if (!isValid) {
                throw new IllegalStateException("item " + item + " cannot be in bin " + bin);
            }
        }
        return IntStream.of(binOfItem)
                .distinct()
                .mapToLong(bin -> loads[bin][0])
                .toArray();
    }

    /** The other replicas in the item's rack; -1 is the bin of an item without one. */
    int rackmateCount(int[] binOfItem, int item) {
        int count = 0;
        int first = item - item % replicaCount;
        for (int other = first; other < first + replicaCount; other++) {
            count += other != item && binOfItem[other] % RACK_COUNT == binOfItem[item] % RACK_COUNT ? 1 : 0;
        }
        return count;
    }
}
