package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A malformed job file yields a message that names the field; nothing is started or written. */
final class MalformedJobTest {
    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                "\"Priority\": 50 | \"Priority\": 500 | Priority",
                "\"CPU\": 500 | \"CPU\": -1 | Resources.CPU",
                "\"Count\": 0 | \"Count\": \"many\" | Count",
                "\"Type\": \"service\" | \"Type\": \"cron\" | Type",
                "\"MaxParallel\": 1 | \"MaxParallel\": -1 | Multiregion.Strategy.MaxParallel",
                "\"OnFailure\": \"\" | \"OnFailure\": \"shrug\" | OnFailure",
                "\"Name\": \"bangalore\" | \"Name\": \"tokyo\" | Regions[1].Name",
                "\"HealthyDeadline\": 60000000000 | \"HealthyDeadline\": 1 | HealthyDeadline",
                "\"Datacenters\": [\"bangalore-1\"] | \"Datacenters\": [\"\"] | Datacenters",
                "\"Count\": 0 | \"Count\": 0, \"ShutdownDelay\": 0, \"MaxRunDuration\": \"1h\" | MaxRunDuration",
                "\"CPU\": 500 | \"CPU\": 500, \"MemoryMaxMB\": 1 | MemoryMaxMB",
            })
    void namesTheField(String sound, String broken, String field) throws Exception {
        String example = Files.readString(Path.of("examples/multiregion.json"), StandardCharsets.UTF_8);
        assertTrue(example.contains(sound), "the example has " + sound);
        int at = example.indexOf(sound);
        String document = example.substring(0, at) + broken + example.substring(at + sound.length());
        Path file = Files.writeString(directory.resolve("job.json"), document, StandardCharsets.UTF_8);
        Path data = directory.resolve("data");
        CommandRun run =
                CommandRun.of("demo", "--json", "--job", file, "--dir", data).endedWith(1);
        assertEquals("", run.out());
        List<String> messages = run.err().lines().toList();
        assertEquals(1, messages.size(), run.err());
        assertTrue(messages.get(0).contains(field), messages.get(0));
        try (Stream<Path> left = Files.exists(data) ? Files.list(data) : Stream.empty()) {
            assertEquals(0, left.count(), "nothing was written");
        }
    }
}
