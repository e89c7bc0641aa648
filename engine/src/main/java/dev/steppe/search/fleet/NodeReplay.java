package dev.steppe.search.fleet;

import dev.steppe.capacity.Occupancy;
import dev.steppe.feasible.NeighbourCheck;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.search.Problem;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replays the arrivals and departures of a node, for what amounts cannot tell: whether single cores and devices suit,
 * and what the embedder's checks of neighbours answer. Owned by one search.
 */
final class NodeReplay implements Problem.NodeCheck {
    private final SearchAllocations allocations;
    private final NodeEligibility eligibility;
    private final List<NeighbourCheck> checks;
    private final List<List<Present>> atStart = new ArrayList<>();

    private record Present(Entry entry, Held held) {}

    private NodeReplay(SearchAllocations allocations, NodeEligibility eligibility, List<NeighbourCheck> checks) {
        this.allocations = allocations;
        this.eligibility = eligibility;
        this.checks = checks;
        for (int node = 0; node < allocations.view.nodeCount(); node++) {
            atStart.add(new ArrayList<>());
        }
        for (Entry entry : allocations.entries) {
            if (!entry.isWanted()) {
                atStart.get(entry.home).add(new Present(entry, entry.live().held()));
            }
        }
    }

    /** Makes a replay the check of the items that need it. */
    static void addTo(Problem problem, SearchAllocations allocations, NodeEligibility eligibility, PluginChecks all) {
        List<NeighbourCheck> checks = PluginChecks.ofNeighbours(all.all());
        NodeReplay replay = null;
        for (Entry entry : allocations.entries) {
            if (entry.isVariable() && (!checks.isEmpty() || entry.amounts.hasInstances())) {
                replay = replay == null ? new NodeReplay(allocations, eligibility, checks) : replay;
                problem.check(entry.item, replay);
            }
        }
    }

    @Override
    public boolean admits(int ordinal, int[] items, int count) {
        Node node = allocations.view.nodeAt(ordinal).node();
        List<Present> present = new ArrayList<>(atStart.get(ordinal));
        for (int i = 0; i < count; i++) {
            Entry entry = allocations.entries.get(items[i]);
            if (entry.home == ordinal) {
                present.removeIf(each -> each.entry.item == entry.item);
                continue;
            }
            Held held = partsFor(entry, node, present);
            if (held == null || !passesChecks(entry, node, present)) {
                return false;
            }
            present.add(new Present(entry, held));
        }
        return true;
    }

    private @Nullable Held partsFor(Entry entry, Node node, List<Present> present) {
        GroupRequest request = eligibility.requestOf(entry.cohort);
        if (request.isEverywhere()) {
            return request.everywhere().held();
        }
        Occupancy taken = new Occupancy(node);
        present.forEach(each -> taken.take(each.held));
        return request.on(node, taken, entry.item) instanceof NodeOffer.Given given ? given.held() : null;
    }

    private boolean passesChecks(Entry entry, Node node, List<Present> present) {
        if (checks.isEmpty()) {
            return true;
        }
        List<Assignment> neighbours = present.stream()
                .filter(each -> each.entry.cohort.sample != null)
                .map(each -> Assignment.of(
                                each.entry.cohort.job(), each.entry.slot.group(), each.entry.slot.ordinal(), node.id())
                        .withHeld(each.held))
                .toList();
        try {
            return checks.stream()
                    .allMatch(
                            check -> check.refusal(node, entry.cohort.job(), entry.cohort.group(), neighbours) == null);
        } catch (RuntimeException e) {
            return false; // As for the planner, a check that throws refuses the node.
        }
    }
}
