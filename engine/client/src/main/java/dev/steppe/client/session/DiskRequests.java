package dev.steppe.client.session;

import dev.steppe.client.disk.DiskPeers;
import dev.steppe.client.link.ServerRequests;
import dev.steppe.download.ResponseStream;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Disks;
import dev.steppe.gateway.GatewayMessage.Predecessors;
import dev.steppe.gateway.Predecessor;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Sends a client's questions about disks to its servers, and to other clients. Any thread. */
public final class DiskRequests implements DiskPeers {
    private static final System.Logger LOG = System.getLogger(DiskRequests.class.getName());

    private final ServerRequests servers;
    private final Supplier<String> nodeId;
    private volatile Snapshots snapshots = DiskPeers.NONE::snapshot;

    /** Reaches the clients of other nodes. */
    public interface Snapshots {
        /** See {@link DiskPeers#snapshot}. */
        ResponseStream open(Predecessor source) throws IOException;
    }

    DiskRequests(ServerRequests servers, Supplier<String> nodeId) {
        this.servers = servers;
        this.nodeId = nodeId;
    }

    /** The agent's API is there, whose connections reach other agents. */
    public void connect(Snapshots newSnapshots) {
        snapshots = newSnapshots;
    }

    @Override
    public CompletionStage<Disks> disks(List<AllocationId> ended) {
        return request(requestId -> new GatewayMessage.ReadDisks(requestId, nodeId.get(), ended))
                .thenCompose(response -> response instanceof Disks disks
                        ? CompletableFuture.completedFuture(disks)
                        : DiskPeers.NONE.disks(ended));
    }

    @Override
    public CompletionStage<List<Predecessor>> predecessors(AllocationId id) {
        return request(requestId -> new GatewayMessage.ReadPredecessors(requestId, id))
                .thenApply(response -> {
                    if (response instanceof Predecessors found) {
                        return found.predecessors();
                    }
                    LOG.log(
                            Level.WARNING,
                            "a sticky disk starts empty: {0}",
                            ((GatewayMessage.Refused) response).sentence());
                    return List.of();
                });
    }

    @Override
    public ResponseStream snapshot(Predecessor source) throws IOException {
        return snapshots.open(source);
    }

    /** The response, which is a refusal if the servers are of an older build. Fails if there was none. */
    private CompletionStage<Answer> request(LongFunction<Ask> request) {
        CompletableFuture<Answer> answered = new CompletableFuture<>();
        boolean isPosted = servers.post(() -> servers.request(request, response -> {
            if (response instanceof Disks
                    || response instanceof Predecessors
                    || response instanceof GatewayMessage.Refused) {
                answered.complete(response);
            } else {
                answered.completeExceptionally(new IOException("no server has answered"));
            }
        }));
        if (!isPosted) {
            answered.completeExceptionally(new IOException("too many requests to the servers are waiting"));
        }
        return answered;
    }
}
