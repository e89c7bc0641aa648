package dev.steppe.model.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class JobTemplateCacheTest {
    private final JobTemplateCache<String> cache = new JobTemplateCache<>();

    private long keptOf(int jobCount, int scriptBytes) {
        Task task = Task.of("t", "exec", 1, 1).withOpaque(Opaque.of(new byte[scriptBytes]));
        List<Job> jobs = IntStream.range(0, jobCount)
                .mapToObj(number -> Job.of("job-" + number, TaskGroup.of("g", 1, task)))
                .toList();
        jobs.forEach(job -> cache.put(job, job.groups().get(0), "derived"));
        return jobs.stream()
                .filter(job -> cache.get(job, job.groups().get(0)) != null)
                .count();
    }

    @Test
    void keepsManySmallJobs() {
        assertEquals(1_000, keptOf(1_000, 200));
    }

    @Test
    void keepsFewLargeJobsOnTheHeap() {
        assertEquals(4, keptOf(1_000, 500_000));
    }

    @Test
    void samplesDistinctJobsUntilItHasAHit() {
        assertEquals(32, keptOf(2_000, 200));
        assertEquals(100, keptOf(100, 200));
    }
}
