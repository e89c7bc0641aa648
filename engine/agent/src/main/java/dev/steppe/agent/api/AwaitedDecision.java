package dev.steppe.agent.api;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.state.StateView;

/** Tells whether the newest open deployment of a job goes on only after a person has decided, and on what. */
public final class AwaitedDecision {
    private AwaitedDecision() {}

    /** A sentence; empty if the job waits for nobody. */
    public static String of(StateView view, JobKey job) {
        Deployment newest = null;
        for (Deployment deployment : view.deploymentsOfJob(job)) {
            newest = deployment.status().isTerminal() ? newest : deployment;
        }
        String decision = newest == null ? "" : of(newest);
        return newest == null || decision.isEmpty()
                ? ""
                : "Version " + newest.version().jobVersion() + " waits for " + decision + ".";
    }

    private static String of(Deployment deployment) {
        RolloutMembership rollout = deployment.membership();
        if (deployment.isHeld() || deployment.status() == DeploymentStatus.PAUSED) {
            return "an operator, who paused it, to resume it";
        } else if (rollout != null && rollout.stallByMs() == RolloutMembership.UNAPPROVED_MS) {
            return "an approval: release it, or abort";
        } else if (deployment.codedReason().code().equals(ReasonCode.PEER_FAILED)) {
            return "an operator, as another region has failed: release it, retry or abort";
        }
        return awaitsPromotion(deployment) ? "the promotion of its healthy canaries" : "";
    }

    /** Groups are promoted automatically only if all with canaries ask for that. */
    private static boolean awaitsPromotion(Deployment deployment) {
        boolean isManual = false;
        for (Deployment.GroupState group : deployment.groups()) {
            Deployment.Canaries canaries = group.canaries();
            if (canaries.isWaiting() && group.healthyCount() < canaries.desiredCount()) {
                return false;
            }
            isManual |= canaries.isWaiting() && !canaries.autoPromote();
        }
        return isManual;
    }
}
