package dev.steppe.fsm;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReleasedSpelling;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutLattice;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.state.ScaledCounts;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** This region's part of multi-region rollouts (see {@link RolloutVerb}). */
final class RolloutCommands {
    /** Highest version that can be staged: leaves numbers for later submissions, and is exact in JSON. */
    private static final long VERSION_MAX = 1L << 53;

    private final ToLongFunction<Job> specHash;

    /** @param specHash see {@link JobCommands} */
    RolloutCommands(ToLongFunction<Job> specHash) {
        this.specHash = specHash;
    }

    /** Stores the staged version and its pending deployment; changes nothing else. */
    CommandOutcome stage(EntryTx entry, Command.StageJob command) {
        CommandOutcome refusal = stageRefusal(entry, command);
        if (refusal != null) {
            return refusal;
        }
        Job spec = command.spec();
        StagedSpec covered = entry.state().staged(spec.key());
        if (!entry.state().follows(ApplyRule.STAGED_VERSIONS_COVER)) {
            DeploymentTransitions.dropStaged(entry, spec.key(), StatusReason.SUPERSEDED);
            covered = null;
        }
        JobVersion current = entry.state().job(spec.key());
        RolloutMembership membership = command.membership();
        if (spec.multiregion() != null && entry.state().follows(ApplyRule.ROLLOUTS_HAVE_STRATEGIES)) {
            membership = membership.withStrategyOf(spec.multiregion());
            if (command.options().get(Command.StageJob.OWN_STRATEGY)) {
                membership = membership.withStrategy(command.membership().strategy());
            }
            membership = DeploymentTransitions.sinceNow(entry, membership, DeploymentStatus.PENDING);
        }
        Deployment pending = DeploymentTransitions.create(
                entry,
                spec,
                new Deployment.Version(current == null ? 0 : current.indexes().createIndex(), command.version()),
                Plan.GroupGoal.allOf(spec),
                membership.withStallByMs(entry.afterMs(membership.stallAfterMs())));
        entry.state().putDeployment(pending);
        entry.state()
                .putStaged(new StagedSpec(
                        spec,
                        command.version(),
                        specHash.applyAsLong(spec),
                        membership.rolloutId(),
                        pending.id(),
                        command.submitTimeMs(),
                        entry.index(),
                        covered));
        JobRecords.putSource(entry, spec.key(), command.version(), command.source());
        return new CommandOutcome.JobStaged(entry.index(), command.version(), pending.id());
    }

    /** Changes the state of a rollout in this region, if its current state allows it. */
    static CommandOutcome move(EntryTx entry, Command.MoveRollout command) {
        if (command.verb() == RolloutVerb.DROP) {
            return drop(entry, command);
        }
        Deployment deployment = find(entry, command.job(), command.rolloutId());
        if (deployment == null || !hasVersion(entry, deployment, command.version())) {
            boolean isOver = entry.highestVersion(command.job()) >= command.version();
            return moved(entry, isOver ? VerbOutcome.SUPERSEDED : VerbOutcome.REFUSED, null);
        }
        if (command.verb() == RolloutVerb.HOLD || command.verb() == RolloutVerb.RESUME) {
            return pause(entry, deployment, command.verb() == RolloutVerb.HOLD);
        }
        if (recordsObservation(entry, deployment, command)) {
            CodedReason cause = command.reason().code().reason();
            String description = ReleasedSpelling.DEPLOYMENT.spell(cause);
            Deployment marked =
                    deployment.withStatus(deployment.status(), StatusReason.NONE, description, entry.index());
            entry.state().putDeployment(marked);
            return applied(entry, marked);
        }
        DeploymentStatus target =
                RolloutLattice.target(deployment.status(), command.verb()).orElse(null);
        if (target == null) {
            return moved(entry, notMoved(deployment, command), deployment);
        }
        boolean isRequested = command.reason() == StatusReason.OPERATOR;
        boolean isHeldBack = deployment.isHeld() && !target.isAbsorbed();
        if (!isRequested && (isHeldBack || isUnproven(entry, deployment, command.verb()))) {
            return moved(entry, VerbOutcome.REFUSED, deployment);
        }
        return switch (command.verb()) {
            case RUN -> run(entry, deployment);
            case COMPLETE -> complete(entry, deployment, isRequested);
            case PREPARE -> applied(entry, DeploymentTransitions.move(entry, deployment, target, StatusReason.NONE));
            case COMMIT, UNBLOCK -> applied(entry, DeploymentTransitions.succeed(entry, deployment));
            case FAIL ->
                applied(
                        entry,
                        DeploymentTransitions.fail(
                                entry, deployment, command.reason(), requestedBy(deployment, command)));
            case CANCEL, UNSTAGE -> applied(entry, cancel(entry, deployment, command));
            case HOLD, RESUME, DROP ->
                throw Invariant.broken(
                        "a rollout verb that changes no status reached the status transitions",
                        command.verb().name());
        };
    }

