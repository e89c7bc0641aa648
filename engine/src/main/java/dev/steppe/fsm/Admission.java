package dev.steppe.fsm;

import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a region accepts a valid job, however it arrives ({@code engine/docs/jobs/jobs.md#admission}). Apply
 * and dry runs call the same check. Stateless, any thread.
 */
public final class Admission {
    private static final String HOST_MODE = "host";

    /** How a job arrives. */
    enum Request {
        SUBMIT,
        /** Like a submission, but the caller checks the references, which may name other adopted jobs. */
        ADOPT,
        STAGE,
        REVERT,
        DISPATCH,
        SCALE_UP,
        /** Starts nothing, so a job that breaks later rules of its namespace can still shrink. */
        SCALE_DOWN,
        /** The region itself starts the child of a periodic job. */
        LAUNCH
    }

    private Admission() {}

    /** Why the region does not accept {@code job}; null if it does. For a child, {@code job} is its parent. */
    static @Nullable Refusal check(StateReads state, Job job, Request request) {
        boolean isUniform = state.follows(ApplyRule.JOBS_PASS_ADMISSION);
        boolean isStaged = request == Request.STAGE && state.follows(ApplyRule.REGIONS_REFUSE_VERSIONS);
        if (state.config().rejectsJobs()
                && (request == Request.SUBMIT
                        || request == Request.ADOPT
                        || isStaged
                        || (isUniform && request != Request.LAUNCH))) {
            return Refusal.of(RefusalCode.JOBS_REJECTED);
        }
        boolean isStrict = Namespaces.areDeclared(state);
        Refusal refusal = isStrict && request != Request.SCALE_DOWN ? checkNamespace(state, job) : null;
        if (refusal == null && (isStaged || (isStrict && isNewToPool(state, job))) && !hasPool(state, job.nodePool())) {
            return Refusal.of(
                    RefusalCode.JOB_POOL_MISSING, job.nodePool(), job.key().id());
        }
        boolean isNewSpec = request == Request.SUBMIT || request == Request.STAGE || request == Request.REVERT;
        return refusal == null && isNewSpec ? JobReferences.check(state, job) : refusal;
    }

    /**
     * Why the namespace of {@code job} does not allow it; null if it does. Apply checks this once
     * {@link Namespaces#areDeclared}; until then an agent checks it against its view.
     */
    public static @Nullable Refusal checkNamespace(StateReads state, Job job) {
        String name = job.key().namespace();
        KeyValue row = Namespaces.stored(state, name);
        if (row == null) {
            return Namespaces.exists(state, name)
                    ? null
                    : Refusal.of(RefusalCode.JOB_NAMESPACE_MISSING, job.key().id(), name);
        }
        try {
            return violation(Namespace.TABLE.decode(row), name, job);
        } catch (UnreadableRow unreadable) {
            return Refusal.of(RefusalCode.NAMESPACE_UNREADABLE, name);
        }
    }

    private static @Nullable Refusal violation(Namespace rules, String name, Job job) {
        for (TaskGroup group : job.groups()) {
            for (Task task : group.tasks()) {
                if (!rules.drivers().allows(task.driver())) {
                    return Refusal.of(RefusalCode.DRIVER_NOT_ALLOWED, task.name(), task.driver(), name);
                }
            }
            String given = group.needs().network().mode();
            String mode = given.isEmpty() ? HOST_MODE : given;
            if (!rules.networkModes().allows(mode)) {
                return Refusal.of(RefusalCode.NETWORK_MODE_NOT_ALLOWED, group.name(), mode, name);
            }
        }
        return null;
    }

    /** A pool that is not stored vanishes with its last node; its jobs stay, and wait for the next node. */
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
