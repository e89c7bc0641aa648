package dev.steppe.rank;

import dev.steppe.rank.score.GroupRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link ShortageCensus} of each set of nodes that was counted lately. Owned by one {@link NodeSearch}. */
final class ShortageCensusCache {
    private static final int CENSUSES_MAX = 32;

    /**
     * All censuses together cover the fleet at most this many times, since a node takes up to 170 bytes of a census.
     */
    private static final int FLEETS_MAX = 4;

    private final List<ShortageCensus> all = new ArrayList<>(); // the least recently used first
    private long coveredCount;

    /** See {@link ShortageCensus#ShortageCensus}; the fleet has {@code nodeCount} nodes. */
    ShortageCensus of(int[] ordinals, @Nullable GroupRequest parts, int nodeCount) {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).isFor(ordinals, parts)) {
                return use(all.remove(i));
            }
        }
        coveredCount += ordinals.length;
        while (all.size() >= CENSUSES_MAX || coveredCount > (long) FLEETS_MAX * nodeCount) {
            coveredCount -= all.remove(0).nodeCount();
        }
        return use(new ShortageCensus(ordinals, parts));
    }

    private ShortageCensus use(ShortageCensus census) {
        all.add(census);
        return census;
    }

    /** The plan has placed or stopped an allocation on the node. */
    void touch(int ordinal) {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).touch(ordinal);
        }
    }

    void discardPlan() {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).discardPlan();
        }
    }

    void clear() {
        all.clear();
        coveredCount = 0;
    }
}
