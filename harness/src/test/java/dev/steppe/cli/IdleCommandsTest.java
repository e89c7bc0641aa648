package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.CheckedAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that achieve nothing say so, and commands show the reasons that the API has. */
@Tag("system")
final class IdleCommandsTest {
    private static final String QUICK = "update { min_healthy_time = \"1ms\" }\n";
    private static final String BATCH = "type = \"batch\"\n";
    private static final String NOWHERE = "datacenters = [\"nowhere\"]\n";

    @TempDir
    private static Path directory;

    @AutoClose
    private static CheckedAgent agent;

    @BeforeAll
    static void start() throws Exception {
        agent = new CheckedAgent(new DevOptions(List.of("global"), false, 3, 0, directory.resolve("data")));
        agent.api().await("/v1/nodes", nodes -> nodes.size() == 3);
    }

    private static CommandRun steppe(String line, Object... more) {
        return CommandRun.of(line.split(" "), more, "--address=" + agent.address());
    }

    private static void prints(int exitCode, String expected, String line, Object... more) {
        CommandRun run = steppe(line, more).endedWith(exitCode);
        assertTrue((run.out() + run.err()).contains(expected), run.toString());
    }

    private static Path job(String id, String settings) throws IOException {
        return Files.writeString(directory.resolve(id + ".hcl"), """
                job "%s" {
                  %s
                  group "g" {
                    task "t" { driver = "docker" }
                  }
                }
                """.formatted(id, settings));
    }

