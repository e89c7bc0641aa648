package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.reconcile.CanaryHealth;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands of operators and leader tasks for deployments of this region
 * ({@code engine/docs/jobs/deployments.md#failure-and-rollback}).
 */
final class DeploymentCommands {
    private DeploymentCommands() {}

    /** Fails a deployment, as requested by an operator or a leader task. */
    static CommandOutcome fail(EntryTx entry, Command.FailDeployment command) {
        CommandOutcome refusal = refusalIfOver(entry, command.deploymentId());
        Deployment deployment = entry.state().deployment(command.deploymentId());
        if (refusal != null || deployment == null) {
            return refusal == null ? entry.done() : refusal;
        }
        CodedReason plain = command.reason().code().reason();
        CodedReason cause = command.detail().isEmpty() ? plain : ReasonCode.WITH_DETAIL.with(plain, command.detail());
        DeploymentTransitions.fail(entry, deployment, command.reason(), cause);
        return entry.doneForDeployment(deployment);
    }

    /**
     * Promotes the canaries of all named groups, or of none if one is not ready. Groups without canaries are accepted.
     */
    static CommandOutcome promote(EntryTx entry, Command.PromoteDeployment command) {
        CommandOutcome refusal = refusalIfOver(entry, command.deploymentId());
        Deployment deployment = entry.state().deployment(command.deploymentId());
        if (refusal != null || deployment == null) {
            return refusal == null ? entry.done() : refusal;
        }
        Refusal notReady = notReady(entry, deployment, command.groups());
        if (notReady != null) {
            return entry.refused(notReady);
        }
        List<GroupState> groups = new ArrayList<>();
        for (GroupState group : deployment.groups()) {
            // A deployment that was staged gets its canaries with the first plan; before that there is nothing to
            // promote.
            boolean isUnplanned =
                    deployment.membership() != null && group.canaries().desiredCount() == 0;
            groups.add(isNamed(command.groups(), group) && !isUnplanned ? promoted(entry, deployment, group) : group);
        }
        entry.state().putDeployment(deployment.withGroups(groups, entry.index()));
        createEvaluation(entry, deployment);
        return entry.doneForDeployment(deployment);
    }

    private static boolean isNamed(List<String> names, GroupState group) {
        return names.isEmpty() || names.contains(group.group());
    }

    /** Why the named groups cannot be promoted; null if all can. */
    private static @Nullable Refusal notReady(EntryTx entry, Deployment deployment, List<String> names) {
        if (deployment.status() == DeploymentStatus.PENDING) {
            return Refusal.of(
                    RefusalCode.DEPLOYMENT_NOT_PROMOTED,
                    deployment.id(),
                    "it is pending, and has no canaries before it runs");
        }
        for (String name : names) {
            if (deployment.groups().stream().noneMatch(group -> group.group().equals(name))) {
                return Refusal.of(RefusalCode.DEPLOYMENT_NOT_PROMOTED, deployment.id(), "it has no group " + name);
            }
        }
        List<GroupState> unhealthy = deployment.groups().stream()
                .filter(group -> isNamed(names, group)
                        && CanaryHealth.healthyCount(entry.state(), group)
                                < group.canaries().desiredCount())
                .toList();
        if (unhealthy.isEmpty()) {
            return null;
        }
        StringBuilder others = new StringBuilder();
        for (GroupState group : unhealthy.subList(1, unhealthy.size())) {
            others.append(", group " + group.group() + " has " + CanaryHealth.healthyCount(entry.state(), group) + "/"
                    + group.canaries().desiredCount() + " healthy canaries");
        }
        GroupState first = unhealthy.get(0);
        return Refusal.of(
                RefusalCode.CANARIES_NOT_HEALTHY,
                deployment.id(),
                first.group(),
                CanaryHealth.healthyCount(entry.state(), first),
                first.canaries().desiredCount(),
                others);
    }

    /** Ends the canary phase and restarts the progress deadline for the remaining allocations. */
    private static GroupState promoted(EntryTx entry, Deployment deployment, GroupState group) {
        Canaries canaries = group.canaries();
        for (AllocationId id : canaries.placed()) {
            Allocation row = entry.state().allocation(id);
            if (row != null && row.origin().canary()) {
                Allocation.Origin origin = row.origin();
                entry.state()
                        .putAllocation(row.withOrigin(
                                new Allocation.Origin(
                                        origin.jobCreateIndex(), origin.jobVersion(), origin.deploymentId()),
                                row.status(),
                                entry.index()));
            }
        }
        return DeploymentTransitions.rearmed(
                entry,
                deployment,
                group,
                new Canaries(canaries.desiredCount(), canaries.placed(), true, canaries.autoPromote()));
    }

    /** Pauses or resumes a deployment; resuming creates an evaluation. */
    static CommandOutcome pause(EntryTx entry, Command.PauseDeployment command) {
        CommandOutcome refusal = refusalIfOver(entry, command.deploymentId());
        Deployment deployment = entry.state().deployment(command.deploymentId());
        if (refusal != null || deployment == null) {
            return refusal == null ? entry.done() : refusal;
        }
        if (isWaiting(deployment) && entry.state().follows(ApplyRule.WAITING_REGIONS_MAY_PAUSE)) {
            hold(entry, deployment, command.paused());
            return entry.doneForDeployment(deployment);
        }
        DeploymentStatus from = command.paused() ? DeploymentStatus.RUNNING : DeploymentStatus.PAUSED;
        DeploymentStatus to = command.paused() ? DeploymentStatus.PAUSED : DeploymentStatus.RUNNING;
        if (deployment.status() == to) {
            return entry.doneForDeployment(deployment);
        }
        if (deployment.status() != from) {
            return entry.refused(
                    RefusalCode.DEPLOYMENT_IN_OTHER_STATUS,
                    deployment.id(),
                    deployment.status().text(),
                    from.text());
        }
        List<GroupState> groups = new ArrayList<>();
        deployment
                .groups()
                .forEach(
                        group -> groups.add(DeploymentTransitions.rearmed(entry, deployment, group, group.canaries())));
        DeploymentTransitions.move(entry, deployment.withGroups(groups, entry.index()), to, StatusReason.NONE);
        if (!command.paused() || isOfWaitingGang(entry, deployment)) {
            createEvaluation(entry, deployment);
        }
        return entry.doneForDeployment(deployment);
    }

    private static boolean isOfWaitingGang(EntryTx entry, Deployment deployment) {
        JobVersion job = entry.state().job(deployment.job());
        return job != null
                && job.spec().isGang()
                && entry.state().follows(ApplyRule.PAUSED_GANGS_ARE_EVALUATED)
                && entry.state().blockedEvaluationOf(job.key()) != null;
    }

    private static boolean isWaiting(Deployment deployment) {
        return deployment.membership() != null
                && (deployment.status() == DeploymentStatus.PENDING || deployment.status() == DeploymentStatus.BLOCKED);
    }

    /** Holds or releases a waiting region. Its stall time is suspended while it is held, and restarts on release. */
    private static void hold(EntryTx entry, Deployment deployment, boolean held) {
        RolloutMembership membership = deployment.membership();
        if (membership != null && membership.isHeld() != held) {
            long stallByMs = held ? RolloutMembership.HELD_MS : entry.afterMs(membership.stallAfterMs());
            RolloutMembership next = membership.withStallByMs(stallByMs);
            if (entry.state().follows(ApplyRule.ROLLOUTS_KEEP_HISTORY)) {
                next = DeploymentTransitions.sinceNow(
                        entry, next, held ? DeploymentStatus.PAUSED : deployment.status());
            }
            entry.state().putDeployment(deployment.withMembership(next, entry.index()));
        }
    }

    private static void createEvaluation(EntryTx entry, Deployment deployment) {
        JobVersion job = entry.state().job(deployment.job());
        if (job != null) {
            entry.createEvaluation(job, Trigger.DEPLOYMENT_WATCHER, 0, deployment.id());
        }
    }

    /** The refusal if the deployment does not exist or is terminal; null otherwise. */
    private static @Nullable CommandOutcome refusalIfOver(EntryTx entry, long deploymentId) {
        Deployment deployment = entry.state().deployment(deploymentId);
        if (deployment == null) {
            return entry.refused(RefusalCode.DEPLOYMENT_NOT_FOUND, deploymentId);
        }
        return deployment.status().isTerminal()
                ? entry.refused(
                        RefusalCode.DEPLOYMENT_TERMINAL,
                        deployment.id(),
                        deployment.status().text())
                : null;
    }
}
