package dev.steppe.warmup;

import dev.steppe.agent.config.EventConfig;
import dev.steppe.agent.config.ServerDefaults;
import dev.steppe.agent.metrics.WarmUpMeter;
import dev.steppe.agent.process.ServerAccess;
import dev.steppe.agent.process.ViewRelay;
import dev.steppe.agent.serving.ApiServer;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.cluster.LocalFleet;
import dev.steppe.jobspec.JobDocumentWriter;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.model.retention.Retention;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerTuning;
import dev.steppe.server.ServerWorld;
import dev.steppe.workload.ShortLives;
import dev.steppe.workload.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A region of one server with its log in memory, its HTTP API, simulated nodes, and a client that submits
 * {@link ShortLives} of the mixed workload. The server has no network. The API listens on a Unix socket in a private
 * directory, which is deleted once the client is connected. Owned by one thread, which also runs the server.
 *
 * <p>The nodes join only after an eighth of the jobs: code that was compiled for placed jobs alone is discarded when
 * the first job has to wait.
 */
final class WarmUpRegion implements AutoCloseable {
    private static final String NAME = "warm-up";
    private static final long SEED = 1;
    private static final int NODE_COUNT = 250;

    /** One job for each is due in every period, so that batches form as under load. */
    private static final int CONNECTION_COUNT = 16;

    private static final long PERIOD_MS = 100;
    private static final long STATE_MAX_BYTES = 64L << 20;
    private static final EventConfig EVENTS = new EventConfig(true, 4);
    private static final RaftConfig.Snapshots SNAPSHOTS = new RaftConfig.Snapshots(8L << 20, 0, 0);
    private static final Retention RETENTION = new Retention(1_000, 2_000, 2_000, 2_000, 2_000, 2_000, 2_000);

    /** A server in memory opens no directory, and one with shared keys creates no file. */
    private static final Path NO_DIRECTORY = Path.of("(memory)");

    private final int jobCount;
    private final WarmUpMeter meter;
    private final ServerWorld world =
            ServerWorld.real().with((exitCode, message, cause) -> {}).withDeclaredNamespaces();
    private final Workload workload = Workload.of(SEED, features());
    private final ShortLives lives = new ShortLives(workload, 0, UnaryOperator.identity());
    private final List<Lane> lanes = new ArrayList<>();
    private final ViewRelay views = new ViewRelay(NAME, EVENTS, world.wallClock()::time);
    private final RegionServer server;
    private @Nullable ApiServer api;
    private @Nullable SocketConnection events;
    private @Nullable LocalFleet fleet;
    private boolean isConnected;
    private long startMs;
    private int submittedCount;

    /** A connection, and the job of its open request. */
    private static final class Lane {
        private final SocketConnection connection;
        private @Nullable JobKey job;
        private boolean isNewJob;

        private Lane(SocketConnection connection) {
            this.connection = connection;
        }
    }

    WarmUpRegion(int jobCount, WarmUpMeter meter) throws OperatingFault {
        this.jobCount = jobCount;
        this.meter = meter;
        RaftConfig raft = new RaftConfig(
                1,
                NAME,
                1,
                List.of(new Member(1, "localhost", 0)),
                ServerDefaults.TIMING,
                RaftConfig.Limits.SMALL,
                ServerDefaults.OPTIONS.with(SNAPSHOTS));
        ServerConfig.Work work = ServerDefaults.work(1, ThreadLayout.INVOKED, ServerDefaults.NODE_HEARTBEAT_MS)
                .with(RETENTION, HistoryLimits.NONE);
        ServerTuning tuning = new ServerTuning(
                null,
                0,
                ServerTuning.NONE.expiredTokenMs(),
                STATE_MAX_BYTES,
                EngineConfig.builder().inMemory().build().environment(),
                null,
                UnaryOperator.identity(),
                null,
                null);
        server = RegionServer.open(
                new ServerConfig(raft, NO_DIRECTORY, ServerConfig.Lanes.NONE, work, new TreeMap<>(), "multiregion"),
                tuning,
                world.withViews(views));
    }

