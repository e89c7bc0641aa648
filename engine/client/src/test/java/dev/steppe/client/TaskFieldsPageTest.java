package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.client.jobcheck.JobCheck;
import dev.steppe.hcl.Functions;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobFileReading;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.model.job.Job;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A job with every field that clients act on, and the page that lists the fields. */
final class TaskFieldsPageTest {
    private static final Pattern FIELD = Pattern.compile("(?m)(?:^|\\{) *([a-z_]+) +[={\"]");
    /** Keys of the job's {@code meta}, {@code config} and {@code options}, which are not fields. */
    private static final Set<String> MAP_KEYS = Set.of("owner", "image", "ports", "checksum");

    @Test
    void pageNamesEveryField() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/job-file.md"));
        List<String> missing = FIELD.matcher(jobFile())
                .results()
                .map(match -> match.group(1))
                .filter(field -> !MAP_KEYS.contains(field))
                .filter(field -> !page.contains("`" + field + "`") && !page.contains("`" + field + " \""))
                .toList();
        assertEquals(List.of(), missing);
    }

    @Test
    void isWarnedOnlyOfItsUnregisteredService() throws IOException {
        JobFileReading reading = JobFileReader.read(
                "shop", jobFile().getBytes(StandardCharsets.UTF_8), JobVariables.NONE, Functions.withoutFiles());
        Job job = assertInstanceOf(JobFileReading.Accepted.class, reading, reading.toString())
                .job();
        List<JobFinding> findings = new JobCheck().findings(job);
        assertEquals(
                List.of("Services[0].Provider"),
                findings.stream().map(JobFinding::field).toList(),
                findings::toString);
    }

    private static String jobFile() throws IOException {
        try (InputStream in = TaskFieldsPageTest.class.getResourceAsStream("task-fields.nomad.hcl")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
