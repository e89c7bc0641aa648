package dev.steppe.region;

import dev.steppe.keyvalue.CatchUpStatus;
import dev.steppe.keyvalue.CatchUpStatus.Phase;
import dev.steppe.keyvalue.RolloutObstacle;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.reconcile.CanaryHealth;
import dev.steppe.reconcile.FailedVersions;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes the decision of a person that the deployment or rollout of a job waits for. */
public final class AwaitedDecision {
    private AwaitedDecision() {}

    /** The awaited decision as a sentence; empty if the job waits for nobody. */
    public static String of(StateView view, JobKey job) {
        Deployment open = newestOpen(view, job);
        if (open != null) {
            return sentence(open.version().jobVersion(), ofOpen(open, view));
        }
        JobVersion current = view.job(job);
        if (current == null || current.stopped()) {
            return "";
        } else if (current.spec().multiregion() != null) {
            return sentence(current.version(), ofEnded(current, view));
        }
        return FailedVersions.hasFailed(current, view)
                ? sentence(current.version(), "an operator, as nothing rolls it back: revert, or submit a correction")
                : "";
    }

    /** The job's newest open deployment; null if all its deployments have ended. */
    static @Nullable Deployment newestOpen(StateView view, JobKey job) {
        Deployment newest = null;
        for (Deployment deployment : view.deploymentsOfJob(job)) {
            newest = deployment.status().isTerminal() ? newest : deployment;
        }
        return newest;
    }

    private static String sentence(long version, String decision) {
        return decision.isEmpty() ? "" : "Version " + version + " waits for " + decision + ".";
    }

    private static String ofEnded(JobVersion current, StateView view) {
        Deployment latest = FailedVersions.latestOf(current, view);
        if (latest != null && FailedVersions.isHalted(current, latest, view)) {
            boolean isStableSpec =
                    latest.membership() != null && latest.codedReason().code().equals(ReasonCode.STABLE_VERSION_SAME);
            return isStableSpec
                    ? ""
                    : "an operator, as it was given up and nothing rolls it back: revert, retry or submit a correction";
        }
        Deployment served = CatchUps.servedBy(view, current.key());
        return served == null ? "" : ofDeferred(current, served, view);
    }

    private static String ofDeferred(JobVersion current, Deployment served, StateView view) {
        Map<Phase, String> regions = Objects.requireNonNull(current.spec().multiregion()).regionNames().stream()
                .sorted()
                .collect(Collectors.groupingBy(
                        region -> CatchUpStatus.phaseOf(view, served, region), Collectors.joining(", ")));
        if (regions.containsKey(Phase.DIVERGED)) {
            return "an operator, as another version serves in " + regions.get(Phase.DIVERGED)
                    + ": submit the version that all regions are to run";
        } else if (regions.containsKey(Phase.FAILED)) {
            return "an operator, as its catch-up has failed in " + regions.get(Phase.FAILED)
                    + ": retry, or submit a correction";
        } else if (regions.containsKey(Phase.UNREACHABLE)) {
            return regions.get(Phase.UNREACHABLE)
                    + ", which was deferred and cannot be reached: restore the connection, or remove it from the job";
        }
        return "";
    }

    private static String ofOpen(Deployment deployment, StateView view) {
        RolloutMembership rollout = deployment.membership();
        // No approval lets a superseded version go on.
        boolean isSuperseded = deployment.knowsOfSuccessor();
        if (deployment.isHeld() || deployment.status() == DeploymentStatus.PAUSED) {
            return "an operator, who paused it, to resume it";
        } else if (rollout != null && rollout.stallByMs() == RolloutMembership.UNAPPROVED_MS && !isSuperseded) {
            return "an approval: release it, or abort";
        } else if (deployment.codedReason().code().equals(ReasonCode.PEER_FAILED)) {
            return "an operator, as another region has failed: release it, retry or abort";
        }
        List<String> silent = RolloutObstacle.regionsOf(view, deployment);
        if (!silent.isEmpty() && (deployment.status() != DeploymentStatus.RUNNING || isSuperseded)) {
            return String.join(", ", silent) + ", which cannot be reached: restore the connection, retry with --defer "
                    + String.join(" --defer ", silent) + ", or abort";
        }
        return ofCanaries(deployment, view);
    }

    /**
     * The decision that the canaries wait for. No deadline runs once all canaries have been healthy, even if a canary's
     * check fails later.
     */
    private static String ofCanaries(Deployment deployment, StateView view) {
        boolean isManual = false; // Groups are promoted automatically only if all groups with canaries request that.
        List<String> failing = new ArrayList<>();
        for (Deployment.GroupState group : deployment.groups()) {
            Deployment.Canaries canaries = group.canaries();
            if (!canaries.isWaiting()) {
                continue;
            } else if (group.healthyCount() < canaries.desiredCount()) {
                return "";
            }
            isManual |= !canaries.autoPromote();
            if (CanaryHealth.healthyCount(view, group) < canaries.desiredCount()) {
                failing.add(group.group());
            }
        }
        if (!failing.isEmpty()) {
            return "a canary of group " + String.join(", ", failing)
                    + ", which is no longer healthy: mend the cause, or fail the deployment";
        }
        return isManual ? "the promotion of its healthy canaries" : "";
    }
}
