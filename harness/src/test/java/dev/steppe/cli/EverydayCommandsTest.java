package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.dev.CheckedAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the manual asks of an operator needs neither Nomad's command nor curl. */
@Tag("system")
final class EverydayCommandsTest {
    @TempDir
    private static Path directory;

    @AutoClose
    private static CheckedAgent agent;

    @BeforeAll
    static void start() throws Exception {
        agent = new CheckedAgent(new DevOptions(List.of("global"), false, 3, 0, directory.resolve("data")));
        agent.api().await("/v1/nodes", nodes -> nodes.size() == 3);
    }

    private static CommandRun steppe(String line, Object... more) {
        return CommandRun.of(line.split(" "), more, "--address=" + agent.address());
    }

    private static String out(String line, Object... more) {
        return steppe(line, more).endedWith(0).out();
    }

    private static JsonNode read(String path) throws IOException {
        return steppe("operator api " + path).document(0);
    }

    private static Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "input", ".hcl"), text);
    }

    private static Path job(String id, String settings, String image) throws IOException {
        return file("""
                job "%s" {
                  %s
                  group "g" {
                    task "t" {
                      driver = "docker"
                      config { image = "%s" }
                    }
                  }
                }
                """.formatted(id, settings, image));
    }

    @Test
    void historyListsAndComparesTheVersionsThatInspectPrints() throws Exception {
        out("job run -detach", job("shop", "", "shop:1"));
        out("job run -detach", job("shop", "", "shop:2"));
        out("operator api /v1/job/shop/versions/good/tag", file("{\"Version\": 0}"));

        List<String> lines = out("job history shop").lines().toList();
        assertEquals(
                List.of('V', '1', '0'),
                lines.stream().map(line -> line.charAt(0)).toList());
        assertTrue(lines.get(2).endsWith("Z  good"), lines.get(2));
        assertTrue(out("job history -p shop").contains("image: \"shop:1\" -> \"shop:2\""));
        assertTrue(out("job history -diff-version 1 -version good shop").contains("\"shop:2\" -> \"shop:1\""));
        assertFalse(out("job history -full -version 0 shop").contains("shop:2"));
        assertTrue(out("job inspect --help").contains("--with-vars"));
        steppe("job history --version 7 shop").isRefused(1, "choose one of 1, 0 (good)");

        assertTrue(out("job inspect -hcl shop").contains("config { image = \"shop:2\" }"));
        out("job run -detach", Files.writeString(directory.resolve("old.json"), out("job inspect -version 0 shop")));
        JsonNode newest = steppe("job inspect shop").document(0).path("Job");
        assertEquals(2, newest.path("Version").asInt());
        assertEquals("shop:1", newest.findValue("image").asText());

        out("job run -detach", file(out("job inspect shop").replace("shop:1", "shop:3")));
        steppe("job inspect -hcl shop").isRefused(1, "no file is kept for version 3");
    }

    @Test
    void runsAJobWithItsFileAndVariablesAndKeepsResourcesOnRequest() throws Exception {
        String text = """
                variable "cpu" {}
                variable "image" {}
                job "sized" {
                  group "g" {
                    count = 0
                    task "t" {
                      driver = "docker"
                      config { image = var.image }
                      resources { cpu = var.cpu }
                    }
                  }
                }
                """;
        Path images = file("image = \"a:1\"");
        out("job run -detach -var cpu=200 -var-file", images, file(text));
        out("job run -detach -preserve-resources -var cpu=300 -var image=a:2 -var-file", images, file(text));

        JsonNode task = read("/v1/job/sized").at("/TaskGroups/0/Tasks/0");
        assertEquals("a:2", task.at("/Config/image").asText());
        assertEquals(200, task.at("/Resources/CPU").asInt());
        JsonNode source = read("/v1/job/sized/submission?version=0");
        assertEquals(text, source.path("Source").asText());
        assertEquals("{\"cpu\":\"200\"}", source.path("VariableFlags").toString());
        assertEquals("image = \"a:1\"", source.path("Variables").asText());
    }

    @Test
    void purgesAnEmptyNode() throws Exception {
        try (CheckedAgent own = new CheckedAgent(directory.resolve("purged"), 2, "global")) {
            String id = own.api()
                    .await("/v1/nodes", nodes -> nodes.size() == 2)
                    .at("/0/ID")
                    .asText();
            CommandRun run = CommandRun.of("node", "purge", "--address=" + own.address(), id.substring(0, 8));
            assertEquals(
                    "node " + id.substring(0, 8) + " purged\n", run.endedWith(0).out());
            assertEquals(404, own.api().get("/v1/node/" + id).status());
        }
    }

    @Test
    void dispatchesAChildOnceForEachToken() throws Exception {
        out("job run", job("convert", "type = \"batch\"\nparameterized { meta_required = [\"size\"] }", "a"));
        String line =
                "job dispatch -json -meta size=a=b -priority 70 -id-prefix-template film -idempotency-token x&y convert";
        String child = steppe(line, file("hi")).document(0).path("jobId").asText();
        assertTrue(child.startsWith("convert/dispatch-film-"), child);
        assertEquals(child, steppe(line, file("hi")).document(0).path("jobId").asText());

        JsonNode job = steppe("job inspect " + child).document(0).path("Job");
        assertEquals("a=b", job.at("/Meta/size").asText());
        assertEquals("aGk=", job.path("Payload").asText());
        assertEquals(70, job.path("Priority").asInt());
        steppe("job dispatch convert").isRefused(1, "size");
        steppe("job dispatch convert", directory).isRefused(1, "is no file that can be read");
    }

    @Test
    void launchesAPeriodicJobNow() throws Exception {
        out("job run", job("report", "type = \"batch\"\nperiodic { crons = [\"0 0 1 1 *\"] }", "a"));
        String child = steppe("job periodic force -json report")
                .document(0)
                .path("jobId")
                .asText();
        assertEquals("report", read("/v1/job/" + child).path("ParentID").asText());
    }

    @Test
    void startsAStoppedJobWithItsCountAndItsFile() throws Exception {
        String update = "update { min_healthy_time = \"1ms\" }";
        out("job run", job("web", update, "web:1"));
        out("job scale web 2");
        out("job run -preserve-counts", job("web", update, "web:2"));
        steppe("job start web").isRefused(1, "is not stopped");
        String evaluation = steppe("job eval -json -force-reschedule web")
                .document(0)
                .at("/evaluation/JobID")
                .asText();
        assertEquals("web", evaluation);

        ObjectNode body = (ObjectNode) steppe("job inspect web").document(0);
        body.withObject("/Job").put("Priority", 60);
        ObjectNode source = body.putObject("Submission").put("Format", "hcl2").put("Source", "# as written");
        source.putObject("VariableFlags").put("size", "2");
        out("operator api /v1/jobs", file(body.toString()));
        out("job stop web");
        out("job start -detach web");
        JsonNode job = read("/v1/job/web");
        assertFalse(job.path("Stop").asBoolean());
        assertEquals(2, job.at("/TaskGroups/0/Count").asInt());
        CommandRun kept = steppe("job inspect -hcl -with-vars web").endedWith(0);
        assertEquals("# as written", kept.out());
        assertEquals("-var size=2", kept.err().strip());
    }

    @Test
    void startsAStoppedJobOfRegions() throws Exception {
        out(
                "job run",
                job("wide", "update { min_healthy_time = \"1ms\" }\nmultiregion {\nregion \"global\" {}\n}", "a"));
        out("job stop wide");
        out("job start wide");
        assertFalse(read("/v1/job/wide").path("Stop").asBoolean());
    }

    @Test
    void registersAndDeletesAHostVolume() throws Exception {
        String node = read("/v1/nodes").path(0).path("ID").asText();
        Path file = file("""
                type = "host"
                name = "data"
                node_id = "%s"
                host_path = "/srv/data"
                capacity = "2 GiB"
                capability {
                  access_mode = "single-node-reader-only"
                  attachment_mode = "file-system"
                }
                """.formatted(node));
        JsonNode volume = steppe("volume register -json", file).document(0).path("volume");
        assertEquals(2L << 30, volume.path("CapacityBytes").asLong());
        assertEquals(
                "single-node-reader-only",
                volume.at("/RequestedCapabilities/0/AccessMode").asText());

        String id = volume.path("ID").asText();
        steppe("volume deregister " + id).isRefused(1, "steppe volume delete");
        out("volume delete " + id);
        assertEquals(0, read("/v1/volumes").size());
        steppe("volume create", file("type = \"csi\"")).isRefused(1, "must be \"host\"");
    }

    @Test
    void theGeneralCommandReachesAnyRouteOfItsAgentOnly() throws Exception {
        String name = read("/v1/nodes").path(1).path("Name").asText();
        JsonNode found = steppe("operator api /v1/nodes -filter", "Name == \"" + name + "\"")
                .document(0);
        assertEquals(
                List.of(name),
                found.valueStream().map(node -> node.path("Name").asText()).toList());
        assertTrue(steppe("operator api -headers /v1/nodes?per_page=1")
                .endedWith(0)
                .err()
                .contains("nexttoken"));
        steppe("operator api /v1/job/absent").isRefused(1, "status 404");
        steppe("operator api", agent.address() + "/v1/jobs").isRefused(64, "must begin with /v1/");
        steppe("operator api", "/v1/job/a b").isRefused(64, "must be encoded");
    }

    @Test
    void showsTheHealthOfAnAgent() {
        assertEquals("server: ok", out("agent-health").lines().findFirst().orElseThrow());
    }

    @Test
    void followsTheLogUntilTheAgentEnds() throws Exception {
        StringWriter out = new StringWriter();
        FutureTask<Integer> monitor;
        try (CheckedAgent own = new CheckedAgent(directory.resolve("monitored"), 1, "global")) {
            String address = "--address=" + own.address();
            monitor = new FutureTask<>(
                    () -> CommandRun.execute(out, new StringWriter(), "monitor", "-log-level=debug", address));
            new Thread(monitor, "monitor").start();
            Eventually.holds("the line is printed", () -> {
                System.getLogger("dev.steppe").log(System.Logger.Level.DEBUG, "a line for the monitor");
                return out.toString().contains("a line for the monitor");
            });
        }
        assertEquals(1, monitor.get());
    }

    @Test
    void namesNomadsCommandOnlyWhereItWorks() {
        steppe("job tag apply").isRefused(64, "the nomad command works with Steppe: run nomad job tag");
        steppe("agent-info").isRefused(64, "run nomad agent-info");
        assertFalse(steppe("job fly").endedWith(64).err().contains("nomad"));
    }
}
