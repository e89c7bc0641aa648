package dev.steppe.rank.preempt;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The allocations under a quota among which one job chooses its victims. Nodes are read in the order of their lowest
 * priority, and only until no further node could lower the highest priority of the victims. Valid for one proposal.
 */
final class QuotaCandidates {
    /** So many allocations are compared in any case, for victims that are few and small. */
    private static final int COMPARED_MIN = 256;

    private final String quota;
    private final int priority;
    private final ProposedNeighbours neighbours;
    private final EvictionIndex index;
    private final StateView view;
    private final Preemption preemption;
    /** By their lowest priority; no set is empty. */
    private final TreeMap<Integer, BitSet> unreadNodes = new TreeMap<>();

    private final List<Allocation> read = new ArrayList<>();
    private QuotaPreemption search = new QuotaPreemption(List.of());

    QuotaCandidates(String quota, JobVersion job, ProposedNeighbours neighbours, EvictionIndex index, StateView view) {
        this.quota = quota;
        this.neighbours = neighbours;
        this.index = index;
        this.view = view;
        priority = job.spec().priority();
        preemption = new Preemption(job.key(), priority, neighbours);
        index.tiersFor(priority, view).forEach((lowest, nodes) -> unreadNodes.put(lowest, (BitSet) nodes.clone()));
        unreadNodes.values().removeIf(BitSet::isEmpty);
        readUpTo(COMPARED_MIN);
    }

    /** See {@link QuotaPreemption#victims}. */
    @Nullable
    List<Allocation> victims(QuotaBudget budget, Usage need, Predicate<AllocationId> isGone) {
        List<Allocation> victims = search.victims(budget, need, isGone);
        while (!unreadNodes.isEmpty() && (victims == null || victims.stream().anyMatch(this::mayOutrankUnread))) {
            readUpTo(4 * read.size());
            victims = search.victims(budget, need, isGone);
        }
        return victims;
    }

    private boolean mayOutrankUnread(Allocation victim) {
        return neighbours.priority(victim) > unreadNodes.firstKey();
    }

    private void readUpTo(int count) {
        while (read.size() < count && !unreadNodes.isEmpty()) {
            BitSet nodes = unreadNodes.firstEntry().getValue();
            for (int node = nodes.nextSetBit(0); node >= 0 && read.size() < count; node = nodes.nextSetBit(node)) {
                nodes.clear(node);
                if (index.mayEvictUnder(quota, node, priority, view)) {
                    read.addAll(view.liveCursorOn(node).records(EvictionIndex.victimsUnder(quota, priority, view)));
                }
            }
            if (nodes.isEmpty()) {
                unreadNodes.pollFirstEntry();
            }
        }
        search = new QuotaPreemption(preemption.candidatesAmong(read));
    }
}
