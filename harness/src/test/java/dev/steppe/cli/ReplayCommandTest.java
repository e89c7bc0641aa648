package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplayCommandTest {
    private static final String TABLES = "src/test/resources/traces/";

    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... options) {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        List<String> arguments = new ArrayList<>(List.of(
                "replay", "openb", "--nodes", TABLES + "small-machines.csv", "--pods", TABLES + "small-pods.csv"));
        arguments.addAll(List.of(options));
        return CommandRun.execute(out, err, arguments);
    }

    @Test
    @Tag("system")
    void writesMembersInDocumentedOrder() throws IOException {
        assertEquals(0, run("--seed", "4", "--rounds", "2", "--json"));
        JsonNode root = new ObjectMapper().readTree(out.toString());
        List<String> names = new ArrayList<>();
        root.fieldNames().forEachRemaining(names::add);
        List<String> contract = List.of(
                "schema",
                "seed",
                "policy",
                "pods",
                "placed",
                "rejected",
                "gpuTotalMilli",
                "curve",
                "decisions",
                "decisionsPerCpuSecond",
                "plannerDecisionsPerCpuSecond",
                "decisionP50Ns",
                "decisionP99Ns",
                "planConflicts",
                "violations");
        names.retainAll(contract);
        assertEquals(contract, names);
        assertEquals("steppe/replay/v1", root.get("schema").asText());
        assertEquals("fgd", root.get("policy").asText());
        assertEquals("unforced", root.get("durability").asText());
        assertEquals(4, root.get("seed").asLong());
        assertEquals(0, root.get("violations").asInt());
        assertEquals(
                root.get("pods").asInt(),
                root.get("placed").asInt() + root.get("rejected").asInt());
        JsonNode curve = root.get("curve");
        assertEquals(130, curve.size());
        assertEquals(1, curve.get(0).get("arrivedPct").asInt());
        assertTrue(curve.get(129).get("allocatedPct").asDouble() > 80);
        assertEquals("", err.toString());
    }

    @Test
    void refusesWhatItDoesNotUnderstand() {
        assertEquals(64, run("--policy", "random"));
        assertTrue(err.toString().startsWith("--policy must be binpack, spread or fgd, not random"), err::toString);
        assertEquals(64, run("--commit", "later"));
        assertEquals(64, run("--arrived", "0"));
        int code = SteppeMain.commandLine()
                .setErr(new PrintWriter(err))
                .execute("replay", "openb", "--pods", "nowhere.csv", "--nodes", "nowhere.csv");
        assertEquals(64, code);
        assertTrue(err.toString().contains("cannot read nowhere.csv: name a readable file"), err::toString);
        assertEquals("", out.toString());
    }

    @Test
    @Tag("system")
    void showsTheSameToPeople() {
        assertEquals(0, run("--policy", "binpack", "--rounds", "1", "--commit", "forced", "--arrived", "20"));
        assertTrue(out.toString().contains("policy binpack, "), out::toString);
        assertTrue(out.toString().contains("asked for  20 % of all GPUs: "), out::toString);
    }

    @Test
    @Tag("system")
    void usesNewLogForEveryRound() throws IOException {
        Path data = directory.resolve("data");
        assertEquals(
                0,
                run("--rounds", "2", "--commit", "forced", "--arrived", "20", "--quiet", "--dir", data.toString()),
                err::toString);
        assertTrue(Files.exists(data.resolve("round-1/vault")) && Files.exists(data.resolve("round-2/vault")));
        assertEquals(64, run("--commit", "forced", "--arrived", "20", "--dir", data.toString()));
        assertTrue(err.toString().startsWith("--dir: " + data + " is not empty"), err::toString);
        assertEquals("", out.toString());
    }
}
