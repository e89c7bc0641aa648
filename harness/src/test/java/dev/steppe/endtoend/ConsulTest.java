package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client in a process of its own beside the real Consul. */
@StartsProcesses
final class ConsulTest {
    private static final String SLEEPS = """
            "Name": "main", "Driver": "raw_exec", "Config": {"command": "sleep", "args": ["600"]},
            "Resources": {"CPU": 20, "MemoryMB": 20}""";

    @TempDir
    private Path directory;

    private ConsulAgent consul;
    private ApiClient api;

    @Test
    void servicesAndTemplatesOutlastTheClientAndConsul() throws Exception {
        try (ConsulAgent started = new ConsulAgent(directory);
                LocalAgents servers = new LocalAgents(directory);
                AgentFixture clients = AgentFixture.ofClasses(directory)) {
            consul = started.start("");
            int port = LocalAgents.firstOf(4);
            RunningAgent client = clients.start("client", """
                    ports { http = %d }
                    client {
                      enabled = true
                      servers = ["127.0.0.1:%d"]
                      network_interface = "lo"
                      cpu_total_compute = 1000
                      options = { "driver.allowlist" = "raw_exec" }
                    }
                    plugin "raw_exec" { config { enabled = true } }
                    consul {
                      address = "%s"
                      auto_advertise = false
                    }
                    """.formatted(port + 3, port, consul.address()));
            api = LocalAgents.ready(servers.start(
                    "server",
                    port + 2,
                    "server {\nenabled = true\nmembers = { \"1\" = \"127.0.0.1:" + port + "\" }\n}"));
            client.ready();
            awaitAttribute(true);

            rendersWhatNomadRenders();
            templateFollowsServiceAndKey(port + 2);
            servicesOutlastTheClient(clients, client);
            tasksOutlastConsul();

            api.done("DELETE", "/v1/job/web", "");
            Eventually.equal(List.of(), consul::serviceNames);
            awaitFile("reader", "upstreams", "");
        }
    }

    /** The expected text is what Nomad 1.11.3 wrote with the same data. */
    private void rendersWhatNomadRenders() throws Exception {
        for (String line : resource("consul-data.tsv").lines().toList()) {
            String[] request = line.split("\t", -1);
            consul.api().write(request[0], request[1]);
        }
        Eventually.equal(5, () -> consul.api().read("health/service/shop").size());
        submit("functions", "", """
                , "Templates": [{"DestPath": "local/out", "EmbeddedTmpl": %s}]""".formatted(new TextNode(resource("consul-functions.tpl"))));
        awaitFile("functions", "out", resource("consul-functions-of-nomad.txt"));
        api.done("DELETE", "/v1/job/functions", "");
    }

    /** @param httpPort of something that passes the service's check */
    private void templateFollowsServiceAndKey(int httpPort) throws Exception {
        submit("reader", "", """
                , "Templates": [
                  {"DestPath": "local/word", "Envvars": true, "Splay": 0, "EmbeddedTmpl": "W={{ key `word` }}"},
                  {"DestPath": "local/upstreams", "ChangeMode": "noop",
                   "EmbeddedTmpl": "{{ range service `blue.web` }}{{ .Address }}:{{ .Port }}{{ end }}"}]""");
        awaitEvent("reader", "Missing: key \"word\"");
        consul.api().write("kv/word", "one");
        awaitFile("reader", "upstreams", "");

        String answer = submit("web", """
                "Networks": [{"ReservedPorts": [{"Label": "http", "Value": %d}]}],
                "Services": [{"Name": "web", "PortLabel": "http", "Tags": ["blue"], "Meta": {"dc": "${node.datacenter}"},
                  "EnableTagOverride": true, "Weights": {"Passing": 5, "Warning": 2},
                  "TaggedAddresses": {"wan": "${attr.unique.network.ip-address}"},
                  "Checks": [
                    {"Type": "http", "Path": "/v1/status/leader", "Interval": "1s", "Timeout": "10s", "Notes": "n"},
                    {"Type": "tcp", "Interval": "1s", "Timeout": "10s"},
                    {"Type": "http", "Path": "/v1/status/leader", "TLSServerName": "a", "Interval": "1s", "Timeout": "10s"},
                    {"Type": "script", "TaskName": "main", "Command": "true", "Interval": "1s", "Timeout": "10s"}]}],
                """.formatted(httpPort), "");
        assertEquals("", answer);
        awaitFile("reader", "upstreams", "127.0.0.1:" + httpPort);
        JsonNode web = consul.api().read("health/service/web").get(0);
        assertEquals("dc1", web.at("/Service/Meta/dc").asText());
        assertEquals(5, web.at("/Service/Weights/Passing").asInt());
        assertTrue(web.at("/Service/EnableTagOverride").asBoolean());
        assertEquals("127.0.0.1", web.at("/Service/TaggedAddresses/wan/Address").asText());
        assertTrue(web.findValuesAsText("Notes").contains("n"), web.toString());
        assertTrue(web.findValuesAsText("Type").containsAll(List.of("http", "tcp", "ttl")), web.toString());

        String maintenance =
                "agent/service/maintenance/" + web.at("/Service/ID").asText() + "?enable=";
        follows(maintenance + true, "", "upstreams", "");
        follows(maintenance + false, "", "upstreams", "127.0.0.1:" + httpPort);
        follows("kv/word", "two", "word", "W=two");
        awaitRestarts("reader", 1);
    }

