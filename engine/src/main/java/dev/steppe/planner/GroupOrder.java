package dev.steppe.planner;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.reconcile.ReconcileResult.Placement;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the groups of a gang are placed, so that an undemanding group does not take the only nodes of
 * another: the group with the fewest feasible nodes first, then the largest. A group that still finds no node goes
 * first in another try. The last try has the nodes of a {@link GangPacking}. Used for one attempt.
 */
final class GroupOrder {
    /** Each try of a gang that does not fit costs as much as its placement. */
    private static final int TRIES_MAX = 4;

    private final List<Placement> placements;
    private final boolean mayPack;
    private final List<String> groups = new ArrayList<>();
    private final Set<String> wereFirst = new HashSet<>(); // never iterated
    private final Map<String, GroupContext> terms = new HashMap<>(); // never iterated

    /** The placements of the try with a packing, each with its node; empty in all other tries. */
    private List<Placement> packed = List.of();

    private boolean hasPacked;

    private record Demand(int nodeCount, long amount) {}

    GroupOrder(List<Placement> placements, PlanDraft.TermsSource source, boolean mayPack) {
        this.mayPack = mayPack;
        this.placements = placements;
        Map<String, Placement> samples = new LinkedHashMap<>();
        placements.forEach(placement -> samples.putIfAbsent(placement.group(), placement));
        groups.addAll(samples.keySet());
        if (groups.size() > 1) {
            Map<String, Demand> demands = new HashMap<>(); // never iterated
            samples.forEach((group, sample) -> terms.put(group, source.terms(sample.version(), group)));
            groups.forEach(group -> demands.put(group, demandOf(termsOf(group))));
            groups.sort(Comparator.comparing(
                    demands::get,
                    Comparator.comparingInt(Demand::nodeCount).thenComparingLong(each -> -each.amount())));
            wereFirst.add(groups.get(0));
        }
    }

    private static Demand demandOf(GroupContext terms) {
        TaskGroup group = terms.group();
        return new Demand(
                terms.feasibility().refusals().admitted().length,
                PreemptionLoss.amountOf(group.resources(), Usage.of(group).deviceThousandths()));
    }

    /** The placements in the current order. Replacements stay ahead, as they free resources that others may need. */
    List<Placement> placements() {
        if (groups.size() < 2) {
            return placements;
        }
        Map<String, Integer> ranks = new HashMap<>(); // never iterated
        groups.forEach(group -> ranks.put(group, ranks.size()));
        return (packed.isEmpty() ? placements : packed)
                .stream()
                        .sorted(Comparator.comparing((Placement placement) -> placement.stop() == null)
                                .thenComparing(placement -> ranks.get(placement.group())))
                        .toList();
    }

    /** Prepares the try that follows {@code draft}; false if none is needed or worthwhile. */
    boolean tryAgain(PlanDraft draft, StateView view, @Nullable ClaimFilter claims) {
        Set<String> failed = draft.failedTerms().keySet();
        // A packing has not chosen its nodes by their victims, so it must not evict.
        if (!packed.isEmpty() && !(failed.isEmpty() && draft.evictions().isEmpty())) {
            packed = List.of(); // Try once more, since a failure must report the reasons of all nodes.
            return true;
        }
        if (groups.size() < 2 || failed.isEmpty() || hasPacked) {
            return false;
        }
        if (promote(groups.stream().filter(failed::contains).findFirst().orElseThrow())) {
            return true;
        }
        hasPacked = true;
        if (mayPack && groups.stream().noneMatch(draft::lacksQuota)) {
            packed = pack(new GangPacking(view.nodeCount(), draft.roomWithoutPlaces(this::termsOf, claims)), view);
        }
        return !packed.isEmpty();
    }

    private List<Placement> pack(GangPacking packing, StateView view) {
        // The work grows with the counts of all groups but the last.
        List<String> order =
                groups.stream().sorted(Comparator.comparingInt(this::countOf)).toList();
        List<int[]> division = packing.divide(
                order.stream().map(group -> forPacking(group, view)).toList());
        List<Placement> pinned = new ArrayList<>();
        for (int i = 0; i < division.size(); i++) {
            int next = 0;
            for (Placement wanted : placementsOf(order.get(i))) {
                for (int number = 0; number < wanted.count(); number++) {
                    pinned.add(pinned(
                            wanted,
                            number,
                            view.nodeAt(division.get(i)[next++]).node().id()));
                }
            }
        }
        return pinned;
    }

    private static Placement pinned(Placement all, int number, String nodeId) {
        return new Placement(
                all.group(),
                all.ordinal() + number,
                all.version(),
                all.inDeployment(),
                all.previous(),
                all.stop(),
                all.canary(),
                all.rescheduled(),
                nodeId,
                1);
    }

    private GangPacking.Group forPacking(String group, StateView view) {
        GroupContext own = termsOf(group);
        NodeAmounts need = NodeAmounts.of(own.group());
        boolean isApart = PlacementConstraints.isAboutSiblings(own.version().spec(), own.group());
        int[] nodes = own.feasibility().refusals().admitted();
        return new GangPacking.Group(
                countOf(group), isApart ? 1 : Integer.MAX_VALUE, nodes, node -> need.on(node, view));
    }

    private GroupContext termsOf(String group) {
        return Objects.requireNonNull(terms.get(group));
    }

    private List<Placement> placementsOf(String group) {
        return placements.stream().filter(each -> each.group().equals(group)).toList();
    }

    private int countOf(String group) {
        return placementsOf(group).stream().mapToInt(Placement::count).sum();
    }

    /** Moves a group to the front, unless it was there or the tries are used up. */
    private boolean promote(String first) {
        if (wereFirst.size() == TRIES_MAX || !wereFirst.add(first)) {
            return false;
        }
        groups.remove(first);
        groups.add(0, first);
        return true;
    }
}
