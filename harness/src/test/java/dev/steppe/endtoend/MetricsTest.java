package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.metrics.Scrape;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Scrapes a server and a client that runs a task, and compares dashboard, alert rules and manual with the result. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class MetricsTest {
    private static final Path MONITORING = Path.of("src/dist/monitoring");
    private static final String PATH = "/v1/metrics?format=prometheus";
    private static final String NAME = "\\b((?:steppe|nomad|jvm|process)_\\w+)";

    /** Prefixes of the metrics that need a second server, a second region or TLS, with their own label. */
    private static final Map<String, String> NOT_HERE =
            Map.of("steppe_raft_follower_", "follower", "steppe_replication_", "state", "steppe_certificate_", "file");

    @TempDir
    private static Path directory;

    private static AclRegion region;
    private static JsonNode allocation;
    private static String server;
    private static String client;

    @BeforeAll
    static void runATaskAndScrape() throws Exception {
        region = new AclRegion(directory);
        allocation = region.run("default", "web");
        server = scrape(region.server(), AclRegion.ROOT);
        client = Eventually.value( // On a stalled machine, a scrape leaves out what it could not measure in time.
                () -> scrape(region.client(), AclRegion.ROOT),
                text -> text.contains("nomad_client_uptime") && text.contains("nomad_client_allocs_memory_usage"));
    }

    @AfterAll
    static void stop() {
        region.close();
    }

    private static String scrape(String address, String secret) throws Exception {
        ApiClient.Reply reply = new ApiClient(address).send("GET", PATH, "", "X-Nomad-Token", secret);
        assertEquals(200, reply.status(), reply.text());
        return reply.text();
    }

    /** The values of the series of {@code name} that have every label, each written {@code name=value}. */
    private static List<Double> values(String text, String name, String... labels) {
        return text.lines()
                .filter(line -> line.startsWith(name + "{"))
                .filter(line -> Stream.of(labels).allMatch(label -> line.contains(label.replace("=", "=\"") + '"')))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .toList();
    }

    private static double value(String text, String name, String... labels) {
        List<Double> values = values(text, name, labels);
        assertEquals(1, values.size(), name + List.of(labels));
        return values.get(0);
    }

    private static Set<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> catalog() throws Exception {
        try (InputStream file = Scrape.class.getResourceAsStream("metrics.txt")) {
            return matches("(?m)^(\\w+) ", new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** The labels of each name, with those that Prometheus adds. */
    private static Map<String, Set<String>> labelsByName() throws Exception {
        Map<String, Set<String>> labels = new TreeMap<>();
        (server + client)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> labels.computeIfAbsent(
                                line.substring(0, line.indexOf('{')), name -> new TreeSet<>(Set.of("instance")))
                        .addAll(matches("(\\w+)=\"", line.replace(",job=", ",exported_job="))));
        for (String name : catalog()) {
            NOT_HERE.forEach((prefix, label) -> {
                if (name.startsWith(prefix)) {
                    labels.put(name, Set.of("instance", "region", label));
                }
            });
        }
        return labels;
    }

    /** Describes each name in a query, and each label in it or in its caption, that the agents do not serve. */
    private static List<String> unserved(Map<String, Set<String>> labelsByName, String query, String caption) {
        List<String> missing = new ArrayList<>();
        Set<String> labels = matches("(\\w+)(?:=~?|!=)\"", query);
        labels.addAll(matches("(\\w+) ?}}", caption));
        matches("(?:by|on|ignoring) \\(([^)]*)\\)", query).forEach(list -> labels.addAll(List.of(list.split(", "))));
        for (String name : matches(NAME, query)) {
            if (!labelsByName.containsKey(name)) {
                missing.add(name);
            }
            labels.removeAll(labelsByName.getOrDefault(name, Set.of()));
        }
        labels.forEach(label -> missing.add("label " + label + " in " + query));
        return missing;
    }

    @Test
    void dashboardAndAlertsUseOnlyNamesAndLabelsThatAreServed() throws Exception {
        ObjectMapper json = new ObjectMapper();
        JsonNode dashboard = json.readTree(MONITORING.resolve("dashboard.json").toFile());
        JsonNode alerts = json.valueToTree(new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(MONITORING.resolve("alerts.yml"))));
        Map<String, Set<String>> labels = labelsByName();

        for (JsonNode file : List.of(dashboard, alerts)) {
            assertFalse(file.findParents("expr").isEmpty());
            for (JsonNode query : file.findParents("expr")) {
                String caption = query.path("legendFormat").asText()
                        + query.at("/annotations/summary").asText();
                assertEquals(List.of(), unserved(labels, query.path("expr").asText(), caption));
            }
        }
        dashboard
                .path("templating")
                .findValuesAsText("query")
                .forEach(query -> assertEquals(List.of(), unserved(labels, query, "")));
    }

    @Test
    void catalogHasExactlyTheServedNamesAndTheManualNoOthers() throws Exception {
        Set<String> catalog = catalog();
        Set<String> named = matches(NAME + "`", Files.readString(Path.of("../engine/docs/operate/monitoring.md")));
        named.removeAll(catalog);
        assertEquals(Set.of(), named);

        catalog.removeIf(name -> NOT_HERE.keySet().stream().anyMatch(name::startsWith));
        if (!client.contains("nomad_client_host_cpu_total_ticks")) { // The speed of this machine is not known.
            catalog.removeIf(name -> name.endsWith("_ticks"));
        }
        assertEquals(catalog, matches("# TYPE (\\w+)", server + client));
    }

    @Test
    void theLeaderReportsTheJobAndTheClientItsTask() throws Exception {
        assertEquals(1, value(server, "nomad_nomad_job_status_running"));
        assertEquals(1, value(server, "nomad_nomad_job_summary_running", "job=web", "task_group=g"));
        assertEquals(1, value(server, "steppe_placements_total"));

        String node = "node_id=" + allocation.path("NodeID").asText();
        assertEquals(1, value(client, "nomad_client_allocations_running", node));
        assertEquals(16, value(client, "nomad_client_allocated_memory", node));
        assertTrue(value(client, "nomad_client_unallocated_disk", node) > 0);
        String task = "alloc_id=" + allocation.path("ID").asText();
        assertEquals(16 << 20, value(client, "nomad_client_allocs_memory_allocated", task, "job=web", "task=t"));
        assertTrue(value(client, "nomad_client_allocs_memory_usage", task) > 0);
    }

    @Test
    void aTokenSeesOnlyTheJobsAndNodesThatItMayRead() throws Exception {
        String ofJobs = region.token("jobs", "namespace 'default' { policy = 'read' }");
        String ofOthers = region.token("others", "namespace 'other' { policy = 'read' }\nnode { policy = 'read' }");

        for (String secret : List.of("", ofJobs, ofOthers)) {
            String text = scrape(region.server(), secret) + scrape(region.client(), secret);
            assertEquals(secret.equals(ofJobs), text.contains("job=\"web\""));
            assertEquals(secret.equals(ofJobs), text.contains("alloc_id="));
            assertEquals(secret.equals(ofOthers), text.contains("node_id="));
            assertEquals(2, values(text, "steppe_http_connections").size());
        }
    }

    @Test
    @Tag("extended")
    void aClientWithoutServersShowsTheOpenMetricsAndNoOthers(@TempDir Path other) throws Exception {
        try (AclRegion alone = new AclRegion(other)) {
            alone.restartClientAlone();
            String text = scrape(alone.client(), AclRegion.ROOT);

            assertEquals(1, values(text, "steppe_http_connections").size());
            assertFalse(text.contains("nomad_"));
        }
    }

    @Test
    void summariesEndAtTheLimitAndTheRestIsCounted() throws Exception {
        String groups = IntStream.range(0, 60)
                .mapToObj(number -> "{'Name': 'g" + number + "', 'Count': 0, 'Tasks': [{'Name': 't',"
                        + " 'Driver': 'raw_exec', 'Config': {'command': 'true'}}]}")
                .collect(Collectors.joining(","));
        region.manage("PUT", "/v1/namespace", "{'Name': 'wide'}");
        for (int number = 0; number < 17; number++) {
            String job = "{'ID': 'wide" + number + "', 'Namespace': 'wide', 'TaskGroups': [" + groups + "]}";
            region.manage("PUT", "/v1/jobs", "{'Job': " + job + "}");
        }

        String text = scrape(region.server(), AclRegion.ROOT);
        assertEquals(1_000, values(text, "nomad_nomad_job_summary_running").size());
        assertEquals(21, value(text, "steppe_metrics_omitted", "kind=groups"));
        assertEquals(1, value(text, "nomad_nomad_job_summary_running", "job=web"));
    }

    @Test
    void theScopeOfStagesHasFineBucketsAndNoRows() throws Exception {
        String text = region.send(200, "", "GET", PATH + "&scope=stages", "").text();

        assertEquals(
                433, values(text, "steppe_stage_seconds_bucket", "stage=total").size());
        assertEquals(
                61, values(server, "steppe_stage_seconds_bucket", "stage=total").size());
        assertFalse(text.contains("steppe_nodes") || text.contains("nomad_"));
        assertEquals(
                "scope must be all or process or stages",
                region.send(400, "", "GET", PATH + "&scope=jobs", "").text());
    }

    @Test
    void countsResponsesByKindAndTimesNoBlockingQuery() throws Exception {
        String before = scrape(region.server(), "");
        region.send(403, "", "DELETE", "/v1/job/web", "");
        region.send(404, AclRegion.ROOT, "GET", "/v1/job/absent?wait=1ms&index=1", "");
        String after = scrape(region.server(), "");

        assertEquals(1, value(after, "steppe_http_responses_total", "kind=write", "code=403"));
        assertEquals(1, value(after, "steppe_http_responses_total", "kind=blocking", "code=404"));
        String count = "steppe_http_request_seconds_count";
        assertEquals(value(before, count, "kind=write") + 1, value(after, count, "kind=write"));
        assertEquals(List.of(), values(after, count, "kind=blocking"));
    }
}
