package dev.steppe.model.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ValidJobsTest {
    private final ValidJobs valid = new ValidJobs();

    @Test
    void checksKeyAndNameOfEveryJob() {
        Job first = Job.of("first", TaskGroup.of("web", 1, Task.of("server", "exec", 100, 64)));
        assertEquals(List.of(), check(first));
        assertEquals(List.of(), check(first.named(JobKey.of("second"), "second")));
        Job unnamed = first.named(JobKey.of("two words"), "third");
        assertEquals(JobRules.check(unnamed), check(unnamed));
        assertEquals(1, check(unnamed).size());
    }

    @Test
    void judgesARenamedJobAsItWouldWithoutItsSibling() {
        Job first = Job.of("first", TaskGroup.of("web", 1, Task.of("server", "exec", 100, 64)));
        for (JobRules.Bounds bounds : JobRules.Bounds.values()) {
            JobRules.check(first, ImpossibleConditions.NONE, valid, bounds);
            for (String id : List.of("a/b", "a b", "\u00e9", "\ud800", "a\n", "x".repeat(128), "x".repeat(129))) {
                for (Job job : List.of(
                        first.named(JobKey.of(id), id),
                        first.named(JobKey.of("second"), id),
                        first.named(new JobKey(id, "second"), "second"))) {
                    assertEquals(
                            JobRules.check(job, ImpossibleConditions.NONE, new ValidJobs(), bounds),
                            JobRules.check(job, ImpossibleConditions.NONE, valid, bounds));
                }
            }
        }
    }

    @Test
    void checksAnInvalidTemplateEachTime() {
        Job first = Job.of("first", TaskGroup.of("web", -1, Task.of("server", "exec", 100, 64)));
        Job second = first.named(JobKey.of("second"), "second");
        assertEquals(JobRules.check(first), check(first));
        assertEquals(JobRules.check(second), check(second));
        assertEquals(1, check(second).size());
    }

    private List<JobProblem> check(Job job) {
        return JobRules.check(job, ImpossibleConditions.NONE, valid);
    }
}
