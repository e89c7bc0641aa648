package dev.steppe.agent.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whose identity a job has. */
final class TaskClaimsTest {
    @ParameterizedTest
    @CsvSource({"payments/dispatch-1-a, payments", "payments/periodic-1, payments", "shop, shop", "payments2, payments2"
    })
    void onlyAJobWithTheIdOfAChildHasTheIdentityOfItsParent(String id, String expected) {
        Job job = Job.batch(id, TaskGroup.of("main", 1, Task.of("main", "exec", 100, 64)))
                .withLineage(new Lineage(null, null, "payments", false));
        assertEquals(expected, TaskClaims.publicJobId(job));
    }
}
