package dev.steppe.planner;

import dev.steppe.backlog.Backlog;
import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.field.Fields;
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
import dev.steppe.move.MoveRules;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.JobGate;
import dev.steppe.planner.Explanation.Counts;
import dev.steppe.rank.Wish;
import dev.steppe.reconcile.AllocationColumns;
import dev.steppe.reconcile.EndedAllocations;
import dev.steppe.reconcile.JobMoves;
import dev.steppe.reconcile.ReconcileInput;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.reconcile.Reconciler;
import dev.steppe.reconcile.SystemReconcileResult;
import dev.steppe.reconcile.SystemReconciler;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes one attempt at one evaluation: reconciles the job, places what is wanted, and concludes how the evaluation
 * ends. Its {@link Planner} lends it the search, the caches and the plans in flight. Used once, by that planner.
 */
final class EvaluationPlanner implements ReconcileInput.NodeState, PlanDraft.TermsSource {
    private final Planner planner;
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
    private long runMs = Long.MAX_VALUE; // the job's longest time limit, if there are claims
    private @Nullable ClaimFilter claims;
    private @Nullable GroupOrder groupOrder; // null unless the job is a gang
    private @Nullable TopologySearch topology; // null unless the gang has one
    private @Nullable ChangedNodes changed; // null unless only changed nodes are reconciled
    private @Nullable QuotaBudget quota;
    private @Nullable AccountBudget accounts; // null until it is needed

    private @Nullable JobVersion extending; // the job, if reservations may count on the ends of its allocations
    private @Nullable TimeExtensions extensions; // null until it is needed
    private List<AllocationId> heldBack = List.of();
    private JobMoves moves;

    private @Nullable GroupContext inPlaceTerms; // terms of the last in-place check
    private boolean hasRefusedUpdate; // an update in place was refused, perhaps because of plans in flight

    /** Prepares an attempt on {@code proposal}, the state that the search uses. */
    EvaluationPlanner(Planner planner, Evaluation evaluation, ProposedState proposal) {
        this.planner = planner;
        this.evaluation = evaluation;
        this.proposal = proposal;
        view = proposal.view();
        nowMs = view.logTimeMs();
        moves = MovesUnderWay.ofJob(view, evaluation.job());
        readQuota();
    }

    /** Plans at this log time, which a view of a quiet region lags behind. */
    void at(long newNowMs) {
        nowMs = newNowMs;
    }

    /** Plans as if {@code version} were the current version of the job. */
    void assume(JobVersion version) {
        submitted = version;
    }

    private void readQuota() {
        accounts = null;
        QuotaBudget budget = Quota.budgetOf(view, evaluation.job().namespace());
        quota = budget == null ? null : budget.after(planner.inFlight().usageUnder(budget.quota(), view));
    }

    /** Leaves to the jobs ahead in the queue their nodes and their part of the quota. */
    void yieldTo(Claims published, @Nullable JobVersion job, QueuePosition position) {
        Claims all = published.metBy(evaluation.type());
        allClaims = all;
        this.position = position;
        extending = job != null && TimeExtensions.matter(all, job) ? job : null;
        extensions = null;
        runMs = job == null || all.isEmpty() ? Long.MAX_VALUE : QuotaClaim.runMsOf(job.spec());
        claims = ClaimFilter.of(all, job, position, planner.search(), proposal, planner.grantedNodes());
        all.ended().forEach(planner.search()::stop);
        if (quota != null) {
            Usage claimed = all.onQuota(quota.quota(), evaluation.job(), position, runMs);
            quota = all.future() != null ? null : quota.behind(claimed, evaluation.type() == JobType.BATCH);
        }
    }

    /** See {@link Planner#wanted}. */
    ReconcileResult wanted(JobVersion job) {
        moves = moves.withoutNext();
        return job.spec().type().isOnEveryNode() ? onEveryNode(job).reconcileResult() : reconciled(job);
    }

    private ReconcileResult reconciled(@Nullable JobVersion job) {
        return job != null && job.spec().holdsTasks()
                ? Reconciler.ofBacklog(job, Backlog.waitingCountOf(view, job.key()))
                : GangReconciler.reconcile(job, evaluation, view, yields(), rows -> reconcileInput(job, rows));
    }