    private void follows(String path, String body, String file, String text) throws Exception {
        long startNs = System.nanoTime();
        consul.api().write(path, body);
        awaitFile("reader", file, text);
        System.out.println("local/" + file + " followed Consul after "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) + " ms");
    }

    private void servicesOutlastTheClient(AgentFixture clients, RunningAgent client) throws Exception {
        submit("brief", "", ", \"Services\": [{\"Name\": \"brief\"}, {\"Name\": \"bad\", \"Meta\": {\"a.b\": \"c\"}}]");
        awaitEvent("brief", "The service \"bad\" is not registered: Consul responds 400");
        for (String id : List.of("_nomad-task-1", "_steppe-0123456789ab-1")) {
            consul.api()
                    .write(
                            "agent/service/register",
                            "{\"ID\": \"" + id + "\", \"Name\": \"" + id.substring(1, 6) + "\"}");
        }
        Eventually.equal(List.of("brief", "nomad", "shop", "stepp", "web"), consul::serviceNames);
        JsonNode before = consul.api().read("health/service/web").at("/0/Service");

        client.kill();
        api.done("DELETE", "/v1/job/brief", "");
        clients.start("client").ready();
        Eventually.equal(List.of("nomad", "shop", "stepp", "web"), consul::serviceNames);
        Eventually.equal(
                before, () -> consul.api().read("health/service/web?passing").at("/0/Service"));
        follows("kv/word", "three", "word", "W=three");
        awaitRestarts("reader", 2);
    }

    private void tasksOutlastConsul() throws Exception {
        String upstreams = file("reader", "upstreams");
        consul.close();
        awaitEvent("reader", "The templates stay as they are: Consul at http://" + consul.address());
        awaitAttribute(false);
        assertFalse(upstreams.isEmpty());
        assertEquals(upstreams, file("reader", "upstreams"));

        consul.start("");
        awaitAttribute(true);
        Eventually.equal(
                1, () -> consul.api().read("health/service/web?passing").size());
        awaitEvent("reader", "missing is key \"word\"");
        assertEquals("W=three", file("reader", "word"));
        awaitRestarts("reader", 2);
        awaitRestarts("web", 0);
        consul.api().write("kv/word", "three");
    }

    /** Submits a service of one task, which outlasts a slow restart of its client. Returns the warnings. */
    private String submit(String job, String ofGroup, String ofTask) throws Exception {
        return api.writeRepeatable("/v1/jobs", """
                {"Job": {"ID": "%s", "TaskGroups": [{"Name": "main", %s "Tasks": [{%s %s}],
                  "Disconnect": {"LostAfter": "10m", "Replace": false}}]}}""".formatted(job, ofGroup, SLEEPS, ofTask))
                .path("Warnings")
                .asText();
    }

    private void awaitAttribute(boolean isPresent) throws Exception {
        String node =
                api.await("/v1/nodes", nodes -> !nodes.isEmpty()).at("/0/ID").asText();
        api.await("/v1/node/" + node, found -> found.path("Attributes").has("consul.version") == isPresent);
    }

    private void awaitEvent(String job, String part) throws Exception {
        api.await(
                "/v1/job/" + job + "/allocations",
                rows -> rows.findValuesAsText("DisplayMessage").stream().anyMatch(message -> message.contains(part)));
    }

    private void awaitRestarts(String job, int count) throws Exception {
        api.await("/v1/job/" + job + "/allocations", rows -> {
            JsonNode task = rows.at("/0/TaskStates/main");
            return rows.size() == 1
                    && task.path("State").asText().equals("running")
                    && task.path("Restarts").asInt() == count;
        });
    }

    private String file(String job, String name) throws Exception {
        String id = api.await("/v1/job/" + job + "/allocations", rows -> !rows.isEmpty())
                .at("/0/ID")
                .asText();
        ApiClient.Reply reply = api.get("/v1/client/fs/cat/" + id + "?path=main/local/" + name);
        return reply.status() == 200 ? reply.text() : "no file: " + reply.text();
    }

    private void awaitFile(String job, String name, String text) {
        Eventually.equal(text, () -> file(job, name));
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ConsulTest.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
