package dev.steppe.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.codec.JobCodec;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

final class EncodedJobsTest {
    @Test
    void writesEachJobAsItIsWhetherOrNotItsSlotHoldsIt() throws Exception {
        Job web = Job.of("web", TaskGroup.of("group", 1, Task.of("task", "exec", 1, 10)));
        Job larger = Job.of("web", TaskGroup.of("group", 2, Task.of("task", "exec", 1, 10)));
        EncodedJobs jobs = new EncodedJobs(new JobCodec());

        int offset = 0;
        for (Job job : List.of(web, web, larger, larger, web)) {
            ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(8);
            offset += 3;
            int lengthBytes = jobs.put(job, -7, 4, buffer, offset);
            assertEquals(job, new JobCodec().decode(buffer, offset, lengthBytes));
        }
    }
}
