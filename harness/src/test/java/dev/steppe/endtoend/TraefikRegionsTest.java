package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An incident in three regions, each behind a real Traefik that repeats no request. A region has two replicas and may
 * lack one, so a request fails as soon as Steppe stops one replica too many.
 */
@Tag("system")
@StartsProcesses
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TraefikRegionsTest {
    private static final List<String> REGIONS = List.of("east", "west", "north");
    /** A backend fails unless {@code start_ms} is a number. */
    private static final String JOB = """
            {'Job': {'ID': 'shop',
              'Multiregion': {'Strategy': {%s}, 'Regions': [{'Name': 'east', 'Meta': {'start_ms': '0'}},
                {'Name': 'west', 'Meta': {'start_ms': '%s'}}, {'Name': 'north', 'Meta': {'start_ms': '0'}}]},
              'TaskGroups': [{'Name': 'web', 'Count': 2, 'ShutdownDelay': '5s',
                'Update': {'MaxParallel': 1, 'MinHealthyTime': '100ms', 'AutoRevert': true},
                'Migrate': {'MaxParallel': 1, 'MinHealthyTime': '100ms'},
                'RestartPolicy': {'Attempts': 0, 'Mode': 'fail'},
                'Networks': [{'DynamicPorts': [{'Label': 'http'}]}],
                'Services': [{'Name': 'shop', 'Provider': 'nomad', 'PortLabel': 'http',
                  'Tags': ['traefik.enable=true', 'traefik.http.routers.shop.rule=Path(`/`)'],
                  'Checks': [{'Type': 'http', 'Path': '/', 'Interval': '1s', 'Timeout': '10s'}]}],
                'Tasks': [{'Name': 'main', 'Driver': 'raw_exec', 'Resources': {'CPU': 20, 'MemoryMB': 64},
                  'Config': %s}]}]}}
            """;

    /** East bakes and west never becomes healthy, so north awaits its turn however long the test takes. */
    private static final String TWO_REGIONS = "'MaxParallel': 2, 'Bake': '1h'";

    private static final String ALL_REGIONS = "'MaxParallel': 3";
    private static final String ALLOCATIONS = "/v1/job/shop/allocations";

    private final Map<String, TraefikSetup> setups = new LinkedHashMap<>();
    private FederationFixture federation;

    @BeforeEach
    void startRegions(@TempDir Path directory) throws Exception {
        federation = new FederationFixture(REGIONS.toArray(String[]::new));
        for (String region : REGIONS) {
            setups.put(region, new TraefikSetup(Files.createDirectory(directory.resolve(region)), federation, region));
        }
        for (TraefikSetup setup : setups.values()) {
            setup.join("old", "");
        }
        federation.awaitLinks();
    }

    @AfterEach
    void stopRegions() {
        setups.values().forEach(TraefikSetup::close);
    }

    @Test
    void noRequestFailsDuringABadVersionARevertTwoCorrectionsAndADrain() throws Exception {
        try (RequestLoad load = new RequestLoad()) {
            submit("east", "stable", ALL_REGIONS, "0");
            for (String region : REGIONS) {
                load.add(region, new ApiClient(setups.get(region).startTraefik()), "/", "stable");
            }
            awaitEverywhere(0);

            submit("east", "bad", TWO_REGIONS, "never");
            awaitCrashInWest(1);
            load.await("east", "bad");
            federation.steppe("north", "job revert -detach shop 0").endedWith(0);
            awaitEverywhere(2);

            submit("west", "first", TWO_REGIONS, "never");
            awaitCrashInWest(3);
            load.await("east", "first");
            for (TraefikSetup setup : setups.values()) {
                setup.join("new", "");
            }
            submit("north", "second", ALL_REGIONS, "0");
            for (String region : REGIONS) {
                federation
                        .steppe(region, "node drain -enable -detach " + oldNode(region))
                        .endedWith(0);
            }
            awaitEverywhere(4);
            for (String region : REGIONS) {
                ApiClient api = federation.api(region);
                api.await(
                        "/v1/node/" + oldNode(region),
                        node -> node.at("/LastDrain/Status").asText().equals("complete"));
                load.await(region, "second");
            }

            Set<String> expected = new TreeSet<>(Set.of("east bad", "east first"));
            REGIONS.forEach(region -> expected.addAll(Set.of(region + " stable", region + " second")));
            Map<String, Integer> responses = load.finish();
            assertEquals(expected, responses.keySet(), responses + failedRequests());
        }
    }

    private void submit(String region, String body, String strategy, String startMsInWest) throws Exception {
        String config = TraefikSetup.backend(body, "${NOMAD_META_start_ms}");
        String job = JOB.formatted(strategy, startMsInWest, config).replace('\'', '"');
        federation.api(region).write("/v1/jobs", job);
    }

    private void awaitEverywhere(int version) {
        federation.awaitRows(
                "east",
                "shop",
                REGIONS.stream()
                        .map(region -> region + " successful v" + version + " 2/2")
                        .toArray(String[]::new));
    }

    private void awaitCrashInWest(int version) throws Exception {
        federation.api("west").await(ALLOCATIONS, rows -> rows.valueStream().anyMatch(row -> hasCrashed(row, version)));
    }

    private static boolean hasCrashed(JsonNode allocation, int version) {
        return allocation.path("JobVersion").asInt() == version
                && allocation.path("ClientStatus").asText().equals("failed");
    }

    private String oldNode(String region) throws Exception {
        return federation
                .api(region)
                .read("/v1/nodes")
                .valueStream()
                .filter(node -> node.path("Name").asText().equals("old"))
                .findFirst()
                .orElseThrow()
                .path("ID")
                .asText();
    }

    private String failedRequests() throws Exception {
        StringBuilder logs = new StringBuilder();
        for (String region : REGIONS) {
            logs.append('\n')
                    .append(region)
                    .append(":\n")
                    .append(setups.get(region).traefikLog());
        }
        return logs.toString();
    }
}
