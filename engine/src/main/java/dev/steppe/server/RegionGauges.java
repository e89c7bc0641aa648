package dev.steppe.server;

import dev.steppe.api.Gauge;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.metrics.StateUsage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.raft.api.RaftGauges;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.node.MemberBuild;
import dev.steppe.replication.Authority;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Collects the numbers of one server for embedders and agents, each with the region as a label. Used by one thread. */
public final class RegionGauges {
    private static final List<String> QUEUE_GAUGES = List.of(
            "jobs",
            "allocations",
            "cpu_mhz",
            "cores",
            "memory_mb",
            "devices",
            "reserved_nodes",
            "longest_wait_seconds");

    private final String region;
    private final List<Gauge> gauges = new ArrayList<>();

    /** Begins without a gauge. */
    public RegionGauges(String region) {
        this.region = region;
    }

    /** Adds one number. */
    public void add(String name, Map<String, String> labels, double value) {
        SortedMap<String, String> all = new TreeMap<>(labels);
        all.put("region", region);
        gauges.add(new Gauge(name, all, value));
    }

    /** Adds the numbers of the log, of plans and placements, of the state's budget and of the server's queues. */
    public RegionGauges addServer(RaftStatus status, ServerMeter meter) {
        RaftGauges.read(
                status,
                (name, followerId, value) -> add(
                        name, followerId == 0 ? Map.of() : Map.of("follower", Integer.toString(followerId)), value));
        for (ServerMeter.Outcome outcome : ServerMeter.Outcome.values()) {
            Map<String, String> labels = Map.of("outcome", outcome.name().toLowerCase(Locale.ROOT));
            add("steppe_plans_total", labels, (double) meter.planCount(outcome));
        }
        add("steppe_placements_total", Map.of(), (double) meter.placementCount());
        add("steppe_sweep_rows_total", Map.of(), (double) meter.sweptRowCount());
        add("steppe_sweep_repairs_total", Map.of(), (double) meter.repairCount());
        add("steppe_raft_written_bytes_total", Map.of(), (double) meter.writtenBytes());
        StateUsage usage = meter.stateUsage();
        add("steppe_state_bytes", Map.of(), (double) usage.sizeBytes());
        add("steppe_state_budget_bytes", Map.of(), (double) usage.budgetBytes());
        add("steppe_state_headroom_bytes", Map.of(), (double) usage.headroomBytes());
        add("steppe_state_refusals_total", Map.of(), (double) meter.budgetRefusalCount());
        add("steppe_state_trimmed_reports_total", Map.of(), (double) meter.budgetTrimCount());
        meter.backlogs().forEach((queue, depth) -> add("steppe_backlog", Map.of("queue", queue), depth.getAsInt()));
        return this;
    }

    /** Adds the build and the level of this server, and the level of its region. */
    public RegionGauges addLevels(MemberBuild own, StateView view) {
        add("steppe_build_info", Map.of("build", own.name()), 1);
        add("steppe_build_level", Map.of(), ApplyRule.NEWEST_LEVEL);
        add("steppe_server_level", Map.of(), own.level());
        add("steppe_region_level", Map.of(), view.level());
        return this;
    }

    /** Adds how many rows of each table are in each status. Reads every row. */
    public RegionGauges addRows(StateView view, Function<AllocationCursor, Allocation.ClientStatus> statusOf) {
        return addRows(view, countRows(view, statusOf));
    }

