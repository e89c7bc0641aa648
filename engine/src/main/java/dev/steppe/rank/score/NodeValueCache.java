package dev.steppe.rank.score;

import dev.steppe.model.node.Node;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.function.ToIntFunction;

/**
 * One number for each node of a view, computed on demand. Nodes of one class share it if the underlying targets are
 * equal for them.
 */
final class NodeValueCache {
    private static final int UNKNOWN = Integer.MIN_VALUE;

    private final StateView view;
    private final boolean isShared;
    private final ToIntFunction<Node> answer;
    private int[] known = {};

    /**
     * @param isShared whether all nodes of one class have the same value
     * @param answer computes the value of a node; must not return {@link Integer#MIN_VALUE}
     */
    NodeValueCache(StateView view, boolean isShared, ToIntFunction<Node> answer) {
        this.view = view;
        this.isShared = isShared;
        this.answer = answer;
    }

    /** Whether all nodes of one class have the same value. */
    boolean isShared() {
        return isShared;
    }

    int on(int ordinal, int nodeClass) {
        int key = isShared ? nodeClass : ordinal;
        int before = key < known.length ? known[key] : UNKNOWN;
        return before == UNKNOWN ? evaluate(ordinal, key) : before;
    }

    private int evaluate(int ordinal, int key) {
        if (key >= known.length) {
            int from = known.length;
            known = Arrays.copyOf(known, Math.max(64, Math.max(key + 1, from * 2)));
            Arrays.fill(known, from, known.length, UNKNOWN);
        }
        known[key] = answer.applyAsInt(view.nodeAt(ordinal).node());
        return known[key];
    }

    /**
     * Whether all nodes of one class have the same value for {@code target}; see {@code engine/docs/operate/nodes.md},
     * Computed class.
     */
    static boolean isShared(String target) {
        if (!target.startsWith("${")) {
            return true;
        }
        boolean isOfClass = target.equals("${node.datacenter}") || target.equals("${node.class}");
        boolean isListed = target.startsWith("${attr.") || target.startsWith("${meta.");
        boolean isUnique = target.startsWith("${attr.unique.") || target.startsWith("${meta.unique.");
        return isOfClass || (isListed && !isUnique);
    }
}
