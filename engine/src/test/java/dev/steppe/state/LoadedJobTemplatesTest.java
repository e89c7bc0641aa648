package dev.steppe.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LoadedJobTemplatesTest {
    @Test
    void jobsWithOtherDependenciesShareATemplateAndKeepTheirOwn() {
        LoadedJobTemplates templates = new LoadedJobTemplates();
        Job first = templates.shared(job("a").afterSuccessOf("fetch"));
        for (Job job : List.of(job("b"), job("c").afterEndOf("a"))) {
            Job loaded = templates.shared(job);
            assertEquals(job, loaded);
            assertTrue(loaded.hasTemplateOf(first));
        }
    }

    private static Job job(String id) {
        return Job.batch(id, TaskGroup.of("g", 1, Task.of("t", "exec", 100, 100)));
    }
}
