package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Services behind the real Traefik are rebalanced while requests arrive. Traefik repeats no request. */
@Tag("system")
@StartsProcesses
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TraefikMovesTest {
    private static final String JOB = """
            {'Job': {'ID': '%1$s', 'TaskGroups': [{'Name': 'web', 'Count': %2$d, 'ShutdownDelay': '5s',
              'Update': {'MinHealthyTime': '100ms'}, 'Migrate': {'MinHealthyTime': '100ms'},
              'RestartPolicy': {'Attempts': 0, 'Mode': 'fail'},
              'Networks': [{'DynamicPorts': [{'Label': 'http'}]}],
              'Services': [{'Name': '%1$s', 'Provider': 'nomad', 'PortLabel': 'http',
                'Tags': ['traefik.enable=true', 'traefik.http.routers.%1$s.rule=Path(`%3$s`)'],
                'Checks': [{'Type': 'http', 'Path': '/', 'Interval': '1s', 'Timeout': '10s'}]}],
              'Tasks': [{'Name': 'main', 'Driver': 'raw_exec', 'Resources': {'CPU': 20, 'MemoryMB': 256},
                'Config': %4$s}]}]}}
            """;
    /** A later node is so much larger that all allocations belong there. A backend fails unless it gets a number. */
    private static final String NODE = "memory_total_mb = %d\nmeta { start_ms = \"%s\" }";

    private static final String MOVES = "/v1/operator/rebalance";
    private static final String SHOP = "/";
    private static final String SOLO = "/solo";

    @TempDir
    private Path directory;

    @Test
    void noRequestFailsWhileServicesMoveToABrokenNodeAndThenToAGoodOne() throws Exception {
        try (TraefikSetup setup = new TraefikSetup(directory);
                RequestLoad load = new RequestLoad()) {
            ApiClient api = setup.api();
            setup.join("old", NODE.formatted(2_000, "0"));
            submit(api, "shop", 3, SHOP);
            submit(api, "solo", 1, SOLO);
            ApiClient balancer = new ApiClient(setup.startTraefik());
            for (String job : List.of("shop", "solo")) {
                api.await(
                        "/v1/job/" + job + "/deployment",
                        row -> row.path("Status").asText().equals("successful"));
            }
            for (String path : List.of(SHOP, SOLO)) {
                load.add(path, balancer, path, "old");
            }

            setup.join("broken", NODE.formatted(200_000, "never"));
            JsonNode failed = rebalance(setup, 2);
            assertTrue(Set.of("failed", "skipped").containsAll(failed.findValuesAsText("State")), failed.toString());
            assertEquals(3, api.read("/v1/service/shop").size());
            steppe(
                    setup,
                    "node eligibility -disable " + failed.at("/0/ToNodeID").asText());

            setup.join("new", NODE.formatted(200_000, "1000"));
            JsonNode done = rebalance(setup, 3);
            assertEquals(Collections.nCopies(4, "done"), done.findValuesAsText("State"), done.toString());
            api.await(
                    "/v1/node/" + done.at("/0/FromNodeID").asText() + "/allocations",
                    ApiClient.allRowsHave("ClientStatus", "complete"));

            Map<String, Integer> responses = load.finish();
            assertEquals(
                    Set.of(SHOP + " old", SHOP + " new", SOLO + " old", SOLO + " new"),
                    responses.keySet(),
                    responses + "\n" + setup.traefikLog() + api.read("/v1/allocations"));
        }
    }

    private static void submit(ApiClient api, String id, int count, String path) throws Exception {
        String config = TraefikSetup.backend("${node.unique.name}", "${meta.start_ms}");
        api.write("/v1/jobs", JOB.formatted(id, count, path, config).replace('\'', '"'));
    }

    /** Moves all four allocations to the newest of so many nodes, and returns the moves once they are over. */
    private static JsonNode rebalance(TraefikSetup setup, int nodeCount) throws Exception {
        setup.api()
                .await(
                        "/v1/nodes",
                        rows -> rows.size() == nodeCount
                                && ApiClient.allRowsHave("Status", "ready").test(rows));
        steppe(setup, "operator rebalance even memory --yes");
        JsonNode moves = setup.api()
                .await(
                        MOVES,
                        rows -> Collections.disjoint(rows.findValuesAsText("State"), Set.of("waiting", "moving")));
        assertEquals(4, moves.size(), moves.toString());
        return moves;
    }

    private static void steppe(TraefikSetup setup, String line) {
        CommandRun.of(List.of((line + " --address=" + setup.address()).split(" ")))
                .endedWith(0);
    }
}
