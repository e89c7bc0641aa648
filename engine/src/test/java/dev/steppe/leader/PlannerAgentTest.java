package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.ApplierConfig;
import dev.steppe.applier.PlanAnswer;
import dev.steppe.claim.Claims;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.leader.broker.Lease;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.metrics.Stage;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.planner.Shortfall;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.server.ServerFixture;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two planners and the applier in term 1, to which the test grants leases. */
final class PlannerAgentTest {
    private static final JobKey WEB = JobKey.of("web");
    private static final JobKey DB = JobKey.of("db");

    private final ManualLog log = ManualLog.withNode();
    private final Published<AppendedView> appended = new Published<>(AppendedView.ofCommitted(log.view()));
    private final List<String> watched = new ArrayList<>();
    private final MoodyScorer scorer = new MoodyScorer();
    private long nowNs = 100;
    private long tickNs = 1;
    private long planNs;
    private long lastToken;
    private final ServerMeter meter = new ServerMeter(() -> nowNs += tickNs);
    private final AgentWiring.Environment environment =
            new AgentWiring.Environment(() -> 0, new Watching(), 0, () -> 500, meter);
    private final ApplierAgent applier = new ApplierAgent(log, log.published, ApplierConfig.DEFAULT, environment);
    private final PlannerAgent planner = newPlanner();
    private final PlannerAgent second = newPlanner();

    private final class Watching implements ServerWatch {
        @Override
        public void reached(Station station, JobKey job) {
            watched.add(station + " " + job.id());
            nowNs += station == Station.PLANNED ? planNs : 0;
        }

        @Override
        public void answered(JobKey job, PlanAnswer response, StageTimer timer) {
            watched.add(Stream.of(Stage.QUEUE, Stage.SNAPSHOT, Stage.PLAN, Stage.PLAN_QUEUE, Stage.VERIFY)
                    .map(timer::spentNs)
                    .toList()
                    .toString());
        }
    }

    @BeforeEach
    void lead() {
        log.onView = view -> appended.publish(AppendedView.ofCommitted(view));
        assertTrue(applier.changeTerm(1));
        assertEquals(1, applier.doWork());
    }

    @Test
    void takesALeaseThroughEveryStageToItsCommit() {
        assertTrue(planner.isDormant());
        Lease lease = grant(ServerFixture.job(WEB, 2)).lease();

        assertEquals(2, planner.doWork());
        assertEquals(1, applier.waitingCount());
        assertEquals(1, applier.doWork());
        assertTrue(applier.isDormant());
        assertEquals(
                501, ((Command.CommitPlans) log.commit().get(0)).plans().get(0).sequence());
        assertEquals(2, applier.doWork());
        assertEquals(2, planner.doWork());

        assertEquals(List.of(new LeaderMessage.LeaseConcluded(planner, lease, 1)), messages());
        assertEquals(
                List.of("LEASED web", "SIGHTED web", "PLANNED web", "TAKEN web", "VERIFIED web", "[52, 1, 1, 2, 1]"),
                watched);
        assertEquals(2, meter.placementCount());
        assertTrue(planner.isDormant());
    }

    @Test
    void startsLeasesByPriorityAndThenInOrderAndSkipsThoseOfOthers() {
        LeaseClaim taken = grant(ServerFixture.job(JobKey.of("taken"), 1).withPriority(90));
        List.of("a", "b", "c").forEach(id -> grant(ServerFixture.job(JobKey.of(id), 1)));
        grant(ServerFixture.job(JobKey.of("urgent"), 1).withPriority(70));
        assertTrue(taken.claim());

        planner.doWork();

        assertEquals(List.of("urgent", "a", "b", "c"), jobsAt("LEASED"));
    }

