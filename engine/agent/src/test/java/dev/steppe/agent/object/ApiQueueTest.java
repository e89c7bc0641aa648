package dev.steppe.agent.object;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.QueueStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ApiQueueTest {
    private static JsonNode json(ExpectedStart start, String readableNamespace) {
        QueueStatus.Place place = new QueueStatus.Place("default", 1, 1);
        QueueStatus.WaitingJob job = new QueueStatus.WaitingJob(
                JobKey.of("big"), 50, place, 0, 1, List.of(), QueueStatus.Reserved.NONE, start);
        return ApiJson.tree(ApiQueue.WaitingJob.of(job, new PublicIds("global"), readableNamespace::equals));
    }

    @Test
    void showsAnExpectedStartWithoutAReason() {
        JsonNode json = json(ExpectedStart.at(60_000), "default");

        assertEquals("1970-01-01T00:01:00Z", json.path("ExpectedStart").asText());
        assertFalse(json.has("NoExpectedStart"));
    }

    @Test
    void namesTheJobInTheWayOnlyToThoseWhoMayReadIt() {
        ExpectedStart start = ExpectedStart.behind(new JobKey("lab", "secret"));

        assertEquals("secret", json(start, "lab").at("/NoExpectedStart/JobID").asText());
        assertEquals(
                "{\"Reason\":\"no-time-limit\",\"Description\":\"a job is in its way and has no max_run_duration\"}",
                json(start, "default").path("NoExpectedStart").toString());
    }
}
