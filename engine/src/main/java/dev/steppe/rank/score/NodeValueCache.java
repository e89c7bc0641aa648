package dev.steppe.rank.score;

import dev.steppe.model.node.Node;
import dev.steppe.state.NodePartition;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.function.ToIntFunction;

/** One number for each node of a view, computed on demand, and once for each part of a partition. */
final class NodeValueCache {
    private static final int UNKNOWN = Integer.MIN_VALUE;

    private final StateView view;
    private final NodePartition partition;
    private final ToIntFunction<Node> answer;
    private final int[] known;

    /** {@code answer} must read only the targets of the partition, and must not return {@link Integer#MIN_VALUE}. */
    NodeValueCache(StateView view, NodePartition partition, ToIntFunction<Node> answer) {
        this.view = view;
        this.partition = partition;
        this.answer = answer;
        known = new int[partition.partCount()];
        Arrays.fill(known, UNKNOWN);
    }

    /** Whether {@link #on} was called for a node of the same part. */
    boolean isKnown(int ordinal) {
        return known[partition.partOfNode(ordinal)] != UNKNOWN;
    }

    int on(int ordinal) {
        int part = partition.partOfNode(ordinal);
        if (known[part] == UNKNOWN) {
            known[part] = answer.applyAsInt(view.nodeAt(ordinal).node());
        }
        return known[part];
    }
}
