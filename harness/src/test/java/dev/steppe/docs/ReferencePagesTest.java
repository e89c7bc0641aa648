package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.config.Setting;
import dev.steppe.agent.config.SettingTable;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.DevAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.agent.routing.RouteNotes;
import dev.steppe.cli.CommandRun;
import dev.steppe.cli.SteppeMain;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The references of settings, commands and routes are what the tables in the code give, and these describe everything.
 * {@code -Dsteppe.rewrite=true} rewrites the pages.
 */
final class ReferencePagesTest {
    private static final Path PAGES = Path.of("../engine/docs/reference");
    /** One of each block with a label; without it, the reader would not look for the block's settings. */
    private static final String LABELLED_BLOCKS = """
            data_dir = "/var/lib/steppe"
            other_region "east" { members = { "1" = "127.0.0.1:5647" } }
            plugin "raw_exec" {}
            audit {
              sink "file" {}
            }
            client {
              host_volume "data" { path = "/srv/data" }
              host_network "local" { cidr = "127.0.0.0/8" }
            }
            """;

    @TempDir
    Path directory;

    private static void assertCurrent(String name, String generated) throws IOException {
        Path page = PAGES.resolve(name);
        if (Boolean.getBoolean("steppe.rewrite")) {
            Files.writeString(page, generated);
        }
        List<String> expected = generated.lines().toList();
        List<String> actual = Files.readAllLines(page);
        String advice = name + " is out of date: run the command in its first line";
        for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
            assertEquals(expected.get(i), actual.get(i), advice);
        }
        assertEquals(expected.size(), actual.size(), advice);
    }

    private Path configuration() throws IOException {
        return Files.writeString(directory.resolve("agent.hcl"), LABELLED_BLOCKS);
    }

    @Test
    void describesEverySettingThatAnAgentReadsAndNoOther() throws Exception {
        List<Setting> read = new ArrayList<>();
        for (Map<String, String> role : List.of(
                Map.of("server.enabled", "true"),
                Map.of("client.enabled", "true", "client.servers", "[\"127.0.0.1\"]"))) {
            read.addAll(AgentConfigReader.read(List.of(configuration()), Map.of(), role)
                    .settings());
        }
        List<SettingTable.Entry> entries = SettingTable.topics().stream()
                .flatMap(topic -> topic.entries().stream())
                .filter(entry -> !entry.meaning().isBlank())
                .toList();
        assertEquals(
                List.of(),
                read.stream()
                        .filter(setting -> entries.stream().noneMatch(entry -> entry.describes(setting)))
                        .map(Setting::path)
                        .toList(),
                "describe these settings in SettingTable");
        assertEquals(
                List.of(),
                entries.stream()
                        .filter(entry -> read.stream().noneMatch(entry::describes))
                        .toList(),
                "no agent reads these settings");
        assertCurrent("agent-settings.md", SettingsPage.of(read));
    }

    @Test
    void explainsASettingWithItsMeaningAndTheDefaultThatApplies() throws IOException {
        String printed = CommandRun.of(
                        "config", "explain", "--describe", "--config", configuration(), "--set", "server.enabled=true")
                .endedWith(0)
                .out();
        assertLinesMatch(
                List.of(
                        ">> other settings >>",
                        "# How long a key signs identities.",
                        "server.root_key_rotation_threshold = 720h0m0s    # default",
                        ">> other settings >>",
                        "# Whether tasks may only read the volume.",
                        "client.host_volume.data.read_only = false    # default",
                        ">> other settings >>"),
                printed.lines().toList());
    }

    @Test
    void describesEveryCommandAndArgument() throws IOException {
        CommandSpec root = SteppeMain.commandLine().getCommandSpec();
        Set<String> undescribed = new TreeSet<>();
        CommandsPage.withDescendants(root).forEach(command -> {
            if (String.join("", command.usageMessage().description()).isBlank()) {
                undescribed.add(command.qualifiedName());
            }
            command.args().stream()
                    .filter(argument -> !argument.hidden()
                            && String.join("", argument.description()).isBlank())
                    .forEach(argument -> undescribed.add(command.qualifiedName() + " " + argument));
        });
        assertEquals(Set.of(), undescribed);
        assertCurrent("commands.md", CommandsPage.of(root));
    }

    @Test
    void describesEveryRouteWithItsRightsAndParameters() throws Exception {
        JsonNode document;
        DevOptions options = new DevOptions(List.of("global"), false, 0, 0, directory);
        try (DevAgent agent = DevAgent.start(options, ServerWorld.real().with(new HaltSwitch.Recorder()))) {
            document = new ApiClient(agent.addresses().get("global")).read("/v1/openapi.json");
        }
        List<RoutesPage.Operation> operations = RoutesPage.operations(document);
        assertTrue(operations.size() > 100, "routes found: " + operations.size());
        Set<String> undescribed = new TreeSet<>();
        for (RoutesPage.Operation operation : operations) {
            for (String field : List.of("/summary", "/tags/0", "/x-rights")) {
                if (operation.fields().at(field).asText().isBlank()) {
                    undescribed.add(operation + " lacks " + field);
                }
            }
            operation
                    .queryParameters()
                    .filter(parameter -> parameter.path("description").asText().isBlank())
                    .forEach(parameter ->
                            undescribed.add("the parameter " + parameter.path("name") + " lacks a description"));
        }
        assertEquals(Set.of(), undescribed);
        Set<String> unserved = new TreeSet<>(RouteNotes.DETAILS.keySet());
        operations.forEach(operation -> unserved.remove(operation.toString()));
        assertEquals(Set.of(), unserved, "notes on routes that do not exist");
        assertCurrent("routes.md", RoutesPage.of(document));
    }
}