    /**
     * Whether the command only records what this region has seen elsewhere, so that its next leader knows it too: that
     * another region has failed while this region is blocked, or that a newer version has begun.
     */
    private static boolean recordsObservation(EntryTx entry, Deployment deployment, Command.MoveRollout command) {
        boolean applies = command.reason() == StatusReason.PEER
                ? deployment.status() == DeploymentStatus.BLOCKED
                : command.reason() == StatusReason.SUPERSEDED
                        && !deployment.status().isTerminal();
        return command.verb() == RolloutVerb.COMPLETE
                && applies
                && entry.state().follows(ApplyRule.BLOCKED_REGIONS_RECORD_FAILURES);
    }

    /**
     * Whether the deployment belongs to {@code version}. The number of a version may be higher here than in other
     * regions; see {@link StagedVersions}.
     */
    private static boolean hasVersion(EntryTx entry, Deployment deployment, long version) {
        long own = deployment.version().jobVersion();
        return own == version || (own > version && entry.state().follows(ApplyRule.WAITING_REGIONS_ROLL_BACK));
    }

    /** Ends the wait of a region that is complete; an operator may end it before the bake time is over. */
    private static CommandOutcome complete(EntryTx entry, Deployment deployment, boolean isRequested) {
        RolloutMembership baking = DeploymentTransitions.baking(deployment);
        if (baking == null || !deployment.isHealthy()) {
            return moved(entry, VerbOutcome.REFUSED, deployment);
        }
        Deployment now = isRequested
                ? DeploymentTransitions.block(entry, deployment, baking)
                : DeploymentTransitions.complete(entry, deployment);
        return moved(entry, now.equals(deployment) ? VerbOutcome.REFUSED : VerbOutcome.APPLIED, now);
    }

    private static CommandOutcome pause(EntryTx entry, Deployment deployment, boolean paused) {
        DeploymentCommands.pause(entry, new Command.PauseDeployment(deployment.id(), paused));
        Deployment now = entry.state().deployment(deployment.id());
        if (!deployment.equals(now)) {
            return moved(entry, VerbOutcome.APPLIED, now);
        }
        boolean isPaused = deployment.status() == DeploymentStatus.PAUSED || deployment.isHeld();
        return moved(entry, isPaused == paused ? VerbOutcome.ALREADY : VerbOutcome.REFUSED, now);
    }

    /** Stops the job in a region that the version of the command does not list any more. */
    private static CommandOutcome drop(EntryTx entry, Command.MoveRollout command) {
        JobVersion current = entry.state().job(command.job());
        boolean isLeft = current != null && !current.stopped() && current.spec().multiregion() != null;
        if (!isLeft && entry.state().staged(command.job()) == null) {
            return moved(entry, VerbOutcome.ALREADY, null);
        }
        if (entry.highestVersion(command.job()) >= command.version()) {
            return moved(entry, VerbOutcome.SUPERSEDED, null);
        }
        JobCommands.stop(entry, command.job());
        return moved(entry, VerbOutcome.APPLIED, null);
    }

    /** Whether the move would end in success although a group is not healthy. */
    private static boolean isUnproven(EntryTx entry, Deployment deployment, RolloutVerb verb) {
        boolean leadsToSuccess =
                verb == RolloutVerb.PREPARE || verb == RolloutVerb.COMMIT || verb == RolloutVerb.UNBLOCK;
        // In a strict rollout, other regions rely on the promise of a region that is unblocking.
        RolloutMembership membership = deployment.membership();
        boolean isPromised = membership != null && membership.isPromised(deployment.status());
        return leadsToSuccess
                && !isPromised
                && !deployment.isHealthy()
                && entry.state().follows(ApplyRule.HEALTH_COUNTS_UNTIL_SUCCESS);
    }

