package dev.steppe.leader.node;

import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps a machine with a copied node id from running the allocations of the original a second time. */
public final class ClonedNodes {
    private ClonedNodes() {}

    /** Why these nodes may not register; null if none is a clone. See {@link Node#INSTANCE_ATTRIBUTE}. */
    public static @Nullable Refusal refusal(List<Node> nodes, StateView view) {
        for (Node node : nodes) {
            NodeRow stored = view.node(node.id());
            if (stored != null && isOtherInstance(node, stored.node()) && !hasMoved(node, stored)) {
                return Refusal.of(RefusalCode.NODE_ID_IN_USE, stored.node().name());
            }
        }
        return null;
    }

    private static boolean isOtherInstance(Node node, Node stored) {
        String instance = node.attributes().get(Node.INSTANCE_ATTRIBUTE);
        String storedInstance = stored.attributes().get(Node.INSTANCE_ATTRIBUTE);
        return instance != null && storedInstance != null && !instance.equals(storedInstance);
    }

    private static boolean hasMoved(Node node, NodeRow stored) {
        return stored.status() == NodeStatus.DOWN
                && node.name().equals(stored.node().name());
    }
}
