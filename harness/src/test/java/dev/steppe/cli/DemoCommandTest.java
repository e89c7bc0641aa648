package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.console.Console;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the demo at high speed. */
@StartsProcesses
final class DemoCommandTest {
    private static final List<String> ORDER = List.of("tokyo", "bangalore", "amsterdam", "sao-paulo");
    private static final List<Integer> WEB = List.of(10, 6, 5, 3);
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private static JsonNode rollout(CommandRun run) throws Exception {
        return run.document().get("rollouts").get(1);
    }

    /** The regions of version 1, by name. */
    private static TreeMap<String, JsonNode> regions(CommandRun run) throws Exception {
        TreeMap<String, JsonNode> regions = new TreeMap<>();
        rollout(run)
                .get("regions")
                .forEach(region -> regions.put(region.get("name").asText(), region));
        return regions;
    }

    private static CommandRun demo(String... more) {
        return CommandRun.of("demo", "--json", "--speed", "100", "--seed", "7", more)
                .endedWith(0);
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(item -> texts.add(item.asText()));
        return texts;
    }

    private static List<String> names(JsonNode object) {
        List<String> names = new ArrayList<>();
        object.fieldNames().forEachRemaining(names::add);
        return names;
    }

    @Test
    void rollsOutInOrderWithDocumentedJson() throws Exception {
        CommandRun run = demo();
        JsonNode document = run.document();
        assertEquals(
                List.of("schema", "seed", "durability", "servers", "speed", "rollouts", "timing"), names(document));
        assertEquals("steppe/demo/v1", document.get("schema").asText());
        assertEquals(7, document.get("seed").asLong());
        assertEquals(3, document.get("servers").asInt());
        assertEquals(2, document.get("rollouts").size());
        JsonNode rollout = rollout(run);
        assertEquals(
                List.of("version", "outcome", "submitMs", "roundTrips", "maxRunningSeen", "startOrder", "regions"),
                names(rollout));
        assertEquals("successful", rollout.get("outcome").asText());
        assertEquals(ORDER, texts(rollout.get("startOrder")));
        assertEquals(1, rollout.get("maxRunningSeen").asInt());
        assertTrue(rollout.get("roundTrips").asInt() <= 2, "round trips " + rollout.get("roundTrips"));
        for (int i = 0; i < ORDER.size(); i++) {
            JsonNode region = rollout.get("regions").get(i);
            assertEquals(ORDER.get(i), region.get("name").asText());
            assertEquals("successful", region.get("status").asText());
            assertEquals(1, region.get("jobVersion").asInt());
            assertEquals(1, region.get("specVersion").asInt());
            assertTrue(region.get("revertStatus").isNull());
            assertEquals(
                    WEB.get(i), region.get("groups").get("web").get("healthy").asInt());
            assertEquals(1, region.get("groups").get("lb").get("healthy").asInt());
            assertEquals(WEB.get(i) + 1, region.get("desired").asInt());
            assertEquals(WEB.get(i) + 1, region.get("placed").asInt());
            assertEquals(0, region.get("unhealthy").asInt());
            assertFalse(region.get("runningAtMs").isNull());
            assertFalse(region.get("endedAtMs").isNull());
        }
        assertEquals(4, document.get("timing").size());
    }

    private static void assertRegion(CommandRun run, String region, String status, int specVersion) throws Exception {
        JsonNode seen = regions(run).get(region);
        assertEquals(status, seen.get("status").asText(), region);
        assertEquals(specVersion, seen.get("specVersion").asInt(), region);
    }

    @Test
    void failAllRollsBackEveryStartedRegion() throws Exception {
        CommandRun run = demo("--fail", "bangalore", "--on-failure", "fail_all", "--servers", "1");
        for (String region : ORDER) {
            assertRegion(run, region, "failed", 0);
        }
        assertEquals("failed", rollout(run).get("outcome").asText());
        assertEquals("successful", regions(run).get("tokyo").get("revertStatus").asText());
        assertTrue(regions(run).get("amsterdam").get("runningAtMs").isNull());
        assertEquals(0, regions(run).get("amsterdam").get("jobVersion").asInt());
    }

