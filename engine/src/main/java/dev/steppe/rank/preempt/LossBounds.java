package dev.steppe.rank.preempt;

import dev.steppe.model.job.Resources;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.state.StateView;
import java.util.Arrays;

/**
 * For each node a few numbers about its least important allocations, which give a lower bound of the loss for any
 * request. They change only with the node, and are adjacent in one array. Owned by one {@link EvictionIndex}.
 */
final class LossBounds {
    private static final int PRIORITY = 0;
    private static final int LEAST_AMOUNT = 1;
    private static final int CPU = 2;
    private static final int MEMORY = 5;
    private static final int FIELD_COUNT = 8;
    // From CPU and from MEMORY on: what is free, the most that one victim frees, and what all of them free.
    private static final int FREE = 0;
    private static final int MOST = 1;
    private static final int SUM = 2;

    private static final int TOO_FEW = Integer.MAX_VALUE;

    private int[] numbers = {};

    /** Makes space for nodes below {@code nodeCount}. */
    void grow(int nodeCount) {
        if (numbers.length < nodeCount * FIELD_COUNT) {
            numbers = Arrays.copyOf(numbers, (nodeCount + nodeCount / 2) * FIELD_COUNT);
        }
    }

    /** The node's bound is 0 from now on. */
    void clear(int ordinal) {
        numbers[ordinal * FIELD_COUNT + PRIORITY] = 0;
    }

    void set(int ordinal, RankedAllocations live, StateView view) {
        int at = ordinal * FIELD_COUNT;
        int count = live.lowestCount();
        int least = Integer.MAX_VALUE;
        for (int rank = 0; rank < count; rank++) {
            least = Math.min(least, live.amount(rank));
        }
        numbers[at + PRIORITY] = live.priorityAtLeast();
        numbers[at + LEAST_AMOUNT] = least;
        numbers[at + CPU + FREE] = view.freeCpuMhz(ordinal);
        numbers[at + MEMORY + FREE] = view.freeMemoryMb(ordinal);
        setFreed(at + CPU, live, GroupNeed.CPU, count);
        setFreed(at + MEMORY, live, GroupNeed.MEMORY, count);
    }

    private void setFreed(int at, RankedAllocations live, int measure, int count) {
        int most = 0;
        long sum = 0;
        for (int rank = 0; rank < count; rank++) {
            most = Math.max(most, live.freed(measure, rank));
            sum += live.freed(measure, rank);
        }
        numbers[at + MOST] = most;
        numbers[at + SUM] = (int) Math.min(Integer.MAX_VALUE, sum);
    }

    /** At most {@link RankedAllocations#lossAtLeast} for a group that requests so much. */
    long of(Resources requested, int ordinal) {
        int at = ordinal * FIELD_COUNT;
        int priority = numbers[at + PRIORITY];
        if (priority == 0) {
            return 0;
        }
        long cpuMhz = Math.max(0, (long) requested.cpuMhz() - numbers[at + CPU + FREE]);
        long memoryMb = Math.max(0, (long) requested.memoryMb() - numbers[at + MEMORY + FREE]);
        int count = Math.max(victimCount(at + CPU, cpuMhz), victimCount(at + MEMORY, memoryMb));
        if (count == TOO_FEW) {
            return PreemptionLoss.of(priority, TOO_FEW, Long.MAX_VALUE); // The worst loss of this priority.
        }
        return PreemptionLoss.of(
                priority, count, Math.max((long) count * numbers[at + LEAST_AMOUNT], cpuMhz + memoryMb));
    }

    private int victimCount(int at, long lacking) {
        int most = numbers[at + MOST];
        if (lacking <= most) {
            return 1;
        }
        return lacking > numbers[at + SUM] ? TOO_FEW : ((int) lacking - 1) / most + 1;
    }
}
