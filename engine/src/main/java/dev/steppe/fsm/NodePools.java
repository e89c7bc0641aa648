package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/** Writes node pools, and states what prevents their deletion. Stateless, any thread. */
public final class NodePools {
    private NodePools() {}

    /** Stores a pool. The built-in pools {@code default} and {@code all} cannot be changed. */
    static CommandOutcome put(EntryTx entry, Command.PutNodePool command) {
        String name = command.pool().name();
        if (name.isEmpty() || name.equals(Job.ALL_POOL) || name.equals(Job.DEFAULT_POOL)) {
            return entry.refused(RefusalCode.POOL_NOT_WRITABLE, name);
        }
        entry.state().putPool(command.pool());
        return entry.done();
    }

    /**
     * Deletes a pool. From level 5 on, the leader has already searched for jobs that use it. A node may have joined
     * since, so apply checks the nodes.
     */
    static CommandOutcome drop(EntryTx entry, Command.DropNodePool command) {
        StateReads state = entry.state();
        String name = command.name();
        if (!state.follows(ApplyRule.KEEPS_KEY_VALUES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "do that");
        }
        Refusal refusal =
                checkDeletion(state, name, state.follows(ApplyRule.LEADERS_DECIDE) ? null : userOf(entry, name));
        if (refusal != null) {
            return entry.refused(refusal);
        }
        entry.state().dropPool(name);
        return entry.done();
    }

    /**
     * Why the pool cannot be deleted; null if it can. A pool exists as long as a node is in it, whether it is stored or
     * not.
     *
     * @param user a job that uses the pool; null if there is none
     */
    public static @Nullable Refusal checkDeletion(StateReads state, String name, @Nullable JobKey user) {
        // Tools expect every use of the pool in the refusal; level 1 names the first reason only.
        boolean namesAllUses = state.follows(ApplyRule.JOBS_PASS_ADMISSION);
        boolean isBuiltIn = name.equals(Job.ALL_POOL) || name.equals(Job.DEFAULT_POOL);
        String nodeId = firstNodeIn(state, name);
        if (isBuiltIn && (!namesAllUses || (nodeId == null && user == null))) {
            return Refusal.of(RefusalCode.POOL_BUILT_IN, name);
        } else if (nodeId != null) {
            return user != null && namesAllUses
                    ? Refusal.of(RefusalCode.POOL_HAS_JOBS_AND_NODES, name, user, nodeId)
                    : Refusal.of(RefusalCode.POOL_HAS_NODES, name, nodeId);
        } else if (user != null) {
            return Refusal.of(RefusalCode.POOL_HAS_JOBS, name, user);
        }
        return state.isPoolStored(name) ? null : Refusal.of(RefusalCode.POOL_NOT_FOUND, name);
    }

    private static @Nullable String firstNodeIn(StateReads state, String pool) {
        for (int ordinal = 0; ordinal < state.nodeCount(); ordinal++) {
            Node node = state.nodeAt(ordinal).node();
            if (pool.equals(Job.ALL_POOL) || node.nodePool().equals(pool)) {
                return node.id();
            }
        }
        return null;
    }

    /**
     * The first job that names the pool and is under way, staged, or a running parent; null if there is none. Used
     * below level 5.
     */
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
}
