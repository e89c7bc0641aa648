package dev.steppe.rank.reference;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.score.FitScore;
import dev.steppe.state.StateView;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The simplest possible search: reads every node row, adds up its live allocations, and returns the best score, the
 * lowest ordinal among equals. {@code NodeSearch} must find an equally good node. Deliberately slow: no columns, cache
 * or shard. Stateless, any thread.
 */
public final class ReferenceScan {
    private ReferenceScan() {}

    /** A node and the score of the request there. */
    public record Found(NodeRow node, int score) {}

    /** The best ready node that {@code filter} accepts and that fits {@code requested}; null if there is none. */
    public static @Nullable Found best(StateView view, Resources requested, Predicate<NodeRow> filter) {
        Found best = null;
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            NodeRow row = view.nodeAt(ordinal);
            if (!row.isReady() || !filter.test(row)) {
                continue;
            }
            int score = scoreOn(row, view, requested);
            if (score >= 0 && (best == null || score > best.score())) {
                best = new Found(row, score);
            }
        }
        return best;
    }

    private static int scoreOn(NodeRow row, StateView view, Resources requested) {
        Resources used = requested;
        for (Allocation allocation : view.liveAllocationsOn(row.ordinal())) {
            used = used.plus(allocation.resources());
        }
        Resources capacity = row.node().capacity();
        int leftCpuMhz = capacity.cpuMhz() - used.cpuMhz();
        int leftMemoryMb = capacity.memoryMb() - used.memoryMb();
        if (leftCpuMhz < 0 || leftMemoryMb < 0 || capacity.diskMb() < used.diskMb()) {
            return -1;
        }
        return FitScore.of(leftCpuMhz, capacity.cpuMhz(), leftMemoryMb, capacity.memoryMb());
    }
}
