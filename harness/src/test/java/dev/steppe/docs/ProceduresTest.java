package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.endtoend.TaskProcesses;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The procedures of the operators' pages, on the region with which the page about agents begins. Each result must
 * outlast a restart of every agent.
 */
@Tag("extended")
@Timeout(value = 1_200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ProceduresTest {
    private static final Path PAGES = Path.of("../engine/docs/operate");

    private static final String FUNCTIONS = """
            halt() { for name; do kill $(cat $name.pid); wait $(cat $name.pid); done; }
            client() { start client-$1 --config client.hcl --set bind_addr=127.0.1.1$1; ready client-$1; }
            restart_all() {
              for id; do halt server-$id; server $id; ready server-$id; done
              for id in 1 2; do halt client-$id; client $id; done
            }
            """;

    @TempDir
    private Path directory;

    @AutoClose
    private PageShell shell;

    private ApiClient api;

    @BeforeEach
    void startRegion() throws Exception {
        shell = new PageShell(directory);
        List<String> blocks = PageShell.blocks(PAGES.resolve("agent.md"));
        shell.run("steppe tls create --dir tls --servers 1 --host 127.0.1.1");
        shell.run(
                blocks.get(0).replace("enabled = true", "enabled = true\nvariables_key_file = \"tls/variables.key\""));
        shell.run(blocks.get(1) + FUNCTIONS + "steppe var put kept password=first");
        api = new ApiClient("http://" + shell.address("127.0.1.2") + ":4646");
    }

    @Test
    void aDrainAQuotaAndARebalancing() throws Exception {
        String node = api.read("/v1/nodes").at("/0/ID").asText();
        Files.writeString(directory.resolve("team.hcl"), block("quotas.md", "hcl"));
        shell.run("steppe quota apply team.hcl; steppe namespace apply -quota team shop");
        shell.run("steppe node drain -enable -deadline 10m " + node);
        Set<ProcessHandle> tasks = awaitTasks();

        shell.run("restart_all 1 2 3");

        assertEquals(
                "ineligible",
                api.read("/v1/node/" + node).at("/SchedulingEligibility").asText());
        assertEquals("team", api.read("/v1/namespace/shop").at("/Quota").asText());
        assertEquals(
                2_500,
                api.read("/v1/quota/team").at("/Limits/0/RegionLimit/CPU").asInt());
        assertEquals(tasks, awaitTasks());

        shell.run("steppe node eligibility -enable %s; steppe operator rebalance even --yes".formatted(node));
        shell.run("restart_all 1 2 3"); // The moves go on meanwhile.

        Eventually.equal(
                List.of(2, 2),
                () -> Stream.of("data/client-1", "data/client-2")
                        .map(client ->
                                TaskProcesses.in(directory.resolve(client)).size())
                        .toList());
    }

    @Test
    void aSnapshotAndTheBackupOfOneServerAreRestored() throws Exception {
        Set<ProcessHandle> tasks = awaitTasks();
        shell.run("""
                steppe operator snapshot save global.snap
                steppe log backup data/server-3/server --to backup
                steppe var put -force kept password=second
                steppe operator snapshot restore global.snap
                halt server-3; rm -r data/server-3/server; mv backup data/server-3/server; server 3; ready server-3
                """);
        awaitHealthyServers(3);

        shell.run("restart_all 1 2 3"); // Without the vote of the restored server, the first restart would not end.

        assertWhole(tasks);
    }

    @Test
    void aServerIsReplacedAndALostRegionIsRestored() throws Exception {
        Set<ProcessHandle> tasks = awaitTasks();
        shell.run("""
                kill -9 $(cat server-3.pid)
                until steppe operator raft remove-peer -peer-address 127.0.1.3:4647; do sleep 1; done
                sed -i 's/"3" = "127.0.1.3"/"4" = "127.0.1.4"/; s/enabled = true/&\\njoins = true/' server.hcl
                server 4
                steppe operator raft add-peer -member 4 -peer-address 127.0.1.4:4647
                ready server-4
                """);
        awaitHealthyServers(3);
        shell.run("restart_all 1 2 4");
        assertWhole(tasks);

        shell.run("""
                steppe log backup data/server-4/server --to backup
                halt server-1 server-2 server-4; rm -r data/server-*
                steppe server restore backup --config server.hcl --variables-key tls/variables.key \\
                  --set server.id=2 --set bind_addr=127.0.1.2 --set data_dir=data/server-2
                server 2; ready server-2
                restart_all 2
                """);

        awaitHealthyServers(1);
        assertWhole(tasks);
    }

    @Test
    void aRegionJoinsAndLeaves() throws Exception {
        shell.run("""
                echo 'server { enabled = true }' > west.hcl
                west() { start west --config west.hcl --set region=west --set bind_addr=127.0.2.1; ready west; }
                west
                steppe server join 127.0.2.1
                halt west; west; restart_all 1 2 3
                """);
        api.await("/v1/jobs?region=west");

        shell.run("steppe server force-leave west; halt west; west; restart_all 1 2 3");

        assertFalse(api.get("/v1/regions").text().contains("west"));
        assertEquals("No path to region", api.get("/v1/jobs?region=west").text());
    }

    private static String block(String page, String language) throws IOException {
        return Files.readString(PAGES.resolve(page))
                .split("```" + language + "\n", -1)[1]
                .split("```", -1)[0];
    }

    private Set<ProcessHandle> awaitTasks() {
        return Set.copyOf(Eventually.value(() -> TaskProcesses.in(directory), tasks -> tasks.size() == 4));
    }

    private void awaitHealthyServers(int count) throws Exception {
        api.await(
                "/v1/operator/autopilot/health",
                health -> health.at("/Healthy").asBoolean()
                        && health.findValuesAsText("Voter").equals(Collections.nCopies(count, "true")));
    }

    /** The variable is that of the beginning, no task has restarted, and the clients still take work. */
    private void assertWhole(Set<ProcessHandle> tasks) throws Exception {
        assertEquals("first", api.await("/v1/var/kept").at("/Items/password").asText());
        assertEquals(tasks, awaitTasks());
        shell.run("steppe job scale web 5; steppe job scale web 4");
        JsonNode health = api.read("/v1/agent/health");
        assertTrue(health.path("problems").isEmpty(), health.toString());
    }
}
