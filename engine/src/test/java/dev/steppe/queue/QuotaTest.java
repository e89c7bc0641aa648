package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.node;
import static dev.steppe.queue.QueueWorld.withGpus;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.quota.QuotaLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Quotas through apply, the planner and the queue. */
final class QuotaTest {
    private static final int CORE_MHZ = Resources.cores(1).memoryMib(1).cpuMhz();

    private final QueueWorld world = new QueueWorld();

    @BeforeEach
    void assign() {
        limit(QuotaLimit.NONE);
        world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
    }

    @Test
    void passesTheJobsOfATenantWhoseDevicesAreUsedUpWithoutALookAtEach() {
        world.register(QueueWorld.withGpus(QueueWorld.node("n", 100), "acme", 4));
        world.write(Quota.TABLE.put("gpus", Quota.of(QuotaLimit.NONE.withDevices("gpu", 1)), Command.ANY_INDEX));
        world.write(Quota.ASSIGNMENTS.put("default", "gpus", Command.ANY_INDEX));
        world.run(QueueWorld.withGpus(QueueWorld.batch("running", 1, 1), 1));
        for (int i = 0; i < 100; i++) {
            world.submit(QueueWorld.withGpus(QueueWorld.batch("w" + i, 1, 1 + i / 10.0), 1));
        }
        world.settle();

        long visitedCount = world.matcher(new ArrayList<>()).visitedCount();

        assertTrue(visitedCount < 10, visitedCount + " entries");
        world.finish("running");
        assertEquals(Set.of("w0"), world.running());
    }

    @Test
    void placesUpToTheQuotaAndSaysWhyTheRestWaits() {
        world.register(node("n", 100));
        limit(QuotaLimit.of(0, 250));
        world.run(batch("job", 5, 1));
        assertEquals(2, world.live().size());
        assertEquals(List.of("quota q: memory exhausted (300 needed > 250 limit)"), reasons());
        assertEquals(List.of(), QueueReport.of(world.view(), null).demand(), "more nodes would not help");

        limit(QuotaLimit.of(0, 500));
        assertEquals(5, world.live().size());
        assertEquals(List.of(), world.blocked());
    }

    @Test
    void applyRefusesThePlanThatLostTheRaceForASharedQuota() {
        world.register(node("n", 100));
        world.write(Quota.ASSIGNMENTS.put("other", "q", Command.ANY_INDEX));
        limitCores(3);
        world.submit(batch("first", 2, 1));
        world.submit(batch("second", 2, 1).withKey(new JobKey("other", "second")));
        IntStream.of(0, 1, 2, 1, 2, 3).forEach(world::step); // Both are planned before either is committed.
        assertEquals(2, world.attemptCount());
        assertEquals(3, world.live().size());
        world.settle();
        assertEquals(3, world.attemptCount());
        assertEquals(1, world.blocked().size());
    }

    @Test
    void aNamespaceBringsItsUsageIntoAQuotaAndTakesItAlong() {
        world.register(node("n", 100));
        world.run(
                batch("ended", 1, 1),
                batch("own", 1, 1),
                batch("joining", 2, 1).withKey(new JobKey("other", "joining")));
        world.finish("ended");
        assertEquals(CORE_MHZ, world.view().quotaUsage("q").cpuMhz());

        world.write(Quota.ASSIGNMENTS.put("other", "q", Command.ANY_INDEX));
        assertEquals(3L * CORE_MHZ, world.view().quotaUsage("q").cpuMhz());
        world.write(Quota.ASSIGNMENTS.delete("default", Command.ANY_INDEX));
        assertEquals(2L * CORE_MHZ, world.view().quotaUsage("q").cpuMhz());
    }

    @Test
    void aJobReservesNodesBehindAJobThatAwaitsOnlyAnotherAmountOfItsQuota() {
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.register(node("n", 4).withAmount("mbit", 100));
        limit(QuotaLimit.NONE.withAmount("mbit", 1));
        world.run(withBandwidth(batch("stream", 9, 0.5)).withPriority(70));
        world.run(batch("small", 9, 1).withPriority(10));
        world.run(batch("wide", 1, 3));

        for (int i = 0; i < 3; i++) {
            world.finish("small");
        }

        assertEquals(Set.of("stream", "wide"), world.running());
    }

    private static Job withBandwidth(Job job) {
        TaskGroup group = job.groups().get(0);
        return job.withGroups(
                List.of(group.withTasks(List.of(group.tasks().get(0).withAmount("mbit", 1)))));
    }

