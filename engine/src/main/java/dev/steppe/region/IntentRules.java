package dev.steppe.region;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import org.jspecify.annotations.Nullable;

/**
 * What one region may request of another, checked both by the sender and by the receiver: to stage a version, to change
 * a status, or to stop a job, and only in its own name. A refusal is a message; empty means allowed.
 */
final class IntentRules {
    private IntentRules() {}

    /** Whether {@code command} may be written into the log of region {@code target} at the request of {@code from}. */
    static String refusal(Command command, String from, String target) {
        Command.StageJob stage = stageOf(command);
        if (stage != null) {
            return stageRefusal(stage, target);
        }
        if (command instanceof Command.MoveRollout move) {
            return moveRefusal(move, from, target);
        }
        if (command instanceof Command.StopGlobally stop) {
            return stop.fromRegion().equals(from) ? "" : "region " + from + " speaks for " + stop.fromRegion();
        }
        return "a region may stage a job and move a rollout in another one, nothing else";
    }

    /** What the command stages; null if it stages nothing. */
    static Command.@Nullable StageJob stageOf(Command command) {
        return command instanceof Command.StageJob stage ? stage : null;
    }

    /** The job of a command that a region may request. */
    static JobKey jobOf(Command command) {
        if (command instanceof Command.StopGlobally stop) {
            return stop.stop().job();
        }
        Command.StageJob stage = stageOf(command);
        return stage != null ? stage.spec().key() : ((Command.MoveRollout) command).job();
    }

    private static String stageRefusal(Command.StageJob stage, String target) {
        RolloutMembership membership = stage.membership();
        Multiregion multiregion = stage.spec().multiregion();
        if (!membership.region().equals(target)) {
            return "the copy is for region " + membership.region() + ", not for " + target;
        }
        if (membership.rolloutId().isEmpty()) {
            return "the rollout has no id";
        }
        if (multiregion == null || !multiregion.regionNames().containsAll(membership.regions())) {
            return "the copy does not name the regions of its rollout: " + membership.regions();
        }
        return stage.version() < 0 ? "the version is below 0: " + stage.version() : "";
    }

    private static String moveRefusal(Command.MoveRollout move, String from, String target) {
        if (!move.fromRegion().equals(from)) {
            return "region " + from + " speaks for " + move.fromRegion();
        }
        if (move.rolloutId().isEmpty()) {
            return "the rollout has no id";
        }
        boolean isOwnVerb = move.verb() == RolloutVerb.PREPARE
                || move.verb() == RolloutVerb.COMMIT
                || (move.verb() == RolloutVerb.COMPLETE && move.reason() != StatusReason.OPERATOR);
        if (isOwnVerb && !from.equals(target)) {
            return "a region may request " + move.verb() + " only of itself";
        }
        return "";
    }
}
