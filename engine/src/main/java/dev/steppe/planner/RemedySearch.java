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
 * Finds the smallest change that would let a group find a node. Reducing the request is preferred to removing
 * constraints, and few constraints to many; among reductions, the smallest relative to the request wins. Used for one
 * report.
 */
final class RemedySearch {
    private final ProposedState proposal;
    private final PlacementSearch search;
    private final FeasibilityMemo memo;
    private final GroupContext groupContext;
    private final NamedAmounts amounts;

    /** A search for the group of {@code terms} on {@code proposal}, the state that {@code search} uses. */
    RemedySearch(ProposedState proposal, PlacementSearch search, FeasibilityMemo memo, GroupContext terms) {
        this.proposal = proposal;
        this.search = search;
        this.memo = memo;
        this.groupContext = terms;
        amounts = GroupAmounts.ofNode(terms.group(), proposal.view().level());
    }

    /** The smallest change; null if no change of these kinds would help. */
    @Nullable
    Remedy find(List<NodeVerdict> verdicts) {
        Remedy best = null;
        double bestPart = Double.MAX_VALUE;
        Resources requested = groupContext.group().resources();
        for (NodeVerdict verdict : verdicts) {
            Resources less = verdict.kind() == NodeVerdict.Kind.EXHAUSTED ? excess(requested, verdict.nodeId()) : null;
            double part =
                    less == null ? Double.MAX_VALUE : partOf(less, requested) + partOf(namedExcess(verdict.nodeId()));
            if (less != null && part < bestPart) {
                bestPart = part;
                best = new Remedy(verdict.nodeId(), less, List.of(), namedExcess(verdict.nodeId()));
            }
        }
        return best != null ? best : withoutConditions(verdicts);
    }

    /** The amounts by which the request exceeds the node's free capacity; null if the node lacks something else. */
    private @Nullable Resources excess(Resources requested, String nodeId) {
        int ordinal = Objects.requireNonNull(proposal.view().node(nodeId)).ordinal();
        Wish request = groupContext.request(0, Wish.Where.ANYWHERE, false);
        if (!search.lacksOnlyAmounts(request, ordinal)) {
            return null;
        }
        NamedAmounts named = namedExcess(nodeId);
        Resources less = search.excess(request, ordinal);
        boolean leavesSomething = less.cpuMhz() < requested.cpuMhz()
                && less.memoryMb() < requested.memoryMb()
                && amounts.minus(named).size() == amounts.size();
        return (less.equals(Resources.NONE) && named.isEmpty()) || !leavesSomething ? null : less;
    }

    private NamedAmounts namedExcess(String nodeId) {
        return amounts.isEmpty()
                ? amounts
                : amounts.beyond(proposal.freeAmounts(
                        Objects.requireNonNull(proposal.view().node(nodeId)).ordinal()));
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
            if (search.shortage(request, ordinal) == null) {
                return new Remedy(nodeId, Resources.NONE, written);
            }
            Resources less = fallback == null ? excess(group.resources(), nodeId) : null;
            fallback = less == null ? fallback : new Remedy(nodeId, less, written, namedExcess(nodeId));
        }
        return fallback;
    }

    private static List<Constraint> without(List<Constraint> all, List<Constraint> some) {
        return all.stream().filter(constraint -> !some.contains(constraint)).toList();
    }
}
