package dev.steppe.server;

import dev.steppe.api.StateChange;
import dev.steppe.backlog.Backlog;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Progress;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures that wait for the end of a job. Follows the changes from its first use on. Thread-safe.
 *
 * <p>The entry that ends a run writes a row of {@link RunOutcomes}, so a job is read only when that row changes. A job
 * that gets no such row, such as a service, is read whenever any of its rows changes.
 */
final class JobEnds {
    private final RegionServer server;
    private final OpenRequests requests;
    private final ChangeFeed changes;
    private final Map<JobKey, List<Waiting>> waiting = new HashMap<>(); // guarded by this; the order has no effect
    /** The keys of {@link #waiting} whose end is not stored. Guarded by this; the order has no effect. */
    private final Set<JobKey> withoutOutcome = new HashSet<>();

    private boolean isFollowing; // guarded by this
    /** Whether any future waits, so that the apply agent needs no lock. Written under this. */
    private volatile boolean isAnyWaiting;

    /** Views before {@code sinceIndex} may lack the job, or show the end of its earlier run. */
    private record Waiting(long sinceIndex, CompletableFuture<End> future) {}

    /** The end of a run, and the view that has shown it; {@code progress} is null if the view does not know the job. */
    record End(@Nullable Progress progress, StateView view) {}

    JobEnds(RegionServer server, OpenRequests requests, ChangeFeed changes) {
        this.server = server;
        this.requests = requests;
        this.changes = changes;
        long _ = requests.open(this::cancelAll);
    }

    /** The future of the job's end. {@code current} has all that was committed before the call. */
    CompletableFuture<End> of(JobKey job, StateView current) {
        CompletableFuture<End> future = new CompletableFuture<>();
        synchronized (this) {
            waiting.computeIfAbsent(job, _ -> new ArrayList<>(1)).add(new Waiting(current.index(), future));
            isAnyWaiting = true;
            if (!isFollowing) {
                isFollowing = true;
                changes.follow(current.index(), this::onChange, () -> isAnyWaiting);
            }
        }
        check(job, changes.newest(server.view()));
        if (!server.isRunning()) {
            String fault = server.fault();
            cancelAll(fault == null ? LeaderClient.CLOSED : OpenRequests.afterFault(fault));
        }
        return future;
    }

    private void cancelAll(String reason) {
        List<Waiting> all = new ArrayList<>();
        synchronized (this) {
            waiting.values().forEach(all::addAll);
            waiting.clear();
            withoutOutcome.clear();
        }
        for (Waiting open : all) {
            requests.callbacks()
                    .executeEnd(() -> open.future().completeExceptionally(new CancellationException(reason)));
        }
    }

    private void onChange(StateChange change) {
        StateChangeOf own = (StateChangeOf) change;
        List<JobKey> stored;
        List<JobKey> derived;
        synchronized (this) {
            stored = waiting.isEmpty() ? List.of() : own.touchedAmong(waiting.keySet(), RunOutcomes.TABLE);
            derived = withoutOutcome.isEmpty() ? List.of() : own.touchedAmong(withoutOutcome);
        }
        StateView view = ((EngineViewOf) own.view()).state();
        stored.forEach(job -> check(job, view));
        derived.forEach(job -> check(job, view));
    }

    private void check(JobKey key, StateView view) {
        JobVersion job = view.job(key);
        Progress progress = RunOutcomes.last(view, key, job);
        if (progress == null && job != null) {
            boolean getsOutcome = view.follows(ApplyRule.RUNS_HAVE_OUTCOMES) && RunOutcomes.isFor(job);
            if (!getsOutcome && followAllRows(key)) {
                check(key, changes.newest(server.view())); // A view in between was not checked for this job.
            }
            return;
        } else if (progress == null && Backlog.hasTask(view, key)) {
            return;
        }
        for (Waiting over : take(key, view.index())) {
            requests.callbacks().executeEnd(() -> over.future().complete(new End(progress, view)));
        }
    }

    /** Follows all rows of the job from now on; returns whether only its outcome was followed so far. */
    private synchronized boolean followAllRows(JobKey key) {
        return waiting.containsKey(key) && withoutOutcome.add(key);
    }

    private synchronized List<Waiting> take(JobKey key, long index) {
        List<Waiting> over = Objects.requireNonNullElse(waiting.remove(key), List.of());
        for (int i = 0; i < over.size(); ) {
            if (over.get(i).sinceIndex() > index) {
                waiting.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(over.remove(i));
            } else {
                i++;
            }
        }
        if (!withoutOutcome.isEmpty() && !waiting.containsKey(key)) {
            withoutOutcome.remove(key);
        }
        isAnyWaiting = !waiting.isEmpty();
        return over;
    }
}