    /**
     * Extends the stall time of a waiting region. A stall time is only ever extended
     * ({@code engine/docs/jobs/rollouts.md#stall-time}).
     */
    static CommandOutcome refreshStall(EntryTx entry, Command.RefreshStall command) {
        Deployment deployment = find(entry, command.job(), command.rolloutId());
        RolloutMembership membership = deployment == null ? null : deployment.membership();
        if (deployment == null || membership == null) {
            return entry.refused(RefusalCode.ROLLOUT_NOT_FOUND, command.rolloutId(), command.job());
        }
        boolean isWaiting =
                deployment.status() == DeploymentStatus.PENDING || deployment.status() == DeploymentStatus.BLOCKED;
        long stallByMs = entry.afterMs(membership.stallAfterMs());
        if (isWaiting && stallByMs > membership.stallByMs()) {
            entry.state().putDeployment(deployment.withMembership(membership.withStallByMs(stallByMs), entry.index()));
        }
        return entry.done();
    }

    private static @Nullable CommandOutcome stageRefusal(EntryTx entry, Command.StageJob command) {
        Job spec = command.spec();
        Refusal unadmitted = checkKind(entry.state(), spec);
        unadmitted = unadmitted != null ? unadmitted : Admission.check(entry.state(), spec, Admission.Request.STAGE);
        if (unadmitted != null) {
            return entry.refused(unadmitted);
        }
        RolloutMembership membership = command.membership();
        if (command.version() > VERSION_MAX || membership.maxParallel() < 0 || membership.stallAfterMs() < 0) {
            return entry.refused(
                    RefusalCode.ROLLOUT_NUMBERS_INVALID,
                    command.version(),
                    membership.maxParallel(),
                    membership.stallAfterMs(),
                    VERSION_MAX);
        }
        Deployment earlier = find(entry, spec.key(), membership.rolloutId());
        if (earlier != null && entry.state().follows(ApplyRule.ROLLOUTS_ARE_STAGED_ONCE)) {
            return entry.refused(
                    RefusalCode.ROLLOUT_STAGED_BEFORE,
                    membership.rolloutId(),
                    earlier.status().text());
        }
        // A withdrawn version keeps its number, as other regions may still query its rollout.
        long highest = entry.state().follows(ApplyRule.ROLLOUTS_ARE_STAGED_ONCE)
                ? entry.nextVersion(spec.key()) - 1
                : entry.highestVersion(spec.key());
        if (command.version() <= highest) {
            return entry.refused(RefusalCode.VERSION_TOO_LOW, command.version(), spec.key(), highest);
        }
        long checkIndex = EntryTx.checkIndex(entry.state(), spec.key());
        return command.checkIndex() == checkIndex
                ? null
                : entry.refused(RefusalCode.JOB_INDEX_CONFLICT, spec.key(), command.checkIndex(), checkIndex);
    }

    /** Why {@code spec} is not a valid multi-region version of the stored job; null if it is. */
    static @Nullable Refusal checkKind(StateReads state, Job spec) {
        Refusal refusal = JobCommands.kindChange(state.job(spec.key()), spec);
        return refusal == null && spec.multiregion() == null
                ? Refusal.of(RefusalCode.STAGED_JOB_OF_ONE_REGION)
                : refusal;
    }

