package dev.steppe.bench.place;

import dev.steppe.bench.place.BestFitLoop.Columns;
import dev.steppe.model.job.Resources;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Places the allocations of a group one by one with a plain loop over its feasible nodes. The score of a node is the
 * mean of: how full it is ({@link BestFitLoop}'s formula, by table), how many allocations of the group it has, and the
 * affinity or spread of its {@link JobShape}. Allocates nothing; owned by one thread.
 */
final class GroupLoop {
    private static final int TABLE_STEPS = 4_096;
    private static final double SCORE_MAX = 18;

    private final JobShape shape;
    private final int count;
    private final Resources demand;
    private final Columns nodes;
    private final int[] usable;
    private final int[] valueOf;
    private final int[] freeCpu;
    private final int[] freeMemory;
    private final int[] freeDisk;
    private final int[] own;
    private final int[] ownOfValue;
    private final double[] powers = new double[TABLE_STEPS + 1];

    /** For the only group of the step's job, on the step's view. */
    GroupLoop(Churn.Step step, Fleet fleet, JobShape shape) {
        this.shape = shape;
        count = step.job().totalCount();
        demand = step.demand();
        StateView view = step.view();
        nodes = FleetColumns.of(view);
        usable = FleetColumns.usableNodes(step.job(), view);
        Map<String, Integer> zones = new HashMap<>(); // The zone of an affinity has the number 0.
        step.job()
                .groups()
                .get(0)
                .preferences()
                .affinities()
                .forEach(liked -> zones.put(liked.condition().right(), 0));
        valueOf = new int[view.nodeCount()];
        for (int i = 0; i < valueOf.length; i++) {
            zones.putIfAbsent(fleet.zoneOf(view.nodeAt(i).node()), zones.size());
            valueOf[i] =
                    Objects.requireNonNull(zones.get(fleet.zoneOf(view.nodeAt(i).node())));
        }
        freeCpu = nodes.freeCpu.clone();
        freeMemory = nodes.freeMemory.clone();
        freeDisk = nodes.freeDisk.clone();
        own = new int[freeCpu.length];
        ownOfValue = new int[zones.size()];
        for (int i = 0; i <= TABLE_STEPS; i++) {
            powers[i] = Math.pow(10, (double) i / TABLE_STEPS);
        }
    }

    private void clear() {
        System.arraycopy(nodes.freeCpu, 0, freeCpu, 0, freeCpu.length);
        System.arraycopy(nodes.freeMemory, 0, freeMemory, 0, freeMemory.length);
        System.arraycopy(nodes.freeDisk, 0, freeDisk, 0, freeDisk.length);
        Arrays.fill(own, 0);
        Arrays.fill(ownOfValue, 0);
    }

    /** Forgets earlier placements and places the group; returns how many allocations found a node. */
    int place() {
        clear();
        int requestedCpu = demand.cpuMhz();
        int requestedMemory = demand.memoryMb();
        int requestedDisk = demand.diskMb();
        int placed = 0;
        for (int i = 0; i < count; i++) {
            int best = best(requestedCpu, requestedMemory, requestedDisk);
            if (best >= 0) {
                freeCpu[best] -= requestedCpu;
                freeMemory[best] -= requestedMemory;
                freeDisk[best] -= requestedDisk;
                own[best]++;
                ownOfValue[valueOf[best]]++;
                placed++;
            }
        }
        return placed;
    }

    private int best(int requestedCpu, int requestedMemory, int requestedDisk) {
        int least = Integer.MAX_VALUE;
        int most = 0;
        for (int there : ownOfValue) {
            least = there == 0 ? least : Math.min(least, there);
            most = Math.max(most, there);
        }
        int best = -1;
        double bestScore = Double.NEGATIVE_INFINITY;
        for (int i : usable) {
            boolean isOption = requestedCpu <= freeCpu[i]
                    && requestedMemory <= freeMemory[i]
                    && requestedDisk <= freeDisk[i]
                    && (own[i] == 0 || shape != JobShape.DISTINCT_HOSTS);
            if (isOption) {
                double boost = shape == JobShape.SPREAD
                        ? evenness(ownOfValue[valueOf[i]], least, most)
                        : shape == JobShape.AFFINITY && valueOf[i] == 0 ? 1 : 0;
                double score = score(i, fullness(i, requestedCpu, requestedMemory), boost);
                if (score > bestScore) {
                    bestScore = score;
                    best = i;
                }
            }
        }
        return best;
    }

    /** The mean of the terms that apply. */
    private double score(int i, double fullness, double boost) {
        double sum = fullness + boost;
        int termCount = boost == 0 ? 1 : 2;
        if (own[i] > 0) {
            sum -= (own[i] + 1.0) / count;
            termCount++;
        }
        return sum / termCount;
    }

    /**
     * A positive boost for a value with the fewest allocations, by its distance to the most; a negative one for others,
     * by their distance to the fewest.
     */
    private static double evenness(int there, int least, int most) {
        if (most == 0) {
            return 0;
        }
        if (there != least) {
            return there == 0 ? 1 : (double) (least - there) / least;
        }
        return least == most ? -1 : (double) (most - least) / least;
    }

    private double fullness(int i, int requestedCpu, int requestedMemory) {
        return (20
                        - powers[step(freeCpu[i] - requestedCpu, nodes.capacityCpu[i])]
                        - powers[step(freeMemory[i] - requestedMemory, nodes.capacityMemory[i])])
                / SCORE_MAX;
    }

    private static int step(int left, int capacity) {
        return (int) ((long) left * TABLE_STEPS / capacity);
    }
}
