package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.Fields;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which live allocations of a group stop for an update, a lower count, a drain or a move. All of them draw on
 * one {@link DisruptionBudget}, which is counted only when a serving replica is to stop. Used once.
 */
final class Replacements extends GroupStep {
    private final BitSet members;
    private final BitSet taken = new BitSet();
    private @Nullable DisruptionBudget budget;

    /** Creates the step for {@code members}, the positions of all allocations of the group. */
    Replacements(GroupStep whole, BitSet members) {
        super(whole);
        this.members = members;
    }

    /** Takes the allocation for its move, if the group can spare it. */
    boolean takeForMove(JobMoves.Next move) {
        return take(allocations.positionOf(move.allocation().id()), move.lackingMax());
    }

    /** Takes the allocation as surplus, if the group can spare it. */
    boolean takeAsSurplus(Allocation allocation) {
        return takeForVersion(allocations.positionOf(allocation.id()));
    }

    /**
     * Takes up to {@code countMax} of the outdated allocations, as far as the group can spare them, and returns their
     * positions. Allocations that are down go first, then allocations of unknown health, each by name. Among equals,
     * allocations on ineligible nodes go last: no capacity is freed for their replacements, which may find no node and
     * must not block the others.
     */
    List<Integer> takeForUpdate(BitSet outdated, int countMax) {
        List<Integer> chosen = new ArrayList<>();
        for (int position : inOrder(outdated)) {
            if (chosen.size() == countMax || !takeForVersion(position)) {
                break;
            }
            chosen.add(position);
        }
        return chosen;
    }

    private List<Integer> inOrder(BitSet outdated) {
        SortedMap<Integer, List<Integer>> byRank = new TreeMap<>();
        for (int position : allocations.byOrdinal(outdated)) {
            if (!isMoving(position)) {
                byRank.computeIfAbsent(rankOf(position), _ -> new ArrayList<>()).add(position);
            }
        }
        return byRank.values().stream().flatMap(List::stream).toList();
    }

    private int rankOf(int position) {
        NodeRow node = input.nodes().node(allocations.nodeId(position));
        int ofHealth = serves(position)
                ? 2
                : DisruptionBudget.isDown(allocations.status(position), fieldsOf(position)) ? 0 : 1;
        return 2 * ofHealth + (node != null && node.isReady() ? 0 : 1);
    }

    /** Whether the allocation has a successor beside it, or gets one from this plan. */
    private boolean isMoving(int position) {
        JobMoves moves = input.moves();
        if (moves.leaving().isEmpty() || !moves.leaving().contains(allocations.id(position))) {
            return false;
        }
        Allocation allocation = allocations.record(position);
        return allocation.history().next() != null
                || (moves.next() != null && moves.next().allocation().id().equals(allocation.id()));
    }

    /**
     * Takes the allocation for a new version, if the group can spare it. A replica that awaits its health verdict does
     * not count as serving, but may be serving, so it stays while too many are missing.
     */
    private boolean takeForVersion(int position) {
        int limit = DisruptionBudget.limitOfUpdate(job.spec(), group);
        boolean isSpared = limit != DisruptionBudget.UNLIMITED
                && !taken.get(position)
                && awaitsVerdict(position)
                && budget().lackingCount() > limit;
        return !isSpared && take(position, limit);
    }

    private boolean awaitsVerdict(int position) {
        NodeRow node = input.nodes().node(allocations.nodeId(position));
        Fields fields = fieldsOf(position);
        return input.rules().test(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)
                && DisruptionBudget.awaitsVerdict(
                        allocations.row(position), node, fields, input::versionOf, input.nowMs());
    }

    private boolean take(int position, int limit) {
        if (!taken.get(position)) {
            taken.set(position, !serves(position) || budget().take(limit));
        }
        return taken.get(position);
    }

    private boolean serves(int position) {
        return DisruptionBudget.serves(
                allocations.row(position), input.nodes().node(allocations.nodeId(position)), fieldsOf(position));
    }

    private Fields fieldsOf(int position) {
        return input.nodes().allocationFields(allocations.id(position));
    }

    private DisruptionBudget budget() {
        if (budget == null) {
            budget = new DisruptionBudget(group);
            BitSet serving = AllocationColumns.where(
                    members, position -> serves(position) && !draft.isStopped(allocations.id(position)));
            for (JobMoves.Pair pair : input.moves().pairs()) {
                int position = allocations.positionOf(pair.successor());
                if (position >= 0) {
                    serving.clear(position);
                }
            }
            budget.addServing(serving.cardinality());
        }
        return budget;
    }
}
