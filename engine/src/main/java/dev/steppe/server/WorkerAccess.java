package dev.steppe.server;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Decides for which nodes a caller may make the call of a worker: the nodes that its policies name, unless they belong
 * to the client of an agent. Any thread.
 */
final class WorkerAccess {
    static final String NO_WORKER = "Permission denied: send a valid token whose policy has a block for workers";

    /**
     * The attributes that only a client's node may have. Other agents send requests, with their users' tokens, to the
     * address of a node, and trust its number.
     */
    private static final List<String> CLIENT_ATTRIBUTES =
            List.of(Node.CLIENT_ATTRIBUTE, Node.INSTANCE_ATTRIBUTE, Node.ADDRESS_ATTRIBUTE);

    private WorkerAccess() {}

    /**
     * Serves a call, or fails with a {@link SecurityException}. The rights are checked against all that was committed
     * before the call, and again before the response, since a token may be deleted while its call waits.
     */
    static CompletableFuture<SessionResponse> serve(
            WorkerCall.Host host, SessionRequest request, Function<StateView, Rights> rights) {
        Function<StateView, String> denial = view -> denial(request, rights.apply(view), view);
        return new WorkerCall(host, request)
                .run(view -> denial.apply(view).isEmpty())
                .thenApply(response -> {
                    String reason = response.status() == Status.BUSY ? "" : denial.apply(host.view());
                    if (!reason.isEmpty()) {
                        throw new SecurityException(reason);
                    }
                    return response;
                });
    }

    /**
     * Why the call is denied; empty if it is allowed. The first two reasons do not depend on whether the node exists.
     */
    private static String denial(SessionRequest request, Rights rights, StateView view) {
        if (!rights.allowsSomeWorker()) {
            return NO_WORKER;
        } else if (!rights.allowsWorker(request.nodeId())) {
            return "Permission denied: this token does not speak for node " + request.nodeId();
        }
        NodeRow stored = view.node(request.nodeId());
        Node node = request.node();
        if (stored != null && isOfClient(stored.node())) {
            return "Permission denied: node " + request.nodeId() + " belongs to a client; give the worker another id";
        }
        return node != null && isOfClient(node)
                ? "Permission denied: only a client's node has the attributes " + String.join(", ", CLIENT_ATTRIBUTES)
                : "";
    }

    private static boolean isOfClient(Node node) {
        return CLIENT_ATTRIBUTES.stream().anyMatch(name -> node.attributes().containsKey(name));
    }
}
