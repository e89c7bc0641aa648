package dev.steppe.client;

import dev.steppe.client.disk.DiskSnapshot;
import dev.steppe.client.machine.OpenCalls;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** What servers and operators want of the files of a client's ended allocations. Any thread. */
public final class ClientDisk {
    private final ClientParts parts;
    private final AllocationTable allocations;
    private final OpenCalls calls;

    /** What stands in the way of a request. */
    public enum Obstacle {
        NONE,
        /** The node has no files of the allocation. */
        UNKNOWN,
        /** It has not ended, or the servers do not know that yet. */
        RUNNING,
        /** A replacement has yet to take over its data. */
        AWAITED
    }

    ClientDisk(ClientParts parts, AllocationTable allocations, OpenCalls calls) {
        this.parts = parts;
        this.allocations = allocations;
        this.calls = calls;
    }

    /** The servers know that an allocation has ended: it may be deleted when its room is needed. */
    public void release(AllocationId id) {
        parts.loop().execute(() -> allocations.release(id));
    }

    /** The servers may have collected allocations; queries the servers, and deletes those allocations. */
    public void compare() {
        CompletionStage<Void> _ = onLoop(allocations.collector()::compare);
    }

    /** Deletes every ended allocation that no replacement awaits; completes when the files are gone. */
    public CompletionStage<Void> collectAll() {
        return onLoop(allocations.collector()::collectAll);
    }

    /** Deletes one ended allocation; completes when its files are gone. */
    public CompletionStage<Obstacle> collect(AllocationId id) {
        return onLoop(() -> {
            Obstacle obstacle = obstacle(id);
            if (obstacle != Obstacle.NONE || !allocations.collector().isReleased(id)) {
                return CompletableFuture.completedFuture(obstacle == Obstacle.NONE ? Obstacle.RUNNING : obstacle);
            }
            return allocations.collector().collect(id).thenApply(isGone -> isGone ? Obstacle.NONE : Obstacle.AWAITED);
        });
    }

    private Obstacle obstacle(AllocationId id) {
        AllocationRunner runner = allocations.find(id);
        return runner == null ? Obstacle.UNKNOWN : runner.isDead() ? Obstacle.NONE : Obstacle.RUNNING;
    }

    /** Whether the servers have placed the replacement of {@code id} on the node of the client with this number. */
    public CompletionStage<Boolean> isAwaitedBy(AllocationId id, long clientId) {
        return parts.servers()
                .disks()
                .disks(List.of(id))
                .thenApply(disks ->
                        disks.awaited().stream().anyMatch(disk -> disk.client().equals(Long.toString(clientId))));
    }

    /** The same for a replacement on any node. */
    public CompletionStage<Boolean> isAwaited(AllocationId id) {
        return parts.servers()
                .disks()
                .disks(List.of(id))
                .thenApply(disks -> !disks.awaited().isEmpty());
    }

    /**
     * Writes the data of an ended allocation as a tar, on a thread that nothing else waits for.
     *
     * @param out is called only if there are data, and is closed only if all were written
     */
    public CompletionStage<Obstacle> send(AllocationId id, Supplier<OutputStream> out) {
        return onLoop(() -> {
            AllocationRunner runner = allocations.find(id);
            if (runner == null || !runner.isDead()) {
                return CompletableFuture.completedFuture(obstacle(id));
            }
            DiskSnapshot snapshot = new DiskSnapshot(
                    allocations.directories().of(id), runner.allocation().group());
            CompletableFuture<Obstacle> sent = new CompletableFuture<>();
            parts.transfer(() -> send(snapshot, out), Obstacle.UNKNOWN, (obstacle, fault) -> {
                if (fault == null) {
                    sent.complete(obstacle);
                } else {
                    sent.completeExceptionally(fault);
                }
            });
            return sent;
        });
    }

    private static Obstacle send(DiskSnapshot snapshot, Supplier<OutputStream> out) throws IOException {
        if (!snapshot.exists()) {
            return Obstacle.UNKNOWN;
        }
        OutputStream opened = out.get();
        snapshot.writeTo(opened);
        opened.close();
        return Obstacle.NONE;
    }

    private <T> CompletionStage<T> onLoop(Supplier<CompletionStage<T>> action) {
        return calls.track(CompletableFuture.completedFuture(action).thenComposeAsync(Supplier::get, parts.loop()));
    }
}