    private static JsonNode allocationOf(String job) throws Exception {
        return agent.api()
                .await(
                        "/v1/job/" + job + "/allocations",
                        rows -> rows.at("/0/ClientStatus").asText().equals("running"))
                .path(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            var purge absent                 | 1  | does not exist
            quota delete absent              | 1  | there is no quota
            operator limit absent --delete   | 1  | there is no limit
            operator scheduler set-config    | 64 | nothing would change
            operator autopilot set-config    | 64 | nothing would change
            operator rebalance --cancel      | 0  | nothing to cancel
            """)
    void saysThatThereIsNothingToDo(String line, int exitCode, String message) {
        prints(exitCode, message, line);
    }

    @Test
    void findsTheVersionOfAChangeAfterALaterOne() throws Exception {
        RowLookup lookup = new RowLookup(AgentClient.of(agent.address(), "", ""));
        steppe("job run -detach", job("twice", BATCH + NOWHERE)).endedWith(0);
        long index = lookup.job("twice").state().indexes().jobModifyIndex();
        prints(0, "version 1: accepted", "job run -detach", job("twice", BATCH + NOWHERE + "priority = 60"));

        assertEquals(0, lookup.jobAfter("twice", index).state().version());
        steppe("job stop -purge twice").endedWith(0);
    }

    @Test
    void repeatedRequestsSucceedAndSaySo() throws Exception {
        Path file = job("web", QUICK);
        steppe("job run", file).endedWith(0);
        prints(0, "The job is unchanged", "job run", file);
        prints(0, "no allocation had to be replaced", "job eval -force-reschedule web");
        prints(0, "had the count 1 already", "job scale -detach web 1");

        String id = allocationOf("web").path("ID").asText();
        steppe("alloc stop " + id).endedWith(0);
        prints(0, "has ended already", "alloc stop " + id);
        prints(0, "its stop was requested", "job status web");
        steppe("job stop web").endedWith(0);
        prints(0, "was stopped already", "job stop web");

        steppe("job run", job("convert", BATCH + "parameterized {}")).endedWith(0);
        prints(0, " dispatched", "job dispatch -idempotency-token x convert");
        prints(0, "was dispatched already", "job dispatch -idempotency-token x convert");
    }

    @Test
    void refusesWhatADeploymentDoesNotWaitForAndShowsWhyItFailed() throws Exception {
        steppe("job run -detach", job("slow", "update {\nmin_healthy_time = \"4m\"\n}"))
                .endedWith(0);
        String id = allocationOf("slow").path("DeploymentID").asText();

        steppe("job promote -detach slow").isRefused(1, "has no canaries to promote");
        steppe("deployment unblock " + id).isRefused(1, "is running, not blocked");
        prints(0, "runs already", "deployment resume " + id);

        steppe("deployment fail " + id).endedWith(0);
        String reason = agent.api()
                .read("/v1/deployment/" + id)
                .path("StatusDescription")
                .asText();
        prints(0, "failed\n" + reason + "\n", "job status slow");
    }

    @Test
    void systemJobThatNoNodeSuitsIsUnplaced() throws Exception {
        prints(2, "unplaced", "job run", job("daemon", "type = \"system\"\n" + NOWHERE));
    }

    @Test
    void everyForcedLaunchThatSucceedsHasItsOwnChild() throws Exception {
        steppe("job run", job("report", BATCH + "periodic { crons = [\"0 0 1 1 *\"] }"))
                .endedWith(0);
        int launchCount = 0;
        for (int i = 0; i < 4; i++) {
            launchCount += steppe("job periodic force -detach report").exitCode() == 0 ? 1 : 0;
        }
        assertEquals(launchCount, agent.api().read("/v1/jobs?prefix=report/").size());
    }

    @Test
    void canceledJobNamesItsDependencyAndDoesNotStart() throws Exception {
        steppe("job run", job("render", BATCH + NOWHERE)).endedWith(2);
        steppe("job run", job("encode", BATCH + "meta { steppe_after_success = \"render\" }"))
                .endedWith(2);
        steppe("job stop render").endedWith(0);

        String reason = "It was canceled, because job render did not succeed.";
        agent.api()
                .await(
                        "/v1/job/encode",
                        job -> job.path("StatusDescription").asText().equals(reason));
        assertEquals(
                reason,
                agent.api().read("/v1/job/encode/condition").path("Reason").asText());
        prints(0, reason, "job status encode");
        assertTrue(steppe("job start encode").exitCode() > 0);
        prints(1, "outcome of job encode is canceled", "job eval encode");

        prints(0, "job encode runs again\njob render runs again", "job resume encode");
        prints(0, "nothing to resume", "job resume render");
        prints(0, "job encode held", "job hold encode");
        prints(0, "waiting: It waits for its release, the success of job render.", "job status encode");
        prints(0, "job encode released", "job release encode");
        prints(0, "was not held", "job release encode");
        steppe("job resume absent").isRefused(1, "there is no job");
    }

    @Test
    void filesInAnyOrderAreOnePipeline() throws Exception {
        Path second = job("mix", BATCH + "after { success = [\"record\"] }");
        prints(
                2,
                "not started: waits for the success of job record",
                "job run",
                second,
                job("record", BATCH + NOWHERE));

        String refused = BATCH + "node_pool = \"absent\"";
        prints(1, "job default/mix was not submitted", "job run", second, job("record", refused));

        steppe("job run -detach", second, job("record", BATCH)).endedWith(0);
        agent.api()
                .await("/v1/job/mix/progress", row -> row.path("AwaitedCount").asInt(-1) == 0);
        prints(
                0,
                "job mix, version 1: accepted",
                "job run -detach",
                second,
                job("record", BATCH + "meta { take = 2 }"));
    }

    @Test
    void saysWhatBlocksADrainUntilItIsCanceled() throws Exception {
        String node = agent.api().read("/v1/nodes").at("/1/ID").asText();
        String name = agent.api().read("/v1/node/" + node).path("Name").asText();
        String pinned = QUICK + "constraint {\nattribute = \"${node.unique.name}\"\nvalue = \"" + name + "\"\n}\n";
        steppe("job run", job("cache", pinned)).endedWith(0);
        assertFalse(steppe("job status").out().contains("The drain"));
        String obstacle = " waits for cache.g[0]: no node can take its successor: node ";

        steppe("node drain -enable -detach -deadline 1h " + node).endedWith(0);

        Eventually.holds(
                "the drain needs attention",
                () -> steppe("job status").out().contains("The drain of node " + name + obstacle));
        prints(0, "the drain" + obstacle, "node status " + node);
        steppe("job run -detach", job("cache", pinned + "meta { take = 2 }")).endedWith(0);
        Eventually.holds(
                "the update names the drain",
                () -> steppe("job status cache").out().contains("waiting for room on another node, as its own is"));
        assertFalse(steppe("job status cache").out().contains("waiting for the health"));

        steppe("node drain -disable " + node).endedWith(0);
        Eventually.holds("the drain is gone", () -> !steppe("job status").out().contains("The drain"));
        steppe("job stop -purge cache").endedWith(0);
    }

    @Test
    void followsADrainWithItsObstaclesUntilItIsCanceled() throws Exception {
        String node = agent.api().read("/v1/nodes").at("/2/ID").asText();
        String pinned = "constraint {\nattribute = \"${node.unique.id}\"\nvalue = \"" + node + "\"\n}";
        steppe("job run", job("lock", QUICK + pinned)).endedWith(0);

        StringWriter printed = new StringWriter();

        CompletableFuture<Integer> drain = CompletableFuture.supplyAsync(
                () -> CommandRun.execute(
                        printed, printed, "node", "drain", "-enable", node, "--address=" + agent.address()),
                task -> new Thread(task).start());

        Eventually.holds(
                "the obstacle is shown",
                () -> printed.toString().contains("the drain waits for lock.g[0]: no node can take its successor"));
        steppe("node drain -disable " + node).endedWith(0);
        drain.join();
        assertTrue(printed.toString().contains("canceled"), printed::toString);
        steppe("job stop -purge lock").endedWith(0);
    }

    @Test
    void outageComesFirstAndNoCommandClaimsToHaveEndedIt() throws Exception {
        String node = agent.api().read("/v1/nodes").at("/0/ID").asText();
        String name = agent.api().read("/v1/node/" + node).path("Name").asText();
        String pinned = "constraint {\nattribute = \"${node.unique.name}\"\nvalue = \"" + name + "\"\n}";
        steppe("node drain -monitor " + node).isRefused(1, "has no drain to wait for");
        Path file = job("db", QUICK + pinned);
        steppe("job run", file).endedWith(0);
        steppe("node drain -enable -force " + node).endedWith(0);

        Eventually.holds(
                "the outage is listed",
                () -> steppe("job status")
                        .out()
                        .matches("(?s).*NEEDS ATTENTION +CONDITION +REASON\\n(\\S+ +failed [^\\n]*\\n)*"
                                + "db +failed +Group g is down.*its node is drained.*"));
        prints(2, "version 0: unplaced", "job run", file);
        prints(1, "the goal is not reached", "operator rebalance room db --yes");
        steppe("job stop -purge db").endedWith(0);
        prints(0, "no longer draining", "node drain -disable " + node);
        prints(0, "had no drain, and is eligible", "node drain -disable " + node);
    }
}
