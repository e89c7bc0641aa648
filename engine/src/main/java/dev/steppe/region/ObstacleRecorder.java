package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.RolloutObstacle;
import dev.steppe.keyvalue.RolloutObstacle.Cause;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Keeps the {@link RolloutObstacle} of a job equal to what the leader reads of other regions. It writes only a change.
 * The reads are repeated while there is an obstacle, so the next read makes up for a write that was lost. Owned by
 * {@link FederationState}.
 */
final class ObstacleRecorder {
    private final LongSupplier tokens;

    /** @param tokens for proposals whose outcome is not needed */
    ObstacleRecorder(LongSupplier tokens) {
        this.tokens = tokens;
    }

    /** All regions of a rollout were read, and {@code silent} did not respond. */
    void looked(JobKey job, String rolloutId, List<String> silent, StateView view, FederationOutput output) {
        Deployment open = AwaitedDecision.newestOpen(view, job);
        RolloutMembership rollout = open == null ? null : open.membership();
        if (open != null && rollout != null && rollout.rolloutId().equals(rolloutId)) {
            TreeSet<String> unreachable = new TreeSet<>(silent);
            unreachable.retainAll(rollout.regions()); // The read of a command also goes to other regions.
            store(open, Cause.UNREACHABLE, unreachable, view, output);
        }
    }

    /** A region was read that the successful deployment {@code served} has deferred. */
    void compared(Deployment served, String region, boolean hasDiverged, StateView view, FederationOutput output) {
        mark(served, Cause.DIVERGED, region, hasDiverged, view, output);
    }

    /** A region that {@code served} has deferred has responded, or not. A job has one obstacle, and divergence wins. */
    void reached(Deployment served, String region, boolean hasResponded, StateView view, FederationOutput output) {
        if (RolloutObstacle.regionsOf(view, served, Cause.DIVERGED).isEmpty()) {
            mark(served, Cause.UNREACHABLE, region, !hasResponded, view, output);
        }
    }

    private void mark(
            Deployment served, Cause cause, String region, boolean hinders, StateView view, FederationOutput output) {
        TreeSet<String> regions = new TreeSet<>(RolloutObstacle.regionsOf(view, served, cause));
        if (hinders) {
            regions.add(region);
        } else {
            regions.remove(region);
        }
        store(served, cause, regions, view, output);
    }

    private void store(
            Deployment deployment, Cause cause, Set<String> regions, StateView view, FederationOutput output) {
        RolloutObstacle obstacle = new RolloutObstacle(deployment.id(), cause, List.copyOf(regions));
        if (!view.follows(ApplyRule.BLOCKED_REGIONS_RECORD_FAILURES)
                || obstacle.regions().equals(RolloutObstacle.regionsOf(view, deployment, cause))) {
            return;
        }
        Command.WriteKeyValues.Write write = regions.isEmpty()
                ? RolloutObstacle.TABLE.delete(deployment.job(), Command.ANY_INDEX)
                : RolloutObstacle.TABLE.put(deployment.job(), obstacle, Command.ANY_INDEX);
        output.addEffect(new Effect.Propose(tokens.getAsLong(), new Command.WriteKeyValues(List.of(write))));
    }
}
