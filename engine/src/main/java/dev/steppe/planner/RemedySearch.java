package dev.steppe.planner;

import dev.steppe.capacity.Dimension;
import dev.steppe.capacity.GroupAmounts;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.rank.Charge;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the smallest change that would let a group find a node, within its quota and the limits of the region. Reducing
 * the request is preferred to removing constraints, and few constraints to many; among reductions, the smallest
 * relative to the request wins. Used for one report.
 */
final class RemedySearch {
    private final ProposedState proposal;
    private final PlacementSearch search;
    private final FeasibilityMemo memo;
    private final GroupContext groupContext;
    private final NamedAmounts amounts;
    private final AccountBudget.@Nullable Shortage shortage;

    /**
     * A search for the group of {@code terms} on {@code proposal}, the state that {@code search} uses.
     *
     * @param shortage null if the accounts have room for the request
     */
    RemedySearch(
            ProposedState proposal,
            PlacementSearch search,
            FeasibilityMemo memo,
            GroupContext terms,
            AccountBudget.@Nullable Shortage shortage) {
        this.proposal = proposal;
        this.search = search;
        this.memo = memo;
        this.groupContext = terms;
        this.shortage = shortage;
        amounts = GroupAmounts.ofNode(terms.group(), proposal.view().level());
    }

    /** The smallest change; null if no change of these kinds would help. */
    @Nullable
    Remedy find(List<NodeVerdict> verdicts) {
        Remedy best = null;
        double bestPart = Double.MAX_VALUE;
        Resources requested = groupContext.group().resources();
        for (NodeVerdict verdict : verdicts) {
            boolean isOption = verdict.kind() == NodeVerdict.Kind.EXHAUSTED
                    || (verdict.kind() == NodeVerdict.Kind.FITS && shortage != null);
            Remedy remedy = isOption ? reduction(verdict.nodeId(), List.of()) : null;
            double part =
                    remedy == null ? Double.MAX_VALUE : partOf(remedy.less(), requested) + partOf(remedy.lessNamed());
            if (part < bestPart) {
                bestPart = part;
                best = remedy;
            }
        }
        return best != null ? best : withoutConditions(verdicts);
    }

    /**
     * The amounts by which the request exceeds the node's free capacity or its accounts; null if something else is
     * lacking, or nothing would be left of an amount.
     */
    private @Nullable Remedy reduction(String nodeId, List<String> conditions) {
        int ordinal = Objects.requireNonNull(proposal.view().node(nodeId)).ordinal();
        Wish request = groupContext.request(0, Wish.Where.ANYWHERE, false);
        Charge ofAccounts = accountExcess(ordinal);
        if (ofAccounts == null
                || !(search.lacksOnlyAmounts(request, ordinal) || search.shortage(request, ordinal) == null)) {
            return null;
        }
        Resources ofNode = search.excess(request, ordinal);
        Resources less = new Resources(
                (int) Math.max(ofNode.cpuMhz(), ofAccounts.ofQuota().cpuMhz()),
                (int) Math.max(ofNode.memoryMb(), ofAccounts.ofQuota().memoryMb()),
                ofNode.diskMb());
        NamedAmounts named = (amounts.isEmpty() ? amounts : amounts.beyond(proposal.freeAmounts(ordinal)))
                .max(ofAccounts.ofQuota().amounts());
        NamedAmounts ofLimits = ofAccounts.ofLimits();
        NamedAmounts limits =
                GroupAmounts.ofLimits(groupContext.group(), proposal.view().level());
        Resources requested = groupContext.group().resources();
        boolean leavesSomething = less.cpuMhz() < requested.cpuMhz()
                && less.memoryMb() < requested.memoryMb()
                && amounts.beyond(named).size() == amounts.size()
                && limits.beyond(ofLimits).size() == limits.size();
        if (!leavesSomething || (less.equals(Resources.NONE) && named.isEmpty() && ofLimits.isEmpty())) {
            return null;
        }
        QuotaShortage quota = shortage == null ? null : shortage.quota();
        return new Remedy(nodeId, less, conditions, named, ofLimits, quota == null ? "" : quota.quota());
    }

