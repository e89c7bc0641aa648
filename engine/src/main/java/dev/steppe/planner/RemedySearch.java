package dev.steppe.planner;

import dev.steppe.capacity.Dimension;
import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupResources;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.reason.CodedReason;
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
    private final Usage usage;
    private final NamedAmounts amounts;
    private final NamedAmounts limits;
    private final PartReduction parts;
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
        limits = GroupAmounts.ofLimits(terms.group(), proposal.view().level());
        usage = Usage.of(terms.group());
        parts = new PartReduction(terms, proposal);
    }

    /** The smallest change; null if no change of these kinds would help. */
    @Nullable
    Remedy find(List<NodeVerdict> verdicts) {
        Remedy best = null;
        double bestFraction = Double.MAX_VALUE;
        for (NodeVerdict verdict : verdicts) {
            boolean isOption = switch (verdict.kind()) {
                case EXHAUSTED -> true;
                case FITS -> shortage != null;
                case FILTERED -> parts.hasParts(); // It may have too few devices even when it is empty.
            };
            boolean isFiltered = verdict.kind() == NodeVerdict.Kind.FILTERED;
            Remedy remedy = isOption ? reduction(verdict.nodeId(), List.of(), isFiltered) : null;
            double fraction = remedy == null ? Double.MAX_VALUE : fractionOf(remedy);
            if (fraction < bestFraction) {
                bestFraction = fraction;
                best = remedy;
            }
        }
        return best != null ? best : withoutConditions(verdicts);
    }

    /**
     * The amounts by which the request exceeds the node's free capacity or its accounts; null if something else is
     * lacking, or nothing would be left of an amount.
     *
     * @param isFiltered whether the node is infeasible unless the group requests fewer parts
     */
    private @Nullable Remedy reduction(String nodeId, List<String> conditions, boolean isFiltered) {
        int ordinal = Objects.requireNonNull(proposal.view().node(nodeId)).ordinal();
        Wish request = groupContext.request(0, Wish.Where.ANYWHERE, false);
        Remedy remedy = null;
        if (parts.hasParts()) {
            remedy = parts.largestOn(ordinal, (smaller, held) -> {
                Remedy possible = reductionOf(smaller, held, ordinal, conditions);
                return possible != null && isFiltered && !isFeasible(smaller, ordinal) ? null : possible;
            });
        } else if (search.lacksOnlyAmounts(request, ordinal) || search.shortage(request, ordinal) == null) {
            remedy = reductionOf(groupContext.group(), Held.NONE, ordinal, conditions);
        }
        return remedy != null && remedy.reduces() ? remedy : null;
    }

    /** The reduction for the group, or for a copy of it with fewer parts, to which the node offers {@code held}. */
    private @Nullable Remedy reductionOf(TaskGroup smaller, Held held, int ordinal, List<String> conditions) {
        Node node = proposal.view().nodeAt(ordinal).node();
        Resources need = GroupResources.of(smaller).on(node);
        AccountFilter accounts = groupContext.accounts();
        // What cores and devices take from a quota depends on the node.
        AccountBudget.Shortage lack =
                parts.hasParts() && accounts != null ? accounts.budget().shortage(Charge.of(need, held)) : shortage;
        Charge excess = lack == null ? Charge.NONE : lack.excess();
        if (excess == null) {
            return null;
        }
        Resources free = search.free(ordinal);
        Resources less = new Resources(
                (int) Math.max(need.cpuMhz() - free.cpuMhz(), excess.ofQuota().cpuMhz()),
                (int) Math.max(
                        need.memoryMb() - free.memoryMb(), excess.ofQuota().memoryMb()),
                Math.max(0, need.diskMb() - free.diskMb()));
        NamedAmounts named = (amounts.isEmpty() ? amounts : amounts.beyond(proposal.freeAmounts(ordinal)))
                .max(excess.ofQuota().amounts());
        Resources requested = groupContext.group().resources();
        boolean leavesSomething = (less.cpuMhz() == 0 || less.cpuMhz() < requested.cpuMhz())
                && less.memoryMb() < requested.memoryMb()
                && amounts.beyond(named).size() == amounts.size()
                && limits.beyond(excess.ofLimits()).size() == limits.size();
        if (!leavesSomething) {
            return null;
        }
        Usage fewer = usage.minus(Usage.of(smaller));
        CodedReason quota = shortage == null ? null : shortage.quota();
        return new Remedy(
                node.id(),
                less,
                conditions,
                named,
                excess.ofLimits(),
                new Remedy.Parts((int) fewer.coreCount(), fewer.devices()),
                quota == null ? "" : quota.argument("quota"));
    }

    private boolean isFeasible(TaskGroup smaller, int ordinal) {
        GroupFeasibility feasibility = memo.of(groupContext.version().spec(), smaller, proposal.view());
        feasibility.use(proposal, 0);
        return feasibility.reason(ordinal) == null;
    }

    /** The sum of the fractions by which the remedy reduces what the group requests of a node. */
    private double fractionOf(Remedy remedy) {
        double sum = fraction(remedy.lessParts().coreCount(), usage.coreCount());
        for (Dimension dimension : Dimension.values()) {
            sum += fraction(
                    dimension.of(remedy.less()),
                    dimension.of(groupContext.group().resources()));
        }
        for (Map.Entry<String, Long> device :
                remedy.lessParts().deviceThousandths().entrySet()) {
            sum += fraction(device.getValue(), usage.devices().getOrDefault(device.getKey(), 0L));
        }
        for (Map.Entry<String, Long> amount : remedy.lessNamed().toMap().entrySet()) {
            sum += fraction(amount.getValue(), amounts.get(amount.getKey()));
        }
        return sum;
    }

    private static double fraction(long less, long requested) {
        return requested == 0 ? 0 : (double) less / requested;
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
                nodesByConditions.computeIfAbsent(unmet, _ -> new ArrayList<>()).add(verdict.nodeId());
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
            fallback = fallback == null ? reduction(nodeId, written, false) : fallback;
        }
        return fallback;
    }

    private static List<Constraint> without(List<Constraint> all, List<Constraint> some) {
        return all.stream().filter(constraint -> !some.contains(constraint)).toList();
    }
}
