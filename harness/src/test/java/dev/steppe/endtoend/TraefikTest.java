package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.jobspec.Jackson;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The real Traefik follows the catalog while {@code wrk} sends requests through it. */
@Tag("extended")
@StartsProcesses
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TraefikTest {
    /** An instance takes three seconds to listen, and Traefik repeats no request. */
    private static final String JOB = """
            {'Job': {'ID': 'shop', 'TaskGroups': [{'Name': 'web', 'Count': 3, 'ShutdownDelay': '5s',
              'Spreads': [{'Attribute': '${node.unique.id}', 'Weight': 100}],
              'Update': {'Canary': 1, 'MaxParallel': 2, 'MinHealthyTime': '1s'},
              'Networks': [{'DynamicPorts': [{'Label': 'http'}]}],
              'Services': [{'Name': 'shop', 'Provider': 'nomad', 'PortLabel': 'http', 'CanaryTags': ['canary'],
                'Tags': ['traefik.enable=true', 'traefik.http.routers.shop.rule=PathPrefix(`/`)'],
                'Checks': [{'Type': 'http', 'Path': '/', 'Interval': '1s', 'Timeout': '10s'}]}],
              'Tasks': [{'Name': 'main', 'Driver': 'raw_exec', 'Resources': {'CPU': 20, 'MemoryMB': 256},
                'Config': {'command': '%s', 'args': ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx32m',
                  '-Dsun.net.httpserver.nodelay=true', '-cp', '%s', '%s', '${NOMAD_PORT_http}', '%s', '3000']}}]}]}}
            """;

    private static final String CLIENT = """
            client {
              enabled           = true
              servers           = ["127.0.0.1:%d"]
              network_interface = "lo"
              min_dynamic_port  = %d
              max_dynamic_port  = %d
            }
            plugin "raw_exec" { config { enabled = true } }
            """;
    private static final String SERVER = """
            server {
              enabled                    = true
              members                    = { "1" = "127.0.0.1:%d" }
              list_only_passing_services = true
            }
            """;
    private static final int PORTS_OF_CLIENT = 8;
    private static final int UPDATE_COUNT = 10;

    private final List<Process> programs = new ArrayList<>();

    @TempDir
    private Path directory;

    private static String job(String version) throws Exception {
        Path classes = Path.of(WebBackend.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return JOB.formatted(java, classes, WebBackend.class.getName(), version).replace('\'', '"');
    }

    private static String program(String name) {
        String found = System.getProperty(
                name + ".cli",
                Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry, name))
                        .filter(Files::isExecutable)
                        .map(Path::toString)
                        .findFirst()
                        .orElse(""));
        Assumptions.assumeFalse(found.isEmpty(), "put " + name + " on the PATH, or name it with -D" + name + ".cli");
        return found;
    }

    private Process start(String log, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(log).toFile())
                .start();
        programs.add(process);
        return process;
    }

    @Test
    void noRequestFailsDuringTenCanaryUpdatesAndADrain() throws Exception {
        String traefik = program("traefik");
        String wrk = program("wrk");
        int port = LocalAgents.firstOf(2);
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess server = agents.start("server", SERVER.formatted(port));
            ApiClient api = LocalAgents.ready(server);
            for (String name : List.of("left", "right")) {
                int first = LocalAgents.firstOf(PORTS_OF_CLIENT);
                LocalAgents.ready(agents.start(name, CLIENT.formatted(port, first, first + PORTS_OF_CLIENT - 1)));
            }
            api.write("/v1/jobs", job("v0"));
            awaitSettled(api, 3);

            String front = "127.0.0.1:" + LocalAgents.firstOf(1);
            start(
                    "traefik.log",
                    traefik,
                    "--global.checkNewVersion=false",
                    "--global.sendAnonymousUsage=false",
                    "--accessLog.format=json",
                    "--accessLog.filters.statusCodes=300-599",
                    "--entryPoints.web.address=" + front,
                    "--providers.providersThrottleDuration=100ms",
                    "--providers.nomad.endpoint.address=" + server.address(),
                    "--providers.nomad.exposedByDefault=false",
                    "--providers.nomad.watch=true");
            ApiClient balancer = new ApiClient("http://" + front);
            Eventually.holds("Traefik listens", () -> isListening(balancer));
            Eventually.equal(Set.of("v0"), () -> versions(balancer));
            Files.writeString(directory.resolve("paced.lua"), "function delay() return 10 end\n");
            Process load =
                    start("wrk.log", wrk, "-t1", "-c4", "-d15m", "--timeout=60s", "-s", "paced.lua", "http://" + front);

            for (int version = 1; version <= UPDATE_COUNT; version++) {
                update(api, balancer, version);
            }
            drain(api);

            start("kill.log", "sh", "-c", "kill -INT " + load.pid());
            load.waitFor();
            String report = Files.readString(directory.resolve("wrk.log"));
            System.out.println(report);
            assertTrue(report.contains(" requests in ") && !report.contains(" 0 requests in "), report);
            assertFalse(report.contains("Non-2xx") || report.contains("Socket errors"), report + failuresBySecond());
            assertEquals(Set.of("v" + UPDATE_COUNT), versions(balancer));
        } finally {
            programs.forEach(process -> process.destroyForcibly().onExit().join());
            TaskProcesses.kill(directory);
        }
    }

    private Map<String, Integer> failuresBySecond() throws IOException {
        Map<String, Integer> counts = new TreeMap<>();
        for (String line : Files.readAllLines(directory.resolve("traefik.log"))) {
            if (line.startsWith("{") && line.endsWith("}")) {
                JsonNode request = Jackson.MAPPER.readTree(line);
                counts.merge(request.path("time").asText() + " " + request.path("DownstreamStatus"), 1, Integer::sum);
            }
        }
        return counts;
    }

    private static void update(ApiClient api, ApiClient balancer, int version) throws Exception {
        api.write("/v1/jobs", job("v" + version));
        JsonNode deployment = api.await(
                "/v1/job/shop/deployment",
                row -> row.path("JobVersion").asInt() == version
                        && row.at("/TaskGroups/web/HealthyAllocs").asInt() == 1);
        api.await("/v1/service/shop", rows -> rows.size() == 4);
        assertEquals(Set.of("v" + (version - 1)), versions(balancer), "a canary gets no request");
        api.write("/v1/deployment/promote/" + deployment.path("ID").asText(), "{\"All\": true}");
        awaitSettled(api, 3 * (version + 1));
    }

    private static void drain(ApiClient api) throws Exception {
        List<String> nodes = api.read("/v1/service/shop").findValuesAsText("NodeID");
        String node = nodes.get(0);
        api.write("/v1/node/" + node + "/drain", "{\"DrainSpec\": {\"Deadline\": 300000000000}}");
        awaitSettled(
                api,
                3 * (UPDATE_COUNT + 1)
                        + (int) nodes.stream().filter(node::equals).count());
        assertFalse(api.read("/v1/service/shop").findValuesAsText("NodeID").contains(node));
    }

    /** Waits until three instances pass their checks, and all other allocations have ended. */
    private static void awaitSettled(ApiClient api, int allocationCount) throws Exception {
        api.await(
                "/v1/job/shop/allocations",
                rows -> rows.size() == allocationCount
                        && rows.findValuesAsText("ClientStatus").stream()
                                        .filter("complete"::equals)
                                        .count()
                                == allocationCount - 3);
        api.await(
                "/v1/service/shop",
                rows -> rows.size() == 3
                        && ApiClient.allRowsHave("Health", "passing").test(rows));
        api.await("/v1/job/shop/deployment", row -> row.path("Status").asText().equals("successful"));
    }

    private static boolean isListening(ApiClient balancer) throws Exception {
        try {
            return balancer.get("/").status() == 200;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    private static Set<String> versions(ApiClient balancer) throws Exception {
        Set<String> versions = new TreeSet<>();
        for (int i = 0; i < 40; i++) {
            versions.add(balancer.get("/").text());
        }
        return versions;
    }
}
