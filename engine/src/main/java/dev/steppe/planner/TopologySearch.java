package dev.steppe.planner;

import dev.steppe.feasible.Confinement;
import dev.steppe.feasible.Confinement.Cause;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.MemberValues;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.DomainLosses.Loss;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Shard;
import dev.steppe.rank.Wish;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.reconcile.ReconcileResult.Placement;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the {@link Domains} in which a gang with a {@link Topology} is planned; see
 * {@code engine/docs/jobs/all-at-once.md}, Topology. Used for one attempt.
 *
 * <p><b>Goal.</b> The smallest domain with room, so that large ones stay whole; without any, the one with the least
 * loss by preemption. Planning the gang on the fleet once for each domain would cost their product.
 *
 * <p><b>Method.</b> One pass over the fleet counts the places in each domain ({@link DomainRoom}). The count knows only
 * amounts, so a <em>trial</em> then drafts the gang's plan on the nodes of a promising domain, by all the planner's
 * rules. If no domain has free room, a second pass estimates the losses ({@link DomainLosses}), and trials compare the
 * domains with the lowest estimates. A gang that only prefers one value evicts in no trial, and tries several domains
 * together instead. The planner then makes its plan in the chosen domains, also if the gang does not fit there: that
 * gives the reasons.
 *
 * <p><b>Example.</b> Racks have 3, 10 and 6 free nodes, and a gang needs 4. The count rules out the first rack, and the
 * trial in the third succeeds. With 250 racks of 40 nodes that is 10,000 visits for the count, and 160 each for the
 * trial and the plan.
 */
final class TopologySearch {
    /**
     * The number of domains that are tried from the smallest upwards, and then from the largest downwards. An obstacle
     * in all of these, such as the gang's quota, very likely applies to the other domains too.
     */
    private static final int TRIALS_MAX = 16;

    /**
     * The number of domains whose exact losses are compared. Trials with victims are costly, and estimates seldom
     * misjudge more domains.
     */
    private static final int COMPARED_MAX = 8;

    private static final SchedulerConfig.Preemption NO_PREEMPTION =
            new SchedulerConfig.Preemption(false, false, false, false);

    private final JobVersion job;
    private final Topology topology;
    private final StateView view;
    private final FeasibilityMemo memo;
    private final Domains domains;
    private final MemberValues live;
    private @Nullable Confinement confinement; // null = the whole fleet
    private boolean mayEvict = true;
    private int memberCount;
    private long visitedCount;

    /**
     * What the attempt lends to the search.
     *
     * @param restart takes back all that {@code search} has placed and stopped, and gives its new state
     * @param trial drafts the plan from the beginning, with {@code source}; null if a member finds no node
     */
    record Tools(
            PlanDraft.TermsSource source,
            PlacementSearch search,
            Shard shard,
            Supplier<ProposedState> restart,
            Supplier<@Nullable PlanDraft> trial) {}

    private record Estimate(int domain, Loss loss) {}

    private TopologySearch(JobVersion job, Topology topology, StateView view, FeasibilityMemo memo) {
        this.job = job;
        this.topology = topology;
        this.view = view;
        this.memo = memo;
        domains = memo.domains(topology.attribute(), view);
        live = new MemberValues(job, view, id -> false);
    }

    /** A search for the job; null unless the job has a topology. */
    static @Nullable TopologySearch of(JobVersion job, StateView view, FeasibilityMemo memo) {
        Topology topology = Domains.topologyOf(job.spec(), view);
        return topology.isNone() ? null : new TopologySearch(job, topology, view, memo);
    }

    /** Whether a member on the node may be updated in place. */
    boolean letsStay(Node node) {
        String value = live.valueOn(node);
        return !topology.isRequired() || (value != null && value.equals(live.main()));
    }

    /** The feasibility of a group in the current trial, or in the plan after {@link #choose}. */
    GroupFeasibility feasibility(JobVersion version, TaskGroup group) {
        return confinement == null ? memo.of(version, group, view) : memo.of(version.spec(), group, view, confinement);
    }

