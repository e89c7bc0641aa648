package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.CONFLICT;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.access.Principal;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.NodeClient;
import dev.steppe.client.ClientDisk;
import dev.steppe.client.ClientDisk.Obstacle;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateView;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Routes that delete the files of ended allocations, or send their data to a replacement. Clients answer them. */
final class DiskRoutes {
    private static final System.Logger LOG = System.getLogger(DiskRoutes.class.getName());
    /** Snapshots that are sent at a time; each has a thread. */
    private static final int SNAPSHOTS_MAX = 32;

    private static final Rule READER = TaskRoutes.rule(Capability.READ_FS);

    private final Semaphore snapshots = new Semaphore(SNAPSHOTS_MAX);

    List<Route> routes() {
        Route node = Route.write(
                        "PUT", "/v1/client/gc", "deletes a node's ended allocations", void.class, DiskRoutes::node)
                .needs(Capability.NODE_WRITE)
                .with("node_id");
        Route allocation = Route.write(
                        "PUT",
                        ApiPaths.ALLOCATION + "{id}/gc",
                        "deletes the files of an ended allocation",
                        void.class,
                        DiskRoutes::allocation)
                .needs(TaskRoutes.rule(Capability.GC_ALLOCATION));
        Route snapshot = new Route(
                        "GET",
                        ApiPaths.snapshotPath("{id}"),
                        "sends the data of an ended allocation as a tar",
                        List.of(),
                        void.class,
                        new Route.Streaming(this::snapshot))
                .needs(Rule.described(
                        "`read-fs`, or the certificate of an agent whose allocation awaits the data",
                        READER.or(DiskRoutes::isOfThisAgent)));
        // The libraries of Nomad collect by GET.
        return List.of(node, byGet(node), allocation, byGet(allocation), snapshot);
    }

    private static Route byGet(Route route) {
        return new Route(
                "GET", route.path(), route.summary(), route.inputs(), route.result(), route.endpoint(), route.rule());
    }

    private static CompletionStage<Written> node(Call call) {
        String wanted = call.query().text("node_id");
        for (NodeClient client : call.region().access().clients()) {
            String own = call.region().ids().nodeText(client.runtime().node().id());
            if (wanted.isEmpty() || wanted.equals(own)) {
                return client.runtime().disk().collectAll().thenApply(done -> new Written(0, null));
            }
        }
        if (wanted.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "this agent is no client: name a node by node_id");
        }
        NodeRow row = NodeRoutes.named(wanted, call.region().feed().state());
        if (row == null) {
            throw new RequestRefused(NOT_FOUND, "Unknown node " + wanted);
        }
        Destination agent = call.region().client(row.node());
        if (agent != null) {
            throw new ServedElsewhere(agent);
        }
        throw new RequestRefused(UNAVAILABLE, "the node has no client that can be reached");
    }

    private static CompletionStage<Written> allocation(Call call) {
        TaskRoutes.Target target = TaskRoutes.target(call);
        return target.runtime().disk().collect(target.id()).thenApply(obstacle -> {
            if (obstacle != Obstacle.NONE) {
                throw refusal(obstacle);
            }
            return new Written(0, null);
        });
    }

    private static RequestRefused refusal(Obstacle obstacle) {
        return switch (obstacle) {
            case NONE, UNKNOWN -> new RequestRefused(NOT_FOUND, "the node has no files of the allocation");
            case RUNNING -> new RequestRefused(CONFLICT, "the allocation has not ended: stop it first");
            case AWAITED ->
                new RequestRefused(
                        CONFLICT, "a replacement has yet to take over the allocation's data: wait, or stop the job");
        };
    }

    /**
     * The client of a replacement has no token. It addresses the agent that has the data, where {@link #mayTake}
     * decides.
     */
    private static boolean isOfThisAgent(Call call, StateView view) {
        AllocationId id = call.region().ids().allocation(call.path("id"));
        return id != null && call.region().access().clientOf(id) != null;
    }

    /**
     * A certificate counts only in its own region, and only while a replacement awaits the data. An agent that is both
     * server and client shows that of a server. Without TLS, which is possible on loopback only, the client of the
     * replacement cannot be told from others.
     */
    private static CompletionStage<Boolean> mayTake(
            Call call, HttpServer.Exchange exchange, ClientDisk disk, AllocationId id) {
        Principal sender = exchange.client();
        if (sender != null) {
            return exchange.certificateRegion().equals(call.region().name())
                    ? disk.isAwaitedBy(id, sender.clientId())
                    : CompletableFuture.completedFuture(false);
        }
        if (call.rights().isManagement()
                || READER.allows(call, call.region().access().view())) {
            return CompletableFuture.completedFuture(true);
        }
        return call.caller().isServer() || !call.regions().isSecured()
                ? disk.isAwaited(id)
                : CompletableFuture.completedFuture(false);
    }

    private void snapshot(Call call, HttpServer.Exchange exchange) {
        AllocationId id = call.region().ids().allocation(call.path("id"));
        NodeClient client = id == null ? null : call.region().access().clientOf(id);
        if (id == null || client == null) {
            throw refusal(Obstacle.UNKNOWN);
        }
        ClientDisk disk = client.runtime().disk();
        CompletionStage<Boolean> isAllowed = mayTake(call, exchange, disk, id);
        if (!snapshots.tryAcquire()) {
            throw new RequestRefused(UNAVAILABLE, "the node sends " + SNAPSHOTS_MAX + " snapshots already: try again");
        }
        Body body = new Body(exchange);
        isAllowed
                .thenCompose(allowed -> {
                    if (!allowed) {
                        throw new RequestRefused(FORBIDDEN, "the data are only for the node of the replacement");
                    }
                    return disk.send(id, () -> new BufferedOutputStream(body, Body.PIECE_BYTES));
                })
                .whenComplete((obstacle, fault) -> {
                    snapshots.release();
                    if (body.stream == null) {
                        exchange.respond(Responses.refusal(fault == null ? refusal(obstacle) : fault));
                    } else if (fault != null) {
                        LOG.log(Level.WARNING, "the data of allocation {0} were not sent: {1}", call.path("id"), fault);
                        body.stream.fail();
                    }
                });
    }

    /** A response that begins with its first byte. Each write waits until the network has taken it. */
    private static final class Body extends OutputStream {
        static final int PIECE_BYTES = 128 << 10;
        private static final long WRITE_MAX_S = 60;

        private final HttpServer.Exchange exchange;
        private HttpServer.@Nullable Stream stream;

        Body(HttpServer.Exchange exchange) {
            this.exchange = exchange;
        }

        private HttpServer.Stream begun() {
            if (stream == null) {
                stream = exchange.stream("application/x-tar");
            }
            return stream;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) throws IOException {
            try {
                begun().send(Content.of(Arrays.copyOfRange(bytes, offset, offset + count)))
                        .toCompletableFuture()
                        .get(WRITE_MAX_S, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the client has ended");
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException("the receiver is gone", e);
            }
        }

        @Override
        public void close() {
            begun().end();
        }
    }
}
