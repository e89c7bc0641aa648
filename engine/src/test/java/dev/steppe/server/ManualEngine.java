package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Progress;
import dev.steppe.planner.Past;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** An engine on the test's thread and clock, with the steps that tests of embedders repeat. */
final class ManualEngine implements AutoCloseable {
    Engine engine;
    private final EngineConfig config;
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    ManualEngine() {
        this(EngineConfig.builder().inMemory());
    }

    ManualEngine(EngineConfig.Builder builder) {
        config = builder.clock(() -> now).threads(EngineThreads.INVOKED).build();
        open();
    }

    /** An engine in which each plan takes so long that a few jobs are a backlog for further planners. */
    static ManualEngine withSlowPlans(EngineConfig.Builder builder) {
        ManualEngine[] slow = new ManualEngine[1];
        slow[0] = new ManualEngine(builder.scorer(new Scorer() {
            @Override
            public String name() {
                return "slow";
            }

            @Override
            public int score(Wish request, NodeRow node, ProposedState proposal) {
                slow[0].now = slow[0].now.plusMillis(50);
                return ABSENT;
            }
        }));
        return slow[0];
    }

    /** Plays as much of the {@link Past} as an embedder's calls give at any level. */
    ManualEngine withPast() {
        pass(Past.AGE_MS);
        register(Past.RETIRED);
        submit(batch("former-batch", 2, task()), service("former-service", 1, task()));
        start("former-service");
        pass(Past.RUN_MS);
        complete("former-batch");
        must(engine.stop(JobKey.of("former-service")));
        report(engine.view().stoppingOn(Past.RETIRED.id()), AllocationReport::complete);
        must(engine.down(Past.RETIRED.id()));
        return this;
    }

    private void open() {
        try {
            engine = Engine.open(config);
        } catch (OperatingFault fault) {
            throw new AssertionError(fault);
        }
        done(engine.settled(JobKey.of("none")));
    }

    void restart() {
        engine.close();
        open();
    }

    /** Takes a snapshot of the present state, from which a new server starts. Needs a directory. */
    void restartFromSnapshot() {
        long index = engine.view().index();
        engine.close();
        ServerConfig usual = EmbeddedEngineProvider.serverOf(config);
        RaftConfig raft = usual.raft().with(usual.raft().options().with(new RaftConfig.Snapshots(1, 0, 0)));
        ServerConfig eager = new ServerConfig(raft, usual.directory(), usual.lanes(), usual.work(), usual.watcher());
        try (RegionServer server = RegionServer.open(eager, EmbeddedEngineProvider.worldOf(config))) {
            for (int round = 0; server.status().group().snapshotIndex() < index; round++) {
                assertTrue(round < 2_000, () -> "no snapshot of entry " + index + ": " + server.status());
                now = now.plusMillis(10);
                server.doWork();
            }
        } catch (OperatingFault fault) {
            throw new AssertionError(fault);
        }
        open();
    }

    /** The next server is elected after so long. */
    void restartAfter(Duration outage) {
        engine.close();
        now = now.plus(outage);
        open();
    }

    static Node node(String id) {
        return Node.of(id, "dc1", new Resources(8_000, 8_000, 100_000));
    }

    static Task task() {
        return Task.of("run", "exec", 100, 100);
    }

    static Job batch(String id, int count, Task task) {
        return Job.batch(id, TaskGroup.of("g", count, task).withReschedule(Reschedule.NEVER));
    }

    static Job service(String id, int count, Task task) {
        return Job.of(id, TaskGroup.of("g", count, task).withUpdate(Update.NONE));
    }

    <T> T done(CompletableFuture<T> future) {
        engine.runUntilIdle();
        for (int i = 0; i < 100 && !future.isDone(); i++) {
            pass(100);
        }
        assertTrue(future.isDone(), "the future is still open");
        return future.join();
    }

    Instant now() {
        return now;
    }

    void pass(long ms) {
        now = now.plusMillis(ms);
        engine.runUntilIdle();
    }

    void must(CompletableFuture<EngineAnswer> request) {
        EngineAnswer answer = done(request);
        assertInstanceOf(EngineAnswer.Accepted.class, answer, answer::toString);
    }

    String refusal(CompletableFuture<EngineAnswer> request) {
        return assertInstanceOf(EngineAnswer.Refused.class, done(request)).sentence();
    }

    void register(Node... nodes) {
        must(engine.register(List.of(nodes)));
    }

    void allowPreemption() {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        must(engine.configure(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
    }

    void submit(Job... jobs) {
        Stream.of(jobs).forEach(job -> must(engine.submit(job)));
    }

    List<Allocation> live(String job) {
        return engine.view().allocations(JobKey.of(job)).stream()
                .filter(row -> !row.isTerminal())
                .toList();
    }

    List<String> nodesOf(String job) {
        return live(job).stream().map(Allocation::nodeId).toList();
    }

    void report(List<Allocation> rows, Function<AllocationId, AllocationReport> report) {
        rows.forEach(row -> must(engine.report(row.nodeId(), List.of(report.apply(row.id())))));
    }

    void start(String job) {
        report(live(job), AllocationReport::running);
    }

    void complete(String job) {
        report(live(job), AllocationReport::complete);
    }

    void fail(String job) {
        report(live(job), id -> AllocationReport.failed(id, "out of memory"));
    }

    Progress progress(String job) {
        return engine.view().progress(JobKey.of(job)).orElseThrow();
    }

    List<String> waitsFor(String job) {
        return engine.queue().of(JobKey.of(job)).orElseThrow().waitsFor();
    }

    List<JobState.Reason> reasons(String job) {
        return engine.state(JobKey.of(job)).orElseThrow().waits().stream()
                .map(JobState.Wait::reason)
                .toList();
    }

    @Override
    public void close() {
        engine.close();
    }
}