    /**
     * The configuration for the current trial or the plan. Where the gang fits without victims, no order of its groups
     * may evict.
     */
    SchedulerConfig config(SchedulerConfig ofPool) {
        return mayEvict
                ? ofPool
                : new SchedulerConfig(
                        ofPool.algorithm(),
                        NO_PREEMPTION,
                        ofPool.memoryOversubscription(),
                        ofPool.rejectsJobs(),
                        ofPool.pausesPlanning());
    }

    /** How many nodes the passes over the fleet have looked at. */
    long visitedCount() {
        return visitedCount;
    }

    /**
     * Chooses the domains for the placements of {@code wanted}. The planner must then begin its search anew.
     *
     * @param isGuess whether plans are in flight, whose allocations cannot be evicted
     */
    void choose(ReconcileResult wanted, Tools tools, boolean isGuess) {
        List<Placement> placements = wanted.placements();
        memberCount = placements.stream().mapToInt(Placement::count).sum();
        ProposedState proposal = afterStops(wanted, tools);
        List<Integer> own = new MemberValues(job, view, proposal::isStopped).in(domains);
        if (topology.isRequired() && !own.isEmpty()) {
            boolean fits = trial(own.subList(0, 1), false, tools) != null;
            confine(own.subList(0, 1), Cause.MEMBERS, !fits);
            return;
        }
        DomainRoom room = survey(placements, proposal, tools);
        List<Integer> singles = own.isEmpty() ? singles(room, placements, tools) : own.subList(0, 1);
        boolean mayPreempt =
                !isGuess && view.config().preemption().isAllowedFor(job.spec().type());
        for (int domain : singles) {
            if (room.mayFit(domain) && fitsFreely(List.of(domain), tools)) {
                return;
            }
        }
        if (!topology.isRequired()) {
            chooseSeveral(room, own, tools);
        } else if (!mayPreempt || !chooseByLoss(room, afterStops(wanted, tools), tools)) {
            confine(room.byPart().stream().limit(1).toList(), Cause.MOST_ROOM, true);
        }
    }

    /** Begins the search anew, without the members that the plan stops or replaces. */
    private ProposedState afterStops(ReconcileResult wanted, Tools tools) {
        ProposedState proposal = tools.restart.get();
        Stream.concat(wanted.stops().stream(), wanted.placements().stream().map(Placement::stop))
                .filter(Objects::nonNull)
                .map(Plan.Stop::id)
                .forEach(id -> tools.search.stop(Objects.requireNonNull(view.allocation(id))));
        return proposal;
    }

    private DomainRoom survey(List<Placement> placements, ProposedState proposal, Tools tools) {
        List<MemberDemand> groups = MemberDemand.ofGroups(placements, tools.source, tools.search);
        groups.forEach(group -> visitedCount += group.feasible().cardinality());
        boolean isOnePerNode = placements.stream()
                .allMatch(each -> PlacementConstraints.keepHostsDistinct(
                        each.version().spec().constraints()));
        MemberDemand all = groups.size() == 1 ? groups.get(0) : MemberDemand.together(groups, isOnePerNode);
        // Without this offset, concurrent planners would all choose the same domain among equals.
        long firstOrdinal = (long) view.nodeCount() * tools.shard.position() / tools.shard.shardCount();
        return new DomainRoom(domains, groups, all, (int) firstOrdinal, tools.search, proposal);
    }

    /** Where a gang that is replaced whole has its data or runs now; {@link Domains#NONE} if nowhere. */
    private int homeOf(Placement first, Tools tools) {
        GroupContext terms = tools.source.terms(first.version(), first.group());
        NodeRow preferred =
                view.node(NodePreference.of(first, null, terms, view).preferred());
        return preferred != null
                ? domains.ofNode(preferred.ordinal())
                : live.in(domains).stream().findFirst().orElse(Domains.NONE);
    }