    @Test
    void oneEndWakesOneJobAndWritesOnlyItsPlan() {
        world.register(node("a", 100), node("b", 100));
        limitCores(1);
        IntStream.range(0, 50).forEach(i -> world.run(batch("w" + i, 1, 1)));
        long index = world.view().index();
        int attemptCount = world.attemptCount();
        world.finish("w0");
        assertEquals(Set.of("w1"), world.running());
        assertEquals(attemptCount + 1, world.attemptCount());
        assertEquals(index + 2, world.view().index(), "the report and the plan");
    }

    @Test
    void theFirstJobGetsTheQuotaEvenIfOnlyALaterNodeSuitsIt() {
        world.register(node("a", 100), node("b", 100));
        limitCores(1);
        Job choosy = batch("choosy", 1, 1);
        TaskGroup onB = choosy.groups()
                .get(0)
                .withConstraints(List.of(new Constraint("${node.unique.id}", Constraint.Operator.EQUAL, "b")));
        world.run(batch("running", 1, 1), choosy.withGroups(List.of(onB)), batch("later", 1, 1));
        int attemptCount = world.attemptCount();
        world.finish("running");
        assertEquals(Set.of("choosy"), world.running());
        assertEquals(attemptCount + 1, world.attemptCount(), "the later job is not planned");
    }

    @Test
    void anArrivalDoesNotTakeWhatWasGrantedToAWaitingJob() {
        world.register(node("a", 100), node("b", 100));
        limitCores(1);
        world.run(batch("running", 1, 1), batch("waiting", 1, 1));
        world.end(world.live("running").get(0));
        world.submit(batch("arrival", 1, 1));
        IntStream.of(0, 2, 2, 3).forEach(world::step); // The arrival is planned first.
        world.settle();
        assertEquals(Set.of("waiting"), world.running());
    }

    @Test
    void aNamespaceAboveItsLimitKeepsReplacesAndShrinksWhatItHas() {
        world.register(node("n", 100));
        world.run(batch("job", 3, 2));
        limitCores(1);
        assertEquals(3, world.live().size());

        world.run(batch("job", 3, 3));
        assertEquals(List.of(0L, 0L, 0L), versions(), "larger allocations wait, and the old ones stay");
        world.run(batch("job", 4, 1.75));
        assertEquals(List.of(2L, 2L, 2L), versions());
    }

    @Test
    void aRollingUpdateBeginsAlthoughMissingAllocationsWaitForTheQuota() {
        world.register(node("n", 100));
        limitCores(4);
        world.run(batch("job", 4, 2).withType(JobType.SERVICE));
        assertEquals(List.of(0L, 0L), versions());
        world.run(batch("job", 4, 1).withType(JobType.SERVICE));
        assertEquals(List.of(0L, 1L, 1L), versions(), "one replacement, and a missing one in the room that it left");
    }

    @Test
    void aRollingUpdateGoesOnOnceItsMissingAllocationWaitsForTheQuotaInsteadOfANode() {
        world.register(node("n", 4));
        world.run(
                batch("job", 3, 2).withType(JobType.SERVICE),
                batch("job", 3, 1.5).withType(JobType.SERVICE));
        assertEquals(List.of(0L, 0L), versions());
        limitCores(4);
        assertEquals(List.of(0L, 1L), versions());
    }

    @Test
    void aSystemJobRunsOnAsManyNodesAsTheQuotaAllows() {
        world.register(node("a", 4), node("b", 4), node("c", 4));
        limitCores(2);
        world.run(batch("system", 1, 1).withType(JobType.SYSTEM));
        assertEquals(2, world.live().size());
        assertEquals(1, reasons().size());
        limitCores(3);
        assertEquals(3, world.live().size());
    }

    @Test
    void aJobHoldsNodesOnlyWhileItsQuotaHasRoom() {
        world.register(node("n", 4));
        world.reserve(new ReservationConfig(0, true));
        limitCores(3);
        Job other = batch("other", 1, 1).withKey(new JobKey("free", "other"));
        world.run(other, batch("large", 1, 4));
        assertEquals(Map.of(), world.reservations());
        limitCores(4);
        assertEquals(Map.of("n", "large"), world.reservations());

        world.run(batch("urgent", 1, 1).withPriority(90));
        assertEquals(Map.of(), world.reservations());
        world.finish("urgent");
        assertEquals(Map.of("n", "large"), world.reservations());
    }

    /** The node is to be free after 100 s, and the quota is backfilled for 90 s. Then the node is free at once. */
    private void backfillTheQuotaOfALargeJob() {
        world.reserve(new ReservationConfig(0, true));
        limitCores(4);
        world.register(node("n", 4));
        world.run(QueueWorld.in("free", QueueWorld.limited(batch("other", 1, 4), 100_000)), batch("large", 1, 4));
        world.register(node("small", 1));
        world.run(QueueWorld.limited(batch("backfill", 1, 1), 90_000));
        world.finishAll(new JobKey("free", "other"));
        world.run(QueueWorld.in("free", batch("endless", 1, 4)));
    }

