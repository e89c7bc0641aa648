package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Placements;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.runtime.ThreadLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Jobs of every type in a whole engine: command, log, leader, planner, applier, apply. The test drives the clock, so
 * that waiting takes no time. IDs in comments are those of the test cases in
 * {@code engine/docs/internals/invariants.md}.
 */
final class LiveSchedulingTest {
    private static final JobKey KEY = JobKey.of("app");
    private static final long TICK_NS = 10_000;

    @TempDir
    private Path directory;

    private long nowNs = 1_000_000_000L;
    private Engine engine;

    @BeforeEach
    void open() throws OperatingFault {
        ServerWorld real = ServerWorld.real();
        ServerWorld world = new ServerWorld(
                () -> nowNs += TICK_NS, () -> nowNs / 1_000_000, real.entropy(), real.haltSwitch(), null, real.views());
        engine = new EmbeddedEngine(
                ServerFixture.server(directory, ThreadLayout.INVOKED, world),
                new OpenRequests(EngineConfig.builder().directory(directory).build()),
                world.wallClock(),
                new ChangeFeed("local", true));
        did(engine.register(ServerFixture.node("n1")));
        did(engine.register(ServerFixture.node("n2")));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    /** Case B01. */
    @Test
    void runsABatchJobOnce() {
        submit(job(2, JobType.BATCH));
        assertEquals(2, settled().running().size());
        reportAll(ClientStatus.COMPLETE, Health.UNKNOWN);
        did(engine.evaluate(KEY, false));
        assertEquals(List.of(), settled().running());
        assertEquals(2, engine.view().allocations(KEY).size());
    }

    /** Cases Y01, Y02, Y03. */
    @Test
    void keepsASystemJobOnEveryNode() {
        submit(job(1, JobType.SYSTEM));
        assertEquals("[n1, n2]", nodes().toString());
        did(engine.register(ServerFixture.node("n3")));
        await(() -> nodes().toString().equals("[n1, n2, n3]"));
        did(engine.down("n2"));
        await(() -> nodes().toString().equals("[n1, n3]"));
        did(engine.setEligibility("n1", NodeRow.Eligibility.INELIGIBLE));
        assertEquals("[n1, n3]", nodes().toString(), "what runs may stay");
    }

    @Test
    void emptiesADrainedNode() {
        submit(job(3, JobType.SERVICE));
        settled();
        reportAll(ClientStatus.RUNNING, Health.HEALTHY);
        String drained = nodes().first();
        int movingCount = engine.view().allocationsOn(drained).size();
        assertThrows(IllegalArgumentException.class, () -> engine.drain(drained, Duration.ZERO));
        did(engine.drain(drained, Duration.ofMinutes(10)));
        await(() -> {
            reportAll(ClientStatus.RUNNING, Health.HEALTHY);
            return !nodes().contains(drained);
        });
        assertEquals(3, settled().running().size());
        List<AllocationReport> ended = engine.view().allocations(KEY).stream()
                .filter(Allocation::isServerTerminal)
                .map(allocation -> new AllocationReport(allocation.id(), ClientStatus.COMPLETE, Health.UNKNOWN))
                .toList();
        assertEquals(movingCount, ended.size());
        did(engine.report(drained, ended));
        await(() -> eligibility(drained) == NodeRow.Eligibility.INELIGIBLE);
        did(engine.cancelDrain(drained, true));
        assertEquals(NodeRow.Eligibility.ELIGIBLE, eligibility(drained));
    }

    private NodeRow.Eligibility eligibility(String nodeId) {
        return engine.view().node(nodeId).orElseThrow().eligibility();
    }

    @Test
    void startsAChildForEachDispatch() {
        Lineage.Parameterized rule =
                new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of("input"), List.of());
        submit(job(1, JobType.BATCH).withLineage(new Lineage(null, rule, "", false)));
        assertEquals(List.of(), settled().running(), "only its children run");
        EngineAnswer without = drive(engine.dispatch(KEY, new TreeMap<>(), new byte[0]));
        assertInstanceOf(EngineAnswer.Refused.class, without);
        byte[] payload = "x".getBytes(StandardCharsets.UTF_8);
        did(engine.dispatch(KEY, new TreeMap<>(Map.of("input", "a")), payload));
        did(engine.dispatch(KEY, new TreeMap<>(Map.of("input", "b")), payload));
        await(() -> runningCount() == 2);
    }

