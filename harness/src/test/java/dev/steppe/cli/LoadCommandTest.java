package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.HdrHistogram.EncodableHistogram;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a load test that is too small to measure speed. */
@Tag("system")
final class LoadCommandTest {
    /** In the order in which a plan passes them; {@code force} overlaps with {@code quorum}. */
    private static final List<String> STAGES =
            List.of("queue", "snapshot", "plan", "planQueue", "verify", "append", "force", "quorum", "apply", "total");

    @TempDir
    private Path directory;

    private static CommandRun load(String... more) {
        return CommandRun.of("load", "--json", "--quiet", "--seed", "7", more);
    }

    @Test
    void placesAllJobsAndReportsStages() throws Exception {
        Path hlog = directory.resolve("stages.hlog");
        String report = directory.resolve("report").toString();
        CommandRun run = load(
                "--nodes",
                "300",
                "--jobs",
                "12",
                "--count",
                "50",
                "--planners",
                "2",
                "--hlog",
                hlog.toString(),
                "--report",
                report);
        assertEquals(0, run.exitCode(), run.err() + run.out());
        JsonNode document = run.document();
        assertEquals("schema", document.fieldNames().next());
        assertEquals("steppe/load/v1", text(document, "schema"));
        assertEquals(600, document.get("submitted").asInt());
        assertEquals(600, document.get("placed").asInt());
        assertEquals(0, document.get("unplaced").asInt());
        assertEquals(0, document.get("violations").asInt(), "among them: a replica with another state hash");
        assertTrue(document.get("logBytesPerPlacement").asDouble() > 0);
        List<String> names = new ArrayList<>();
        document.get("stages").forEach(stage -> names.add(text(stage, "name")));
        assertEquals(STAGES, names);
        explainsTheTotal(histograms(hlog), document.get("plans").asLong());
        double sumUs = 0;
        for (JsonNode stage : document.get("stages")) {
            boolean isPart = !List.of("total", "force").contains(text(stage, "name"));
            sumUs += isPart ? stage.get("meanUs").asDouble() : 0;
        }
        double totalUs =
                document.get("stages").get(STAGES.size() - 1).get("meanUs").asDouble();
        assertEquals(totalUs, sumUs, totalUs / 100);
        assertTrue(document.get("cpuUsPerPlacement").get("leader").asDouble() > 0, run.out());
        assertTrue(document.get("cpuUsPerPlacement").get("followers").asDouble() > 0, run.out());
        assertTrue(document.get("cold").get("placed").asInt() >= 600, "everything, and the jobs to warm up");
        assertTrue(document.get("warm").isNull(), "far too short for the compiler");
        compares(report);
    }

