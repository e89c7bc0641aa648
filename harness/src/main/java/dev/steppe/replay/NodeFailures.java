package dev.steppe.replay;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * When the nodes of a replay fail and return. The times between the failures of a node are exponentially distributed.
 * They depend only on the seed, so every setting of the queue meets the same failures. Owned by one thread.
 */
public final class NodeFailures {
    private final Setup setup;
    private final long lastS;
    private final Random random;
    private final PriorityQueue<Change> changes =
            new PriorityQueue<>(Comparator.comparingLong(Change::timeS).thenComparingInt(Change::node));

    /**
     * How often nodes fail, and for how long.
     *
     * @param meanS from the return of a node to its next failure; 0 = no node fails
     */
    public record Setup(long meanS, long repairS, long seed) {
        /** No node fails. */
        public static final Setup NONE = new Setup(0, 0, 0);
    }

    record Change(long timeS, int node, boolean isFailure) {}

    /** No node fails after {@code lastS}, so that even the longest job ends. */
    NodeFailures(Setup setup, int nodeCount, long firstS, long lastS) {
        this.setup = setup;
        this.lastS = lastS;
        random = new Random(setup.seed());
        for (int node = 0; setup.meanS() > 0 && node < nodeCount; node++) {
            drawFailure(node, firstS);
        }
    }

    private void drawFailure(int node, long sinceS) {
        long timeS = sinceS + 1 + (long) (-StrictMath.log(1 - random.nextDouble()) * (double) setup.meanS());
        if (timeS <= lastS) {
            changes.add(new Change(timeS, node, true));
        }
    }

    long nextS() {
        return changes.isEmpty() ? ReplayClock.NEVER : changes.element().timeS();
    }

    /** Removes the change at {@link #nextS}. */
    Change take() {
        Change change = changes.remove();
        if (change.isFailure()) {
            changes.add(new Change(change.timeS() + setup.repairS(), change.node(), false));
        } else {
            drawFailure(change.node(), change.timeS());
        }
        return change;
    }
}
