package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.remote.OperatorTls;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.cli.CommandRun;
import dev.steppe.load.LoadOptions;
import dev.steppe.load.LoadSession;
import dev.steppe.load.RemoteSession;
import dev.steppe.load.RemoteTarget;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerWorld;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code load --address} in a region with one real node, which every test must leave as it found it. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class RemoteLoadTest {
    private static final String SERVER = "server {\nenabled = true\nmembers = { \"1\" = \"127.0.0.1:%d\" }\n}\n";

    @TempDir
    private static Path directory;

    private static LocalAgents agents;
    private static String address;
    private static ApiClient api;

    @BeforeAll
    static void start() throws Exception {
        agents = new LocalAgents(directory);
        AgentProcess agent =
                agents.start("real", SERVER.formatted(LocalAgents.firstOf(2)) + "client { enabled = true }");
        address = agent.address();
        api = LocalAgents.ready(agent);
    }

    @AfterAll
    static void stop() {
        agents.close();
    }

    @AfterEach
    void isAsBefore() throws Exception {
        assertEquals(List.of(), api.read("/v1/jobs?namespace=*").findValuesAsText("ID"));
        assertEquals(List.of("real"), api.read("/v1/nodes").findValuesAsText("Name"));
        assertEquals(2, api.read("/v1/node/pools").size());
        assertEquals(List.of("default"), api.read("/v1/namespaces").findValuesAsText("Name"));
        assertEquals(0, api.read("/v1/quotas").size());
        assertEquals(List.of(), agents.halts());
    }

    static CommandRun steppe(String arguments) {
        return CommandRun.of(List.of(arguments.split(" ")));
    }

    private static CommandRun load(String arguments) {
        return steppe("load --json --seed 7 --address " + address + " " + arguments);
    }

    /** A job that any node but the real one could run, if it had the driver. */
    private static void submit(String id, String type, String datacenter) throws Exception {
        api.write("/v1/jobs", """
                {"Job": {"ID": "%s", "Type": "%s", "NodePool": "all", "Datacenters": ["%s"],
                  "Constraints": [{"LTarget": "${node.unique.name}", "Operand": "!=", "RTarget": "real"}],
                  "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "exec",
                    "Config": {"command": "true"}}]}]}}
                """.formatted(id, type, datacenter));
    }

    @Test
    void placesJobsAndTakesTheStagesFromTheServers() throws Exception {
        JsonNode document = load("--nodes 30 --jobs 10 --count 5 --closed 1 --clients --slo p50=1ns")
                .document(3);
        assertEquals(50, document.get("placed").asInt());
        assertEquals(10, document.get("plans").asInt(), "not those of the warm-up");
        assertEquals(
                "submit queue snapshot plan planQueue verify append force quorum apply serverTotal total",
                String.join(" ", document.get("stages").findValuesAsText("name")));
        for (JsonNode stage : document.get("stages")) {
            assertTrue(
                    stage.get("name").asText().equals("force")
                            || stage.get("count").asInt() == 10,
                    stage::toString);
        }
    }

    @Test
    @Tag("extended")
    void runsTheMixedProfileInNamespacesOfItsOwn() throws Exception {
        JsonNode configuration =
                api.read("/v1/operator/scheduler/configuration").get("SchedulerConfig");
        JsonNode mixed = load("--profile mixed --nodes 9 --jobs 300 --closed 8 --warm-up 0")
                .document(0)
                .get("mixed");

        for (String result : List.of("placed", "waitingForQuota", "waitingForNodes", "periodic", "updates")) {
            assertTrue(mixed.get(result).asInt() > 0, mixed::toString);
        }
        assertEquals(
                "[\"preemption\",\"reservations\",\"csi_volumes\"]",
                mixed.get("leftOut").toString());
        assertEquals(
                configuration, api.read("/v1/operator/scheduler/configuration").get("SchedulerConfig"));
        String real = api.read("/v1/nodes").at("/0/ID").asText();
        assertEquals(
                0, api.read("/v1/node/" + real + "/allocations?namespace=*").size());
    }

    @Test
    void sharesNoNodeWithOtherWork() throws Exception {
        submit("everywhere", "system", "*");
        submit("anywhere", "service", "*");
        String overflow = "--nodes 1 --jobs 5 --count 3000 --closed 1 --warm-up 0";
        load(overflow).isRefused(1, "has other work, job anywhere");
        assertTrue(load(overflow + " --allow-busy").document(2).get("placed").asInt() > 0);
        String real = api.read("/v1/nodes").at("/0/ID").asText();
        assertEquals(0, api.read("/v1/node/" + real + "/allocations").size());
        for (String job : List.of("everywhere", "anywhere")) {
            assertEquals(0, api.read("/v1/job/" + job + "/allocations").size());
            api.done("DELETE", "/v1/job/" + job + "?purge=true", "");
        }
    }

    @Test
    @Tag("extended")
    void dispatchesAndRemovesChildrenAndParent() throws Exception {
        assertEquals(
                6,
                load("--profile dispatch --nodes 30 --jobs 6 --warm-up 0")
                        .document(0)
                        .get("placed")
                        .asInt());
    }

    @Test
    void reportsNoPlacementsOfSubmissionsAlone() throws Exception {
        JsonNode document = load("--submit-only --profile single --jobs 5").document(0);
        assertEquals(5, document.get("jobs").asInt());
        assertEquals(List.of("submit"), document.get("stages").findValuesAsText("name"));
        assertFalse(document.has("placed"));
    }

    @Test
    void removesEverythingWhenItIsCancelled() throws Exception {
        RemoteSession.Listener impatient = new RemoteSession.Listener() {
            private boolean hasPlaced;

            @Override
            public void onProgress(LoadSession.Progress progress) {
                hasPlaced = progress.placed() > 0;
            }

            @Override
            public void onWarning(String message) {}

            @Override
            public boolean isCancelled() {
                return hasPlaced;
            }
        };
        RemoteSession session = new RemoteSession(
                new RemoteTarget(address, "", "default", "", OperatorTls.NONE, null), ServerWorld.real(), impatient);
        LoadOptions endless = new LoadOptions(
                "steady",
                30,
                LoadOptions.JOBS_MAX,
                1,
                new LoadOptions.Pace.Open(20, 1),
                new LoadOptions.Servers(1, 1, ThreadLayout.SHARED),
                0,
                0,
                LoadOptions.Clients.NONE,
                directory,
                7);
        assertThrows(InterruptedException.class, () -> session.run(endless));
    }

    @Test
    @Tag("extended")
    void cleansWhatHasTheMarkAndNotJustItsName() throws Exception {
        submit("steppe-load-0123abcd-job-1", "service", "steppe-load-0123abcd-*");
        load("--nodes 1").isRefused(1, "remove what it left with --clean");
        submit("steppe-load-dashboard", "service", "steppe-load-lab");
        api.write("/v1/namespace", """
                {"Name": "steppe-load-0123abcd-shop", "Description": "Created by steppe load, which removes it again"}
                """);
        api.write("/v1/namespace", "{\"Name\": \"steppe-load-lab\"}");
        assertEquals(
                1,
                steppe("load --json --clean --address " + address)
                        .document(0)
                        .get("jobs")
                        .asInt());
        api.done("DELETE", "/v1/job/steppe-load-dashboard?purge=true", "");
        api.done("DELETE", "/v1/namespace/steppe-load-lab", "");
    }

    @Test
    void refusesOptionsWithoutEffect() {
        Map.of(
                        "--servers 1", "--replicas does not apply to a running region",
                        "--profile backlog", "leave out --address",
                        "--submit-only --nodes 3", "--nodes needs simulated nodes",
                        "--clean", "--seed has no effect with --clean",
                        "--node-key k", "--node-key is for a region with TLS")
                .forEach((arguments, message) -> load(arguments).isRefused(64, message));
        steppe("load --token t").isRefused(64, "--token is about a running region");
    }

    @Test
    @Tag("extended")
    void registersWithTheCertificateOfAClientAndNeedsATokenThatCanRemoveNodes() throws Exception {
        CertificateAuthority authority = CertificateAuthority.in(directory);
        authority.issue("server", new Names("sched://steppe/global/server/1", List.of("127.0.0.1")), 1);
        authority.issue("client", new Names("sched://steppe/global/client/1", List.of("127.0.0.1")), 1);
        authority.issue("operator", new Names("", List.of("operator")), 1);
        AgentProcess agent = agents.start(
                "secured", SERVER.formatted(LocalAgents.firstOf(2)) + """
                acl { enabled = true }
                tls {
                  ca_file   = "DIR/ca.pem"
                  cert_file = "DIR/server.pem"
                  key_file  = "DIR/server-key.pem"
                }
                """.replace("DIR", directory.toString()));
        LocalAgents.ready(agent);
        String to = " --json --address %s --ca-cert %s/ca.pem".formatted(agent.address(), directory);
        OperatorClient operator = new OperatorClient(agent.address(), directory, "operator");
        String root = "5f3f6505-b5cd-4e21-a416-24b591b96354";
        Eventually.passes(() -> assertEquals(
                200,
                operator.send("POST", "/v1/acl/bootstrap", "{\"BootstrapSecret\": \"" + root + "\"}")
                        .statusCode()));
        Path rules = Files.writeString(directory.resolve("jobs.hcl"), "namespace \"default\" { policy = \"write\" }");
        steppe("acl policy apply jobs " + rules + to + " --token " + root).document(0);
        String limited = steppe("acl token create --policy jobs" + to + " --token " + root)
                .document(0)
                .findValue("SecretID")
                .asText();

        String load = "load --nodes 30 --jobs 4 --count 2 --clients" + to;
        String as =
                " --node-cert DIR/%s.pem --node-key DIR/%<s-key.pem --token %s".replace("DIR", directory.toString());
        steppe(load).isRefused(64, "need the certificate of a client");
        steppe(load + as.formatted("client", limited)).isRefused(1, "cannot show that the region");
        steppe(load + as.formatted("client", limited) + " --allow-busy")
                .isRefused(1, "may not remove the simulated nodes");
        steppe(load + as.formatted("server", root)).isRefused(1, "name that of a client");
        JsonNode document = steppe(load + as.formatted("client", root)).document(0);
        assertEquals(8, document.get("placed").asInt());
        assertEquals(1, document.get("serversMeasured").asInt());
        assertEquals(
                0,
                steppe("load --clean" + to + " --token " + root)
                        .document(0)
                        .get("nodes")
                        .asInt());
        steppe("load --submit-only --allow-busy --jobs 2" + to + " --token " + limited)
                .document(0);
    }
}
