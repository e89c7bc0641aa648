package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.CheckedAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands for jobs, nodes, allocations and deployments, against an agent in this process. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class OperatorCommandsTest {
    private static final String PROMPT = "$ steppe ";

    @TempDir
    private static Path directory;

    @AutoClose
    private static CheckedAgent agent;

    @BeforeAll
    static void start() throws Exception {
        agent = new CheckedAgent(new DevOptions(List.of("east", "west"), true, 4, 0, directory));
    }

    /** Runs a command against the agent. */
    private static CommandRun command(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.add(words[1].equals("pool") ? 3 : 2, "--address=" + agent.address());
        return CommandRun.of(all);
    }

    private static Path file(String name) throws Exception {
        return name.equals("shop.nomad.hcl")
                ? Path.of("examples", name)
                : Path.of(Objects.requireNonNull(OperatorCommandsTest.class.getResource(name))
                        .toURI());
    }

    @Test
    void statusShowsWhateverAnIdNames() throws Exception {
        String address = agent.address();
        String node = new ApiClient(address)
                .await("/v1/nodes", nodes -> !nodes.isEmpty())
                .at("/0/ID")
                .asText();
        CommandRun shown = CommandRun.of("status", "--address=" + address, node);
        assertEquals(0, shown.exitCode(), shown.err());
        assertTrue(shown.out().startsWith("node " + node.substring(0, 8)), shown.out());
        CommandRun listed = CommandRun.of("status", "--address=" + address);
        assertEquals(0, listed.exitCode(), listed.err());
    }

    /** The file has each command, what it prints, and its exit code. */
    @Test
    void printsWhatTheTranscriptSays() throws Exception {
        String expected = Files.readString(file("operator.txt"), StandardCharsets.UTF_8);
        StringBuilder actual = new StringBuilder();
        for (String line :
                expected.lines().filter(line -> line.startsWith(PROMPT)).toList()) {
            String[] words = line.substring(PROMPT.length()).split(" ", -1);
            for (int i = 0; i < words.length; i++) {
                words[i] = words[i].endsWith(".hcl") ? file(words[i]).toString() : found(words[i]);
            }
            CommandRun run = command(words);
            actual.append(line).append('\n').append(masked(run.out() + run.err()));
            actual.append("exit code ").append(run.exitCode()).append("\n\n");
        }
        assertEquals(expected, actual.toString());
    }

    @Test
    void runsSeveralFilesAndNamesTheOneThatIsRefused(@TempDir Path files) throws Exception {
        String job = """
                job "%s" {
                  namespace = "%s"
                  group "g" {
                    count = 0
                    task "t" { driver = "exec" }
                  }
                }
                """;
        String first = Files.writeString(files.resolve("first.hcl"), job.formatted("first", "default"))
                .toString();
        String lost = Files.writeString(files.resolve("lost.hcl"), job.formatted("lost", "undeclared"))
                .toString();
        String last = Files.writeString(files.resolve("last.hcl"), job.formatted("last", "default"))
                .toString();
        String broken = Files.writeString(files.resolve("broken.hcl"), "job {").toString();

        assertTrue(command("job", "run", first, broken).err().contains("broken.hcl"));
        assertTrue(command("job", "run", first, first).err().contains("both have the job first"));
        assertEquals(404, agent.api().get("/v1/job/first").status());
        CommandRun run = command("job", "run", "--detach", first, lost, last);

        assertEquals(1, run.exitCode());
        assertTrue(run.err().startsWith(lost + ": ") && run.err().contains("undeclared"), run.err());
        assertEquals(
                List.of("job first, version 0", "job last, version 0"),
                run.out()
                        .lines()
                        .map(line -> line.substring(0, line.indexOf(':')))
                        .toList());
        List.of("first", "last")
                .forEach(id ->
                        assertEquals(0, command("job", "stop", "--purge", id).exitCode()));
    }

    @Test
    void goesToTheRegionAndNamespaceThatAFileNames(@TempDir Path files) throws Exception {
        String job = """
                job "moved" {
                  region    = "%s"
                  namespace = "%s"
                  update { min_healthy_time = "1ms" }
                  group "g" {
                    task "t" { driver = "%s" }
                  }
                }
                """;
        List<String> paths = new ArrayList<>();
        for (String fields :
                List.of("west default docker", "global default docker", "west far docker", "west far exec")) {
            paths.add(
                    Files.writeString(files.resolve(paths.size() + ".hcl"), job.formatted((Object[]) fields.split(" ")))
                            .toString());
        }
        agent.api()
                .write(
                        "/v1/namespace?region=west",
                        "{\"Name\": \"far\", \"Capabilities\": {\"DisabledTaskDrivers\": [\"exec\"]}}");

        assertTrue(command("job", "run", paths.get(0)).endedWith(0).out().contains("version 0: successful"));
        assertEquals(404, agent.api().get("/v1/job/moved").status());
        assertEquals(
                "west",
                command("job", "plan", "-json", paths.get(0))
                        .document(0)
                        .at("/plans/0/region")
                        .asText());
        command("job", "validate", paths.get(3)).isRefused(1, "not allowed");
        command("job", "run", "-detach", paths.get(0), paths.get(1), paths.get(2))
                .endedWith(0);

        for (String place : List.of("-region=east", "-region=west", "-region=west -namespace=far")) {
            command(("job stop -purge moved " + place).split(" ")).endedWith(0);
        }
        Eventually.equal(
                0, () -> command("namespace", "delete", "-region=west", "far").exitCode());
    }

    @Test
    void printsTheWarningsAboutAJob(@TempDir Path files) throws Exception {
        Path file = Files.writeString(files.resolve("warned.hcl"), """
                job "warned" {
                  group "g" {
                    count = 0
                    restart { render_templates = true }
                    task "t" {
                      driver = "exec"
                      config { command = "/bin/true" }
                    }
                  }
                }
                """);
        String warning = "warning: group \"g\": restart.render_templates";
        for (CommandRun run : List.of(
                command("job", "validate", file.toString()),
                command("job", "plan", file.toString()),
                command("job", "run", "--detach", file.toString()))) {
            assertTrue(run.err().startsWith(warning), run.toString());
        }
        assertEquals(0, command("job", "stop", "--purge", "--detach", "warned").exitCode());
    }

    /** Without what is different in every run: ids, indexes of the log, and where the files are. */
    private static String masked(String text) {
        return text.replaceAll("[^ ]*/([a-z]+.nomad.hcl)", "$1")
                .replaceAll("\\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\\b", "#")
                .replaceAll("\\b[0-9a-f]{8}\\b", "########")
                .replaceAll("modify index: \\d+", "modify index: #")
                .replaceAll("(east|west):\\d+", "$1:#")
                .replaceAll("rollout (east|west)-\\d+-\\d+", "rollout #")
                .replaceAll(" \\d+s +-", " #s     -")
                .replaceAll("Index\" : \\d+", "Index\" : #")
                .replace(agent.address(), "http://east");
    }

    /** Words with a dollar sign are looked up when the command runs. */
    private static String found(String word) throws IOException {
        return switch (word) {
            case "$DEPLOYMENT" ->
                command("job", "status", "--json", "web")
                        .document()
                        .at("/deployment/ID")
                        .asText();
            case "$JOB_WITH_CANARY" -> {
                String healthy = "/deployment/TaskGroups/app/HealthyAllocs";
                Eventually.value(
                        () -> command("job", "status", "--json", "web").document(),
                        web -> web.at("/deployment/Status").asText().equals("running")
                                && web.at(healthy).asInt() > 0);
                yield "web";
            }
            case "$ALLOCATION" -> running("web").path("ID").asText();
            case "$NODE" -> running("web").path("NodeID").asText();
            default -> word;
        };
    }

    /** An allocation of the job, as soon as one runs. */
    private static JsonNode running(String job) {
        JsonNode rows = Eventually.value(
                () -> command("job", "status", "--json", job).document().path("allocations"),
                found -> firstRunning(found).isPresent());
        return firstRunning(rows).orElseThrow();
    }

    private static Optional<JsonNode> firstRunning(JsonNode allocations) {
        return allocations
                .valueStream()
                .filter(row -> row.path("ClientStatus").asText().equals("running")
                        && row.path("DesiredStatus").asText().equals("run"))
                .findFirst();
    }

    @Test
    void readsTheLogOfATaskAndRunsCommandsBesideIt() throws Exception {
        assertEquals(
                0, command("job", "run", file("hello.nomad.hcl").toString()).exitCode());
        String id = running("hello").path("ID").asText();
        Eventually.equal("oops\n", () -> command("alloc", "logs", "-stderr", id).out());
        Eventually.equal(
                "one\ntwo\nthree\n",
                () -> command("alloc", "logs", "-job", "hello").out());
        assertEquals(
                "two\nthree\n",
                command("alloc", "logs", "-tail", "-n", "2", id.substring(0, 8)).out());
        assertEquals(
                "three\n",
                command("alloc", "logs", "--json", "-n=1", id)
                        .document()
                        .path("text")
                        .asText());

        CommandRun plain =
                command("alloc", "exec", "-i=false", "-t=false", id, "sh", "-c", "echo out; echo err >&2; exit 7");
        assertEquals(new CommandRun(7, "out\n", "err\n"), plain);
        CommandRun inTerminal = command("alloc", "exec", "-i=false", "-t", id, "sh", "-c", "test -t 1 && echo yes");
        assertEquals(new CommandRun(0, "yes\r\n", ""), inTerminal);
        CommandRun described =
                command("alloc", "exec", "--json", "-i=false", id, "sh", "-c", "echo $NOMAD_ALLOC_ID; exit 3");
        assertEquals(3, described.exitCode());
        assertEquals("steppe/alloc-exec/v1", described.document().path("schema").asText());
        assertEquals(id + "\n", described.document().path("stdout").asText());
        assertEquals(
                new CommandRun(1, "", "the allocation has the tasks main: name one of them with --task\n"),
                command("alloc", "exec", "-task=other", id, "true"));

        InputStream standardInput = System.in;
        byte[] much = "0123456789abcdef".repeat(20_000).getBytes(StandardCharsets.UTF_8);
        System.setIn(new ByteArrayInputStream(much));
        try {
            CommandRun echoed = command("alloc", "exec", "-t=false", id, "cat");
            assertEquals(new String(much, StandardCharsets.UTF_8), echoed.out());
        } finally {
            System.setIn(standardInput);
        }
        assertEquals(0, command("job", "stop", "hello").exitCode());
        Eventually.equal(
                "complete",
                () -> command("alloc", "status", "--json", id)
                        .document()
                        .at("/allocation/ClientStatus")
                        .asText());
        CommandRun late = command("alloc", "exec", "-i=false", id, "true");
        assertEquals(1, late.exitCode());
        assertTrue(late.err().contains("main"), late.err());
    }

    @Test
    void reportsARolloutThatWaitsForAnOperator() throws Exception {
        String regions = file("regions.nomad.hcl").toString();
        assertEquals(0, command("job", "run", regions).exitCode());
        CommandRun held = command("job", "run", "-json", "-var=west=unhealthy", regions);
        assertEquals(1, held.exitCode(), held.err());
        JsonNode document = held.document();
        assertEquals("held", document.path("outcome").asText(), held.out());
        assertTrue(document.path("remark").asText().contains("steppe rollout release, retry or abort"), held.out());
        JsonNode east = document.at("/deployments/0/deployment");
        assertEquals("blocked", east.path("Status").asText());
        assertEquals("failed", document.at("/deployments/1/deployment/Status").asText());
        assertEquals(
                0, command("deployment", "unblock", east.path("ID").asText()).exitCode());
        Eventually.equal(
                "successful",
                () -> command("rollout", "status", "-json", "-region=west", "regions")
                        .document()
                        .at("/regions/0/status")
                        .asText());
        assertEquals(0, command("job", "stop", "-global", "-purge", "regions").exitCode());
    }

    @Test
    void namesTheAgentThatDoesNotAnswer() throws Exception {
        int port = PortReservations.reserve(1);
        String address = "http://127.0.0.1:" + port;
        assertEquals(
                new CommandRun(
                        1,
                        "",
                        "no agent answers at " + address
                                + ": start one with steppe agent, or name another with --address\n"),
                CommandRun.of("job", "status", "-address=" + address));
        assertEquals(
                new CommandRun(1, "", "\"ftp://x\" is no address of an agent: write it like http://127.0.0.1:4646\n"),
                CommandRun.of("node", "status", "--address", "ftp://x"));
        assertEquals(64, CommandRun.of("job").exitCode());
    }

    @Test
    void completesCommandsAndOptions() {
        String script = CommandRun.of("completion", "bash").out();
        assertTrue(script.startsWith("#!/usr/bin/env bash"), script);
        assertTrue(script.contains("eligibility") && script.contains("-check-index"), script);
    }

    @Test
    void writesAndReadsVariables() throws Exception {
        Path text = Files.writeString(directory.resolve("certificate.txt"), "two\nlines\n");
        CommandRun written =
                command("var", "put", "nomad/jobs/shop", "user=joe", "pass=a=b", "at=\\@home", "text=@" + text);
        assertEquals(0, written.exitCode(), written.err());
        assertTrue(written.out().startsWith("variable nomad/jobs/shop written, index "), written.out());
        String all = command("var", "get", "nomad/jobs/shop").out();
        assertEquals("NAME  VALUE\nat    @home\npass  a=b\ntext  two?lines?\nuser  joe\n", all);
        assertEquals(
                "two\nlines\n",
                command("var", "get", "-item=text", "nomad/jobs/shop").out());
        CommandRun again = command("var", "put", "nomad/jobs/shop", "user=hunter2");
        assertEquals(1, again.exitCode());
        assertTrue(
                again.err().startsWith("variable nomad/jobs/shop exists: replace it with --force or --check-index "),
                again.err());
        CommandRun document = command("var", "put", "-force", "-json", "nomad/jobs/shop", "user=hunter2");
        assertEquals("steppe/var-put/v1", document.document().path("schema").asText());
        long index = document.document().at("/variable/ModifyIndex").asLong();
        assertEquals(
                "variable nomad/jobs/shop has the index " + index + ", not 1: read it again\n",
                command("var", "purge", "-check-index=1", "nomad/jobs/shop").err());
        CommandRun malformed = command("var", "put", "nomad/jobs/shop", "hunter2");
        assertEquals(64, malformed.exitCode());
        for (CommandRun quiet : List.of(written, again, document, malformed, command("var", "list", "nomad/"))) {
            assertTrue(!(quiet.out() + quiet.err()).contains("hunter2"), quiet.toString());
        }
        assertTrue(command("var", "list", "nomad/").out().contains("default    nomad/jobs/shop  " + index));
        assertEquals(
                "variable nomad/jobs/shop purged\n",
                command("var", "purge", "nomad/jobs/shop").out());
        assertEquals(
                "variable nomad/jobs/shop does not exist: list all with steppe var list\n",
                command("var", "get", "nomad/jobs/shop").err());
    }
}
