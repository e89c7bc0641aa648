package dev.steppe.fsm;

import dev.steppe.command.Command.StopGlobally;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.state.StateReads;

/** Applies a stop that another region has recorded ({@code engine/docs/jobs/rollouts.md#stopping-everywhere}). */
public final class GlobalStopCommands {
    private GlobalStopCommands() {}

    /** The highest version that was staged here, also if it never ran; -1 if there is none. A purge resets it. */
    public static long highestVersion(StateReads state, JobKey job) {
        return EntryTx.nextVersion(state, job) - 1;
    }

    /**
     * Applies the stop. Returns {@code SUPERSEDED} if the job runs in a later version, and {@code REFUSED} while a
     * later version is only staged: it may be withdrawn, and then the earlier version is still to be stopped.
     */
    static CommandOutcome stop(EntryTx entry, StopGlobally command) {
        JobKey job = command.stop().job();
        JobVersion current = entry.state().job(job);
        StagedSpec staged = entry.state().staged(job);
        boolean isLocal = current != null && current.spec().multiregion() == null;
        boolean isLeft = current != null
                && !isLocal
                && (!current.stopped() || command.stop().purge());
        if (!isLeft && staged == null) {
            return outcome(entry, VerbOutcome.ALREADY);
        }
        // A rollback has a new number, but the number of its specification and the time of its submission are old.
        if (current != null
                && isLeft
                && isLater(entry, command, current.spec(), current.specVersion(), current.submitTimeMs())) {
            return outcome(entry, VerbOutcome.SUPERSEDED);
        }
        if (staged != null && isLater(entry, command, staged.spec(), staged.version(), staged.submitTimeMs())) {
            return outcome(entry, VerbOutcome.REFUSED);
        }
        if (isLocal) {
            DeploymentTransitions.dropStaged(entry, job, StatusReason.STOPPED);
            return outcome(entry, VerbOutcome.APPLIED);
        }
        CommandOutcome stopped = JobCommands.deregister(entry, command.stop());
        return stopped instanceof CommandOutcome.Refused ? stopped : outcome(entry, VerbOutcome.APPLIED);
    }

    /**
     * Whether the version is later than the stop. A version that lists the stop's region was staged there, unless that
     * was deferred, so its number gives the order. Only clocks can order all other versions, and versions that are
     * numbered from 0 again after a purge.
     */
    private static boolean isLater(EntryTx entry, StopGlobally command, Job spec, long version, long submitTimeMs) {
        Multiregion multiregion = spec.multiregion();
        boolean listsSender = multiregion != null && multiregion.regionNames().contains(command.fromRegion());
        return (listsSender && version > command.version() && !hasDeferredSender(entry, command, version))
                || submitTimeMs > command.timeMs();
    }

    private static boolean hasDeferredSender(EntryTx entry, StopGlobally command, long version) {
        RolloutMembership rollout = null;
        for (Deployment deployment :
                entry.state().deploymentsOfJob(command.stop().job())) {
            // An untried version may have a later deployment of this region alone.
            if (deployment.version().jobVersion() == version && deployment.membership() != null) {
                rollout = deployment.membership();
            }
        }
        return rollout != null
                && !rollout.regions().contains(command.fromRegion())
                && entry.state().follows(ApplyRule.DEFERRED_REGIONS_STOP_BY_TIME);
    }

    private static CommandOutcome outcome(EntryTx entry, VerbOutcome outcome) {
        return new CommandOutcome.RolloutMoved(entry.index(), outcome, null);
    }
}
