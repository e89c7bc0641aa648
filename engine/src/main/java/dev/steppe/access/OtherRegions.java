package dev.steppe.access;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/** Which requests have consequences in other regions, and therefore need a global token. Stateless, any thread. */
final class OtherRegions {
    private OtherRegions() {}

    /** Steering one region's deployment counts: it starts, holds or fails the other regions of its rollout. */
    static boolean areAffectedBy(Ask request, StateView view) {
        if (request instanceof GatewayMessage.Submit submit) {
            return submit.job().multiregion() != null;
        }
        if (request instanceof GatewayMessage.CommandRollout command) {
            return !command.verb().equals("status");
        }
        if (request instanceof GatewayMessage.StopEverywhere stop) {
            return !isOfOneRegion(stop.stop().job(), view);
        }
        if (request instanceof GatewayMessage.Steer steer) {
            return view.deploymentsOfJob(steer.job()).stream().anyMatch(OtherRegions::isInOpenRollout);
        }
        if (request instanceof GatewayMessage.Propose propose) {
            return (propose.command() instanceof Command.PromoteDeployment promote
                            && isInOpenRollout(view.deployment(promote.deploymentId())))
                    || (propose.command() instanceof Command.PauseDeployment pause
                            && isInOpenRollout(view.deployment(pause.deploymentId())));
        }
        return request instanceof GatewayMessage.SubmitRollout || request instanceof GatewayMessage.SubmitRolloutWith;
    }

    private static boolean isOfOneRegion(JobKey job, StateView view) {
        JobVersion current = view.job(job);
        return current != null && current.spec().multiregion() == null && view.staged(job) == null;
    }

    private static boolean isInOpenRollout(@Nullable Deployment deployment) {
        return deployment != null
                && deployment.membership() != null
                && !deployment.status().isTerminal();
    }
}
