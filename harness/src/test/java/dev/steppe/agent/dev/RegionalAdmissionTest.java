package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A job of two regions that is sent to east: what west checks, and what it keeps. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class RegionalAdmissionTest {
    private static final String REGIONS = """
            "Multiregion": {"Strategy": {"MaxParallel": 1}, "Regions": [{"Name": "east"}, {"Name": "west"}]},""";

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient east;
    private static ApiClient west;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "east", "west");
        east = agent.api();
        west = agent.api("west");
    }

    private static void assertRefusedByWest(String id, String reason) throws Exception {
        Reply reply = east.send("PUT", "/v1/jobs?namespace=team", ApiJobs.service(id, 1, 1, REGIONS));
        assertEquals(500, reply.status(), reply.text());
        assertTrue(reply.text().contains("region west") && reply.text().contains(reason), reply.text());
        assertEquals(404, west.get("/v1/job/" + id + "?namespace=team").status());
    }

    private static void awaitSuccess(int version) throws Exception {
        for (ApiClient region : List.of(east, west)) {
            region.await(
                    "/v1/job/shop/deployment",
                    row -> row.path("JobVersion").asInt() == version
                            && row.path("Status").asText().equals("successful"));
        }
    }

    private static String sourceInWest(int version) throws Exception {
        return west.read("/v1/job/shop/submission?version=" + version)
                .path("Source")
                .asText();
    }

    @Test
    void eachRegionEnforcesItsOwnNamespace() throws Exception {
        east.write("/v1/namespace/team", "{}");
        assertRefusedByWest("first", "nonexistent namespace \"team\"");
        west.write("/v1/namespace/team", "{\"Capabilities\": {\"DisabledTaskDrivers\": [\"raw_exec\"]}}");
        assertRefusedByWest("second", "uses driver \"raw_exec\"");
        west.write("/v1/namespace/team", "{}");
        east.write("/v1/jobs?namespace=team", ApiJobs.service("third", 1, 1, REGIONS));
    }

    @Test
    void theLongestSourceReachesTheOtherRegion() throws Exception {
        String source = "x".repeat(999_900);
        east.write("/v1/jobs", ApiJobs.service("long", 1, 1, REGIONS).replace("job {}", source));
        JsonNode stored = west.read("/v1/job/long/submission");
        assertEquals(source.length(), stored.path("Source").asText().length());
    }

    @Test
    void eachRegionKeepsTheSource() throws Exception {
        for (int version = 0; version < 2; version++) {
            east.write("/v1/jobs", ApiJobs.service("shop", 1, version, REGIONS).replace("job {}", "# " + version));
            awaitSuccess(version);
        }
        east.write("/v1/job/shop/revert", "{\"JobVersion\": 0}");
        awaitSuccess(2);
        assertEquals(List.of("# 0", "# 1", "# 0"), List.of(sourceInWest(0), sourceInWest(1), sourceInWest(2)));
    }
}
