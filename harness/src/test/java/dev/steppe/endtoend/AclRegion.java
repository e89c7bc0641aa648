package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.base.OperatingFault;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;

/** A server with ACLs and a client without an {@code acl} block, both in this process and without TLS. */
final class AclRegion implements AutoCloseable {
    /** The secret of a management token. */
    static final String ROOT = "5f3f6505-b5cd-4e21-a416-24b591b96354";

    /** Has a quiet task; a test that needs lines follows another stream. */
    private static final String JOB = """
        {'Job': {'ID': '%s', 'Namespace': '%s', 'TaskGroups': [{'Name': 'g', 'Scaling': {'Min': 1, 'Max': 100},
          'Tasks': [{'Name': 't', 'Driver': 'raw_exec', 'Resources': {'CPU': 20, 'MemoryMB': 16},
            'Config': {'command': 'sh', 'args': ['-c', 'echo started; exec sleep 600']}}]}]}}
        """;

    private final Path directory;
    private final LocalAgents agents;
    private final int port = LocalAgents.firstOf(2);
    private AgentProcess server;
    private ApiClient api;
    private AgentProcess client;

    AclRegion(Path directory) throws Exception {
        this.directory = directory;
        agents = new LocalAgents(directory);
        server = startServer();
        api = LocalAgents.ready(server);
        client = startClient();
        LocalAgents.ready(client);
        Eventually.passes(() -> send(200, "", "PUT", "/v1/acl/bootstrap", "{'BootstrapSecret': '" + ROOT + "'}"));
        ApiClient ofClient = new ApiClient(client.address());
        Eventually.equal(
                403, () -> ofClient.send("GET", "/v1/client/metadata", "").status());
    }

    private AgentProcess startServer() throws OperatingFault, IOException {
        return agents.start("server", """
        server {
          enabled = true
          members = { "1" = "127.0.0.1:%d" }
        }
        acl {
          enabled                  = true
          token_min_expiration_ttl = "10ms"
        }
        """.formatted(port));
    }

    private AgentProcess startClient() throws OperatingFault, IOException {
        return agents.start("client", """
        client {
          enabled = true
          servers = ["127.0.0.1:%d"]
        }
        plugin "raw_exec" { config { enabled = true } }
        """.formatted(port));
    }

    String server() {
        return server.address();
    }

    String client() {
        return client.address();
    }

    /** Ends the server, and starts the client again. */
    void restartClientAlone() throws OperatingFault, IOException {
        agents.end(server);
        agents.end(client);
        client = startClient();
    }

    /** Ends both agents, and starts them again. */
    void restart() throws OperatingFault, IOException {
        restartClientAlone();
        server = startServer();
        api = LocalAgents.ready(server);
        LocalAgents.ready(client);
    }

    static String job(String namespace, String id) {
        return JOB.formatted(id, namespace);
    }

    /** Runs a job, and returns its allocation when the task has written its line. */
    JsonNode run(String namespace, String id) throws Exception {
        manage("PUT", "/v1/jobs", job(namespace, id));
        String path = "/v1/job/" + id + "/allocations?namespace=" + namespace;
        JsonNode allocation = Eventually.value(
                () -> manage("GET", path, "").path(0),
                row -> row.path("ClientStatus").asText().equals("running"));
        String log = "/v1/client/fs/cat/" + allocation.path("ID").asText() + "?path=alloc/logs/t.stdout.0";
        Eventually.equal("started\n", () -> send(200, ROOT, "GET", log, "").text());
        return manage("GET", "/v1/allocation/" + allocation.path("ID").asText(), "");
    }

    /** Writes a policy; single quotes in its rules stand for double ones. */
    void policy(String name, String rules) throws Exception {
        manage(
                "PUT",
                "/v1/acl/policy/" + name,
                "{'Name': '" + name + "', 'Rules': '"
                        + rules.replace("'", "\\'").replace("\n", "\\n") + "'}");
    }

    /** The secret of a new token with a policy of its own. */
    String token(String policy, String rules) throws Exception {
        policy(policy, rules);
        return manage("PUT", "/v1/acl/token", "{'Type': 'client', 'Global': true, 'Policies': ['" + policy + "']}")
                .path("SecretID")
                .asText();
    }

    void delete(String secret) throws Exception {
        String accessor = send(200, secret, "GET", "/v1/acl/token/self", "")
                .json()
                .path("AccessorID")
                .asText();
        manage("DELETE", "/v1/acl/token/" + accessor, "");
    }

    JsonNode manage(String method, String path, String body) throws IOException, InterruptedException {
        return send(200, ROOT, method, path, body).json();
    }

    /** Sends a request to the server; single quotes in the body stand for double ones. */
    Reply send(int status, String secret, String method, String path, String body)
            throws IOException, InterruptedException {
        Reply reply = api.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", secret);
        assertEquals(status, reply.status(), method + " " + path + ": " + reply.text());
        return reply;
    }

    @Override
    public void close() {
        agents.close();
        TaskProcesses.kill(directory); // Tasks outlive their clients.
    }
}