    /** A run is as fast as itself. */
    private static void compares(String report) throws Exception {
        String page = Files.readString(Path.of(report, "report.html"));
        assertTrue(page.contains("600 of 600 allocations placed"), page);
        assertTrue(Files.readString(Path.of(report, "report.md")).startsWith("# Steppe load: c1m"));
        CommandRun run = load("--compare", report, Path.of(report, "load.json").toString());
        assertEquals(0, run.exitCode(), run.err());
        for (JsonNode figure : run.document().get("figures")) {
            boolean isZero = figure.get("first").asDouble() == 0;
            assertTrue(isZero || figure.get("ratio").asDouble() == 1, figure::toString);
        }
        CommandRun refused =
                load("--compare", report, Path.of(report, "report.md").toString());
        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().contains("report.md is no JSON document"), refused.err());
    }

    @Test
    void submitsJobsWhenATraceSays() throws Exception {
        Path trace = Files.writeString(directory.resolve("trace.csv"), "seconds,count\n0.2,3\n0,40\n0.1,7\n");
        CommandRun run = load("--arrivals", trace.toString(), "--nodes", "100", "--replicas", "1", "--warm-up", "0");
        assertEquals(0, run.exitCode(), run.err() + run.out());
        JsonNode document = run.document();
        assertEquals(50, document.get("placed").asInt());
        assertEquals("trace", text(document.get("arrivals"), "shape"));
        assertTrue(document.get("elapsedMs").asInt() >= 200, "the last job arrived then");
    }

    @Test
    void findsTheKneeOfARamp() throws Exception {
        CommandRun run = load(
                "--ramp",
                "100:150",
                "--slo",
                "p50=1h",
                "--seconds",
                "1",
                "--burst",
                "5",
                "--count",
                "10",
                "--nodes",
                "100",
                "--replicas",
                "1",
                "--warm-up",
                "0");
        assertEquals(0, run.exitCode(), run.err() + run.out());
        JsonNode ramp = run.document().get("ramp");
        assertEquals("p50=3600000ms", text(ramp, "objective"));
        assertEquals(150, ramp.get("kneePerSecond").asDouble());
        assertEquals(2, ramp.get("steps").size());
        assertEquals(150, run.document().get("placed").asInt());
        assertEquals("burst", text(run.document().get("arrivals"), "shape"));
    }

    @ParameterizedTest
    @CsvSource({
        "--jobs 3 --slo p99=1h, 0",
        "--jobs 3 --slo p99=1ns, 3",
        "--jobs 3 --rate 100 --burst 2 --slo p99=1ns, 3",
        "--jobs 3 --closed 2 --slo p99=1ns, 3",
        "--ramp 100:100 --seconds 1 --slo p99=1ns, 3"
    })
    void endsWithThreeIfTheObjectiveIsMissed(String arguments, int exitCode) throws Exception {
        CommandRun run = load((arguments + " --count 2 --nodes 40 --replicas 1 --warm-up 0").split(" "));
        assertEquals(exitCode, run.exitCode(), run.err() + run.out());
        JsonNode slo = run.document().get("slo");
        assertEquals(exitCode == 0, slo.get("kept").asBoolean());
        assertEquals(run.document().get("stages").get(STAGES.size() - 1).get("p99Us"), slo.get("objectiveUs"));
    }

    /** Every plan is recorded once in each stage, and the stages add up to the total. */
    private static void explainsTheTotal(Map<String, Histogram> stages, long planCount) {
        Histogram total = stages.remove("total");
        Histogram force = stages.remove("force");
        assertTrue(force.getTotalCount() > 0);
        assertTrue(total.getTotalCount() >= 12 && total.getTotalCount() <= planCount, "one job, one plan or more");
        double sumNs = 0;
        for (Map.Entry<String, Histogram> stage : stages.entrySet()) {
            assertEquals(total.getTotalCount(), stage.getValue().getTotalCount(), stage.getKey());
            sumNs += stage.getValue().getMean();
        }
        assertEquals(total.getMean(), sumNs, total.getMean() / 100, "histograms have three digits");
    }

    @Test
    void placesOnNodesThatOnlySendHeartbeats() throws Exception {
        CommandRun run = load(
                "--nodes", "300", "--jobs", "2", "--count", "50", "--replicas", "1", "--warm-up", "0", "--heartbeats");
        assertEquals(0, run.exitCode(), run.err() + run.out());
        assertEquals(100, run.document().get("placed").asInt());
    }

    @Test
    void saysWhenThereWasNoSpace() throws Exception {
        CommandRun run = load("--nodes", "1", "--jobs", "3", "--count", "1000", "--replicas", "1", "--slo", "p50=1h");
        assertEquals(2, run.exitCode(), run.err() + run.out());
        JsonNode document = run.document();
        assertFalse(document.get("slo").get("kept").asBoolean(), "however fast the others were");
        assertTrue(document.get("placed").asInt() > 0);
        assertEquals(
                3_000, document.get("placed").asInt() + document.get("unplaced").asInt());
        assertTrue(document.get("unplaced").asInt() > 0);
    }

    @Test
    void endsWhenEveryOpenJobLacksCapacity() throws Exception {
        CommandRun run = load(
                "--nodes",
                "1",
                "--jobs",
                "20",
                "--count",
                "1000",
                "--closed",
                "2",
                "--replicas",
                "1",
                "--warm-up",
                "0");
        assertEquals(2, run.exitCode(), run.err() + run.out());
        JsonNode document = run.document();
        assertEquals(2_000, document.get("submitted").asInt(), "the third job was never submitted");
        assertTrue(document.get("unplaced").asInt() > 0);
    }

    @Test
    void rejectsUnwritableReportBeforeRun() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        String file = Files.createFile(directory.resolve("file")).toString();
        String nowhere = directory.resolve("nowhere/stages.hlog").toString();
        for (List<String> target : List.of(List.of("--hlog", nowhere), List.of("--report", file))) {
            CommandRun run = load(
                    "--nodes",
                    "5",
                    "--jobs",
                    "1",
                    "--count",
                    "1",
                    "--dir",
                    data.toString(),
                    target.get(0),
                    target.get(1));
            assertEquals(1, run.exitCode(), run.err());
            assertTrue(run.err().startsWith(target.get(1) + " "), run.err());
            assertEquals("", run.out());
            try (Stream<Path> written = Files.list(data)) {
                assertEquals(0, written.count(), "nothing was started");
            }
        }
    }

    @Test
    void refusesWhatItDoesNotKnow() {
        assertEquals(64, load("--profile", "c5m").exitCode());
        assertEquals(64, load("--replicas", "2").exitCode());
        assertEquals(64, load("--rate", "10", "--closed", "1").exitCode());
        for (String arguments : List.of(
                "--profile backlog --slo p99=5ms",
                "--rate 5 --ramp 1:2",
                "--ramp 2:1",
                "--ramp 5",
                "--ramp 1:2 --slo 99",
                "--ramp 1:2 --slo p99=5",
                "--ramp 1:2 --jobs 3",
                "--closed 1 --burst 2",
                "--warm --warm-up 0")) {
            CommandRun run = load(arguments.split(" "));
            assertEquals(64, run.exitCode(), arguments + run.err());
        }
        CommandRun none = load("--profile", "steady", "--count", "0");
        assertEquals(64, none.exitCode());
        assertTrue(none.err().startsWith("--count must be 1 to 50000, not 0"), none.err());
        CommandRun run = load("--durability", "perhaps");
        assertEquals(64, run.exitCode());
        assertTrue(run.err().startsWith("--durability must be forced or unforced, not perhaps"), run.err());
        assertEquals("", run.out());
    }

    @Test
    void rejectsDirectoryWithOldData() throws Exception {
        Files.createDirectory(directory.resolve("region-1"));
        for (String durability : List.of("forced", "unforced")) {
            CommandRun run =
                    load("--jobs", "1", "--count", "1", "--durability", durability, "--dir", directory.toString());
            assertEquals(64, run.exitCode(), run.err());
            assertTrue(run.err().startsWith("--dir: " + directory + " is not empty"), run.err());
        }
    }

    private static String text(JsonNode node, String member) {
        return node.get(member).asText();
    }

    private static Map<String, Histogram> histograms(Path file) throws Exception {
        Map<String, Histogram> stages = new TreeMap<>();
        try (HistogramLogReader reader = new HistogramLogReader(file.toFile())) {
            for (EncodableHistogram next = reader.nextIntervalHistogram();
                    next != null;
                    next = reader.nextIntervalHistogram()) {
                stages.computeIfAbsent(next.getTag(), tag -> new Histogram(3)).add((Histogram) next);
            }
        }
        return stages;
    }
}
