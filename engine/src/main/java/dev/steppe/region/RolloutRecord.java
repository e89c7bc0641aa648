package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.RolloutGrant;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.RegionMessage.CommandRequest;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What an audit log needs to know of a change that a region, possibly this region itself, has requested of this region.
 *
 * @param requestId equal for the records before and after the change
 * @param outcome null before the change is proposed
 */
public record RolloutRecord(
        String requestId,
        Cause cause,
        Change change,
        @Nullable VerbOutcome outcome) {
    /**
     * Who has caused a change.
     *
     * @param token null if there is none, or this region does not know it
     * @param isStep whether the rollout moves on by itself; the token is then the one that has submitted it
     * @param reason why the rollout is moved
     */
    public record Cause(String fromRegion, @Nullable AclToken token, boolean isStep, StatusReason reason) {}

    /**
     * What is changed.
     *
     * @param action {@code stage}, {@code stop}, {@code purge}, or the verb of a move
     * @param rolloutId empty for a stop
     * @param version of the job; -1 for a stop
     * @param regions of the rollout or the job, as far as this region knows them
     */
    public record Change(String action, JobKey job, String rolloutId, long version, List<String> regions) {
        /** Takes an ordered copy. */
        public Change {
            regions = List.copyOf(regions);
        }
    }

    /** The record of {@code request} before its command is applied to {@code view}. */
    static RolloutRecord of(String fromRegion, CommandRequest request, StateView view) {
        Change change = changeOf(request.command(), view);
        boolean isStep =
                request.command() instanceof Command.MoveRollout move && move.reason() != StatusReason.OPERATOR;
        RolloutGrant grant = isStep ? RolloutGrant.of(view, change.job(), change.rolloutId()) : null;
        AclToken token = AclTables.rightsOfHash(view, grant == null ? request.tokenHash() : grant.tokenHash())
                .token();
        StatusReason reason = request.command() instanceof Command.MoveRollout move ? move.reason() : StatusReason.NONE;
        return new RolloutRecord(
                fromRegion + "-" + request.id().term() + "-"
                        + Long.toHexString(request.id().sequence()),
                new Cause(fromRegion, token, isStep, reason),
                change,
                null);
    }

    private static Change changeOf(Command command, StateView view) {
        JobKey job = IntentRules.jobOf(command);
        Command.StageJob stage = IntentRules.stageOf(command);
        if (stage != null) {
            RolloutMembership rollout = stage.membership();
            return new Change("stage", job, rollout.rolloutId(), stage.version(), rollout.regions());
        }
        JobVersion current = view.job(job);
        Multiregion multiregion = current == null ? null : current.spec().multiregion();
        List<String> ofJob = multiregion == null ? List.of() : multiregion.regionNames();
        if (!(command instanceof Command.MoveRollout move)) {
            return new Change(((Command.StopGlobally) command).stop().purge() ? "purge" : "stop", job, "", -1, ofJob);
        }
        Deployment deployment = RegionViews.rolloutDeployment(view, job, move.rolloutId());
        RolloutMembership rollout = deployment == null ? null : deployment.membership();
        return new Change(
                move.verb().name().toLowerCase(Locale.ROOT),
                job,
                move.rolloutId(),
                move.version(),
                rollout == null ? ofJob : rollout.regions());
    }

    RolloutRecord with(VerbOutcome newOutcome) {
        return new RolloutRecord(requestId, cause, change, newOutcome);
    }
}
