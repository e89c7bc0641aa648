package dev.steppe.client;

import dev.steppe.client.disk.DiskUsage;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.Reclaim;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.gateway.AwaitedDisk;
import dev.steppe.gateway.GatewayMessage.Disks;
import dev.steppe.model.placement.AllocationId;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the files of ended allocations are deleted, the oldest first: when the disk is too full, when a new
 * allocation lacks room, when there are too many, when the servers have collected them, and on request. Never deletes
 * what a replacement awaits. Owned by the client's thread, on which its futures complete.
 */
final class AllocationCollector {
    private static final System.Logger LOG = System.getLogger(AllocationCollector.class.getName());
    /** Allocations may end by the hundred in a second; they are counted and the disk is measured once for them. */
    private static final long MEASURE_MIN_MS = 1_000;

    private final ClientParts parts;
    private final DiskConfig config;
    private final AllocationDirectories directories;
    private final Function<AllocationId, CompletableFuture<Void>> deletion;
    private final Map<AllocationId, Ended> ended = new TreeMap<>();
    /** The allocations in {@code ended} that no replacement awaits. */
    private final NavigableSet<Ended> deletable =
            new TreeSet<>(Comparator.comparingLong(Ended::finishedAtMs).thenComparing(Ended::id));
    /** Directories without a record. Their allocations may come again, so only the servers can give them up. */
    private final Set<AllocationId> strays = new TreeSet<>();

    private final List<RoomRequest> roomRequests = new ArrayList<>();
    /** Drivers that are giving back disk, each with the reason for which it does so again afterwards. */
    private final Map<String, Reclaim> reclaiming = new TreeMap<>();

    private boolean isRelieving;
    private boolean isPaused;
    private boolean isReliefDue;
    /** The index of the servers' latest forced collection; -1 before their first response. */
    private long forcedIndex = -1;

    /**
     * An allocation whose end the servers know.
     *
     * @param finishedAtMs wall clock
     * @param releasedMs by the loop's clock
     */
    private record Ended(AllocationId id, long finishedAtMs, long releasedMs) {}

    private record RoomRequest(long bytes, CompletableFuture<Void> done) {}

    /** @param next the allocation to delete; null if there is no need, or none would help */
    private record Verdict(
            boolean isPressed, long freeBytes, @Nullable AllocationId next) {}

    /** {@code deletion} forgets an allocation at once, and completes when its files are gone. */
    AllocationCollector(
            ClientParts parts,
            AllocationDirectories directories,
            Function<AllocationId, CompletableFuture<Void>> deletion) {
        this.parts = parts;
        this.directories = directories;
        this.deletion = deletion;
        config = parts.config().settings().disk();
    }

    /** Begins the routine collections. */
    void start(List<AllocationId> withoutRecord) {
        strays.addAll(withoutRecord);
        collectLater();
    }

    private void collectLater() {
        parts.loop().after(config.intervalMs(), () -> {
            if (!ended.isEmpty() || !strays.isEmpty()) {
                var _ = compare();
            }
            reclaim(Reclaim.ROUTINE);
            relieve();
            collectLater();
        });
    }

    /**
     * The servers know that an allocation has ended.
     *
     * @param mayBeAwaited whether its group keeps its data; it then stays until the servers say otherwise
     */
    void release(AllocationId id, long finishedAtMs, boolean mayBeAwaited) {
        Ended allocation = new Ended(id, finishedAtMs, parts.loop().nowMs());
        if (ended.putIfAbsent(id, allocation) == null && !mayBeAwaited) {
            deletable.add(allocation);
        }
        if (isPaused) {
            isReliefDue = true;
        } else {
            relieveAndPause();
        }
    }

    boolean isReleased(AllocationId id) {
        return ended.containsKey(id);
    }

    /** The allocation runs here again, or was deleted. */
    void remove(AllocationId id) {
        strays.remove(id);
        Ended allocation = ended.remove(id);
        if (allocation != null) {
            deletable.remove(allocation);
        }
    }

    private void trim() {
        while (deletable.size() > config.endedMax()) {
            var _ = delete(deletable.first().id());
        }
    }

    private CompletableFuture<Void> delete(AllocationId id) {
        remove(id);
        return deletion.apply(id);
    }

    /** Queries the servers for what they have collected and what is awaited. Completes also if none answers. */
    CompletableFuture<Void> compare() {
        List<AllocationId> requested = new ArrayList<>(ended.keySet());
        requested.addAll(strays);
        CompletableFuture<Void> done = new CompletableFuture<>();
        parts.servers()
                .disks()
                .disks(requested)
                .whenComplete((disks, fault) -> parts.loop().execute(() -> {
                    if (disks != null) {
                        onDisks(requested, disks);
                    }
                    done.complete(null);
                }));
        return done;
    }

    private void onDisks(List<AllocationId> requested, Disks disks) {
        requested.stream().filter(ended::containsKey).map(ended::get).forEach(deletable::add);
        disks.awaited().stream()
                .map(AwaitedDisk::id)
                .filter(ended::containsKey)
                .map(ended::get)
                .forEach(deletable::remove);
        for (AllocationId id : disks.collectedIds()) {
            if (ended.containsKey(id) || strays.contains(id)) {
                var _ = delete(id);
            }
        }
        trim();
        if (forcedIndex >= 0 && disks.forcedIndex() > forcedIndex) {
            reclaim(Reclaim.REQUESTED);
        }
        forcedIndex = Math.max(forcedIndex, disks.forcedIndex());
    }

