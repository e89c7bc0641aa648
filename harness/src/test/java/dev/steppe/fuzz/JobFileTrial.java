package dev.steppe.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.hcl.Functions;
import dev.steppe.hcl.HclProblem;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobFileReading;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import java.nio.charset.StandardCharsets;

/**
 * Reads a job file. Separate from its test, whose class JUnit loads before Jazzer can instrument the classes that it
 * refers to.
 */
final class JobFileTrial {
    private static final int PROBLEMS_MAX = 100;

    private JobFileTrial() {}

    static void of(byte[] file) {
        JobFileReading reading = JobFileReader.read("file", file, JobVariables.NONE, Functions.withoutFiles());
        if (reading instanceof JobFileReading.Accepted accepted) {
            byte[] document = accepted.document().getBytes(StandardCharsets.UTF_8);
            JobReading again = JobDocumentReader.read(document);
            assertEquals(
                    accepted.job(),
                    assertInstanceOf(JobReading.Accepted.class, again, accepted.document())
                            .job());
            return;
        }
        JobFileReading.Refused refused = (JobFileReading.Refused) reading;
        assertFalse(refused.problems().isEmpty());
        assertTrue(refused.problems().size() <= PROBLEMS_MAX);
        for (HclProblem problem : refused.problems()) {
            assertTrue(problem.place().line() > 0 && problem.place().column() > 0, problem::text);
            assertTrue(problem.message().length() > 10, problem::text);
        }
    }
}
