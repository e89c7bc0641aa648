package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators learn of a rollout: what serves, what waits for them, and which regions it leaves out. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class RolloutStatusTest {
    private static final String BOTH = """
            "Multiregion": {"Strategy": {"MaxParallel": 1}, "Regions": [{"Name": "east"}, {"Name": "west"}]},""";
    private static final String EAST = """
            "Multiregion": {"Regions": [{"Name": "east"}]},""";
    private static final String APPROVED = BOTH + "\"Meta\": {\"steppe_strategy_approval\": \"first\"},";

    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "east", "west");
        client = agent.api();
    }

    @Test
    void showsWhatServesBesideTheRollout() throws Exception {
        client.write("/v1/jobs", ApiJobs.service("shown", 2, 0, BOTH));
        awaitRows("shown", "east successful v0 2/2", "west successful v0 2/2");
        client.write("/v1/jobs", ApiJobs.service("shown", 2, 1, APPROVED));
        awaitRows("shown", "east running v1 2/2", "west pending v0 2/2");
        client.write("/v1/rollout/shown/abort", "{}");
        awaitRows("shown", "east failed v0 2/2", "west failed v0 2/2");
        client.done("DELETE", "/v1/job/shown?region=west", "");
        awaitRows("shown", "east failed v0 2/2", "west failed stopped 0/0");
    }

    @Test
    void whatWaitsForAPersonNeedsAttention() throws Exception {
        client.write("/v1/jobs", ApiJobs.service("waits", 1, 0, APPROVED));
        awaitAttention("waits", "Version 0 waits for an approval: release it, or abort.");
        client.write("/v1/rollout/waits/hold", "{\"Region\": \"west\"}");
        client.write("/v1/rollout/waits/release", "{\"Region\": \"east\", \"Wait\": \"approval\"}");
        awaitAttention("waits", "");
        client.write("/v1/rollout/waits/abort", "{\"Region\": \"west\"}");
        awaitAttention(
                "waits", "Version 0 waits for an operator, as another region has failed: release it, retry or abort.");
        client.write("/v1/rollout/waits/hold", "{}");
        awaitAttention("waits", "Version 0 waits for an operator, who paused it, to resume it.");
    }

    @Test
    void healthyCanariesNeedAttention() throws Exception {
        client.write("/v1/jobs", ApiJobs.service("canary", 2, 0));
        client.await("/v1/job/canary", job -> job.path("Stable").asBoolean());
        client.write("/v1/jobs", ApiJobs.service("canary", 2, 1).replace("\"Canary\": null", "\"Canary\": 1"));
        awaitAttention("canary", "Version 1 waits for the promotion of its healthy canaries.");
    }

    @Test
    void planResponseAndStatusNameADroppedRegion() throws Exception {
        client.write("/v1/jobs", ApiJobs.service("drops", 1, 0, BOTH));
        awaitRows("drops", "east successful v0 1/1", "west successful v0 1/1");
        for (String path : List.of("/v1/job/drops/plan", "/v1/jobs")) {
            String response = client.send("PUT", path, ApiJobs.service("drops", 1, 1, EAST))
                    .text();
            assertTrue(response.contains("this version drops region west"), response);
        }
        awaitRows("drops", "east successful v1 1/1", "west dropped stopped 0/0");
    }

    @Test
    void aDeferredRegionIsNamedAndCatchesUp() throws Exception {
        String response = client.send("PUT", "/v1/jobs", deferringWest(ApiJobs.service("defers", 1, 0, APPROVED)))
                .text();
        assertTrue(response.contains("region west is deferred"), response);
        awaitRows("defers", "east running v0 1/1", "west deferred nothing 0/0");
        awaitAttention("defers", "Version 0 waits for an approval: release it, or abort.");
        client.write("/v1/rollout/defers/release", "{}");
        awaitRows("defers", "east successful v0 1/1", "west successful v0 1/1");

        assertEquals(
                400,
                client.send("PUT", "/v1/jobs", deferringWest(ApiJobs.service("local", 1, 0)))
                        .status());
    }

    @Test
    void aRetryInARegionThatWasLeftOutBringsNoOlderVersionBack() throws Exception {
        client.write("/v1/jobs", ApiJobs.service("stale", 1, 0, BOTH));
        awaitRows("stale", "east successful v0 1/1", "west successful v0 1/1");
        client.write("/v1/jobs", deferringWest(ApiJobs.service("stale", 1, 1, APPROVED)));
        awaitRows("stale", "east running v1 1/1", "west deferred v0 1/1");
        assertRetryInWestIsRefused("stale");

        client.write("/v1/jobs", ApiJobs.service("stale", 1, 2, EAST));
        awaitRows("stale", "east successful v2 1/1", "west dropped stopped 0/0");
        assertRetryInWestIsRefused("stale");
    }

    private static void assertRetryInWestIsRefused(String job) throws Exception {
        String response = client.send("PUT", "/v1/rollout/" + job + "/retry?region=west", "{}")
                .text();
        assertTrue(response.contains("nothing was changed: retry in region east"), response);
    }

    private static String deferringWest(String body) {
        return "{\"DeferredRegions\": [\"west\"]," + body.substring(1);
    }

    private static void awaitRows(String job, String... rows) throws Exception {
        client.await("/v1/rollout/" + job, rollout -> RolloutRows.of(rollout).equals(List.of(rows)));
    }

    /** An empty {@code reason} awaits that the job needs no attention. */
    private static void awaitAttention(String job, String reason) throws Exception {
        client.await(
                "/v1/jobs/attention",
                page -> page.path("Jobs")
                        .valueStream()
                        .filter(row -> row.path("ID").asText().equals(job))
                        .map(row -> row.path("Reason").asText())
                        .findFirst()
                        .orElse("")
                        .equals(reason));
    }
}
