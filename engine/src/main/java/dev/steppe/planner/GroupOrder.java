package dev.steppe.planner;

import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The order in which the groups of a gang are placed, so that an undemanding group does not take the only nodes of
 * another: the group with the fewest feasible nodes first, then the largest. A group that still finds no node goes
 * first in another try. Used for one attempt.
 */
final class GroupOrder {
    /** Each try of a gang that does not fit costs as much as its placement. */
    private static final int TRIES_MAX = 4;

    private final List<Placement> placements;
    private final List<String> groups = new ArrayList<>();
    private final Set<String> wereFirst = new HashSet<>(); // never iterated

    private record Demand(int nodeCount, long amount) {}

    GroupOrder(List<Placement> placements, PlanDraft.TermsSource source) {
        this.placements = placements;
        Map<String, Placement> samples = new LinkedHashMap<>();
        placements.forEach(placement -> samples.putIfAbsent(placement.group(), placement));
        groups.addAll(samples.keySet());
        if (groups.size() > 1) {
            Map<String, Demand> demands = new HashMap<>(); // never iterated
            samples.forEach((group, sample) -> demands.put(group, demandOf(source.terms(sample.version(), group))));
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
        return placements.stream()
                .sorted(Comparator.comparing((Placement placement) -> placement.stop() == null)
                        .thenComparing(placement -> ranks.get(placement.group())))
                .toList();
    }

    /** Moves the first of the {@code failed} groups to the front; false if another try is not worthwhile. */
    boolean promote(Set<String> failed) {
        String first = groups.stream().filter(failed::contains).findFirst().orElse(null);
        if (first == null || groups.size() < 2 || wereFirst.size() == TRIES_MAX || !wereFirst.add(first)) {
            return false;
        }
        groups.remove(first);
        groups.add(0, first);
        return true;
    }
}
