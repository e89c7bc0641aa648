package dev.steppe.state;

import dev.steppe.model.node.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link NodePartition} for each of the lists of targets that jobs named most recently. Used by one thread. */
public final class NodePartitions {
    private static final int KEPT_MAX = 32;

    private final Function<String, Function<Node, @Nullable String>> reader;
    private final Map<List<String>, NodePartition> byTargets = new LinkedHashMap<>(KEPT_MAX, 0.75f, true);

    /**
     * Creates an empty cache. {@code reader} parses a target; its result yields null on nodes where the target does not
     * resolve.
     */
    public NodePartitions(Function<String, Function<Node, @Nullable String>> reader) {
        this.reader = reader;
    }

    /** The nodes of the view by their values of {@code targets}; valid until it is requested for another view. */
    public NodePartition by(List<String> targets, StateView view) {
        NodePartition partition = byTargets.get(targets);
        if (partition == null) {
            if (byTargets.size() == KEPT_MAX) {
                byTargets.remove(byTargets.keySet().iterator().next());
            }
            boolean isOfClass = targets.stream().allMatch(NodePartitions::isOfClass);
            partition = new NodePartition(targets.stream().map(reader).toList(), isOfClass);
            byTargets.put(List.copyOf(targets), partition);
        }
        partition.show(view);
        return partition;
    }

    /** Whether the target is part of the computed class ({@code engine/docs/operate/nodes.md}, Computed class). */
    private static boolean isOfClass(String target) {
        boolean isListed = target.startsWith("${attr.") || target.startsWith("${meta.");
        boolean isUnique = target.startsWith("${attr.unique.") || target.startsWith("${meta.unique.");
        return (isListed && !isUnique)
                || List.of("${node.datacenter}", "${node.class}", "${node.pool}")
                        .contains(target);
    }
}
