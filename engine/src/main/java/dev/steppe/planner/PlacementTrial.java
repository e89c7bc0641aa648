package dev.steppe.planner;

import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.Confinement;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.MemberValues;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.rank.NodeFilter;
import dev.steppe.rank.PlacementChoice;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Shard;
import dev.steppe.rank.Wish;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Tries single placements and stops of any jobs on one view, by the planner's rules and with its search, and takes them
 * back. It preempts nothing, and leaves quotas and limits to an {@link AccountTrial}. Used by one thread.
 */
public final class PlacementTrial {
    /** No node takes the allocation. */
    public static final int NO_NODE = -1;

    private static final int CONTEXTS_MAX = 64;

    private final FeasibilityMemo memo;
    private final PlacementSearch search;
    private final Map<List<Object>, GroupContext> contexts = new HashMap<>(); // look-up only
    private ProposedState proposal;
    private @Nullable GroupContext latest;

    /** Allocation {@code ordinal} of a group. */
    public record Work(JobVersion version, TaskGroup group, int ordinal) {
        /** The successor of an allocation in a move, which runs the same version. */
        public static Work of(Allocation row, StateView view) {
            JobVersion version = Objects.requireNonNull(view.job(row.slot().job()));
            if (!row.origin().isOf(version)) {
                version = Objects.requireNonNullElse(
                        view.jobVersion(version.key(), row.origin().jobVersion()), version);
            }
            return new Work(
                    version,
                    version.spec().group(row.slot().group()).orElseThrow(),
                    row.slot().ordinal());
        }

        public Allocation.Slot slot() {
            return new Allocation.Slot(version.key(), group.name(), ordinal);
        }
    }

    /** A trial on the unchanged view. */
    public PlacementTrial(StateView view, List<Scorer> scorers, PluginChecks checks) {
        // No later check of the chosen nodes would notice a check that tells the nodes of a family apart.
        memo = new FeasibilityMemo(
                PlannerConfig.DEFAULT.conditionSetsMax(), checks.isEmpty() ? checks : checks.forEachNode());
        search = new PlacementSearch(
                Shard.WHOLE, new FeasibleNodeReader(ConditionParser.in(view::follows)), null, scorers);
        proposal = new ProposedState(view);
        search.show(proposal);
    }

    /** Forgets all changes, and goes on with this view of the same history. */
    public void reset(StateView view) {
        proposal = new ProposedState(view);
        search.show(proposal);
        contexts.clear();
        latest = null;
    }

    /** Answers which nodes meet the requirements of the work that depend on no other allocation. */
    public GroupFeasibility feasibilityOf(Work work) {
        return memo.of(work.version(), work.group(), proposal.view());
    }

    /** The work's requirements, which are equal for work to which {@link #feasibilityOf} gives equal answers. */
    public FeasibilityMemo.Requirements requirementsOf(Work work) {
        return memo.requirements(work.version().spec(), work.group());
    }

    /** The first rule that the work would break on the node, whatever is free there; null if there is none. */
    public @Nullable CodedReason violation(Work work, int node) {
        return use(work).feasibility().reason(node);
    }

    /** Why the work cannot be placed on the node; null if it can. */
    public @Nullable CodedReason refusal(Work work, int node) {
        CodedReason reason =
                proposal.view().nodeAt(node).isReady() ? violation(work, node) : ReasonCode.TARGET_NOT_READY.reason();
        return reason != null ? reason : search.shortage(wishOn(node, work), node);
    }

    /** The best of the nodes that {@code isOption} accepts, or {@link #NO_NODE}. */
    public int choose(Work work, IntPredicate isOption) {
        GroupContext context = use(work);
        search.forgetRefusals();
        PlacementChoice choice = search.choose(
                context.request(work.ordinal(), Wish.Where.ANYWHERE, false), new Narrowed(context, isOption));
        return choice == null ? NO_NODE : choice.nodeOrdinal();
    }

    private record Narrowed(NodeFilter all, IntPredicate isOption) implements NodeFilter {
        @Override
        public boolean admits(int ordinal, int nodeClass) {
            return isOption.test(ordinal) && all.admits(ordinal, nodeClass);
        }

        @Override
        public int nextClass(int nodeClass) {
            return all.nextClass(nodeClass);
        }

        @Override
        public int @Nullable [] onlyNodes() {
            return all.onlyNodes();
        }
    }

    /** Places the work on the node, and returns its provisional allocation; null if the node refuses it. */
    public @Nullable Allocation place(Work work, int node) {
        Wish wish = wishOn(node, work);
        Held held = refusal(work, node) == null ? search.partsOn(wish, node) : null;
        if (held == null) {
            return null;
        }
        Allocation.Origin origin = new Allocation.Origin(
                work.version().indexes().createIndex(), work.version().version(), 0);
        Allocation row = new Allocation(
                proposal.latestId(),
                work.slot(),
                search.nodeId(node),
                origin,
                search.requestedOn(wish, node),
                null,
                0,
                Allocation.Status.PENDING,
                0,
                0,
                held,
                History.NONE);
        search.place(PlanPlacements.of(row, node, proposal.view()), 0);
        return row.under(proposal.latestId());
    }

    /** Reverts {@link #place}. */
    public void withdraw(Allocation provisional) {
        search.withdraw(provisional);
    }

    /** Frees the resources of a live allocation of the view. */
    public void stop(Allocation live) {
        search.stop(live);
    }

    /** Reverts {@link #stop}. */
    public void keep(Allocation live) {
        search.keep(live);
    }

    /** The request that scorers get for the work. */
    public Wish wishOf(Work work) {
        return use(work).request(work.ordinal(), Wish.Where.ANYWHERE, false);
    }

    private Wish wishOn(int node, Work work) {
        return use(work).request(work.ordinal(), Wish.Where.only(search.nodeId(node)), false);
    }

    private GroupContext use(Work work) {
        GroupContext context = latest;
        if (context == null
                || !context.version().key().equals(work.version().key())
                || !context.areOf(work.version(), work.group().name())) {
            search.resume(); // Otherwise the search would report each change to the terms of all groups so far.
            if (contexts.size() == CONTEXTS_MAX) {
                contexts.clear();
            }
            context = contexts.computeIfAbsent(
                    List.of(
                            work.version().key(),
                            work.version().version(),
                            work.group().name()),
                    _ -> contextOf(work));
            latest = context;
        }
        context.feasibility().use(proposal, work.ordinal());
        return context;
    }

    private GroupContext contextOf(Work work) {
        StateView view = proposal.view();
        SchedulerConfig config =
                view.config().in(view.pool(work.version().spec().nodePool()));
        return new GroupContext(work.version(), work.group(), config, withMembers(work), null, null);
    }

    private GroupFeasibility withMembers(Work work) {
        Confinement confinement = confinementOf(work);
        return confinement == null
                ? feasibilityOf(work)
                : memo.of(work.version().spec(), work.group(), proposal.view(), confinement);
    }

    /**
     * The domain to which work with a required topology is confined: where its gang runs in the view, and so none if
     * the gang does not run. Null for other work.
     */
    public @Nullable Confinement confinementOf(Work work) {
        StateView view = proposal.view();
        Topology topology = Domains.topologyOf(work.version().spec(), view);
        if (!topology.isRequired()) {
            return null;
        }
        Domains domains = memo.domains(topology.attribute(), view);
        List<Integer> main = new MemberValues(work.version(), view, id -> false)
                .in(domains).stream().limit(1).toList();
        return new Confinement(domains, main, Confinement.Cause.MEMBERS, 1);
    }
}
