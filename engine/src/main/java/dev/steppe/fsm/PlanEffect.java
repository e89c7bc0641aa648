package dev.steppe.fsm;

import dev.steppe.backlog.BacklogWriter;
import dev.steppe.base.Invariant;
import dev.steppe.fsm.EntryTx.EvaluationRequest;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.Losses;
import dev.steppe.reconcile.Rescheduling;
import dev.steppe.state.AllocationEdit;
import dev.steppe.state.table.AllocationDraft;
import dev.steppe.verify.PlanVerdict;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes the verified parts of one plan ({@code engine/docs/reference/evaluations.md#lost-races}). Used once. */
final class PlanEffect {
    private final EntryTx entry;
    private final Plan plan;
    private final PlanVerdict verdict;
    private final @Nullable JobVersion job;
    private final DeploymentDeltas deltas = new DeploymentDeltas();
    private final PlaceColumns places;

    private final SortedSet<JobKey> preemptedJobs;
    private final long[] followUps;
    private long deploymentId;
    private boolean hasChangedAllocations;

    private @Nullable VolumeClaims volumeClaims; // null until a placement has volumes

    /** The place with which the draft began its group. */
    private int begunRow;

    /** The group of {@link #begunRow}; null before the first placement. */
    private @Nullable TaskGroup begunGroup;

    private long begunDeploymentId;

    PlanEffect(EntryTx entry, Plan plan, PlanVerdict verdict) {
        this.entry = entry;
        this.plan = plan;
        this.verdict = verdict;
        job = entry.state().job(plan.job());
        places = PlaceColumns.of(plan.places());

        preemptedJobs = plan.evictions().isEmpty() ? Collections.emptySortedSet() : new TreeSet<>();
        deploymentId = plan.basis().deploymentId();
        followUps = new long[plan.followUps().size() + 1];
    }

    /** Writes the plan and returns the number of committed placements. */
    int apply(long sequence) {
        followUps();
        deploymentsBefore();
        stops();
        updates();
        marks();
        int placedCount = places(sequence);
        deltas.flush(entry);
        if (plan.deployment().complete()) {
            DeploymentTransitions.complete(entry, deployment(deploymentId));
        }
        if (hasChangedAllocations) {
            entry.noteMoves(plan.job());
            updatePlacementIndex(plan.job());
        }
        if (!plan.evictions().isEmpty()) {
            preemptedJobs.forEach(this::evaluatePreempted);
        }
        return placedCount;
    }

    private void evaluatePreempted(JobKey key) {
        JobVersion victim = entry.state().job(key);
        if (victim != null) {
            updatePlacementIndex(key);
            entry.createEvaluation(victim, Trigger.PREEMPTION, 0, 0);
        }
    }

    /** Invalidates plans that were made on an older state of the job's allocations. */
    private void updatePlacementIndex(JobKey key) {
        entry.state().putPlacementIndex(key, entry.index());
    }

    /** Creates the follow-up evaluations, as successors of the planned evaluation. */
    private void followUps() {
        if (plan.followUps().isEmpty()) {
            return;
        }
        Evaluation evaluation = entry.state().evaluation(plan.evalId());
        if (evaluation == null) {
            throw Invariant.broken("a verified plan is for an evaluation that does not exist: id", plan.evalId());
        }
        List<Plan.FollowUp> wanted = plan.followUps();
        for (int i = 0; i < wanted.size(); i++) {
            Evaluation.Trigger trigger = wanted.get(i).trigger();
            int priority =
                    EvaluationRequest.after(evaluation, trigger, entry.state()).priority();
            EvaluationRequest request = new EvaluationRequest(
                    plan.job(), job == null ? evaluation.type() : job.spec().type(), priority, trigger, "");
            followUps[i + 1] = entry.createEvaluation(request, wanted.get(i).waitUntilMs(), 0);
        }
    }

    private void deploymentsBefore() {
        Plan.DeploymentChange change = plan.deployment();
        if (change.cancelId() != 0) {
            StatusReason reason = job == null || job.stopped() ? StatusReason.STOPPED : StatusReason.SUPERSEDED;
            DeploymentTransitions.move(entry, deployment(change.cancelId()), DeploymentStatus.CANCELLED, reason);
        }
        if (!change.create().isEmpty()) {
            JobVersion now = current();
            Deployment.Version version = new Deployment.Version(now.indexes().createIndex(), now.version());
            Deployment created = DeploymentTransitions.create(entry, now.spec(), version, change.create(), null);
            entry.state().putDeployment(created);
            deploymentId = created.id();
        }
        if (!change.adjust().isEmpty()) {
            Deployment adjusted = deployment(deploymentId);
            DeploymentTransitions.putGroups(entry, adjusted, DeploymentTransitions.adjusted(adjusted, change.adjust()));
        }
    }

    private void stops() {
        List<Plan.Stop> stops = plan.stops();
        Set<AllocationId> unreplaced = withRefusedRetry();
        for (int i = 0; i < stops.size(); i++) {
            if (verdict.acceptsStop(i)) {
                Plan.Stop stop = stops.get(i);
                AllocationEdit row = AllocationRows.named(entry, stop.id());
                if (unreplaced.contains(stop.id()) && row.status().client() == ClientStatus.FAILED) {
                    continue;
                }
                if (!row.isServerTerminal() || !entry.state().follows(ApplyRule.STOPS_COUNT_ONCE)) {
                    deltas.health(row, Health.UNKNOWN);
                }
                AllocationRows.stop(entry, row, stop, followUps[stop.followUp()]);
                hasChangedAllocations = true;
            }
        }
    }

    /**
     * The allocations whose rescheduling is refused. Only a successor inherits the attempts of a failed allocation, so
     * it stays as it is for the next plan. Look-up only.
     */
    private Set<AllocationId> withRefusedRetry() {
        if (verdict.refusals().isEmpty() || !entry.state().follows(ApplyRule.REFUSED_RETRIES_KEEP_THEIR_COUNT)) {
            return Set.of();
        }
        Set<AllocationId> ids = new HashSet<>();
        for (int row = 0; row < places.size(); row++) {
            Plan.Place refused =
                    verdict.acceptsPlace(row) ? null : plan.places().get(row);
            if (refused != null && refused.rescheduled() && refused.previous() != null) {
                ids.add(refused.previous());
            }
        }
        return Collections.unmodifiableSet(ids);
    }

    private void updates() {
        List<Plan.InPlace> updates = plan.updates();
        for (int i = 0; i < updates.size(); i++) {
            if (verdict.acceptsUpdate(i)) {
                update(updates.get(i));
            }
        }
    }

    /** Moves the allocation to the current version and its deployment. */
    private void update(Plan.InPlace update) {
        AllocationEdit row = AllocationRows.named(entry, update.id());
        Allocation.Origin origin = origin(current().version(), update.inDeployment(), false);
        boolean isMoved = origin.deploymentId() != row.origin().deploymentId()
                || origin.jobVersion() != row.origin().jobVersion();
        Allocation.Status status = row.status();
        if (isMoved) {
            deltas.health(row, Health.UNKNOWN);
            deltas.placed(origin.deploymentId(), row.group(), 1);
            Health health = keepsHealth(row, update.inDeployment()) ? status.health() : Health.UNKNOWN;
            deltas.updatedInPlace(origin.deploymentId(), row.group(), health);
            if (health != status.health() && entry.state().follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
                entry.state()
                        .putAllocationField(
                                update.id(), AllocationFields.WAS_HEALTHY, status.health() == Health.HEALTHY);
            }
            status = Allocation.Status.of(DesiredStatus.RUN, status.client(), health, "");
        }
        row.draft(entry.index()).origin(origin).status(status);
        row.write();
        hasChangedAllocations = true;
    }

    /**
     * Whether an allocation that is updated in place keeps its health ({@code engine/docs/jobs/deployments.md},
     * Health). A client judges health anew only for a deployment.
     */
    private boolean keepsHealth(AllocationEdit row, boolean inDeployment) {
        if (!inDeployment || !entry.state().follows(ApplyRule.HEALTH_IS_EARNED_ANEW)) {
            return entry.state().follows(ApplyRule.HEALTH_STAYS_IN_PLACE);
        }
        Allocation.Origin origin = row.origin();
        JobVersion old = entry.state().jobVersion(plan.job(), origin.jobCreateIndex(), origin.jobVersion());
        TaskGroup before = old == null ? null : old.spec().group(row.group()).orElse(null);
        return row.status().health() == Health.HEALTHY
                && before != null
                && judgesAlike(before, current().spec().group(row.group()).orElseThrow());
    }

    /**
     * Whether both groups judge health in the same way. Services are among the loose fields. Under a version without
     * deployments, they may never have been used to judge health.
     */
    private static boolean judgesAlike(TaskGroup before, TaskGroup after) {
        Update then = before.update();
        Update now = after.update();
        if (then.health() != now.health() || then.minHealthyTimeMs() < now.minHealthyTimeMs()) {
            return false;
        }
        SortedMap<String, Opaque> passed = then.isNone() ? Collections.emptySortedMap() : looseFields(before);
        return passed.equals(looseFields(after));
    }

    /** The loose fields by the name of their task; the group's own fields have the empty name. */
    private static SortedMap<String, Opaque> looseFields(TaskGroup group) {
        SortedMap<String, Opaque> fields = new TreeMap<>();
        fields.put("", group.loose());
        group.tasks().forEach(task -> fields.put(task.name(), task.loose()));
        fields.values().removeIf(Opaque.NONE::equals);
        return fields;
    }

    private void marks() {
        List<Plan.Mark> marks = plan.marks();
        for (int i = 0; i < marks.size(); i++) {
            if (verdict.acceptsMark(i)) {
                mark(marks.get(i));
                hasChangedAllocations = true;
            }
        }
    }

    private void mark(Plan.Mark mark) {
        AllocationEdit row = AllocationRows.named(entry, mark.id());
        long followUpEvalId = followUps[mark.followUp()];
        History history = row.history();
        switch (mark.kind()) {
            case FOLLOW_UP ->
                AllocationRows.putHistory(entry, row, history.withStates(history.states(), followUpEvalId));
            case DISCONNECTED -> AllocationRows.putServerState(entry, row, ClientStatus.UNKNOWN, followUpEvalId);
            case RECONNECTED -> {
                AllocationRows.putServerState(entry, row, row.status().client(), 0);
                unlinkStoppedSuccessors(AllocationRows.named(entry, mark.id()));
            }
            case FOUND_NO_NODE ->
                AllocationRows.putHistory(
                        entry, row, history.withTracker(withLast(history, History.Last.FOUND_NO_NODE)));
        }
    }

    /**
     * Unlinks a reconnected allocation from its successors if all of them are stopped. Losses are counted along the
     * links between allocations. So an allocation that has outlasted its replacements must be able to get another one,
     * and to be the last of its name.
     */
    private void unlinkStoppedSuccessors(AllocationEdit reconnected) {
        History history = reconnected.history();
        if (history.next() == null
                || job == null
                || !entry.state().follows(ApplyRule.LOSSES_ARE_BOUNDED)
                || Losses.boundOf(job, reconnected.group()) == 0) {
            return;
        }
        AllocationId id = history.next();
        while (id != null) {
            Allocation successor = entry.state().allocation(id);
            if (successor != null && !successor.isServerTerminal()) {
                return;
            }
            id = successor == null ? null : successor.history().next();
        }
        AllocationRows.putHistory(entry, reconnected, history.withSuccessor(null, history.preemptedBy()));
    }

    private int places(long sequence) {
        long firstSequence = AllocationId.of(entry.term(), sequence, 0).sequence();
        List<Plan.Eviction> evictions = plan.evictions();
        int eviction = 0;
        int placedCount = 0;
        int row = 0;
        Iterator<JobVersion> tasks = takeTasks();
        while (row < places.size()) {
            for (; eviction < evictions.size() && evictions.get(eviction).place() == row; eviction++) {
                if (verdict.acceptsPlace(row)) {
                    evict(evictions.get(eviction).id(), idOf(firstSequence + row));
                }
            }
            int count = !verdict.acceptsPlace(row)
                    ? 0
                    : tasks == null ? place(row, firstSequence + row) : placeTask(tasks, row, firstSequence + row);
            placedCount += count;
            row += Math.max(1, count);
        }
        if (volumeClaims != null) {
            volumeClaims.store(plan.job());
        }
        hasChangedAllocations |= placedCount > 0;
        return placedCount;
    }

    /** The tasks that get the placements of a backlog's plan; null for any other plan. */
    private @Nullable Iterator<JobVersion> takeTasks() {
        BacklogWriter backlog = BacklogWriter.of(entry, job);
        return backlog == null
                ? null
                : backlog.take((int) IntStream.range(0, places.size())
                                .filter(verdict::acceptsPlace)
                                .count())
                        .iterator();
    }

    /** Writes place {@code row} as the only allocation of the next task; returns 0 if there is none. */
    private int placeTask(Iterator<JobVersion> tasks, int row, long sequence) {
        if (!tasks.hasNext()) {
            return 0;
        }
        JobVersion task = tasks.next();
        String group = task.spec().groups().get(0).name();
        PlaceColumns own = new PlaceColumns.Builder(0, 1)
                .add(group, 0, places.nodeId(row), places.nodeSpecIndex(row), places.score(row))
                .build();
        AllocationDraft draft = entry.state()
                .allocationDraft()
                .begin(task.key(), group, entry.index(), entry.nowMs())
                .origin(task.indexes().createIndex(), 0)
                .id(entry.term(), sequence)
                .resources(verdict.amountOf(row))
                .held(places.held(row));
        entry.state().placeAllocations(draft, own, 0, 1, verdict.nodeOf(row));
        updatePlacementIndex(task.key());
        return 1;
    }

    /** Creates the id as an object, which most placements do not need. */
    private AllocationId idOf(long sequence) {
        return new AllocationId(entry.term(), sequence);
    }

    private void evict(AllocationId victim, AllocationId by) {
        AllocationEdit row = AllocationRows.named(entry, victim);
        if (!row.isTerminal()) { // Otherwise it has ended in the meantime.
            deltas.health(row, Health.UNKNOWN);
            AllocationRows.evict(entry, row, by);
            preemptedJobs.add(row.job());
        }
    }

    /** Writes place {@code row} and the following places that can be written with it; returns their number. */
    private int place(int row, long sequence) {
        AllocationDraft draft = entry.state().allocationDraft();
        TaskGroup group = begunGroup != null && isLikeBegun(row) ? begunGroup : begin(row, draft);
        draft.id(entry.term(), sequence).resources(verdict.amountOf(row));
        if (!places.arePlain(plan.basis().jobVersion())) {
            AllocationId previous = places.previous(row);
            draft.held(places.held(row))
                    .previous(previous)
                    .tracker(previous == null ? History.Tracker.NONE : follow(previous, idOf(sequence), row, group));
        }
        boolean hasVolumes = !group.needs().volumes().isEmpty();
        int end = hasVolumes || places.canary(row) || !plan.evictions().isEmpty() ? row + 1 : endOfRepeats(row);
        entry.state().placeAllocations(draft, places, row, end, verdict.nodeOf(row));
        if (hasVolumes) {
            volumeClaims = volumeClaims == null ? new VolumeClaims(entry) : volumeClaims;
            volumeClaims.claim(AllocationRows.named(entry, idOf(sequence)).record(), group);
        }
        deltas.placed(begunDeploymentId, group.name(), end - row);
        if (places.canary(row)) {
            deltas.canary(begunDeploymentId, group, idOf(sequence));
        }
        return end - row;
    }

    private int endOfRepeats(int row) {
        int end = row + 1;
        while (end < places.size() && places.repeats(end) && verdict.acceptsPlace(end)) {
            end++;
        }
        return end;
    }

    private boolean isLikeBegun(int row) {
        return places.jobVersion(row) == places.jobVersion(begunRow)
                && places.inDeployment(row) == places.inDeployment(begunRow)
                && places.canary(row) == places.canary(begunRow)
                && places.group(row).equals(places.group(begunRow));
    }

    /** Sets the fields of the draft that place {@code row} shares with the following places, and returns its group. */
    private TaskGroup begin(int row, AllocationDraft draft) {
        long version = places.jobVersion(row);
        boolean isCurrent = version == current().version();
        TaskGroup group = (isCurrent ? current() : versionOf(version))
                .spec()
                .group(places.group(row))
                .orElseThrow();
        Allocation.Origin origin = isCurrent
                ? origin(version, places.inDeployment(row), places.canary(row))
                : new Allocation.Origin(
                        current().indexes().createIndex(), version, releaseOf(version, group.name()), false);
        draft.begin(current().key(), group.name(), entry.index(), entry.nowMs()).origin(origin);
        begunRow = row;
        begunGroup = group;
        begunDeploymentId = origin.deploymentId();
        return group;
    }

    /** Links the predecessor to its replacement; returns the attempts and losses that the replacement inherits. */
    private History.Tracker follow(AllocationId previousId, AllocationId id, int row, TaskGroup group) {
        AllocationEdit edit = AllocationRows.named(entry, previousId);
        boolean countsLosses = group.maxLosses() > 0 && entry.state().follows(ApplyRule.LOSSES_ARE_BOUNDED);
        int lossCount = countsLosses ? Losses.inheritedFrom(current(), edit.record()) : 0;
        List<History.Attempt> attempts =
                keepsAttempts(edit) ? edit.history().tracker().attempts() : List.of();
        AllocationDraft draft = edit.draft(entry.index()).next(id);
        if (!places.rescheduled(row)) {
            edit.write();
            return attempts.isEmpty()
                    ? History.Tracker.NONE.withLossCount(lossCount)
                    : new History.Tracker(attempts, History.Last.PLACED, lossCount);
        }
        Allocation previous = edit.record();
        draft.tracker(withLast(previous.history(), History.Last.PLACED));
        edit.write();
        Allocation.Origin origin = previous.origin();
        JobVersion version = entry.state().jobVersion(plan.job(), origin.jobCreateIndex(), origin.jobVersion());
        TaskGroup own =
                version == null ? group : version.spec().group(group.name()).orElse(group);
        JobType type = Objects.requireNonNull(job).spec().type();
        Reschedule policy = Rescheduling.policyFor(previous, own.policies().reschedule(), type, entry.state()::follows);
        return Rescheduling.carriedOver(policy, previous, entry.nowMs()).withLossCount(lossCount);
    }

    /**
     * Whether the attempts still count after a loss, a move or a preemption. They do for a handler, and for long work,
     * which might otherwise start again for ever.
     */
    private boolean keepsAttempts(AllocationEdit previous) {
        if (previous.hasPlainHistory()
                || previous.history().tracker().attempts().isEmpty()) {
            return false;
        }
        Job spec = current().spec();
        if (spec.hasHandler()) {
            return true;
        }
        if (!spec.type().runsToCompletion()
                || !previous.origin().isOf(current())
                || !entry.state().follows(ApplyRule.LONG_WORK_COUNTS_ALL_ATTEMPTS)) {
            return false;
        }
        AllocationId failedId =
                previous.history().tracker().attempts().getLast().previous();
        Allocation failed = failedId == null ? null : entry.state().allocation(failedId);
        return failed == null || Rescheduling.wasLong(failed); // Only long work outlasts the row of its failure.
    }

    private static History.Tracker withLast(History history, History.Last last) {
        return new History.Tracker(
                history.tracker().attempts(), last, history.tracker().lossCount());
    }

    private Allocation.Origin origin(long version, boolean inDeployment, boolean isCanary) {
        return new Allocation.Origin(
                current().indexes().createIndex(), version, inDeployment ? deploymentId : 0, isCanary);
    }

    private JobVersion current() {
        JobVersion now = job;
        if (now == null) {
            throw Invariant.broken(
                    "a verified plan for a removed job does more than stop allocations",
                    plan.job().toString());
        }
        return now;
    }

    /** The deployment that released an earlier version of the group; 0 = none. */
    private long releaseOf(long version, String group) {
        long releaseId = 0;
        for (Deployment deployment : entry.state().deploymentsOfJob(plan.job())) {
            boolean isOfVersion = deployment.version().jobVersion() == version
                    && deployment.version().jobCreateIndex()
                            == current().indexes().createIndex();
            boolean hasGroup = deployment.groups().stream()
                    .anyMatch(state ->
                            state.group().equals(group) && !state.canaries().isWaiting());
            releaseId = isOfVersion && hasGroup ? deployment.id() : releaseId;
        }
        return releaseId;
    }

    private JobVersion versionOf(long version) {
        JobVersion row = entry.state().jobVersion(plan.job(), version);
        if (row == null) {
            throw Invariant.broken(
                    "a verified plan names a job version that does not exist: " + version,
                    plan.job().toString());
        }
        return row;
    }

    private Deployment deployment(long id) {
        Deployment row = entry.state().deployment(id);
        if (row == null) {
            throw Invariant.broken("a verified plan names a deployment that does not exist: id", id);
        }
        return row;
    }
}
