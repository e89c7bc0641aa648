package dev.steppe.state;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets the jobs of an image share their templates again ({@link Job#hasTemplateOf}), so that a restored state takes no
 * more memory than the one that was saved. Owned by the image reader.
 */
final class LoadedJobTemplates {
    /** Bounds the cache, so that a region of unique jobs does not keep a second record for each job while it loads. */
    private static final int TEMPLATES_MAX = 1 << 14;

    private static final JobKey ANY_KEY = JobKey.of("template");

    /** The first job of each template, keyed by the job without its own fields. Look-up only, never iterated. */
    private final Map<Job, Job> firstJobs = new HashMap<>();

    /** A job equal to {@code job}, which shares all that it can with the first job of its template. */
    Job shared(Job job) {
        if (firstJobs.size() == TEMPLATES_MAX) {
            firstJobs.clear();
        }
        Job template = job.template(ANY_KEY);
        Job first = firstJobs.putIfAbsent(template, job);
        if (first == null) {
            return job;
        }
        return first.instanceAsSpelled(
                        job.key(), job.name(), job.meta().equals(first.meta()) ? first.meta() : job.meta())
                .withOpaqueAndLineage(
                        job.opaque().equals(first.opaque()) ? first.opaque() : job.opaque(),
                        job.lineage().equals(first.lineage()) ? first.lineage() : job.lineage());
    }
}
