package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.CheckedAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.cli.CommandRun;
import dev.steppe.cli.SteppeMain;
import dev.steppe.endtoend.LocalAgents;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * Runs the examples of the pages on jobs. An example is a job file, and the block of commands that directly follows it;
 * without one, the job is just submitted. Jobs of {@code raw_exec} run as processes, and others on simulated nodes.
 * {@link TranscriptsTest} runs the jobs that a transcript names.
 */
@StartsProcesses
final class JobExamplesTest {
    private static final Path PAGES = Path.of("../engine/docs/jobs");
    private static final Pattern EXAMPLE = Pattern.compile(
            "```hcl\n((?:variable .*\n+)*job \"([\\w-]+)\"[^\n]*\n(?s:.*?))```\n(?:\n```sh\n((?s:.*?))```)?");
    private static final Pattern COMMAND = Pattern.compile("(?m)(?:^|`)steppe ([^`\n]+)");
    /** These commands are repeated until the region has caught up with the page. */
    private static final Set<String> AWAITING = Set.of("logs", "info");

    private static final String MACHINE = """
        server { enabled = true }
        client {
          enabled = true
          options = { "driver.allowlist" = "raw_exec" }
        }
        consul { address = "off" }
        plugin "raw_exec" { config { enabled = true } }
        """;

    @TempDir
    private static Path machineDirectory;

    @AutoClose
    private static LocalAgents agents;

    private static String machineAddress;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startMachine() throws Exception {
        agents = new LocalAgents(machineDirectory);
        int port = LocalAgents.firstOf(3);
        String ports = "ports {\n rpc = %d\n serf = %d\n}\n".formatted(port + 1, port + 2);
        machineAddress = agents.start("machine", port, MACHINE + ports).address();
        new ApiClient(machineAddress).await("/v1/nodes", ApiClient.allRowsHave("Status", "ready"));
    }