    /** Deletes every ended allocation that is not awaited, and lets the drivers give back what they can. */
    CompletableFuture<Void> collectAll() {
        return refresh()
                .thenCompose(refreshed -> CompletableFuture.allOf(List.copyOf(deletable).stream()
                        .map(allocation -> delete(allocation.id()))
                        .toArray(CompletableFuture<?>[]::new)))
                .thenRun(() -> reclaim(Reclaim.REQUESTED));
    }

    /** Deletes one allocation; false if the servers do not know its end yet, or it is awaited. */
    CompletableFuture<Boolean> collect(AllocationId id) {
        return refresh()
                .thenCompose(refreshed -> ended.containsKey(id) && deletable.contains(ended.get(id))
                        ? delete(id).thenApply(deleted -> true)
                        : CompletableFuture.completedFuture(false));
    }

    /** Learns whether the allocations that were awaited still are. */
    private CompletableFuture<Void> refresh() {
        return deletable.size() == ended.size() ? CompletableFuture.completedFuture(null) : compare();
    }

    /** Completes when {@code bytes} are free, or nothing is left to delete; at once if they are. */
    CompletableFuture<Void> makeRoom(long bytes) {
        if (directories.freeBytes() >= bytes) {
            return CompletableFuture.completedFuture(null);
        } else if (ended.isEmpty() && directories.isIdle()) {
            reclaim(Reclaim.PRESSURE);
            return CompletableFuture.completedFuture(null);
        }
        RoomRequest request = new RoomRequest(bytes, new CompletableFuture<>());
        CompletableFuture<Void> _ = refresh().thenRun(() -> {
            roomRequests.add(request);
            relieve();
        });
        return request.done;
    }

    private void relieveAndPause() {
        isPaused = true;
        isReliefDue = false;
        trim();
        relieve();
        parts.loop().after(MEASURE_MIN_MS, () -> {
            isPaused = false;
            if (isReliefDue) {
                relieveAndPause();
            }
        });
    }

    /** Measures the disk and deletes an allocation, again and again, until it has room enough. */
    private void relieve() {
        if (isRelieving) {
            isReliefDue = true;
            return;
        }
        isRelieving = true;
        CompletableFuture<Void> _ = directories.whenIdle().thenRun(this::measure);
    }

    private void measure() {
        List<RoomRequest> requests = List.copyOf(roomRequests);
        long neededBytes = requests.stream().mapToLong(RoomRequest::bytes).sum();
        List<Ended> candidates = List.copyOf(deletable);
        long nowMs = parts.loop().nowMs();
        Verdict none = new Verdict(false, Long.MAX_VALUE, null);
        parts.transfer(() -> judge(candidates, neededBytes, nowMs), none, (found, fault) -> {
            Verdict verdict = found == null ? none : found;
            AllocationId next = verdict.next;
            if (next == null || verdict.freeBytes >= neededBytes) {
                roomRequests.removeAll(requests);
                requests.forEach(request -> request.done.complete(null));
            }
            if (next != null && ended.containsKey(next) && deletable.contains(ended.get(next))) {
                LOG.log(Level.INFO, "the disk is short of room: allocation {0} is deleted", parts.publicId(next));
                var _ = delete(next);
            } else if (verdict.isPressed) {
                reclaim(Reclaim.PRESSURE);
            }
            isRelieving = false;
            if (next != null || !roomRequests.isEmpty()) {
                relieve();
            }
        });
    }

    /**
     * On a disk that others have filled, every allocation would vanish as it ends. So one that frees next to nothing
     * stays for an interval, in which its output can be read. Any thread.
     */
    private Verdict judge(List<Ended> candidates, long neededBytes, long nowMs) throws InterruptedException {
        DiskUsage usage = DiskUsage.of(directories.root());
        boolean isPressed = usage.freeBytes() < neededBytes
                || usage.bytesPercent() > config.bytesMaxPercent()
                || usage.inodesPercent() > config.inodesMaxPercent();
        for (Ended candidate : isPressed ? candidates : List.<Ended>of()) {
            if (nowMs - candidate.releasedMs >= config.intervalMs()
                    || !DiskUsage.isSmall(directories.of(candidate.id).root())
                    || DiskUsage.isFull(directories.root())) {
                return new Verdict(true, usage.freeBytes(), candidate.id);
            }
        }
        return new Verdict(isPressed, usage.freeBytes(), null);
    }

    private void reclaim(Reclaim reason) {
        parts.machine().drivers().values().forEach(driver -> reclaim(driver, reason));
    }

    private void reclaim(TaskDriver driver, Reclaim reason) {
        Reclaim queued = reclaiming.putIfAbsent(driver.name(), Reclaim.ROUTINE);
        if (queued != null) {
            reclaiming.put(driver.name(), reason.compareTo(queued) > 0 ? reason : queued);
            return;
        }
        parts.machine().transfers().execute(() -> {
            try {
                driver.reclaim(reason);
            } catch (DriverFault e) {
                LOG.log(Level.WARNING, "the driver {0} gives back no disk: {1}", driver.name(), e.getMessage());
            } finally {
                parts.loop().execute(() -> {
                    Reclaim again = reclaiming.remove(driver.name());
                    if (again != null && again != Reclaim.ROUTINE) {
                        reclaim(driver, again);
                    }
                });
            }
        });
    }
}
