package dev.steppe.client;

import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds back new allocations until there is room for their ephemeral disk, and until they have their predecessor's
 * data. Owned by the client's thread.
 */
final class DiskPreparations {
    private static final long MIB = 1 << 20;

    private final ClientParts parts;
    private final AllocationDirectories directories;
    private final AllocationCollector collector;
    private final Function<AllocationId, @Nullable AllocationRunner> runners;
    private final Runnable prepared;
    private final Map<AllocationId, Preparation> open = new TreeMap<>();

    /** @param handover null for a group that keeps no data */
    private record Preparation(
            CompletableFuture<Void> done, @Nullable DiskHandover handover) {}

    /** {@code prepared} is called when an allocation that was held back may begin. */
    DiskPreparations(
            ClientParts parts,
            AllocationDirectories directories,
            AllocationCollector collector,
            Function<AllocationId, @Nullable AllocationRunner> runners,
            Runnable prepared) {
        this.parts = parts;
        this.directories = directories;
        this.collector = collector;
        this.runners = runners;
        this.prepared = prepared;
    }

    /** Whether an allocation may begin. The first call begins to prepare its disk. */
    boolean isReady(AllocationRunner runner) {
        AllocationId id = runner.allocation().id();
        if (!isNew(runner)) {
            return true;
        }
        Preparation preparation = open.get(id);
        if (preparation == null) {
            preparation = prepare(runner);
            open.put(id, preparation);
        }
        return preparation.done.isDone();
    }

    /** Whether the allocation waits for the data of its predecessor, or for room for them. */
    boolean isMigrating(AllocationId id) {
        Preparation preparation = open.get(id);
        return preparation != null && preparation.handover != null && !preparation.done.isDone();
    }

    /** False for one that an earlier client has begun or stopped. */
    private static boolean isNew(AllocationRunner runner) {
        AllocationProgress progress = runner.progress();
        return !progress.isStopping()
                && runner.allocation().group().tasks().stream()
                        .flatMap(task -> runner.task(task.name()).stream())
                        .noneMatch(task -> task.isDead() || task.hasBegun());
    }

    private Preparation prepare(AllocationRunner runner) {
        AssignedAllocation allocation = runner.allocation();
        DiskHandover handover = allocation.keepsData() ? new DiskHandover(parts, runner, directories, runners) : null;
        CompletableFuture<Void> room = collector.makeRoom(allocation.group().diskMb() * MIB);
        CompletableFuture<Void> done = handover == null ? room : room.thenCompose(made -> handover.start());
        if (!done.isDone()) {
            CompletableFuture<Void> _ = done.thenRun(() -> parts.loop().execute(prepared));
        }
        return new Preparation(done, handover);
    }

    /** An allocation has ended: it needs no disk and no secrets any more, and may be the predecessor of another one. */
    void onEnded(AllocationRunner ended) {
        parts.offloadToHost(directories.of(ended.allocation().id())::discardSecrets);
        Preparation own = open.remove(ended.allocation().id());
        if (own != null && own.handover != null) {
            own.handover.cancel();
        }
        for (Preparation other : List.copyOf(open.values())) {
            if (other.handover != null) {
                other.handover.onEnded(ended);
            }
        }
    }
}
