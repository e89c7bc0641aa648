package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The section "Revoke" of {@code operate/certificates.md}. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class RevocationProcedureTest {
    @TempDir
    private Path directory;

    private int logPort;

    private void tls(String words) {
        CommandRun.of("tls", words.split(" ", -1), "--dir", directory).endedWith(0);
    }

    private String lists() {
        return "tls { crl_file = \"%s\" }\n".formatted(directory.resolve("crl.pem"));
    }

    private AgentProcess start(LocalAgents agents, String role, String more) throws Exception {
        String own = role.equals("server") ? "members = { \"1\" = \"127.0.0.1:%d\" }" : "servers = [\"127.0.0.1:%d\"]";
        Path files = directory.resolve("global-" + role + "-1");
        return agents.start(
                role, """
                %s {
                  enabled = true
                  %s
                }
                tls {
                  ca_file   = "%s"
                  cert_file = "%s.pem"
                  key_file  = "%s-key.pem"
                  %s
                }
                """.formatted(role, own.formatted(logPort), directory.resolve("ca.pem"), files, files, more));
    }

    private OperatorClient as(String holder, AgentProcess agent) throws Exception {
        return new OperatorClient(agent.address(), directory, holder);
    }

    private static void awaitRefusedNode(OperatorClient operator) {
        String health = Eventually.value(
                () -> operator.get("/v1/agent/health").body(), body -> body.contains("TLS with 127.0.0.1 fails"));
        assertTrue(health.contains("has been revoked") && health.contains("\"certificates\":{\"ok\":true"), health);
    }

    @Test
    void revokedNodeAndOperatorStayOutPastARestartUntilTheyAreRenewed() throws Exception {
        logPort = LocalAgents.firstOf(2);
        tls("create --servers 1 --clients 1 --operator bob");
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess server = start(agents, "server", "");
            AgentProcess client = start(agents, "client", "");
            Eventually.holds("both are ready", () -> server.isReady() && client.isReady());
            OperatorClient operator = as("operator", server);
            OperatorClient bob = as("operator-bob", server);
            String node =
                    operator.get("/v1/nodes").body().split("\"ID\":\"", 2)[1].substring(0, 36);
            String stats = "/v1/client/stats?node_id=" + node;
            assertEquals(200, bob.get(stats).statusCode());
            CompletableFuture<HttpResponse<String>> events = bob.start("/v1/event/stream");

            tls("revoke operator-bob global-client-1");
            Path later = Files.writeString(directory.resolve("later.hcl"), lists());
            AgentConfig fresh = AgentConfigReader.read(
                            List.of(directory.resolve("server.hcl"), later), Map.of(), Map.of())
                    .config();
            server.renewCertificates(fresh);
            assertFalse(server.needsRestart(fresh));
            assertThrows(ExecutionException.class, events::get);
            assertThrows(IOException.class, () -> as("operator-bob", server).get("/v1/jobs"));
            awaitRefusedNode(operator);
            assertTrue(operator.get(stats).body().contains("has been revoked"));

            agents.end(client);
            agents.end(server);
            String setting = "crl_file = \"" + directory.resolve("crl.pem") + "\"";
            AgentProcess restarted = start(agents, "server", setting);
            Eventually.holds("the server is ready", restarted::isReady);
            assertThrows(IOException.class, () -> as("operator-bob", restarted).get("/v1/jobs"));
            OperatingFault refusal = assertThrows(OperatingFault.class, () -> start(agents, "client", setting));
            assertTrue(refusal.getMessage().contains("has been revoked"), refusal.getMessage());
            AgentProcess thief = start(agents, "client", "");
            OperatorClient again = as("operator", restarted);
            awaitRefusedNode(again);
            assertFalse(thief.isReady());

            tls("renew operator-bob global-client-1");
            thief.renewCertificates();
            OperatorClient renewed = as("operator-bob", restarted);
            Eventually.equal(200, () -> renewed.get(stats).statusCode());

            Files.writeString(directory.resolve("crl.pem"), "-----BEGIN X509 CRL-----\n", StandardOpenOption.APPEND);
            assertThrows(OperatingFault.class, restarted::renewCertificates);
            assertTrue(again.get("/v1/agent/health").body().contains("the last reload failed"));
        }
    }
}