    @Test
    @Tag("extended")
    void failLocalLetsOtherRegionsContinue() throws Exception {
        CommandRun run = demo("--fail", "bangalore", "--on-failure", "fail_local", "--servers", "1");
        assertRegion(run, "bangalore", "failed", 0);
        assertRegion(run, "tokyo", "blocked", 1);
        assertRegion(run, "amsterdam", "blocked", 1);
        assertRegion(run, "sao-paulo", "blocked", 1);
        assertEquals("held", rollout(run).get("outcome").asText());
        assertEquals(
                "successful", regions(run).get("bangalore").get("revertStatus").asText());
    }

    /**
     * Whether two regions do overlap depends on the machine. {@code two-at-once.txt} makes them overlap by muting their
     * clients, and {@code DemoJobTest} checks the exact limit.
     */
    @Test
    @Tag("extended")
    void atMostTwoRunAtOnceAlthoughTheJobAllowsAll(@TempDir Path directory) throws Exception {
        JsonNode job = MAPPER.readTree(Path.of("examples", "multiregion.json").toFile());
        ((ObjectNode) job.findValue("Strategy")).put("MaxParallel", ORDER.size());
        Path file = Files.writeString(directory.resolve("job.json"), job.toString());
        CommandRun run = demo("--job", file.toString(), "--max-parallel", "2", "--servers", "1");
        assertEquals("successful", rollout(run).get("outcome").asText());
        int maxRunning = rollout(run).get("maxRunningSeen").asInt();
        assertTrue(maxRunning == 1 || maxRunning == 2, "regions at once: " + maxRunning);
    }

    @Test
    void jobOfOneRegionRunsInTheFirst() throws Exception {
        CommandRun run = demo("--job", "examples/service.json", "--servers", "1", "--regions", "tokyo,bangalore");
        assertEquals(1, rollout(run).get("regions").size());
        assertRegion(run, "tokyo", "successful", 1);
        assertNull(regions(run).get("bangalore"));
    }

