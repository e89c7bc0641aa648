package dev.steppe.agent.api;

import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.StateView;
import java.util.Collection;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How a job is doing, for people. Nomad's status has one word, {@code dead}, for jobs that have crashed, finished or
 * been scaled to zero; the condition tells them apart. It describes the present: a failure that has been repaired
 * leaves no trace, except for a deployment that was rolled back.
 *
 * @param reason a sentence; empty if the kind needs no explanation
 * @param allocation the allocation that shows what went wrong, also of a launch; null if none does
 * @param failedDeployment the failed deployment of the last version that was submitted; null if there is none
 * @param faultIndex the entry that last changed that allocation or deployment; 0 without either
 */
public record JobCondition(
        Kind kind,
        String reason,
        @Nullable AllocationId allocation,
        @Nullable Deployment failedDeployment,
        long faultIndex) {
    static final JobCondition RUNNING = of(Kind.RUNNING, "");
    static final JobCondition WAITING = of(Kind.WAITING, "");
    static final JobCondition COMPLETE = of(Kind.COMPLETE, "");
    private static final JobCondition STOPPED = of(Kind.STOPPED, "");
    private static final JobCondition SCALED_TO_ZERO = of(Kind.STOPPED, "Its count is 0.");
    private static final JobCondition STAGED = of(Kind.WAITING, "It waits for its turn in a rollout.");

    /** The worst first. */
    public enum Kind {
        /** Something went wrong, and nothing works of the job, or of one group of a service or system job. */
        FAILED,
        /** Something went wrong or is missing, and part of the job works. */
        DEGRADED,
        /** Nothing runs yet, and nothing went wrong. */
        WAITING,
        RUNNING,
        /** A batch or sysbatch job has done all its work. */
        COMPLETE,
        /** Nothing is meant to run. */
        STOPPED;

        /** As in the HTTP API. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether an operator should look at the job. */
        public boolean isFaulty() {
            return this == FAILED || this == DEGRADED;
        }
    }

    static JobCondition of(Kind kind, String reason) {
        return new JobCondition(kind, reason, null, null, 0);
    }

    /**
     * The condition of the job whose newest version, perhaps a staged one, is {@code newest}. Reads each allocation of
     * the job once.
     *
     * @param launches the conditions of its children, newest first
     */
    public static JobCondition of(StateView view, JobVersion newest, Collection<JobCondition> launches) {
        JobVersion job = view.job(newest.key());
        boolean isStaged = view.staged(newest.key()) != null;
        String cancellation = job == null || isStaged ? "" : JobWriter.cancellation(view, job);
        if (!cancellation.isEmpty()) {
            return of(Kind.STOPPED, cancellation);
        }
        if (job == null || job.stopped() || job.spec().totalCount() == 0) {
            return job == null || isStaged ? STAGED : job.stopped() ? STOPPED : SCALED_TO_ZERO;
        }
        if (job.spec().lineage().isParent()) {
            return ofParent(view, job, launches);
        }
        return new AllocationCensus(view, job, failedDeployment(view, job, isStaged))
                .condition()
                .behind(JobGate.of(view, job.key()), view, job.key());
    }

    /** Adds what keeps the job from starting allocations. What has ended before a job awaits others will run again. */
    private JobCondition behind(JobGate gate, StateView view, JobKey job) {
        if (!gate.isClosed()) {
            return this;
        }
        String awaited = gate.reasons(view, job).stream().map(CodedReason::text).collect(Collectors.joining(", "));
        if (kind == Kind.WAITING || (gate.awaitsJobs() && (kind == Kind.FAILED || kind == Kind.COMPLETE))) {
            return of(Kind.WAITING, "It waits for " + awaited + ".");
        }
        String wait = "Further allocations wait for " + awaited + ".";
        return new JobCondition(kind, (reason + " " + wait).strip(), allocation, failedDeployment, faultIndex);
    }

    /** A deployment counts until a later version is submitted; a revert to an earlier version is not one. */
    private static @Nullable Deployment failedDeployment(StateView view, JobVersion job, boolean isStaged) {
        Deployment failed = null;
        for (Deployment row : view.deploymentsOfJob(job.key())) {
            long version = row.version().jobVersion();
            boolean isOwn = row.version().jobCreateIndex() == job.indexes().createIndex();
            if (row.isOf(job) || (isOwn && !isStaged && version > job.specVersion())) {
                boolean isRollback = row.isOf(job) && failed != null && !failed.isOf(job);
                boolean isRepaired = row.status() == DeploymentStatus.SUCCESSFUL && !isRollback;
                failed = row.status() == DeploymentStatus.FAILED ? row : isRepaired ? null : failed;
            }
        }
        return failed;
    }

    /** A skipped launch is a fault until the next launch, unless the job has asked for it; its reason stays. */
    private static JobCondition ofParent(StateView view, JobVersion job, Collection<JobCondition> launches) {
        Lineage lineage = job.spec().lineage();
        Lineage.Periodic periodic = lineage.periodic();
        boolean isDispatched = periodic == null || (lineage.parameterized() != null && !lineage.dispatched());
        if (periodic != null && !periodic.enabled() && !isDispatched) {
            return of(Kind.STOPPED, "Its timetable is disabled.");
        }
        JobCondition ofChildren = isDispatched ? ofDispatches(launches) : ofLaunches(launches);
        SkippedLaunch skip = periodic == null ? null : SkippedLaunch.of(view, job);
        if (skip == null) {
            return ofChildren;
        }
        Kind kind = !skip.isCurrent(view, job.key())
                ? Kind.RUNNING
                : switch (skip.cause()) {
                    case OVERLAP -> Kind.RUNNING;
                    case MISSED -> Kind.DEGRADED;
                    case REFUSED, UNREADABLE -> Kind.FAILED;
                };
        long skipIndex = Objects.requireNonNull(SkippedLaunch.TABLE.stored(view, job.key()))
                .modifyIndex();
        return new JobCondition(
                kind.compareTo(ofChildren.kind) < 0 ? kind : ofChildren.kind,
                (skip.message() + " " + ofChildren.reason).strip(),
                ofChildren.allocation,
                null,
                kind.isFaulty() ? skipIndex : ofChildren.faultIndex);
    }

    /** Launches by a timetable repeat one piece of work, so the last result counts. */
    private static JobCondition ofLaunches(Collection<JobCondition> launches) {
        for (JobCondition launch : launches) {
            if (launch.kind.isFaulty()) {
                String reason = launch.kind == Kind.FAILED ? "Its last launch has failed." : "A launch is degraded.";
                return new JobCondition(launch.kind, reason, launch.allocation, null, launch.faultIndex);
            } else if (launch.kind == Kind.COMPLETE) {
                break;
            }
        }
        return RUNNING;
    }

    /** Each dispatch is work of its own. */
    private static JobCondition ofDispatches(Collection<JobCondition> launches) {
        JobCondition last = null;
        int faultyCount = 0;
        boolean isAnyWorking = false;
        for (JobCondition launch : launches) {
            if (launch.kind.isFaulty()) {
                faultyCount++;
                last = last == null || launch.faultIndex > last.faultIndex ? launch : last;
            }
            isAnyWorking |= launch.kind != Kind.FAILED && launch.kind != Kind.STOPPED;
        }
        if (last == null) {
            return RUNNING;
        }
        String reason = "Failures in " + faultyCount + " of " + launches.size()
                + (launches.size() == 1 ? " launch." : " launches.");
        return new JobCondition(
                isAnyWorking ? Kind.DEGRADED : Kind.FAILED, reason, last.allocation, null, last.faultIndex);
    }
}
