package dev.steppe.server;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.StateChange;
import dev.steppe.runtime.Delays;
import dev.steppe.state.StateView;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The calls of workers that wait for work, at most one for each node. A view is compared only with the calls of the
 * nodes that it has changed, and with the calls that await a predecessor. Follows the changes from its first use on.
 * Thread-safe.
 */
final class WorkerWaits {
    private final RegionServer server;
    private final ChangeFeed changes;
    private final Map<String, Wait> byNode = new ConcurrentHashMap<>();
    private final Set<Wait> awaitingPredecessors = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isFollowing = new AtomicBoolean();
    private volatile boolean isClosed;

    private final class Wait {
        private final SessionRequest request;
        private final Executor completions;
        private final CompletableFuture<Optional<WorkerDifference>> news = new CompletableFuture<>();
        private final AtomicBoolean isOver = new AtomicBoolean();

        Wait(SessionRequest request, Executor completions) {
            this.completions = completions;
            this.request = request;
        }

        void check(StateView view) {
            check(new WorkerDifference(request, view));
        }

        void check(WorkerDifference difference) {
            if (difference.awaitsPredecessor() && awaitingPredecessors.add(this)) {
                check(changes.newest(server.view())); // A view in between was not checked for this call.
            }
            if (!difference.isIdle() || isOver.get()) {
                end(Optional.of(difference));
            }
        }

        void endWithoutNews() {
            end(Optional.empty());
        }

        private void end(Optional<WorkerDifference> found) {
            awaitingPredecessors.remove(this);
            if (isOver.compareAndSet(false, true)) {
                byNode.remove(request.nodeId(), this);
                completions.execute(() -> news.complete(found));
            }
        }
    }

    WorkerWaits(RegionServer server, ChangeFeed changes) {
        this.server = server;
        this.changes = changes;
    }

    /**
     * Completes with a difference when the worker has something to learn. Completes empty after {@code waitMs}, when
     * another call of its node begins to wait, or when the engine ends.
     */
    CompletableFuture<Optional<WorkerDifference>> await(WorkerDifference latest, long waitMs, Executor completions) {
        SessionRequest request = latest.request();
        if (isFollowing.compareAndSet(false, true)) {
            changes.follow(server.view().index(), this::onChange, () -> !byNode.isEmpty());
        }
        Wait wait = new Wait(request, completions);
        Wait earlier = byNode.put(request.nodeId(), wait);
        if (earlier != null) {
            earlier.endWithoutNews();
        }
        Future<?> timer = Delays.schedule(waitMs, wait::endWithoutNews);
        wait.check(latest.at(changes.newest(server.view())));
        if (isClosed || !server.isRunning()) {
            wait.endWithoutNews();
        }
        return wait.news.whenComplete((news, fault) -> timer.cancel(false));
    }

    /** Ends all waits, also later ones. */
    void close() {
        isClosed = true;
        byNode.values().forEach(Wait::endWithoutNews);
    }

    private void onChange(StateChange change) {
        if (byNode.isEmpty()) {
            return;
        }
        Set<String> nodeIds = new TreeSet<>(((StateChangeOf) change).touchedNodesAmong(byNode.keySet()));
        awaitingPredecessors.forEach(wait -> nodeIds.add(wait.request.nodeId()));
        for (String nodeId : nodeIds) {
            Wait wait = byNode.get(nodeId);
            if (wait != null) {
                wait.check(changes.newest(server.view()));
            }
        }
    }
}
