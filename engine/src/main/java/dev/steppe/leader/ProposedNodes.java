package dev.steppe.leader;

import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The nodes of the registrations that this leader has proposed, and that have no outcome yet. Owned by its agent. */
final class ProposedNodes {
    private final Map<String, List<Node>> byId = new HashMap<>(); // look-up only

    void begin(List<Node> nodes) {
        nodes.forEach(
                node -> byId.computeIfAbsent(node.id(), _ -> new ArrayList<>(1)).add(node));
    }

    /** Forgets a registration. Call it once a view shows the registration, or the proposal is lost. */
    void end(List<Node> nodes) {
        for (Node node : nodes) {
            byId.computeIfPresent(node.id(), (_, open) -> open.remove(node) && open.isEmpty() ? null : open);
        }
    }

    /** The proposed registrations of the node, oldest first; read-only. */
    List<Node> of(String nodeId) {
        return byId.getOrDefault(nodeId, List.of());
    }
}
