package dev.steppe.fsm;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * Checks that what a job refers to exists: its namespace, pool, amounts, limits and dependencies. An entry in flight
 * can remove any of these, so apply checks them at every level. {@link JobPolicy} has the other checks of
 * {@code engine/docs/jobs/jobs.md#admission}. Stateless, any thread.
 */
final class Admission {
    /** How a job arrives. */
    enum Request {
        SUBMIT,
        /** Like a submission, but the caller checks the references, which may name other adopted jobs. */
        ADOPT,
        STAGE,
        REVERT,
        DISPATCH,
        SCALE_UP,
        /**
         * Lowers a count. This starts nothing, so it is allowed even if the job breaks newer rules of its namespace.
         */
        SCALE_DOWN,
        /** The region itself starts the child of a periodic job. */
        LAUNCH
    }

    private Admission() {}

    /** Why the region cannot store {@code job}; null if it can. For a child, {@code job} is its parent. */
    static @Nullable Refusal check(StateReads state, Job job, Request request) {
        boolean isStrict = Namespaces.areDeclared(state);
        String namespace = job.key().namespace();
        if (isStrict && request != Request.SCALE_DOWN && !Namespaces.exists(state, namespace)) {
            return Refusal.of(RefusalCode.JOB_NAMESPACE_MISSING, job.key().id(), namespace);
        }
        Refusal ofBacklog = checkBacklog(state, job.key());
        if (ofBacklog != null) {
            return ofBacklog;
        }
        boolean isStaged = request == Request.STAGE && state.follows(ApplyRule.REGIONS_REFUSE_VERSIONS);
        if ((isStaged || (isStrict && isNewToPool(state, job))) && !hasPool(state, job.nodePool())) {
            return Refusal.of(
                    RefusalCode.JOB_POOL_MISSING, job.nodePool(), job.key().id());
        }
        boolean isNewSpec = request == Request.SUBMIT || request == Request.STAGE || request == Request.REVERT;
        return isNewSpec ? JobReferences.check(state, job) : null;
    }

    /** Refuses a write to the job of a backlog, which only the engine may write. */
    private static @Nullable Refusal checkBacklog(StateReads state, JobKey key) {
        JobVersion current = key.id().startsWith(TaskCommands.BACKLOG_PREFIX) ? state.job(key) : null;
        return current != null && current.spec().holdsTasks() ? Refusal.of(RefusalCode.JOB_HOLDS_TASKS, key) : null;
    }

    /** Why a job that has ended cannot be started again; null if it can. Its namespace may have been deleted since. */
    static @Nullable Refusal checkRevival(StateReads state, JobKey job) {
        boolean isMissing = state.follows(ApplyRule.LEADERS_DECIDE)
                && Namespaces.areDeclared(state)
                && !Namespaces.exists(state, job.namespace());
        return isMissing && !state.isUnderWay(job)
                ? Refusal.of(RefusalCode.JOB_NAMESPACE_MISSING, job.id(), job.namespace())
                : null;
    }

    /**
     * Whether the job is new, is restarted or changes its pool. A submission that keeps its pool is not checked,
     * because a pool that is not stored vanishes with its last node, while its jobs stay and wait for the next node.
     */
    private static boolean isNewToPool(StateReads state, Job job) {
        JobVersion current = state.job(job.key());
        return current == null
                || current.stopped()
                || !current.spec().nodePool().equals(job.nodePool());
    }

    /** Whether the pool is built in or stored, or has a node; a region without nodes may still get any pool. */
    private static boolean hasPool(StateReads state, String name) {
        return name.isEmpty()
                || name.equals(Job.ALL_POOL)
                || name.equals(Job.DEFAULT_POOL)
                || state.isPoolStored(name)
                || state.hasNodeIn(name)
                || state.nodeCount() == 0;
    }
}
