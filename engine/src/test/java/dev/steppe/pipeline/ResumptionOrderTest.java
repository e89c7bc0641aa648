package dev.steppe.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ResumptionOrderTest {
    private final SortedMap<JobKey, JobVersion> jobs = new TreeMap<>();

    @Test
    void putsEachJobBehindTheListedJobsThatItAwaits() {
        add("a", "c", "unlisted", "b");
        add("b", "c");
        add("c");
        ResumptionOrder order = new ResumptionOrder(jobs);

        assertNull(order.advance(3));
        assertEquals(
                List.of("c", "b", "a"),
                order.advance(100).stream().map(JobKey::id).toList());
    }

    @Test
    void aPartEndsBeforeItWouldOutgrowAnEntry() {
        List<JobKey> keys = List.of(JobKey.of("aaaa"), JobKey.of("bbbb"), JobKey.of("cccc"));

        assertEquals(List.of("aaaa", "bbbb"), ResumptionPart.firstOf(keys, 60).jobIds());
        assertEquals(List.of("aaaa"), ResumptionPart.firstOf(keys, 1).jobIds());
    }

    private void add(String id, String... awaited) {
        Job job = Job.batch(id, TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)))
                .afterSuccessOf(awaited);
        jobs.put(job.key(), new JobVersion(job, 0, 0, 0, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0)));
    }
}
