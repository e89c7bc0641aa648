package dev.steppe.leader.node;

import dev.steppe.model.node.Node;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Nodes whose registration is not answered yet: their heartbeats are accepted although the state may not have them.
 * Thread-safe.
 */
public final class PendingRegistrations {
    private final Map<String, Integer> counts = new ConcurrentHashMap<>(); // by node id

    /** Call before the registration is proposed; {@link #end} must follow. */
    public void begin(List<Node> nodes) {
        nodes.forEach(node -> counts.merge(node.id(), 1, Integer::sum));
    }

    /** Call after the registration was answered and its result is in the view. */
    public void end(List<Node> nodes) {
        nodes.forEach(node -> counts.computeIfPresent(node.id(), (nodeId, count) -> count == 1 ? null : count - 1));
    }

    /** Whether a registration of the node is pending. */
    public boolean has(String nodeId) {
        return counts.containsKey(nodeId);
    }
}
