package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.model.job.Job;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ServiceNamesTest {
    private static final String JOB = """
            {'ID': 'shop', 'Name': 'Named', 'TaskGroups': [{'Name': 'main',
              'Services': [{'Checks': [{'Type': 'tcp'}]},
                {'Name': '${JOB}-${TASKGROUP}-${TASK}-${NOMAD_DC}', 'Checks': [{'Name': '${JOB}'}, {'Type': 'tcp'}]}],
              'Tasks': [{'Name': 't', 'Driver': 'exec', 'Services': [{}, {'name': '${TASK}-${BASE}'}]}]}]}
            """;

    private static Job job(String text) {
        return read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static Job read(byte[] document) {
        return ((JobReading.Accepted) JobDocumentReader.read(document)).job();
    }

    /** The expected names are those that Nomad 1.11.3 returns. */
    @Test
    void fillsInTheNamesOfServicesAndChecks() throws Exception {
        JsonNode group = Jackson.MAPPER
                .readTree(JobDocumentWriter.write(ServiceNames.filledIn(job(JOB))))
                .at("/TaskGroups/0");
        assertEquals(
                List.of(
                        "${JOB}",
                        "Named-main",
                        "Named-main-group-${NOMAD_DC}",
                        "service: \"Named-main\" check",
                        "service: \"Named-main-group-${NOMAD_DC}\" check"),
                group.path("Services").findValuesAsText("Name").stream()
                        .sorted()
                        .toList());
        assertEquals(
                List.of("Named-main-t", "t-Named-main-t"),
                group.at("/Tasks/0/Services").findValuesAsText("Name"));
    }

    @Test
    void aJobThatWasReadAndIsSubmittedAgainIsTheStoredOne() throws Exception {
        Job stored = job(JOB);
        Job shown = read(JobDocumentWriter.write(ServiceNames.filledIn(stored)));
        assertNotEquals(stored, shown);
        assertEquals(stored, StoredSpelling.of(shown, stored));
        assertEquals(shown, StoredSpelling.of(stored, shown));

        Job renamed = shown.withName("Other");
        assertEquals(renamed, StoredSpelling.of(renamed, stored), "its services keep the names that it states");
    }
}
