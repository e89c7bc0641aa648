package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.metrics.PrometheusText;
import dev.steppe.agent.metrics.Scrape;
import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Federation;
import dev.steppe.base.OperatingFault;
import dev.steppe.metrics.Metered;
import dev.steppe.micrometer.EngineMetrics;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares what Prometheus gets through Micrometer with the alert rules and with an agent's response. The engine leads
 * followers and replicates another region, so that it has every metric.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class EmbeddedMetricsTest {
    /** What only an agent has. */
    private static final List<String> OF_AGENTS = List.of("steppe_http_", "steppe_health_", "steppe_certificate_");

    /** Micrometer adds it to every timer. */
    private static final String MAXIMUM = "steppe_stage_seconds_max";

    private static final List<Engine> ENGINES = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static String ofBinder;
    private static String ofAgent;
    private static Engine ended;

    @BeforeAll
    static void placeAJobAndScrape() throws Exception {
        List<Member> east = List.of(member(1), member(2), member(3));
        List<Member> west = List.of(member(1));
        Federation federation = Federation.open().withAuthoritativeRegion("west");
        open("west", Cluster.member(1, west), federation);
        Engine first = open("east", Cluster.member(1, east), federation.withRegion("west", west));
        open("east", Cluster.member(2, east), federation.withRegion("west", west));
        open("east", Cluster.member(3, east), federation.withRegion("west", west));
        Node node = Node.of("n1", "dc1", Resources.cores(4).memoryGib(8).diskGib(10));
        Job job = Job.of(
                "web", TaskGroup.of("g", 3, Task.of("t", Resources.cores(1).memoryGib(1))));
        Engine.retrying(() -> first.register(node)).join().orElseThrow();
        Engine.retrying(() -> first.submit(job)).join().orElseThrow();
        first.settled(job.key()).join();

        Engine leader = Eventually.value(
                () -> ENGINES.stream()
                        .filter(EmbeddedMetricsTest::leads)
                        .findFirst()
                        .orElse(first),
                engine -> leads(engine) && engine.metrics().toString().contains("steppe_replication_"));
        ofBinder = throughMicrometer(leader);
        ofAgent = asAnAgent(leader);
        ENGINES.forEach(Engine::close); // The numbers stand still from now on.
        ended = leader;
    }

    private static boolean leads(Engine engine) {
        return engine.metrics().stream().anyMatch(gauge -> gauge.name().equals("steppe_raft_follower_voter"));
    }

    private static String throughMicrometer(Engine engine) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (EngineMetrics metrics = new EngineMetrics(engine, Duration.ofDays(1))) {
            metrics.bindTo(registry);
            return registry.scrape();
        }
    }

    private static String asAnAgent(Engine engine) {
        Scrape scrape = new Scrape("east");
        engine.metrics().forEach(gauge -> scrape.gauges().add(gauge.name(), gauge.labels(), gauge.value()));
        scrape.addStages(((Metered) engine).meter(), Scrape.Resolution.COARSE);
        return new String(PrometheusText.of(scrape), StandardCharsets.UTF_8);
    }

    private static Member member(int id) throws OperatingFault {
        return new Member(id, "127.0.0.1", PortReservations.reserve(2));
    }

    private static Engine open(String region, Cluster cluster, Federation federation) throws OperatingFault {
        Engine engine = Engine.open(EngineConfig.builder()
                .directory(directory.resolve("server-" + ENGINES.size()))
                .region(region)
                .cluster(cluster)
                .federation(federation)
                .build());
        ENGINES.add(engine);
        return engine;
    }

    @AfterAll
    static void close() {
        ENGINES.forEach(Engine::close);
    }

    private static Stream<MatchResult> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results();
    }

    private static Map<String, String> kinds(String text) {
        Map<String, String> kinds = new TreeMap<>();
        matches("# TYPE (\\w+) (\\w+)", text).forEach(line -> kinds.put(line.group(1), line.group(2)));
        kinds.remove(MAXIMUM);
        return kinds;
    }

    /** By name and labels. */
    private static Map<String, Double> series(String text) {
        Map<String, Double> series = new TreeMap<>();
        matches("(?m)^(\\w+\\{.*}) (\\S+)$", text)
                .filter(line -> !line.group(1).startsWith(MAXIMUM))
                .forEach(line -> series.put(line.group(1), Double.valueOf(line.group(2))));
        return series;
    }

    @Test
    void hasEveryMetricOfTheAlertsAsTheKindThatTheyTakeItFor() throws IOException {
        String alerts = Files.readString(Path.of("src/dist/monitoring/alerts.yml"));
        Map<String, String> expected = new TreeMap<>();
        matches("(rate\\(|increase\\()?(steppe_\\w+?)(_bucket)?\\b", alerts)
                .filter(use -> OF_AGENTS.stream().noneMatch(use.group(2)::startsWith))
                .forEach(use -> expected.put(
                        use.group(2), use.group(3) != null ? "histogram" : use.group(1) != null ? "counter" : "gauge"));
        assertTrue(expected.values().containsAll(List.of("histogram", "counter", "gauge")), expected.toString());

        Map<String, String> offered = kinds(ofBinder);
        offered.keySet().retainAll(expected.keySet());
        assertEquals(expected, offered);
    }

    @Test
    void hasTheNamesKindsAndLabelsOfAnAgent() {
        assertEquals(kinds(ofAgent), kinds(ofBinder));
        assertEquals(series(ofAgent).keySet(), series(ofBinder).keySet());
    }

    @Test
    void hasTheCountsAndBucketsOfAnAgent() {
        Map<String, Double> actual = series(throughMicrometer(ended));
        assertEquals(3, actual.get("steppe_placements_total{region=\"east\"}"));
        assertTrue(actual.get("steppe_stage_seconds_count{region=\"east\",stage=\"force\"}") > 0);
        series(asAnAgent(ended)).forEach((name, value) -> {
            if (name.startsWith("steppe_stage_") || name.contains("_total{")) {
                assertEquals(value, actual.get(name), 1e-6, name);
            }
        });
    }
}
