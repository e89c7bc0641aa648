package dev.steppe.access;

import dev.steppe.fsm.NodeScope;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one client, for one request. A node belongs to the client that it names in
 * {@link Node#CLIENT_ATTRIBUTE}. A node that names no client is open to every client. Without certificates, every node
 * is open.
 *
 * @param warnedClientIds the clients that were logged for using an open node; each is logged once
 */
record ClientScope(Principal principal, Object request, StateView view, Set<Long> warnedClientIds)
        implements NodeScope {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    private static final int WARNED_MAX = 1_000;

    @Override
    public @Nullable Refusal checkNode(String nodeId) {
        NodeRow row = view.node(nodeId);
        return row == null ? null : check(row.node());
    }

    @Nullable
    Refusal checkNodes(List<String> nodeIds) {
        Refusal refusal = null;
        for (int i = 0; i < nodeIds.size() && refusal == null; i++) {
            refusal = checkNode(nodeIds.get(i));
        }
        return refusal;
    }

    @Override
    public @Nullable Refusal checkAllocation(AllocationId id) {
        Allocation row = view.allocation(id);
        return row == null ? null : checkNode(row.nodeId());
    }

    /** Variables and identities are for the owner of the node only, also where open nodes are accepted. */
    @Nullable
    Refusal checkSecrets(AllocationId id) {
        Allocation row = view.allocation(id);
        NodeRow node = row == null ? null : view.node(row.nodeId());
        return node != null && isOwn(node.node()) ? null : Refusal.of(RefusalCode.ALLOCATION_OF_OTHER_CLIENT, id);
    }

    @Override
    public @Nullable Refusal checkRegistration(Node node) {
        NodeRow stored = view.node(node.id());
        Refusal refusal = stored == null || ownerOf(stored.node()) == null ? null : check(stored.node());
        return refusal != null ? refusal : check(principal.claim(node));
    }

    @Override
    public Refusal forbidden() {
        return Authorizer.forbidden(principal, request);
    }

    private @Nullable Refusal check(Node node) {
        long clientId = principal.clientId();
        if (clientId == 0 || isOwn(node)) {
            return null;
        }
        String owner = ownerOf(node);
        if (owner != null) {
            return Refusal.of(RefusalCode.NODE_OF_OTHER_CLIENT, node.id(), owner, clientId);
        }
        if (warnedClientIds.size() < WARNED_MAX && warnedClientIds.add(clientId)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "client " + clientId + " speaks for node " + node.id() + ", which names no client in its"
                            + " attribute " + Node.CLIENT_ATTRIBUTE + ": every other client could do so as well");
        }
        return null;
    }

    private boolean isOwn(Node node) {
        return Long.toString(principal.clientId()).equals(ownerOf(node));
    }

    private static @Nullable String ownerOf(Node node) {
        return node.attributes().get(Node.CLIENT_ATTRIBUTE);
    }
}
