package dev.steppe.rank.score;

import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses of a node on which a port may be assigned; see {@code engine/docs/reference/feasibility.md#ports}.
 * Stateless.
 */
public final class HostAddresses {
    private HostAddresses() {}

    /** The addresses with the requested alias, in the node's order. */
    public static List<String> of(NetworkAsk.Port request, Node node, NodeReader reader) {
        String alias = alias(request, node, reader);
        List<String> addresses = new ArrayList<>(1);
        List<NodeNetwork> networks = node.equipment().networks();
        for (int network = 0; network < networks.size(); network++) {
            List<NodeNetwork.Address> all = networks.get(network).addresses();
            for (int i = 0; i < all.size(); i++) {
                if (all.get(i).alias().equals(alias)) {
                    addresses.add(all.get(i).address());
                }
            }
        }
        return addresses;
    }

    /** The requested alias, with node attributes resolved. */
    static String alias(NetworkAsk.Port request, Node node, NodeReader reader) {
        if (request.hostNetwork().isEmpty()) {
            return NodeNetwork.DEFAULT_ALIAS;
        }
        String alias = reader.target(request.hostNetwork()).on(node);
        return alias == null ? request.hostNetwork() : alias;
    }
}