    /** The API refuses CSI volumes. */
    private static Set<Workload.Feature> features() {
        Set<Workload.Feature> features = Workload.Feature.mixed();
        features.remove(Workload.Feature.CSI_VOLUMES);
        return features;
    }

    /** Whether all jobs are accepted. */
    boolean isDone() {
        return meter.jobCount() == jobCount;
    }

    /** Whether the API has yet to answer the last connection. Netty prints a stack trace if it is closed then. */
    boolean isConnecting() {
        return events != null && !isConnected;
    }

    /** One duty cycle of server, nodes and client; returns the amount of work. */
    int doWork() throws OperatingFault, IOException {
        int workCount = server.doWork();
        if (!server.isRunning()) {
            throw new OperatingFault("its server has stopped: " + server.fault());
        }
        if (fleet == null) {
            if (server.view().level() == ApplyRule.NEWEST_LEVEL) {
                fleet = new LocalFleet(server, NAME, workload, NODE_COUNT, world);
                fleet.configure();
            }
            return workCount;
        }
        workCount += fleet.doWork();
        if (events == null) {
            if (fleet.isConfigured()) {
                serveAndConnect();
            }
            return workCount;
        }
        isConnected |= events.discardInput();
        // A job is accepted before it is planned, so a slow machine would otherwise pile up evaluations.
        boolean isIdle = workCount == 0 && isConnected;
        for (Lane lane : lanes) {
            if (lane.job != null) {
                workCount += receive(lane);
            } else if (isIdle) {
                workCount += send(lane, fleet);
            }
        }
        return workCount;
    }

    private void serveAndConnect() throws IOException {
        VariableKeys noKeys = VariableKeys.shared(NO_DIRECTORY.resolve(VariableKeys.FILE_NAME));
        RegionAccess access = new ServerAccess(NAME, server, views, List.of(), () -> RegionAccess.Places.NONE, noKeys);
        server.limitState(STATE_MAX_BYTES); // The access has set the budget of an agent.
        api = new ApiServer(List.of(access), world.wallClock()::time);
        Path directory = Files.createTempDirectory("steppe-");
        Path socket = directory.resolve("api");
        try {
            api.listen(NAME, socket);
            for (int i = 0; i < CONNECTION_COUNT; i++) {
                lanes.add(new Lane(new SocketConnection(socket)));
            }
            events = new SocketConnection(socket);
            events.send("GET", "/v1/event/stream?topic=Evaluation&namespace=*", "");
        } finally {
            Files.deleteIfExists(socket);
            Files.delete(directory);
        }
        startMs = nowMs();
    }

    private int send(Lane lane, LocalFleet nodes) throws OperatingFault, IOException {
        long nowMs = nowMs();
        ShortLives.Change change = lives.poll(nowMs, key -> lanes.stream().anyMatch(other -> key.equals(other.job)));
        long dueCount = Math.min(jobCount, ((nowMs - startMs) / PERIOD_MS + 1) * CONNECTION_COUNT);
        if (change == null && submittedCount == dueCount) {
            return 0;
        }
        Job job = change == null ? lives.next(nowMs) : change.job();
        JobKey key = job.key();
        lane.job = key;
        lane.isNewJob = change == null;
        if (change != null && change.isStop()) {
            lane.connection.send("DELETE", "/v1/job/" + key.id() + "?namespace=" + key.namespace(), "");
        } else {
            String document = new String(JobDocumentWriter.write(job), StandardCharsets.UTF_8);
            lane.connection.send("PUT", "/v1/jobs", "{\"Job\":" + document + "}");
        }
        if (lane.isNewJob && submittedCount++ == jobCount / 8) {
            nodes.join();
        }
        return 1;
    }

    private int receive(Lane lane) throws IOException {
        if (!lane.connection.hasSucceeded()) {
            return 0;
        }
        if (lane.isNewJob) {
            meter.onJob();
        }
        lane.job = null;
        return 1;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime());
    }

    /** The server ends first: the API waits for open writes, and no other thread would finish them. */
    @Override
    public void close() throws IOException {
        try {
            server.close();
            for (Lane lane : lanes) {
                lane.connection.close();
            }
            if (events != null) {
                events.close();
            }
        } finally {
            if (api != null) {
                api.close();
            }
        }
    }
}
