package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tasks get tokens and secrets from the real Vault, which verifies their identities with the server's keys. */
@StartsProcesses
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class VaultTest {
    /** Each run writes one line: its token, and what its template gives it. */
    private static final String JOB = """
            job "%s" {
              group "g" {
                restart {
                  attempts = 0
                  mode     = "fail"
                }
                reschedule {
                  attempts  = 0
                  unlimited = false
                }
                vault {
                  %s
                }
                task "t" {
                  driver = "raw_exec"
                  config {
                    command = "sh"
                    args = ["-c", <<-END
                      trap '' HUP
                      echo $NOMAD_SECRETS_DIR > $NOMAD_ALLOC_DIR/secrets-path
                      echo $VAULT_TOKEN $VALUE
                      exec sleep 600
                    END
                    ]
                  }
                  template {
                    destination = "secrets/env"
                    env         = true
                    splay       = "1ms"
                    data        = <<-END
                      VALUE=%s
                    END
                  }
                  resources {
                    cpu    = 20
                    memory = 16
                  }
                }
              }
            }
            """;

    private static final String CERTIFICATE =
            "{{ with secret `pki/issue/web` `common_name=web.test` `ttl=%s` }}{{ .Data.serial_number }}{{ end }}";

    @TempDir
    private static Path directory;

    private static VaultServer vault;
    /** Stands for a RabbitMQ, whose secrets engine is the simplest one with leases. It accepts every request. */
    private static HttpServer broker;

    private static LocalAgents agents;
    private static int serverPort;
    private static ApiClient api;
    private static AgentProcess client;

    @BeforeAll
    static void start() throws Exception {
        vault = new VaultServer(directory.resolve("vault"));
        broker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        broker.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        broker.start();
        agents = new LocalAgents(directory);
        serverPort = LocalAgents.firstOf(2);
        AgentProcess server = agents.start("server", """
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                }
                """.formatted(serverPort));
        api = LocalAgents.ready(server);
        startClient(true);
        api.await("/.well-known/jwks.json", keys -> !keys.path("keys").isEmpty());
        setUpVault(server.address());
    }

    private static void setUpVault(String server) throws Exception {
        vault.write("sys/auth/jwt-nomad", "{'type': 'jwt'}");
        vault.write(
                "auth/jwt-nomad/config", "{'jwks_url': '" + server + "/.well-known/jwks.json', 'default_role': 'web'}");
        String role = "{'role_type': 'jwt', 'bound_audiences': ['vault.io'], 'user_claim': 'nomad_job_id',"
                + " 'token_policies': ['web'], %s}";
        vault.write("auth/jwt-nomad/role/web", role.formatted("'token_period': '1h'"));
        vault.write("auth/jwt-nomad/role/brief", role.formatted("'token_ttl': '4s', 'token_max_ttl': '6s'"));
        StringBuilder policy = new StringBuilder();
        for (String mount : List.of("secret", "old", "pki", "queue", "brief")) {
            policy.append(
                    "path \\'%s/*\\' { capabilities = [\\'read\\', \\'list\\', \\'update\\'] }\\n".formatted(mount));
        }
        vault.write("sys/policies/acl/web", "{'policy': '" + policy + "'}");
        vault.write("sys/mounts/old", "{'type': 'kv'}");
        vault.write("sys/mounts/pki", "{'type': 'pki'}");
        vault.write("pki/root/generate/internal", "{'common_name': 'test', 'key_type': 'ec', 'ttl': '24h'}");
        vault.write("pki/roles/web", "{'allow_any_name': true, 'key_type': 'ec'}");
        for (String mount : List.of("queue", "brief")) {
            vault.write("sys/mounts/" + mount, "{'type': 'rabbitmq'}");
            vault.write(mount + "/config/connection", """
                    {'connection_uri': 'http://127.0.0.1:%d', 'username': 'a', 'password': 'b',
                     'verify_connection': false}""".formatted(
                            broker.getAddress().getPort()));
            vault.write(mount + "/roles/web", "{'tags': 'web'}");
        }
        vault.write("brief/config/lease", "{'ttl': 4, 'max_ttl': 6}");
    }

    private static void startClient(boolean hasVault) throws Exception {
        client = agents.start("client", """
                client {
                  enabled = true
                  servers = ["127.0.0.1:%d"]
                }
                plugin "raw_exec" { config { enabled = true } }
                vault {
                  enabled         = %s
                  address         = "%s"
                  ca_file         = "%s"
                  tls_server_name = "localhost"
                  poll_interval   = "1s"
                }
                """.formatted(serverPort, hasVault, vault.address(), vault.authority()));
        LocalAgents.ready(client);
    }

    private static void restartClient(boolean hasVault) throws Exception {
        agents.end(client);
        startClient(hasVault);
    }

    @AfterEach
    void stopJobs() throws Exception {
        for (JsonNode job : api.read("/v1/jobs")) {
            api.done("DELETE", "/v1/job/" + job.path("ID").asText() + "?purge=true", "");
        }
    }

    @AfterAll
    static void stop() {
        if (agents != null) {
            agents.close();
            TaskProcesses.kill(directory);
        }
        if (broker != null) {
            broker.stop(0);
        }
        if (vault != null) {
            vault.close();
        }
    }

    private static void submit(String job, String vaultBlock, String template) throws Exception {
        String file = ApiJson.MAPPER
                .createObjectNode()
                .put("JobHCL", JOB.formatted(job, vaultBlock, template))
                .toString();
        JsonNode submitted = api.write("/v1/jobs", "{\"Job\": " + api.write("/v1/jobs/parse", file) + "}");
        assertEquals("", submitted.path("Warnings").asText());
    }

    private static JsonNode allocation(String job) throws Exception {
        return api.await("/v1/job/" + job + "/allocations", rows -> !rows.isEmpty())
                .path(0);
    }

    /** A file of the job's allocation; empty if there is none. */
    private static String file(String job, String path) throws Exception {
        ApiClient.Reply reply =
                api.get("/v1/client/fs/cat/" + allocation(job).path("ID").asText() + "?path=" + path);
        return reply.status() == 200 ? reply.text() : "";
    }

    private static String tokenFile(String job) throws Exception {
        return Files.readString(Path.of(file(job, "alloc/secrets-path").strip(), "vault_token"));
    }

    private record Run(String token, String value) {}

    private static List<Run> runs(String job, Predicate<List<Run>> isWanted) {
        return Eventually.value(
                () -> file(job, "alloc/logs/t.stdout.0")
                        .lines()
                        .map(line -> line.split(" ", 2))
                        .map(words -> new Run(words[0], words[1]))
                        .toList(),
                isWanted);
    }

    /** Waits for run {@code number}, from 1. */
    private static Run run(String job, int number) {
        return runs(job, runs -> runs.size() >= number).get(number - 1);
    }

    private static String awaitEvent(String job, String part) {
        return Eventually.value(
                () -> String.join("\n", allocation(job).at("/TaskStates/t").findValuesAsText("DisplayMessage")),
                events -> events.contains(part));
    }

    @Test
    void aTaskWaitsForItsSecretRestartsWhenItChangesAndLosesItsTokenAtItsEnd() throws Exception {
        vault.write("old/shop", "{'port': 5432}");
        submit(
                "shop",
                "",
                "{{ (secret `secret/shop/db`).Data.data.word }},{{ (secret `secret/data/shop/db?version=1`).Data.data.word }}"
                        + ",{{ (secret `old/shop`).Data.port }},{{ range secrets `secret/shop` }}{{ . }}{{ end }}");
        awaitEvent("shop", "secret/shop/db");
        vault.write("secret/data/shop/db", "{'data': {'word': 'hunter1'}}");
        Run first = runs(
                        "shop",
                        runs -> runs.stream().anyMatch(run -> run.value().equals("hunter1,hunter1,5432,db")))
                .get(0);
        assertEquals(first.token(), tokenFile("shop"));
        assertEquals("web", vault.lookUp(first.token()).at("/meta/role").asText());

        vault.write("secret/data/shop/db", "{'data': {'word': 'hunter2'}}");
        runs("shop", runs -> runs.contains(new Run(first.token(), "hunter2,hunter1,5432,db")));
        String events = awaitEvent("shop", "re-rendered");
        assertFalse(events.contains("hunter") || events.contains(first.token()), events);

        api.done("DELETE", "/v1/job/shop", "");
        Eventually.holds(
                "the token is revoked", () -> vault.lookUp(first.token()).isMissingNode());
    }

    @Test
    void templatesReadWithATokenThatTheTaskDoesNotSee() throws Exception {
        vault.write("old/hidden", "{'a': 'b'}");
        submit("hidden", "env = false\ndisable_file = true", "{{ (secret `old/hidden`).Data.a }}");
        Eventually.equal("b\n", () -> file("hidden", "alloc/logs/t.stdout.0"));
        assertThrows(NoSuchFileException.class, () -> tokenFile("hidden"));
    }

    @Test
    void renewsTokensAndLeasesAndReplacesThemAndCertificatesBeforeTheyEnd() throws Exception {
        submit("token", "role = \"brief\"", "none");
        submit("lease", "", "{{ (secret `brief/creds/web`).LeaseID }}");
        submit("certificate", "", CERTIFICATE.formatted("5s"));
        Eventually.holds("a token is renewed", () -> {
            List<Run> runs = runs("token", all -> !all.isEmpty());
            return vault.lookUp(runs.get(runs.size() - 1).token()).hasNonNull("last_renewal");
        });
        Eventually.holds("a lease is renewed", () -> {
            List<Run> runs = runs("lease", all -> !all.isEmpty());
            return vault.lookUpLease(runs.get(runs.size() - 1).value()).hasNonNull("last_renewal");
        });
        assertNotEquals(run("token", 1).token(), run("token", 2).token());
        for (String job : List.of("lease", "certificate")) {
            assertNotEquals(run(job, 1).value(), run(job, 2).value());
            assertEquals(run(job, 1).token(), run(job, 2).token());
        }
    }

    @Test
    void aLostTokenIsReplacedWithItsLeasesAsChangeModeSays() throws Exception {
        vault.write("old/lost", "{'a': 'b'}");
        String polled = "{{ (secret `old/lost`).Data.a }}";
        submit("restarted", "", polled + "{{ (secret `queue/creds/web`).Data.username }}");
        submit("signalled", "change_mode = \"signal\"", polled);
        Run restarted = run("restarted", 1);
        Run signalled = run("signalled", 1);
        for (Run run : List.of(restarted, signalled)) {
            vault.write("auth/token/revoke", "{'token': '" + run.token() + "'}");
        }
        runs(
                "restarted",
                runs -> runs.stream()
                        .anyMatch(run -> !run.token().equals(restarted.token())
                                && !run.value().equals(restarted.value())));
        awaitEvent("signalled", "Vault token replaced: sending SIGHUP");
        assertTrue(vault.lookUp(tokenFile("signalled")).isObject());
        assertEquals(List.of(signalled), runs("signalled", runs -> true));
    }

    @Test
    void neitherASealedVaultNorANewClientRestartsATask() throws Exception {
        vault.write("old/steady", "{'a': 'before'}");
        submit(
                "steady",
                "",
                "{{ (secret `old/steady`).Data.a }},{{ (secret `queue/creds/web`).Data.username }},"
                        + CERTIFICATE.formatted("1h")
                        + ",{{ (pkiCert `pki/issue/web` `common_name=b.test` `ttl=1h`).Key | sha256Hex }}");
        Run first = run("steady", 1);
        vault.seal();
        try {
            awaitEvent("steady", "Vault is sealed");
            restartClient(true);
            submit("late", "", "none");
            awaitEvent("late", "Missing: Vault token: Vault responds 503: Vault is sealed");
        } finally {
            vault.unseal();
        }
        run("late", 1);
        vault.write("old/steady", "{'a': 'after'}");
        assertEquals(new Run(first.token(), first.value().replace("before", "after")), run("steady", 2));
    }

    @Test
    void saysWhyATaskDoesNotStart() throws Exception {
        restartClient(false);
        String node = "/v1/node/" + api.read("/v1/nodes").at("/0/ID").asText();
        api.await(node, row -> row.at("/Attributes/vault.enabled").asText().equals("false"));
        submit("denied", "", "{{ (secret `sys/mounts`).Data }}");
        api.await(
                "/v1/job/denied/evaluations",
                rows -> rows.findValues("ConstraintFiltered").stream()
                        .anyMatch(filtered -> filtered.has("${attr.vault.enabled} != false")));

        restartClient(true);
        api.await(node, row -> row.at("/Attributes/vault.version").isTextual());
        awaitEvent("denied", "permission denied; check the path, and the policies of the task's role");
        submit("unknown", "role = \"nosuch\"", "none");
        awaitEvent("unknown", "the login at auth/jwt-nomad with the role \"nosuch\" is refused");
        api.await("/v1/job/unknown/allocations", ApiClient.allRowsHave("ClientStatus", "failed"));
    }
}