    @Test
    void aJobDoesNotLoseItsNodeToBackfillInItsQuota() {
        backfillTheQuotaOfALargeJob();
        world.run(QueueWorld.in("free", QueueWorld.limited(batch("short", 1, 4), 60_000)));
        assertEquals(Set.of("backfill", "short"), world.running());

        world.finishAll(new JobKey("free", "short"));
        world.finish("backfill");

        assertEquals(Set.of("large"), world.running());
    }

    @Test
    void aJobGivesItsNodeUpIfTheBackfillInItsQuotaIsOverdue() {
        backfillTheQuotaOfALargeJob();

        world.pass(110_000);
        world.settle();

        assertEquals(Set.of("backfill", "endless"), world.running());
    }

    @Test
    void anImportantJobReservesTheQuotaThatSmallJobsFree() {
        world.register(node("n", 100));
        world.reserve(ReservationConfig.BY_PRIORITY);
        limitCores(8);
        world.run(batch("sweep", 500, 1).withPriority(10), batch("web", 1, 3).withPriority(90));
        assertEquals(Map.of(), world.reservations());
        IntStream.range(0, 3).forEach(i -> world.finish("sweep"));
        assertEquals(
                List.of(1, 5),
                List.of(world.live("web").size(), world.live("sweep").size()));
    }

    @Test
    void lostBatchWorkLeavesItsQuotaToTheJobThatHasReservedIt() {
        world.register(node("lost", 100));
        world.reserve(ReservationConfig.BY_PRIORITY);
        limitCores(8);
        world.run(batch("sweep", 8, 1).withPriority(10), batch("web", 1, 3).withPriority(90));
        world.register(node("n", 100));
        world.settle();

        QueueActions.lose("lost").apply(world);
        world.settle();

        assertEquals(
                List.of(1, 5),
                List.of(world.live("web").size(), world.live("sweep").size()));
    }

    @Test
    void aJobThatNoQuotaOrNoNodeCouldTakeReservesNoQuota() {
        world.register(node("n", 10));
        world.reserve(new ReservationConfig(0, true));
        limitCores(12);
        world.run(batch("first", 2, 1), batch("wide", 1, 11), batch("huge", 1, 13), batch("small", 8, 1));
        assertEquals(8, world.live("small").size());
    }

    @Test
    void aJobThatMayPreemptReservesNoMoreThanItsQuota() {
        world.register(node("n", 100));
        world.reserve(ReservationConfig.BY_PRIORITY);
        preempt(true);
        limitCores(12);
        world.run(batch("first", 4, 1).withPriority(10), batch("huge", 1, 13).withPriority(90));
        world.run(batch("small", 8, 1).withPriority(10));
        assertEquals(8, world.live("small").size());
    }

    @Test
    void aLaterJobDoesNotEvictWhatTheHolderOfTheQuotaWaitsFor() {
        world.register(node("n", 100));
        world.reserve(ReservationConfig.BY_PRIORITY);
        preempt(false);
        limitCores(8);
        world.run(batch("sweep", 2, 4).withPriority(10));
        world.run(batch("holder", 1, 8).withPriority(90));

        world.run(service("web", 1));
        assertEquals(List.of(), world.live("web"));

        world.apply(new Command.StopJob(JobKey.of("holder")));
        world.settle();
        assertEquals(1, world.live("web").size());
    }

    @Test
    void aHolderThatLacksOnlyDevicesLetsOthersEvictForCpu() {
        world.register(withGpus(node("n", 100), "acme", 4));
        world.reserve(ReservationConfig.BY_PRIORITY);
        preempt(false);
        limit(QuotaLimit.of(8 * CORE_MHZ, 0).withDevices("gpu", 1));
        TaskNeeds gpu = new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", 1, 0, List.of(), List.of())));
        world.run(
                batch("sweep", 1, 5).withPriority(10), needing("holder", 2, gpu).withPriority(90));

        world.run(service("web", 5));

        assertEquals(1, world.live("web").size());
    }

