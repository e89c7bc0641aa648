package dev.steppe.leader.retention;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.leader.retention.Growth.Limit;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeClass;
import dev.steppe.state.table.RowSize;
import java.util.List;
import java.util.Map;

/**
 * Estimates what nodes add to the state. A client registers its node again after each restart, with some attributes a
 * few characters longer, and would lose its work if that were refused. So a small change of a known node passes longer
 * than a new node does.
 */
final class NodeGrowth {
    private static final int SMALL_CHANGE_BYTES = 1_024;
    /** Only a node up to this size may always make a small change, so that such changes cannot add up without end. */
    private static final int SMALL_NODE_BYTES = 64 << 10;

    private NodeGrowth() {}

    static Growth ofRegistration(Command.RegisterNodes command, StateView view) {
        Growth sum = Growth.NONE;
        for (Node node : command.nodes()) {
            sum = sum.plus(of(node, view));
        }
        return sum;
    }

    private static Growth of(Node node, StateView view) {
        NodeRow stored = view.node(node.id());
        // Classes and the names of amounts stay when the node changes again.
        long lastingBytes = unknownAmountsBytes(node, view)
                + (stored != null && NodeClass.isSame(stored.node(), node) ? 0 : RowSize.NODE_CLASS_BYTES);
        long sizeBytes = RowSize.of(node);
        long addedBytes = Math.max(0, sizeBytes - (stored == null ? 0 : RowSize.of(stored.node())));
        if (stored == null || addedBytes + lastingBytes > SMALL_CHANGE_BYTES) {
            return new Growth(addedBytes + lastingBytes, Limit.UPKEEP);
        }
        return lastingBytes == 0 && sizeBytes <= SMALL_NODE_BYTES
                ? Growth.NONE
                : Growth.of(addedBytes + lastingBytes, Limit.LAST);
    }

    private static long unknownAmountsBytes(Node node, StateView view) {
        long bytes = 0;
        for (int i = 0; i < node.amounts().size(); i++) {
            String key = KnownAmounts.TABLE.storedKey(node.amounts().nameAt(i));
            bytes += view.keyValue(key) == null ? RowSize.of(key, Opaque.NONE) : 0;
        }
        return bytes;
    }

    /** The growth by the meta of a drain. A drain without meta always passes. */
    static Growth ofDrainMeta(List<String> nodeIds, Map<String, String> meta) {
        return Growth.of(nodeIds.size() * HeapSize.of(meta), Limit.UPKEEP);
    }
}