    private List<String> jobsAt(String station) {
        return watched.stream()
                .filter(line -> line.startsWith(station))
                .map(line -> line.substring(station.length() + 1))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 256", "1000000, 5", "60000000, 1"})
    void plansWithinItsBudgetOfTimeAndCountForOneEntry(long eachNs, int planCount) {
        planNs = eachNs;
        log.write(new Command.RegisterNodes(List.of(Node.of("n1", "dc1", new Resources(900_000, 900_000, 900_000)))));
        IntStream.range(0, 257).forEach(i -> grant(ServerFixture.job(JobKey.of("job-" + i), 1)));

        planner.doWork();
        applier.doWork();

        assertEquals(planCount, jobsAt("PLANNED").size());
        assertEquals(
                List.of(planCount),
                log.open().stream()
                        .map(entry -> ((Command.CommitPlans) entry).plans().size())
                        .toList());
        assertFalse(planner.isDormant());
    }

    /** A gang with a topology surveys each of the 100 nodes, which counts as 1,600 visits. */
    @Test
    void endsADutyCycleByTheNodesThatItHasVisitedIfTheClockStandsStill() {
        tickNs = 0;
        log.write(new Command.RegisterNodes(IntStream.range(0, 100)
                .mapToObj(i -> Node.of("n" + i, "dc1", new Resources(9_000, 9_000, 9_000)))
                .toList()));
        Topology near = Topology.require("${node.unique.id}");
        IntStream.range(0, 50)
                .forEach(i -> grant(ServerFixture.job(JobKey.of("job-" + i), 1)
                        .withAllAtOnce(true)
                        .withTopology(near)));

        planner.doWork();

        assertEquals(12, jobsAt("PLANNED").size(), 1);
        assertFalse(planner.isDormant());
    }

    @Test
    void startsAWokenJobBeforeTheLaterSubmissionsThatItHolds() {
        log.submit(ServerFixture.job(WEB, 1));
        Evaluation first = log.newestEvaluation(WEB);
        List.of("a", "b").forEach(id -> grant(ServerFixture.job(JobKey.of(id), 1)));
        Evaluation woken = first.toBuilder()
                .id(Evaluation.idAt(log.view().index(), 9))
                .status(Evaluation.Status.BLOCKED)
                .blockage(Blockage.NONE.withSince(new Blockage.Since(first.id(), 0)))
                .build();
        LeaseClaim claim = new LeaseClaim(new Lease(woken, ++lastToken, 0, 0, null, 50));
        assertTrue(planner.post(new PlannerMessage.LeaseGranted(claim, log.term)));

        planner.doWork();

        assertEquals(List.of("web", "a", "b"), jobsAt("LEASED"));
    }

    @Test
    void letsLeasesPassAJobWithoutANodeButOnlyInOneCycle() {
        grant(ServerFixture.job(WEB, 1));
        grant(Job.batch("huge", TaskGroup.of("g", 1, Task.of("t", "docker", 9_000, 10))));
        grant(ServerFixture.job(DB, 1));
        planner.doWork();
        grant(ServerFixture.job(JobKey.of("later"), 1));
        planner.doWork();
        assertEquals(List.of("web", "db"), jobsAt("PLANNED"));

        run();

        assertEquals(List.of("web", "db", "huge", "later"), jobsAt("PLANNED"));
    }

    @Test
    void keepsForAnEarlierJobTheCapacityThatItCanUse() {
        grant(ServerFixture.job(WEB, 4));
        grant(ServerFixture.job(JobKey.of("large"), 5));
        grant(ServerFixture.job(DB, 1));

        run();

        assertEquals(4, log.view().allocationCountOf(JobKey.of("large")));
        assertEquals(0, log.view().allocationCountOf(DB));
    }

    @Test
    void plansTogetherAllJobsThatWaitedForAStop() {
        log.place(ServerFixture.job(WEB, 8));
        log.write(new Command.StopJob(WEB));
        grant(WEB);
        List.of("a", "b", "c").forEach(id -> grant(ServerFixture.job(JobKey.of(id), 1)));
        planner.doWork();
        applier.doWork();
        log.commit();

        planner.doWork();

        assertEquals(3, applier.waitingCount());
    }

    /** Jobs of different pools pass each other, so both step aside. */
    @Test
    void plansTogetherAllLeasesThatSteppedAside() {
        log.write(new Command.PutNodePool(NodePool.of("other")));
        Node node = Node.of("n2", "dc1", new Resources(1_000, 1_000, 9_000));
        log.write(new Command.RegisterNodes(
                List.of(node.toBuilder().nodePool("other").build())));
        Job first = Job.batch("first", TaskGroup.of("g", 1, Task.of("t", "docker", 1_000, 10)))
                .withNodePool("other");
        log.place(first);
        log.place(ServerFixture.job(WEB, 8));
        for (JobKey stopped : List.of(WEB, first.key())) {
            log.write(new Command.StopJob(stopped));
            grant(stopped);
        }
        grant(ServerFixture.job(DB, 1));
        grant(first.named(JobKey.of("second"), "second"));
        planner.doWork();
        applier.doWork();
        log.commit();

        planner.doWork();

        assertEquals(List.of("web", "first", "db", "second"), jobsAt("PLANNED"));
        assertEquals(2, applier.waitingCount());
    }

    @Test
    void waitsForAViewThatHasTheEvaluation() {
        log.onView = view -> {};
        grant(ServerFixture.job(WEB, 1));

        assertEquals(1, planner.doWork());
        assertFalse(planner.isDormant());
        assertEquals(List.of("LEASED web"), watched);
        appended.publish(AppendedView.ofCommitted(log.view()));

        assertEquals(1, planner.doWork());
        assertEquals(1, applier.waitingCount());
    }

    @Test
    void plansOnTheViewOfTheQueueOnceThatHasCaughtUp() {
        log.submit(ServerFixture.job(DB, 1));
        AppendedView old = appended.get();
        grant(ServerFixture.job(WEB, 1));
        planner.doWork();
        planner.show(Optional.of(new PlannerAgent.ClaimedView(old, Claims.NONE)));
        grant(DB);
        planner.doWork();
        planner.show(Optional.of(new PlannerAgent.ClaimedView(new AppendedView(log.view(), 1), Claims.NONE)));
        planner.doWork();
        assertEquals(1, applier.waitingCount());

        planner.show(Optional.of(new PlannerAgent.ClaimedView(appended.get(), Claims.NONE)));
        planner.doWork();

        assertEquals(2, applier.waitingCount());
    }

    @ParameterizedTest
    @CsvSource({"1023, 2", "1024, 1"})
    void pausesWhileManyAllocationsAreInFlight(int count, int planCount) {
        log.write(new Command.RegisterNodes(List.of(Node.of("n1", "dc1", new Resources(900_000, 900_000, 900_000)))));
        grant(ServerFixture.job(WEB, count));
        grant(ServerFixture.job(DB, 1));

        planner.doWork();
        planner.doWork();

        assertEquals(planCount, applier.waitingCount());
    }

    @ParameterizedTest
    @CsvSource({"9000, 1, false", "3000, 2, true"})
    void reportsWhatItCouldNotPlace(int cpuMhz, int count, boolean hasPlaced) {
        grant(Job.batch("web", TaskGroup.of("g", count, Task.of("t", "docker", cpuMhz, 10))));

        run();

        var end = (LeaderMessage.LeaseFinished) messages().get(0);
        assertEquals(1, end.conclusion().failures().size());
        assertEquals(1, end.shortfall().groups().size());
        assertEquals(hasPlaced ? null : Claims.NONE, end.failedUnder());
    }

    @Test
    void reportsAnExceptionWithAConclusion() {
        scorer.faultCount = 1;
        grant(ServerFixture.job(WEB, 1));

        run();

        assertEquals(
                1,
                ((LeaderMessage.LeaseFailed) messages().get(0))
                        .conclusion()
                        .failures()
                        .size());
    }

    @Test
    void returnsALeaseWhosePlanWasLostAndForgetsThePlan() {
        Lease lease = grant(ServerFixture.job(WEB, 8)).lease();
        planner.doWork();
        applier.doWork();

        log.loseTrack();
        run();

        assertEquals(
                List.of(new LeaderMessage.LeaseFinished(planner, lease, 1, null, Shortfall.NONE, null)), messages());
        assertEquals(0, planner.planner().rowsInFlight(log.view()));
    }

    @Test
    void plansAgainAfterARefusalAndSaysThatItIsStillWorking() {
        Lease lease = grant(Job.batch("web", TaskGroup.of("g", 1, Task.of("t", "docker", 100, 10))))
                .lease();
        planner.doWork();
        log.register("n2");
        log.write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));

