package dev.steppe.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.cli.tools.JobFile;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Update;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How the demo changes the given job. */
final class DemoJobTest {
    private static final String CAREFUL = "{\"ID\": \"mail\", \"TaskGroups\": [{\"Name\": \"api\", \"Count\": 4,"
            + " \"Update\": {\"MaxParallel\": 2, \"MinHealthyTime\": 10000000000, \"HealthyDeadline\": 60000000000,"
            + " \"ProgressDeadline\": 120000000000, \"AutoRevert\": true, \"Canary\": 3, \"AutoPromote\": true,"
            + " \"HealthCheck\": \"task_states\", \"Stagger\": 40000000000},"
            + " \"Tasks\": [{\"Name\": \"server\", \"Driver\": \"exec\", \"Resources\": {\"CPU\": 200}}]}]}";

    private static DemoOptions options(double speed, Optional<Integer> maxParallel) {
        return new DemoOptions(
                List.of("tokyo"), 1, 5, maxParallel, Optional.empty(), Optional.empty(), speed, Path.of("unused"), 1);
    }

    private static DemoJob atSpeed(double speed) throws Exception {
        return new DemoJob(
                JobFile.read("careful", CAREFUL.getBytes(StandardCharsets.UTF_8)), options(speed, Optional.empty()));
    }

    @Test
    void overridesTheLimitOfParallelRegionsOnlyOnRequest() throws Exception {
        Job job = JobFile.read("example", Files.readAllBytes(Path.of("examples", "multiregion.json")));
        DemoJob unchanged = new DemoJob(job, options(1, Optional.empty()));
        DemoJob overridden = new DemoJob(job, options(1, Optional.of(2)));
        assertEquals(1, unchanged.second().multiregion().maxParallel());
        assertEquals(2, overridden.second().multiregion().maxParallel());
    }

    @Test
    void dividesDurationsAndKeepsOtherSettings() throws Exception {
        Update expected = new Update(2, 1_000, 6_000, 12_000, true, 3, true, HealthSource.TASK_STATES, 4_000);
        assertEquals(expected, atSpeed(10).first().groups().get(0).update());
        assertEquals(expected, atSpeed(10).second().groups().get(0).update());
    }
}
