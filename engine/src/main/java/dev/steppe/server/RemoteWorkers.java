package dev.steppe.server;

import dev.steppe.api.EngineAnswer;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerServer;
import dev.steppe.base.OperatingFault;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.node.Node;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.remote.WorkerListener;
import dev.steppe.state.StateView;
import dev.steppe.transport.tcp.NettyTraces;
import dev.steppe.transport.tcp.NettyVersion;
import dev.steppe.transport.tls.TlsCredentials;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the calls that reach an embedded engine at one address. A caller needs a token, except on loopback without TLS
 * in a region without ACLs. Thread-safe.
 *
 * @param onNode receives each node that a caller with a valid token describes
 */
record RemoteWorkers(
        WorkerCall.Host host, EngineSender sender, @Nullable TlsCredentials credentials, Consumer<Node> onNode)
        implements WorkerListener.Backend {
    /** Listens until the result is closed, or the engine ends its {@code requests}. */
    WorkerServer listen(String address, RegionServer server, OpenRequests requests) throws OperatingFault {
        String refusal = NettyVersion.refusal();
        if (!refusal.isEmpty()) {
            throw new OperatingFault(refusal);
        }
        Runnable cleaner = NettyTraces.cleanerOfThread();
        try {
            WorkerServer listener = new WorkerListener(address, credentials, this);
            long requestId = requests.open(reason -> listener.close());
            if (!server.isRunning()) {
                requests.end(requestId, "");
                throw new OperatingFault("workers cannot be served: " + host.busyReason());
            }
            return listener;
        } finally {
            cleaner.run();
        }
    }

    private Function<StateView, Rights> rightsOf(String secret) {
        if (!secret.isEmpty()) {
            return new EngineSender(sender, secret)::rights;
        }
        return view -> credentials == null && AclTables.marker(view) == null ? Rights.DISABLED : Rights.UNKNOWN;
    }

    @Override
    public boolean admits(String secret) {
        return rightsOf(secret).apply(host.view()).allowsSomeWorker();
    }

    @Override
    public CompletableFuture<String> confirmDenial(String secret) {
        return new EngineSender(sender, secret)
                .onceCurrentIf(
                        rights -> admits(secret),
                        view -> CompletableFuture.completedFuture(new EngineAnswer.Accepted(view.index(), -1)))
                .thenApply(answer -> {
                    if (answer instanceof EngineAnswer.Refused refused
                            && refused.code() == RefusalCode.PERMISSION_DENIED) {
                        throw new SecurityException(WorkerAccess.NO_WORKER);
                    }
                    return answer instanceof EngineAnswer.Accepted
                            ? "this member has only just learned of the token: call again"
                            : host.busyReason();
                });
    }

    @Override
    public CompletableFuture<SessionResponse> exchange(String secret, SessionRequest request) {
        Node node = request.node();
        if (node != null) {
            onNode.accept(node);
        }
        return WorkerAccess.serve(host, request, rightsOf(secret));
    }
}
