package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.CatchUpStatus;
import dev.steppe.keyvalue.CatchUpStatus.Phase;
import dev.steppe.keyvalue.RolloutObstacle;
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
 * Keeps the {@link RolloutObstacle} and each {@link CatchUpStatus} of a job equal to what the leader reads of other
 * regions. It writes only a change. The reads are repeated while there is an obstacle, so the next read makes up for a
 * write that was lost. Owned by {@link FederationState}.
 */
final class ObstacleRecorder {
    private final LongSupplier tokens;

    /**
     * Creates a recorder.
     *
     * @param tokens supplies tokens for proposals whose outcome is not needed
     */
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
            store(open, unreachable, view, output);
        }
    }

    /** Records the phase that was read of a region which the successful deployment {@code served} has deferred. */
    void compared(Deployment served, String region, Phase phase, StateView view, FederationOutput output) {
        Phase known = CatchUpStatus.phaseOf(view, served, region);
        // A later rollout or a stop in that region does not undo its catch-up.
        if (phase != known && !(known == Phase.CAUGHT_UP && phase == Phase.LAGGING)) {
            CatchUpStatus.Key key = new CatchUpStatus.Key(served.job(), region);
            propose(
                    CatchUpStatus.TABLE.put(key, new CatchUpStatus(served.id(), phase), Command.ANY_INDEX),
                    view,
                    output);
        }
    }

    /**
     * Records whether a region that {@code served} has deferred has responded. Silence does not replace what was read
     * before.
     */
    void reached(Deployment served, String region, boolean hasResponded, StateView view, FederationOutput output) {
        Phase known = CatchUpStatus.phaseOf(view, served, region);
        if (known == Phase.LAGGING || known == Phase.UNREACHABLE) {
            compared(served, region, hasResponded ? Phase.LAGGING : Phase.UNREACHABLE, view, output);
        }
    }

    private void store(Deployment open, Set<String> unreachable, StateView view, FederationOutput output) {
        RolloutObstacle obstacle = new RolloutObstacle(open.id(), List.copyOf(unreachable));
        if (!obstacle.regions().equals(RolloutObstacle.regionsOf(view, open))) {
            propose(
                    unreachable.isEmpty()
                            ? RolloutObstacle.TABLE.delete(open.job(), Command.ANY_INDEX)
                            : RolloutObstacle.TABLE.put(open.job(), obstacle, Command.ANY_INDEX),
                    view,
                    output);
        }
    }

    private void propose(Command.WriteKeyValues.Write write, StateView view, FederationOutput output) {
        if (view.follows(ApplyRule.BLOCKED_REGIONS_RECORD_FAILURES)) {
            output.addEffect(new Effect.Propose(tokens.getAsLong(), new Command.WriteKeyValues(List.of(write))));
        }
    }
}