    /**
     * Whether the job is the blocked gang that must stop its members. Never in a dry run, which shows only what its own
     * version changes.
     */
    private boolean yields() {
        return submitted == null
                && evaluation.job().equals(allClaims.yieldingGang())
                && evaluation.status() == Evaluation.Status.BLOCKED;
    }

    /** See {@link Planner#explain}. */
    Explanation explanation() {
        explanations = new NodeExplanations();
        return account();
    }

    /** See {@link Planner#account}. */
    Explanation account() {
        isAccount = true;
        PlanAttempt attempt = attempt();
        return Objects.requireNonNullElseGet(explanations, NodeExplanations::new)
                .of(attempt, counts);
    }

    /** See {@link Planner#attempt}. If the successor of a move is not placed, the job is planned without the move. */
    PlanAttempt attempt() {
        JobMoves.Next wanted = moves.next();
        if (wanted != null && (submitted != null || allClaims.future() != null || !MoveRules.mayPlace(view, wanted))) {
            moves = moves.withoutNext();
        }
        PlanAttempt attempt = attemptOnce();
        JobMoves.Next next = moves.next();
        if (next == null || !attempt.isSure() || places(attempt.plan(), next)) {
            return attempt;
        }
        moves = moves.withoutNext();
        topology = null;
        inPlaceTerms = null;
        restart(view.job(evaluation.job()));
        return attemptOnce();
    }

    private static boolean places(@Nullable Plan plan, JobMoves.Next move) {
        return plan != null
                && plan.places().stream()
                        .anyMatch(place -> move.allocation().id().equals(place.previous())
                                && place.nodeId().equals(move.toNodeId()));
    }

    @Override
    public boolean explainsNodes() {
        return explanations != null;
    }

    @Override
    public JobMoves.@Nullable Next nextMove() {
        return moves.next();
    }

    private PlanAttempt attemptOnce() {
        if (!SupportedTriggers.isSupported(evaluation)) {
            return PlanAttempt.unknownTrigger(view.index());
        }
        JobVersion job = submitted == null ? view.job(evaluation.job()) : submitted;
        JobType type = job == null ? evaluation.type() : job.spec().type();
        if (type.isOnEveryNode()) {
            SystemReconcileResult result = onEveryNode(job);
            return plan(job, result.reconcileResult(), draft -> noteFailures(job, result, draft), result);
        }
        ReconcileResult wanted =
                job != null && !isAccount && !job.stopped() && !job.spec().holdsTasks() && view.isUnplaced(job.key())
                        ? Reconciler.ofNewJob(job)
                        : reconciled(job);
        JobGate gate = submitted == null ? JobGate.of(view, evaluation.job()) : JobGate.after(view, submitted);
        if (gate.isClosed()) {
            boolean updatesInPlace = GatedJob.updatesInPlace(job, gate, view);
            PlanAttempt rest = plan(job, GatedJob.withoutStarts(wanted, updatesInPlace), _ -> {}, null);
            return rest.isSure() && heldBack.isEmpty()
                    ? GatedJob.waiting(rest, wanted, gate.reasons(view, evaluation.job()), evaluation)
                    : rest;
        }
        if (job != null && job.spec().isGang()) {
            chooseDomains(job, wanted);
            groupOrder = new GroupOrder(wanted.placements(), this, planner.packsGangs());
        }
        return plan(job, wanted, _ -> {}, null);
    }

    private @Nullable TopologySearch topologyOf(JobVersion job) {
        topology = topology == null ? TopologySearch.of(job, view, planner.memo()) : topology;
        return topology;
    }

    private void chooseDomains(JobVersion job, ReconcileResult wanted) {
        TopologySearch domains = wanted.placements().isEmpty() ? null : topologyOf(job);
        if (domains != null) {
            var tools = new TopologySearch.Tools(
                    this, planner.search(), planner.shard(), () -> restart(job), () -> trial(job, wanted));
            domains.choose(wanted, tools, !planner.inFlight().isEmpty());
            planner.countSurveyed(domains.visitedCount());
            restart(job);
        }
    }

