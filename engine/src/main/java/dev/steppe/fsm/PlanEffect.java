package dev.steppe.fsm;

import dev.steppe.base.Invariant;
import dev.steppe.fsm.EntryTx.EvaluationRequest;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.Rescheduling;
import dev.steppe.verify.PlanVerdict;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the verified parts of one plan ({@code engine/docs/reference/evaluations.md#plan-verification}). Used once.
 */
final class PlanEffect {
    private static final String EVICTED = "makes room for a more important one";

    private final EntryTx entry;
    private final Plan plan;
    private final PlanVerdict verdict;
    private final @Nullable JobVersion job;
    private final DeploymentDeltas deltas = new DeploymentDeltas();
    private final TreeSet<JobKey> preemptedJobs = new TreeSet<>();
    private final long[] followUps;
    private long deploymentId;
    private boolean hasChangedAllocations;
    private @Nullable SharedValues latest;

    PlanEffect(EntryTx entry, Plan plan, PlanVerdict verdict) {
        this.entry = entry;
        this.plan = plan;
        this.verdict = verdict;
        job = entry.state().job(plan.job());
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
            updatePlacementIndex(plan.job());
        }
        for (JobKey key : preemptedJobs) {
            JobVersion victim = entry.state().job(key);
            if (victim != null) {
                updatePlacementIndex(key);
                entry.createEvaluation(victim, Trigger.PREEMPTION, 0, 0);
            }
        }
        return placedCount;
    }

    /** Invalidates plans that were made on an older state of the job's allocations. */
    private void updatePlacementIndex(JobKey key) {
        entry.state().putPlacementIndex(key, entry.index());
    }

    /** Creates the follow-up evaluations, with the priority of the planned evaluation. */
    private void followUps() {
        if (plan.followUps().isEmpty()) {
            return;
        }
        Evaluation evaluation = entry.state().evaluation(plan.evalId());
        if (evaluation == null) {
            throw Invariant.broken("a verified plan answers an evaluation that is not there: id", plan.evalId());
        }
        List<Plan.FollowUp> wanted = plan.followUps();
        for (int i = 0; i < wanted.size(); i++) {
            EvaluationRequest request = new EvaluationRequest(
                    plan.job(),
                    job == null ? evaluation.type() : job.spec().type(),
                    evaluation.priority(),
                    wanted.get(i).trigger(),
                    "");
            followUps[i + 1] = entry.createEvaluation(request, wanted.get(i).waitUntilMs(), 0);
        }
    }

    private void deploymentsBefore() {
        Plan.DeploymentChange change = plan.deployment();
        if (change.cancelId() != 0) {
            StatusReason reason = job == null || job.stopped() ? StatusReason.STOPPED : StatusReason.SUPERSEDED;
            DeploymentTransitions.move(
                    entry, deployment(change.cancelId()), DeploymentStatus.CANCELLED, reason, reason.text());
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
        for (int i = 0; i < stops.size(); i++) {
            if (verdict.holdsStop(i)) {
                Plan.Stop stop = stops.get(i);
                Allocation row = AllocationRows.named(entry, stop.id());
                DesiredStatus desired =
                        row.status().desired() == DesiredStatus.EVICT ? DesiredStatus.EVICT : DesiredStatus.STOP;
                end(
                        row,
                        AllocationRows.ended(
                                entry, row, desired, reasonOf(stop, row), stop.lost(), followUps[stop.followUp()]));
            }
        }
    }

    /** An allocation that was already stopped and is now lost keeps its first reason: it is not replaced. */
    private static String reasonOf(Plan.Stop stop, Allocation row) {
        return row.isServerTerminal()
                ? row.status().description()
                : stop.reason().text();
    }

    private void end(Allocation before, Allocation after) {
        deltas.health(before, Health.UNKNOWN);
        entry.state().putAllocation(after);
        VolumeClaims.releaseAfter(entry, before, after);
        hasChangedAllocations = true;
    }

    private void updates() {
        List<Plan.InPlace> updates = plan.updates();
        for (int i = 0; i < updates.size(); i++) {
            if (verdict.holdsUpdate(i)) {
                update(updates.get(i));
            }
        }
    }

    /** Moves the allocation to the current version and its deployment; it keeps the health that its client reported. */
    private void update(Plan.InPlace update) {
        Allocation row = AllocationRows.named(entry, update.id());
        Allocation.Origin origin = origin(current().version(), update.inDeployment(), false);
        boolean isMoved = origin.deploymentId() != row.origin().deploymentId()
                || origin.jobVersion() != row.origin().jobVersion();
        Allocation.Status status = row.status();
        if (isMoved) {
            deltas.health(row, Health.UNKNOWN);
            deltas.placed(origin.deploymentId(), row.slot().group());
            Health health = entry.state().follows(ApplyRule.HEALTH_STAYS_IN_PLACE) ? status.health() : Health.UNKNOWN;
            deltas.updatedInPlace(origin.deploymentId(), row.slot().group(), health);
            status = Allocation.Status.of(DesiredStatus.RUN, status.client(), health, "");
        }
        entry.state().putAllocation(row.withOrigin(origin, status, entry.index()));
        hasChangedAllocations = true;
    }

    private void marks() {
        List<Plan.Mark> marks = plan.marks();
        for (int i = 0; i < marks.size(); i++) {
            if (verdict.holdsMark(i)) {
                mark(marks.get(i));
                hasChangedAllocations = true;
            }
        }
    }

    private void mark(Plan.Mark mark) {
        Allocation row = AllocationRows.named(entry, mark.id());
        History history = row.history();
        long followUpEvalId = followUps[mark.followUp()];
        entry.state()
                .putAllocation(
                        switch (mark.kind()) {
                            case FOLLOW_UP ->
                                AllocationRows.with(entry, row, history.withStates(history.states(), followUpEvalId));
                            case DISCONNECTED -> AllocationRows.disconnected(entry, row, followUpEvalId);
                            case RECONNECTED -> AllocationRows.reconnected(entry, row);
                            case FOUND_NO_NODE ->
                                AllocationRows.with(entry, row, withLast(history, History.Last.FOUND_NO_NODE));
                        });
    }

    private int places(long sequence) {
        List<Plan.Place> places = plan.places();
        int placedCount = 0;
        int eviction = 0;
        List<Plan.Eviction> evictions = plan.evictions();
        int i = 0;
        while (i < places.size()) {
            AllocationId id = AllocationId.of(entry.term(), sequence, i);
            for (; eviction < evictions.size() && evictions.get(eviction).place() == i; eviction++) {
                if (verdict.holdsPlace(i)) {
                    evict(evictions.get(eviction).id(), id);
                }
            }
            int end = i + 1;
            if (verdict.holdsPlace(i)) {
                Plan.Place place = places.get(i);
                Allocation first = place(id, place, verdict.nodeOf(i), verdict.amountOf(i));
                if (places instanceof PlaceColumns columns
                        && columns.arePlain(place.jobVersion())
                        && evictions.isEmpty()) {
                    end = placeSiblings(first, columns, end, sharedValues(place).group());
                }
                placedCount += end - i;
            }
            i = end;
        }
        return placedCount;
    }

    /** Writes the places from {@code from} on that are like {@code first} from their columns; returns their end. */
    private int placeSiblings(Allocation first, PlaceColumns places, int from, TaskGroup group) {
        if (!group.needs().volumes().isEmpty() || first.origin().deploymentId() != 0) {
            return from; // Each claims volumes, or counts in a deployment.
        }
        int to = from;
        while (to < places.size()
                && verdict.holdsPlace(to)
                && places.group(to).equals(group.name())
                && verdict.amountOf(to).equals(first.resources())) {
            to++;
        }
        if (to > from) {
            entry.state().placeSiblings(first, places, from, to, verdict::nodeOf);
        }
        return to;
    }

    private void evict(AllocationId victim, AllocationId id) {
        Allocation row = AllocationRows.named(entry, victim);
        if (row.isTerminal()) {
            return; // It has ended in the meantime.
        }
        Allocation ended = AllocationRows.ended(entry, row, DesiredStatus.EVICT, EVICTED, false, 0);
        deltas.health(row, Health.UNKNOWN);
        entry.state()
                .putAllocation(ended.with(
                        ended.origin(),
                        ended.status(),
                        ended.history().withSuccessor(ended.history().next(), id),
                        entry.index()));
        VolumeClaims.releaseAfter(entry, row, ended);
        preemptedJobs.add(row.slot().job());
    }

    private Allocation place(AllocationId id, Plan.Place place, NodeRow node, Resources amount) {
        SharedValues shared = sharedValues(place);
        TaskGroup group = shared.group();
        Allocation.Origin origin = shared.origin();
        Allocation row = new Allocation(
                id,
                new Allocation.Slot(current().key(), group.name(), place.ordinal()),
                node.node().id(),
                origin,
                amount,
                place.previous(),
                place.score(),
                Allocation.Status.PENDING,
                entry.index(),
                entry.index(),
                place.held(),
                place.previous() == null ? shared.history() : shared.history().withTracker(follow(id, place, group)));
        entry.state().placeAllocation(row, node);
        VolumeClaims.claim(entry, row, group);
        deltas.placed(origin.deploymentId(), place.group());
        if (place.canary()) {
            deltas.canary(origin.deploymentId(), group, id);
        }
        hasChangedAllocations = true;
        return row;
    }

    /** Shared values for a placement, reused from the previous one if they are equal. */
    private SharedValues sharedValues(Plan.Place place) {
        SharedValues known = latest;
        if (known == null || !known.fits(place)) {
            TaskGroup group =
                    versionOf(place.jobVersion()).spec().group(place.group()).orElseThrow();
            Allocation.Origin origin = place.jobVersion() == current().version()
                    ? origin(place.jobVersion(), place.inDeployment(), place.canary())
                    : new Allocation.Origin(
                            current().indexes().createIndex(),
                            place.jobVersion(),
                            releaseOf(place.jobVersion(), place.group()),
                            false);
            known = new SharedValues(place, group, origin, newHistory());
            latest = known;
        }
        return known;
    }

    private History newHistory() {
        return new History(
                null,
                null,
                History.Transition.NONE,
                History.Tracker.NONE,
                0,
                List.of(),
                History.Tasks.UNHEARD,
                entry.nowMs(),
                entry.nowMs());
    }

    /**
     * Values shared by all allocations of one group in a plan, to save memory: a region has millions of allocations.
     */
    private record SharedValues(Plan.Place place, TaskGroup group, Allocation.Origin origin, History history) {
        private boolean fits(Plan.Place other) {
            return place.jobVersion() == other.jobVersion()
                    && place.inDeployment() == other.inDeployment()
                    && place.canary() == other.canary()
                    && place.group().equals(other.group());
        }
    }

    /** Links the predecessor to its replacement, which inherits its reschedule attempts. */
    private History.Tracker follow(AllocationId id, Plan.Place place, TaskGroup group) {
        if (place.previous() == null) {
            return History.Tracker.NONE;
        }
        Allocation previous = AllocationRows.named(entry, place.previous());
        History history =
                previous.history().withSuccessor(id, previous.history().preemptedBy());
        if (!place.rescheduled()) {
            entry.state().putAllocation(AllocationRows.with(entry, previous, history));
            return History.Tracker.NONE;
        }
        entry.state().putAllocation(AllocationRows.with(entry, previous, withLast(history, History.Last.PLACED)));
        Allocation.Origin origin = previous.origin();
        JobVersion version = entry.state().jobVersion(plan.job(), origin.jobCreateIndex(), origin.jobVersion());
        TaskGroup own =
                version == null ? group : version.spec().group(place.group()).orElse(group);
        return Rescheduling.carriedOver(own.policies().reschedule(), previous, entry.nowMs());
    }

    private static History withLast(History history, History.Last last) {
        return history.withTracker(new History.Tracker(history.tracker().attempts(), last));
    }

    private Allocation.Origin origin(long version, boolean inDeployment, boolean isCanary) {
        return new Allocation.Origin(
                current().indexes().createIndex(), version, inDeployment ? deploymentId : 0, isCanary);
    }

    private JobVersion current() {
        JobVersion now = job;
        if (now == null) {
            throw Invariant.broken(
                    "a verified plan does more than stop a job that is gone",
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
                    "a verified plan names a version that is not there: " + version,
                    plan.job().toString());
        }
        return row;
    }

    private Deployment deployment(long id) {
        Deployment row = entry.state().deployment(id);
        if (row == null) {
            throw Invariant.broken("a verified plan names a deployment that is not there: id", id);
        }
        return row;
    }
}
