package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.gate.StandInJmh;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs gates on a program that takes the place of JMH. */
@StartsProcesses
final class GateCommandTest {
    @TempDir
    private Path directory;

    private Path out = Path.of("");
    private Path base = Path.of("");

    @BeforeEach
    void makeBase() throws Exception {
        out = directory.resolve("out");
        base = jar("base", Map.of("a.B.copy", "1000", "a.B.move", "500"));
        // Processor time alone, since the machine that runs this test may be busy.
        Files.writeString(
                directory.resolve("gate.json"),
                "{\"measure\": \"times\", \"clock\": \"cpu\", \"pairs\": 2, \"time\": \"5m\"}");
    }

    private Path jar(String name, Map<String, String> benchmarks) throws Exception {
        return StandInJmh.jar(directory.resolve(name + ".jar"), benchmarks);
    }

    private CommandRun gate(Object... more) {
        return CommandRun.of("gate", "--quiet", "--out", out, "--config", directory.resolve("gate.json"), more);
    }

    @Test
    void reportsRegression() throws Exception {
        Path head = jar("head", Map.of("a.B.copy", "1100", "a.B.new", "1"));
        CommandRun run = gate("--base", base, "--head", head, "--json");
        assertEquals(3, run.exitCode(), run.err() + run.out());
        JsonNode document = run.document();
        assertEquals("schema", document.fieldNames().next());
        assertEquals("steppe/gate/v1", document.path("schema").asText());
        assertEquals("regression", document.path("verdict").asText());
        assertEquals(2, document.path("rounds").asInt());
        JsonNode metric = document.path("metrics").path(0);
        assertEquals("a.B.copy:cpu", metric.path("name").asText());
        assertEquals(1.1, metric.path("ratio").asDouble(), 1e-9);
        String reasons = document.path("reasons").toString();
        assertTrue(reasons.contains("only the base build has a.B.move, which cannot be compared"), reasons);
        assertTrue(reasons.contains("only the head build has a.B.new, which cannot be compared"), reasons);
        assertEquals(
                document, new ObjectMapper().readTree(out.resolve("gate.json").toFile()));
    }

    @Test
    void equalBuildsPass() {
        CommandRun run = gate("--base", base, "--head", base, "--include", "copy");
        assertEquals(0, run.exitCode(), run.err() + run.out());
        assertTrue(run.out().startsWith("no regression" + System.lineSeparator() + "a.B.copy:cpu "), run.out());
    }

    @Test
    void cannotTellWithoutCommonBenchmarks() throws Exception {
        CommandRun run = gate("--base", base, "--head", jar("head", Map.of("a.C", "1")));
        assertEquals(4, run.exitCode(), run.err() + run.out());
        assertTrue(run.out().contains("there is no metric that both builds have"), run.out());
    }

    @Test
    void aBenchmarkThatFailsInTheHeadIsARegression() throws Exception {
        CommandRun run = gate("--base", base, "--head", jar("head", Map.of("a.B.copy", "1000", "a.B.move", "fails")));
        assertEquals(3, run.exitCode(), run.err() + run.out());
        assertTrue(
                run.out().contains("a.B.move fails in the head build: java.lang.IllegalStateException: no luck today"),
                run.out());
        assertTrue(Files.readString(out.resolve("jmh.log")).contains("<failure>"));
        JsonNode kept = new ObjectMapper().readTree(out.resolve("head.jmh.json").toFile());
        assertEquals("a.B.copy", kept.path(0).path("benchmark").asText());
    }

    @Test
    void aBenchmarkThatHangsInTheHeadIsARegression() throws Exception {
        Files.writeString(directory.resolve("gate.json"), "{\"hangTime\": \"1s\"}");
        Path hanging = jar("head", Map.of("a.B.copy", "hangs"));
        CommandRun run = gate("--base", directory.resolve("absent.jar"), "--allow-missing-base", "--head", hanging);
        assertEquals(3, run.exitCode(), run.err() + run.out());
        assertTrue(run.out().contains("a.B.copy fails in the head build: it hangs"), run.out());
    }

    @Test
    void anAbsentBasePassesOnlyIfAllowed() {
        Path absent = directory.resolve("absent.jar");
        CommandRun refused = gate("--base", absent, "--head", base);
        assertEquals(64, refused.exitCode());
        assertTrue(refused.err().contains("add --allow-missing-base"), refused.err());
        CommandRun run = gate("--base", absent, "--head", base, "--allow-missing-base");
        assertEquals(0, run.exitCode(), run.err() + run.out());
        assertTrue(run.out().contains("nothing is compared"), run.out());
    }

    @Test
    void stopsABenchmarkWhenTheTimeIsOver() throws Exception {
        Files.writeString(directory.resolve("gate.json"), "{\"clock\": \"cpu\", \"time\": \"1s\"}");
        Path hanging = jar("head", Map.of("a.B", "hangs"));
        CommandRun run = gate("--base", hanging, "--head", hanging);
        assertEquals(4, run.exitCode(), run.err() + run.out());
        assertTrue(run.out().contains("the time of 1 s was over during a.B"), run.out());
    }

    @Test
    void dryRunProposesThresholds() throws Exception {
        CommandRun run = gate("--dry-run", "--base", base, "--json");
        assertEquals(0, run.exitCode(), run.err() + run.out());
        JsonNode thresholds = run.document().path("proposal").path("thresholds");
        assertEquals(0.01, thresholds.path("a.B.copy:cpu").asDouble());
    }

    @Test
    void refusesWhatIsNoBenchmark() throws Exception {
        Path text = Files.writeString(directory.resolve("text.jar"), "no jar");
        CommandRun noJar = gate("--base", base, "--head", text);
        assertEquals(1, noJar.exitCode());
        assertTrue(noJar.err().startsWith(text + " is no jar ("), noJar.err());
        CommandRun noMatch = gate("--base", base, "--head", base, "--include", "zebra");
        assertEquals(64, noMatch.exitCode());
        assertTrue(noMatch.err().startsWith("no benchmark matches zebra"), noMatch.err());
        CommandRun noHead = gate("--base", base);
        assertEquals(64, noHead.exitCode());
        assertTrue(noHead.err().startsWith("the option --head is missing"), noHead.err());
    }
}
