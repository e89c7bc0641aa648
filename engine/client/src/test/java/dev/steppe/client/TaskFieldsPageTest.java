package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.hcl.Functions;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobFileReading;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.model.job.Job;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The job on the page of the fields that clients act on. */
final class TaskFieldsPageTest {
    @Test
    void isWarnedOnlyOfItsUnregisteredService() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/task-fields.md"));
        String file = page.substring(page.indexOf("job \"shop\""), page.lastIndexOf("```"));
        JobFileReading reading = JobFileReader.read(
                "page", file.getBytes(StandardCharsets.UTF_8), JobVariables.NONE, Functions.withoutFiles());
        Job job = assertInstanceOf(JobFileReading.Accepted.class, reading, reading.toString())
                .job();
        List<JobFinding> findings = new JobCheck().findings(job);
        assertEquals(
                List.of("Services[0].Provider"),
                findings.stream().map(JobFinding::field).toList(),
                findings::toString);
    }
}
