package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.endtoend.OperatorClient;
import dev.steppe.endtoend.TaskProcesses;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the page about topologies, and examines the regions after each block. */
@Timeout(value = 1_200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class TopologiesPageTest {
    private static final Path PAGE = Path.of("../engine/docs/operate/topologies.md");

    @TempDir
    private Path directory;

    @AutoClose
    private PageShell shell;

    /**
     * An operator begins with central servers, adds a proxy, then an isolated region, and federates both regions, by
     * configuration alone. Each task remains one process, until the last step moves the job out of its first region.
     */
    @Test
    @Tag("extended")
    void aJobKeepsItsProcessFromEachTopologyToTheNext() throws Exception {
        shell = new PageShell(directory);
        Iterator<String> blocks = PageShell.blocks(PAGE).iterator();
        shell.run(blocks.next()); // Functions.

        shell.run(blocks.next()); // Central servers.
        String secret = shell.run("echo $NOMAD_TOKEN").strip();
        OperatorClient centre = agent("127.0.1.1", secret);
        List<ProcessHandle> inEast = tasks("east");
        assertEquals(1, inEast.size());

        shell.run(blocks.next()); // A proxy.
        OperatorClient farm = agent("127.0.2.11", secret);
        Eventually.equal(
                List.of("true", "false"),
                () -> read(farm, "/v1/operator/raft/configuration").findValuesAsText("Voter"));
        assertRuns(inEast, agent("127.0.2.1", secret), "east");

        shell.run(blocks.next()); // An isolated region.
        List<ProcessHandle> inWest = tasks("west");
        assertEquals(1, inWest.size());
        assertEquals(403, agent("127.0.3.1", secret).get("/v1/jobs").statusCode());
        assertEquals("No path to region", centre.get("/v1/jobs?region=west").body());
        assertRuns(inEast, centre, "east");

        shell.run(blocks.next()); // Federated regions.
        assertRuns(inWest, farm, "west");
        assertRuns(inEast, agent("127.0.3.1", secret), "east");

        shell.run(blocks.next()); // One job in both.
        assertEquals(
                List.of("east", "west"),
                read(centre, "/v1/job/web?region=west")
                        .at("/Multiregion/Regions")
                        .findValuesAsText("Name"));
        assertRuns(inEast, centre, "east");
        assertRuns(inWest, centre, "west");

        shell.run(blocks.next()); // The job leaves east.
        Eventually.equal(List.of(), () -> tasks("east"));
        assertRuns(inWest, centre, "west");

        shell.run("""
                agent east-server-1 127.0.1.1; agent east-server-2 127.0.2.1; agent east-client-1 127.0.2.11
                agent west-server-1 127.0.3.1; agent west-client-1 127.0.3.11
                """);
        assertRuns(inWest, farm, "west");
        assertEquals(List.of(), tasks("east"));
        assertFalse(blocks.hasNext(), "the page has a block that this test does not follow");
    }

    /** A caller with a token and no certificate. */
    private OperatorClient agent(String host, String secret) throws Exception {
        return new OperatorClient("https://" + shell.address(host) + ":4646", directory.resolve("tls"), "")
                .withToken(secret);
    }

    private List<ProcessHandle> tasks(String region) {
        return TaskProcesses.in(directory.resolve("data").resolve(region + "-client-1"));
    }

    /** The region has only ever had one allocation, whose client responds and runs the same process. */
    private void assertRuns(List<ProcessHandle> task, OperatorClient entrance, String region) {
        Eventually.passes(() -> {
            JsonNode allocations = read(entrance, "/v1/job/web/allocations?region=" + region);
            assertEquals(List.of("running"), allocations.findValuesAsText("ClientStatus"));
            read(entrance, "/v1/client/fs/ls/" + allocations.at("/0/ID").asText() + "?path=/&region=" + region);
        });
        assertEquals(task, tasks(region));
    }

    private static JsonNode read(OperatorClient caller, String path) throws Exception {
        HttpResponse<String> response = caller.get(path);
        assertEquals(200, response.statusCode(), path + ": " + response.body());
        return new ObjectMapper().readTree(response.body());
    }
}
