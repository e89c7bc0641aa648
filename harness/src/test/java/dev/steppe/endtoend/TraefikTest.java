package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.jobspec.Jackson;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The real Traefik follows the catalog while {@code wrk} sends requests through it. */
@Tag("extended")
@StartsProcesses
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TraefikTest {
    /** An instance takes three seconds to listen, and Traefik repeats no request. */
    private static final String JOB = """
            {'Job': {'ID': 'shop', 'TaskGroups': [{'Name': 'web', 'Count': 3, 'ShutdownDelay': '5s',
              'Spreads': [{'Attribute': '${node.unique.id}', 'Weight': 100}],
              'Update': {'Canary': 1, 'MaxParallel': 2, 'MinHealthyTime': '1s'},
              'Networks': [{'DynamicPorts': [{'Label': 'http'}]}],
              'Services': [{'Name': 'shop', 'Provider': 'nomad', 'PortLabel': 'http', 'CanaryTags': ['canary'],
                'Tags': ['traefik.enable=true', 'traefik.http.routers.shop.rule=PathPrefix(`/`)'],
                'Checks': [{'Type': 'http', 'Path': '/', 'Interval': '1s', 'Timeout': '10s'}]}],
              'Tasks': [{'Name': 'main', 'Driver': 'raw_exec', 'Resources': {'CPU': 20, 'MemoryMB': 256},
                'Config': %s}]}]}}
            """;

    private static final int UPDATE_COUNT = 10;

    @TempDir
    private Path directory;

    private static String job(String version) throws Exception {
        return JOB.formatted(TraefikSetup.backend(version, "3000")).replace('\'', '"');
    }

    @Test
    void noRequestFailsDuringTenCanaryUpdatesAndADrain() throws Exception {
        String wrk = TraefikSetup.program("wrk");
        try (TraefikSetup setup = new TraefikSetup(directory)) {
            ApiClient api = setup.api();
            setup.join("left", "");
            setup.join("right", "");
            api.write("/v1/jobs", job("v0"));
            awaitSettled(api, 3);

            String front = setup.startTraefik();
            ApiClient balancer = new ApiClient(front);
            Eventually.equal(Set.of("v0"), () -> versions(balancer));
            Files.writeString(directory.resolve("paced.lua"), "function delay() return 10 end\n");
            Process load =
                    setup.start("wrk.log", wrk, "-t1", "-c4", "-d15m", "--timeout=60s", "-s", "paced.lua", front);

            for (int version = 1; version <= UPDATE_COUNT; version++) {
                update(api, balancer, version);
            }
            drain(api);

            setup.start("kill.log", "sh", "-c", "kill -INT " + load.pid());
            load.waitFor();
            String report = Files.readString(directory.resolve("wrk.log"));
            System.out.println(report);
            assertTrue(report.contains(" requests in ") && !report.contains(" 0 requests in "), report);
            assertFalse(report.contains("Non-2xx") || report.contains("Socket errors"), report + failuresBySecond());
            assertEquals(Set.of("v" + UPDATE_COUNT), versions(balancer));
        }
    }

    private Map<String, Integer> failuresBySecond() throws IOException {
        Map<String, Integer> counts = new TreeMap<>();
        for (String line : Files.readAllLines(directory.resolve("traefik.log"))) {
            if (line.startsWith("{") && line.endsWith("}")) {
                JsonNode request = Jackson.MAPPER.readTree(line);
                counts.merge(request.path("time").asText() + " " + request.path("DownstreamStatus"), 1, Integer::sum);
            }
        }
        return counts;
    }

    private static void update(ApiClient api, ApiClient balancer, int version) throws Exception {
        api.write("/v1/jobs", job("v" + version));
        JsonNode deployment = api.await(
                "/v1/job/shop/deployment",
                row -> row.path("JobVersion").asInt() == version
                        && row.at("/TaskGroups/web/HealthyAllocs").asInt() == 1);
        api.await("/v1/service/shop", rows -> rows.size() == 4);
        assertEquals(Set.of("v" + (version - 1)), versions(balancer), "a canary gets no request");
        api.write("/v1/deployment/promote/" + deployment.path("ID").asText(), "{\"All\": true}");
        awaitSettled(api, 3 * (version + 1));
    }

    private static void drain(ApiClient api) throws Exception {
        List<String> nodes = api.read("/v1/service/shop").findValuesAsText("NodeID");
        String node = nodes.get(0);
        api.write("/v1/node/" + node + "/drain", "{\"DrainSpec\": {\"Deadline\": 300000000000}}");
        awaitSettled(
                api,
                3 * (UPDATE_COUNT + 1)
                        + (int) nodes.stream().filter(node::equals).count());
        assertFalse(api.read("/v1/service/shop").findValuesAsText("NodeID").contains(node));
    }

    /** Waits until three instances pass their checks, and all other allocations have ended. */
    private static void awaitSettled(ApiClient api, int allocationCount) throws Exception {
        api.await(
                "/v1/job/shop/allocations",
                rows -> rows.size() == allocationCount
                        && rows.findValuesAsText("ClientStatus").stream()
                                        .filter("complete"::equals)
                                        .count()
                                == allocationCount - 3);
        api.await(
                "/v1/service/shop",
                rows -> rows.size() == 3
                        && ApiClient.allRowsHave("Health", "passing").test(rows));
        api.await("/v1/job/shop/deployment", row -> row.path("Status").asText().equals("successful"));
    }

    private static Set<String> versions(ApiClient balancer) throws Exception {
        Set<String> versions = new TreeSet<>();
        for (int i = 0; i < 40; i++) {
            versions.add(balancer.get("/").text());
        }
        return versions;
    }
}
