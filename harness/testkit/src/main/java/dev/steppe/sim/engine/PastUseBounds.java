package dev.steppe.sim.engine;

import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.StoredUse;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Held;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Bounds the past use of each namespace in each node pool ({@code engine/docs/jobs/queue.md#past-use}), without the
 * queue's code, and checks the values that the leader stores against these bounds (PL28).
 *
 * <p>The present use is counted from the allocations after each entry, and both bounds approach it by the half-life.
 * The leader notices a change a little later than its entry. So a rise lowers the lower bound, and a fall raises the
 * upper bound, by the most that this lag can change. With another half-life, the leader goes on from the stored rows.
 * So do the bounds, which have checked these rows before. An election loses changes, so the bounds then begin again at
 * 0 and 1. The same lag applies there, as a leader begins its work only after the first entries of its term.
 *
 * <p>For example, with a half-life of 10 s, a namespace takes a whole idle pool. Its bounds are -0.035 and 0 at once,
 * and 0.482 and 0.5 after 10 s.
 */
final class PastUseBounds {
    /** The leader takes the entries of a batch as if all were as late as the last. */
    private static final long LAG_MS = 500;
    /** Its agents may stall meanwhile. */
    private static final long LAG_WITH_FAULTS_MS = 2 * ServerFaults.STALL_MAX_MS;
    /** Stored fractions are rounded. */
    private static final double ROUNDING = 1e-6;

    private final Findings findings;
    private final long lagMs;
    /** The points of each course are in the order of time. Each course is followed by itself. */
    private final Map<Key, List<Point>> courses = new HashMap<>();
    /** By namespace, the log times at which its allocations have changed its use. Look-up only. */
    private final Map<String, TreeSet<Long>> changesMs = new HashMap<>();

    private long halfLifeMs; // 0 = past use does not count
    private long resumedMs;
    private long term;

    /** Fractions of a pool. */
    record Range(double low, double high) {
        static final Range ZERO = new Range(0, 0);

        Range and(Range other) {
            return new Range(Math.min(low, other.low), Math.max(high, other.high));
        }
    }

    private record Key(String namespace, String pool) {}

    private record Point(long atMs, long halfLifeMs, double present, Range past) {
        Range pastAt(long timeMs) {
            double kept = halfLifeMs == 0 ? 1 : StrictMath.pow(2, -(double) Math.max(0, timeMs - atMs) / halfLifeMs);
            return new Range(present + (past.low - present) * kept, present + (past.high - present) * kept);
        }

        Point changedTo(double newPresent, long timeMs, long lagMs) {
            Range then = pastAt(timeMs);
            double error = (present - newPresent) * (StrictMath.pow(2, (double) lagMs / halfLifeMs) - 1);
            return new Point(timeMs, halfLifeMs, newPresent, then.and(new Range(then.low + error, then.high + error)));
        }

        Point and(Range other) {
            return new Point(atMs, halfLifeMs, present, past.and(other));
        }
    }

    PastUseBounds(Findings findings, boolean hasServerFaults) {
        this.findings = findings;
        lagMs = hasServerFaults ? LAG_WITH_FAULTS_MS : LAG_MS;
    }

    /** {@code mayChangeUse}: false if the entry has changed no allocation, node or setting. */
    void follow(AppliedEntry entry, boolean mayChangeUse) {
        StateView view = entry.after();
        long newHalfLifeMs = view.journal().keys().isEmpty() ? halfLifeMs : halfLifeMsIn(view);
        boolean isElected = entry.term() != term;
        term = entry.term();
        if (newHalfLifeMs != halfLifeMs || (isElected && halfLifeMs != 0)) {
            halfLifeMs = newHalfLifeMs;
            resumedMs = view.logTimeMs();
            resume(entry, isElected);
        }
        if (halfLifeMs != 0 && QueueHistory.storesPastUse(entry)) {
            view.journal().keys().forEach(key -> checkStored(view, Objects.requireNonNull(StoredUse.TABLE.keyOf(key))));
        } else if (halfLifeMs != 0 && mayChangeUse) {
            count(entry);
        }
    }

    private static long halfLifeMsIn(StateView view) {
        return QueueSettings.WEIGHTS.keys(view).isEmpty()
                ? 0
                : JobOrder.policyOf(view).shareHalfLifeMs();
    }

    private void resume(AppliedEntry entry, boolean isElected) {
        StateView before = entry.before();
        long nowMs = entry.after().logTimeMs();
        Map<Key, Double> uses = halfLifeMs == 0 ? Map.of() : usesIn(before);
        uses.keySet().forEach(this::courseOf);
        for (String namespace : StoredUse.TABLE.keys(before)) {
            StoredUse row = Objects.requireNonNull(StoredUse.of(before, namespace));
            row.pools().keySet().forEach(pool -> courseOf(new Key(namespace, pool)));
        }
        courses.forEach((key, course) -> {
            double present = uses.getOrDefault(key, 0.0);
            if (halfLifeMs == 0) {
                course.add(new Point(nowMs, 0, 0, Range.ZERO));
            } else if (isElected) {
                Point fromIdle = new Point(nowMs, halfLifeMs, 0, Range.ZERO).changedTo(present, nowMs, lagMs);
                Point fromFull = new Point(nowMs, halfLifeMs, 1, new Range(1, 1)).changedTo(present, nowMs, lagMs);
                course.add(fromIdle.and(fromFull.past));
            } else {
                course.add(storedIn(before, key).changedTo(present, nowMs, lagMs));
            }
        });
    }

    private Point storedIn(StateView view, Key key) {
        StoredUse row = StoredUse.of(view, key.namespace);
        StoredUse.OfPool stored = row == null ? null : row.pools().get(key.pool);
        if (row == null || stored == null) {
            return new Point(0, halfLifeMs, 0, Range.ZERO);
        }
        double past = (double) stored.past() / StoredUse.WHOLE;
        return new Point(row.atMs(), halfLifeMs, (double) stored.present() / StoredUse.WHOLE, new Range(past, past));
    }

    private void count(AppliedEntry entry) {
        StateView view = entry.after();
        boolean isByAllocations = view.journal().keys().isEmpty()
                && view.nodeHash() == entry.before().nodeHash();
        Map<Key, Double> uses = usesIn(view);
        uses.keySet().forEach(this::courseOf);
        courses.forEach((key, course) -> {
            Point last = course.get(course.size() - 1);
            double present = uses.getOrDefault(key, 0.0);
            if (Double.compare(present, last.present) != 0) {
                course.add(last.changedTo(present, view.logTimeMs(), lagMs));
                if (isByAllocations) {
                    changesMs
                            .computeIfAbsent(key.namespace, _ -> new TreeSet<>())
                            .add(view.logTimeMs());
                }
            }
        });
    }

    private void checkStored(StateView view, String namespace) {
        StoredUse row = StoredUse.of(view, namespace);
        SortedSet<String> pools =
                new TreeSet<>(row == null ? Set.of() : row.pools().keySet());
        courses.keySet().stream().filter(key -> key.namespace.equals(namespace)).forEach(key -> pools.add(key.pool));
        long atMs = row == null ? view.logTimeMs() : row.atMs();
        for (String pool : pools) {
            Key key = new Key(namespace, pool);
            Point stored = storedIn(view, key);
            if (atMs <= resumedMs + lagMs) {
                // The write may have been under way during the change, and the leader may have gone on from it.
                List<Point> course = courseOf(key);
                Point last = course.get(course.size() - 1);
                long nowMs = view.logTimeMs();
                course.add(stored.changedTo(last.present, nowMs, lagMs).and(last.pastAt(nowMs)));
            } else {
                Range range = rangeOf(key, atMs, atMs);
                boolean isWithin = stored.past.low >= range.low - ROUNDING && stored.past.low <= range.high + ROUNDING;
                findings.check(isWithin, "PL28", key + " is stored as " + stored.past.low + ", outside", range);
            }
        }
    }

    private List<Point> courseOf(Key key) {
        return courses.computeIfAbsent(key, _ -> new ArrayList<>(List.of(new Point(0, halfLifeMs, 0, Range.ZERO))));
    }

    /** The largest fraction that each namespace has of the ready nodes of each pool, and of the limits. */
    private static Map<Key, Double> usesIn(StateView view) {
        Map<String, Tally> capacities = new HashMap<>(); // by pool; look-up only
        Map<Key, Tally> used = new HashMap<>(); // the order does not matter
        Tally limits = Census.limitsIn(view);
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeRow node = view.nodeAt(ordinal);
            String pool = node.node().nodePool();
            Tally capacity = capacities.computeIfAbsent(pool, _ -> new Tally().add(limits, 1));
            if (node.status() == NodeStatus.READY) {
                capacity.addHealthy(node.node());
            }
            for (AllocationCursor row = view.liveCursorOn(ordinal); row.next(); ) {
                Held held = row.held();
                used.computeIfAbsent(new Key(row.job().namespace(), pool), _ -> new Tally())
                        .addOfNode(row.resources(), held)
                        .addLimits(held);
            }
        }
        Map<Key, Double> uses = new HashMap<>(); // the same
        used.forEach((key, tally) ->
                uses.put(key, Math.min(1, tally.dominantFraction(Objects.requireNonNull(capacities.get(key.pool))))));
        return uses;
    }

    /** When the allocations of the namespace have last changed its use, up to this log time; 0 if never. */
    long lastChangeMs(String namespace, long untilMs) {
        TreeSet<Long> times = changesMs.get(namespace);
        Long lastMs = times == null ? null : times.floor(untilMs);
        return lastMs == null ? 0 : lastMs;
    }

    /** Encloses the past use of the namespace in each of these pools, at any log time of the period. */
    Range rangeOf(String namespace, Collection<String> pools, long fromMs, long untilMs) {
        Range range = pools.stream()
                .map(pool -> rangeOf(new Key(namespace, pool), fromMs, untilMs))
                .reduce(Range::and)
                .orElse(Range.ZERO);
        return new Range(Math.max(0, range.low), Math.min(1, range.high));
    }

    /** Between two points the bounds are monotonic. */
    private Range rangeOf(Key key, long fromMs, long untilMs) {
        List<Point> course = courses.getOrDefault(key, List.of());
        Range range = null;
        long endMs = untilMs;
        for (int i = course.size() - 1; i >= 0 && endMs >= fromMs; i--) {
            Point point = course.get(i);
            if (point.atMs <= untilMs) {
                Range part = point.pastAt(fromMs).and(point.pastAt(endMs));
                range = range == null ? part : range.and(part);
                endMs = point.atMs;
            }
        }
        return range == null ? Range.ZERO : range;
    }
}
