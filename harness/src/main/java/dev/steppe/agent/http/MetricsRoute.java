package dev.steppe.agent.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.raft.api.RaftGauges;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Numbers about a region: those of its server's log, and how many rows are in each status. */
final class MetricsRoute {
    private static final List<String> QUEUE_GAUGES = List.of(
            "jobs",
            "allocations",
            "cpu_mhz",
            "cores",
            "memory_mb",
            "devices",
            "reserved_nodes",
            "longest_wait_seconds");

    private final LongSupplier wallClock;

    private final CertificateWatch certificates;

    MetricsRoute(LongSupplier wallClock, CertificateWatch certificates) {
        this.wallClock = wallClock;
        this.certificates = certificates;
    }

    private record Gauge(String name, SortedMap<String, String> labels, double value) {}

    Route route() {
        return new Route(
                "GET",
                "/v1/metrics",
                "shows numbers about a region; as text with format=prometheus",
                List.of("format"),
                "Metrics",
                new Route.Whole(this::answer));
    }

    private HttpServer.Answer answer(Call call) {
        List<Gauge> gauges = new ArrayList<>(call.region().access().isServer() ? gauges(call.region()) : List.of());
        for (CertificateWatch.Term term : certificates.terms()) {
            SortedMap<String, String> labels = labels(call.region());
            labels.put("file", String.valueOf(term.file().getFileName()));
            gauges.add(new Gauge("steppe_certificate_end_seconds", labels, term.endMs() / 1_000.0));
        }
        gauges.sort(Comparator.comparing(Gauge::name)); // All lines of a name stand together.
        return call.query().choice("format", "json", "prometheus").equals("prometheus")
                ? new HttpServer.Answer(
                        Answers.OK, "text/plain; version=0.0.4; charset=utf-8", Map.of(), Content.of(text(gauges)))
                : Answers.json(Answers.OK, json(gauges), call.query(), Map.of());
    }

    private List<Gauge> gauges(Region region) {
        List<Gauge> gauges = new ArrayList<>();
        RaftGauges.read(region.access().status(), (name, followerId, value) -> {
            SortedMap<String, String> labels = labels(region);
            if (followerId != 0) {
                labels.put("follower", Integer.toString(followerId));
            }
            gauges.add(new Gauge(name, labels, value));
        });
        Map<String, Map<String, Integer>> counts = counts(region.feed().state().view());
        counts.forEach((name, byStatus) -> byStatus.forEach((status, count) -> {
            SortedMap<String, String> labels = labels(region);
            labels.put("status", status);
            gauges.add(new Gauge("steppe_" + name, labels, count));
        }));
        addQueue(region, gauges);
        return gauges;
    }

    /** The sums of each node pool in which jobs wait. */
    private void addQueue(Region region, List<Gauge> gauges) {
        QueueStatus queue = region.access().queue();
        Map<String, Map<String, Double>> byPool = new TreeMap<>();
        byPool.put(Job.DEFAULT_POOL, new TreeMap<>());
        for (QueueStatus.WaitingJob job : queue.jobs()) {
            Map<String, Double> sums = byPool.computeIfAbsent(job.place().nodePool(), unused -> new TreeMap<>());
            sums.merge("jobs", 1.0, Double::sum);
            sums.merge("reserved_nodes", (double) job.reserved().nodeIds().size(), Double::sum);
            long waitMs = job.sinceMs() == 0 ? 0 : Math.max(0, wallClock.getAsLong() - job.sinceMs());
            sums.merge("longest_wait_seconds", waitMs / 1_000.0, Math::max);
        }
        for (QueueStatus.Demand demand : queue.demand()) {
            Map<String, Double> sums = byPool.computeIfAbsent(demand.nodePool(), unused -> new TreeMap<>());
            double count = (double) demand.allocationCount();
            sums.merge("allocations", count, Double::sum);
            sums.merge("cpu_mhz", count * demand.shape().resources().cpuMhz(), Double::sum);
            sums.merge("cores", count * demand.shape().coreCount(), Double::sum);
            sums.merge("memory_mb", count * demand.shape().resources().memoryMb(), Double::sum);
            demand.shape()
                    .deviceThousandths()
                    .values()
                    .forEach(thousandths -> sums.merge("devices", count * thousandths / 1_000, Double::sum));
        }
        byPool.forEach((pool, sums) -> QUEUE_GAUGES.forEach(name -> {
            SortedMap<String, String> labels = labels(region);
            labels.put("node_pool", pool);
            gauges.add(new Gauge("steppe_queue_" + name, labels, sums.getOrDefault(name, 0.0)));
        }));
    }

    private static SortedMap<String, String> labels(Region region) {
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("region", region.name());
        return labels;
    }

    private static Map<String, Map<String, Integer>> counts(StateView view) {
        Map<String, Map<String, Integer>> counts = new TreeMap<>();
        StateContent content = view.content();
        for (int at = content.allocationFrom(0); at != StateContent.NONE; at = content.allocationFrom(at + 1)) {
            count(counts, "allocations", ReportedTasks.status(view, content.allocationAt(at)));
        }
        for (int at = content.evaluationFrom(0); at != StateContent.NONE; at = content.evaluationFrom(at + 1)) {
            count(counts, "evaluations", content.evaluationAt(at).status());
        }
        for (int at = content.deploymentFrom(0); at != StateContent.NONE; at = content.deploymentFrom(at + 1)) {
            count(counts, "deployments", content.deploymentAt(at).status());
        }
        for (int ordinal = 0; ordinal < content.nodeCount(); ordinal++) {
            count(counts, "nodes", content.nodeAt(ordinal).status());
        }
        return counts;
    }

    private static void count(Map<String, Map<String, Integer>> counts, String name, Enum<?> status) {
        counts.computeIfAbsent(name, unused -> new TreeMap<>())
                .merge(status.name().toLowerCase(Locale.ROOT), 1, Integer::sum);
    }

    private static String text(List<Gauge> gauges) {
        StringBuilder text = new StringBuilder();
        String last = "";
        for (Gauge gauge : gauges) {
            if (!gauge.name().equals(last)) {
                last = gauge.name();
                text.append("# TYPE ").append(last).append(last.endsWith("_total") ? " counter\n" : " gauge\n");
            }
            text.append(last).append('{');
            String separator = "";
            for (Map.Entry<String, String> label : gauge.labels().entrySet()) {
                text.append(separator).append(label.getKey()).append("=\"");
                text.append(label.getValue().replace("\\", "\\\\").replace("\"", "\\\""));
                text.append('"');
                separator = ",";
            }
            text.append("} ").append(gauge.value()).append('\n');
        }
        return text.toString();
    }

    private ObjectNode json(List<Gauge> gauges) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        Instant now = Instant.ofEpochMilli(wallClock.getAsLong()).truncatedTo(ChronoUnit.SECONDS);
        node.put("Timestamp", now.toString());
        ArrayNode list = node.putArray("Gauges");
        for (Gauge gauge : gauges) {
            ObjectNode one = list.addObject().put("Name", gauge.name()).put("Value", gauge.value());
            ObjectNode labels = one.putObject("Labels");
            gauge.labels().forEach(labels::put);
        }
        List.of("Points", "Counters", "Samples").forEach(node::putArray);
        return node;
    }
}