    /** A draft with all members of the gang; null if one finds no node. */
    private @Nullable PlanDraft trial(JobVersion job, ReconcileResult wanted) {
        restart(job);
        for (GroupOrder order = new GroupOrder(wanted.placements(), this, planner.packsGangs()); ; restart(job)) {
            PlanDraft draft = new PlanDraft(proposal, planner.search(), this, PlanLimits.NONE, false);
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
        return plan(job, wanted, _ -> {}, null);
    }

    private ProposedState restart(@Nullable JobVersion job) {
        proposal = planner.proposalOn(view);
        readQuota();
        yieldTo(allClaims, job, position);
        return proposal;
    }

    /** The reconciler needs to know which nodes have capacity: {@code engine/docs/jobs/system-jobs.md}. */
    private SystemReconcileResult onEveryNode(@Nullable JobVersion job) {
        changed = job == null || isAccount ? null : ChangedNodes.of(evaluation, job, view, planner.waitingSystemJobs());
        JobKey key = evaluation.job();
        return SystemReconciler.reconcile(
                reconcileInput(
                        job, changed == null ? view.cursorOfJob(key) : AllocationCursor.of(changed.allocations())),
                new FleetNodes(view, proposal, job, this, changed),
                new SystemNodeCheck(proposal, planner.searchOn(proposal), job, this),
                changed == null ? view.evaluationsOfJob(key) : changed.requests());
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
        long bytesMax =
                planner.config().bytesMax() - PlanSize.ofFrame(evaluation.job(), wanted.deployment(), followUpCount);
        boolean isWhole = allAtOnce && !wanted.placements().isEmpty();
        PlanLimits limits =
                isWhole ? PlanLimits.NONE : new PlanLimits(planner.config().rowsMax(), bytesMax);
        boolean isGuess = explanations == null && !planner.inFlight().isEmpty();
        PlanDraft draft = new PlanDraft(proposal, planner.search(), this, limits, isGuess);
        draft.stop(wanted.stops());
        List<Plan.InPlace> updates = draft.update(pinned(withoutDelays(wanted.updates())));
        List<Plan.Mark> marks = draft.mark(wanted.marks());
        if (explanations != null && job != null) {
            explanations.checkNodes(job, this, proposal, planner.search());
        }
        before.accept(draft);
        int rowsLeft = limits.rowsMax() - draft.stops().size() - updates.size();
        var ordered = groupOrder == null ? wanted.placements() : groupOrder.placements();
        draft.place(ordered, job == null ? 0 : job.version(), rowsLeft);
        if (!draft.isSure() || (isGuess && (planner.isExtending() || needsPlansInFlight(job, draft, updates)))) {
            planner.noteUnsure(!draft.isSure() && ordered.size() == 1 && canTakeNothing(job, draft));
            return PlanAttempt.unsure(view.index());
        }
        if (groupOrder != null && groupOrder.tryAgain(draft, view, claims)) {
            return planAgain(job, wanted);
        }
        if (explanations != null) {
            explanations.explainFailures(draft, proposal, planner.search(), planner.memo());
        }
        Plan.DeploymentChange change = wanted.deployment();
        if (allAtOnce && !draft.failures().isEmpty()) {
            draft.dropPlaces(wanted.stops());
            updates = List.of();
            heldBack = List.of();
            change = new Plan.DeploymentChange(List.of(), change.cancelId(), false);
        }
        if (planner.sparesVictims()) {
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
        planner.notePlacements(tooLong == null ? placed : null);
        return tooLong == null ? concluded(plan, wanted, draft, job, system) : tooLong;
    }

    /**
     * The failure report for a plan that exceeds {@code bytesMax} by its draft's rough count; null if it fits after
     * all.
     */
    private @Nullable PlanAttempt reportIfTooLong(Plan plan, @Nullable JobVersion job, long bytesMax) {
        long excessBytes = PlanSize.of(plan) - planner.config().bytesMax();
        return excessBytes > 0 ? FaultReport.tooLong(evaluation, job, view, bytesMax + excessBytes, bytesMax) : null;
    }

    /** Whether the result depends on the plans in flight, although every allocation that was tried has found a node. */
    private boolean needsPlansInFlight(@Nullable JobVersion job, PlanDraft draft, List<Plan.InPlace> updates) {
        if (draft.stops().isEmpty() && updates.isEmpty()) {
            return !draft.failures().isEmpty();
        }
        // The reconciler of such a job decides by checks of nodes which allocations stay.
        boolean checksNodes = job != null && !job.stopped() && job.spec().type().isOnEveryNode();
        // An eviction in flight may stop the same allocations first, and this plan would be refused.
        return hasRefusedUpdate
                || planner.inFlight().hasEvictions()
                || (checksNodes && !draft.stops().isEmpty())
                || !draft.failures().isEmpty();
    }

    private boolean canTakeNothing(@Nullable JobVersion job, PlanDraft draft) {
        if (job == null
                || draft.placements() != null
                || planner.inFlight().hasStops()
                || planner.inFlight().hasEvictions()) {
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
        planner.noteExtension(check.hasMetReservation());
        Set<AllocationId> ids = Set.copyOf(heldBack); // look-up only
        return updates.stream().filter(update -> !ids.contains(update.id())).toList();
    }

    @Override
    public boolean mayPassOn(Allocation own) {
        return extending == null || extensionsOf(extending).mayPassOn(Objects.requireNonNull(view.cursorAt(own.id())));
    }

    private TimeExtensions extensionsOf(JobVersion job) {
        if (extensions == null) {
            extensions = new TimeExtensions(allClaims, job, position, view);
        }
        return extensions;
    }

    private List<Plan.InPlace> pinned(List<Plan.InPlace> updates) {
        return planner.checks().isEmpty() || !view.follows(ApplyRule.RUNS_NO_PLUGINS)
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
                && !yields()
                && (job == null || MemberLoss.of(job.spec()) == MemberLoss.REPLACE);
        EndedAllocations ended =
                isStored ? planner.endedCache().of(job, run, view) : new EndedAllocations(job, run, view.level());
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
                view::follows,
                moves);
    }

    @Override
    public @Nullable NodeRow node(String nodeId) {
        return view.node(nodeId);
    }

    @Override
    public Fields allocationFields(AllocationId id) {
        return view.allocationFields(id);
    }

    @Override
    public boolean canUpdateInPlace(Allocation allocation, JobVersion version, TaskGroup group) {
        NodeRow node = view.node(allocation.nodeId());
        if (node == null
                || (!planner.checks().isEmpty()
                        && planner.checks().refusal(node.node(), version.spec(), group) != null)) {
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
        planner.searchOn(proposal).stop(allocation);
        boolean hasCapacity = groupContext.feasibility().reason(node.ordinal()) == null
                && planner.search()
                                .shortage(
                                        groupContext.request(ordinal, Wish.Where.only(allocation.nodeId()), false),
                                        node.ordinal())
                        == null;
        boolean canStay = hasCapacity
                || (view.follows(ApplyRule.UNCONFIRMED_LOSSES_EVICT_NOTHING)
                        && MissingParts.isSizeDetected(node.node())
                        && groupContext.feasibility().letsStay(node.ordinal(), allocation));
        planner.search().keep(allocation);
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
                .after(RegionLimits.usageOf(
                        name, planner.inFlight().limitUsage().get(name)))
                .behind(RegionLimits.usageOf(name, claimed.get(name)), evaluation.type() == JobType.BATCH);
    }

    private @Nullable AccountFilter filterOf(TaskGroup group, SchedulerConfig ofPool) {
        boolean hasLimits =
                !group.limits().isEmpty() && view.follows(ApplyRule.AMOUNTS_HAVE_NAMES) && allClaims.future() == null;
        return quota == null && !hasLimits ? null : AccountFilter.of(accounts(), group, ofPool, hasLimits, view);
    }

    @Override
    public GroupContext terms(JobVersion version, String group) {
        TaskGroup spec = version.spec().group(group).orElseThrow();
        GroupFeasibility feasibility =
                topology == null ? planner.memo().of(version, spec, view) : topology.feasibility(version, spec);
        feasibility.use(proposal, 0);
        SchedulerConfig ofPool = view.config().in(view.pool(version.spec().nodePool()));
        ofPool = topology == null ? ofPool : topology.config(ofPool);
        return new GroupContext(version, spec, ofPool, feasibility, claims, filterOf(spec, ofPool));
    }
}
