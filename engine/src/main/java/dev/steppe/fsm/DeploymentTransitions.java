package dev.steppe.fsm;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.pipeline.DependencyBinding;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.reconcile.FailedVersions;
import dev.steppe.state.ScaledCounts;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** State transitions of deployments, shared by all commands that create or move them. */
final class DeploymentTransitions {
    private DeploymentTransitions() {}

    /** A new deployment of {@code version} of {@code spec} without allocations; not stored. */
    static Deployment create(
            EntryTx entry,
            Job spec,
            Deployment.Version version,
            List<Plan.GroupGoal> goals,
            @Nullable RolloutMembership membership) {
        List<Deployment.GroupState> groups = new ArrayList<>();
        for (Plan.GroupGoal goal : goals) {
            Update update = spec.group(goal.group()).map(TaskGroup::update).orElseThrow();
            groups.add(new Deployment.GroupState(
                    goal.group(),
                    update.autoRevert(),
                    update.progressDeadlineMs(),
                    0,
                    goal.desiredTotal(),
                    0,
                    0,
                    0,
                    new Deployment.Canaries(goal.desiredCanaries(), List.of(), false, update.autoPromote())));
        }
        return new Deployment(
                entry.nextDeploymentId(),
                spec.key(),
                version,
                membership == null ? DeploymentStatus.RUNNING : DeploymentStatus.PENDING,
                StatusReason.NONE,
                "",
                groups,
                membership,
                entry.index(),
                entry.index());
    }

    /** The groups of the deployment, with {@code goals} applied to the groups that they name. */
    static List<Deployment.GroupState> adjusted(Deployment deployment, List<Plan.GroupGoal> goals) {
        List<Deployment.GroupState> groups = new ArrayList<>();
        for (Deployment.GroupState group : deployment.groups()) {
            Deployment.GroupState now = group;
            for (Plan.GroupGoal goal : goals) {
                now = goal.group().equals(group.group()) ? withGoal(now, goal) : now;
            }
            groups.add(now);
        }
        return groups;
    }

    private static Deployment.GroupState withGoal(Deployment.GroupState group, Plan.GroupGoal goal) {
        Deployment.Canaries canaries = group.canaries();
        return group.toBuilder()
                .desiredTotal(goal.desiredTotal())
                .canaries(new Deployment.Canaries(
                        goal.desiredCanaries(), canaries.placed(), canaries.promoted(), canaries.autoPromote()))
                .build();
    }

    /**
     * How long a group may go without progress; 0 = for ever. A group without a progress deadline has the stall time of
     * its rollout, if it belongs to one.
     */
    static long progressTimeoutMs(EntryTx entry, Deployment deployment, Deployment.GroupState group) {
        RolloutMembership membership = deployment.membership();
        return group.progressDeadlineMs() == 0
                        && membership != null
                        && entry.state().follows(ApplyRule.ROLLOUTS_HAVE_DEADLINES)
                ? membership.stallAfterMs()
                : group.progressDeadlineMs();
    }

    /** A copy of the group with {@code canaries}, and with its progress deadline restarted if it has one. */
    static Deployment.GroupState rearmed(
            EntryTx entry, Deployment deployment, Deployment.GroupState group, Deployment.Canaries canaries) {
        long timeoutMs = progressTimeoutMs(entry, deployment, group);
        long requireProgressByMs = timeoutMs > 0 ? entry.afterMs(timeoutMs) : 0;
        return group.toBuilder()
                .requireProgressByMs(requireProgressByMs)
                .canaries(canaries)
                .build();
    }

    /**
     * Stores new states of the groups. If the region was complete and a group no longer is, the group's progress
     * deadline restarts, and it must recover within that time. The time for which the region has to stay healthy then
     * restarts too.
     */
    static void putGroups(EntryTx entry, Deployment deployment, List<Deployment.GroupState> groups) {
        List<Deployment.GroupState> stored = groups;
        RolloutMembership baking = baking(deployment);
        boolean wasComplete = deployment.status().isAwaitingOthers() || baking != null;
        if (wasComplete && entry.state().follows(ApplyRule.HEALTH_COUNTS_UNTIL_SUCCESS)) {
            stored = new ArrayList<>();
            for (int i = 0; i < groups.size(); i++) {
                Deployment.GroupState group = groups.get(i);
                boolean isBroken = deployment.groups().get(i).isComplete() && !group.isComplete();
                stored.add(isBroken ? rearmed(entry, deployment, group, group.canaries()) : group);
            }
        }
        Deployment next = deployment.withGroups(stored, entry.index());
        entry.state()
                .putDeployment(
                        baking != null && !next.isHealthy()
                                ? next.withMembership(baking.withStallByMs(0), entry.index())
                                : next);
    }

