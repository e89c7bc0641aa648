package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.job.JobKey;
import java.util.List;

/**
 * The result of {@link WorkControl#resumePipeline}.
 *
 * @param jobs the jobs that run again, ordered by key; empty unless the request was accepted, and if nothing had failed
 */
public record Resumption(EngineAnswer answer, List<JobKey> jobs) {
    /** Refuses null, and takes an ordered copy. */
    public Resumption {
        Required.value("Resumption.answer", answer);
        jobs = Required.list("Resumption.jobs", jobs);
    }
}
