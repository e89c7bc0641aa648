package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.SchemaCheck;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.model.acl.Secrets;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The routes of ACLs at an agent in a process of its own, with the statuses that Nomad has. */
@StartsProcesses
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class AclRoutesTest {
    private static final String ROOT = "5f3f6505-b5cd-4e21-a416-24b591b96354";

    @TempDir
    private Path directory;

    private final List<String> secrets = new ArrayList<>(List.of(ROOT));
    private ApiClient api = new ApiClient("");

    @Test
    void managesTokensAndKeepsTheirSecretsOutOfEveryFile() throws Exception {
        Map<String, String> contents = new TreeMap<>();
        try (AgentFixture agents = AgentFixture.ofClasses(directory)) {
            RunningAgent agent = agents.start("server", """
                    log_level = "trace"
                    server {
                      enabled = true
                      members = { "1" = "HOST:4647" }
                    }
                    acl {
                      enabled                  = true
                      token_min_expiration_ttl = "10ms"
                    }
                    """);
            agents.awaitReady();
            api = agent.api();
            bootstrapsOnceForEachReset();
            String secret = aTokenSeesOnlyWhatIsItsOwn();
            exchangesAOneTimeTokenOnce(secret);
            collectsAnExpiredToken();
            respondsInTheFormsThatItDescribes();
            contents.put("metrics", send(200, "", "GET", "/v1/metrics", "").text());
            AgentClient operator = AgentClient.of(agent.address(), "", "").withToken(ROOT);
            try (InputStream snapshot = new GZIPInputStream(operator.open("/v1/operator/snapshot"))) {
                contents.put("snapshot", text(snapshot.readAllBytes()));
            }
            agent.stop();
        }
        assertTrue(contents.get("snapshot").contains(Secrets.hash(ROOT)), "the search can read the snapshot");
        try (Stream<Path> files = Files.walk(directory)) { // The agent's log is among them.
            for (Path found : files.filter(Files::isRegularFile).toList()) {
                contents.put(found.toString(), text(Files.readAllBytes(found)));
            }
        }
        contents.forEach((name, content) -> secrets.forEach(secret -> assertFalse(content.contains(secret), name)));
    }

    private void bootstrapsOnceForEachReset() throws Exception {
        send(403, "", "GET", "/v1/jobs", "");
        send(400, "", "POST", "/v1/acl/bootstrap", "{'BootstrapSecret': 'short'}");
        long index = Eventually.value(
                        () -> api.send("POST", "/v1/acl/bootstrap", "{\"BootstrapSecret\": \"" + ROOT + "\"}"),
                        reply -> reply.status() == 200)
                .index();
        assertEquals(
                "ACL bootstrap already done (reset index: " + index + ")",
                send(400, "", "POST", "/v1/acl/bootstrap", "").text());
        Files.writeString(directory.resolve("server/server/acl-bootstrap-reset"), index + "\n");
        secretOf(send(200, "", "POST", "/v1/acl/bootstrap", "").json());
        send(400, "", "POST", "/v1/acl/bootstrap", "");
        send(200, ROOT, "GET", "/v1/jobs", "");
        send(403, "", "GET", "/v1/jobs", ""); // Not from the shared response to the request before.
    }

    private String aTokenSeesOnlyWhatIsItsOwn() throws Exception {
        send(200, ROOT, "PUT", "/v1/acl/policy/own", "{'Name': 'own', 'Rules': 'node { policy = \\'read\\' }'}");
        send(200, ROOT, "PUT", "/v1/acl/policy/other", "{'Name': 'other'}");
        send(400, ROOT, "PUT", "/v1/acl/policy/task", "{'Name': 'task', 'JobACL': {'JobID': 'shop'}}");
        send(
                400,
                ROOT,
                "PUT",
                "/v1/acl/policy/typo",
                "{'Name': 'typo', 'Rules': 'namespace \\'a\\' { polcy = \\'deny\\' }'}");
        String role = "{'Name': 'readers', 'Policies': [{'Name': 'own'}]}";
        send(200, ROOT, "POST", "/v1/acl/role", role);
        assertEquals(
                "role with name readers already exists",
                send(400, ROOT, "POST", "/v1/acl/role", role).text());
        JsonNode token = send(200, ROOT, "PUT", "/v1/acl/token", "{'Type': 'client', 'Roles': [{'Name': 'readers'}]}")
                .json();
        String secret = secretOf(token);
        String accessor = token.path("AccessorID").asText();
        String path = "/v1/acl/token/" + accessor;

        assertEquals(
                List.of("own"),
                send(200, secret, "GET", "/v1/acl/policies", "").json().findValuesAsText("Name"));
        send(403, secret, "GET", "/v1/acl/policy/other", "");
        send(403, secret, "GET", "/v1/acl/tokens", "");
        send(403, secret, "PUT", "/v1/acl/token", "{'Type': 'management'}");
        send(403, secret, "DELETE", "/v1/acl/policy/own", "");
        send(403, accessor, "GET", "/v1/acl/token/self", "");
        assertEquals(
                token,
                api.send("GET", path, "", "Authorization", "Bearer " + secret).json());
        assertEquals(
                "", send(200, ROOT, "GET", path, "").json().path("SecretID").asText());
        send(400, ROOT, "POST", path, "{'AccessorID': '" + accessor + "', 'Type': 'management', 'Global': true}");
        return secret;
    }

    private void exchangesAOneTimeTokenOnce(String secret) throws Exception {
        String oneTime = send(200, secret, "POST", "/v1/acl/token/onetime", "")
                .json()
                .at("/OneTimeToken/OneTimeSecretID")
                .asText();
        secrets.add(oneTime);
        String body = "{'OneTimeSecretID': '" + oneTime + "'}";
        assertEquals(
                secret,
                send(200, "", "POST", "/v1/acl/token/onetime/exchange", body)
                        .json()
                        .at("/Token/SecretID")
                        .asText());
        send(403, "", "POST", "/v1/acl/token/onetime/exchange", body);
    }

    private void collectsAnExpiredToken() throws Exception {
        send(400, ROOT, "PUT", "/v1/acl/token", "{'Type': 'management', 'ExpirationTTL': '25h'}");
        JsonNode token = send(200, ROOT, "PUT", "/v1/acl/token", "{'Type': 'management', 'ExpirationTTL': '20ms'}")
                .json();
        String secret = secretOf(token);
        Eventually.passes(() -> send(500, secret, "GET", "/v1/acl/token/self", ""));
        send(403, secret, "GET", "/v1/jobs", "");
        Eventually.passes(() -> {
            send(200, ROOT, "PUT", "/v1/system/gc", "");
            send(404, ROOT, "GET", "/v1/acl/token/" + token.path("AccessorID").asText(), "");
        });
    }

    private void respondsInTheFormsThatItDescribes() throws Exception {
        JsonNode document = send(200, ROOT, "GET", "/v1/openapi.json", "").json();
        SchemaCheck check = new SchemaCheck(document);
        for (String route : List.of("policies", "policy/{name}", "roles", "tokens", "token/self")) {
            String path = "/v1/acl/" + route;
            JsonNode schema =
                    document.path("paths").path(path).at("/get/responses/200/content/application~1json/schema");
            assertFalse(schema.isMissingNode(), path);
            check.check(
                    path,
                    send(200, ROOT, "GET", path.replace("{name}", "own"), "").json(),
                    schema);
        }
        assertEquals(List.of(), check.violations());
    }

    private String secretOf(JsonNode token) {
        String secret = token.path("SecretID").asText();
        secrets.add(secret);
        return secret;
    }

    private ApiClient.Reply send(int status, String secret, String method, String path, String body)
            throws IOException, InterruptedException {
        ApiClient.Reply reply = api.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", secret);
        assertEquals(status, reply.status(), method + " " + path + ": " + reply.text());
        return reply;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
