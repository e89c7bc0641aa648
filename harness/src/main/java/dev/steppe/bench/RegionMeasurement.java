package dev.steppe.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.OperatorTls;
import dev.steppe.base.OperatingFault;
import dev.steppe.load.LoadOptions;
import dev.steppe.load.LoadProfile;
import dev.steppe.load.LoadSession;
import dev.steppe.load.MixedOutcome;
import dev.steppe.load.RemoteReport;
import dev.steppe.load.RemoteSession;
import dev.steppe.load.RemoteTarget;
import dev.steppe.meter.ProcessorMeter;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Drives a {@link ServerGroup} as {@code steppe load --profile mixed --address} does: once when it is new, and again
 * after a warm-up. Owned by one thread.
 *
 * <p>The warm-up lasts a fixed time. Each run has new nodes, and removes its nodes and jobs. The servers' processor
 * time is that of their whole processes, until the nodes have reported. Nomad runs without a client, Consul and update
 * checks.
 */
final class RegionMeasurement implements RemoteSession.Listener {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long POLL_MS = 50;
    private static final String PREEMPTION = """
            {"PreemptionConfig": {"SystemSchedulerEnabled": true, "SysBatchSchedulerEnabled": true,
                                  "BatchSchedulerEnabled": true, "ServiceSchedulerEnabled": true}}
            """;

    private final Scale scale;
    private final long seed;
    private final ServerGroup group;
    private final ServerWorld world = ServerWorld.real();
    private String address = "";
    private Reading begin = new Reading(0, 0, 0);
    private Reading end = begin;

    /**
     * How much is run.
     *
     * @param nodeCount 0 to submit only
     * @param warmUpSeconds runs like the warm one are repeated until this time has passed since the cold run
     */
    record Scale(int nodeCount, int coldJobCount, int warmUpSeconds, int warmJobCount) {}

    private record Reading(long atNs, long serversCpuNs, long ownCpuNs) {}

    private RegionMeasurement(Scale scale, long seed, ServerGroup group) {
        this.scale = scale;
        this.seed = seed;
        this.group = group;
    }

    /** Takes {@code NODES COLD_JOBS WARM_UP_SECONDS WARM_JOBS SEED [NOMAD]}. */
    static ObjectNode measure(Path directory, List<String> words)
            throws OperatingFault, IOException, InterruptedException {
        int[] numbers = words.stream().limit(4).mapToInt(Integer::parseInt).toArray();
        Scale scale = new Scale(numbers[0], numbers[1], numbers[2], numbers[3]);
        @Nullable Path nomad = words.size() > 5 ? Path.of(words.get(5)) : null;
        try (ServerGroup group = new ServerGroup(directory)) {
            group.start(nomad);
            try {
                return new RegionMeasurement(scale, Long.parseLong(words.get(4)), group).measure();
            } finally {
                group.check(); // The end of a server explains any other fault, and spoils the figures.
            }
        }
    }

    private ObjectNode measure() throws OperatingFault, IOException, InterruptedException {
        RemoteSession session = awaitReady();
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        write(document.putObject("cold"), session.run(options(scale.coldJobCount(), seed)));
        long warmNs = nowNs() + TimeUnit.SECONDS.toNanos(scale.warmUpSeconds());
        int warmUpCount = 0;
        while (nowNs() - warmNs < 0) {
            session.run(options(scale.warmJobCount(), seed + ++warmUpCount));
        }
        document.put("warmUpJobs", (long) warmUpCount * scale.warmJobCount());
        write(document.putObject("warm"), session.run(options(scale.warmJobCount(), seed)));
        return document;
    }

    /** A run leaves the scheduler configuration of a region alone, so it is set here. */
    private RemoteSession awaitReady() throws OperatingFault, IOException, InterruptedException {
        long startNs = nowNs();
        while (true) {
            group.check();
            try {
                address = group.leader();
                RemoteSession session = new RemoteSession(
                        new RemoteTarget(address, "", "default", "", OperatorTls.NONE, null), world, this);
                session.prepare(options(1, seed), false);
                AgentClient.of(address, "", "").put("/v1/operator/scheduler/configuration", PREEMPTION);
                return session;
            } catch (OperatingFault notYet) {
                pause(startNs, "the servers to be ready (" + notYet.getMessage() + ")");
            }
        }
    }

    private void pause(long startNs, String awaited) throws OperatingFault, InterruptedException {
        if (nowNs() - startNs > TIMEOUT_NS) {
            throw new OperatingFault(
                    "waited " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NS) + " s in vain for " + awaited);
        }
        Thread.sleep(POLL_MS);
    }

    private LoadOptions options(int jobCount, long runSeed) {
        return new LoadOptions(
                LoadProfile.MIXED.text(),
                scale.nodeCount(),
                jobCount,
                1,
                LoadProfile.MIXED_PACE,
                new LoadOptions.Servers(ServerGroup.SERVER_COUNT, 1, ThreadLayout.SHARED),
                0,
                0,
                LoadOptions.Clients.RUNNING,
                Path.of(""),
                runSeed);
    }

    private void write(ObjectNode node, RemoteReport report) {
        RemoteReport.Outcome outcome = report.outcome();
        long jobCount = outcome.jobCount();
        node.put("jobs", jobCount);
        node.put("jobsPerSecond", outcome.perSecond(jobCount));
        node.put("p50Us", outcome.submit().getValueAtPercentile(50) / 1e3);
        node.put("p99Us", outcome.submit().getValueAtPercentile(99) / 1e3);
        node.put("cpuUs", (end.serversCpuNs() - begin.serversCpuNs()) / 1e3 / jobCount);
        node.put("clientCpuUs", (end.ownCpuNs() - begin.ownCpuNs()) / 1e3 / jobCount);
        MixedOutcome mixed = outcome.mixed();
        if (report.hasNodes() && mixed != null) {
            node.put("placedJobsPerSecond", outcome.perSecond(mixed.placed()));
            node.put("placementsPerSecond", outcome.perSecond(outcome.placed()));
            node.put("placedP99Us", outcome.total().getValueAtPercentile(99) / 1e3);
            node.put("waitingJobs", mixed.waitingForQuota() + mixed.waitingForNodes());
        } else {
            node.put("evaluatedPerSecond", jobCount * 1e9 / (end.atNs() - begin.atNs()));
        }
    }

    private long nowNs() {
        return world.clock().nanoTime();
    }

    private Reading read() {
        return new Reading(nowNs(), group.cpuNs(), ProcessorMeter.OWN.sample().processNs());
    }

    @Override
    public void onBegin() {
        begin = read();
    }

    /** A run without nodes ends with its last response, when the servers may still have much to evaluate. */
    @Override
    public void onEnd() throws OperatingFault, InterruptedException {
        long startNs = nowNs();
        AgentClient agent = AgentClient.of(address, "", "*");
        while (scale.nodeCount() == 0
                && !agent.read("/v1/evaluations?status=pending&per_page=1").isEmpty()) {
            pause(startNs, "the jobs to be evaluated");
        }
        end = read();
    }

    @Override
    public void onProgress(LoadSession.Progress progress) {}

    /** Only the servers' metrics can be missing, from which no figure here is taken. */
    @Override
    public void onWarning(String message) {}

    @Override
    public boolean isCancelled() {
        return false;
    }
}
