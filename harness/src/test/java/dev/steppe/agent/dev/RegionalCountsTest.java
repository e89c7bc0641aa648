package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each region keeps its own values of a job of several regions, however the job is submitted again. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class RegionalCountsTest {
    private static final String REGIONS = """
            "Meta": {"tier": "any"}, "Multiregion": {"Strategy": {"MaxParallel": 1}, "Regions": [
             {"Name": "east", "Count": 2, "Datacenters": ["*", "e"], "NodePool": "all", "Meta": {"tier": "e", "e": "1"}},
             {"Name": "west", "Count": 1}]},
            """;
    private static final String EAST = " in [\"*\",\"e\"] of all with {\"e\":\"1\",\"tier\":\"e\"}";
    private static final String WEST = " in [\"*\"] of default with {\"tier\":\"any\"}";

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "east", "west");
        client = agent.api();
    }

    private static ObjectNode read(String job, String region) throws Exception {
        return (ObjectNode) client.read("/v1/job/" + job + "?region=" + region);
    }

    private static void awaitRollout(String job) throws Exception {
        long version = read(job, "east").path("Version").asLong();
        for (String region : List.of("east", "west")) {
            client.await(
                    "/v1/job/" + job + "/deployment?region=" + region,
                    row -> row.path("JobVersion").asLong() == version
                            && row.path("Status").asText().equals("successful"));
        }
    }

    private static void rollOut(String job, String body) throws Exception {
        client.write("/v1/jobs", body);
        awaitRollout(job);
    }

    private static void scale(String job, String region, int count) throws Exception {
        client.write(
                "/v1/job/" + job + "/scale?region=" + region,
                "{\"Target\": {\"Group\": \"app\"}, \"Count\": " + count + "}");
    }

    private static void assertCounts(String job, int east, int west) throws Exception {
        assertEquals(List.of(east + EAST, west + WEST), List.of(place(read(job, "east")), place(read(job, "west"))));
    }

    private static String place(JsonNode job) {
        return job.at("/TaskGroups/0/Count") + " in " + job.path("Datacenters") + " of "
                + job.path("NodePool").asText() + " with " + job.path("Meta");
    }

    private static String body(JsonNode job) {
        return "{\"Job\": " + job + "}";
    }

    private static ObjectNode withCount(ObjectNode job, int count) {
        job.withObject("/TaskGroups/0").put("Count", count);
        return job;
    }

    @Test
    void keepsEveryRegionsValuesWhenACopyIsSubmittedAgain() throws Exception {
        rollOut("copy", ApiJobs.service("copy", 0, 1, REGIONS));
        scale("copy", "east", 3);
        for (String region : List.of("east", "west")) {
            rollOut("copy", body(read("copy", region)));
            assertCounts("copy", 3, 1);
            assertEquals(0, read("copy", "west").path("Version").asInt(), "the same job is no new version");
        }
        ObjectNode edited = read("copy", "east");
        edited.withObject("/TaskGroups/0/Tasks/0/Env").put("VERSION", "2");
        client.write("/v1/jobs?region=west", body(edited));
        client.await("/v1/job/copy", job -> job.path("Version").asInt() == 1);
        awaitRollout("copy");
        assertCounts("copy", 3, 1);
    }

    @Test
    void appliesAnEditedCountToTheRegionThatWasRead() throws Exception {
        rollOut("edit", ApiJobs.service("edit", 0, 1, REGIONS));
        rollOut("edit", body(withCount(read("edit", "east"), 4)));
        assertCounts("edit", 4, 1);
        ObjectNode contradictory = withCount(read("edit", "east"), 5);
        contradictory.withObject("/Multiregion/Regions/0").put("Count", 6);
        String refusal = client.send("PUT", "/v1/jobs", body(contradictory)).text();
        assertTrue(refusal.contains("5 contradicts the other counts of region east"), refusal);
    }

    @Test
    void startsAStoppedJobWithTheCountsOfEachRegion() throws Exception {
        rollOut("stopped", ApiJobs.service("stopped", 0, 1, REGIONS));
        scale("stopped", "east", 3);
        scale("stopped", "west", 4);
        client.done("DELETE", "/v1/job/stopped?global=true", "");
        rollOut("stopped", body(read("stopped", "east").put("Stop", false)));
        assertCounts("stopped", 3, 4);
    }

    @Test
    void restoresAPurgedJobFromACopy() throws Exception {
        rollOut("purged", ApiJobs.service("purged", 0, 1, REGIONS));
        ObjectNode saved = read("purged", "west");
        client.done("DELETE", "/v1/job/purged?global=true&purge=true", "");
        client.write("/v1/jobs", body(saved));
        assertCounts("purged", 2, 1);
    }

    @Test
    void preservesTheCountsOfEveryRegion() throws Exception {
        rollOut("kept", ApiJobs.service("kept", 0, 1, REGIONS));
        scale("kept", "west", 3);
        String next = ApiJobs.service("kept", 0, 2, REGIONS.replace("\"Count\": ", "\"Count\": 1"));
        rollOut("kept", "{\"PreserveCounts\": true, " + next.substring(1));
        assertCounts("kept", 2, 3);
    }

    @Test
    void saysWhyAJobThatHasNotStartedInARegionCannotBeScaledThere() throws Exception {
        client.write("/v1/jobs", ApiJobs.service("first", 0, 1, REGIONS.replace("[\"*\", \"e\"]", "[\"nowhere\"]")));
        client.await(
                "/v1/job/first/deployment?region=west",
                row -> row.path("Status").asText().equals("pending"));
        assertEquals(
                "job first waits for its turn in region west: try again when it has started there",
                client.send(
                                "PUT",
                                "/v1/job/first/scale?region=west",
                                "{\"Target\": {\"Group\": \"app\"}, \"Count\": 2}")
                        .text());
    }

    @Test
    void showsTheCountThatAWaitingRegionWillRun() throws Exception {
        rollOut("waiting", ApiJobs.service("waiting", 0, 1, REGIONS));
        scale("waiting", "west", 3);
        // The canary of east is never promoted.
        client.write(
                "/v1/jobs", ApiJobs.service("waiting", 0, 2, REGIONS).replace("\"Canary\": null", "\"Canary\": 1"));
        client.await(
                "/v1/job/waiting/deployment?region=west",
                row -> row.path("Status").asText().equals("pending"));
        assertEquals(1, read("waiting", "west").path("Version").asInt());
        assertCounts("waiting", 2, 3);
        assertEquals(
                3,
                client.read("/v1/job/waiting/scale?region=west")
                        .at("/TaskGroups/app/Desired")
                        .asInt());
    }
}
