package dev.steppe.rank.preempt;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.rank.VictimSearch;
import dev.steppe.rank.Victims;
import dev.steppe.rank.Wish;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeReader;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Searches victims by the rules of {@link Preemption}. Owned by one planner; caches the latest results. */
public final class PreemptionSearch implements VictimSearch {
    private static final int NODES_MIN = 1 << 10; // initial capacity

    private final NodeReader reader;
    private @Nullable RankedAllocations[] ranked = new RankedAllocations[0]; // by node
    private @Nullable GroupNeed lastNeed;
    private @Nullable ProposedNeighbours lastNeighbours;

    /** A search with an empty cache. */
    public PreemptionSearch(NodeReader reader) {
        this.reader = reader;
    }

    /** Whether {@code live} is unimportant enough to make way for another job of this priority. */
    public static boolean isEvictable(AllocationCursor live, int priority, StateView view) {
        return priority - ProposedNeighbours.priorityOf(live, view) >= Preemption.PRIORITY_GAP;
    }

    @Override
    public long lossAtLeast(Wish request, GroupRequest needs, int nodeOrdinal, ProposedState proposal) {
        if (proposal.isChangedOn(nodeOrdinal)) {
            Victims victims = victims(request, needs, nodeOrdinal, proposal);
            return victims == null ? PreemptionLoss.NONE_HELP : victims.loss();
        }
        StateView view = proposal.view();
        Node node = view.nodeAt(nodeOrdinal).node();
        RankedAllocations live = rankedOn(nodeOrdinal, node, proposal);
        long[] lacking = needOf(request.group(), needs)
                .lackingAtLeast(
                        node,
                        view.freeCpuMhz(nodeOrdinal),
                        view.freeMemoryMb(nodeOrdinal),
                        view.freeDiskMb(nodeOrdinal),
                        live);
        return live.lossAtLeast(lacking, request.version().spec().priority() - Preemption.PRIORITY_GAP);
    }

    private RankedAllocations rankedOn(int ordinal, Node node, ProposedState proposal) {
        if (ordinal >= ranked.length) {
            ranked = Arrays.copyOf(ranked, Math.max(NODES_MIN, ordinal * 2));
        }
        RankedAllocations known = ranked[ordinal];
        if (known == null || !known.isValidFor(proposal.view(), ordinal, node)) {
            known = new RankedAllocations(proposal.view(), ordinal, neighboursIn(proposal));
            ranked[ordinal] = known;
        }
        return known;
    }

    @Override
    public @Nullable Victims victims(Wish request, GroupRequest needs, int nodeOrdinal, ProposedState proposal) {
        return preemptionOn(request, needs, nodeOrdinal, proposal).victims();
    }

    private NodePreemption preemptionOn(Wish request, GroupRequest needs, int nodeOrdinal, ProposedState proposal) {
        JobVersion version = request.version();
        Preemption preemption = new Preemption(version.key(), version.spec().priority(), neighboursIn(proposal));
        Node node = proposal.view().nodeAt(nodeOrdinal).node();
        List<Allocation> shuttingDown = proposal.shuttingDownOn(nodeOrdinal);
        return preemption.of(node, proposal.liveOn(nodeOrdinal), shuttingDown, needOf(request.group(), needs));
    }

    private GroupNeed needOf(TaskGroup group, GroupRequest needs) {
        GroupNeed last = lastNeed;
        if (last == null || !last.isOf(group, needs)) {
            last = new GroupNeed(group, needs, reader);
            lastNeed = last;
        }
        return last;
    }

    private ProposedNeighbours neighboursIn(ProposedState proposal) {
        ProposedNeighbours last = lastNeighbours;
        if (last == null || !last.areOf(proposal)) {
            last = new ProposedNeighbours(proposal);
            lastNeighbours = last;
        }
        return last;
    }
}
