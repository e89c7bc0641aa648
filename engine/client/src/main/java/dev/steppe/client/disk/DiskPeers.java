package dev.steppe.client.disk;

import dev.steppe.download.ResponseStream;
import dev.steppe.gateway.GatewayMessage.Disks;
import dev.steppe.gateway.Predecessor;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What a client asks servers and other clients about the files of ended allocations. A stage fails if no server
 * answers. The defaults are for a client without servers. Any thread.
 */
public interface DiskPeers {
    /** Nothing is collected or awaited, and nothing has a predecessor. */
    DiskPeers NONE = new DiskPeers() {};

    /** Which of these ended allocations the servers have collected, and which a replacement awaits. */
    default CompletionStage<Disks> disks(List<AllocationId> ended) {
        return CompletableFuture.completedFuture(new Disks(0, List.of(), List.of(), 0));
    }

    /** The allocations that may have the data of {@code id}, the nearest first. */
    default CompletionStage<List<Predecessor>> predecessors(AllocationId id) {
        return CompletableFuture.completedFuture(List.of());
    }

    /** Requests the data of an allocation, as a tar, from the client of its node. Blocks. */
    default ResponseStream snapshot(Predecessor source) throws IOException {
        throw new IOException("this client reaches no other");
    }
}
