package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.CheckedAgent;
import dev.steppe.agent.dev.DevOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Named amounts, limits, dependencies and rebalancing, as operators reach them. */
@Tag("system")
final class WorkCommandsTest {
    private static final String REBALANCE = "/v1/operator/rebalance";

    @TempDir
    private static Path directory;

    @AutoClose
    private static CheckedAgent agent;

    @BeforeAll
    static void start() throws Exception {
        agent = new CheckedAgent(
                new DevOptions(List.of("global"), false, 2, 0, directory),
                node -> node.withAmount("mbit", 1_000).withAmount("iops", 10));
        agent.api().await("/v1/nodes", nodes -> nodes.size() == 2);
    }

    private static CommandRun steppe(String line) {
        return CommandRun.of(List.of((line + " --address=" + agent.address()).split(" ")));
    }

    private static void prints(String line, String expected) {
        String out = steppe(line).endedWith(0).out().replaceAll(" +", " ");
        assertTrue(out.contains(expected), out);
    }

    private static void submit(String fields, int count, String meta) throws Exception {
        agent.api().write("/v1/jobs", """
        {'Job': {%s, 'TaskGroups': [{'Name': 'g', 'Count': %d, 'Tasks': [
          {'Name': 't', 'Driver': 'docker', 'Config': {'image': 'a'}, 'Meta': {%s}}]}]}}
        """.formatted(fields, count, meta).replace('\'', '"'));
    }

    @Test
    void theQueueNamesLimitsDependenciesAndAmounts() throws Exception {
        prints("operator limit seats 0", "seats 0 0");
        submit("'ID': 'render', 'Type': 'batch'", 1, "'steppe_limit_seats': '1'");
        submit("'ID': 'encode', 'Type': 'batch', 'Meta': {'steppe_after_success': 'render'}", 1, "");
        submit("'ID': 'stream', 'Type': 'batch'", 1, "'steppe_amount_mbit': '1001'");
        agent.api()
                .await(
                        "/v1/queue",
                        queue -> queue.findValuesAsText("JobID").containsAll(List.of("render", "encode", "stream")));

        prints("job queue", "limit seats");
        prints("job queue", "the success of job render");
        prints("job queue", "1001 mbit");
        prints("job queue", "awaits job the success of job render");
        prints("job status render", "no expected start: it needs more than the whole of limit seats");
    }

    @Test
    void theSummaryOfAWaitingGangCountsTheMembersThatWouldFitToo() throws Exception {
        submit("'ID': 'gang', 'Type': 'batch', 'AllAtOnce': true", 5, "'steppe_amount_mbit': '500'");

        JsonNode summary = agent.api()
                .await(
                        "/v1/job/gang/summary",
                        found -> found.at("/Summary/g/Queued").asInt() > 0);

        assertEquals(5, summary.at("/Summary/g/Queued").asInt());
        agent.api().done("DELETE", "/v1/job/gang", "");
    }

    @Test
    void deletesOnlyALimitThatNobodyHolds() throws Exception {
        prints("operator limit keys 2", "keys 0 2");
        submit("'ID': 'holder'", 3, "'steppe_limit_keys': '1'");
        agent.api()
                .await(
                        "/v1/operator/limits",
                        limits -> limits.findValuesAsText("Held").contains("2"));
        steppe("operator limit keys --delete").isRefused(1, "allocations hold 2 of the limit");

        agent.api().done("DELETE", "/v1/job/holder", "");
        agent.api().await("/v1/operator/limits", ApiClient.allRowsHave("Held", "0"));
        assertFalse(steppe("operator limit keys --delete").endedWith(0).out().contains("keys"));
    }

    @Test
    void declaresAndDeletesAnAmount() throws Exception {
        prints("operator amount vram", "vram 0");
        steppe("operator amount memory").isRefused(1, "memory is built in");
        assertFalse(steppe("operator amount vram --delete").endedWith(0).out().contains("vram"));
        steppe("operator amount vram --delete").isRefused(1, "there is no amount");
    }

    @Test
    void aQuotaLimitsAnAmount() throws Exception {
        Path file = Files.writeString(directory.resolve("quota.hcl"), """
        name = "team"
        limit {
          region = "global"
          region_limit {
            amount "iops" { count = 5 }
          }
        }
        """);
        CommandRun.of("quota", "apply", "--address=" + agent.address(), file).endedWith(0);
        steppe("namespace apply -quota team team").endedWith(0);
        submit("'ID': 'db', 'Namespace': 'team'", 3, "'steppe_amount_iops': '2'");
        agent.api()
                .await(
                        "/v1/job/db/evaluations?namespace=team",
                        rows -> rows.findValuesAsText("QuotaLimitReached").contains("team"));

        prints("quota status team", "amount iops 4 5");
    }

