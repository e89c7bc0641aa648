package dev.steppe.leader;

import dev.steppe.model.node.NodeRow;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;

/** Throws as often as it is told to, and otherwise returns a neutral score. */
final class MoodyScorer implements Scorer {
    int faultCount;

    @Override
    public String name() {
        return "moody";
    }

    @Override
    public int score(Wish request, NodeRow node, ProposedState proposal) {
        if (faultCount > 0) {
            faultCount--;
            throw new IllegalStateException("not today");
        }
        return ABSENT;
    }
}
