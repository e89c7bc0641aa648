package dev.steppe.planner;

import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupUsage;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.keyvalue.BatchRun;
import dev.steppe.keyvalue.JobGate;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.planner.Explanation.Counts;
import dev.steppe.rank.Charge;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Shard;
import dev.steppe.rank.Wish;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.reconcile.AllocationColumns;
import dev.steppe.reconcile.EndedAllocations;
import dev.steppe.reconcile.ReconcileInput;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.reconcile.Reconciler;
import dev.steppe.reconcile.SystemReconcileResult;
import dev.steppe.reconcile.SystemReconciler;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.proposal.RecordCache;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Plans evaluations, one at a time, each on one view. Owned by one planner agent; several planners run concurrently and
 * share nothing but views.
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
    private @Nullable PreemptionSearch victimSearch; // of that search
    private int nodeCountMax; // of all views so far
    private long visitedBefore; // by earlier searches
    private long copiedBefore;
    private final PlansInFlight inFlight = new PlansInFlight();
    private final GrantedNodes grantedNodes = new GrantedNodes();
    private final EndedAllocationsCache endedCache = new EndedAllocationsCache();
    private final UnsettledNodes.Cache waitingSystemJobs = new UnsettledNodes.Cache();
    private @Nullable ProposedState latest; // the state under the plan of the last attempt
    private @Nullable PlanPlacements latestPlacements; // of that plan
    private @Nullable ProposedState context; // the view plus all plans in flight, as known to the search
    private boolean latestExtends; // whether that plan raises time limits into what reservations leave
    private boolean foundNothingToTake; // of the last attempt that was not sure

    /** A planner with the built-in score terms. */
    public Planner(PlannerConfig config) {
        this(config, List.of());
    }

    /** A planner with additional score terms of the embedder. */
    public Planner(PlannerConfig config, List<Scorer> scorers) {
        this(config, scorers, PluginChecks.installed());
    }

    /** The same with other checks than the installed ones. */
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

    /** Searches this shard first from now on. Another shard than before costs a pass over the nodes. */
    public void assign(Shard newShard) {
        if (!newShard.equals(shard)) {
            shard = newShard;
            context = null;
            renewSearch();
        }
    }

    /**
     * A planner like this one that refers to no job, allocation or earlier view, and takes over what this one knows of
     * the nodes; not if a quarter of them are gone, as that memory is sized by the fleet. This planner must have no
     * plans in flight, and is not used afterwards.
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

    private PlacementSearch search() {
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
        PlanAttempt result = new Attempt(evaluation, proposalOn(view)).answer();
        return beginsToCheckEachNode(result, view) ? attempt(evaluation, view) : result;
    }

    /** The same for a job at {@code position} of the queue, which keeps off the nodes that jobs ahead of it claim. */
    public PlanAttempt attempt(Evaluation evaluation, StateView view, Claims claims, QueuePosition position) {
        return attempt(evaluation, view, claims, position, view.logTimeMs());
    }

    /** The same at log time {@code nowMs}, which a view of a quiet region lags behind. */
    PlanAttempt attempt(Evaluation evaluation, StateView view, Claims claims, QueuePosition position, long nowMs) {
        Attempt attempt = new Attempt(evaluation, proposalOn(view));
        attempt.nowMs = nowMs;
        attempt.yieldTo(claims, view.job(evaluation.job()), position);
        PlanAttempt result = attempt.answer();
        return beginsToCheckEachNode(result, view) ? attempt(evaluation, view, claims, position, nowMs) : result;
    }

    /** What the reconciler wants, for a planner that has seen no view. Reads the fleet only if the reconciler does. */
    ReconcileResult wanted(Evaluation evaluation, StateView view) {
        JobVersion job = Objects.requireNonNull(view.job(evaluation.job()));
        changesParser(view);
        Attempt attempt = new Attempt(evaluation, new ProposedState(view));
        return job.spec().type().isOnEveryNode()
                ? attempt.onEveryNode(job).reconcileResult()
                : GangReconciler.reconcile(job, evaluation, view, rows -> attempt.reconcileInput(job, rows));
    }

    /** A check that refuses a chosen node tells the nodes of a family apart, although it has not declared that. */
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
     * After an attempt that was not sure: whether no capacity in its view is of use to the job, neither alone nor
     * together with what victims or stops in flight would free.
     */
    boolean foundNothingToTake() {
        return foundNothingToTake;
    }

    /** {@code view} plus all plans in flight; the search is updated accordingly. */
    @SuppressWarnings("ReferenceEquality") // Identity is enough: another object is another view.
    private ProposedState proposalOn(StateView view) {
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

    /** Rarely true; the old search has cached parsed constraints. */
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

    /** How often this planner has read a node to follow a new view: the cost of other planners' decisions to it. */
    public long copiedNodeCount() {
        return copiedBefore + (search == null ? 0 : search.copiedCount());
    }

    /** Like {@link #attempt}, with the numbers of changes for each group. */
    public Explanation account(Evaluation evaluation, StateView view) {
        return new Attempt(evaluation, proposalOn(view)).account();
    }

    /**
     * Like {@link #account}, with the verdict of every node and possible remedies. Costs a visit to every node for each
     * group.
     */
    public Explanation explain(Evaluation evaluation, StateView view) {
        return new Attempt(evaluation, proposalOn(view)).explanation();
    }

    /** The same as if {@code submitted} were the current version of the job, at {@code position} of the queue. */
    public Explanation explain(
            Evaluation evaluation, StateView view, JobVersion submitted, Claims claims, QueuePosition position) {
        Attempt attempt = new Attempt(evaluation, proposalOn(view));
        attempt.submitted = submitted;
        attempt.yieldTo(claims, submitted, position);
        return attempt.explanation();
    }

    /** One attempt: what is wanted, and where it can be placed. */
    private final class Attempt implements ReconcileInput.NodeState, PlanDraft.TermsSource {
        private final Evaluation evaluation;
        private final StateView view;
        private ProposedState proposal;
        private Counts counts = Counts.NONE;
        private long nowMs;
        private boolean isAccount; // whether to count the changes of each group
        private @Nullable NodeExplanations explanations; // null unless the verdicts of the nodes are wanted too
        private @Nullable JobVersion submitted; // takes the place of the current version
        private Claims allClaims = Claims.NONE;
        private QueuePosition position = QueuePosition.LAST;
        private long runMs = Long.MAX_VALUE; // within which the job ends, as far as claims ask
        private @Nullable ClaimFilter claims;
        private @Nullable GroupOrder groupOrder; // null unless the job is a gang
        private @Nullable TopologySearch topology; // null unless the gang has one
        private @Nullable ChangedNodes changed; // null unless only they are reconciled
        private @Nullable QuotaBudget quota;
        private @Nullable AccountBudget accounts; // null until it is needed

        private @Nullable JobVersion extending; // the job, if reservations may count on the ends of its allocations
        private @Nullable TimeExtensions extensions; // null until it is needed
        private List<AllocationId> heldBack = List.of();

        private @Nullable GroupContext inPlaceTerms; // of the last allocation that was checked for an update in place
        private boolean hasRefusedUpdate; // in place, for a reason that plans in flight may have caused

        /** {@code proposal}: the state that the search uses. */
        private Attempt(Evaluation evaluation, ProposedState proposal) {
            this.evaluation = evaluation;
            this.proposal = proposal;
            view = proposal.view();
            nowMs = view.logTimeMs();
            readQuota();
        }

        private void readQuota() {
            accounts = null;
            QuotaBudget budget = Quota.budgetOf(view, evaluation.job().namespace());
            quota = budget == null ? null : budget.after(inFlight.usageUnder(budget.quota(), view));
        }

        /** Leaves to the jobs ahead in the queue their nodes and their part of the quota. */
        private void yieldTo(Claims all, @Nullable JobVersion job, QueuePosition position) {
            allClaims = all;
            this.position = position;
            extending = job != null && TimeExtensions.matter(all, job) ? job : null;
            extensions = null;
            runMs = job == null || all.isEmpty() ? Long.MAX_VALUE : QuotaClaim.runMsOf(job.spec());
            claims = ClaimFilter.of(all, job, position, search(), proposal, grantedNodes);
            all.ended().forEach(search()::stop);
            if (quota != null) {
                Usage claimed = all.onQuota(quota.quota(), evaluation.job(), position, runMs);
                quota = all.future() != null ? null : quota.behind(claimed, evaluation.type() == JobType.BATCH);
            }
        }

        private Explanation explanation() {
            explanations = new NodeExplanations();
            return account();
        }

        private Explanation account() {
            isAccount = true;
            PlanAttempt attempt = answer();
            return Objects.requireNonNullElseGet(explanations, NodeExplanations::new)
                    .of(attempt, counts);
        }

        private PlanAttempt answer() {
            if (!SupportedTriggers.isSupported(evaluation)) {
                return PlanAttempt.unknownTrigger(view.index());
            }
            JobVersion job = submitted == null ? view.job(evaluation.job()) : submitted;
            JobType type = job == null ? evaluation.type() : job.spec().type();
            if (type.isOnEveryNode()) {
                SystemReconcileResult result = onEveryNode(job);
                return plan(job, result.reconcileResult(), draft -> noteFailures(job, result, draft), result);
            }
            ReconcileResult wanted = job != null && !isAccount && !job.stopped() && view.isUnplaced(job.key())
                    ? Reconciler.ofNewJob(job)
                    : GangReconciler.reconcile(job, evaluation, view, rows -> reconcileInput(job, rows));
            JobGate gate = submitted == null ? JobGate.of(view, evaluation.job()) : JobGate.after(view, submitted);
            if (gate.isClosed()) {
                boolean updatesInPlace = GatedJob.updatesInPlace(job, gate, view);
                PlanAttempt rest = plan(job, GatedJob.withoutStarts(wanted, updatesInPlace), unused -> {}, null);
                return rest.isSure() && heldBack.isEmpty()
                        ? GatedJob.waiting(rest, wanted, gate.reasons(view, evaluation.job()), evaluation)
                        : rest;
            }
            if (job != null && job.spec().isGang()) {
                chooseDomains(job, wanted);
                groupOrder = new GroupOrder(wanted.placements(), this, packsGangs);
            }
            return plan(job, wanted, unused -> {}, null);
        }

        private @Nullable TopologySearch topologyOf(JobVersion job) {
            topology = topology == null ? TopologySearch.of(job, view, memo) : topology;
            return topology;
        }

        private void chooseDomains(JobVersion job, ReconcileResult wanted) {
            TopologySearch domains = wanted.placements().isEmpty() ? null : topologyOf(job);
            if (domains != null) {
                var tools =
                        new TopologySearch.Tools(this, search(), shard, () -> restart(job), () -> trial(job, wanted));
                domains.choose(wanted, tools, !inFlight.isEmpty());
                visitedBefore += domains.visitedCount();
                restart(job);
            }
        }

        /** A draft with all members of the gang; null if one finds no node. */
        private @Nullable PlanDraft trial(JobVersion job, ReconcileResult wanted) {
            restart(job);
            for (GroupOrder order = new GroupOrder(wanted.placements(), this, packsGangs); ; restart(job)) {
                PlanDraft draft = new PlanDraft(proposal, search(), this, PlanLimits.NONE, false);
                draft.stop(wanted.stops());
                draft.place(order.placements(), job.version(), Integer.MAX_VALUE);
                if (!order.tryAgain(draft, view, claims)) {
                    return draft.failedTerms().isEmpty() ? draft : null;
                }
            }
        }

        /** Forgets the draft, and plans the gang again in the new order of its groups. */
        private PlanAttempt planAgain(@Nullable JobVersion job, ReconcileResult wanted) {
            restart(job);
            return plan(job, wanted, unused -> {}, null);
        }

        private ProposedState restart(@Nullable JobVersion job) {
            proposal = proposalOn(view);
            readQuota();
            yieldTo(allClaims, job, position);
            return proposal;
        }

        /** The reconciler needs to know which nodes have capacity: {@code engine/docs/jobs/system-jobs.md}. */
        private SystemReconcileResult onEveryNode(@Nullable JobVersion job) {
            changed = job == null || isAccount ? null : ChangedNodes.of(evaluation, job, view, waitingSystemJobs);
            JobKey key = evaluation.job();
            return SystemReconciler.reconcile(
                    reconcileInput(
                            job, changed == null ? view.cursorOfJob(key) : AllocationCursor.of(changed.allocations())),
                    new FleetNodes(view, proposal, job, this, changed),
                    new SystemNodeCheck(proposal, shownSearch(), job, this),
                    changed == null ? view.evaluationsOfJob(key) : changed.requests());
        }

        /** Only {@link #wanted} begins before the search has seen a view. */
        private PlacementSearch shownSearch() {
            if (latest == null) {
                latest = proposal;
                search().show(proposal);
            }
            return search();
        }

        private void noteFailures(@Nullable JobVersion job, SystemReconcileResult result, PlanDraft draft) {
            if (job == null) {
                return;
            }
            for (TaskGroup group : job.spec().groups()) {
                int queued = result.queued().getOrDefault(group.name(), 0);
                if (queued > 0 || result.ruledOut().contains(group.name())) {
                    draft.expectFailure(terms(job, group.name()), Math.max(1, queued));
                }
            }
        }

        /**
         * Converts the reconciler's result into a plan.
         *
         * @param before runs after the stops have freed their resources, and before anything is placed
         * @param system the result for a system job; null for other jobs
         */
        private PlanAttempt plan(
                @Nullable JobVersion job,
                ReconcileResult wanted,
                Consumer<PlanDraft> before,
                @Nullable SystemReconcileResult system) {
            boolean allAtOnce = job != null && job.spec().allAtOnce();
            int followUpCount = wanted.followUps().size();
            long bytesMax = config.bytesMax() - PlanSize.ofFrame(evaluation.job(), wanted.deployment(), followUpCount);
            boolean isWhole = allAtOnce && !wanted.placements().isEmpty();
            PlanLimits limits = isWhole ? PlanLimits.NONE : new PlanLimits(config.rowsMax(), bytesMax);
            boolean isGuess = explanations == null && !inFlight.isEmpty();
            PlanDraft draft = new PlanDraft(proposal, search(), this, limits, isGuess);
            draft.stop(wanted.stops());
            List<Plan.InPlace> updates = draft.update(pinned(withoutDelays(wanted.updates())));
            List<Plan.Mark> marks = draft.mark(wanted.marks());
            if (explanations != null && job != null) {
                explanations.checkNodes(job, this, proposal, search());
            }
            before.accept(draft);
            int rowsLeft = limits.rowsMax() - draft.stops().size() - updates.size();
            var ordered = groupOrder == null ? wanted.placements() : groupOrder.placements();
            draft.place(ordered, job == null ? 0 : job.version(), rowsLeft);
            if (!draft.isSure() || (isGuess && (latestExtends || needsPlansInFlight(job, draft, updates)))) {
                foundNothingToTake = !draft.isSure() && ordered.size() == 1 && canTakeNothing(job, draft);
                return PlanAttempt.unsure(view.index());
            }
            if (groupOrder != null && groupOrder.tryAgain(draft, view, claims)) {
                return planAgain(job, wanted);
            }
            if (explanations != null) {
                explanations.explainFailures(draft, proposal, search(), memo);
            }
            Plan.DeploymentChange change = wanted.deployment();
            if (allAtOnce && !draft.failures().isEmpty()) {
                draft.dropPlaces(wanted.stops());
                updates = List.of();
                heldBack = List.of();
                change = new Plan.DeploymentChange(List.of(), change.cancelId(), false);
            }
            if (sparesVictims) {
                draft.spareVictims();
            }
            if (isAccount) {
                counts = new Counts(wanted.desiredUpdates(), draft.queued(job), draft.preemptions());
            }
            PlanPlacements placed = draft.placements();
            Plan plan = new Plan(
                    evaluation.id(),
                    evaluation.job(),
                    PlanAttempt.basisOf(job, wanted.active(), view),
                    allAtOnce,
                    placed == null ? List.of() : placed.places(),
                    draft.stops(),
                    updates,
                    change,
                    draft.marksWith(marks),
                    draft.evictions(),
                    wanted.followUps());
            PlanAttempt tooLong = draft.sizeBytes() > bytesMax ? reportIfTooLong(plan, job, bytesMax) : null;
            latestPlacements = tooLong == null ? placed : null;
            return tooLong == null ? concluded(plan, wanted, draft, job, system) : tooLong;
        }

        /** For a plan that exceeds {@code bytesMax} by the rough count of its draft; null if it fits after all. */
        private @Nullable PlanAttempt reportIfTooLong(Plan plan, @Nullable JobVersion job, long bytesMax) {
            long excessBytes = PlanSize.of(plan) - config.bytesMax();
            return excessBytes > 0
                    ? FaultReport.tooLong(evaluation, job, view, bytesMax + excessBytes, bytesMax)
                    : null;
        }

        /** For a draft in which every allocation that was tried has found a node. */
        private boolean needsPlansInFlight(@Nullable JobVersion job, PlanDraft draft, List<Plan.InPlace> updates) {
            if (draft.stops().isEmpty() && updates.isEmpty()) {
                return !draft.failures().isEmpty();
            }
            // The reconciler of such a job decides by checks of nodes which allocations stay.
            boolean checksNodes =
                    job != null && !job.stopped() && job.spec().type().isOnEveryNode();
            // An eviction in flight may stop the same allocations first, and this plan would be refused.
            return hasRefusedUpdate
                    || inFlight.hasEvictions()
                    || (checksNodes && !draft.stops().isEmpty())
                    || !draft.failures().isEmpty();
        }

        private boolean canTakeNothing(@Nullable JobVersion job, PlanDraft draft) {
            if (job == null || draft.placements() != null || inFlight.hasStops() || inFlight.hasEvictions()) {
                return false;
            }
            SchedulerConfig ofPool = view.config().in(view.pool(job.spec().nodePool()));
            return !ofPool.preemption().isAllowedFor(job.spec().type());
        }

        /** Holds back the updates whose higher time limit would delay a reservation. */
        private List<Plan.InPlace> withoutDelays(List<Plan.InPlace> updates) {
            if (extending == null || updates.isEmpty()) {
                return updates;
            }
            TimeExtensions check = extensionsOf(extending);
            heldBack = check.heldBack(updates.stream().map(Plan.InPlace::id).toList());
            latestExtends = check.hasMetReservation();
            Set<AllocationId> ids = Set.copyOf(heldBack); // look-up only
            return updates.stream().filter(update -> !ids.contains(update.id())).toList();
        }

        @Override
        public boolean mayPassOn(Allocation own) {
            return extending == null
                    || extensionsOf(extending).mayPassOn(Objects.requireNonNull(view.cursorAt(own.id())));
        }

        private TimeExtensions extensionsOf(JobVersion job) {
            if (extensions == null) {
                extensions = new TimeExtensions(allClaims, job, position, view);
            }
            return extensions;
        }

        private List<Plan.InPlace> pinned(List<Plan.InPlace> updates) {
            return checks.isEmpty() || !view.follows(ApplyRule.RUNS_NO_PLUGINS)
                    ? updates
                    : CheckedRows.pinned(updates, view);
        }

        /** Adds to the plan how its evaluation ends. */
        private PlanAttempt concluded(
                Plan plan,
                ReconcileResult wanted,
                PlanDraft draft,
                @Nullable JobVersion job,
                @Nullable SystemReconcileResult system) {
            String fullNodeId =
                    system == null || system.blockedNodeId().isEmpty() ? draft.fullNodeId() : system.blockedNodeId();
            List<GroupFailure> failures =
                    heldBack.isEmpty() ? draft.failures() : KeptTimeLimits.noted(draft.failures(), heldBack, view);
            boolean waits = !failures.isEmpty() && (system == null || !fullNodeId.isEmpty());
            boolean staysBlocked = waits && evaluation.status() == Evaluation.Status.BLOCKED;
            Blockage blockage = waits ? BlockedReasons.of(draft, view) : Blockage.NONE;
            blockage = heldBack.isEmpty() ? blockage : KeptTimeLimits.noted(blockage);
            return new PlanAttempt(
                    view.index(),
                    true,
                    plan.isEmpty() ? null : plan,
                    draft.hasMore()
                            || (job != null
                                    && !job.stopped()
                                    && changed == null
                                    && PlanAttempt.isStepOfUpdate(job, plan, view)),
                    failures,
                    waits ? BlockedReasons.waiting(blockage, fullNodeId, evaluation) : Waiting.NONE,
                    staysBlocked ? Evaluation.Status.BLOCKED : Evaluation.Status.COMPLETE,
                    waits
                            ? Shortfall.of(job, wanted.placements(), draft.placements(), failures, view)
                                    .holdingBack(heldBack)
                            : Shortfall.NONE);
        }

        private ReconcileInput reconcileInput(@Nullable JobVersion job, AllocationCursor allocations) {
            JobKey key = evaluation.job();
            BatchRun run = job == null ? BatchRun.NONE : BatchRun.with(view, job);
            boolean isStored = submitted == null
                    && changed == null
                    && (job == null || MemberLoss.of(job.spec()) == MemberLoss.REPLACE);
            EndedAllocations ended = isStored ? endedCache.of(job, run, view) : new EndedAllocations(job, run);
            return new ReconcileInput(
                    key,
                    job,
                    view.stableVersion(key),
                    evaluation,
                    nowMs,
                    new AllocationColumns(allocations, ended),
                    view.deploymentsOfJob(key),
                    view::evaluation,
                    new KeptVersions(view, key, submitted),
                    this,
                    view::follows);
        }

        @Override
        public @Nullable NodeRow node(String nodeId) {
            return view.node(nodeId);
        }

        @Override
        public boolean canUpdateInPlace(Allocation allocation, JobVersion version, TaskGroup group) {
            NodeRow node = view.node(allocation.nodeId());
            if (node == null || (!checks.isEmpty() && checks.refusal(node.node(), version.spec(), group) != null)) {
                return false;
            }
            TopologySearch domains = topologyOf(version);
            if (domains != null && !domains.letsStay(node.node())) {
                return false;
            }
            GroupContext groupContext = inPlaceTerms;
            if (groupContext == null || !groupContext.areOf(version, group.name())) {
                groupContext = terms(version, group.name());
                inPlaceTerms = groupContext;
            }
            int ordinal = allocation.slot().ordinal();
            groupContext.feasibility().use(proposal, ordinal);
            if (!groupContext.feasibility().isCandidate(node.ordinal())) {
                hasRefusedUpdate = true;
                return false;
            }
            shownSearch().stop(allocation);
            boolean hasCapacity = groupContext.feasibility().reason(node.ordinal()) == null
                    && search().shortage(
                                            groupContext.request(ordinal, Wish.Where.only(allocation.nodeId()), false),
                                            node.ordinal())
                            == null;
            boolean canStay = hasCapacity
                    || (view.follows(ApplyRule.UNCONFIRMED_LOSSES_EVICT_NOTHING)
                            && MissingParts.isSizeDetected(node.node())
                            && groupContext.feasibility().letsStay(node.ordinal(), allocation));
            search().keep(allocation);
            hasRefusedUpdate |= !canStay;
            return canStay;
        }

        @Override
        public int admittedByQuota(JobVersion version, TaskGroup group, int count) {
            AccountFilter filter =
                    filterOf(group, view.config().in(view.pool(version.spec().nodePool())));
            return filter == null ? count : filter.budget().fittingCount(filter.least(), count);
        }

        @Override
        public AccountBudget accounts() {
            if (accounts == null) {
                accounts = new AccountBudget(view, quota, this::readLimit);
            }
            return accounts;
        }

        private QuotaBudget readLimit(String name) {
            NamedAmounts claimed = allClaims.onLimits(evaluation.job(), position, runMs);
            return RegionLimits.budgetOf(view, name)
                    .after(RegionLimits.usageOf(name, inFlight.limitUsage().get(name)))
                    .behind(RegionLimits.usageOf(name, claimed.get(name)), evaluation.type() == JobType.BATCH);
        }

        private @Nullable AccountFilter filterOf(TaskGroup group, SchedulerConfig ofPool) {
            boolean hasLimits = !group.limits().isEmpty()
                    && view.follows(ApplyRule.AMOUNTS_HAVE_NAMES)
                    && allClaims.future() == null;
            if (quota == null && !hasLimits) {
                return null;
            }
            GroupUsage usage = GroupUsage.of(group, ofPool, view.level());
            NamedAmounts limits = hasLimits ? GroupAmounts.ofLimits(group, view.level()) : NamedAmounts.NONE;
            return new AccountFilter(accounts(), usage, new Charge(usage.least(), limits), view);
        }

        @Override
        public GroupContext terms(JobVersion version, String group) {
            TaskGroup spec = version.spec().group(group).orElseThrow();
            GroupFeasibility feasibility =
                    topology == null ? memo.of(version, spec, view) : topology.feasibility(version, spec);
            feasibility.use(proposal, 0);
            SchedulerConfig ofPool = view.config().in(view.pool(version.spec().nodePool()));
            ofPool = topology == null ? ofPool : topology.config(ofPool);
            return new GroupContext(version, spec, ofPool, feasibility, claims, filterOf(spec, ofPool));
        }
    }
}