    @Test
    void startsPeriodicChildrenAtTheirTimes() {
        Lineage.Periodic everyMinute = new Lineage.Periodic(true, List.of("* * * * *"), false, "UTC");
        submit(job(1, JobType.BATCH).withLineage(new Lineage(everyMinute, null, "", false)));
        assertEquals(0, runningCount());
        pass(60_000);
        await(() -> runningCount() == 1);
        pass(60_000);
        await(() -> runningCount() == 2);
    }

    @Test
    void scalesRevertsAndForgets() {
        submit(job(1, JobType.SERVICE));
        settled();
        did(engine.scale(KEY, "web", 3));
        assertEquals(3, settled().running().size());
        did(engine.revert(KEY, 0));
        assertEquals(1, settled().running().size());
        assertEquals(2, engine.view().job(KEY).orElseThrow().version());
        did(engine.stop(KEY, true));
        assertEquals(List.of(), settled().running());
        assertTrue(engine.view().job(KEY).isEmpty());
    }

    /** Invariants PL1 to PL3 for ports; case V30. */
    @Test
    void givesAStaticPortOnceANode() {
        NetworkAsk network = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 8_080, 0, "", false)));
        Job plain = job(3, JobType.SERVICE);
        TaskGroup group = plain.groups().get(0);
        GroupNeeds needs = new GroupNeeds(network, List.of(), false, false);
        submit(plain.withGroups(List.of(group.with(group.preferences(), group.policies(), needs))));
        Placements placements = settled();
        assertEquals("[n1, n2]", nodes().toString());
        assertEquals(2, placements.running().size());
        assertEquals(1, placements.failures().get(0).unplacedCount());
        did(engine.register(ServerFixture.node("n3")));
        await(() -> nodes().size() == 3);
    }

    /** Case V29, and what happens to the evicted allocation. */
    @Test
    void letsAnImportantJobPreemptAnother() {
        submit(job(16, JobType.SERVICE));
        assertEquals(16, settled().running().size());
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        did(engine.configure(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
        JobKey urgent = JobKey.of("urgent");
        did(engine.submit(job(urgent, 90, 1, JobType.SERVICE)));
        assertEquals(1, drive(engine.settled(urgent)).running().size());
        await(() -> !settled().failures().isEmpty());
        assertEquals(15, settled().running().size());
        did(engine.stop(urgent));
        await(() -> settled().running().size() == 16);
    }

    /** Case V22. */
    @Test
    void replacesAFailedAllocationAfterItsDelay() {
        Job plain = job(1, JobType.SERVICE);
        Reschedule soon = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);
        TaskGroup group = plain.groups().get(0);
        GroupPolicies policies = GroupPolicies.OF_SERVICE.withReschedule(soon);
        submit(plain.withGroups(List.of(group.with(group.preferences(), policies, group.needs()))));
        Allocation first = settled().running().get(0);
        reportAll(ClientStatus.FAILED, Health.UNKNOWN);
        await(() -> engine.view().evaluations(KEY).stream().anyMatch(evaluation -> evaluation.waitUntilMs() > 0));
        assertEquals(1, engine.view().allocations(KEY).size(), "it waits");
        pass(5_000);
        await(() -> settled().running().size() == 1);
        Allocation second = settled().running().get(0);
        assertEquals(first.id(), second.previous());
        assertEquals(1, second.history().tracker().attempts().size());
    }

    /** Case W03, for planning paused by an operator. */
    @Test
    void plansNothingWhilePlanningIsPaused() {
        SchedulerConfig.Preemption none = SchedulerConfig.DEFAULT.preemption();
        did(engine.configure(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, none, false, false, true)));
        submit(job(1, JobType.SERVICE));
        CompletableFuture<Placements> response = engine.settled(KEY);
        pass(1_000);
        assertTrue(!response.isDone());
        did(engine.configure(SchedulerConfig.DEFAULT));
        assertEquals(1, drive(response).running().size());
        did(engine.configure(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, none, false, true, false)));
        assertInstanceOf(EngineAnswer.Refused.class, drive(engine.submit(job(2, JobType.SERVICE))));
    }

    @Test
    void saysWhichScorerThrewAndWhat() {
        TouchyScorer.THROWS_LEFT.set(Integer.MAX_VALUE);
        try {
            JobKey touchy = JobKey.of("touchy");
            submit(job(touchy, 50, 2, JobType.SERVICE));
            CompletableFuture<Placements> settled = engine.settled(touchy);
            pass(2_000);
            GroupFailure failure = drive(settled).failures().get(0);
            String reason =
                    "scorer " + TouchyScorer.class.getName() + " threw java.lang.IllegalStateException: not today";
            assertEquals(Set.of(reason), failure.reasons().keySet());
            assertEquals(2, failure.unplacedCount());
            submit(job(1, JobType.SERVICE));
            assertEquals(1, settled().running().size(), "the others are placed");
        } finally {
            TouchyScorer.THROWS_LEFT.set(0);
        }
        pass(61_000);
        assertEquals(2, drive(engine.settled(JobKey.of("touchy"))).running().size(), "it is tried again");
    }

    @Test
    void triesAJobOfEveryNodeAgainWhenANodeChangesAfterAScorerThrew() {
        JobKey touchy = JobKey.of("touchy");
        TouchyScorer.THROWS_LEFT.set(Integer.MAX_VALUE);
        try {
            submit(job(touchy, 50, 1, JobType.SYSTEM));
            CompletableFuture<Placements> settled = engine.settled(touchy);
            pass(2_000);
            assertEquals(2, drive(settled).failures().get(0).unplacedCount());
        } finally {
            TouchyScorer.THROWS_LEFT.set(0);
        }
        did(engine.register(ServerFixture.node("n3")));
        assertEquals(3, drive(engine.settled(touchy)).running().size());
    }

    private static Job job(int count, JobType type) {
        return job(KEY, 50, count, type);
    }

    private static Job job(JobKey key, int priority, int count, JobType type) {
        Task task = Task.of("server", "docker", 500, 256);
        TaskGroup group = TaskGroup.of("web", count, task).withUpdate(Update.NONE);
        GroupPolicies policies = new GroupPolicies(
                type == JobType.BATCH
                        ? Reschedule.OF_BATCH
                        : type == JobType.SERVICE ? Reschedule.OF_SERVICE : Reschedule.NEVER,
                group.policies().migrate(),
                group.policies().disconnect(),
                0,
                null);
        Job plain = Job.of(key.id(), group.with(group.preferences(), policies, group.needs()));
        return Job.of(plain.name())
                .withKey(key)
                .withPriority(priority)
                .withDatacenters(plain.datacenters())
                .withMeta(plain.meta())
                .withGroups(plain.groups())
                .withOpaque(plain.opaque())
                .withType(type)
                .withNodePool(plain.nodePool())
                .withPreferences(plain.preferences());
    }

    private void submit(Job job) {
        did(engine.submit(job));
    }

    private void did(CompletableFuture<EngineAnswer> future) {
        assertInstanceOf(EngineAnswer.Accepted.class, drive(future), () -> String.valueOf(future.join()));
    }

    private <T> T drive(CompletableFuture<T> future) {
        return ServerFixture.drive(engine, future);
    }

    private Placements settled() {
        return drive(engine.settled(KEY));
    }

    private SortedSet<String> nodes() {
        TreeSet<String> nodes = new TreeSet<>();
        settled().running().forEach(allocation -> nodes.add(allocation.nodeId()));
        return nodes;
    }

    /** On all nodes, of all jobs. */
    private int runningCount() {
        return engine.view().allocationsOn("n1").size()
                + engine.view().allocationsOn("n2").size();
    }

    private void reportAll(ClientStatus client, Health health) {
        for (Allocation allocation : settled().running()) {
            did(engine.report(allocation.nodeId(), List.of(new AllocationReport(allocation.id(), client, health))));
        }
    }

    /** Advances the clock in steps: after a long jump the log would assume that the machine was suspended. */
    private void pass(long ms) {
        for (long passedMs = 0; passedMs < ms; passedMs += 50) {
            nowNs += 50_000_000;
            engine.doWork();
        }
    }

    private void await(BooleanSupplier condition) {
        for (int round = 0; !condition.getAsBoolean(); round++) {
            assertTrue(round < 20_000, "waited in vain");
            engine.doWork();
        }
    }
}
