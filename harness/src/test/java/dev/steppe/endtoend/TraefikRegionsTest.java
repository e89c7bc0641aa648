package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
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
 * lack one. The bad version and its first correction each leave west with a single sound replica, on which all its
 * requests depend. The nodes drain while the second correction is under way.
 */
@Tag("system")
@StartsProcesses
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TraefikRegionsTest {
    private static final List<String> REGIONS = List.of("east", "west", "north");
    private static final String JOB = """
            {'Job': {'ID': 'shop',
              'Multiregion': {'Strategy': {%s}, 'Regions': [{'Name': 'east', 'Meta': {'start': '0'}},
                {'Name': 'west', 'Meta': {'start': '%s'}}, {'Name': 'north', 'Meta': {'start': '0'}}]},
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

    /** A backend listens after so many milliseconds: its index, followed by the digits of its region. */
    private static final String START_MS = "${NOMAD_ALLOC_INDEX}${NOMAD_META_start}";

    private static final String SOUND = "0";
    private static final String CRASHES = "never";
    private static final String LAST_REPLICA_HANGS = "000000";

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
            submit("east", "stable", ALL_REGIONS, SOUND);
            for (String region : REGIONS) {
                load.add(region, new ApiClient(setups.get(region).startTraefik()), "/", "stable");
            }
            awaitEverywhere(0);

            submit("east", "bad", TWO_REGIONS, CRASHES);
            awaitInWest("v1 shop.web[0] failed");
            load.await("east", "bad");
            federation.steppe("north", "job revert -detach shop 0").endedWith(0);
            awaitEverywhere(2);

            submit("west", "first", TWO_REGIONS, LAST_REPLICA_HANGS);
            awaitInWest("v3 shop.web[1] running");
            load.await("west", "first");
            load.await("east", "first");
            for (TraefikSetup setup : setups.values()) {
                setup.join("new", "");
            }
            submit("north", "second", ALL_REGIONS, SOUND);
            federation
                    .api("west")
                    .await(
                            ALLOCATIONS,
                            rows -> rows.findValuesAsText("JobVersion").contains("4"));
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

            Set<String> expected = new TreeSet<>(Set.of("east bad", "east first", "west first"));
            REGIONS.forEach(region -> expected.addAll(Set.of(region + " stable", region + " second")));
            Map<String, Integer> responses = load.finish();
            assertEquals(expected, responses.keySet(), responses + failedRequests());
        }
    }

    private void submit(String region, String body, String strategy, String startInWest) throws Exception {
        String config = TraefikSetup.backend(body, START_MS);
        String job = JOB.formatted(strategy, startInWest, config).replace('\'', '"');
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

    private void awaitInWest(String allocation) {
        ApiClient west = federation.api("west");
        Eventually.value(
                () -> west.read(ALLOCATIONS)
                        .valueStream()
                        .map(TraefikRegionsTest::abridged)
                        .toList(),
                rows -> rows.contains(allocation));
    }

    private static String abridged(JsonNode allocation) {
        return "v" + allocation.path("JobVersion") + " "
                + allocation.path("Name").asText() + " "
                + allocation.path("ClientStatus").asText();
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
