package dev.steppe.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The shape of a network partition; see {@code raft-log/FAULTS.md}, Network. Members are numbered from 0. */
public enum PartitionShape {
    /** One member is isolated. */
    ISOLATE_ONE,
    /** Two separate parts. */
    HALVES,
    /** Two parts, connected through one member. */
    BRIDGE,
    /** Each member is connected to its two neighbours only. */
    RING,
    /** Some directions are cut; the opposite ones work. */
    ASYMMETRIC,
    /** Two parts that are separated and reconnected repeatedly. */
    FLAPPING,
    /** Members are isolated one by one and reconnected in another order. */
    SWIZZLE;

    /** Cuts or heals one direction, {@code afterNs} after the start. */
    public record Step(long afterNs, int fromOrdinal, int toOrdinal, boolean isCut) {}

    private record Direction(int from, int to) {}

    /**
     * The steps of a partition of {@code memberCount} members (2 or more), in no particular order. Every direction is
     * healed by {@code lengthNs}. Member {@code firstOrdinal} is isolated, is the bridge, or is in the first part.
     */
    public List<Step> script(int memberCount, int firstOrdinal, long lengthNs, SeededRandom random) {
        List<Step> steps = new ArrayList<>();
        if (this == SWIZZLE) {
            swizzle(steps, memberCount, lengthNs, random);
            return steps;
        }
        List<Direction> directions = directions(memberCount, firstOrdinal, random);
        if (this != FLAPPING) {
            hold(steps, directions, 0, lengthNs);
            return steps;
        }
        long atNs = 0;
        while (atNs < lengthNs) {
            long untilNs = Math.min(lengthNs, atNs + random.between(1, Math.max(1, lengthNs / 4)));
            hold(steps, directions, atNs, untilNs);
            atNs = untilNs + random.between(1, Math.max(1, lengthNs / 4));
        }
        return steps;
    }

    /** The mark that this shape leaves. */
    public CoverageMark mark() {
        return CoverageMark.valueOf("PARTITION_" + name());
    }

    private List<Direction> directions(int memberCount, int firstOrdinal, SeededRandom random) {
        List<Integer> order = shuffled(memberCount, random);
        order.remove(Integer.valueOf(firstOrdinal));
        order.add(0, firstOrdinal);
        int firstCount = (int) random.between(1, memberCount - 1);
        List<Direction> cut = new ArrayList<>();
        for (int i = 0; i < memberCount; i++) {
            for (int j = 0; j < memberCount; j++) {
                if (i != j && isCut(i, j, memberCount, firstCount, random)) {
                    cut.add(new Direction(order.get(i), order.get(j)));
                }
            }
        }
        return cut;
    }

    /** Whether the link from the i-th to the j-th of the shuffled members is cut. */
    private boolean isCut(int i, int j, int memberCount, int firstCount, SeededRandom random) {
        return switch (this) {
            case ISOLATE_ONE -> i == 0 || j == 0;
            case HALVES, FLAPPING -> i < firstCount != j < firstCount;
            case BRIDGE -> i != 0 && j != 0 && i <= (memberCount - 1) / 2 != j <= (memberCount - 1) / 2;
            case RING -> Math.floorMod(i - j, memberCount) != 1 && Math.floorMod(j - i, memberCount) != 1;
            case ASYMMETRIC -> (memberCount > 2 && random.hits(250)) || (i == 0 && j == 1);
            case SWIZZLE -> false;
        };
    }

    private static void hold(List<Step> steps, List<Direction> directions, long fromNs, long untilNs) {
        for (Direction direction : directions) {
            steps.add(new Step(fromNs, direction.from(), direction.to(), true));
            steps.add(new Step(untilNs, direction.from(), direction.to(), false));
        }
    }

    private static void swizzle(List<Step> steps, int memberCount, long lengthNs, SeededRandom random) {
        int struckCount = (int) random.between(1, memberCount);
        List<Integer> struck = shuffled(memberCount, random).subList(0, struckCount);
        for (int member : struck) {
            long fromNs = random.between(0, lengthNs / 2);
            long untilNs = random.between(lengthNs / 2, lengthNs);
            List<Direction> around = new ArrayList<>();
            for (int other = 0; other < memberCount; other++) {
                if (other != member) {
                    around.add(new Direction(member, other));
                    around.add(new Direction(other, member));
                }
            }
            hold(steps, around, fromNs, untilNs);
        }
    }

    private static List<Integer> shuffled(int count, SeededRandom random) {
        List<Integer> order = new ArrayList<>(IntStream.range(0, count).boxed().toList());
        for (int i = count - 1; i > 0; i--) {
            int other = random.below(i + 1);
            Integer moved = order.get(i);
            order.set(i, order.get(other));
            order.set(other, moved);
        }
        return order;
    }
}
