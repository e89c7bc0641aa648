package dev.steppe.model.job;

import dev.steppe.base.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Remembers valid jobs, so that the next job from the same template ({@link Job#hasTemplateOf}) needs only a check of
 * its own fields. Owned by one thread.
 */
@Internal
public final class ValidJobs {
    /** The valid jobs by their first group, which every valid job has. */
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