    /** The domains to try for free room, in order. Those without GPUs come first if all members spare GPU nodes. */
    private List<Integer> singles(DomainRoom room, List<Placement> placements, Tools tools) {
        int home = homeOf(placements.get(0), tools);
        List<Integer> fitting = room.byRoom().stream().filter(room::mayFit).toList();
        Set<Integer> singles = new LinkedHashSet<>(home == Domains.NONE ? List.of() : List.of(home));
        if (placements.stream().allMatch(placement -> sparesGpuNodes(placement, tools))) {
            addTightestAndRoomiest(
                    fitting.stream()
                            .filter(domain ->
                                    IntStream.of(domains.nodesOf(domain)).noneMatch(tools.search::hasGpus))
                            .toList(),
                    singles);
        }
        addTightestAndRoomiest(fitting, singles);
        return List.copyOf(singles);
    }

    private static boolean sparesGpuNodes(Placement placement, Tools tools) {
        GroupContext terms = tools.source.terms(placement.version(), placement.group());
        return tools.search.sparesGpuNodes(terms.request(0, Wish.Where.ANYWHERE, false));
    }

    private static void addTightestAndRoomiest(List<Integer> fitting, Set<Integer> singles) {
        int count = Math.min(TRIALS_MAX, fitting.size());
        singles.addAll(fitting.subList(0, count));
        for (int i = 1; i <= count; i++) {
            singles.add(fitting.get(fitting.size() - i));
        }
    }

    /** Doubles the number of domains after each failed trial. In the end the gang is planned like any other. */
    private void chooseSeveral(DomainRoom room, List<Integer> own, Tools tools) {
        List<Integer> fewest = room.fewest(own);
        Set<Integer> ordered = new LinkedHashSet<>(fewest);
        ordered.addAll(room.byPart());
        for (int count = fewest.size(); count > 0; count = count < ordered.size() ? 2 * count : 0) {
            if (fitsFreely(ordered.stream().limit(count).toList(), tools)) {
                return;
            }
        }
        confinement = null;
        mayEvict = true;
    }

    private boolean chooseByLoss(DomainRoom room, ProposedState proposal, Tools tools) {
        DomainLosses losses =
                new DomainLosses(room, proposal, job.key(), job.spec().priority());
        List<Estimate> estimates = new ArrayList<>();
        for (int domain : room.byRoom()) {
            int[] nodes = domains.nodesOf(domain);
            visitedCount += nodes.length;
            Loss loss = losses.estimate(nodes);
            if (loss != null) {
                estimates.add(new Estimate(domain, loss));
            }
        }
        estimates.sort(Comparator.comparing(Estimate::loss)); // stable: the best fit first among equals
        Estimate best = null;
        int comparedCount = 0;
        for (Estimate next : estimates.subList(0, Math.min(2 * TRIALS_MAX, estimates.size()))) {
            if (best != null
                    && (comparedCount == COMPARED_MAX
                            || best.loss.count() == 0
                            || best.loss.priority() < next.loss.priority())) {
                break;
            }
            PlanDraft draft = trial(List.of(next.domain), true, tools);
            if (draft != null) {
                draft.spareVictims();
                Loss loss = Loss.of(draft.evictions(), view);
                best = best == null || loss.compareTo(best.loss) < 0 ? new Estimate(next.domain, loss) : best;
                comparedCount++;
            }
        }
        if (best != null) {
            confine(List.of(best.domain), Cause.CHOICE, true);
        }
        return best != null;
    }

    /** Chooses these domains if the gang fits there without victims. */
    private boolean fitsFreely(List<Integer> chosen, Tools tools) {
        boolean fits = trial(chosen, false, tools) != null;
        if (fits) {
            confine(chosen, Cause.CHOICE, false);
        }
        return fits;
    }

    private @Nullable PlanDraft trial(List<Integer> chosen, boolean evicts, Tools tools) {
        confine(chosen, Cause.TRIAL, evicts);
        return tools.trial.get();
    }

    private void confine(List<Integer> chosen, Cause cause, boolean evicts) {
        confinement = new Confinement(domains, chosen, cause, memberCount);
        mayEvict = evicts;
    }
}