    /** In a process of its own, because the command takes over the handlers of signals. */
    @Test
    @Tag("system")
    void servesThePageUntilASignal(@TempDir Path directory) throws Exception {
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        Process demo = JavaCommand.of(SteppeMain.class)
                .arguments("demo", "--ui", "--http", "0", "--servers", "1", "--dir", directory.resolve("data"))
                .builder()
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            Eventually.holdsOnSlowSystem(
                    "an address", () -> !demo.isAlive() || Files.readString(out).endsWith("\n"));
            assertTrue(demo.isAlive(), Files.readString(err));
            String address = Files.readString(out).strip();
            String path = address.substring(address.indexOf("/ui/rollouts/"));
            ApiClient api = new ApiClient(address.replace(path, ""));
            assertTrue(api.get(path).text().contains("main.js"));
            String job = path.substring(path.lastIndexOf('/') + 1, path.indexOf('@'));
            assertEquals(ORDER, api.read("/v1/rollout/" + job).findValuesAsText("Region"));
            demo.destroy();
            assertEquals(0, demo.waitFor(), Files.readString(err));
        } finally {
            demo.destroyForcibly().waitFor();
        }
    }

    @Test
    void placesCanariesInEveryRegion(@TempDir Path directory) throws Exception {
        String task = "{\"Name\": \"t\", \"Driver\": \"exec\", \"Resources\": {\"CPU\": 100}}";
        String document = "{\"ID\": \"j\", \"Type\": \"service\", \"Multiregion\": {\"Strategy\": {\"MaxParallel\": 1},"
                + " \"Regions\": [{\"Name\": \"tokyo\", \"Count\": 3}, {\"Name\": \"bangalore\", \"Count\": 2}]},"
                + " \"TaskGroups\": [{\"Name\": \"g\", \"Count\": 0,"
                + " \"Update\": {\"Canary\": 1, \"AutoPromote\": true},"
                + " \"Tasks\": [" + task + "]}]}";
        Path file = Files.writeString(directory.resolve("job.json"), document);
        CommandRun run = demo("--job", file.toString(), "--servers", "1");
        assertEquals("successful", rollout(run).get("outcome").asText());
        assertRegion(run, "tokyo", "successful", 1);
        assertRegion(run, "bangalore", "successful", 1);
    }

    @Test
    void takesAJobInHclWithVariables(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("job.nomad.hcl"), """
                variable "count" { type = number }
                variable "regions" { default = ["tokyo"] }
                job "j" {
                  multiregion {
                    dynamic "region" {
                      for_each = var.regions
                      labels   = [region.value]
                      content { count = var.count }
                    }
                  }
                  group "g" {
                    count = 0
                    task "t" { driver = "exec" }
                  }
                }
                """);
        Path values = Files.writeString(directory.resolve("values.hcl"), "regions = [\"tokyo\", \"bangalore\"]\n");
        CommandRun run =
                demo("--job", file.toString(), "--var", "count=3", "--var-file", values.toString(), "--servers", "1");
        assertRegion(run, "tokyo", "successful", 1);
        assertEquals(3, regions(run).get("bangalore").get("desired").asInt());
        CommandRun refused = CommandRun.of("demo", "--job", file.toString());
        assertEquals(1, refused.exitCode());
        assertEquals(
                file + ": The variable count has no value; give it with --var count=VALUE or NOMAD_VAR_count,"
                        + " or add a default (line 1, column 1)",
                refused.err().strip());
        assertEquals(
                Console.USAGE_EXIT_CODE,
                CommandRun.of("demo", "--var", "count=3").exitCode());
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(
            delimiter = '|',
            value = {
                "\"Type\": \"batch\" | \"Count\": 1 | has no deployment",
                "\"Type\": \"service\" | \"Count\": 0 | has no deployment",
                "\"Type\": \"service\" | \"Update\": {\"MaxParallel\": 0} | has no deployment",
                "\"Type\": \"service\" | \"Update\": {\"Canary\": 1} | AutoPromote",
            })
    void rejectsRolloutThatNeedsAnOperatorToEnd(String type, String rule, String reason, @TempDir Path directory)
            throws Exception {
        String task = "{\"Name\": \"t\", \"Driver\": \"exec\", \"Resources\": {\"CPU\": 100}}";
        String document = "{\"ID\": \"j\", " + type + ", \"TaskGroups\": [{\"Name\": \"g\", " + rule + ", \"Tasks\": ["
                + task + "]}]}";
        Path file = Files.writeString(directory.resolve("job.json"), document);
        Path data = directory.resolve("data");
        CommandRun run = CommandRun.of("demo", "--servers", "1", "--job", file.toString(), "--dir", data.toString());
        assertEquals(64, run.exitCode(), run.err());
        assertEquals(1, run.err().lines().count(), run.err());
        assertTrue(run.err().contains(file.toString()) && run.err().contains(reason), run.err());
        assertFalse(Files.exists(data), "nothing was started");
    }

    @Test
    void regionsMustBeThoseOfTheJob() {
        CommandRun run = CommandRun.of("demo", "--regions", "tokyo,paris");
        assertEquals(64, run.exitCode());
        assertTrue(run.err().contains("--regions tokyo,paris"), run.err());
        assertEquals("", run.out());
    }

    @Test
    void unknownOptionIsOneMessage() {
        CommandRun run = CommandRun.of("demo", "--frobnicate");
        assertEquals(64, run.exitCode());
        assertEquals(1, run.err().lines().count(), run.err());
        assertEquals("", run.out());
    }

    @Test
    void printsProgressAndTables() {
        CommandRun run = CommandRun.of("demo", "--speed", "100", "--servers", "1", "--quiet");
        assertEquals(0, run.exitCode(), run.err());
        assertTrue(
                run.out().contains("order tokyo, bangalore, amsterdam, sao-paulo; never more than 1 running"),
                run.out());
        assertEquals("", run.err());
    }
}
