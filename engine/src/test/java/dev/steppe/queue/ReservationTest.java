package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.node;
import static dev.steppe.queue.QueueWorld.withGpus;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.reconcile.JobFixture;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A job that smaller ones would starve holds nodes, and those use them only if they end in time. */
final class ReservationTest {
    private static final long MINUTE_MS = 60_000;
    private static final ReservationConfig AT_ONCE = new ReservationConfig(0, false);

    private final QueueWorld world = new QueueWorld();

    @Test
    void letsSmallJobsPassWithoutASetting() {
        world.register(node("n", 2));
        world.run(batch("first", 2, 1), batch("large", 1, 2).withPriority(90), batch("small", 1, 1));
        world.finish("first");
        assertEquals(Set.of("first", "small"), world.running());
    }

    @Test
    void givesUpANodeThatNoLongerMeetsItsConstraints() {
        world.reserve(AT_ONCE);
        world.register(node("n", 2).withMeta("rack", "a"));
        Job large = batch("large", 1, 2).withConstraints(List.of(new Constraint("${meta.rack}", "=", "a")));
        world.run(batch("first", 1, 1), large, batch("small", 1, 1));
        assertEquals(Set.of("first"), world.running());

        world.register(node("n", 2).withMeta("rack", "b"));
        world.settle();

        assertEquals(Set.of("first", "small"), world.running());
    }

    @Test
    void movesFromANodeThatIsClosed() {
        world.reserve(AT_ONCE);
        world.register(node("a", 2));
        world.run(batch("half", 1, 1));
        world.register(node("b", 2));
        world.run(batch("whole", 1, 2), batch("large", 1, 2));

        world.apply(new Command.SetEligibility(List.of("a"), NodeRow.Eligibility.INELIGIBLE));
        world.settle();

        assertEquals(Map.of("b", "large"), world.reservations());
    }

    @Test
    void alsoHoldsABusyNodeThatIsOpenedIfItLacksNodes() {
        world.reserve(AT_ONCE);
        world.register(node("b", 2));
        world.run(batch("half", 1, 1));
        world.apply(new Command.SetEligibility(List.of("b"), NodeRow.Eligibility.INELIGIBLE));
        world.register(node("a", 2));
        world.run(batch("whole", 1, 2), batch("large", 5, 2));
        assertEquals(Map.of("a", "large"), world.reservations());

        world.apply(new Command.SetEligibility(List.of("b"), NodeRow.Eligibility.ELIGIBLE));
        world.run(batch("small", 1, 1));

        assertEquals(Map.of("a", "large", "b", "large small"), world.reservations());
        assertEquals(Set.of("half", "whole"), world.running());
    }

    @Test
    void movesWithoutTimeLimitsWhenAJobAheadReservesItsNode() {
        world.reserve(AT_ONCE);
        world.register(node("a", 2).withMeta("rack", "a"));
        world.run(batch("half", 1, 1));
        world.register(node("b", 2));
        world.run(batch("whole", 1, 2), batch("large", 1, 2));
        assertEquals(Map.of("a", "large"), world.reservations());

        Constraint onA = new Constraint("${meta.rack}", "=", "a");
        world.run(batch("ahead", 1, 2).withPriority(55).withConstraints(List.of(onA)));

        assertEquals(Map.of("a", "ahead", "b", "large"), world.reservations());
    }

    @Test
    void doesNotReturnToANodeThatItHasLeftToAJobAhead() {
        world.reserve(AT_ONCE);
        for (String id : List.of("a", "b", "c")) {
            world.register(node(id, 2).withMeta("rack", id));
            world.run(batch("on-" + id, 1, id.equals("c") ? 2 : 1).withConstraints(onRack(id)));
        }
        world.run(batch("large", 1, 2));

        for (String id : List.of("a", "b")) {
            assertEquals(Map.of(id, "large"), world.reservations());
            Job ahead = batch("ahead-" + id, 1, 2).withPriority(55).withConstraints(onRack(id));
            world.run(ahead);
            world.apply(new Command.StopJob(ahead.key()));
            world.settle();
        }

        assertEquals(Map.of("c", "large"), world.reservations());
    }

    private static List<Constraint> onRack(String rack) {
        return List.of(new Constraint("${meta.rack}", "=", rack));
    }