        run();

        assertEquals(
                List.of(
                        new LeaderMessage.LeaseContinued(planner, 1),
                        new LeaderMessage.LeaseConcluded(planner, lease, 1)),
                messages());
        assertEquals("n2", log.view().allocationsOfJob(WEB).get(0).nodeId());
    }

    @Test
    void dropsTheLeasesAndPlansOfAnEarlierTerm() {
        grant(ServerFixture.job(WEB, 8));
        grant(ServerFixture.job(JobKey.of("aside"), 1));
        planner.doWork();
        log.term = 2;
        applier.changeTerm(2);
        Lease lease = grant(ServerFixture.job(DB, 8)).lease();

        run();

        assertEquals(List.of(new LeaderMessage.LeaseConcluded(planner, lease, 2)), messages());
        assertEquals(8, log.view().allocationCountOf(DB));
        assertEquals(1, meter.planCount(ServerMeter.Outcome.COMMITTED));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void startsAfreshOnAStateThatWasLoadedAnew(boolean hasLease) {
        if (hasLease) {
            log.onView = view -> {};
            grant(ServerFixture.job(WEB, 1));
            planner.doWork();
        }
        Planner former = planner.planner();

        appended.publish(new AppendedView(log.view(), 1));
        planner.doWork();

        assertNotSame(former, planner.planner());
        assertTrue(planner.isDormant());
        assertEquals(0, applier.waitingCount());
    }

    @Test
    void startsAfreshOnceWhenItHasBeenIdleForManyEntries() {
        grant(ServerFixture.job(WEB, 1));
        run();
        Planner former = planner.planner();
        log.skip(16_383);
        planner.doWork();
        assertSame(former, planner.planner());

        log.skip(1);
        planner.doWork();
        Planner renewed = planner.planner();
        planner.doWork();

        assertNotSame(former, renewed);
        assertSame(renewed, planner.planner());
    }

    @Test
    void startsAfreshOnceAfterRowsWereRemovedButNotWithAPlanInFlight() {
        log.write(Write.put("large", Opaque.of(new byte[5 << 20]), 0));
        grant(ServerFixture.job(WEB, 1));
        planner.doWork();
        Planner former = planner.planner();
        log.write(Write.delete("large", Command.ANY_INDEX));
        planner.doWork();
        assertSame(former, planner.planner());

        run();
        Planner renewed = planner.planner();
        grant(ServerFixture.job(DB, 1));
        run();

        assertNotSame(former, renewed);
        assertSame(renewed, planner.planner());
    }

    /** The job costs 19 rows, the stopped service of the past 20, and its finished batch job 1. */
    @ParameterizedTest
    @CsvSource({"false, 40", "true, 0"})
    void examinesJobsOnlyWithoutOtherWork(boolean isBusy, long rowCount) {
        log.place(ServerFixture.job(WEB, 1));
        if (isBusy) {
            grant(ServerFixture.job(DB, 1));
        }
        planner.post(new PlannerMessage.SweepRequested(new JobExaminer.Slice(appended.get(), Claims.NONE, 0, 0)));

        assertEquals(isBusy ? 4 : 2, planner.doWork());

        assertEquals(
                rowCount,
                ((LeaderMessage.SweepReported) messages().get(0)).report().rowCount());
    }

    @Test
    void keepsItsResultsUntilTheLeaderAgentHasRoom() {
        while (planner.toLeader().offer(new LeaderMessage.LeaseContinued(planner, 1))) {
            assertTrue(planner.toLeader().waitingCount() <= 512);
        }
        planner.post(new PlannerMessage.SweepRequested(new JobExaminer.Slice(appended.get(), Claims.NONE, 0, 0)));
        assertEquals(1, planner.doWork());
        assertFalse(planner.isDormant());
        grant(ServerFixture.job(WEB, 1));
        run();
        assertEquals(0, planner.doWork());

        messages();

        assertEquals(2, planner.doWork());
        assertEquals(2, messages().size());
    }

    @Test
    void takesThePlansOfAllPlannersInTurn() {
        List.of(WEB, DB).forEach(job -> log.submit(ServerFixture.job(job, 1)));
        List.of(WEB, WEB, WEB).forEach(job -> planner.submit(log.planOf(job), 1, new StageTimer(() -> 0)));
        second.submit(log.planOf(DB), 1, new StageTimer(() -> 0));
        assertEquals(4, applier.waitingCount());

        assertEquals(4, applier.doWork());

        assertEquals(
                List.of(WEB, DB, WEB, WEB),
                ((Command.CommitPlans) log.open().get(0))
                        .plans().stream().map(numbered -> numbered.plan().job()).toList());
    }

    @Test
    void keepsTheApplierAwakeWhileTheLogOrAPlannerHasNoRoom() {
        log.submit(ServerFixture.job(WEB, 1));
        log.verdict = ProposeVerdict.BACK_PRESSURED;
        planner.submit(log.planOf(WEB), 1, new StageTimer(() -> 0));
        applier.doWork();
        assertFalse(applier.isDormant());
        log.verdict = ProposeVerdict.ACCEPTED;
        assertEquals(1, applier.doWork());
        PlannerMessage stale = new PlannerMessage.PlanResponse(log.planOf(WEB), 9, new PlanAnswer.Unknown());
        IntStream.range(0, 1_024).forEach(i -> planner.post(stale));

        log.commit();
        assertEquals(1, applier.doWork());
        assertFalse(applier.isDormant());
        planner.doWork();

        assertEquals(1, applier.doWork());
        assertTrue(applier.isDormant());
    }

    @Test
    void givesTheNextLeaseToThePlannerWithTheFewestInTurn() {
        PlannerLeases leases = leases();
        LeaseClaim first = claim();
        List<PlannerAgent> order = new ArrayList<>();
        for (int i = 0; i < 512; i++) {
            order.add(leases.next());
            leases.add(leases.next(), i == 0 ? first : claim());
        }
        assertEquals(List.of(planner, second, planner, second), order.subList(0, 4));
        assertEquals(512, leases.count());
        assertNull(leases.next());

        leases.remove(second, first.lease());
        assertNull(leases.next());
        leases.remove(planner, first.lease());
        assertSame(planner, leases.next());
    }

    @Test
    void reclaimsTheNewestUnstartedLeaseButNeverTheLast() {
        PlannerLeases leases = leases();
        List<LeaseClaim> claims = List.of(claim(), claim(), claim());
        claims.forEach(claim -> leases.add(planner, claim));
        claims.get(2).claim();
        assertFalse(leases.isIdle(planner));
        assertTrue(leases.isIdle(second));

        assertNull(leases.reclaimFor(planner));
        assertEquals(claims.get(1).lease(), leases.reclaimFor(second));
        assertEquals(claims.get(0).lease(), leases.reclaimFor(second));
        leases.remove(planner, claims.get(2).lease());
        leases.add(planner, claim());
        assertNull(leases.reclaimFor(second));

        List.of(claim(), claim()).forEach(claim -> leases.add(second, claim));
        assertSame(second, leases.next(), "the other one has not reported since");
        leases.leasesToExtend(planner, 0);
        assertSame(planner, leases.next());
    }

    @Test
    void extendsTheLeasesOfAPlannerAtMostEveryFiveSeconds() {
        PlannerLeases leases = leases();
        leases.add(planner, claim());

        assertEquals(
                List.of(0, 1, 0, 1),
                Stream.of(5_999, 6_000, 10_999, 11_000)
                        .map(nowMs -> leases.leasesToExtend(planner, nowMs).size())
                        .toList());
    }

    private PlannerLeases leases() {
        log.submit(ServerFixture.job(WEB, 1));
        PlannerLeases leases = new PlannerLeases();
        leases.reset(List.of(second), 0);
        leases.reset(List.of(planner, second), 1_000);
        return leases;
    }

    private PlannerAgent newPlanner() {
        Planner own = new Planner(PlannerConfig.DEFAULT, List.of(scorer));
        return new PlannerAgent(0, own, new PlanVerifier(), appended, applier, new WakeupSignal(), environment);
    }

    private LeaseClaim grant(Job job) {
        log.submit(job);
        return grant(job.key());
    }

    private LeaseClaim grant(JobKey job) {
        LeaseClaim claim = claim(job);
        assertTrue(planner.post(new PlannerMessage.LeaseGranted(claim, log.term)));
        return claim;
    }

    private LeaseClaim claim() {
        return claim(WEB);
    }

    /** Its evaluation has been ready since 50 ns. */
    private LeaseClaim claim(JobKey job) {
        Evaluation evaluation = log.newestEvaluation(job);
        return new LeaseClaim(new Lease(evaluation, ++lastToken, evaluation.modifyIndex(), 0, null, 50));
    }

    private void run() {
        for (int i = 0; i < 10; i++) {
            planner.doWork();
            applier.doWork();
            log.commit();
        }
    }

    private List<LeaderMessage> messages() {
        List<LeaderMessage> messages = new ArrayList<>();
        planner.toLeader().drain(messages::add, Integer.MAX_VALUE);
        return messages;
    }
}