    /** Adds how many rows are in each status, given the result of {@link #countRows}; reads only the nodes. */
    public RegionGauges addRows(StateView view, Map<Enum<?>, Integer> rowCounts) {
        Map<Enum<?>, Integer> nodeCounts = new HashMap<>();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            nodeCounts.merge(view.nodeAt(ordinal).status(), 1, Integer::sum);
        }
        addByStatus("steppe_allocations", Allocation.ClientStatus.class, rowCounts);
        addByStatus("steppe_evaluations", Evaluation.Status.class, rowCounts);
        addByStatus("steppe_deployments", DeploymentStatus.class, rowCounts);
        addByStatus("steppe_nodes", NodeStatus.class, nodeCounts);
        return this;
    }

    /** The numbers of allocations, evaluations and deployments by status. Reads all of them. */
    public static Map<Enum<?>, Integer> countRows(
            StateView view, Function<AllocationCursor, Allocation.ClientStatus> statusOf) {
        StateContent content = view.content();
        Map<Enum<?>, Integer> counts = new HashMap<>();
        for (int at = content.allocationFrom(0); at != StateContent.NONE; at = content.allocationFrom(at + 1)) {
            counts.merge(statusOf.apply(content.allocationCursorAt(at)), 1, Integer::sum);
        }
        for (int at = content.evaluationFrom(0); at != StateContent.NONE; at = content.evaluationFrom(at + 1)) {
            counts.merge(content.evaluationViewAt(at).status(), 1, Integer::sum);
        }
        for (int at = content.deploymentFrom(0); at != StateContent.NONE; at = content.deploymentFrom(at + 1)) {
            counts.merge(content.deploymentAt(at).status(), 1, Integer::sum);
        }
        return counts;
    }

    private void addByStatus(String name, Class<? extends Enum<?>> type, Map<Enum<?>, Integer> counts) {
        SortedMap<String, Integer> byName = new TreeMap<>();
        counts.forEach((status, count) -> {
            if (type.isInstance(status)) {
                byName.put(status.name().toLowerCase(Locale.ROOT), count);
            }
        });
        byName.forEach((status, count) -> add(name, Map.of("status", status), count));
    }

    /**
     * Adds the sums of the default node pool, and of each other pool in which jobs wait.
     *
     * @param nowMs wall clock
     */
    public RegionGauges addQueue(QueueStatus queue, long nowMs) {
        Map<String, Map<String, Double>> byPool = new TreeMap<>();
        byPool.put(Job.DEFAULT_POOL, new TreeMap<>());
        for (QueueStatus.WaitingJob job : queue.jobs()) {
            Map<String, Double> sums = byPool.computeIfAbsent(job.place().nodePool(), _ -> new TreeMap<>());
            sums.merge("jobs", 1.0, Double::sum);
            sums.merge("reserved_nodes", (double) job.reserved().nodeIds().size(), Double::sum);
            long waitMs = job.sinceMs() == 0 ? 0 : Math.max(0, nowMs - job.sinceMs());
            sums.merge("longest_wait_seconds", waitMs / 1_000.0, Math::max);
        }
        for (QueueStatus.Demand demand : queue.demand()) {
            Map<String, Double> sums = byPool.computeIfAbsent(demand.nodePool(), _ -> new TreeMap<>());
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
        byPool.forEach((pool, sums) -> QUEUE_GAUGES.forEach(
                name -> add("steppe_queue_" + name, Map.of("node_pool", pool), sums.getOrDefault(name, 0.0))));
        return this;
    }

    /** Adds the state of the replication, if another region is authoritative. */
    public RegionGauges addReplication(Authority authority, StateView view) {
        if (authority.isElsewhere()) {
            ReplicationStatus status = ReplicationStatus.in(view);
            String state = authority.stateIn(view).name().toLowerCase(Locale.ROOT);
            for (String name : List.of("waiting", "following", "unreachable", "diverged")) {
                add("steppe_replication_state", Map.of("state", name), name.equals(state) ? 1 : 0);
            }
            add("steppe_replication_index", Map.of(), (double) status.accepted().index());
            add("steppe_replication_differences", Map.of(), status.differences().size());
            add(
                    "steppe_replication_pending_revocations",
                    Map.of(),
                    ReplicationStatus.REVOCATIONS.keys(view).size());
        }
        return this;
    }

    /** The gauges, ordered by name, since Prometheus needs the lines of a name together. */
    public List<Gauge> toList() {
        return gauges.stream().sorted(Comparator.comparing(Gauge::name)).toList();
    }
}