    /** The membership of a region that is complete and has to stay healthy, or to be approved; null for any other. */
    static @Nullable RolloutMembership baking(Deployment deployment) {
        return deployment.isBaking() ? deployment.membership() : null;
    }

    /**
     * Completes a deployment: successful, or blocked until the other regions of its rollout are complete. Before that,
     * its strategy may want it to stay healthy for some time, and to be approved; it is running until then.
     */
    static Deployment complete(EntryTx entry, Deployment deployment) {
        RolloutMembership membership = deployment.membership();
        if (membership == null) {
            return succeed(entry, deployment);
        }
        if (deployment.status() != DeploymentStatus.RUNNING) {
            return block(entry, deployment, membership);
        }
        RolloutStrategy strategy = membership.strategy();
        long untilMs = membership.stallByMs() == 0 ? entry.afterMs(strategy.bakeMs()) : membership.stallByMs();
        if (untilMs <= entry.nowMs()) {
            if (!strategy.approval().concerns(membership.position())) {
                return block(entry, deployment, membership);
            }
            untilMs = RolloutMembership.UNAPPROVED_MS;
        }
        return untilMs == membership.stallByMs()
                ? deployment
                : stored(entry, deployment.withMembership(membership.withStallByMs(untilMs), entry.index()));
    }

    /** Blocks a deployment until the other regions are complete. */
    static Deployment block(EntryTx entry, Deployment deployment, RolloutMembership membership) {
        RolloutMembership stalling = membership.withStallByMs(entry.afterMs(membership.stallAfterMs()));
        return stored(
                entry,
                deployment
                        .withStatus(
                                DeploymentStatus.BLOCKED, StatusReason.NONE, supersessionOf(deployment), entry.index())
                        .withMembership(sinceNow(entry, stalling, DeploymentStatus.BLOCKED), entry.index()));
    }

    /**
     * The description that survives status changes of an open deployment: the note that a newer version has begun, or
     * else the empty string.
     */
    private static String supersessionOf(Deployment open) {
        return open.knowsOfSuccessor() ? open.description() : "";
    }

    private static Deployment stored(EntryTx entry, Deployment deployment) {
        entry.state().putDeployment(deployment);
        return deployment;
    }

    /** The membership of a deployment that gets {@code status} in this entry. */
    static RolloutMembership sinceNow(EntryTx entry, RolloutMembership membership, DeploymentStatus status) {
        if (!entry.state().follows(ApplyRule.ROLLOUTS_HAVE_STRATEGIES)) {
            return membership;
        }
        RolloutMembership dated = membership.withStatusSinceMs(entry.nowMs());
        return entry.state().follows(ApplyRule.ROLLOUTS_KEEP_HISTORY)
                ? dated.withChange(new RolloutMembership.StatusChange(status, entry.nowMs()))
                : dated;
    }

    /**
     * Marks a deployment as successful. Its version becomes stable, unless it had no healthy replica and the current
     * stable version had some.
     */
    static Deployment succeed(EntryTx entry, Deployment deployment) {
        JobVersion row =
                entry.state().jobVersion(deployment.job(), deployment.version().jobVersion());
        if (row != null && row.indexes().createIndex() == deployment.version().jobCreateIndex()) {
            boolean isStable = row.stable() || !isUntriedBesideTried(entry, row, deployment);
            entry.state().putJob(row.withStable(isStable, entry.index()));
        }
        return move(entry, deployment, DeploymentStatus.SUCCESSFUL, StatusReason.NONE);
    }

    /**
     * Whether the version has passed without a healthy replica, while the stable one has had replicas here. A region
     * that never had replicas knows no better version than the newest.
     */
    private static boolean isUntriedBesideTried(EntryTx entry, JobVersion row, Deployment deployment) {
        boolean isUntried = row.spec().multiregion() != null
                && row.spec().type() == JobType.SERVICE
                && deployment.hasProvenNothing()
                && entry.state().follows(ApplyRule.REGIONS_RETURN_TO_WHAT_SERVED);
        JobVersion stable = isUntried ? entry.state().stableVersion(deployment.job()) : null;
        Deployment ofStable = stable == null ? null : FailedVersions.latestOf(stable, entry.state());
        return ofStable != null && !ofStable.hasProvenNothing();
    }

