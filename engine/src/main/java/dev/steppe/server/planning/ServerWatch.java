package dev.steppe.server.planning;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.job.JobKey;
import dev.steppe.raft.node.flight.EntryWatch;

/**
 * Receives the progress of jobs from evaluation to allocation, as it happens: the log events of {@link EntryWatch}, and
 * the stages of each plan, with the times that the server has measured. Several agents may call a method at once; it
 * must be quick, and what it throws is logged.
 *
 * <p>A job reaches its stations as soon as its entry is appended, even if that entry is never committed.
 */
public interface ServerWatch extends EntryWatch {
    /** Ignores everything; costs an empty call for each plan and stage. */
    ServerWatch NONE = new ServerWatch() {};

    /** The stages of an evaluation and its plan, in order; a refused plan starts again at SIGHTED. */
    enum Station {
        /** A planner has the lease. */
        LEASED,
        /** A new enough view is available, and planning begins. */
        SIGHTED,
        /** The planner has a plan, or finished without one. */
        PLANNED,
        /** The applier has taken the plan from its queue. */
        TAKEN,
        /** The applier has added the plan to an entry, in which apply verifies it. */
        VERIFIED
    }

    /** An evaluation or plan of {@code job} has reached {@code station}. */
    default void reached(Station station, JobKey job) {}

    /** The outcome of a plan of {@code job}; called before the planner receives it. */
    default void answered(JobKey job, PlanAnswer response) {}

    /**
     * The outcome of a plan of {@code job}, with the times of its evaluation so far, which include APPLY if anything is
     * committed. The timer may only be read, and only during this call. Calls {@link #answered(JobKey, PlanAnswer)}
     * unless overridden.
     */
    default void answered(JobKey job, PlanAnswer response, StageTimer timer) {
        answered(job, response);
    }

    /** The sweep creates an evaluation that {@code job} lacked, to make {@code change}, which is written for people. */
    default void repaired(JobKey job, String change) {}

    /** The search for room for a drain has thrown {@code fault}. */
    default void searchFailed(Throwable fault) {}

    /** Member {@code memberId} has applied every entry up to {@code index}; called before the view is published. */
    default void applied(int memberId, long index) {}
}
