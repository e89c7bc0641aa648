package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.base.OperatingFault;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Agents of several regions that know nothing of each other when they are configured. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class JoiningRegionsTest {
    private static final int EAST = 0;
    private static final int WEST = 1;
    private static final int NORTH = 2;
    private static final int NEW_WEST = 3;

    @TempDir
    private Path directory;

    @AutoClose
    private LocalAgents agents;

    /** Each agent has three ports: those of the log, of requests and of the API. */
    private int firstPort;

    @BeforeEach
    void reservePorts() throws OperatingFault {
        agents = new LocalAgents(directory);
        firstPort = LocalAgents.firstOf(12);
    }

    private String address(int agent, int offset) {
        return "127.0.0.1:" + (firstPort + 3 * agent + offset);
    }

    private AgentProcess start(int agent, String region, String server) throws OperatingFault, IOException {
        return agents.start(
                "agent-" + agent,
                firstPort + 3 * agent + 2,
                "region = \"%s\"\nserver {\nenabled = true\n%s\n}\n".formatted(region, server));
    }

    private String alone(int agent) {
        return "members = { \"1\" = \"%s\" }\n".formatted(address(agent, 0));
    }

    private static void awaitMembers(ApiClient api, String... expected) {
        Eventually.equal(
                List.of(expected),
                () -> api.read("/v1/agent/members")
                        .path("Members")
                        .valueStream()
                        .map(row -> row.path("Name").asText() + " "
                                + row.path("Status").asText())
                        .toList());
    }

    private static void awaitRegions(ApiClient api, String... expected) {
        Eventually.equal(
                List.of(expected),
                () -> api.read("/v1/regions")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList());
    }

    private JsonNode join(ApiClient api, int agent, int offset) throws IOException, InterruptedException {
        return api.done("PUT", "/v1/agent/join?address=" + address(agent, offset), "");
    }

    @Test
    void aServerGivesUpAJoinAndRunsOnWhileAClientFails() throws Exception {
        String retries = "server_join {\nretry_join = [\"%s\"]\nretry_interval = \"10ms\"\nretry_max = 2\n}\n";
        List<String> messages = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("dev.steppe");
        logger.setFilter(line -> messages.add(line.getMessage()));
        try {
            ApiClient east = LocalAgents.ready(start(EAST, "east", alone(EAST) + retries.formatted(address(WEST, 1))));
            Eventually.value(messages::toString, all -> all.contains("the join is given up after 3 attempts"));
            awaitRegions(east, "east");
        } finally {
            logger.setFilter(null);
        }

        AgentProcess client =
                agents.start("client", "client {\nenabled = true\n" + retries.formatted(address(WEST, 0)) + "}\n");
        Eventually.passes(() -> assertThrows(OperatingFault.class, client::checkJoin));
        assertEquals(List.of(), agents.halts());
    }

    /** A federation is a loose join: each region keeps its own Raft group, and any region reaches all the others. */
    @Test
    void regionsJoinFollowEachOthersServersAndLeave() throws Exception {
        String retryJoin =
                "server_join { retry_join = [\"%s\", \"%s\"] }".formatted(address(NORTH, 1), address(WEST, 1));
        AgentProcess northAgent = start(NORTH, "north", alone(NORTH) + retryJoin);
        ApiClient east = LocalAgents.ready(start(EAST, "east", alone(EAST)));
        AgentProcess westAgent = start(WEST, "west", alone(WEST));
        ApiClient west = LocalAgents.ready(westAgent);
        awaitRegions(west, "north", "west");
        String ofWest = "region = \"west\"\nclient {\nenabled = true\nservers = [\"%s\"]\n}\n";
        ApiClient client = LocalAgents.ready(agents.start("client", ofWest.formatted(address(WEST, 0))));
        awaitRegions(east, "east");

        String error = join(east, WEST, 0).path("error").asText();
        assertTrue(error.contains("the port after that of a server's log"), error);
        assertEquals(400, east.send("PUT", "/v1/agent/join", "").status());
        assertEquals("{\"num_joined\":1,\"error\":\"\"}", join(east, WEST, 1).toString());
        awaitMembers(east, "server-1.east alive", "server-1.north alive", "server-1.west alive");
        Eventually.equal(
                "[\"" + address(NORTH, 0) + "\"]",
                () -> east.read("/v1/status/peers?region=north").toString());
        assertEquals(
                "[\"" + address(EAST, 0) + "\"]", east.read("/v1/status/peers").toString());

        String both = "id = 2\njoins = true\nmembers = { \"1\" = \"%s\", \"2\" = \"%s\" }";
        start(NEW_WEST, "west", both.formatted(address(WEST, 0), address(NEW_WEST, 0)));
        Eventually.equal(
                200,
                () -> west.send("PUT", "/v1/operator/raft/peer?member=2&address=" + address(NEW_WEST, 0), "")
                        .status());
        assertEquals(
                400,
                west.send("PUT", "/v1/agent/force-leave?node=server-1.west", "").status());
        Eventually.value(
                () -> west.send("DELETE", "/v1/operator/raft/peer?address=" + address(WEST, 0), ""),
                reply -> reply.status() == 200);
        agents.end(westAgent);
        awaitMembers(east, "server-1.east alive", "server-1.north alive", "server-2.west alive");
        Eventually.equal(
                address(NEW_WEST, 0),
                () -> east.read("/v1/status/leader?region=west").asText());
        // The only server that the client was configured with is gone.
        Eventually.equal(
                address(NEW_WEST, 0), () -> client.read("/v1/status/leader").asText());

        assertEquals(
                404,
                east.send("PUT", "/v1/agent/force-leave?node=server-7.north", "")
                        .status());
        east.done("PUT", "/v1/agent/force-leave?node=server-1.north", "");
        awaitRegions(east, "east", "west");
        awaitRegions(new ApiClient("http://" + address(NEW_WEST, 2)), "east", "west");
        awaitRegions(LocalAgents.ready(northAgent), "north");

        assertEquals(1, join(east, NORTH, 1).path("num_joined").asInt());
        awaitMembers(
                LocalAgents.ready(northAgent), "server-1.east alive", "server-1.north alive", "server-2.west alive");
        assertEquals(List.of(), agents.halts());
    }
}
