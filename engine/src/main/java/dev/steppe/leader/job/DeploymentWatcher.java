package dev.steppe.leader.job;

import dev.steppe.command.Command;
import dev.steppe.command.Command.CreateEvaluations.Asked;
import dev.steppe.deadline.DeadlineQueue;
import dev.steppe.keyvalue.UnhealthyReason;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.GroupUpdate;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Watches the open deployments of its region. Fails a deployment at its first unhealthy allocation if its update block
 * requires that, at its progress deadline, and, without a rollout watcher, at its stall time; creates an evaluation
 * when health has changed, or when a node has changed during the deployment of a system job. Time is log time. Owned by
 * the leader agent; a new leader waits for a second before it acts on deadlines.
 *
 * <p>A deployment is judged when a journal names it or its deadline has come, so the cost of a view does not depend on
 * how many are open.
 */
public final class DeploymentWatcher {
    /** Allocations, or evaluations, in one proposal: after an election there may be more than an entry can hold. */
    private static final int ROWS_MAX = 256;
    /** A proposed failure that no view shows after this long is proposed again. */
    private static final long REPEAT_MS = 5_000;
    /** How long a new leader waits before deadlines count, so that clients can first report to it. */
    private static final long SETTLE_MS = 1_000;

    /** A longer gap between two duty cycles is a pause. Deadlines then wait twice as long, for clients to reconnect. */
    private static final long PAUSE_MS = 5_000;

    private static final long AT_ONCE = Long.MIN_VALUE;

    private static final class Watched {
        private Deployment deployment;
        /** The deployment as {@link DeploymentRules#judged} returns it. */
        private Deployment judged;

        /** Group with an unhealthy allocation that will not be replaced; empty = none. */
        private String hopeless = "";

        private long notBeforeMs;
        private long notPromotedBeforeMs;
        private long notCompletedBeforeMs;

        private Watched(Deployment deployment, StateView view) {
            this.deployment = deployment;
            judged = DeploymentRules.judged(deployment, view);
        }

        private void update(Deployment newer, StateView view) {
            deployment = newer;
            judged = DeploymentRules.judged(newer, view);
        }
    }

    private final boolean failsStalled;
    private final TreeMap<Long, Watched> open = new TreeMap<>();
    /** The open deployments whose goals follow the nodes. */
    private final TreeMap<Long, Watched> ofSystemJobs = new TreeMap<>();
    /** When to judge each open deployment; one that has changed is due at once. */
    private final DeadlineQueue<Long> deadlines = new DeadlineQueue<>();

    private final HealthChanges changes = new HealthChanges();
    private @Nullable StateView view;
    private long settledMs;
    private long ranMs;
    private long pausedUntilMs;
    private long judgedCount;

    /**
     * A watcher that does not lead yet.
     *
     * @param failsStalled true without a rollout watcher: a pending or blocked deployment then fails at its own stall
     *     time
     */
    public DeploymentWatcher(boolean failsStalled) {
        this.failsStalled = failsStalled;
    }

    /** This server leads: watches every open deployment, and has each one evaluated that is under way. */
    public void start(StateView newView, long nowMs, Consumer<Command> proposals) {
        stop();
        view = newView;
        settledMs = nowMs + SETTLE_MS;
        ranMs = nowMs;
        pausedUntilMs = 0;
        TreeMap<JobKey, Long> underWay = new TreeMap<>();
        newView.forEachOpenDeployment(deployment -> {
            watch(deployment, newView);
            deadlines.set(deployment.id(), AT_ONCE);
            boolean followsNodes = ofSystemJobs.containsKey(deployment.id())
                    && deployment.status().isActive();
            if (followsNodes || DeploymentRules.isUnderWay(deployment)) {
                underWay.put(deployment.job(), deployment.id());
            }
        });
        markUnhealthy(underWay, proposals);
        createEvaluations(underWay, proposals);
        onTime(nowMs, proposals);
    }

    private void watch(Deployment deployment, StateView newView) {
        Watched watched = new Watched(deployment, newView);
        open.put(deployment.id(), watched);
        JobVersion job = newView.job(deployment.job());
        if (job != null && job.spec().type().isOnEveryNode()) {
            ofSystemJobs.put(deployment.id(), watched);
        }
    }

    /** This server no longer leads: forgets everything. */
    public void stop() {
        open.clear();
        ofSystemJobs.clear();
        changes.clear();
        view = null;
        deadlines.clear();
    }

