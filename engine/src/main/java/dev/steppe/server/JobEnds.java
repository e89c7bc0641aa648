package dev.steppe.server;

import dev.steppe.api.StateChange;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Progress;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of those who wait for the end of a job. Follows the changes from its first use on. Thread-safe.
 */
final class JobEnds {
    private final RegionServer server;
    private final OpenRequests requests;
    private final ChangeFeed changes;
    private final Map<JobKey, List<Waiting>> waiting = new HashMap<>(); // guarded by this; the order has no effect
    private boolean isFollowing; // the same

    /** Views before {@code sinceIndex} may lack the job, or show the end of its earlier run. */
    private record Waiting(long requestId, long sinceIndex, CompletableFuture<End> future) {}

    /** The end of a run, and the view that has shown it; {@code progress} is null if the view does not know the job. */
    record End(@Nullable Progress progress, StateView view) {}

    JobEnds(RegionServer server, OpenRequests requests, ChangeFeed changes) {
        this.server = server;
        this.requests = requests;
        this.changes = changes;
    }

    /** {@code current} has all that was committed before the call. */
    CompletableFuture<End> of(JobKey job, StateView current) {
        CompletableFuture<End> future = new CompletableFuture<>();
        long requestId = requests.open(reason ->
                requests.callbacks().executeEnd(() -> future.completeExceptionally(new CancellationException(reason))));
        synchronized (this) {
            waiting.computeIfAbsent(job, unused -> new ArrayList<>())
                    .add(new Waiting(requestId, current.index(), future));
            if (!isFollowing) {
                isFollowing = true;
                changes.subscribe(
                        current.index(), this::onChange, Runnable::run, CompletableFuture.completedFuture(current));
            }
        }
        check(job, changes.newest(server.view()));
        if (!server.isRunning()) {
            requests.end(requestId, LeaderClient.CLOSED);
        }
        return future;
    }

    private void onChange(StateChange change) {
        StateChangeOf own = (StateChangeOf) change;
        List<JobKey> jobs;
        synchronized (this) {
            jobs = waiting.isEmpty() ? List.of() : own.touchedAmong(waiting.keySet());
        }
        jobs.forEach(job -> check(job, ((EngineViewOf) own.view()).state()));
    }

    private void check(JobKey key, StateView view) {
        Progress progress = RunOutcomes.last(view, key);
        if (progress == null && view.job(key) != null) {
            return;
        }
        for (Waiting over : take(key, view.index())) {
            requests.close(over.requestId());
            requests.callbacks().executeEnd(() -> over.future().complete(new End(progress, view)));
        }
    }

    private synchronized List<Waiting> take(JobKey key, long index) {
        Predicate<Waiting> isOver = each -> each.sinceIndex() <= index;
        List<Waiting> over =
                waiting.getOrDefault(key, List.of()).stream().filter(isOver).toList();
        waiting.computeIfPresent(key, (unused, all) -> all.removeIf(isOver) && all.isEmpty() ? null : all);
        return over;
    }
}