    /** Cancels every deployment of the job that is running, blocked or unblocking. */
    static void cancelActive(EntryTx entry, JobKey key, StatusReason reason) {
        for (Deployment deployment : entry.state().deploymentsOfJob(key)) {
            if (deployment.status().isActive()) {
                move(entry, deployment, DeploymentStatus.CANCELLED, reason);
            }
        }
    }

    /** Removes the staged versions of the job, and cancels their pending deployments. */
    static void dropStaged(EntryTx entry, JobKey key, StatusReason reason) {
        StagedSpec staged = entry.state().staged(key);
        if (staged != null) {
            long runIndex =
                    reason == StatusReason.SUPERSEDED ? 0 : DependencyBinding.stagedRunIndex(entry.state(), key);
            entry.state().dropStaged(key);
            DependentRelease.afterWithdrawal(entry, key, runIndex);
            cancelPending(entry, staged, reason);
        }
    }

    /** Cancels the pending deployments of a staged version and of those that it covers. */
    static void cancelPending(EntryTx entry, @Nullable StagedSpec newest, StatusReason reason) {
        for (StagedSpec staged = newest; staged != null; staged = staged.covered()) {
            Deployment pending = entry.pendingOf(staged);
            if (pending != null && pending.status() == DeploymentStatus.PENDING) {
                move(entry, pending, DeploymentStatus.CANCELLED, reason);
            }
        }
    }

    /** Withdraws the staged version of a pending deployment, and uncovers the staged version below it. */
    static void unstage(EntryTx entry, Deployment pending) {
        StagedSpec staged = entry.state().staged(pending.job());
        if (staged != null && staged.of(pending.id()) != null) {
            long runIndex = DependencyBinding.stagedRunIndex(entry.state(), pending.job());
            setStaged(entry, pending.job(), staged.without(pending.id()));
            DependentRelease.afterWithdrawal(entry, pending.job(), runIndex);
            if (entry.state().staged(pending.job()) == null) {
                revertAtLast(entry, pending.job());
            }
        }
    }

    /** Stores the staged versions of a job; null removes them. */
    static void setStaged(EntryTx entry, JobKey key, @Nullable StagedSpec staged) {
        if (staged == null) {
            entry.state().dropStaged(key);
        } else {
            entry.state().putStaged(staged);
        }
    }

    /**
     * Fails a non-terminal deployment ({@code engine/docs/jobs/deployments.md#failure-and-rollback},
     * {@code engine/docs/jobs/rollouts.md#rollback}). A pending deployment only loses its staged version. Otherwise, if
     * its version is current and one of its groups has auto-revert, the job is reverted to the newest stable version;
     * the job is evaluated again in any case.
     */
    static Deployment fail(EntryTx entry, Deployment deployment, StatusReason reason, CodedReason cause) {
        if (deployment.status() == DeploymentStatus.PENDING) {
            unstage(entry, deployment);
            return move(entry, deployment, DeploymentStatus.FAILED, reason, cause);
        }
        JobVersion current = entry.state().job(deployment.job());
        CodedReason outcome = current == null ? cause : revert(entry, deployment, reason, current, cause);
        Deployment failed = move(entry, deployment, DeploymentStatus.FAILED, reason, outcome);
        JobVersion now = entry.state().job(deployment.job());
        if (now != null) {
            entry.createEvaluation(now, Trigger.DEPLOYMENT_WATCHER, 0, deployment.id());
        }
        return failed;
    }

    /**
     * Makes up for a revert that a staged version prevented, now that the staged version is gone without having been
     * run: reverts the current version if its deployment failed, has auto-revert, and there is a stable version.
     */
    static void revertAtLast(EntryTx entry, JobKey key) {
        JobVersion current = entry.state().job(key);
        if (current == null) {
            return;
        }
        Deployment latest = null;
        for (Deployment deployment : entry.state().deploymentsOfJob(key)) {
            boolean isOfCurrent = deployment.version().jobVersion() == current.version()
                    && deployment.version().jobCreateIndex()
                            == current.indexes().createIndex();
            latest = isOfCurrent ? deployment : latest;
        }
        if (latest == null || latest.status() != DeploymentStatus.FAILED) {
            return;
        }
        CodedReason outcome = revert(entry, latest, latest.reason(), current, latest.codedReason());
        JobVersion now = entry.state().job(key);
        if (now != null && now.version() != current.version()) {
            move(entry, latest, DeploymentStatus.FAILED, latest.reason(), outcome);
            entry.createEvaluation(now, Trigger.DEPLOYMENT_WATCHER, 0, latest.id());
        }
    }