    /** A new view was published; views come in order, some may be missing. */
    public void published(StateView newView, long nowMs, Consumer<Command> proposals) {
        StateView before = view;
        if (before == null || newView.index() <= before.index()) {
            return;
        }
        view = newView;
        TreeMap<JobKey, Long> changed = new TreeMap<>();
        if (newView.journal().sinceIndex() > before.index()) {
            for (long id : open.keySet().stream().mapToLong(Long::longValue).toArray()) {
                follow(newView.deployment(id), id, newView, changed);
            }
            newView.forEachOpenDeployment(deployment -> follow(deployment, deployment.id(), newView, changed));
        } else {
            for (long id : newView.journal().deployments()) {
                follow(newView.deployment(id), id, newView, changed);
            }
        }
        markUnhealthy(changed, proposals);
        if (!ofSystemJobs.isEmpty() && hasNodeChanged(before, newView)) {
            ofSystemJobs.values().stream()
                    .map(watched -> watched.deployment)
                    .filter(deployment -> deployment.status().isActive())
                    .forEach(deployment -> changed.put(deployment.job(), deployment.id()));
        }
        changed.forEach((job, id) -> changes.note(id, job, newView));
        createEvaluations(changes.take(newView), proposals);
        onTime(nowMs, proposals);
    }

    /**
     * Whether any node has changed. Apply evaluates no job when a node becomes ineligible, or goes down without an
     * allocation of that job.
     */
    private static boolean hasNodeChanged(StateView before, StateView newView) {
        IntStream ordinals = newView.journal().sinceIndex() > before.index()
                ? IntStream.range(0, newView.nodeCount())
                : Arrays.stream(newView.journal().nodeOrdinals());
        return ordinals.anyMatch(ordinal -> newView.nodeAt(ordinal).modifyIndex() > before.index());
    }

    private void follow(@Nullable Deployment deployment, long id, StateView newView, SortedMap<JobKey, Long> changed) {
        if (deployment == null || deployment.status().isTerminal()) {
            open.remove(id);
            ofSystemJobs.remove(id);
            deadlines.remove(id);
            changes.forget(id);
            return;
        }
        deadlines.set(id, AT_ONCE);
        Watched watched = open.get(id);
        if (watched == null) {
            watch(deployment, newView);
            if (deployment.status() == DeploymentStatus.RUNNING && DeploymentRules.hasHealth(deployment)) {
                // It may be complete already, with no report to come that would trigger an evaluation.
                changed.put(deployment.job(), id);
            }
            return;
        }
        boolean isResumed = watched.deployment.status() == DeploymentStatus.PAUSED
                && deployment.status() == DeploymentStatus.RUNNING;
        boolean isPausedBeforeFailure = watched.deployment.status() != DeploymentStatus.PAUSED
                && DeploymentRules.isPausedWithUnhealthy(deployment);
        if (isResumed || isPausedBeforeFailure || DeploymentRules.isHealthChanged(watched.deployment, deployment)) {
            changed.put(deployment.job(), id);
        }
        watched.update(deployment, newView);
    }

    /** Allows the unhealthy allocations of these deployments to be replaced while their deployment goes on. */
    private void markUnhealthy(SortedMap<JobKey, Long> changed, Consumer<Command> proposals) {
        if (changed.isEmpty()) {
            return;
        }
        List<AllocationId> unhealthy = new ArrayList<>();
        changed.forEach((job, deploymentId) -> addUnhealthy(job, deploymentId, unhealthy));
        Transition reschedule = new Transition(false, true, false, false);
        inBatches(
                unhealthy,
                part -> proposals.accept(
                        new Command.MarkAllocations(part, reschedule, Evaluation.Trigger.DEPLOYMENT_WATCHER)));
    }

    private static void createEvaluations(SortedMap<JobKey, Long> toEvaluate, Consumer<Command> proposals) {
        List<Asked> evaluations = new ArrayList<>();
        toEvaluate.forEach((job, deploymentId) ->
                evaluations.add(new Asked(job, Evaluation.Trigger.DEPLOYMENT_WATCHER, 0, deploymentId)));
        inBatches(evaluations, part -> proposals.accept(new Command.CreateEvaluations(part)));
    }

    private static <T> void inBatches(List<T> rows, Consumer<List<T>> proposal) {
        for (int from = 0; from < rows.size(); from += ROWS_MAX) {
            proposal.accept(rows.subList(from, Math.min(rows.size(), from + ROWS_MAX)));
        }
    }

    private void addUnhealthy(JobKey job, long deploymentId, List<AllocationId> unhealthy) {
        StateView current = view;
        Watched watched = open.get(deploymentId);
        if (current == null || watched == null || !watched.deployment.status().isActive()) {
            return;
        }
        Deployment deployment = watched.deployment;
        watched.hopeless = "";
        JobVersion version = current.job(job);
        // A completed allocation of such a job has done its work.
        boolean isRun = version != null && version.spec().type().runsToCompletion();
        for (GroupState group : deployment.groups()) {
            if (group.unhealthyCount() == 0 || !DeploymentRules.replacesUnhealthy(deployment, group)) {
                continue;
            }
            for (AllocationCursor row = current.cursorOfJob(job); row.next(); ) {
                boolean isOfGroup = row.origin().deploymentId() == deploymentId
                        && row.group().equals(group.group());
                boolean isUnhealthy = row.status().health() == Allocation.Health.UNHEALTHY
                        && !row.isServerTerminal()
                        && !(isRun && row.status().client() == Allocation.ClientStatus.COMPLETE);
                if (!isOfGroup || !isUnhealthy) {
                    continue;
                }
                if (version != null && GroupUpdate.isFailureFinal(row.record(), version)) {
                    watched.hopeless = group.group();
                } else if (!row.transition().reschedule()) {
                    unhealthy.add(row.id());
                }
            }
        }
    }

