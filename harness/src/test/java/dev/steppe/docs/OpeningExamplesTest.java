package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.cli.CommandRun;
import dev.steppe.cli.SteppeMain;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Every page for operators has a transcript, which {@link TranscriptsTest} plays, or an example before its first
 * section. One agent runs with the settings of all these examples, and receives all their commands.
 */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class OpeningExamplesTest {
    private static final Path PAGES = Path.of("../engine/docs/operate");

    /** {@link TopologiesPageTest} and the tests of the web page start the agents that these describe. */
    private static final Set<String> RUN_ELSEWHERE = Set.of("topologies.md", "ui.md");

    /** The heap is set before the agent starts, and the first token is created before other commands. */
    private static final String HEAP_PAGE = "memory.md";

    private static final String TOKEN_PAGE = "access.md";

    private static final Pattern COMMAND = Pattern.compile("(?m)(?:^|\\| )steppe (.+)");

    private static final String START = """
            steppe agent --config settings --set bind_addr=127.0.1.1 > global.log &
            global=$!
            echo 'server { enabled = true }' > west.hcl
            steppe agent --config west.hcl --set region=west --set data_dir=west --set bind_addr=127.0.2.1 > west.log &
            steppe tls create --dir tls --servers 1 --host 127.0.1.1
            cp tls/global-server-1.pem created.pem
            until grep -q "agent ready" global.log; do kill -0 $global; sleep 1; done
            until grep -q "agent ready" west.log; do kill -0 $!; sleep 1; done
            export STEPPE_ADDR=http://127.0.1.1:4646
            """;

    @TempDir
    private Path directory;

    @AutoClose
    private PageShell shell;

    private String secret = "";

    @Test
    void everyPageOpensWithAnExample() throws IOException {
        for (String page : pages()) {
            assertFalse(examples(page, "sh").isEmpty() && examples(page, "hcl").isEmpty(), page);
        }
    }

    @Test
    void theCommandLineUnderstandsEveryCommand() throws IOException {
        CommandLine steppe = SteppeMain.commandLine();
        String file = Files.createFile(directory.resolve("any.hcl")).toString();
        for (String page : pages()) {
            for (MatchResult command :
                    COMMAND.matcher(examples(page, "sh")).results().toList()) {
                String[] words =
                        command.group(1).replaceAll("\\S+\\.(hcl|snap)", file).split(" ", -1);
                assertDoesNotThrow(() -> steppe.parseArgs(words), page + ": " + command.group());
            }
        }
    }

    @Test
    void allSettingsTogetherHaveOnlyTheWarningThatThePageAboutAccessNames() throws IOException {
        String validation = CommandRun.merged("config", "validate", saveFiles())
                .endedWith(0)
                .out();
        List<String> warnings =
                validation.lines().filter(line -> line.contains("warning")).toList();
        assertEquals(1, warnings.size(), validation);
        assertTrue(warnings.get(0).endsWith("add a tls section"), validation);
    }

    /** Returns the directory of the agent's settings. */
    private Path saveFiles() throws IOException {
        Path settings = Files.createDirectory(directory.resolve("settings"));
        for (String page : pages()) {
            Path file = settings.resolve(page + ".hcl");
            Files.writeString(file, examples(page, "hcl").replace("/var/lib/steppe", directory + "/data"));
        }
        return settings;
    }

    @Test
    @Tag("extended")
    void theExamplesWorkOnOneAgent() throws Exception {
        shell = new PageShell(directory);
        saveFiles();
        shell.run(examples(HEAP_PAGE, "sh") + "STEPPE_JAVA_OPTIONS+=' " + PageShell.JAVA_OPTIONS + "'");
        shell.run(START);
        shell.run(examples(TOKEN_PAGE, "sh"));
        secret = shell.run("echo $NOMAD_TOKEN").strip();
        String node = Eventually.value(() -> get("/v1/nodes").json(), nodes -> nodes.size() == 1)
                .at("/0/ID")
                .asText();

        for (String page : pages()) {
            if (!page.equals(HEAP_PAGE) && !page.equals(TOKEN_PAGE)) {
                shell.run(examples(page, "sh"));
            }
        }

        JsonNode row = get("/v1/node/" + node).json();
        assertEquals("r1", row.at("/Meta/rack").asText());
        assertTrue(get("/v1/regions").text().contains("west"));
        assertTrue(Files.readString(directory.resolve("data/audit/audit.log")).contains("/v1/system/gc"));
        assertNotEquals(
                -1, Files.mismatch(directory.resolve("created.pem"), directory.resolve("tls/global-server-1.pem")));
    }

    private ApiClient.Reply get(String path) throws IOException, InterruptedException {
        return new ApiClient("http://" + shell.address("127.0.1.1") + ":4646")
                .send("GET", path, "", "X-Nomad-Token", secret);
    }

    private static List<String> pages() throws IOException {
        List<String> pages = new ArrayList<>();
        try (Stream<Path> files = Files.list(PAGES)) {
            for (Path file : files.sorted().toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".md")
                        && !RUN_ELSEWHERE.contains(name)
                        && !Files.readString(file).contains("```console")) {
                    pages.add(name);
                }
            }
        }
        return pages;
    }

    /** The blocks of that language before the page's first section, as one text. */
    private static String examples(String page, String language) throws IOException {
        String opening = Files.readString(PAGES.resolve(page)).split("\n## ", 2)[0];
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(opening)
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
    }
}
