package dev.steppe.planner;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Shard;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.proposal.RecordCache;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Plans evaluations, one at a time, each on one view. Owned by one planner agent; several planners run concurrently and
 * share nothing but views. A planner keeps what outlasts an attempt; an {@link EvaluationPlanner} makes each attempt.
 *
 * <p>Conflicts between planners are expected: a plan records what its planner read, and apply refuses the parts that
 * are outdated. Equal evaluations on equal views give equal plans if the planners have equal configurations.
 *
 * <p>A planner need not wait for its plans: {@link #submitted} plans count as committed until a view contains them or
 * they are {@link #withdrawn}. Meanwhile it sees less free capacity than there may be: a plan may be refused, and its
 * stops free nothing yet. An attempt is therefore not {@link PlanAttempt#isSure() sure} if it concludes anything from a
 * lack of capacity: a failure, an eviction, or a stop of an allocation that cannot stay on its node.
 */
public final class Planner {
    /** A gang's survey assigns the devices of a node or lists its victims, where a search only compares numbers. */
    private static final int VISITS_PER_SURVEYED_NODE = 16;

    private final PlannerConfig config;
    private final List<Scorer> scorers;
    private final PluginChecks checks;
    private Shard shard;
    private FeasibilityMemo memo;
    private boolean checksEachNode;
    private boolean sparesVictims = true;
    private boolean packsGangs = true;
    private final @Nullable RecordCache records; // kept only for scorers, which may read every node for every plan
    private ConditionParser conditionParser = ConditionParser.NEWEST;
    private @Nullable PlacementSearch search; // created on demand
    private @Nullable PreemptionSearch victimSearch; // the preemption part of that search
    private int nodeCountMax; // the largest fleet in any view so far
    private long visitedBefore; // by earlier searches
    private long surveyedCount;
    private long copiedBefore;
    private final PlansInFlight inFlight = new PlansInFlight();
    private final GrantedNodes grantedNodes = new GrantedNodes();
    private final EndedAllocationsCache endedCache = new EndedAllocationsCache();
    private final UnsettledNodes.Cache waitingSystemJobs = new UnsettledNodes.Cache();
    private @Nullable ProposedState latest; // the state under the plan of the last attempt
    private @Nullable PlanPlacements latestPlacements; // the placements of that plan
    private @Nullable ProposedState context; // the view plus all plans in flight, as known to the search
    private boolean latestExtends; // whether that plan raises time limits into what reservations leave
    private boolean foundNothingToTake; // in the last attempt that was not sure

    /** A planner with the built-in score terms. */
    public Planner(PlannerConfig config) {
        this(config, List.of());
    }

    /** A planner with additional score terms of the embedder. */
    public Planner(PlannerConfig config, List<Scorer> scorers) {
        this(config, scorers, PluginChecks.installed());
    }

    /** A planner with additional score terms, and with these checks in place of the installed checks. */
    public Planner(PlannerConfig config, List<Scorer> scorers, PluginChecks checks) {
        this.checks = checks;
        this.config = config;
        this.scorers = scorers;
        shard = config.shard();
        records = scorers.isEmpty() ? null : new RecordCache();
        memo = new FeasibilityMemo(config.conditionSetsMax(), checks);
    }

    /** A planner like this one that has seen no view, for a state that does not continue the earlier ones. */
    public Planner renewed() {
        return new Planner(config, scorers, checks);
    }

    public PlannerConfig config() {
        return config;
    }

    /** Searches this shard first from now on. A change of the shard costs a pass over the nodes. */
    public void assign(Shard newShard) {
        if (!newShard.equals(shard)) {
            shard = newShard;
            context = null;
            renewSearch();
        }
    }

    /**
     * A planner like this one that keeps the caches of nodes, but refers to no job, allocation or earlier view. If a
     * quarter of the nodes are gone, the caches are dropped too, as they are sized by the fleet. This planner must have
     * no plans in flight, and is not used afterwards.
     *
     * @param newest continues the views that this planner has seen
     */
    public Planner successor(StateView newest) {
        Planner next = renewed();
        if (search == null || victimSearch == null || newest.nodeCount() < nodeCountMax - nodeCountMax / 4) {
            return next;
        }
        memo.keepOnlyNodesOf(newest);
        next.shard = shard;
        next.memo = memo;
        next.checksEachNode = checksEachNode;
        next.conditionParser = conditionParser;
        next.nodeCountMax = nodeCountMax;
        FeasibleNodeReader feasible = new FeasibleNodeReader(conditionParser);
        next.victimSearch = victimSearch.successor(feasible, newest);
        next.search = search.successor(feasible, next.victimSearch, newest);
        return next;
    }

    /** The checks that the embedder has added. */
    public PluginChecks checks() {
        return checks;
    }

    /** The embedder's terms of the score. */
    public List<Scorer> scorers() {
        return scorers;
    }

    /** Keeps every eviction that a placement has chosen, so that an oracle can follow its plans row by row. */
    static Planner withoutSparing() {
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        planner.sparesVictims = false;
        return planner;
    }

    /** Places gangs by scores alone, so that an oracle can tell whether a gang needed its packing. */
    static Planner withoutPacking() {
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        planner.packsGangs = false;
        return planner;
    }

    private void renewSearch() {
        visitedBefore = visitedNodeCount();
        copiedBefore = copiedNodeCount();
        search = null;
    }

    PlacementSearch search() {
        if (search == null) {
            FeasibleNodeReader feasible = new FeasibleNodeReader(conditionParser);
            victimSearch = new PreemptionSearch(feasible);
            search = new PlacementSearch(shard, feasible, victimSearch, scorers);
        }
        return search;
    }

    /**
     * Plans the changes for the job of {@code evaluation} on {@code view}. The cost depends on the size of the job and
     * the searches for its allocations.
     */
    public PlanAttempt attempt(Evaluation evaluation, StateView view) {
        PlanAttempt result = new EvaluationPlanner(this, evaluation, proposalOn(view)).attempt();
        return beginsToCheckEachNode(result, view) ? attempt(evaluation, view) : result;
    }

    /** Plans for a job at {@code position} of the queue, which keeps off the nodes that jobs ahead of it claim. */
    public PlanAttempt attempt(Evaluation evaluation, StateView view, Claims claims, QueuePosition position) {
        return attempt(evaluation, view, claims, position, view.logTimeMs());
    }

    /** Plans under the claims at log time {@code nowMs}, which a view of a quiet region lags behind. */
    PlanAttempt attempt(Evaluation evaluation, StateView view, Claims claims, QueuePosition position, long nowMs) {
        EvaluationPlanner single = new EvaluationPlanner(this, evaluation, proposalOn(view));
        single.at(nowMs);
        single.yieldTo(claims, view.job(evaluation.job()), position);
        PlanAttempt result = single.attempt();
        return beginsToCheckEachNode(result, view) ? attempt(evaluation, view, claims, position, nowMs) : result;
    }

    /** What the reconciler wants, for a planner that has seen no view. Reads the fleet only if the reconciler does. */
    ReconcileResult wanted(Evaluation evaluation, StateView view) {
        JobVersion job = Objects.requireNonNull(view.job(evaluation.job()));
        changesParser(view);
        return new EvaluationPlanner(this, evaluation, new ProposedState(view)).wanted(job);
    }

    /**
     * Switches to checking every node if a check refuses a chosen node, and returns whether it did. Such a check tells
     * the nodes of a family apart, although it has not declared that.
     */
    private boolean beginsToCheckEachNode(PlanAttempt attempt, StateView view) {
        Plan plan = attempt.plan();
        if (checks.isEmpty() || checksEachNode || plan == null || CheckedRows.passOnTheirNodes(plan, view, checks)) {
            return false;
        }
        checksEachNode = true;
        memo = new FeasibilityMemo(config.conditionSetsMax(), checks.forEachNode());
        renewSearch();
        return true;
    }

    /** Records that the last attempt counts, and that its plan is being submitted if it has one. */
    void submitted(PlanAttempt attempt) {
        Plan plan = attempt.plan();
        if (plan != null && latestPlacements != null) {
            inFlight.add(plan, latestPlacements);
        } else if (plan != null && (!plan.stops().isEmpty() || latestExtends)) {
            inFlight.add(plan, new PlanPlacements(Objects.requireNonNull(latest).view(), 0, 0));
        }
        context = attempt.onlyPlaces() ? latest : null;
    }

    /** Records that the evaluation's plan was committed, in full or in part, in the entry at {@code index}. */
    void committed(Evaluation evaluation, long index) {
        inFlight.committed(evaluation.id(), index);
        ProposedState proposal = context;
        if (proposal != null && proposal.view().index() >= index && inFlight.settle(proposal.view())) {
            context = null; // The context contains rows that were refused, as its view would have them otherwise.
        }
    }

    /** Records that nothing of the evaluation's plan will be committed, as far as is known. */
    void withdrawn(Evaluation evaluation) {
        if (inFlight.remove(evaluation.id())) {
            context = null;
        }
    }

    /** The number of allocations that submitted plans place and {@code view} does not contain. */
    public int rowsInFlight(StateView view) {
        inFlight.settle(view);
        return inFlight.rowCount();
    }

    /** Whether {@code view} lacks a submitted plan that places or stops allocations. */
    public boolean hasPlansInFlight(StateView view) {
        inFlight.settle(view);
        return !inFlight.isEmpty();
    }

    /**
     * Whether the last attempt that was not sure found no capacity of use to the job in its view, even together with
     * what victims or stops in flight would free.
     */
    boolean foundNothingToTake() {
        return foundNothingToTake;
    }

    /** {@code view} plus all plans in flight; the search is updated accordingly. */
    @SuppressWarnings("ReferenceEquality") // Identity is enough: another object is another view.
    ProposedState proposalOn(StateView view) {
        ProposedState proposal = context;
        context = null;
        if (!changesParser(view) && proposal != null && proposal.view() == view) {
            search().resume();
        } else {
            proposal = new ProposedState(view, records);
            nodeCountMax = Math.max(nodeCountMax, view.nodeCount());
            search().show(proposal);
            inFlight.settle(view);
            inFlight.placeAll(search(), view);
        }
        latest = proposal;
        latestPlacements = null;
        latestExtends = false;
        return proposal;
    }

    /**
     * Switches to the view's condition parser, and returns whether that is a change, which is rare. A change discards
     * the search, since it has cached parsed constraints.
     */
    private boolean changesParser(StateView view) {
        ConditionParser before = conditionParser;
        conditionParser = ConditionParser.in(view::follows);
        if (conditionParser != before) {
            renewSearch();
        }
        return conditionParser != before;
    }

    /** How many nodes this planner has looked at: the cost of its decisions, independent of the machine. */
    public long visitedNodeCount() {
        return visitedBefore + (search == null ? 0 : search.visitedCount());
    }

    /** The {@linkplain #visitedNodeCount visits}, weighted by their time: a measure of time that needs no clock. */
    public long weightedVisitCount() {
        return visitedNodeCount() + (VISITS_PER_SURVEYED_NODE - 1) * surveyedCount;
    }

    /** How often this planner has read a node to follow a new view: the cost of other planners' decisions to it. */
    public long copiedNodeCount() {
        return copiedBefore + (search == null ? 0 : search.copiedCount());
    }

    /** Like {@link #attempt}, with the numbers of changes for each group. */
    public Explanation account(Evaluation evaluation, StateView view) {
        return new EvaluationPlanner(this, evaluation, proposalOn(view)).account();
    }

    /**
     * Like {@link #account}, with the verdict of every node and possible remedies. Costs a visit to every node for each
     * group.
     */
    public Explanation explain(Evaluation evaluation, StateView view) {
        return new EvaluationPlanner(this, evaluation, proposalOn(view)).explanation();
    }

    /**
     * Explains the plan as if {@code submitted} were the current version of the job, at {@code position} of the queue.
     */
    public Explanation explain(
            Evaluation evaluation, StateView view, JobVersion submitted, Claims claims, QueuePosition position) {
        EvaluationPlanner single = new EvaluationPlanner(this, evaluation, proposalOn(view));
        single.assume(submitted);
        single.yieldTo(claims, submitted, position);
        return single.explanation();
    }

    /** The search, which has seen {@code proposal} if it had seen no view. Only {@link #wanted} begins that early. */
    PlacementSearch searchOn(ProposedState proposal) {
        if (latest == null) {
            latest = proposal;
            search().show(proposal);
        }
        return search();
    }

    /** Counts the nodes that a {@link TopologySearch} has visited outside the search. */
    void countSurveyed(long count) {
        visitedBefore += count;
        surveyedCount += count;
    }

    /** The current attempt is not sure; see {@link #foundNothingToTake}. */
    void noteUnsure(boolean canTakeNothing) {
        foundNothingToTake = canTakeNothing;
    }

    /** What the plan of the current attempt places; null if nothing. */
    void notePlacements(@Nullable PlanPlacements placements) {
        latestPlacements = placements;
    }

    /** Whether the plan of the current attempt raises time limits into what reservations leave. */
    void noteExtension(boolean isExtending) {
        latestExtends = isExtending;
    }

    boolean isExtending() {
        return latestExtends;
    }

    Shard shard() {
        return shard;
    }

    FeasibilityMemo memo() {
        return memo;
    }

    PlansInFlight inFlight() {
        return inFlight;
    }

    GrantedNodes grantedNodes() {
        return grantedNodes;
    }

    EndedAllocationsCache endedCache() {
        return endedCache;
    }

    UnsettledNodes.Cache waitingSystemJobs() {
        return waitingSystemJobs;
    }

    boolean sparesVictims() {
        return sparesVictims;
    }

    boolean packsGangs() {
        return packsGangs;
    }
}
