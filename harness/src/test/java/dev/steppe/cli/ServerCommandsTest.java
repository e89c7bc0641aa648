package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.CheckedAgent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands for servers and evaluations, against an agent in this process. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class ServerCommandsTest {
    private static final String PROMPT = "$ steppe ";

    @TempDir
    private Path directory;

    private String address = "";

    /** The file has each command, what it prints, and its exit code. */
    @Test
    void printsWhatTheTranscriptSays() throws Exception {
        String expected = Files.readString(file("servers.txt"), StandardCharsets.UTF_8);
        StringBuilder actual = new StringBuilder();
        try (CheckedAgent agent = new CheckedAgent(directory, 3, "global")) {
            address = agent.address();
            for (String line :
                    expected.lines().filter(line -> line.startsWith(PROMPT)).toList()) {
                List<String> words = new ArrayList<>();
                for (String word : line.substring(PROMPT.length()).split(" ", -1)) {
                    words.add(word.endsWith(".hcl") ? file(word).toString() : found(word));
                }
                actual.append(line).append('\n').append(run(words)).append('\n');
            }
        }
        assertEquals(expected, actual.toString());
    }

    private static Path file(String name) throws Exception {
        return Path.of(Objects.requireNonNull(ServerCommandsTest.class.getResource(name))
                .toURI());
    }

    /** What the command prints, without what is different in every run, and its exit code. */
    private String run(List<String> words) {
        CommandRun run = CommandRun.merged(words, "--address=" + address);
        return run.out()
                        .replaceAll("\\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\\b", "#")
                        .replaceAll("\\b[0-9a-f]{8}\\b", "########")
                        .replaceAll("127.0.0.1:\\d+", "127.0.0.1:#")
                        .replaceAll("BUILD +", "BUILD  ") // The engine may come from a jar or from classes.
                        .replaceAll("unpackaged|\\S+\\+#{8}", "#####")
                + "exit code " + run.exitCode() + "\n";
    }

    /** Words with a dollar sign are looked up when the command runs. */
    private String found(String word) throws IOException {
        return switch (word) {
            case "$EVALUATION" -> row("eval", "list").at("/evaluations/0/ID").asText();
            case "$NODE" -> row("node", "status").at("/nodes/0/ID").asText().substring(0, 12);
            case "$SERVER" ->
                row("operator", "raft", "list-peers").at("/servers/0/ID").asText();
            default -> word;
        };
    }

    private JsonNode row(String... words) throws IOException {
        return CommandRun.of(words, "--json", "--address=" + address).document();
    }
}