    @Test
    void evictsTheLowestPrioritiesOfALargeQuotaWhereverTheyRun() {
        IntStream.range(0, 100).forEach(number -> world.register(node("n" + number, 12)));
        world.run(batch("low", 1, 1).withType(JobType.SYSTEM).withPriority(10));
        world.run(batch("middle", 10, 1).withType(JobType.SYSTEM).withPriority(20));

        preempt(true);
        limitCores(1_100);

        world.run(batch("urgent", 90, 1).withPriority(90));

        assertEquals(90, world.live("urgent").size());
        assertEquals(10, world.live("low").size());
        assertEquals(0, world.view().countOfJob(JobKey.of("middle"), row -> row.isTerminal()));
    }

    @Test
    void aJobThatMustEvictForItsQuotaReservesItsNode() {
        world.register(node("n", 12));
        world.reserve(ReservationConfig.BY_PRIORITY);
        preempt(false);
        limitCores(10);
        world.run(service("old", 2).withPriority(10), QueueWorld.in("other", batch("first", 2, 3)));
        world.run(service("holder", 10));

        world.run(QueueWorld.in("other", batch("later", 1, 3).withPriority(45)));

        assertEquals(3, world.live().size());
    }

    @Test
    void aSystemJobOfTheSmallerShareIsNotKeptFromItsQuota() {
        world.register(node("n", 100));
        world.reserve(ReservationConfig.BY_PRIORITY);
        world.write(Quota.ASSIGNMENTS.put("other", "q", Command.ANY_INDEX));
        world.write(QueueSettings.WEIGHTS.put("other", 1, Command.ANY_INDEX));
        limitCores(12);
        world.run(batch("first", 10, 1), batch("next", 1, 4));
        world.run(QueueWorld.in("other", batch("agent", 1, 1).withType(JobType.SYSBATCH)));
        assertEquals(11, world.live().size());
    }

    @Test
    void takesDevicesOfAModelThatTheQuotaStillAllows() {
        world.register(withGpus(node("a", 100), "acme", 4), withGpus(node("b", 100), "zeta", 4));
        limit(QuotaLimit.NONE.withDevices("acme/gpu", 1).withDevices("zeta/gpu/g1", 2));
        world.run(needing("job", 4, new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", 1, 0, List.of(), List.of())))));
        assertEquals(
                List.of("a", "b", "b"),
                world.live().stream().map(Allocation::nodeId).toList());
        assertEquals(1, reasons().size());
    }

    @Test
    void countsMemoryLimitsWhereMemoryIsOversubscribed() {
        world.register(node("n", 100));
        SchedulerConfig config = world.view().config();
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(config.algorithm(), config.preemption(), true, false, false)));
        limit(new QuotaLimit(0, 0, 0, 1_000, new TreeMap<>()));
        world.run(
                needing("bounded", 3, new TaskNeeds(0, 400, 0, List.of())),
                needing("unbounded", 1, new TaskNeeds(0, -1, 0, List.of())));
        assertEquals(
                List.of(
                        "quota q: memory_max exhausted (1200 needed > 1000 limit)",
                        "quota q: memory_max exhausted (a task has no memory limit)"),
                reasons());
    }

    @Test
    void refusesToDeleteAQuotaInUseAndToAssignAMissingOne() {
        for (Command.WriteKeyValues.Write write : List.of(
                Quota.TABLE.delete("q", Command.ANY_INDEX), Quota.ASSIGNMENTS.put("b", "missing", Command.ANY_INDEX))) {
            assertInstanceOf(CommandOutcome.Refused.class, world.outcomeOf(new Command.WriteKeyValues(List.of(write))));
        }
        world.write(Quota.ASSIGNMENTS.delete("default", Command.ANY_INDEX));
        world.write(Quota.TABLE.delete("q", Command.ANY_INDEX));
    }

    private void limit(QuotaLimit limit) {
        world.write(Quota.TABLE.put("q", Quota.of(limit), Command.ANY_INDEX));
        world.settle();
    }

    private static Job service(String id, int coreCount) {
        return batch(id, 1, coreCount).withType(JobType.SERVICE);
    }

    private void preempt(boolean alsoBatch) {
        SchedulerConfig.Preemption types = new SchedulerConfig.Preemption(true, true, alsoBatch, true);
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, types, false, false, false)));
    }

    private void limitCores(int count) {
        limit(QuotaLimit.of(count * CORE_MHZ, 0));
    }

    private List<String> reasons() {
        return world.blocked().stream()
                .map(Evaluation::failures)
                .map(failures -> failures.get(0).quotaShortage().reason())
                .toList();
    }

    private List<Long> versions() {
        return world.live().stream().map(live -> live.origin().jobVersion()).toList();
    }

    private static Job needing(String id, int count, TaskNeeds needs) {
        Task task = Task.of("t", "exec", Resources.cores(1).memoryMib(100));
        return Job.batch(id, TaskGroup.of("g", count, task.with(needs, task.life())));
    }
}
