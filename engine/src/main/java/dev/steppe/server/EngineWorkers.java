package dev.steppe.server;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerHost;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerServer;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.node.Node;
import dev.steppe.transport.tls.TlsCredentials;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Serves the workers of an embedded engine: those in its process, those that its duty cycle drives, and those that call
 * over the network. All handles of an engine share one instance, so each method takes the caller's sender. Thread-safe.
 */
final class EngineWorkers {
    private final RegionServer server;
    private final OpenRequests requests;
    private final LeaderClient leader;
    private final ChangeFeed changes;
    private final WorkerWaits waits;
    private final Responders responders;
    private final InvokedWorkers invoked;

    EngineWorkers(
            RegionServer server, OpenRequests requests, LeaderClient leader, ChangeFeed changes, EpochClock wallClock) {
        this.server = server;
        this.requests = requests;
        this.leader = leader;
        this.changes = changes;
        waits = new WorkerWaits(server, changes);
        responders = new Responders(requests.config(), requests.callbacks());
        invoked = new InvokedWorkers(wallClock::time, () -> server.view().index());
        long _ = requests.open(reason -> {
            responders.close();
            waits.close();
        });
    }

    CompletableFuture<SessionResponse> exchange(SessionRequest request, EngineSender sender) {
        return responders.delivered(exchange(request, sender, responders));
    }

    /** Serves a call whose steps run on {@code steps}. */
    CompletableFuture<SessionResponse> exchange(SessionRequest request, EngineSender sender, Executor steps) {
        if (!sender.hasToken()) {
            return new WorkerCall(hostOn(steps), request).run(view -> true);
        }
        return WorkerAccess.serve(hostOn(steps), request, sender::rights)
                .exceptionally(denial -> SessionResponse.builder(WorkerResponse.Status.REFUSED)
                        .message(String.valueOf(Objects.requireNonNullElse(denial.getCause(), denial)
                                .getMessage()))
                        .build());
    }

    /** Serves a call with the records of release 1.1, which only a management token may make. */
    CompletableFuture<WorkerResponse> sync(WorkerRequest request, EngineSender sender) {
        return responders.delivered(WorkerCall.run(
                hostOn(responders), request, view -> sender.rights(view).isManagement()));
    }

    /** Listens for remote workers. {@code onNode} receives each node that a caller with a valid token describes. */
    WorkerServer listen(
            String address, @Nullable TlsCredentials credentials, EngineSender sender, Consumer<Node> onNode)
            throws OperatingFault {
        return new RemoteWorkers(hostOn(responders), sender, credentials, onNode).listen(address, server, requests);
    }

    /**
     * A place in the engine's duty cycle for a worker that calls {@code exchange}; null unless the engine is invoked.
     */
    WorkerHost.@Nullable Slot newSlot(Function<SessionRequest, CompletableFuture<SessionResponse>> exchange) {
        return server.isInvoked() ? invoked.newSlot(exchange) : null;
    }

    /** Steps the workers of an invoked engine, and returns the amount of work. */
    int doWork() {
        return invoked.isEmpty() || !server.isRunning() ? 0 : changes.driving(invoked::doWork);
    }

    private WorkerCall.Host hostOn(Executor steps) {
        return new EmbeddedCallHost(server, leader, waits, steps);
    }
}