    @Test
    void holdsNoNodeForAVersionThatAwaitsItsPromotion() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", 8));
        Update update = JobFixture.rolling(1).withCanary(1, false);
        Constraint apart = new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true");
        world.run(JobFixture.job("web", JobFixture.group("web", 2, update, "a").withConstraints(List.of(apart)))
                .withPriority(90));
        world.run(JobFixture.job("web", JobFixture.group("web", 2, update, "b")).withPriority(90));
        assertEquals(1, world.blocked().size(), "the serving version lacks a second node");
        world.run(batch("lower", 1, 1));
        assertEquals(Set.of("web", "lower"), world.running());
    }

    @Test
    void releasesAFreeNodeThatOnlyAPausedVersionCouldUse() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", 2));
        Update update = JobFixture.rolling(1).withCanary(1, false);
        Constraint apart = new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true");
        Job serving =
                JobFixture.job("web", JobFixture.group("web", 2, update, "a").withConstraints(List.of(apart)));
        world.run(serving.withPriority(90), batch("first", 1, 1.5));
        world.run(JobFixture.job("web", JobFixture.group("web", 2, update, "b")).withPriority(90));
        world.view().forEachOpenDeployment(open -> world.apply(new Command.PauseDeployment(open.id(), true)));
        world.finish("first");
        assertEquals(1, world.blocked().size(), "the serving version lacks a second node");
        world.run(batch("lower", 1, 1));
        assertEquals(Set.of("web", "lower"), world.running());
    }

    @Test
    void holdsNothingForCanariesThatCannotFitBesideTheServingVersion() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", 2));
        Update update = JobFixture.rolling(1).withCanary(2, false);
        for (String release : List.of("a", "b")) {
            TaskGroup group = JobFixture.group("web", 1, update, release);
            Task task = Task.of(release, "exec", Resources.cores(0.75).memoryMib(100));
            world.run(JobFixture.job("web", group.withTasks(List.of(task)))
                    .withAllAtOnce(true)
                    .withPriority(90));
        }
        assertEquals(1, world.blocked().size(), "only one of the two canaries fits");
        world.run(batch("lower", 1, 1));
        assertEquals(Set.of("web", "lower"), world.running());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void holdsNothingForACanaryThatNeedsTheRoomOfItsOwnService(boolean isQuotaShort) {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", isQuotaShort ? 20 : 4));
        if (isQuotaShort) {
            world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(0, 400)), Command.ANY_INDEX));
            world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
        }
        for (int apiCores : List.of(1, 50)) {
            Task web = Task.of("web" + apiCores, "exec", Resources.cores(2).memoryMib(200));
            Task api = Task.of("api", "exec", Resources.cores(apiCores).memoryMib(100));
            TaskGroup tried =
                    TaskGroup.of("web", 1, web).withUpdate(JobFixture.rolling(1).withCanary(1, false));
            world.run(Job.of("shop", tried, TaskGroup.of("api", 1, api)).withPriority(90));
        }
        assertEquals(2, world.blocked().get(0).failures().size(), "the canary and the replacement wait");

        world.run(batch("lower", 1, 1));

        assertEquals(Set.of("shop", "lower"), world.running());
        assertEquals(Map.of(), world.reservations());
    }

    @Test
    void givesUpAQuotaThatAServiceAheadHasTakenForGood() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(0, 300)), Command.ANY_INDEX));
        world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
        world.register(node("n", 20));
        Job gang = batch("gang", 3, 1).withAllAtOnce(true);
        world.run(batch("first", 1, 1), gang.withPriority(70), batch("lower", 1, 1));
        assertEquals(Set.of("first"), world.running());

        world.run(batch("web", 1, 1).withType(JobType.SERVICE).withPriority(90));

        assertEquals(Set.of("first", "web", "lower"), world.running());
    }

    @Test
    void reservesBehindTheJobAheadAndGoesOnWhenThatHasStarted() {
        world.reserve(AT_ONCE);
        world.register(node("n", 4));
        world.run(batch("first", 1, 4), batch("ahead", 1, 2), batch("large", 1, 4));
        assertEquals(Map.of("n", "ahead large"), world.reservations());

        world.finish("first");
        world.run(batch("small", 1, 1));

        assertEquals(Set.of("ahead"), world.running());
        assertEquals(Map.of("n", "large small"), world.reservations());
    }

    @Test
    void reservesForASysbatchJobTheNodeOnWhichItHasNotRun() {
        world.reserve(AT_ONCE);
        world.register(node("full", 4));
        world.run(batch("first", 1, 2), batch("second", 1, 2));
        IntStream.range(0, 70).forEach(number -> world.register(node("n" + number, 4)));
        world.run(batch("everywhere", 1, 4).withType(JobType.SYSBATCH), batch("small", 1, 2));
        assertEquals("everywhere", world.reservations().get("full"));

        world.finish("first");
        assertEquals(Set.of("second", "everywhere"), world.running());

        world.finish("second");
        assertEquals(Set.of("everywhere"), world.running());
        assertFalse(world.reservations().containsValue("everywhere"));
    }

    @Test
    void holdsANodeAgainstLowerPrioritiesOnly() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", 3));
        world.run(batch("first", 1, 1), batch("large", 1, 3).withPriority(90));
        world.run(batch("lower", 1, 1), batch("equal", 1, 1).withPriority(90));
        assertEquals(Set.of("first", "equal"), world.running());
        assertEquals(
                Map.of("reserved for a job ahead in the queue", 1),
                world.blocked().get(1).failures().get(0).exhaustedBy());
        world.finish("first");
        world.finish("equal");
        assertEquals(Set.of("large"), world.running());
    }

    @Test
    void waitsForAServiceOnlyAfterTheStatedTime() {
        world.reserve(new ReservationConfig(MINUTE_MS, true));
        world.register(node("n", 2));
        world.run(
                batch("web", 1, 1).withType(JobType.SERVICE),
                batch("large", 1, 2).withPriority(90));
        world.run(batch("small", 1, 1));
        assertEquals(Map.of(), world.reservations());
        world.pass(MINUTE_MS);
        world.settle();
        assertEquals(Map.of("n", "large"), world.reservations());
    }

    @Test
    void waitsForBatchWorkRatherThanForAService() {
        world.reserve(AT_ONCE);
        world.register(node("serving", 4));
        world.run(batch("web", 1, 1).withType(JobType.SERVICE));
        world.register(node("working", 4));
        world.run(batch("first", 1, 4), batch("large", 1, 4));

        assertEquals(Map.of("working", "large"), world.reservations());
    }

    @Test
    void countsOnNoEndOfAServiceThatWasPurgedAndSubmittedAgain() {
        world.reserve(AT_ONCE);
        world.register(node("serving", 4));
        world.run(rollingService("old"));
        for (Allocation row : world.live("web")) {
            var report = new ReportItem(row.id(), ClientStatus.RUNNING, Health.HEALTHY);
            world.apply(Command.Report.of("serving", List.of(report)));
        }
        Allocation.Origin purged = world.live("web").get(0).origin();
        world.apply(new Command.PurgeJob(JobKey.of("web"), 0));
        world.run(rollingService("new"));
        assertEquals(purged, world.live("web").get(0).origin(), "the update waits for the first replacement");
        world.register(node("working", 4));

        world.run(batch("first", 1, 4), batch("large", 1, 3));

        assertEquals(Map.of("working", "large"), world.reservations());
    }

    private static Job rollingService(String taskName) {
        Task task = Task.of(taskName, "exec", Resources.cores(1).memoryMib(100));
        return Job.of("web", TaskGroup.of("web", 2, task).withUpdate(JobFixture.rolling(1)));
    }

    @Test
    void waitsForBatchWorkAloneRatherThanForBatchWorkAndAnEviction() {
        world.reserve(AT_ONCE);
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.DEFAULT.algorithm(), all, false, false, false)));
        world.register(node("serving", 4));
        world.run(batch("web", 1, 1).withType(JobType.SERVICE).withPriority(10), batch("first", 1, 1));
        world.register(node("working", 4));
        world.run(batch("second", 1, 4), batch("large", 1, 4));

        assertEquals(Map.of("working", "large"), world.reservations());
    }

    @Test
    void movesAtOnceWhenAServiceAheadTakesItsNode() {
        world.reserve(AT_ONCE);
        world.register(node("near", 4));
        world.run(batch("first", 1, 1));
        world.register(node("far", 4));
        world.run(batch("second", 1, 4), batch("large", 1, 4));
        assertEquals(Map.of("near", "large"), world.reservations());

        world.run(batch("web", 1, 1).withType(JobType.SERVICE).withPriority(90));

        assertEquals(Map.of("far", "large"), world.reservations());
    }

    @Test
    void holdsANodeAsSoonAsTheQuotaHasRoom() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(3_000, 0)), Command.ANY_INDEX));
        world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
        world.register(node("n", 3));
        world.run(batch("first", 1, 2), QueueWorld.in("other", batch("second", 1, 1)));
        world.run(batch("large", 1, 3).withPriority(90), QueueWorld.in("other", batch("small", 1, 1)));

        world.finish("first");

        assertEquals(Set.of("second"), world.running());
    }

    @Test
    void keepsItsNodeWhileFourJobsWithLicencesReserveAheadOfIt() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.apply(RegionLimits.put("seat", 4));
        world.register(node("wide", 16));
        world.run(batch("filler", 1, 16));
        world.register(node("n", 2));
        world.run(batch("first", 1, 1), batch("large", 1, 2).withPriority(70), batch("small", 1, 1));

        for (int i = 0; i < 4; i++) {
            world.run(QueueWorld.seated(batch("licensed" + i, 1, 4), 1).withPriority(90));
        }

        assertEquals(Set.of("first", "filler"), world.running());
        assertEquals("large", world.reservations().get("n"));
    }

    @Test
    void keepsHoldingWhileTheQueueIsRebuilt() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", 2));
        world.run(batch("first", 1, 1));
        for (int i = 0; i < 300; i++) {
            Constraint unmet = new Constraint("${meta.rack}", Constraint.Operator.EQUAL, "r" + i);
            world.submit(batch("older" + i, 1, 1).withPriority(60).withConstraints(List.of(unmet)));
        }
        world.settle();
        world.run(batch("large", 1, 2).withPriority(90), batch("small", 1, 1));

        world.reserve(new ReservationConfig(MINUTE_MS, true));
        world.settle();

        assertEquals(Set.of("first"), world.running());
    }

    @Test
    void countsTheWaitAcrossAChangeOfLeader() {
        world.reserve(new ReservationConfig(MINUTE_MS, false));
        world.register(node("n", 2));
        world.run(batch("first", 1, 1), batch("large", 1, 2));
        world.pass(MINUTE_MS - 1);
        world.register(node("tiny", 0.5));
        world.changeLeader();
        world.settle();
        assertEquals(Map.of(), world.reservations());
        world.pass(1);
        world.settle();
        assertEquals(Map.of("n", "large"), world.reservations());
    }

    @Test
    void backfillsOnlyJobsThatEndInTime() {
        world.reserve(AT_ONCE);
        world.register(node("n", 4));
        world.run(limited(batch("first", 1, 1), 10 * MINUTE_MS), limited(batch("second", 1, 2), 5 * MINUTE_MS));
        world.pass(4 * MINUTE_MS);
        world.run(batch("large", 1, 4), batch("unlimited", 1, 1), limited(batch("long", 1, 1), 7 * MINUTE_MS));
        world.run(limited(batch("short", 1, 1), 6 * MINUTE_MS), limited(batch("queued", 1, 1), 2 * MINUTE_MS));
        assertEquals(Set.of("first", "second", "short"), world.running());
        world.finish("second");
        assertEquals(Set.of("first", "short", "queued"), world.running());
    }

    @Test
    void backfillsNothingWhileTheStartIsUnknown() {
        world.reserve(AT_ONCE);
        world.register(node("n", 2));
        world.run(batch("first", 1, 1), batch("large", 1, 2), limited(batch("short", 1, 1), 1_000));
        assertEquals(Set.of("first"), world.running());
    }

    @Test
    void holdsOnlyTheNodeThatIsFreeFirst() {
        world.reserve(AT_ONCE);
        world.register(node("slow", 4));
        world.run(limited(batch("long", 1, 2.5), 60 * MINUTE_MS));
        world.register(node("quick", 4));
        world.run(limited(batch("short", 1, 3), MINUTE_MS), batch("large", 1, 4), batch("small", 1, 1));
        assertEquals(Map.of("quick", "large"), world.reservations());
        assertEquals("slow", world.live("small").get(0).nodeId());
    }

    @Test
    void holdsNothingForAJobThatCouldNeverFit() {
        world.reserve(AT_ONCE);
        world.register(node("a", 2), node("b", 2));
        Constraint elsewhere = new Constraint("${node.datacenter}", Constraint.Operator.EQUAL, "dc2");
        IntStream.range(0, 10).forEach(i -> world.run(batch("huge" + i, 1, 3)));
        for (int i = 0; i < HolderChoice.HOLDERS_WHEN_DUE; i++) {
            world.run(batch("gang" + i, 3, 2).withAllAtOnce(true));
        }
        world.run(batch("picky", 1, 1).withConstraints(List.of(elsewhere)), batch("small", 2, 1.5));
        assertEquals(Map.of(), world.reservations());
        world.run(batch("large", 1, 2));
        assertEquals(List.of("large"), List.copyOf(world.reservations().values()));
    }

    @Test
    void holdsNodesForAllOfAnAllAtOnceJob() {
        world.reserve(AT_ONCE);
        world.register(node("a", 2), node("b", 2));
        world.run(batch("first", 4, 1), batch("gang", 4, 1).withAllAtOnce(true), batch("small", 9, 1));
        IntStream.range(0, 4).forEach(i -> world.finish("first"));
        assertEquals(Set.of("gang"), world.running());
    }

    @Test
    void givesTheNodeBackWhenItsHolderIsStopped() {
        world.reserve(AT_ONCE);
        world.register(node("n", 2));
        world.run(batch("first", 1, 1), batch("large", 1, 2), batch("small", 1, 1));
        world.apply(new Command.StopJob(JobKey.of("large")));
        world.settle();
        assertEquals(Set.of("first", "small"), world.running());
    }

    @Test
    void followsTheSettingOfThePool() {
        world.reserve(AT_ONCE);
        world.apply(new Command.PutNodePool(NodePool.of("free")));
        world.write(QueueSettings.OF_POOLS.put("free", ReservationConfig.OFF, Command.ANY_INDEX));
        world.register(node("n", 2), node("f", 2).toBuilder().nodePool("free").build());
        for (String pool : List.of("default", "free")) {
            world.run(
                    batch("first-" + pool, 1, 1).withNodePool(pool),
                    batch(pool, 1, 2).withNodePool(pool));
        }
        assertEquals(Map.of("n", "default"), world.reservations());
    }

    @Test
    void letsAServiceOnAReservedNodeBeUpdated() {
        world.reserve(AT_ONCE);
        world.register(node("n", 2));
        world.run(batch("web", 1, 1).withType(JobType.SERVICE), batch("large", 1, 2));
        world.run(batch("web", 1, 0.5).withType(JobType.SERVICE));
        assertEquals(1, world.live("web").get(0).origin().jobVersion());
    }

    @Test
    void wakesAnUpdateWhenItsReservedNodeOpensAgain() {
        world.reserve(AT_ONCE);
        world.register(node("n", 4));
        world.run(batch("web", 1, 1).withType(JobType.SERVICE), batch("small", 3, 1));
        world.run(batch("first", 1, 2), batch("second", 1, 2));
        QueueActions.setEligible("n", false).apply(world);
        world.run(batch("web", 1, 0.5).withType(JobType.SERVICE));
        assertEquals(0, world.live("web").get(0).origin().jobVersion());

        QueueActions.setEligible("n", true).apply(world);
        world.settle();

        assertEquals(1, world.live("web").get(0).origin().jobVersion());
    }

    @Test
    void endsTheWaitOfASystemJobWhoseNewVersionSuitsNoNode() {
        world.reserve(AT_ONCE);
        world.register(node("n", 2));
        Job agent = batch("agent", 1, 2).withType(JobType.SYSTEM);
        world.run(batch("small", 1, 1), agent);
        assertEquals(Map.of("n", "agent"), world.reservations());

        world.run(withGpus(agent, 1));

        assertEquals(List.of(), world.blocked());
        assertEquals(Map.of(), world.reservations());
    }

    @Test
    void leavesTheCoresThatAJobWaitingForGpusDoesNotNeed() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(withGpus(node("n", 64), "acme", 2));
        world.run(withGpus(batch("train", 20, 2), 1).withPriority(60), batch("etl", 100, 1));
        assertEquals(Map.of("n", "train"), world.reservations());
        assertEquals(60, world.live("etl").size(), "the ends that free its GPUs free its cores too");
    }

    @Test
    void keepsFreeGpusAndTheirCoresForTheHolder() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(withGpus(node("n", 16), "acme", 4));
        world.run(
                withGpus(batch("first", 3, 1), 1),
                withGpus(batch("large", 1, 8), 4).withPriority(60));
        world.run(withGpus(batch("single", 1, 1), 1), batch("etl", 100, 1));
        assertEquals(Set.of("first", "etl"), world.running());
        assertEquals(8, world.live("etl").size());
        IntStream.range(0, 3).forEach(i -> world.finish("first"));
        assertEquals(Set.of("large", "etl"), world.running());
    }

    @Test
    void letsAJobForCoresReserveBehindAJobForGpus() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(withGpus(node("n", 9), "acme", 1));
        world.run(withGpus(batch("train", 9, 1), 1).withPriority(70), batch("small", 100, 1));
        world.run(batch("large", 1, 4).withPriority(60));
        assertEquals(Map.of("n", "train large"), world.reservations());
        IntStream.range(0, 4).forEach(i -> world.finish("small"));
        assertEquals(1, world.live("large").size());
    }

    @Test
    void leavesWhatTheAllocationInItsWayWillFreeAnyway() {
        world.reserve(AT_ONCE);
        world.register(node("n", 8));
        world.run(batch("first", 1, 6), batch("large", 1, 7), batch("small", 2, 1));
        assertEquals(1, world.live("small").size());
        world.finish("first");
        assertEquals(Set.of("large", "small"), world.running());
    }

    @Test
    void doesNotCountOnALargeAllocationWhileSmallOnesWouldDo() {
        world.reserve(AT_ONCE);
        world.register(node("n", 8));
        world.run(batch("long", 1, 6), batch("short", 2, 1), batch("waiter", 1, 2), batch("small", 9, 1));
        world.finish("short");
        world.finish("short");
        assertEquals(Set.of("long", "waiter"), world.running());
    }

    @Test
    void doesNotWaitForASystemJob() {
        world.reserve(AT_ONCE);
        world.register(node("n", 8));
        world.run(batch("logs", 1, 0.1).withType(JobType.SYSTEM), batch("whole", 1, 8), batch("small", 1, 1));
        assertEquals(Set.of("logs", "small"), world.running());
        assertEquals(Map.of(), world.reservations());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void jobsForWhichNothingCanComeFreeTakeNoPlaceAmongTheHolders(boolean areGangs) {
        world.reserve(new ReservationConfig(ReservationConfig.NEVER, true));
        world.register(node("m", 8), node("n", 8));
        world.run(batch("web", 2, 5).withType(JobType.SERVICE));
        world.run(batch("running", 2, 2));
        world.run(batch("first", 1, 3).withPriority(70));
        for (int i = 0; i < HolderChoice.HOLDERS; i++) {
            Job hopeless = areGangs ? QueueWorld.gang(batch("hopeless" + i, 4, 3)) : batch("hopeless" + i, 1, 4);
            world.run(hopeless.withPriority(70));
        }
        world.run(batch("second", 1, 3).withPriority(70));

        world.run(batch("small", 1, 1));

        assertEquals(Set.of("web", "running"), world.running());
    }

    @Test
    void aCrowdThatUsesUpTheBudgetLeavesTheFirstJobOfOtherNodesItsReservation() {
        world.reserve(AT_ONCE);
        world.register(IntStream.range(0, 40).mapToObj(i -> node("n" + i, 2)).toArray(Node[]::new));
        world.register(node("apart", 2).toBuilder().datacenter("dc2").build());
        world.run(onlyIn("dc1", batch("full", 40, 2)), onlyIn("dc2", batch("half", 1, 1)));
        IntStream.range(0, 12).forEach(i -> world.run(onlyIn("dc1", QueueWorld.gang(batch("crowd" + i, 40, 2)))));
        world.run(onlyIn("dc2", batch("lone", 1, 2)));

        for (int i = 0; i < 100; i++) {
            world.run(onlyIn("dc1", QueueWorld.gang(batch("urgent", 40, 2))).withPriority(90));
            world.apply(new Command.StopJob(JobKey.of("urgent")));
            world.settle();
        }
        world.run(onlyIn("dc2", batch("small", 1, 1)));

        assertEquals(Set.of("full", "half"), world.running());
    }

    private static Job onlyIn(String datacenter, Job job) {
        return job.withDatacenters(List.of(datacenter));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheDynamicPortsThatComeFreeOneByOne(boolean haveStaticPorts) {
        world.reserve(AT_ONCE);
        Equipment.Ports four = new Equipment.Ports(20_000, 20_003, List.of());
        world.register(node("n", 8).toBuilder()
                .equipment(Equipment.PLAIN.toBuilder().ports(four).build())
                .build());
        Stream.of("a", "b", "c", "d")
                .forEach(id ->
                        world.run(haveStaticPorts ? onPorts(id, 0, id.charAt(0), 100 + id.charAt(0)) : onPorts(id, 0)));
        world.run(onPorts("three", 0, 0, 0));
        world.run(onPorts("later", 0));

        world.end(world.live("a").get(0));
        world.settle();
        world.end(world.live("b").get(0));
        world.settle();
        world.run(batch("portless", 1, 1));
        assertEquals(Set.of("c", "d", "portless"), world.running());

        world.end(world.live("c").get(0));
        world.settle();
        assertEquals(Set.of("d", "portless", "three"), world.running());
    }

    /** 0 = a dynamic one. */
    private static Job onPorts(String id, int... numbers) {
        List<NetworkAsk.Port> ports = IntStream.range(0, numbers.length)
                .mapToObj(i -> new NetworkAsk.Port("p" + i, numbers[i], 0, "", false))
                .toList();
        TaskGroup group = batch(id, 1, 1).groups().get(0);
        GroupNeeds needs = new GroupNeeds(new NetworkAsk("", ports), List.of(), false, false);
        return Job.batch(id, group.with(group.preferences(), group.policies(), needs));
    }

    @Test
    void doesNotWaitForItsOwnService() {
        world.reserve(AT_ONCE);
        world.register(node("n", 8));
        TaskGroup onPort = new QueueActions.Group(2, 1, 0, QueueActions.Need.PORT).named("g");
        world.run(Job.of("web", onPort), batch("other", 1, 7));
        assertEquals(Set.of("web", "other"), world.running());
        assertEquals(Map.of(), world.reservations());
    }

    @Test
    void stopsWaitingForServicesUntilOneIsStopped() {
        world.reserve(new ReservationConfig(MINUTE_MS, false));
        world.register(node("n", 4));
        Stream.of("a", "b").forEach(id -> world.run(batch(id, 1, 1).withType(JobType.SERVICE)));
        world.run(batch("large", 1, 4));
        world.pass(MINUTE_MS);
        world.run(batch("small", 1, 1));
        assertEquals(Set.of("a", "b"), world.running());
        world.pass(ReservationPlanner.SERVICE_WAIT_FACTOR * MINUTE_MS + 1);
        world.settle();
        assertEquals(Set.of("a", "b", "small"), world.running());

        world.apply(new Command.StopJob(JobKey.of("a")));
        world.settle();
        assertEquals(Map.of("n", "large"), world.reservations());
    }

    @Test
    void holdsTheNodesThatTheRulesOfAnAllAtOnceJobNeed() {
        world.reserve(AT_ONCE);
        Stream.of("a1", "a2", "b1")
                .forEach(id ->
                        QueueActions.register(id, 2, id.substring(0, 1), 0).apply(world));
        TaskGroup apart = new QueueActions.Group(2, 2, 0, QueueActions.Need.DISTINCT_RACKS).named("g");
        world.run(batch("first", 6, 1), Job.batch("gang", apart).withAllAtOnce(true));
        assertEquals(Map.of("a1", "gang", "b1", "gang"), world.reservations());
    }

    @Test
    void keepsItsNodeThroughAChangeOfTheSettings() {
        world.reserve(new ReservationConfig(0, true));
        world.register(node("held", 4));
        world.run(batch("first", 1, 4), batch("large", 1, 4));
        world.register(node("nearer", 3));
        world.run(batch("second", 1, 1));
        world.register(node("nearer", 4));
        world.settle();
        assertEquals(Map.of("held", "large"), world.reservations());

        world.write(QueueSettings.WEIGHTS.put("other", 2, Command.ANY_INDEX));
        world.settle();

        assertEquals(Map.of("held", "large"), world.reservations());
    }

    @Test
    void keepsItsNodeWhileJobsAheadFindAgainThatTheyCannotFit() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", 4));
        world.run(batch("first", 1, 2));
        IntStream.range(0, 16).forEach(i -> world.run(batch("huge" + i, 1, 9)));
        world.run(batch("large", 1, 4), batch("small", 1, 1).withPriority(45));

        world.register(node("tiny", 0.5));
        world.settle();
        assertEquals(Set.of("first"), world.running());
    }
}
