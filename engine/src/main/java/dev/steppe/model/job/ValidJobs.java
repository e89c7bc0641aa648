package dev.steppe.model.job;

import dev.steppe.base.Internal;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers valid jobs, so that of the next job from the same template ({@link Job#hasTemplateOf}) only its own fields
 * are checked. Owned by one thread.
 */
@Internal
public final class ValidJobs {
    private static final int JOBS_MAX = 1 << 10;

    /** By their groups, as objects. Look-up only, never iterated. */
    private final IdentityHashMap<List<TaskGroup>, Job> jobs = new IdentityHashMap<>();

    /** A valid job of the same template; null if none is known. */
    @Nullable
    Job siblingOf(Job job) {
        Job known = jobs.get(job.groups());
        return known != null && known.hasTemplateOf(job) ? known : null;
    }

    void add(Job job) {
        if (jobs.size() == JOBS_MAX) {
            jobs.clear();
        }
        jobs.put(job.groups(), job);
    }
}
