package dev.steppe.model.job;

import dev.steppe.base.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Remembers valid jobs, so that of the next job from the same template ({@link Job#hasTemplateOf}) only its own fields
 * are checked. Owned by one thread.
 */
@Internal
public final class ValidJobs {
    /** By their first group: a valid job has one. */
    private final JobTemplateCache<Job> jobs = new JobTemplateCache<>();

    /** A valid job of the same template; null if none is known. */
    @Nullable
    Job siblingOf(Job job) {
        return job.groups().isEmpty() ? null : jobs.get(job, job.groups().get(0));
    }

    void add(Job job) {
        jobs.put(job, job.groups().get(0), job);
    }
}
