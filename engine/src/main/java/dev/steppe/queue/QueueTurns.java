package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QueueSettings;
import dev.steppe.model.job.Job;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whose turn it is, by priority, share and position, while a report assumes that allocations begin and end. A share is
 * measured on the job's node pool. Owned by a {@link QueueReport}.
 */
final class QueueTurns {
    private final StateView view;
    private final @Nullable Shares shares;
    private final @Nullable PastUse pastUse;
    private final Map<String, Shares.Arena> arenas = new HashMap<>(); // by pool; look-up only
    private final Map<List<String>, Tenant> tenants = new HashMap<>(); // by pool and namespace; look-up only
    private long nowMs;

    /** A namespace in a pool. */
    private static final class Tenant {
        private NodeAmounts assumed = NodeAmounts.NONE;
    }

    /** The jobs of one tenant that have not been visited, and its share when it last had a turn. */
    private record Line<T>(ArrayDeque<T> jobs, QueuePosition first, long share) {}

    /** Reads every live allocation if a namespace has a weight. */
    QueueTurns(QueueSettings settings, StateView view, long nowMs) {
        this.view = view;
        pastUse = PastUse.storedIn(view, settings);
        if (pastUse != null) {
            pastUse.read(view);
        }
        shares = settings.weights().isEmpty() ? null : new Shares(settings.weights(), pastUse, view);
        at(nowMs);
    }

    boolean hasShares() {
        return shares != null;
    }

    /** Answers for this log time from now on. */
    void at(long newNowMs) {
        nowMs = newNowMs;
        if (shares != null) {
            shares.at(nowMs);
        }
    }

    /** The namespace has {@code amounts} more of the pool from now on; they may be negative. */
    void assume(String namespace, String pool, NodeAmounts amounts) {
        if (shares == null) {
            return;
        }
        for (String each : pool.equals(Job.ALL_POOL) ? List.of(pool) : List.of(pool, Job.ALL_POOL)) {
            Tenant tenant = tenantOf(each, namespace);
            tenant.assumed = tenant.assumed.plus(amounts);
        }
        if (pastUse != null) {
            pastUse.assume(namespace, pool, amounts, nowMs);
        }
    }

    /** The share of the namespace in the pool if it also had {@code more}; 0 if no namespace has a weight. */
    long shareOf(String pool, String namespace, NodeAmounts more) {
        if (shares == null) {
            return 0;
        }
        return arenaOf(pool).share(namespace, tenantOf(pool, namespace).assumed.plus(more));
    }

    /** Whether the namespace uses nothing of the pool. Only with weights. */
    boolean isIdle(String pool, String namespace) {
        return arenaOf(pool).isIdle(namespace, tenantOf(pool, namespace).assumed);
    }

    private Shares.Arena arenaOf(String pool) {
        return arenas.computeIfAbsent(
                pool,
                _ -> Objects.requireNonNull(shares)
                        .arenaOf(() -> ordinal -> pool.equals(Job.ALL_POOL)
                                || pool.equals(view.nodeAt(ordinal).node().nodePool())));
    }

    /**
     * Sorts the jobs by position, and visits each when its turn comes.
     *
     * @param visit may {@link #assume} allocations of the job, and returns whether the job wants another turn
     */
    <T> void serve(List<T> jobs, Function<T, QueueEntry> entryOf, Predicate<T> visit) {
        serve(jobs, entryOf, job -> NodeAmounts.NONE, visit);
    }

    /** The same if, for the turn of a job, its namespace also had {@code moreOf} that job. */
    <T> void serve(List<T> jobs, Function<T, QueueEntry> entryOf, Function<T, NodeAmounts> moreOf, Predicate<T> visit) {
        jobs.sort(Comparator.comparing(job -> entryOf.apply(job).positionAt(nowMs)));
        Map<List<String>, ArrayDeque<T>> byTenant = new LinkedHashMap<>();
        for (T job : jobs) {
            QueueEntry entry = entryOf.apply(job);
            List<String> key = shares == null
                    ? List.of()
                    : List.of(entry.pool(), entry.key().namespace());
            byTenant.computeIfAbsent(key, _ -> new ArrayDeque<>()).add(job);
        }
        Function<ArrayDeque<T>, Line<T>> lineOf = waiting -> {
            QueueEntry first = entryOf.apply(waiting.getFirst());
            long share = shareOf(first.pool(), first.key().namespace(), moreOf.apply(waiting.getFirst()));
            return new Line<>(waiting, first.positionAt(nowMs), share);
        };
        PriorityQueue<Line<T>> lines = new PriorityQueue<>(
                Comparator.comparingInt((Line<T> line) -> -line.first().priority())
                        .thenComparingLong(Line::share)
                        .thenComparing(Line::first));
        byTenant.values().forEach(waiting -> lines.add(lineOf.apply(waiting)));
        while (!lines.isEmpty()) {
            ArrayDeque<T> waiting = lines.poll().jobs();
            do {
                if (!visit.test(waiting.getFirst())) {
                    waiting.removeFirst();
                }
            } while (lines.isEmpty() && !waiting.isEmpty());
            if (!waiting.isEmpty()) {
                lines.add(lineOf.apply(waiting));
            }
        }
    }

    private Tenant tenantOf(String pool, String namespace) {
        return tenants.computeIfAbsent(List.of(pool, namespace), _ -> new Tenant());
    }
}
