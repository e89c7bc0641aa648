package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.RSAPublicKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server and a client in this process, and tasks whose tokens and sockets the test uses in their place. */
@StartsProcesses
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class WorkloadIdentityTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String ROOT = AclRegion.ROOT;
    private static final String OWN = "/v1/var/nomad/jobs/shop";
    private static final String FOREIGN = "/v1/var/nomad/jobs/bank";

    private static final String JOB = """
        {'Job': {'ID': 'shop', 'TaskGroups': [{'Name': 'g', 'Tasks': [{'Name': 't', 'Driver': 'raw_exec',
          'Resources': {'CPU': 20, 'MemoryMB': 16}, 'Env': {'ADDRESS': '${NOMAD_UNIX_ADDR}'},
          'Config': {'command': 'sh', 'args': ['-c', 'env > local/new; mv local/new local/env; exec sleep 600']},
          'Identity': {'Env': true, 'File': true}, 'Identities': [%s]}]}]}}
        """;

    @TempDir
    private Path directory;

    private LocalAgents agents;
    private AgentProcess client;
    private ApiClient api;
    private int port;
    private Path task;
    private String clientSettings = "";

    @AfterEach
    void end() {
        agents.close();
        TaskProcesses.kill(directory);
    }

    private void start(boolean hasAcls, String identities) throws Exception {
        agents = new LocalAgents(directory);
        port = LocalAgents.firstOf(2);
        api = LocalAgents.ready(agents.start("server", """
            server {
              enabled               = true
              members               = { "1" = "127.0.0.1:%d" }
              oidc_issuer           = "https://steppe.example"
              root_key_gc_interval  = "100ms"
              root_key_gc_threshold = "100ms"
            }
            vault {
              default_identity {
                aud          = ["vault.test"]
                extra_claims = { place = "$${job.id}@$${node.datacenter}" }
              }
            }
            acl { enabled = %s }
            """.formatted(port, hasAcls)));
        if (hasAcls) {
            Eventually.passes(() -> manage("PUT", "/v1/acl/bootstrap", "{'BootstrapSecret': '" + ROOT + "'}"));
        }
        startClient();
        assertEquals(0, manage("GET", "/v1/operator/keyring/keys", "").size(), "keys before anything needs one");
        manage("PUT", OWN, "{'Items': {'a': 'own'}}");
        manage("PUT", FOREIGN, "{'Items': {'a': 'foreign'}}");
        manage("PUT", "/v1/jobs", JOB.formatted(identities));
        String id = Eventually.value(
                () -> manage("GET", "/v1/job/shop/allocations", "")
                        .path(0)
                        .path("ID")
                        .asText(),
                text -> !text.isEmpty());
        String name = String.valueOf(new PublicIds("global").allocation(id));
        // Short enough for the address of a socket.
        task = Files.createSymbolicLink(
                directory.resolve("t"), directory.resolve("client/client/allocations/" + name + "/t"));
        Eventually.holds("the task runs", () -> Files.exists(task.resolve("local/env")));
    }

    private void startClient() throws Exception {
        client = agents.start("client", """
            client {
              enabled = true
              servers = ["127.0.0.1:%d"]
            }
            plugin "raw_exec" { config { enabled = true } }
            """.formatted(port) + clientSettings);
        LocalAgents.ready(client);
    }

    private JsonNode manage(String method, String path, String body) throws Exception {
        Reply reply = api.send(method, path, body.replace('\'', '"'), "X-Nomad-Token", ROOT);
        assertEquals(200, reply.status(), reply.text());
        return reply.json();
    }

    private int atServer(String token, String path) throws Exception {
        return api.send("GET", path, "", "X-Nomad-Token", token).status();
    }

    private int atSocket(String token, String path) throws IOException {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(task.resolve("secrets/api.sock")))) {
            String request = "GET " + path + " HTTP/1.1\r\nHost: any\r\nAuthorization: Bearer " + token + "\r\n\r\n";
            Channels.newOutputStream(socket).write(request.getBytes(StandardCharsets.US_ASCII));
            String head = new String(Channels.newInputStream(socket).readNBytes(12), StandardCharsets.US_ASCII);
            return Integer.parseInt(head.substring("HTTP/1.1 ".length()));
        }
    }

    private String read(String file) throws IOException {
        return Files.readString(task.resolve(file));
    }

    private String variable(String name) throws IOException {
        return read("local/env")
                .lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    private static JsonNode part(String token, int number) throws IOException {
        return MAPPER.readTree(Base64.getUrlDecoder().decode(token.split("\\.", -1)[number]));
    }

    private static String encoded(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(StandardCharsets.UTF_8));
    }

    /** As another system does it, without the library that has signed. */
    private boolean verifies(String token) throws Exception {
        int end = token.lastIndexOf('.');
        for (JsonNode key :
                new ApiClient(client.address()).read("/.well-known/jwks.json").path("keys")) {
            assertFalse(key.has("d"), "a private key is published");
            if (key.path("kid").equals(part(token, 0).path("kid"))) {
                Signature signature = Signature.getInstance("SHA256withRSA");
                signature.initVerify(KeyFactory.getInstance("RSA")
                        .generatePublic(new RSAPublicKeySpec(number(key.path("n")), number(key.path("e")))));
                signature.update(token.substring(0, end).getBytes(StandardCharsets.US_ASCII));
                return signature.verify(Base64.getUrlDecoder().decode(token.substring(end + 1)));
            }
        }
        return false;
    }

    private static BigInteger number(JsonNode text) {
        return new BigInteger(1, Base64.getUrlDecoder().decode(text.asText()));
    }

    @Test
    void aTaskHasTheRightsOfItsIdentityUntilItsAllocationEnds() throws Exception {
        start(true, """
            {'Name': 'other', 'Audience': ['example.test'], 'File': true, 'Filepath': 'local/other'},
            {'Name': 'brief', 'Audience': ['nomadproject.io'], 'TTL': '2s', 'File': true}
            """);
        String token = variable("NOMAD_TOKEN");
        assertEquals(token, read("secrets/nomad_token"));
        assertTrue(variable("ADDRESS").startsWith("unix:///")
                && variable("ADDRESS").endsWith("secrets/api.sock"));
        assertEquals(
                "global:default:shop:g:t:default", part(token, 1).path("sub").asText());
        assertEquals("https://steppe.example", part(token, 1).path("iss").asText());
        assertEquals(
                variable("NOMAD_ALLOC_ID"),
                part(token, 1).path("nomad_allocation_id").asText());

        assertEquals(200, atSocket(token, OWN));
        assertEquals(200, atSocket(token, "/v1/service/web"));
        assertEquals(403, atSocket(token, "/v1/service/web?namespace=other"));
        assertEquals(403, atSocket(token, "/v1/event/stream?topic=Job"));
        assertEquals(200, atSocket(ROOT, FOREIGN));
        assertEquals(401, atSocket("", "/v1/status/leader"));
        assertEquals(403, atSocket(token, FOREIGN));
        assertEquals(403, atSocket(token, "/v1/client/metadata"));
        assertEquals(404, atSocket(token, "/v1/acl/token/self"));
        manage("PUT", "/v1/acl/policy/p", """
            {'Name': 'p', 'JobACL': {'Namespace': 'default', 'JobID': 'shop', 'Group': 'g'}, 'Rules':
              'node { policy = \\'read\\' }\\nnamespace \\'default\\' { variables { path \\'*\\' { capabilities = [\\'read\\'] } } }'}
            """);
        assertEquals(200, atSocket(token, FOREIGN));
        assertEquals(200, atSocket(token, "/v1/client/metadata"));

        refusesTokensThatAreAlteredOrForOthersOrExpired(token);
        keepsAKeyWhileItsTokensLive(token);
    }

    private void refusesTokensThatAreAlteredOrForOthersOrExpired(String token) throws Exception {
        String[] parts = token.split("\\.", -1);
        String otherJob = encoded(part(token, 1).toString().replace("shop", "bank"));
        String header = part(token, 0).toString();
        for (String invalid : List.of(
                read("local/other"),
                parts[0] + "." + otherJob + "." + parts[2],
                encoded(header.replace("RS256", "none")) + "." + parts[1] + ".",
                encoded(header.replace("RS256", "HS256")) + "." + parts[1] + "." + parts[2],
                "eyJ.")) {
            assertEquals(403, atServer(invalid, OWN), invalid);
            assertEquals(401, atSocket(invalid, OWN), invalid);
        }
        String early = Eventually.value(() -> read("secrets/nomad_brief.jwt"), text -> !text.isEmpty());
        Eventually.equal(403, () -> atServer(early, OWN));
        Eventually.equal(200, () -> atServer(read("secrets/nomad_brief.jwt"), OWN));
    }

    private void keepsAKeyWhileItsTokensLive(String token) throws Exception {
        assertEquals(
                "https://steppe.example/.well-known/jwks.json",
                api.read("/.well-known/openid-configuration").path("jwks_uri").asText());
        assertTrue(verifies(token));
        String oldKey = part(token, 0).path("kid").asText();
        assertEquals(
                400,
                api.send("DELETE", "/v1/operator/keyring/key/" + oldKey, "", "X-Nomad-Token", ROOT)
                        .status());
        JsonNode newKey =
                manage("PUT", "/v1/operator/keyring/rotate", "").path("Key").path("KeyID");
        Eventually.equal(newKey, () -> part(read("secrets/nomad_brief.jwt"), 0).path("kid"));
        assertTrue(verifies(read("secrets/nomad_brief.jwt")));
        Eventually.holds("the old key is retired", () -> {
            JsonNode key = manage("GET", "/v1/operator/keyring/keys", "").path(0);
            return key.path("ModifyIndex").asLong() > key.path("CreateIndex").asLong();
        });
        // Several inspections of the keys later.
        String earlier = read("secrets/nomad_brief.jwt");
        Eventually.holds("a token is renewed", () -> !earlier.equals(read("secrets/nomad_brief.jwt")));
        assertTrue(verifies(token));
        assertEquals(200, atSocket(token, OWN));

        String ofNewKey = restartClient(token);
        assertEquals(200, atServer(ofNewKey, OWN));
        manage("DELETE", "/v1/job/shop", "");
        Eventually.equal(403, () -> atServer(ofNewKey, OWN));
        Eventually.equal(false, () -> verifies(token));
    }

    /** Returns the token that the next client gives the running task. */
    private String restartClient(String token) throws Exception {
        agents.end(client);
        startClient();
        Eventually.passes(() -> assertEquals(200, assertDoesNotThrow(() -> atSocket(token, OWN))));
        assertEquals(token, variable("NOMAD_TOKEN"), "the task was restarted");
        return Eventually.value(() -> read("secrets/nomad_token"), text -> !text.equals(token));
    }

    /** One region for all three, as making its key takes seconds. */
    @Test
    void withoutAclsTheSocketDemandsATokenARenewalRestartsTheTaskAndVaultGetsItsClaims() throws Exception {
        CompletableFuture<String> login = new CompletableFuture<>();
        HttpServer vault = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        vault.createContext("/v1/auth/jwt-nomad/login", exchange -> {
            login.complete(
                    MAPPER.readTree(exchange.getRequestBody()).path("jwt").asText());
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
        });
        vault.start();
        try {
            clientSettings = "vault {\nenabled = true\naddress = \"http://127.0.0.1:%d\"\n}"
                    .formatted(vault.getAddress().getPort());
            demandsATokenAndRestartsTheTask();
            manage(
                    "PUT",
                    "/v1/jobs",
                    JOB.formatted("")
                            .replace("shop", "safe")
                            .replace("'Identity':", "'Vault': {'Role': 'r'}, 'Identity':"));
            JsonNode claims = part(login.get(), 1);
            assertEquals(
                    "global:default:safe:g:t:vault_default", claims.path("sub").asText());
            assertEquals("vault.test", claims.path("aud").asText());
            assertEquals("r", claims.path("vault_role").asText());
            assertEquals(3_600, claims.path("exp").asLong() - claims.path("iat").asLong());
            assertEquals("safe@dc1", claims.at("/extra_claims/place").asText());
            assertEquals(401, atSocket(login.get(), "/v1/jobs"));
        } finally {
            vault.stop(0);
        }
    }

    private void demandsATokenAndRestartsTheTask() throws Exception {
        start(false, "{'Name': 'brief', 'Audience': ['a'], 'TTL': '2s', 'Env': true, 'ChangeMode': 'restart'}");
        assertEquals(401, atSocket("", "/v1/jobs"));
        assertEquals(401, atSocket(ROOT, "/v1/jobs"));
        assertEquals(200, atSocket(variable("NOMAD_TOKEN"), "/v1/jobs"));
        String first = variable("NOMAD_TOKEN_brief");
        assertEquals("a", part(first, 1).path("aud").asText());
        assertTrue(verifies(Eventually.value(() -> variable("NOMAD_TOKEN_brief"), token -> !token.equals(first))));
    }
}
