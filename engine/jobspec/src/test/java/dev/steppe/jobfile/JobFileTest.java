package dev.steppe.jobfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.hcl.Functions;
import dev.steppe.hcl.GoldenCases;
import dev.steppe.hcl.GoldenCases.Case;
import dev.steppe.hcl.HclProblem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Job files in HCL and the documents that they stand for. The documents in {@code jobs.txt} are those of {@code nomad
 * job run -output} 1.11.3, without fields that are null.
 */
final class JobFileTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private static JobFileReading read(String file) {
        return JobFileReader.read(
                "job.hcl", file.getBytes(StandardCharsets.UTF_8), JobVariables.NONE, Functions.withoutFiles());
    }

    /** The difference between our document and the expected one, or our problems. */
    private static List<String> differences(Case example, JsonNode expected) throws IOException {
        HclJob job = new HclJob(example.title(), Functions.withoutFiles());
        var document = job.translated(example.input().getBytes(StandardCharsets.UTF_8), JobVariables.NONE);
        List<String> differences =
                new ArrayList<>(job.problems().stream().map(HclProblem::text).toList());
        if (document != null) {
            for (String difference : JobAgreement.differences(MAPPER.readTree(document.text()), expected)) {
                differences.add(example.title() + ": " + difference);
            }
        }
        return differences;
    }

    @Test
    void makesTheDocumentsOfNomad() throws Exception {
        List<Case> cases = GoldenCases.read(JobFileTest.class, "jobs.txt").cases();
        List<String> differences = new ArrayList<>();
        for (Case example : cases) {
            differences.addAll(differences(example, MAPPER.readTree(example.expected())));
        }
        assertEquals(List.of(), differences);
        assertTrue(cases.size() >= 50, "cases " + cases.size());
    }

    /** With {@code -Dnomad.cli=} and the path of a binary of Nomad. */
    @Test
    @EnabledIfSystemProperty(named = "nomad.cli", matches = ".+")
    @Tag("system")
    void agreesWithTheInstalledNomad(@TempDir Path directory) throws Exception {
        List<String> differences = new ArrayList<>();
        for (Case example : GoldenCases.read(JobFileTest.class, "jobs.txt").cases()) {
            Path file = Files.writeString(directory.resolve("job.nomad.hcl"), example.input());
            Path output = directory.resolve("output.json");
            Process nomad = new ProcessBuilder(
                            System.getProperty("nomad.cli"), "job", "run", "-output", file.toString())
                    .redirectOutput(output.toFile())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            assertTrue(nomad.waitFor(1, TimeUnit.MINUTES), example.title());
            differences.addAll(
                    differences(example, MAPPER.readTree(output.toFile()).get("Job")));
        }
        assertEquals(List.of(), differences);
    }

    @Test
    void exampleIsTheSameInBothForms() throws Exception {
        JobFileReading.Accepted hcl = assertInstanceOf(
                JobFileReading.Accepted.class,
                JobFileReader.read(Path.of("../../harness/examples", "multiregion.nomad.hcl"), JobVariables.NONE));
        JsonNode json = MAPPER.readTree(
                Path.of("../../harness/examples", "multiregion.json").toFile());
        assertEquals(List.of(), JobAgreement.differences(MAPPER.readTree(hcl.document()), json));
    }

    @Test
    void documentedExampleIsTheSameInBothForms() throws Exception {
        String page = Files.readString(Path.of("../docs/reference/job-file.md"));
        assertEquals(
                assertInstanceOf(JobFileReading.Accepted.class, read(block(page, "json")))
                        .job(),
                assertInstanceOf(JobFileReading.Accepted.class, read(block(page, "hcl")))
                        .job());
    }

    /** The first block of code in {@code language}. */
    private static String block(String page, String language) {
        String start = "```" + language + "\n";
        int from = page.indexOf(start) + start.length();
        return page.substring(from, page.indexOf("```", from));
    }

    @Test
    void documentOfAnAcceptedJobIsTheSameJob() throws Exception {
        JobFileReading.Accepted hcl = assertInstanceOf(
                JobFileReading.Accepted.class,
                JobFileReader.read(Path.of("../../harness/examples", "multiregion.nomad.hcl"), JobVariables.NONE));
        JobFileReading.Accepted json = assertInstanceOf(JobFileReading.Accepted.class, read(hcl.document()));
        assertEquals(hcl.job(), json.job());
    }

    /** Where Nomad's command drops what was written, or gives it another meaning. */
    @Test
    void keepsWhatNomadDrops() throws Exception {
        List<String> differences = new ArrayList<>();
        for (Case example :
                GoldenCases.read(JobFileTest.class, "extensions.txt").cases()) {
            differences.addAll(differences(example, MAPPER.readTree(example.expected())));
        }
        assertEquals(List.of(), differences);
    }

    @Test
    void explainsEachMistake() throws Exception {
        List<String> differences = new ArrayList<>();
        for (Case example : GoldenCases.read(JobFileTest.class, "mistakes.txt").cases()) {
            JobFileReading reading = read(example.input());
            String messages = reading instanceof JobFileReading.Refused refused
                    ? String.join(" | ", refused.messages())
                    : "accepted";
            if (!messages.equals(example.expected())) {
                differences.add("### " + example.title() + "\n" + example.input() + "=> " + messages);
            }
        }
        assertEquals(List.of(), differences);
    }
}
