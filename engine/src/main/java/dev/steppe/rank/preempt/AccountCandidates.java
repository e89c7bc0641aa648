package dev.steppe.rank.preempt;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.rank.AccountScope;
import dev.steppe.rank.Charge;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The holders of accounts among which one job chooses its victims. Nodes are read in the order of their lowest
 * priority, and only until no further node could lower the highest priority of the victims. Valid for one proposal.
 */
final class AccountCandidates {
    /** The number of allocations that are compared in any case, in order to find few and small victims. */
    private static final int COMPARED_MIN = 256;

    private final AccountScope scope;
    private final int priority;
    private final ProposedNeighbours neighbours;
    private final EvictionIndex index;
    private final StateView view;
    private final Preemption preemption;
    /** The nodes that are not read yet, by their lowest priority; no set is empty. */
    private final TreeMap<Integer, BitSet> unreadNodes = new TreeMap<>();

    private final List<Allocation> read = new ArrayList<>();
    private AccountPreemption search;

    AccountCandidates(
            AccountScope scope, JobVersion job, ProposedNeighbours neighbours, EvictionIndex index, StateView view) {
        this.scope = scope;
        this.neighbours = neighbours;
        this.index = index;
        this.view = view;
        priority = job.spec().priority();
        preemption = new Preemption(job.key(), priority, neighbours);
        index.tiersFor(priority, view).forEach((lowest, nodes) -> unreadNodes.put(lowest, (BitSet) nodes.clone()));
        unreadNodes.values().removeIf(BitSet::isEmpty);
        search = readUpTo(COMPARED_MIN);
    }

    /** See {@link AccountPreemption#victims}. */
    @Nullable
    List<Allocation> victims(Predicate<Charge> suffices, Predicate<AllocationId> isGone) {
        List<Allocation> victims = search.victims(suffices, isGone);
        while (!unreadNodes.isEmpty() && (victims == null || victims.stream().anyMatch(this::mayOutrankUnread))) {
            search = readUpTo(4 * read.size());
            victims = search.victims(suffices, isGone);
        }
        return victims;
    }

    private boolean mayOutrankUnread(Allocation victim) {
        return neighbours.priority(victim) > unreadNodes.firstKey();
    }

    private AccountPreemption readUpTo(int count) {
        while (read.size() < count && !unreadNodes.isEmpty()) {
            BitSet nodes = unreadNodes.firstEntry().getValue();
            for (int node = nodes.nextSetBit(0); node >= 0 && read.size() < count; node = nodes.nextSetBit(node)) {
                nodes.clear(node);
                if (index.mayEvictUnder(scope, node, priority, view)) {
                    read.addAll(view.liveCursorOn(node).records(EvictionIndex.victimsUnder(scope, priority, view)));
                }
            }
            if (nodes.isEmpty()) {
                unreadNodes.pollFirstEntry();
            }
        }
        return new AccountPreemption(preemption.candidatesAmong(read), scope, view);
    }
}
