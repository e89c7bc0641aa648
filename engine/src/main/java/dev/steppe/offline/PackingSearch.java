package dev.steppe.offline;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Improves a {@link Packing}: first it places the items that have no bin, then it closes one bin after another. Counts
 * steps instead of time, so that its result depends only on its arguments. Used once.
 */
final class PackingSearch {
    /**
     * A small problem is given up sooner: after so many steps for each pair of items, in each million of the budget.
     */
    private static final double STEPS_PER_PAIR = 100e-6;
    /** The first attempt to close a bin may take this part of all steps. */
    private static final int FIRST_ATTEMPT_DIVISOR = 2;

    private final Packing packing;
    private final EjectionSearch search;
    private final long stepsMax;

    /** {@code start}: the bin of each item, or {@link Packing#NO_BIN}. */
    PackingSearch(Packing packing, int[] start, long seed, long steps) {
        this.packing = packing;
        search = new EjectionSearch(packing, seed);
        for (int item = 0; item < start.length; item++) {
            packing.restore(item, start[item]);
        }
        packing.save();
        packing.stepCount = 0;
        stepsMax = (long) (steps * Math.min(1, STEPS_PER_PAIR * start.length * start.length));
    }

    /** The bin of each item in the best arrangement that it finds. */
    int[] improve(boolean closesBins) {
        placeMore();
        boolean mayExchange = true;
        long attemptSteps = stepsMax / FIRST_ATTEMPT_DIVISOR;
        for (int failureCount = 0; closesBins && packing.stepCount < stepsMax; ) {
            List<Integer> closable = closable();
            boolean isExchange = mayExchange && exchange(closable);
            if (!isExchange && !close(closable, failureCount)) {
                break;
            }
            if (emptyPool(Math.min(stepsMax, packing.stepCount + (isExchange ? attemptSteps / 8 : attemptSteps)))) {
                packing.save();
            } else {
                packing.revert();
                search.resetWeights();
                mayExchange = !isExchange;
                failureCount += isExchange ? 0 : 1;
            }
        }
        return packing.best();
    }

    /** One item at a time, the most important and then the smallest first. No item loses its place for it. */
    private void placeMore() {
        openBins(bin -> true);
        int[] start = packing.best();
        List<Integer> waiting = IntStream.range(0, start.length)
                .filter(item -> start[item] == Packing.NO_BIN
                        && packing.stepCount < stepsMax / 2
                        && search.open.stream().anyMatch(bin -> packing.couldTake(bin, item)))
                .boxed()
                .sorted(Comparator.comparingInt((Integer item) -> -packing.items[item].priority())
                        .thenComparingDouble(item -> packing.items[item].weight()))
                .toList();
        for (int i = 0; i < waiting.size() && packing.stepCount < stepsMax; i++) {
            search.pool.clear();
            search.pool.addInt(waiting.get(i));
            if (hasRoomForPool() && emptyPool(packing.stepCount + (stepsMax - packing.stepCount) / 2)) {
                packing.save();
            } else {
                packing.revert();
                search.resetWeights();
            }
        }
    }

    private boolean emptyPool(long endStep) {
        while (!search.pool.isEmpty() && packing.stepCount < endStep) {
            search.insertOne();
        }
        return search.pool.isEmpty();
    }

    /** Opens the bins that are in use; returns those that only items use, the lightest first. */
    private List<Integer> closable() {
        openBins(bin -> packing.counts[bin] > 0 || packing.bins[bin].isUsed());
        double[] loads = IntStream.range(0, packing.bins.length)
                .mapToDouble(packing::loadOf)
                .toArray();
        packing.stepCount += 10L * packing.bins.length + packing.items.length;
        return search.open.stream()
                .filter(bin -> !packing.bins[bin].isUsed())
                .sorted(Comparator.comparingDouble(bin -> loads[bin]))
                .toList();
    }

    private void openBins(IntPredicate isOpen) {
        search.open.clear();
        IntStream.range(0, packing.bins.length)
                .filter(bin -> packing.bins[bin].isReady())
                .filter(isOpen)
                .forEach(search.open::addInt);
    }

    /** Closes the two smallest bins for the largest unused one, if that is larger. */
    private boolean exchange(List<Integer> closable) {
        Comparator<Integer> bySize = Comparator.comparingDouble(bin -> packing.bins[bin].weight());
        List<Integer> smallest = closable.stream().sorted(bySize).limit(2).toList();
        Optional<Integer> larger = IntStream.range(0, smallest.size() == 2 ? packing.bins.length : 0)
                .boxed()
                .filter(bin -> packing.counts[bin] == 0
                        && packing.bins[bin].isReady()
                        && !packing.bins[bin].isUsed()
                        && bySize.compare(bin, smallest.get(0)) > 0
                        && packing.couldTake(bin, packing.contents[smallest.get(0)][0]))
                .max(bySize);
        if (larger.isEmpty()) {
            return false;
        }
        search.open.addInt(larger.get());
        boolean isClosed = tryToClose(smallest);
        if (!isClosed) {
            search.open.removeInt(larger.get());
        }
        return isClosed;
    }

    /** Closes the first bin from position {@code from} on whose items the others might take. */
    private boolean close(List<Integer> closable, int from) {
        return IntStream.range(0, closable.size())
                .anyMatch(i -> packing.stepCount < stepsMax
                        && tryToClose(List.of(closable.get((from + i) % closable.size()))));
    }

    /** Moves the items of the bins to the pool, unless it is plain that the other bins cannot take them. */
    private boolean tryToClose(List<Integer> bins) {
        search.pool.clear();
        for (int bin : bins) {
            search.open.removeInt(bin);
            Arrays.stream(packing.contents[bin], 0, packing.counts[bin]).forEach(search.pool::addInt);
        }
        if (hasRoomForPool()
                && search.pool.stream()
                        .allMatch(item -> search.open.stream().anyMatch(bin -> packing.couldTake(bin, item)))) {
            search.pool.forEachInt(packing::remove);
            return true;
        }
        bins.forEach(search.open::addInt);
        return false;
    }

    /** Whether the open bins together have each amount free that the pool needs. */
    private boolean hasRoomForPool() {
        int dimensionCount = packing.needs[0].length;
        packing.stepCount += (long) dimensionCount * search.open.size() + 10;
        return IntStream.range(0, dimensionCount)
                .allMatch(i -> search.pool
                                .intStream()
                                .mapToLong(item -> packing.needs[item][i])
                                .sum()
                        <= search.open
                                .intStream()
                                .mapToLong(bin -> packing.free[bin][i])
                                .sum());
    }
}