    static List<String> pages() throws IOException {
        try (Stream<Path> files = Files.list(PAGES)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void pageBeginsWithAnExampleAndItsExamplesWork(String page) throws Exception {
        String text = Files.readString(PAGES.resolve(page));
        List<MatchResult> examples = EXAMPLE.matcher(text).results().toList();
        assertFalse(examples.isEmpty(), page + " has no job file");
        String before = text.substring(0, examples.get(0).start());
        assertFalse(before.contains("\n#") || before.contains("```"), page + " does not begin with its job file");

        for (MatchResult example : examples) {
            if (Pattern.compile("(?m)^\\$ steppe job run .*\\b" + example.group(2) + "\\.hcl")
                    .matcher(text)
                    .find()) {
                continue;
            }
            Path home = Files.createDirectory(directory.resolve(example.group(2)));
            if (example.group(1).contains("raw_exec")) {
                runOnThisMachine(example, home);
            } else {
                runOnSimulatedNodes(example, home);
            }
        }
    }

    @Test
    void commandsOfThePageOfDifferencesReportWhatWillNotCarryOver() throws Exception {
        Files.writeString(directory.resolve("shop.hcl"), """
            job "shop" {
              task "server" {
                driver = "raw_exec"
                config { command = "true" }
                restart { render_templates = true }
              }
            }
            """);
        Files.writeString(directory.resolve("agent.hcl"), """
            data_dir = "%s"
            log_file = "agent.log"
            server { enabled = true }
            consul { address = "off" }
            """.formatted(directory.resolve("data")));
        List<String> commands = PageShell.blocks(PAGES.resolve("../start/differences-from-nomad.md"))
                .get(0)
                .lines()
                .toList();

        String ofJob = printed(commands.get(0) + " --address=" + machineAddress, directory);
        String ofAgent = printed(commands.get(1), directory);

        assertTrue(ofJob.contains("warning") && ofJob.contains("render_templates"), ofJob);
        assertTrue(ofAgent.contains("warning") && ofAgent.contains("log_file"), ofAgent);
    }

    /** Commands in running text may lack their arguments. */
    @Test
    void commandLineKnowsEveryCommandAndOptionOfThePages() throws IOException {
        CommandLine steppe = SteppeMain.commandLine();
        String file = Files.createFile(directory.resolve("any.hcl")).toString();
        List<String> unknown = new ArrayList<>();
        int commandCount = 0;
        for (String page : pages()) {
            String text = Files.readString(PAGES.resolve(page)).replaceAll("(?s)```console\n.*?```", "");
            for (MatchResult line : COMMAND.matcher(text).results().toList()) {
                commandCount++;
                try {
                    steppe.parseArgs(line.group(1)
                            .replaceAll("\\S+\\.hcl|\\bFILE\\b", file)
                            .split(" "));
                } catch (CommandLine.MissingParameterException missing) {
                    if (!line.group().startsWith("`")) {
                        unknown.add(page + ": " + missing.getMessage());
                    }
                } catch (CommandLine.ParameterException refusal) {
                    unknown.add(page + ": steppe " + line.group(1) + ": " + refusal.getMessage());
                }
            }
        }
        assertTrue(commandCount > 0, "no command was found");
        assertEquals(List.of(), unknown);
    }

    private static void runOnThisMachine(MatchResult example, Path home) throws Exception {
        follow(example, home, machineAddress);
        new ApiClient(machineAddress)
                .await("/v1/allocations", rows -> hasAllocation(rows, example.group(2), Set.of("complete")));
    }

    private static void runOnSimulatedNodes(MatchResult example, Path home) throws Exception {
        DevOptions options = new DevOptions(List.of("global"), false, 3, 0, home);
        try (CheckedAgent agent = new CheckedAgent(options, JobExamplesTest::equipped)) {
            follow(example, home, agent.address());
            agent.api()
                    .await(
                            "/v1/allocations",
                            rows -> hasAllocation(rows, example.group(2), Set.of("running", "complete")));
            agent.api().await("/v1/queue", queue -> queue.findValues("JobID").isEmpty());
        }
    }

    /** With all that the pages tell the reader to provide. */
    private static Node equipped(Node node) {
        TreeMap<String, String> attributes = new TreeMap<>(node.attributes());
        attributes.putAll(Map.of("kernel.version", "6.1.0", "consul.version", "1.7.3", "vault.enabled", "true"));
        List.of("docker", "exec", "qemu").forEach(driver -> attributes.put("driver." + driver, "true"));
        attributes.put(NodeNetwork.bridgeAttribute("docker"), "true");
        Equipment equipment = node.equipment().toBuilder()
                .volumes(new TreeMap<>(Map.of("shop-data", new Equipment.HostVolume(false, ""))))
                .build();
        return node.toBuilder()
                .attributes(attributes)
                .equipment(equipment)
                .build()
                .withMeta("rack", "r1");
    }

    private static boolean hasAllocation(JsonNode allocations, String job, Set<String> statuses) {
        for (JsonNode allocation : allocations) {
            if (allocation.path("JobID").asText().startsWith(job)
                    && statuses.contains(allocation.path("ClientStatus").asText())) {
                return true;
            }
        }
        return false;
    }

    private static void follow(MatchResult example, Path home, String address) throws IOException {
        String file = example.group(2) + ".hcl";
        Files.writeString(home.resolve(file), example.group(1));
        String commands = example.group(3) == null ? "steppe job run -detach " + file : example.group(3);
        for (String command : commands.lines().toList()) {
            if (AWAITING.contains(command.split(" ")[2])) {
                Eventually.passes(() -> run(command, home, address));
            } else {
                run(command, home, address);
            }
        }
    }

    private static void run(String command, Path home, String address) {
        String printed = printed(command + " --address=" + address, home);
        assertFalse(printed.isBlank(), command + " prints nothing");
        assertFalse(printed.contains("warning"), command + "\n" + printed);
    }

    /** The output of a command that succeeds, with its files in {@code home}. */
    private static String printed(String command, Path home) {
        List<String> words = Stream.of(command.split(" "))
                .skip(1)
                .map(word -> word.endsWith(".hcl") ? home.resolve(word).toString() : word)
                .toList();
        return CommandRun.merged(words).endedWith(0).out();
    }
}