    @Test
    void movesOnlyWhatItHasShown() throws Exception {
        String node = agent.api().read("/v1/nodes").at("/0/ID").asText();
        steppe("node eligibility -disable " + node).endedWith(0);
        submit(
                "'ID': 'web', 'Update': {'MaxParallel': 2, 'MinHealthyTime': 1000000}",
                2,
                "'steppe_amount_mbit': '400'");
        agent.api()
                .await(
                        "/v1/job/web/deployment",
                        row -> row.path("Status").asText().equals("successful"));
        steppe("node eligibility -enable " + node).endedWith(0);

        JsonNode shown = steppe("operator rebalance even mbit --json").document();
        assertEquals(List.of(node), shown.findValuesAsText("ToNodeID"));
        prints("operator rebalance even mbit --threshold 9", "a move would gain too little");
        prints("operator rebalance custom --weight overload:mbit:50=1", "above 50 % of their mbit: 1 before, 0 after");
        steppe("operator rebalance even mbit --apply 0").isRefused(1, "nothing was moved");
        prints("operator rebalance --cancel", "there are no moves");

        prints("operator rebalance even mbit --apply " + shown.path("id").asText(), "the moves have begun");
        agent.api().await(REBALANCE, ApiClient.allRowsHave("State", "done"));
        prints("operator rebalance", "1 done");
        prints("job status web", "it is moved to another node");
        prints("operator rebalance even mbit --yes", "there is nothing to move");
        assertTrue(agent.api()
                .send("PUT", REBALANCE, shown.path("plan").toString())
                .text()
                .contains("plan again"));

        agent.api().write("/v1/jobs", """
        {'Job': {'ID': 'lock', 'Update': {'MinHealthyTime': 1000000}, 'TaskGroups': [{'Name': 'g',
          'Meta': {'steppe_move_stops_first': 'true'},
          'Tasks': [{'Name': 't', 'Driver': 'docker', 'Config': {'image': 'a'}}]}]}}
        """.replace('\'', '"'));
        agent.api()
                .await(
                        "/v1/job/lock/deployment",
                        row -> row.path("Status").asText().equals("successful"));
        String from =
                agent.api().read("/v1/job/lock/allocations").at("/0/NodeID").asText();
        String to = agent.api().read("/v1/nodes").findValuesAsText("ID").stream()
                .filter(id -> !id.equals(from))
                .findFirst()
                .orElseThrow();
        String moves = "[{'JobID': 'lock', 'TaskGroup': 'g', 'Index': 0, 'FromNodeID': '%s', 'ToNodeID': '%s'}]"
                .formatted(from, to);
        agent.api().write(REBALANCE, "{'Moves': %s}".formatted(moves).replace('\'', '"'));
        agent.api().await(REBALANCE, ApiClient.allRowsHave("State", "skipped"));
        agent.api()
                .write(
                        REBALANCE,
                        "{'Moves': %s, 'Outages': %s, 'RoomFor': {'JobID': 'db'}}"
                                .formatted(moves, moves)
                                .replace('\'', '"'));
        agent.api().await(REBALANCE, ApiClient.allRowsHave("State", "done"));
        prints("operator rebalance --cancel", "1 done");
        replacesAStalledPlan(from, to);
    }

    /** The job lacks a replica, since two nodes cannot hold three that must be apart. */
    private static void replacesAStalledPlan(String oneNodeId, String otherNodeId) throws Exception {
        submit("'ID': 'odd', 'Constraints': [{'Operand': 'distinct_hosts'}]", 3, "");
        agent.api().await("/v1/job/odd/allocations", rows -> rows.size() == 2);
        JsonNode row = agent.api().read("/v1/job/odd/allocations").get(0);
        String from = row.path("NodeID").asText();
        String index = row.path("Name").asText().substring("odd.g[".length(), "odd.g[0".length());
        String plan =
                "{'Moves': [{'JobID': 'odd', 'TaskGroup': 'g', 'Index': %s, 'FromNodeID': '%s', 'ToNodeID': '%s'}]}"
                        .formatted(index, from, from.equals(oneNodeId) ? otherNodeId : oneNodeId)
                        .replace('\'', '"');
        agent.api().write(REBALANCE, plan);
        agent.api().await(REBALANCE, ApiClient.allRowsHave("State", "waiting"));

        agent.api().write(REBALANCE, plan);

        prints("operator rebalance --cancel", "1 skipped");
        steppe("job stop odd --detach").endedWith(0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        limit seats -1                  | 1  | Amount must be a whole number from 0
        limit seats 9999999999999       | 1  | Amount must be a whole number from 0
        limit a.b 1                     | 1  | letters, digits
        limit seats                     | 64 | either AMOUNT or --delete
        rebalance tidy                  | 1  | even, compact, repair or room
        rebalance even watts            | 1  | watts
        rebalance compact cpu           | 1  | only the goal even
        rebalance room nothing          | 1  | needs a job that waits
        rebalance room                  | 1  | name the job
        rebalance even --max-moves=-1   | 1  | MaxMoves must be
        rebalance even cpu,watts        | 1  | watts
        rebalance even --weight tidy=1  | 1  | there is no term
        rebalance even --weight move=-1 | 1  | the weight of a move is -1
        rebalance even --weight outage=2 | 1 | only if outages are allowed
        rebalance even --weight overload:cpu:150=1 | 1 | from 0 to 100
        rebalance even --weight overload:count:50=1 | 1 | no capacity of count
        rebalance even --node-pool none | 1  | no node is in the pool
        rebalance even --effort 0       | 1  | Effort must be
        rebalance compact --price x     | 1  | no node has the attribute
        rebalance --allow-outages       | 64 | need a GOAL
        rebalance --yes                 | 64 | need a GOAL
        """)
    void refusesBadInput(String line, int exitCode, String message) {
        steppe("operator " + line).isRefused(exitCode, message);
    }
}