    /** Null if no smaller request is sure to fit the accounts on this node, whose cores or devices may count. */
    private @Nullable Charge accountExcess(int ordinal) {
        AccountFilter accounts = groupContext.accounts();
        if (shortage == null || accounts == null) {
            return Charge.NONE;
        }
        return accounts.admits(ordinal) ? shortage.excess() : null;
    }

    private double partOf(NamedAmounts less) {
        return IntStream.range(0, less.size())
                .mapToDouble(i -> (double) less.amountAt(i) / amounts.get(less.nameAt(i)))
                .sum();
    }

    private static double partOf(Resources less, Resources requested) {
        double sum = 0;
        for (Dimension dimension : Dimension.values()) {
            int all = dimension.of(requested);
            sum += all == 0 ? 0 : (double) dimension.of(less) / all;
        }
        return sum;
    }

    /**
     * Tries to remove constraints: nodes excluded by the same constraints are tried together, the fewest constraints
     * first.
     */
    private @Nullable Remedy withoutConditions(List<NodeVerdict> verdicts) {
        Map<List<Constraint>, List<String>> nodesByConditions = new LinkedHashMap<>();
        for (NodeVerdict verdict : verdicts) {
            List<Constraint> unmet = verdict.kind() == NodeVerdict.Kind.FILTERED ? unmet(verdict) : List.of();
            if (!unmet.isEmpty()) {
                nodesByConditions
                        .computeIfAbsent(unmet, unused -> new ArrayList<>())
                        .add(verdict.nodeId());
            }
        }
        return nodesByConditions.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> entry.getKey().size()))
                .map(entry -> remedy(entry.getKey(), entry.getValue()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** The constraints that exclude the node; empty if something else excludes it as well. */
    private List<Constraint> unmet(NodeVerdict verdict) {
        int ordinal =
                Objects.requireNonNull(proposal.view().node(verdict.nodeId())).ordinal();
        List<Constraint> unmet = groupContext.feasibility().unmetConstraints(ordinal);
        List<Constraint> written =
                constraints().filter(unmet::contains).distinct().toList();
        return written.containsAll(unmet) ? written : List.of();
    }

    private Stream<Constraint> constraints() {
        return Stream.concat(
                groupContext.version().spec().constraints().stream(),
                Stream.concat(
                        groupContext.group().constraints().stream(),
                        groupContext.group().tasks().stream().flatMap(task -> task.constraints().stream())));
    }

    /**
     * A remedy on the first node that accepts the allocation without the constraints; otherwise one that also reduces
     * the request.
     */
    private @Nullable Remedy remedy(List<Constraint> constraints, List<String> nodeIds) {
        Job job = groupContext.version().spec();
        TaskGroup group = groupContext.group();
        List<Task> tasks = group.tasks().stream()
                .map(task -> task.withConstraints(without(task.constraints(), constraints)))
                .toList();
        GroupFeasibility relaxed = memo.of(
                job.withConstraints(without(job.constraints(), constraints)),
                group.withTasks(tasks).withConstraints(without(group.constraints(), constraints)),
                proposal.view());
        relaxed.use(proposal, 0);
        List<String> written = constraints.stream()
                .map(constraint -> constraint.toString().strip())
                .toList();
        Wish request = groupContext.request(0, Wish.Where.ANYWHERE, false);
        Remedy fallback = null;
        for (String nodeId : nodeIds) {
            int ordinal = Objects.requireNonNull(proposal.view().node(nodeId)).ordinal();
            if (relaxed.reason(ordinal) != null) {
                continue;
            }
            if (shortage == null && search.shortage(request, ordinal) == null) {
                return new Remedy(nodeId, Resources.NONE, written);
            }
            fallback = fallback == null ? reduction(nodeId, written) : fallback;
        }
        return fallback;
    }

    private static List<Constraint> without(List<Constraint> all, List<Constraint> some) {
        return all.stream().filter(constraint -> !some.contains(constraint)).toList();
    }
}
