package dev.steppe.rank.preempt;

import dev.steppe.model.job.Resources;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * For each node a few numbers about its least important allocations, which give a lower bound of the loss for any
 * request. They change only with the node, and are adjacent in one array. Owned by one {@link EvictionIndex}.
 *
 * <p>Sixteen neighbours form a <em>block</em>, which has the most favourable of their numbers, and so a bound that
 * holds for all of them. Blocks form further blocks in the same way. A search skips a block whose bound cannot win.
 * Blocks are brought up to date only for a search.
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

    private static final int BLOCK_SHIFT = 4;
    private static final int BLOCK_LEVELS = 3;

    private final @Nullable LossBounds blocks;
    private final BitSet filled = new BitSet();
    private final BitSet outdatedBlocks = new BitSet();
    private int[] numbers = {};
    private long boundCount;

    LossBounds() {
        this(BLOCK_LEVELS);
    }

    private LossBounds(int levelCount) {
        blocks = levelCount == 0 ? null : new LossBounds(levelCount - 1);
    }

    /** Makes space for nodes below {@code nodeCount}. */
    void grow(int nodeCount) {
        if (numbers.length < nodeCount * FIELD_COUNT) {
            numbers = Arrays.copyOf(numbers, (nodeCount + nodeCount / 2) * FIELD_COUNT);
        }
        if (blocks != null) {
            blocks.grow((nodeCount >> BLOCK_SHIFT) + 1);
        }
    }

    /** The node has no allocations. Its bound is 0 from now on, and does not count for its block. */
    void clear(int ordinal) {
        filled.clear(ordinal);
        outdatedBlocks.set(ordinal >> BLOCK_SHIFT);
        numbers[ordinal * FIELD_COUNT + PRIORITY] = 0;
    }

    void set(int ordinal, RankedAllocations live, StateView view) {
        filled.set(ordinal);
        outdatedBlocks.set(ordinal >> BLOCK_SHIFT);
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

    /**
     * An ordinal from {@code ordinal} on, such that the loss exceeds {@code lossMax} on all nodes with allocations
     * between the two. Blocks that also contain {@code previous} are not checked again; -1 = none.
     */
    int skip(Resources requested, int ordinal, int previous, long lossMax) {
        int block = ordinal >> BLOCK_SHIFT;
        if (blocks == null || block == previous >> BLOCK_SHIFT) {
            return ordinal;
        }
        for (int i = outdatedBlocks.nextSetBit(0); i >= 0; i = outdatedBlocks.nextSetBit(i + 1)) {
            blocks.merge(i, this);
            outdatedBlocks.clear(i);
        }
        int next = blocks.skip(requested, block, previous >> BLOCK_SHIFT, lossMax);
        if (next == block && (!blocks.filled.get(block) || blocks.of(requested, block) > lossMax)) {
            next++;
        }
        return Math.max(ordinal, next << BLOCK_SHIFT);
    }

    /**
     * Computes the numbers of a block. Only its members with the lowest priority count, since every loss on another
     * member is greater.
     */
    private void merge(int block, LossBounds members) {
        clear(block);
        int at = block * FIELD_COUNT;
        for (int member = block << BLOCK_SHIFT; member < (block + 1) << BLOCK_SHIFT; member++) {
            if (!members.filled.get(member)) {
                continue;
            }
            int from = member * FIELD_COUNT;
            if (!filled.get(block) || members.numbers[from + PRIORITY] < numbers[at + PRIORITY]) {
                System.arraycopy(members.numbers, from, numbers, at, FIELD_COUNT);
                filled.set(block);
            } else if (members.numbers[from + PRIORITY] == numbers[at + PRIORITY]) {
                numbers[at + LEAST_AMOUNT] = Math.min(numbers[at + LEAST_AMOUNT], members.numbers[from + LEAST_AMOUNT]);
                for (int field = CPU; field < FIELD_COUNT; field++) {
                    numbers[at + field] = Math.max(numbers[at + field], members.numbers[from + field]);
                }
            }
        }
    }

    /** How many bounds of nodes and blocks were computed. */
    long boundCount() {
        return boundCount + (blocks == null ? 0 : blocks.boundCount());
    }

    /** A lower bound of {@link RankedAllocations#lossAtLeast} for a group that requests these resources. */
    long of(Resources requested, int ordinal) {
        boundCount++;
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
