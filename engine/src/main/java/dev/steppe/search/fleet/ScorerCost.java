package dev.steppe.search.fleet;

import dev.steppe.base.InvariantBroken;
import dev.steppe.model.node.NodeRow;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.search.PairCache;
import dev.steppe.search.Problem;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import dev.steppe.search.spi.PlacementCost;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;

/**
 * Lets the embedder's scorers choose among targets that the goal finds equally good. They see the fleet before the
 * moves. Staying costs nothing, so no scorer causes a move. Owned by one search.
 */
final class ScorerCost implements PlacementCost {
    /** The cost of the worst score: that of a move in the presets, and a tenth of their threshold. */
    private static final double WEIGHT = 0.001;

    private static final int MILLION = 1_000_000;

    private final List<Entry> entries;
    private final PairCache scores;

    ScorerCost(SearchAllocations allocations, List<Scorer> scorers, PlacementTrial trial) {
        entries = allocations.entries;
        List<Wish> wishes = allocations.cohorts.stream()
                .map(cohort -> cohort.hasVariable() ? trial.wishOf(cohort.work()) : null)
                .toList();
        ProposedState before = new ProposedState(allocations.view);
        scores = new PairCache(wishes.size(), allocations.view.nodeCount(), (cohort, node) -> {
            long sum = 0;
            for (Scorer scorer : scorers) {
                sum += scoreOf(scorer, wishes.get(cohort), allocations.view.nodeAt(node), before);
            }
            return (int) (sum / scorers.size());
        });
    }

    private static int scoreOf(Scorer scorer, Wish wish, NodeRow node, ProposedState before) {
        try {
            int score = scorer.score(wish, node, before);
            return score == Scorer.ABSENT ? 0 : Math.max(-MILLION, Math.min(MILLION, score));
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "the scorer \"" + scorer.name() + "\" threw for node "
                            + node.node().id() + ": " + e,
                    e);
        }
    }

    @Override
    public double of(int item, int node) {
        Entry entry = entries.get(item);
        if (!entry.isVariable() || node == entry.home || node == Problem.NO_NODE) {
            return 0;
        }
        return WEIGHT * (MILLION - scores.get(entry.cohort.number, node)) / (2 * MILLION);
    }
}
