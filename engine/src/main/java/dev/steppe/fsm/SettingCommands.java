package dev.steppe.fsm;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.Node;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.model.volume.Volume;
import dev.steppe.pipeline.Dependencies;
import dev.steppe.state.StateTx;
import org.jspecify.annotations.Nullable;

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
                entry.requestSnapshot(); // No later start replays the entries of the lower level.
            }
            raise(entry.state(), command.level(), entry.index());
        }
        return entry.done();
    }

    /**
     * Converts the gates. Records the nodes' amounts, and where the sweep begins, which leaves the jobs of earlier
     * releases as they are.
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

    /** The built-in pools {@code default} and {@code all} cannot be changed. */
    static CommandOutcome pool(EntryTx entry, Command.PutNodePool command) {
        String name = command.pool().name();
        if (name.isEmpty() || name.equals(Job.ALL_POOL) || name.equals(Job.DEFAULT_POOL)) {
            return entry.refused(RefusalCode.POOL_NOT_WRITABLE, name);
        }
        entry.state().putPool(command.pool());
        return entry.done();
    }

    /** A pool exists as long as a node is in it, whether it is stored or not. */
    static CommandOutcome dropPool(EntryTx entry, Command.DropNodePool command) {
        String name = command.name();
        if (!entry.state().follows(ApplyRule.KEEPS_KEY_VALUES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        // Tools expect every use of the pool in the refusal; level 1 names the first reason only.
        boolean namesAllUses = entry.state().follows(ApplyRule.JOBS_PASS_ADMISSION);
        boolean isBuiltIn = name.equals(Job.ALL_POOL) || name.equals(Job.DEFAULT_POOL);
        String nodeId = firstNodeIn(entry, name);
        JobKey user = userOf(entry, name);
        if (isBuiltIn && (!namesAllUses || (nodeId == null && user == null))) {
            return entry.refused(RefusalCode.POOL_BUILT_IN, name);
        }
        if (nodeId != null) {
            return user != null && namesAllUses
                    ? entry.refused(RefusalCode.POOL_HAS_JOBS_AND_NODES, name, user, nodeId)
                    : entry.refused(RefusalCode.POOL_HAS_NODES, name, nodeId);
        }
        if (user != null) {
            return entry.refused(RefusalCode.POOL_HAS_JOBS, name, user);
        }
        if (entry.state().pools().stream().noneMatch(pool -> pool.name().equals(name))) {
            return entry.refused(RefusalCode.POOL_NOT_FOUND, name);
        }
        entry.state().dropPool(name);
        return entry.done();
    }

    private static @Nullable String firstNodeIn(EntryTx entry, String pool) {
        for (int ordinal = 0; ordinal < entry.state().nodeCount(); ordinal++) {
            Node node = entry.state().nodeAt(ordinal).node();
            if (pool.equals(Job.ALL_POOL) || node.nodePool().equals(pool)) {
                return node.id();
            }
        }
        return null;
    }

    /** The first job that names the pool and is under way, staged, or a running parent; null if there is none. */
    private static @Nullable JobKey userOf(EntryTx entry, String pool) {
        JobKey[] first = new JobKey[1];
        entry.state().forEachJob(spec -> spec.nodePool().equals(pool), job -> {
            if (first[0] == null
                    && (entry.state().isUnderWay(job.key())
                            || (job.spec().lineage().isParent() && !job.stopped()))) {
                first[0] = job.key();
            }
        });
        if (entry.state().follows(ApplyRule.JOBS_PASS_ADMISSION)) {
            entry.state().forEachOpenDeployment(deployment -> {
                StagedSpec newest = entry.state().staged(deployment.job());
                StagedSpec staged = newest == null ? null : newest.of(deployment.id());
                if (first[0] == null
                        && staged != null
                        && staged.spec().nodePool().equals(pool)) {
                    first[0] = deployment.job();
                }
            });
        }
        return first[0];
    }

    /** Keeps the claims of an existing volume: only the state knows which allocations use it. */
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
     * A host volume can be removed although terminal allocations left data there: their group then starts without data
     * elsewhere.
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
