package dev.steppe.load;

import dev.steppe.model.job.JobKey;

/** Follows submitted jobs until they are placed. Thread-safe. */
interface JobTracker {
    /** Must be called before {@code job} is submitted; {@code startNs} is the intended time. */
    void submits(JobKey job, int count, long startNs);

    /** The servers have accepted {@code job}. */
    default void onAccepted(JobKey job) {}

    /** Jobs that are fully placed, or no longer count in a closed loop for another reason. */
    long placedJobCount();
}
