package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.place.world.World;
import dev.steppe.place.world.WorldReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Job and world documents as editors save them and people write them. */
final class SavedDocumentsTest {

    private static String example(String name) throws IOException {
        return Files.readString(Path.of("examples", name), StandardCharsets.UTF_8);
    }

    private static Job job(byte[] document) {
        return assertInstanceOf(JobReading.Accepted.class, JobDocumentReader.read(document))
                .job();
    }

    private static Job job(String document) {
        return job(document.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsMarkedEncodings(String encoding) throws Exception {
        String text = example("service.json").replace("/var/spool/mail", "/var/spool/Zoë");
        Job plain = job(text);
        assertEquals(plain, job(("\uFEFF" + text.replace("\n", "\r\n")).getBytes(Charset.forName(encoding))));
        String world = example("world.json");
        assertEquals(
                WorldReader.read(world.getBytes(StandardCharsets.UTF_8)).jobs(),
                WorldReader.read(("\uFEFF" + world).getBytes(Charset.forName(encoding)))
                        .jobs());
    }

    @Test
    void acceptsCommentsAndTrailingCommas() {
        String plain = """
                {"ID": "j", "Type": "batch", "AllAtOnce": true, "Priority": 70,
                 "Constraints": [{"LTarget": "${attr.a}", "Operand": "regexp", "RTarget": "x"}],
                 "TaskGroups": [{"Name": "g", "Count": 3, "Networks": [{"Mode": "bridge"}],
                   "Tasks": [{"Name": "t", "Resources": {"CPU": 1500}}]}]}
                """;
        assertEquals(job(plain), job("""
                // the nightly run
                {"id": "j", "type": "Batch", "allAtOnce": "True", "Priority": "70", # as agreed
                 "Constraints": [{"LTarget": "${attr.a}", "Operand": "RegExp", "RTarget": "x",},],
                 "taskGroups": [{"Name": "g", "Count": " 3.0 ", "Networks": [{"Mode": "Bridge"}],
                   /* one */ "Tasks": [{"Name": "t", "Resources": {"cpu": "1.5e3"}}]}],}
                """));
    }

    @Test
    void rejectsAmbiguousValues() {
        JobReading.Refused refused = assertInstanceOf(
                JobReading.Refused.class, JobDocumentReader.read("""
                        {"ID": "j", "TaskGroups": [{"Name": "g", "Count": "1,000", "Tasks": [{"Name": "t"}]}]}
                        """.getBytes(StandardCharsets.UTF_8)));
        assertEquals(
                "TaskGroups[0].Count is \"1,000\"; it must be a whole number (line 1, column 51)",
                refused.sentences().get(0));
    }

    @ParameterizedTest
    @CsvSource({"down, DOWN", "Down, DOWN", "' READY ', READY"})
    void readsWordsOfAWorldInAnyLetterCase(String word, NodeStatus status) throws Exception {
        World world = WorldReader.read(example("world.json")
                .replace("\"Copies\"", "\"Status\": \"" + word + "\", \"copies\"")
                .getBytes(StandardCharsets.UTF_8));
        assertEquals(3, world.nodes().size(), "copies of the first node, and the second");
        assertEquals(status, world.nodes().get(0).status());
    }

    @Test
    void reportsPositionOfInvalidBytes() {
        byte[] latin = "{\n\"Now\": \"é\"}".getBytes(StandardCharsets.ISO_8859_1);
        WorldReader.Refused refusal = assertThrows(WorldReader.Refused.class, () -> WorldReader.read(latin));
        assertEquals("The document is not UTF-8; save it as UTF-8 (line 2, column 9)", refusal.getMessage());
    }
}
