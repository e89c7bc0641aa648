package dev.steppe.sim.engine;

/** An event that some runs of pipelines should have. */
enum PipelineMark {
    CALL_LOST,
    CALL_LATE,
    CALL_REPEATED,
    WORKER_RESTARTED,
    WORKER_LEFT,
    /** A task was done while its worker was leaving. */
    TASK_COMPLETED_IN_GRACE,
    /** A response renewed the lease of running tasks, and stored nothing. */
    LEASE_WITHOUT_ENTRY,
    TASK_COMPLETED,
    TASK_INTERRUPTED,
    TASK_TIMED_OUT,
    /** A task started beside one whose worker was frozen beyond its lease. */
    TASK_OUTLIVED_LEASE,
    ALL_LICENCES_USED,
    DEPENDENT_STARTED,
    JOB_SUCCEEDED,
    JOB_FAILED,
    JOB_CANCELED,
    JOB_RESUMED,
    /** A name was lost as often as its group allows. */
    LOSSES_EXHAUSTED,
    /** A joint submission was sent again after an unknown outcome. */
    SUBMISSION_REPEATED,
    /** An unchanged step ran again, as its input was outdated. */
    STEP_REPEATED,
    HANDED_TO_TASK,
    HANDED_TO_SINGLE_JOB,
    HANDED_TO_ARRAY,
    HANDED_WITH_LIMIT,
    HANDED_WITH_SHARES,
    /** W20 was judged: the views since the call was sent were still kept. */
    HAND_OVER_JUDGED,
    /** An heir has got fewer allocations than the leader had named. */
    HEIR_REFUSED,
    PLAN_RENUMBERED_AFTER_HAND_OVER,
    TASK_CANCELED_IN_BACKLOG,
    TASK_LEFT_TIMETABLE,
    TASK_OF_BACKLOG_RETRIED,
    BACKLOG_CANCELED
}
