package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SimCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        return CommandRun.execute(out, err, List.of(arguments));
    }

    @Test
    @Tag("campaign")
    void writesMembersInDocumentedOrder() throws IOException {
        assertEquals(0, run("sim", "--world", "raft", "--seed", "7", "--seeds", "3", "--seconds", "2", "--json"));
        JsonNode root = new ObjectMapper().readTree(out.toString());
        List<String> names = new ArrayList<>();
        root.fieldNames().forEachRemaining(names::add);
        assertEquals(
                List.of(
                        "schema",
                        "world",
                        "firstSeed",
                        "seeds",
                        "failedSeeds",
                        "events",
                        "simulatedHours",
                        "elapsedMs",
                        "traceHash",
                        "coverage"),
                names);
        assertEquals("steppe/sim/v1", root.get("schema").asText());
        assertEquals(7, root.get("firstSeed").asLong());
        assertEquals(0, root.get("failedSeeds").size());
        assertEquals(3, root.get("coverage").get("core-converged").asLong());
        String hash = root.get("traceHash").asText();
        run("sim", "--world", "raft", "--seed", "7", "--seeds", "3", "--seconds", "2", "--json");
        assertEquals(
                hash,
                new ObjectMapper().readTree(out.toString()).get("traceHash").asText());
        run("sim", "--world", "raft", "--seed", "8", "--seeds", "3", "--seconds", "2", "--json");
        assertNotEquals(
                hash,
                new ObjectMapper().readTree(out.toString()).get("traceHash").asText());
    }

    @Test
    void writesOneLinePerEvent(@TempDir Path folder) throws IOException {
        Path trace = folder.resolve("trace.txt");
        assertEquals(0, run("sim", "--world", "raft", "--seed", "3", "--seconds", "1", "--trace", trace.toString()));
        assertTrue(Files.readAllLines(trace).size() > 100);
        assertTrue(out.toString().startsWith("world raft, 1 seeds from 3: 0 failed"), out.toString());
    }

    @Test
    @Tag("campaign")
    void simulatesEngine() throws IOException {
        assertEquals(0, run("sim", "--world", "engine", "--seed", "2", "--seconds", "5", "--json"));
        JsonNode root = new ObjectMapper().readTree(out.toString());
        assertEquals("engine", root.get("world").asText());
        assertEquals("mixed", root.get("workload").asText());
        assertTrue(root.get("coverage").get("task-states-stored").asLong() > 0, out.toString());
    }

    @Test
    void simulatesEngineWithTheBasicWorkload() throws IOException {
        assertEquals(
                0, run("sim", "--world", "engine", "--workload", "basic", "--seed", "2", "--seconds", "5", "--json"));
        JsonNode root = new ObjectMapper().readTree(out.toString());
        assertEquals("basic", root.get("workload").asText());
        assertTrue(root.get("coverage").get("allocation-placed").asLong() > 0, out.toString());
        assertTrue(root.get("coverage").path("task-states-stored").isMissingNode(), out.toString());
    }

    @Test
    void refusesAWorkloadForAnotherWorld() {
        assertEquals(64, run("sim", "--world", "raft", "--workload", "mixed"));
    }

    @Test
    @Tag("campaign")
    void simulatesRegions() throws IOException {
        assertEquals(0, run("sim", "--world", "region", "--seed", "3", "--seconds", "5", "--json"));
        JsonNode root = new ObjectMapper().readTree(out.toString());
        assertEquals("region", root.get("world").asText());
        assertTrue(root.get("coverage").get("rollout-successful").asLong() > 0, out.toString());
    }

    @Test
    void rejectsUnsupportedWorld() {
        assertEquals(64, run("sim", "--world", "moon"));
        assertEquals(64, run("sim"));
        assertEquals(64, run("sim", "--world", "raft", "--seeds", "0"));
        assertEquals(64, run("sim", "--world", "raft", "--seconds", "0"));
        assertEquals("", out.toString());
    }

    @Test
    void replaysAScene(@TempDir Path folder) throws IOException {
        Path scene = Files.writeString(folder.resolve("kill.scene"), """
            world raft
            at 0 kill {"member":1,"restart":{}}
            end 100
            """);
        assertEquals(0, run("sim", "--scene", scene.toString(), "--json"), err::toString);
        JsonNode document = new ObjectMapper().readTree(out.toString());
        assertEquals("raft", document.get("world").asText());
        assertEquals(scene.toString(), document.get("sceneFile").asText());
        assertEquals(1, document.at("/coverage/process-killed").asInt());
    }

    @Test
    void rejectsABadSceneWithItsLine(@TempDir Path folder) throws IOException {
        Path scene = Files.writeString(folder.resolve("bad.scene"), "world raft\n\nat 0 kill\nend 100\n");
        assertEquals(64, run("sim", "--scene", scene.toString()));
        assertTrue(err.toString().contains(scene + ", line 3: restart must be given"), err::toString);
        assertEquals(64, run("sim", "--scene", scene.toString(), "--seed", "1"));
        assertTrue(err.toString().contains("omit --seed"), err::toString);
        assertEquals(64, run("sim", "--scene", folder.toString()));
        assertTrue(err.toString().contains("cannot read " + folder), err::toString);
    }

    @Test
    void refusesAnUnwritableSceneFileBeforeItRuns(@TempDir Path folder) {
        Path absent = folder.resolve("absent");
        assertEquals(
                64,
                run(
                        "sim",
                        "--world",
                        "raft",
                        "--write-scene",
                        absent.resolve("a.scene").toString()));
        assertTrue(err.toString().contains("there is no directory " + absent), err::toString);
        assertEquals(64, run("sim", "--world", "raft", "--write-scene", folder.toString()));
        assertTrue(err.toString().contains(folder + " is a directory"), err::toString);
        assertEquals("", out.toString());
    }

    @Test
    void refusesAMutantWhoseCodeTheWorldDoesNotRun(@TempDir Path folder) throws IOException {
        Path scene = Files.writeString(folder.resolve("calm.scene"), "world raft\nend 0\n");
        assertEquals(64, run("sim", "--scene", scene.toString(), "--mutant", "EM11"));
        assertTrue(err.toString().contains("EM11 is a mutant of the world engine"), err::toString);
        assertEquals(64, run("sim", "--world", "region", "--mutant", "M01e"));
        assertTrue(err.toString().contains("does not run its code; use --world raft"), err::toString);
    }

    /** The mutant does not exist, so the test needs no jar of mutants. */
    @Test
    void warnsOfAMutantOfAnotherWorld() {
        run("sim", "--world", "engine", "--mutant", "RM999");
        assertTrue(err.toString().contains("the world engine may not find it; use --world region"), err::toString);
    }

    @Test
    void exitsWith64WithoutTheMutant() {
        assertEquals(64, run("sim", "--world", "raft", "--seed", "1", "--mutant", "no-such-mistake"));
        assertTrue(err.toString().contains("no-such-mistake") || err.toString().contains("no jar of mutants"));
        assertEquals("", out.toString());
    }
}
