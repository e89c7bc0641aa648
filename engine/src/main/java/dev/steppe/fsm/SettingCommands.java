package dev.steppe.fsm;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.volume.Volume;
import dev.steppe.pipeline.Dependencies;
import dev.steppe.state.StateTx;

/** Commands that change region-wide settings. */
final class SettingCommands {
    private SettingCommands() {}

    static CommandOutcome config(EntryTx entry, Command.SetSchedulerConfig command) {
        entry.state().putConfig(command.config());
        return entry.done();
    }

    /**
     * Raises the level. A level that this build does not support stops the server: from the next entry on its results
     * would differ from those of other servers.
     */
    static CommandOutcome level(EntryTx entry, Command.RaiseLevel command) {
        if (command.level() > ApplyRule.NEWEST_LEVEL) {
            throw Invariant.broken(
                    "entry " + entry.index() + " raises this region to level " + command.level(),
                    "this build knows levels up to " + ApplyRule.NEWEST_LEVEL + "; start a newer build");
        }
        if (command.level() > entry.state().level()) {
            boolean isNewRegion = entry.state().level() == 0 && entry.state().nodeCount() == 0;
            if (!isNewRegion) {
                entry.requestSnapshot(); // A later start then replays no entry of the lower level.
            }
            raise(entry.state(), command.level(), entry.index());
        }
        return entry.done();
    }

    /**
     * Raises the level of the state. Converts the gates, records the nodes' amounts, and records the index at which the
     * sweep begins, so that the sweep leaves the jobs of earlier releases unchanged.
     */
    static void raise(StateTx state, int level, long index) {
        boolean wasSwept = state.follows(ApplyRule.LEADERS_SWEEP_JOBS);
        boolean knewAmounts = state.follows(ApplyRule.AMOUNTS_STAY_KNOWN);
        boolean hadOutcomes = state.follows(ApplyRule.RUNS_HAVE_OUTCOMES);
        state.putLevel(level);
        if (!hadOutcomes && state.follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            Dependencies.migrate(state, index);
        }
        for (int ordinal = 0; !knewAmounts && ordinal < state.nodeCount(); ordinal++) {
            KnownAmounts.record(state, state.nodeAt(ordinal).node(), index);
        }
        if (!wasSwept && state.follows(ApplyRule.LEADERS_SWEEP_JOBS) && state.hasJobs()) {
            state.putKeyValue(Tables.SWEPT_SINCE.storedKey(""), Opaque.NONE, index);
        }
    }

    /** Stores a volume. An existing volume keeps its claims: only the state knows which allocations use it. */
    static CommandOutcome volume(EntryTx entry, Command.PutVolume command) {
        Volume given = command.volume();
        if (given.namespace().isEmpty() || given.id().isEmpty()) {
            return entry.refused(RefusalCode.VOLUME_WITHOUT_ID);
        }
        if (Namespaces.areDeclared(entry.state()) && !Namespaces.exists(entry.state(), given.namespace())) {
            return entry.refused(RefusalCode.VOLUME_NAMESPACE_MISSING, given.namespace());
        }
        Volume before = entry.state().volume(given.namespace(), given.id());
        if (before != null && before.kind() != given.kind()) {
            return entry.refused(RefusalCode.VOLUME_KIND_CHANGED, given.id(), before.kind());
        }
        entry.state()
                .putVolume(
                        before == null
                                ? given
                                : given.toBuilder().claims(before.claims()).build());
        return entry.done();
    }

    /**
     * Removes a volume. A host volume can be removed although terminal allocations left data there: their group then
     * starts without data elsewhere.
     */
    static CommandOutcome dropVolume(EntryTx entry, Command.DropVolume command) {
        Volume volume = entry.state().volume(command.namespace(), command.id());
        if (volume == null) {
            return entry.refused(RefusalCode.VOLUME_NOT_FOUND, command.id());
        }
        for (Volume.Claim claim : volume.claims()) {
            if (volume.kind() == Volume.Kind.CSI || VolumeClaims.isLive(entry, claim)) {
                return entry.refused(RefusalCode.VOLUME_IN_USE, command.id(), claim.allocation());
            }
        }
        entry.state().dropVolume(command.namespace(), command.id());
        return entry.done();
    }
}
