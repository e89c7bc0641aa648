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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Whose turn it is, by priority, share and position, while a report assumes that each job starts in its turn. A share
 * is measured on the job's node pool. Owned by a {@link QueueReport}.
 */
final class QueueTurns {
    private final StateView view;
    private final @Nullable Shares shares;
    private final Map<String, Shares.Arena> arenas = new HashMap<>(); // by pool; look-up only
    private final Map<List<String>, Tenant> tenants = new HashMap<>(); // by pool and namespace; look-up only
    private final long nowMs;

    /** A namespace in a pool. */
    private static final class Tenant {
        private NodeAmounts assumed = NodeAmounts.NONE;
    }

    /** The jobs of one tenant that have not been visited, and its share when it last had a turn. */
    private record Line(ArrayDeque<QueueEntry> jobs, QueuePosition first, long share) {}

    /** Reads every live allocation if a namespace has a weight. */
    QueueTurns(QueueSettings settings, StateView view, long nowMs) {
        this.view = view;
        PastUse pastUse = PastUse.storedIn(view, settings);
        if (pastUse != null) {
            pastUse.read(view);
        }
        shares = settings.weights().isEmpty() ? null : new Shares(settings.weights(), pastUse, view);
        this.nowMs = nowMs;
        if (shares != null) {
            shares.at(nowMs);
        }
    }

    boolean hasShares() {
        return shares != null;
    }

    /** The namespace has {@code amounts} more of the pool from now on. */
    void assume(String namespace, String pool, NodeAmounts amounts) {
        if (shares == null) {
            return;
        }
        for (String each : pool.equals(Job.ALL_POOL) ? List.of(pool) : List.of(pool, Job.ALL_POOL)) {
            Tenant tenant = tenantOf(each, namespace);
            tenant.assumed = tenant.assumed.plus(amounts);
        }
    }

    /** The share of the namespace in the pool; 0 if no namespace has a weight. */
    private long shareOf(String pool, String namespace) {
        return shares == null ? 0 : arenaOf(pool).share(namespace, tenantOf(pool, namespace).assumed);
    }

    private Shares.Arena arenaOf(String pool) {
        return arenas.computeIfAbsent(
                pool,
                _ -> Objects.requireNonNull(shares)
                        .arenaOf(() -> ordinal -> pool.equals(Job.ALL_POOL)
                                || pool.equals(view.nodeAt(ordinal).node().nodePool())));
    }

    /** Visits each job when its turn comes; {@code visitor} may {@link #assume} its allocations. */
    void serve(List<QueueEntry> jobs, Consumer<QueueEntry> visitor) {
        jobs.sort(Comparator.comparing(job -> job.positionAt(nowMs)));
        Map<List<String>, ArrayDeque<QueueEntry>> byTenant = new LinkedHashMap<>();
        for (QueueEntry job : jobs) {
            List<String> key =
                    shares == null ? List.of() : List.of(job.pool(), job.key().namespace());
            byTenant.computeIfAbsent(key, _ -> new ArrayDeque<>()).add(job);
        }
        PriorityQueue<Line> lines = new PriorityQueue<>(
                Comparator.comparingInt((Line line) -> -line.first().priority())
                        .thenComparingLong(Line::share)
                        .thenComparing(Line::first));
        byTenant.values().forEach(waiting -> lines.add(lineOf(waiting)));
        while (!lines.isEmpty()) {
            ArrayDeque<QueueEntry> waiting = lines.poll().jobs();
            do {
                visitor.accept(waiting.removeFirst());
            } while (lines.isEmpty() && !waiting.isEmpty());
            if (!waiting.isEmpty()) {
                lines.add(lineOf(waiting));
            }
        }
    }

    private Line lineOf(ArrayDeque<QueueEntry> waiting) {
        QueueEntry first = waiting.getFirst();
        return new Line(
                waiting,
                first.positionAt(nowMs),
                shareOf(first.pool(), first.key().namespace()));
    }

    private Tenant tenantOf(String pool, String namespace) {
        return tenants.computeIfAbsent(List.of(pool, namespace), _ -> new Tenant());
    }
}