    /** Stores another status and disarms the stall time. */
    static Deployment move(EntryTx entry, Deployment deployment, DeploymentStatus status, StatusReason reason) {
        return move(entry, deployment, status, reason, reason.code().reason());
    }

    /** Stores another status, with a description from {@code cause}, which has more detail than {@code reason}. */
    static Deployment move(
            EntryTx entry, Deployment deployment, DeploymentStatus status, StatusReason reason, CodedReason cause) {
        String spelled = ReleasedSpelling.DEPLOYMENT.spell(cause);
        String description = spelled.isEmpty() && !status.isTerminal() ? supersessionOf(deployment) : spelled;
        Deployment moved = deployment.withStatus(status, reason, description, entry.index());
        RolloutMembership membership = deployment.membership();
        if (membership != null) {
            RolloutMembership next = membership.withStallByMs(0);
            moved = moved.withMembership(
                    deployment.status() == status ? next : sinceNow(entry, next, status), entry.index());
        }
        entry.state().putDeployment(moved);
        return moved;
    }

    /**
     * Registers the newest stable version again if the deployment has auto-revert or was abandoned; returns
     * {@code cause} with the outcome.
     */
    private static CodedReason revert(
            EntryTx entry, Deployment deployment, StatusReason reason, JobVersion current, CodedReason cause) {
        // An abandoned version has not failed here, so nothing is left to inspect, and no rollout would ever end it.
        boolean isAbandoned =
                reason == StatusReason.SUPERSEDED && entry.state().follows(ApplyRule.REGIONS_RETURN_TO_WHAT_SERVED);
        boolean isWanted = isAbandoned || deployment.groups().stream().anyMatch(Deployment.GroupState::autoRevert);
        boolean isCurrent = current.version() == deployment.version().jobVersion() && !current.stopped();
        if (!isWanted || !isCurrent) {
            return cause;
        }
        JobVersion stable = entry.state().stableVersion(deployment.job());
        if (stable == null) {
            return ReasonCode.NO_STABLE_VERSION.with(cause);
        }
        Job spec = ScaledCounts.keep(entry.state(), current, stable.spec());
        long hash = spec.equals(stable.spec()) ? stable.specHash() : entry.specHash(spec);
        boolean isUnhindered = entry.state().follows(ApplyRule.WAITING_REGIONS_ROLL_BACK);
        if (hash == current.specHash() && !(isUnhindered && hasLeftOthers(entry, deployment, stable))) {
            return ReasonCode.STABLE_VERSION_SAME.with(cause, stable.version());
        }
        StagedSpec staged = entry.state().staged(deployment.job());
        if (staged != null && !isUnhindered) {
            // A new version would supersede the staged one and end its rollout in every region.
            return ReasonCode.VERSION_STAGED.with(cause, staged.version());
        }
        long version = entry.nextVersion(deployment.job());
        StagedVersions.numberFrom(entry, deployment.job(), version + 1);
        JobVersion row = JobRows.next(current, spec, version, stable.specVersion(), hash, entry.index());
        Opaque source = JobRecords.sourceOf(entry, deployment.job(), stable.version());
        JobRecords.putCurrent(entry, JobRows.submittedAt(row, stable.submitTimeMs()));
        JobRecords.putSource(entry, deployment.job(), version, source);
        return ReasonCode.ROLLING_BACK.with(cause, stable.version());
    }

    /** Whether a failed rollout leaves allocations of a third version, which a halted version would never replace. */
    private static boolean hasLeftOthers(EntryTx entry, Deployment failed, JobVersion stable) {
        return failed.membership() != null
                && !entry.state()
                        .cursorOfJob(failed.job())
                        .records(row -> !row.isServerTerminal()
                                && row.origin().jobVersion() != failed.version().jobVersion()
                                && row.origin().jobVersion() != stable.version())
                        .isEmpty();
    }
}
