package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.server.OwnBuild;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A region of three servers loses one after the other, seen from inside and from another region. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
@Tag("extended")
final class ServerMembersTest {
    @TempDir
    private Path directory;

    @Test
    void deadServersAreFailedAndLivingOnesAliveWhoeverIsAsked() throws Exception {
        int first = LocalAgents.firstOf(8);
        List<Integer> http = PortReservations.reservePairs(3);
        String members = "members = { \"1\" = \"127.0.0.1:%d\", \"2\" = \"127.0.0.1:%d\", \"3\" = \"127.0.0.1:%d\" }"
                .formatted(first, first + 2, first + 4);
        try (LocalAgents agents = new LocalAgents(directory)) {
            List<AgentProcess> servers = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                servers.add(agents.start("west-" + id, http.get(id - 1), """
                        region = "west"
                        datacenter = "rack-%d"
                        server {
                          enabled = true
                          id = %d
                          %s
                          %s
                        }
                        """.formatted(
                                id, id, members, id == 2 ? "max_level = 2" : "")));
            }
            ApiClient east = LocalAgents.ready(agents.start("east", """
                    region = "east"
                    server {
                      enabled = true
                      members = { "1" = "127.0.0.1:%d" }
                    }
                    other_region "west" {
                      %s
                      http = "127.0.0.1:%d"
                    }
                    """.formatted(first + 6, members, http.get(0))));
            List<ApiClient> west = servers.stream().map(LocalAgents::ready).toList();
            Eventually.equal(List.of("rack-1", "rack-2", "rack-3"), () -> ofWest(east, "/Tags/dc"));
            String newest = Integer.toString(ApplyRule.NEWEST_LEVEL);
            Eventually.equal(List.of(newest, "2", newest), () -> ofWest(east, "/Tags/level"));
            Eventually.equal(List.of("2", "2", "2"), () -> ofWest(east, "/Tags/region_level"));
            Eventually.equal(Collections.nCopies(3, OwnBuild.name()), () -> ofWest(east, "/Tags/steppe_build"));

            agents.end(servers.get(2));
            for (ApiClient api : List.of(west.get(0), west.get(1), east)) {
                Eventually.equal(List.of("alive", "alive", "failed"), () -> ofWest(api, "/Status"));
            }
            Eventually.equal(200, () -> west.get(1).get("/v1/agent/health").status());
            assertFalse(west.get(1).get("/v1/agent/health").text().contains("client"));
            assertEquals(500, west.get(1).get("/v1/agent/health?type=client").status());

            agents.end(servers.get(0)); // Now there is no leader, and east's address of west is dead.
            for (ApiClient api : List.of(west.get(1), east)) {
                Eventually.equal(List.of("failed", "alive", "failed"), () -> ofWest(api, "/Status"));
            }
            Eventually.equal(500, () -> west.get(1).get("/v1/agent/health").status());
        }
    }

    private static List<String> ofWest(ApiClient api, String pointer) throws Exception {
        JsonNode members = api.read("/v1/agent/members").path("Members");
        return members.valueStream()
                .filter(member -> member.at("/Tags/region").asText().equals("west"))
                .map(member -> member.at(pointer).asText())
                .toList();
    }
}
