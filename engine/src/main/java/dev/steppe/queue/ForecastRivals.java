package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@link Rivals} for the shares that a {@link StartForecast} assumes. Owned by
 * {@link ForecastReservations}.
 */
final class ForecastRivals {
    private final QueueTurns turns;
    private final ForecastFleet fleet;
    /** With waiting jobs; none without weights. */
    private final Set<String> namespaces = new TreeSet<>();

    private final Map<String, List<String>> largestFirst = new HashMap<>(); // by pool; look-up only

    ForecastRivals(QueueTurns turns, ForecastFleet fleet) {
        this.turns = turns;
        this.fleet = fleet;
    }

    /** At the beginning of a pass. */
    void read(List<ForecastJob> waiting) {
        namespaces.clear();
        largestFirst.clear();
        if (turns.hasShares()) {
            waiting.forEach(job -> namespaces.add(job.entry.key().namespace()));
        }
    }

    boolean areSeveral() {
        return namespaces.size() > 1;
    }

    /** The namespaces that may take back what they free, so that the job cannot count on it. */
    Predicate<String> of(ForecastJob job) {
        return namespace -> namespaces.contains(namespace)
                && !namespace.equals(job.entry.key().namespace());
    }

    /** Whether its share lets it reserve. A holder goes on until every rival is below it by one allocation. */
    boolean hasTurn(ForecastJob job, boolean holdsAnything) {
        return isExceeded(job, holdsAnything ? job.shareAmounts() : NodeAmounts.NONE, NodeAmounts.NONE);
    }

    /** Whether a rival would still have the larger share if it lost {@code count} allocations to the job. */
    boolean isBelow(ForecastJob job, int count) {
        NodeAmounts gain = job.shareAmounts().times(count);
        return isExceeded(job, gain.times(-1), gain);
    }

    /** How many allocations a job below its share gets before it is another's turn. */
    int turnCount(ForecastJob job, int countMax) {
        int count = 1;
        while (count < Math.min(countMax, job.parts.get(0).leftCount) && isBelow(job, count)) {
            count++;
        }
        return count;
    }

    private boolean isExceeded(ForecastJob job, NodeAmounts ofRival, NodeAmounts ofOwn) {
        if (!areSeveral()) {
            return false;
        }
        String pool = job.entry.pool();
        String own = job.entry.key().namespace();
        List<String> largest = largestFirst.computeIfAbsent(
                pool,
                _ -> namespaces.stream()
                        .sorted(Comparator.comparingLong(each -> -shareOf(pool, each, NodeAmounts.NONE)))
                        .toList());
        String rival = largest.get(largest.get(0).equals(own) ? 1 : 0);
        return shareOf(pool, rival, ofRival) > shareOf(pool, own, ofOwn);
    }

    /**
     * The rivals whose turn comes no later than that of the job; null without weights. A rival against which the job
     * has held {@code before} must be below it by one allocation, unless both use nothing.
     */
    @Nullable
    SortedSet<String> yieldsOf(ForecastJob job, @Nullable SortedSet<String> before) {
        if (!turns.hasShares()) {
            return null;
        }
        String pool = job.entry.pool();
        String own = job.entry.key().namespace();
        long ownShare = shareOf(pool, own, NodeAmounts.NONE);
        SortedSet<String> yields = new TreeSet<>();
        for (String rival : namespaces) {
            NodeAmounts margin = before == null || before.contains(rival) ? NodeAmounts.NONE : job.shareAmounts();
            boolean hasUsedLess = turns.isIdle(pool, own)
                    && turns.isIdle(pool, rival)
                    && shareOf(pool, rival, NodeAmounts.NONE) < ownShare;
            if (!rival.equals(own) && (hasUsedLess || shareOf(pool, rival, margin) <= ownShare)) {
                yields.add(rival);
            }
        }
        return yields;
    }

    private long shareOf(String pool, String namespace, NodeAmounts more) {
        fleet.countSteps(2);
        return turns.shareOf(pool, namespace, more);
    }
}
