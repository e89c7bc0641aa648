package dev.steppe.load;

import dev.steppe.agent.remote.RefusedByAgent;
import dev.steppe.base.OperatingFault;
import dev.steppe.server.ServerWorld;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Removes marked jobs, nodes and settings from a running region. It removes what the region lists, not what a run
 * remembers, because a request without a response may have taken effect. Owned by one thread.
 */
final class RemoteCleanup {
    /** A node is refused until the planners have stopped the allocations of all jobs on it. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);

    private static final long RETRY_MS = 250;

    private final RemoteRegion region;
    private final RunMark mark;
    private final ServerWorld world;

    private interface Listing<T> {
        List<T> list() throws OperatingFault, InterruptedException;
    }

    private interface Removal<T> {
        void remove(T row) throws OperatingFault, InterruptedException;
    }

    RemoteCleanup(RemoteRegion region, RunMark mark, ServerWorld world) {
        this.region = region;
        this.mark = mark;
        this.world = world;
    }

    /**
     * Stops the jobs of all namespaces, and returns when that is planned. The leader of Nomad 1.11 crashes if a service
     * is purged while a plan for its deployment is on the way.
     */
    void stopJobsOfNomad() throws OperatingFault, InterruptedException {
        if (!region.isNomad()) {
            return;
        }
        OperatingFault fault = removeUntilRefused(region.jobs(mark, "*"), region::stopJob);
        if (fault != null) {
            throw fault;
        }
        removeAll(
                () -> {
                    Thread.sleep(RETRY_MS);
                    return region.pendingEvaluations(mark);
                },
                evaluation -> {});
    }

    /** Returns how many jobs there were. */
    int removeJobs(String namespace) throws OperatingFault, InterruptedException {
        return removeAll(() -> region.jobs(mark, namespace), region::purgeJob);
    }

    /** Returns how many nodes there were; their jobs must have been removed. */
    int removeNodes() throws OperatingFault, InterruptedException {
        return removeAll(() -> region.nodes(mark), region::purgeNode);
    }

    /** Removes namespaces, quotas and pools; their jobs and nodes must have been removed. */
    void removeSettings() throws OperatingFault, InterruptedException {
        for (String kind : List.of("namespace", "quota", "node/pool")) {
            removeAll(() -> region.settings(mark, kind), region.in("")::delete);
        }
    }

    private <T> int removeAll(Listing<T> listing, Removal<T> removal) throws OperatingFault, InterruptedException {
        List<T> rows = listing.list();
        int firstCount = rows.size();
        long progressNs = world.clock().nanoTime();
        while (!rows.isEmpty()) {
            OperatingFault fault = removeUntilRefused(rows, removal);
            if (fault instanceof RefusedByAgent refusal && refusal.isForbidden()) {
                throw refusal;
            }
            if (fault != null) {
                Thread.sleep(RETRY_MS);
            }
            List<T> left = listing.list();
            if (left.size() < rows.size()) {
                progressNs = world.clock().nanoTime();
            } else if (world.clock().nanoTime() - progressNs > TIMEOUT_NS) {
                throw fault == null ? new OperatingFault(left.get(0) + " returns after each removal") : fault;
            }
            rows = left;
        }
        return firstCount;
    }

    /** Returns the first fault, after which the remaining rows are skipped; null if there was none. */
    private <T> @Nullable OperatingFault removeUntilRefused(List<T> rows, Removal<T> removal)
            throws InterruptedException {
        AtomicReference<@Nullable OperatingFault> first = new AtomicReference<>();
        ApiConnections connections = new ApiConnections();
        try {
            CompletableFuture.allOf(rows.stream()
                            .map(row -> connections
                                    .send(() -> {
                                        if (first.get() == null) {
                                            removal.remove(row);
                                        }
                                    })
                                    .thenAccept(fault -> first.compareAndSet(null, fault)))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } finally {
            connections.close();
        }
        return first.get();
    }
}
