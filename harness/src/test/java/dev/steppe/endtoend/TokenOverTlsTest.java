package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.base.OperatingFault;
import dev.steppe.remote.WorkerClient;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With ACLs, a token stands in for the certificate of an operator; nothing else does. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class TokenOverTlsTest {
    private static final String ROOT = "5f3f6505-b5cd-4e21-a416-24b591b96354";
    private static final String BOOTSTRAP = "{\"BootstrapSecret\": \"" + ROOT + "\"}";
    private static final String ACLS = "acl { enabled = true }\n";
    private static final String NO_CERTIFICATE = "";

    @TempDir
    private Path directory;

    private LocalAgents agents;
    private int eastPort;

    @BeforeEach
    void issueCertificates() throws Exception {
        agents = new LocalAgents(directory);
        eastPort = LocalAgents.firstOf(2);
        CertificateAuthority authority = CertificateAuthority.in(directory);
        List<String> hosts = List.of("localhost", "127.0.0.1");
        authority.issue("east", new Names("sched://steppe/east/server/1", hosts), 1);
        authority.issue("west", new Names("sched://steppe/west/server/1", hosts), 1);
        authority.issue("machine", new Names("sched://steppe/east/client/1", hosts), 1);
        authority.issue("operator", new Names("", List.of("operator")), 1);
    }

    @AfterEach
    void stop() {
        agents.close();
    }

    private String tls(String holder) {
        return """
                tls {
                  ca_file   = "DIR/ca.pem"
                  cert_file = "DIR/HOLDER.pem"
                  key_file  = "DIR/HOLDER-key.pem"
                }
                """.replace("HOLDER", holder).replace("DIR", directory.toString());
    }

    private static String server(String region, int port) {
        return """
                region = "%s"
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                }
                """.formatted(region, port);
    }

    private AgentProcess east(String more) throws OperatingFault, IOException {
        AgentProcess east = agents.start("east", tls("east") + server("east", eastPort) + more);
        LocalAgents.ready(east);
        return east;
    }

    private OperatorClient caller(AgentProcess agent, String holder) throws GeneralSecurityException, IOException {
        return new OperatorClient(agent.address(), directory, holder);
    }

    private static HttpResponse<String> expect(int status, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), response.request() + ": " + response.body());
        return response;
    }

    private static void bootstrap(OperatorClient caller) {
        Eventually.passes(() -> expect(200, caller.send("POST", "/v1/acl/bootstrap", BOOTSTRAP)));
    }

    private String regions(int westPort) {
        return """
                other_region "east" { members = { "1" = "127.0.0.1:%d" } }
                other_region "west" {
                  members = { "1" = "127.0.0.1:%d" }
                  http    = "127.0.0.1:%d"
                }
                """.formatted(eastPort, westPort, westPort + 2);
    }

    @Test
    void aJobReachesTheRegionThatOnlyItsBodyNamesWithATokenOfThatRegion() throws Exception {
        int westPort = LocalAgents.firstOf(3);
        String shared = ACLS + regions(westPort);
        AgentProcess west = agents.start("west", westPort + 2, tls("west") + server("west", westPort) + shared);
        OperatorClient stranger = caller(east(shared), NO_CERTIFICATE);
        LocalAgents.ready(west);
        bootstrap(caller(west, "operator"));
        String job = """
                {"Job": {"ID": "mail", "Region": "%s", "TaskGroups": [{"Name": "app",
                  "Tasks": [{"Name": "main", "Driver": "raw_exec", "Config": {"command": "true"}}]}]}}""";

        Eventually.passes(() -> expect(200, stranger.withToken(ROOT).send("PUT", "/v1/jobs", job.formatted("west"))));

        expect(200, stranger.withToken(ROOT).get("/v1/job/mail?region=west"));
        expect(403, stranger.withToken("wrong").send("PUT", "/v1/jobs", job.formatted("west")));
        for (String region : List.of("east", "north")) {
            expect(403, stranger.withToken(ROOT).send("PUT", "/v1/jobs", job.formatted(region)));
        }
    }

    @Test
    void aCallerWithoutACertificateGetsOnlyWhatAValidTokenGrants() throws Exception {
        int westPort = LocalAgents.firstOf(3);
        String regions = regions(westPort);
        AgentProcess west = agents.start("west", westPort + 2, tls("west") + server("west", westPort) + regions);
        AgentProcess east = east(ACLS + regions);
        OperatorClient operator = caller(east, "operator");
        List<OperatorClient> strangers = List.of(caller(east, NO_CERTIFICATE), caller(east, "machine"));
        for (OperatorClient stranger : strangers) {
            expect(403, stranger.send("POST", "/v1/acl/bootstrap", BOOTSTRAP));
        }
        bootstrap(operator);
        OperatorClient holder = strangers.get(0).withToken(ROOT);
        expect(403, operator.get("/v1/jobs"));
        expect(200, holder.get("/v1/jobs"));
        String policy = """
                {"Name": "anonymous", "Rules": "namespace \\"*\\" { policy = \\"read\\" }"}""";
        expect(200, holder.send("PUT", "/v1/acl/policy/anonymous", policy));
        LocalAgents.ready(west);
        for (String path : List.of("/v1/jobs", "/v1/metrics", "/v1/status/peers", "/v1/agent/health")) {
            Eventually.passes(() -> expect(200, operator.get(path))); // Its response may be shared from now on.
            for (OperatorClient stranger : strangers) {
                expect(403, stranger.get(path));
                expect(403, stranger.withToken("wrong").get(path));
            }
        }

        String oneTime =
                expect(200, holder.send("PUT", "/v1/acl/token/onetime", "")).body();
        int start = oneTime.indexOf("\"OneTimeSecretID\"");
        String exchange = "{" + oneTime.substring(start, oneTime.indexOf(',', start)) + "}";
        assertTrue(expect(200, strangers.get(0).send("PUT", "/v1/acl/token/onetime/exchange", exchange))
                .body()
                .contains(ROOT));

        // West has no ACLs: the certificate of east must not make an operator of whoever it forwards.
        assertThrows(
                IOException.class,
                () -> caller(west, NO_CERTIFICATE).withToken(ROOT).get("/v1/jobs"));
        Eventually.passes(() -> expect(200, operator.get("/v1/jobs?region=west")));
        for (int renewals = 0; renewals < 2; renewals++) {
            for (OperatorClient stranger : List.of(strangers.get(0), strangers.get(1), holder)) {
                assertNotEquals(
                        200,
                        stranger.send("PUT", "/v1/namespace/x?region=west", "{\"Name\": \"x\"}")
                                .statusCode());
            }
            east.renewCertificates();
        }
        expect(404, operator.get("/v1/namespace/x?region=west"));
        expect(200, caller(east, NO_CERTIFICATE).withToken(ROOT).get("/v1/jobs"));
    }

    @Test
    void aClientWithAclsOpensNothingWhileItsServersHaveNone() throws Exception {
        east("");
        AgentProcess machine = agents.start("machine", tls("machine") + ACLS + """
                region = "east"
                client {
                  enabled = true
                  servers = ["127.0.0.1:%d"]
                }
                """.formatted(eastPort));
        LocalAgents.ready(machine);
        for (String path : List.of("/v1/client/stats", "/v1/agent/health", "/v1/metrics", "/v1/jobs")) {
            for (String secret : List.of("", ROOT)) {
                assertNotEquals(
                        200,
                        caller(machine, NO_CERTIFICATE)
                                .withToken(secret)
                                .get(path)
                                .statusCode(),
                        path);
            }
        }
    }

    @Test
    void verifyHttpsClientDemandsACertificateBesideTheTokenOrLeavesAllToTheAcls() throws Exception {
        AgentProcess lenient = east(ACLS + "tls { verify_https_client = false }");
        bootstrap(caller(lenient, NO_CERTIFICATE));
        expect(200, caller(lenient, NO_CERTIFICATE).get("/v1/metrics"));
        expect(403, caller(lenient, NO_CERTIFICATE).get("/v1/jobs"));
        agents.end(lenient);

        AgentProcess strict = east(ACLS + "tls { verify_https_client = true }");
        Eventually.passes(
                () -> expect(200, caller(strict, "operator").withToken(ROOT).get("/v1/jobs")));
        assertThrows(
                IOException.class,
                () -> caller(strict, NO_CERTIFICATE).withToken(ROOT).get("/v1/jobs"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkerShowsItsTokenAndACertificateWhereOneIsDemanded(boolean needsCertificate) throws Exception {
        String files = tls("east").replace("tls {", needsCertificate ? "tls {\nverify_https_client = true" : "tls {");
        AgentProcess east = agents.start("east", files + server("east", eastPort) + ACLS);
        LocalAgents.ready(east);
        bootstrap(caller(east, "operator"));
        List<String> addresses = List.of(URI.create(east.address()).getAuthority());
        Path authorities = directory.resolve("ca.pem");
        TlsConfig ofMachine =
                new TlsConfig.Pem(authorities, directory.resolve("machine.pem"), directory.resolve("machine-key.pem"));
        WorkerClient client = needsCertificate
                ? WorkerClient.connect(addresses, TlsCredentials.open(ofMachine, System::currentTimeMillis), ROOT)
                : WorkerClient.connect(addresses, authorities, ROOT);

        SessionResponse response =
                client.exchange(SessionRequest.builder("w", "s").build()).join();
        assertEquals(Status.NO_SESSION, response.status(), response.message());
    }
}