    /** Called in each duty cycle: a leader that was paused has not yet read the reports of that time. */
    public void onCycle(long nowMs) {
        // Two pauses in a row do not count, or a leader that is always slow would never judge a deployment.
        if (nowMs - ranMs > PAUSE_MS && ranMs >= pausedUntilMs) {
            pausedUntilMs = nowMs + 2 * PAUSE_MS;
            settledMs = pausedUntilMs;
        }
        ranMs = nowMs;
    }

    /** Judges the deployments that are due; called when the time of {@link #nextDeadlineMs()} has come. */
    public void onTime(long nowMs, Consumer<Command> proposals) {
        for (long id : deadlines.takeDue(nowMs)) {
            Watched watched = Objects.requireNonNull(open.get(id));
            deadlines.set(
                    id, Math.min(failOrPromote(watched, nowMs, proposals), completeIfBaked(watched, nowMs, proposals)));
            judgedCount++;
        }
    }

    /** Log time of the next call to {@link #onTime}; {@code Long.MAX_VALUE} = none. */
    public long nextDeadlineMs() {
        return deadlines.nextMs();
    }

    /** How often a deployment was judged, or its evaluations were read; for tests. */
    long visitedCount() {
        return judgedCount + changes.visitedCount();
    }

    /**
     * Proposes the failure or the promotion if it is due. Returns when the deployment must be judged again, unless it
     * changes before.
     */
    private long failOrPromote(Watched watched, long nowMs, Consumer<Command> proposals) {
        Deployment deployment = watched.judged;
        DeploymentRules.Failure failure =
                DeploymentRules.failure(deployment, watched.hopeless, nowMs, failsStalled, nowMs >= settledMs);
        if (failure != null) {
            if (nowMs >= watched.notBeforeMs) {
                watched.notBeforeMs = nowMs + REPEAT_MS;
                proposals.accept(new Command.FailDeployment(
                        deployment.id(), failure.reason(), detail(deployment, failure.group())));
            }
            return watched.notBeforeMs;
        }
        long dueMs = Math.max(settledMs, DeploymentRules.nextDeadlineMs(deployment, failsStalled));
        if (!DeploymentRules.isPromotable(deployment)) {
            return dueMs;
        }
        if (nowMs >= watched.notPromotedBeforeMs) {
            watched.notPromotedBeforeMs = nowMs + REPEAT_MS;
            proposals.accept(new Command.PromoteDeployment(deployment.id(), List.of()));
        }
        return Math.min(dueMs, watched.notPromotedBeforeMs);
    }

    /**
     * Proposes to complete a deployment that has baked. Returns when to check again, unless the deployment changes
     * before.
     */
    private static long completeIfBaked(Watched watched, long nowMs, Consumer<Command> proposals) {
        Deployment deployment = watched.deployment;
        RolloutMembership membership = deployment.membership();
        long bakedMs = DeploymentRules.bakedMs(deployment);
        if (membership == null || bakedMs == Long.MAX_VALUE) {
            return DeadlineQueue.NEVER;
        }
        if (nowMs >= Math.max(bakedMs, watched.notCompletedBeforeMs)) {
            watched.notCompletedBeforeMs = nowMs + REPEAT_MS;
            proposals.accept(new Command.MoveRollout(
                    RolloutVerb.COMPLETE,
                    membership.rolloutId(),
                    deployment.job(),
                    deployment.version().jobVersion(),
                    StatusReason.NONE,
                    membership.region()));
        }
        return Math.max(bakedMs, watched.notCompletedBeforeMs);
    }

    /** The detail of a failure: an unhealthy allocation with its client's reason, or else the group. */
    private String detail(Deployment deployment, String group) {
        StateView current = view;
        if (group.isEmpty() || current == null) {
            return "";
        }
        for (AllocationCursor allocation = current.cursorOfJob(deployment.job()); allocation.next(); ) {
            if (allocation.origin().deploymentId() == deployment.id()
                    && allocation.group().equals(group)
                    && allocation.status().health() == Allocation.Health.UNHEALTHY) {
                String reason = UnhealthyReason.of(current.taskStates(allocation.id()));
                return "allocation " + allocation.id() + " of group " + group + (reason.isEmpty() ? "" : ": " + reason);
            }
        }
        return "group " + group;
    }
}
