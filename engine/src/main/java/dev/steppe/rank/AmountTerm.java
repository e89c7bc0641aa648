package dev.steppe.rank;

import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.score.FitScore;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Fit and fullness of nodes for a group that needs named amounts, or whose disk counts in the score; see
 * {@code engine/docs/jobs/amounts.md}. Owned by the group's {@link GroupTerms}.
 */
final class AmountTerm {
    private final NamedAmounts need;
    private final boolean scoresDisk;
    private final int diskMb;
    private final ProposedState proposal;
    private final NodeSearch nodes;
    /** What is free on the nodes that the plan has changed. */
    private final Int2ObjectHashMap<NamedAmounts> changed = new Int2ObjectHashMap<>(); // look-up only

    private AmountTerm(TaskGroup group, NamedAmounts need, GroupTerms.Attempt attempt) {
        this.need = need;
        scoresDisk = group.scoresDisk();
        diskMb = group.diskMb();
        proposal = attempt.proposal();
        nodes = attempt.nodes();
    }

    /** The term for the group; null if only CPU and memory count for it. */
    static @Nullable AmountTerm of(TaskGroup group, NamedAmounts need, GroupTerms.Attempt attempt) {
        return need.isEmpty() && !group.scoresDisk() ? null : new AmountTerm(group, need, attempt);
    }

    /** Discards the cached amounts of a node that the plan has changed. */
    void forget(int ordinal) {
        changed.remove(ordinal);
    }

    /** The first amount that the node lacks once the allocations {@code gone} are removed; null if it lacks none. */
    @Nullable
    String shortage(int ordinal, List<Allocation> gone) {
        NamedAmounts free = freeOn(ordinal);
        for (int i = 0; i < gone.size(); i++) {
            free = free.plus(gone.get(i).held().amounts());
        }
        return free.firstShortOf(need);
    }

    /** The {@link FitScore} over all dimensions of the group, given that of CPU and memory. */
    int fullness(int ordinal, int ofBoth) {
        StateView view = proposal.view();
        NamedAmounts all = view.amountsOf(ordinal);
        NamedAmounts free = freeOn(ordinal);
        long sum = scoresDisk
                ? FitScore.termOf(
                        (long) nodes.freeDiskMb(ordinal) - diskMb,
                        view.nodeAt(ordinal).node().capacity().diskMb())
                : 0;
        for (int i = 0; i < need.size(); i++) {
            sum += FitScore.termOf(free.get(need.nameAt(i)) - need.amountAt(i), all.get(need.nameAt(i)));
        }
        return FitScore.ofDimensions(ofBoth, need.size() + (scoresDisk ? 1 : 0), sum);
    }

    private NamedAmounts freeOn(int ordinal) {
        NamedAmounts free = need.isEmpty() ? need : changed.get(ordinal);
        if (free == null && proposal.isChangedOn(ordinal)) {
            free = proposal.freeAmounts(ordinal);
            changed.put(ordinal, free);
        }
        return free == null ? proposal.view().freeAmounts(ordinal) : free;
    }
}