    /** Makes the staged version current, with all consequences in the same entry. */
    private static CommandOutcome run(EntryTx entry, Deployment pending) {
        StagedSpec newest = entry.state().staged(pending.job());
        StagedSpec staged = newest == null ? null : newest.of(pending.id());
        JobVersion current = entry.state().job(pending.job());
        if (newest == null || staged == null) {
            return moved(entry, VerbOutcome.REFUSED, pending);
        }
        Job spec = ScaledCounts.keep(entry.state(), current, staged.spec());
        long hash = spec.equals(staged.spec()) ? staged.specHash() : entry.specHash(spec);
        JobVersion row = JobRows.next(current, spec, staged.version(), staged.version(), hash, entry.index());
        // The source is stored again below. That of a first version is older than the job, so it would look like the
        // source of a purged job.
        Opaque source = JobRecords.sourceOf(entry, pending.job(), staged.version());
        DeploymentTransitions.setStaged(entry, pending.job(), newest.above(pending.id()));
        DeploymentTransitions.cancelPending(entry, staged.covered(), StatusReason.SUPERSEDED);
        JobRecords.putCurrent(entry, JobRows.submittedAt(row, staged.submitTimeMs()));
        JobRecords.putSource(entry, pending.job(), row.version(), source);
        DeploymentTransitions.cancelActive(entry, pending.job(), StatusReason.SUPERSEDED);
        Deployment running = DeploymentTransitions.move(
                entry, armed(entry, pending, row), DeploymentStatus.RUNNING, StatusReason.NONE);
        entry.createEvaluation(row, Trigger.JOB_REGISTER, 0, running.id());
        boolean isDone =
                !row.spec().hasDeployments() && entry.state().follows(ApplyRule.ROLLOUTS_WAIT_FOR_DEPLOYMENTS_ONLY);
        return applied(entry, isDone ? DeploymentTransitions.succeed(entry, running) : running);
    }

    /**
     * The deployment with the incarnation of the job, which exists from now on, and with all progress deadlines
     * started.
     */
    private static Deployment armed(EntryTx entry, Deployment pending, JobVersion row) {
        List<Deployment.GroupState> groups = new ArrayList<>();
        for (Deployment.GroupState group : pending.groups()) {
            int count = row.spec().group(group.group()).map(TaskGroup::count).orElse(group.desiredTotal());
            boolean isScaled = entry.state().follows(ApplyRule.SCALING_KEEPS_VERSIONS)
                    && !row.spec().type().isOnEveryNode();
            Deployment.GroupState sized =
                    isScaled ? group.toBuilder().desiredTotal(count).build() : group;
            groups.add(DeploymentTransitions.rearmed(entry, pending, sized, group.canaries()));
        }
        return pending.toBuilder()
                .version(new Deployment.Version(
                        row.indexes().createIndex(), pending.version().jobVersion()))
                .groups(groups)
                .modifyIndex(entry.index())
                .build();
    }

    /**
     * The reason, with the name of the requesting region. The name is omitted if this region itself noticed that
     * another region failed, because the command does not name the failed region.
     */
    private static CodedReason requestedBy(Deployment deployment, Command.MoveRollout command) {
        RolloutMembership membership = deployment.membership();
        boolean isOwn = membership != null && membership.region().equals(command.fromRegion());
        CodedReason plain = command.reason().code().reason();
        return isOwn && command.reason() == StatusReason.PEER
                ? plain
                : ReasonCode.FAILED_BY_REGION.with(plain, command.fromRegion());
    }

    private static Deployment cancel(EntryTx entry, Deployment deployment, Command.MoveRollout command) {
        DeploymentTransitions.unstage(entry, deployment);
        CodedReason cause =
                ReasonCode.CANCELLED_BY_REGION.with(command.reason().code().reason(), command.fromRegion());
        return DeploymentTransitions.move(entry, deployment, DeploymentStatus.CANCELLED, command.reason(), cause);
    }

    private static VerbOutcome notMoved(Deployment deployment, Command.MoveRollout command) {
        if (RolloutLattice.isAlready(deployment.status(), command.verb())) {
            return VerbOutcome.ALREADY;
        }
        return deployment.reason() == StatusReason.SUPERSEDED ? VerbOutcome.SUPERSEDED : VerbOutcome.REFUSED;
    }

    /** The latest deployment of the rollout in this region, or null. */
    private static @Nullable Deployment find(EntryTx entry, JobKey key, String rolloutId) {
        Deployment latest = null;
        for (Deployment deployment : entry.state().deploymentsOfJob(key)) {
            RolloutMembership membership = deployment.membership();
            if (membership != null && membership.rolloutId().equals(rolloutId)) {
                latest = deployment;
            }
        }
        return latest;
    }

    private static CommandOutcome applied(EntryTx entry, Deployment deployment) {
        return moved(entry, VerbOutcome.APPLIED, deployment);
    }

    private static CommandOutcome moved(EntryTx entry, VerbOutcome outcome, @Nullable Deployment deployment) {
        return new CommandOutcome.RolloutMoved(entry.index(), outcome, deployment, entry.effectOn(deployment));
    }
}
