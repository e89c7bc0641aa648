package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.OperatorTls;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.base.OperatingFault;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server and a client with certificates, each an agent of its own in this process. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class SecuredAgentTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String JOB = """
            {"Job": {"ID": "web", "Type": "service", "TaskGroups": [{"Name": "app", "Tasks": [
              {"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
               "Config": {"command": "sh", "args": ["-c", "echo $$; exec sleep 600"]},
               "Templates": [{"DestPath": "local/word", "ChangeMode": "noop",
                "EmbeddedTmpl": "{{ with nomadVar `nomad/jobs/web/app` }}{{ .word }}{{ end }}"}]}]}]}}
            """;

    private static final String BAD_JOB = """
            {"Job": {"ID": "bad", "Type": "batch", "TaskGroups": [{"Name": "app",
              "RestartPolicy": {"Attempts": 0, "Mode": "fail"}, "ReschedulePolicy": {"Attempts": 0, "Unlimited": false},
              "Tasks": [{"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 16},
               "Config": {"command": "sh", "args": ["-c", "exit 3"]}}]}]}}
            """;

    @TempDir
    private Path directory;

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();

    private AgentProcess start(String holder, String content) throws Exception {
        Path tls = directory.resolve("tls");
        Path file = Files.writeString(
                directory.resolve(holder + ".hcl"),
                """
                data_dir = "%s"
                tls {
                  ca_file = "%s"
                  cert_file = "%s"
                  key_file = "%s"
                }
                """.formatted(
                                        directory.resolve(holder),
                                        tls.resolve("ca.pem"),
                                        tls.resolve(holder + ".pem"),
                                        tls.resolve(holder + "-key.pem"))
                        + content);
        AgentProcess agent = AgentProcess.start(
                AgentConfigReader.read(List.of(file), Map.of(), Map.of()).config(),
                ServerWorld.real().with(halts));
        Eventually.holds(holder + " is ready", agent::isReady);
        return agent;
    }

    @Test
    void serverPassesLogsOnAndTasksOutliveTheClient() throws Exception {
        CertificateAuthority authority = CertificateAuthority.in(directory.resolve("tls"));
        List<String> hosts = List.of("localhost", "127.0.0.1");
        authority.issue("server", new Names("sched://steppe/global/server/1", hosts), 1);
        authority.issue("client", new Names("sched://steppe/global/client/1", hosts), 1);
        authority.issue("operator", new Names("", List.of("operator")), 1);
        List<Integer> ports = PortReservations.reservePairs(3);
        String server = "ports { http = %d }\nserver {\n  enabled = true\n  members = { \"1\" = \"127.0.0.1:%d\" }\n}\n"
                .formatted(ports.get(0), ports.get(2));
        String client = """
                ports { http = %d }
                client {
                  enabled = true
                  servers = ["127.0.0.1:%d"]
                }
                plugin "raw_exec" { config { enabled = true } }
                """.formatted(ports.get(1), ports.get(2));
        try (AgentProcess serving = start("server", server)) {
            OperatorClient operator = new OperatorClient(serving.address(), directory.resolve("tls"), "operator");
            OperatorClient machine = new OperatorClient(serving.address(), directory.resolve("tls"), "client");
            assertEquals(403, machine.get("/v1/jobs").statusCode());
            assertEquals(0, reader(serving, "operator").read("/v1/jobs").size());
            String refusal = String.valueOf(
                    assertThrows(OperatingFault.class, () -> reader(serving, "").read("/v1/jobs"))
                            .getMessage());
            assertTrue(refusal.contains("--client-cert"), refusal);
            admitsOnlyItsOwnPage(operator, serving.address());
            long pid;
            try (AgentProcess first = start("client", client)) {
                assertTrue(first.isReady());
                String variable = "{\"Items\": {\"word\": \"secret\"}}";
                assertEquals(
                        200,
                        operator.send("PUT", "/v1/var/nomad/jobs/web/app", variable)
                                .statusCode());
                assertEquals(200, operator.send("PUT", "/v1/jobs", JOB).statusCode());
                pid = Long.parseLong(output(operator));
                String id = MAPPER.readTree(
                                operator.get("/v1/job/web/allocations").body())
                        .at("/0/ID")
                        .asText();
                String word = "/v1/client/fs/cat/" + id + "?path=main/local/word";
                assertEquals("secret", operator.get(word).body());
                operator.send("PUT", "/v1/var/nomad/jobs/web/app", variable.replace("secret", "newer"));
                Eventually.equal("newer", () -> operator.get(word).body());
                await(operator, "/v1/allocation/" + id, "/TaskStates/main/Events/0/Type", "Received");
                assertEquals(200, operator.send("PUT", "/v1/jobs", BAD_JOB).statusCode());
                await(operator, "/v1/job/bad/allocations", "/0/ClientStatus", "failed");
                assertEquals("{\"exited\":true,\"result\":{\"exit_code\":7}}", operator.exec(id, "main", "exit 7"));
                renewsCertificates(serving, authority, operator, hosts);
            }
            assertTrue(ProcessHandle.of(pid).isPresent(), "the task outlives its client");
            String failed = await(operator, "/v1/job/bad/allocations", "/0/ClientStatus", "failed")
                    .at("/0/ID")
                    .asText();
            JsonNode last = await(operator, "/v1/allocation/" + failed, "/TaskStates/main/Events/3/Type", "Terminated");
            assertEquals(
                    "Exit Code: 3",
                    last.at("/TaskStates/main/Events/3/DisplayMessage").asText(),
                    "nobody runs it");
            try (AgentProcess second = start("client", client)) {
                assertTrue(second.isReady());
                assertEquals(pid, Long.parseLong(output(operator)), "the next client has found the task");
                assertEquals(
                        1, MAPPER.readTree(operator.get("/v1/nodes").body()).size());
            }
        } finally {
            TaskProcesses.kill(directory);
        }
        assertEquals(List.of(), halts.halts());
    }

    /** The response as soon as it has a value at a place. */
    private static JsonNode await(OperatorClient operator, String path, String place, String value) {
        return Eventually.value(
                () -> MAPPER.readTree(operator.get(path).body()),
                found -> found.at(place).asText().equals(value));
    }

    private static void admitsOnlyItsOwnPage(OperatorClient operator, String address) throws Exception {
        assertEquals(200, operator.get("/ui/").statusCode());
        assertEquals(200, operator.statusOfWriteFrom(address, "/v1/system/gc"));
        for (String origin : List.of("https://127.0.0.1", address.replace("https", "http"), "null")) {
            assertEquals(403, operator.statusOfWriteFrom(origin, "/v1/system/gc"), origin);
        }
    }

    /** A blocking query goes on, and new connections meet the new certificate. */
    private void renewsCertificates(
            AgentProcess serving, CertificateAuthority authority, OperatorClient operator, List<String> hosts)
            throws Exception {
        Path files = directory.resolve("tls");
        HttpResponse<String> before = operator.get("/v1/nodes");
        long index = before.headers().firstValueAsLong("X-Nomad-Index").orElseThrow();
        CompletableFuture<HttpResponse<String>> waiting = operator.start("/v1/nodes?wait=50s&index=" + index);
        Files.delete(files.resolve("server.pem"));
        authority.issue("server", new Names("sched://steppe/global/server/1", hosts), 2);
        serving.renewCertificates();
        OperatorClient second = new OperatorClient(serving.address(), files, "operator");
        assertNotEquals(certificate(before), certificate(second.get("/v1/regions")));
        assertTrue(second.get("/v1/agent/health").body().contains("\"certificates\":{\"ok\":true"));
        assertTrue(second.get("/v1/metrics?format=prometheus").body().contains("steppe_certificate_end_seconds{"));
        assertFalse(waiting.isDone());
        String node = MAPPER.readTree(before.body()).at("/0/ID").asText();
        second.send("PUT", "/v1/node/" + node + "/eligibility", "{\"Eligibility\": \"ineligible\"}");
        assertEquals(200, waiting.get().statusCode());
        second.send("PUT", "/v1/node/" + node + "/eligibility", "{\"Eligibility\": \"eligible\"}");

        Files.delete(files.resolve("server.pem"));
        authority.issue("server", new Names("sched://steppe/global/server/2", hosts), 2);
        OperatingFault refusal = assertThrows(OperatingFault.class, serving::renewCertificates);
        assertTrue(refusal.getMessage().contains("server/2"), refusal.getMessage());
        assertEquals(200, second.get("/v1/nodes").statusCode());
    }

    private static Certificate certificate(HttpResponse<String> response) throws SSLPeerUnverifiedException {
        return response.sslSession().orElseThrow().getPeerCertificates()[0];
    }

    /** The client of the commands, with the certificate of {@code holder} or with none. */
    private AgentClient reader(AgentProcess serving, String holder) throws OperatingFault {
        String own =
                holder.isEmpty() ? "" : directory.resolve("tls").resolve(holder).toString();
        OperatorTls files = new OperatorTls(
                directory.resolve("tls").resolve("ca.pem").toString(),
                own.isEmpty() ? "" : own + ".pem",
                own.isEmpty() ? "" : own + "-key.pem");
        return AgentClient.of(serving.address(), "", "", files);
    }

    /** What the task has written, as soon as there is something. */
    private static String output(OperatorClient operator) throws Exception {
        String id = await(operator, "/v1/job/web/allocations", "/0/ClientStatus", "running")
                .at("/0/ID")
                .asText();
        HttpResponse<String> reply = Eventually.value(
                () -> operator.get("/v1/client/fs/logs/" + id + "?task=main&type=stdout"),
                sent -> sent.statusCode() == 200 && !sent.body().isEmpty());
        byte[] data = MAPPER.readTree(reply.body()).path("Data").binaryValue();
        return new String(data, StandardCharsets.UTF_8).strip();
    }
}
