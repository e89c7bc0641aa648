package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A job keeps its place and its room across a retry or the loss of a member. The fleet has four units. */
final class RetryHoldTest {
    private static final long DELAY_MS = 5_000;
    private static final long MINUTE_MS = 60_000;

    private ManualEngine region = new ManualEngine();
    private Scarce kind = Scarce.CPU;

    @AfterEach
    void close() {
        region.close();
    }

    private TaskGroup group(int count, int units, long delayMs) {
        return TaskGroup.of("g", count, kind.needing(units))
                .withReschedule(new Reschedule(1, 3_600_000, delayMs, Reschedule.Growth.CONSTANT, 0, false));
    }

    private Job gang(MemberLoss loss, long delayMs) {
        return Job.batch("train", group(2, 2, delayMs)).withAllAtOnce(true).withMemberLoss(loss);
    }

    private Job small(String id, int count) {
        return ManualEngine.batch(id, count, kind.needing(1));
    }

    /** The job fills the fleet, and later work of the same priority waits. */
    private void runBeforeSweep(Job job) {
        kind.provide(region, "a", "b");
        region.submit(job);
        region.start("train");
        region.submit(small("sweep", 9));
    }

    private void failOne() {
        region.report(region.live("train").subList(0, 1), id -> AllocationReport.failed(id, "exit 1"));
        endStopped();
    }

    private void endStopped() {
        region.report(
                region.engine.view().allocations(JobKey.of("train")).stream()
                        .filter(Allocation::isShuttingDown)
                        .toList(),
                AllocationReport::complete);
    }

    private void assertLive(int trainCount, int sweepCount) {
        assertEquals(
                List.of(trainCount, sweepCount),
                List.of(region.live("train").size(), region.live("sweep").size()));
    }

    @ParameterizedTest
    @EnumSource(Scarce.class)
    void aGangThatRestartsGetsAllItsRoomBack(Scarce scarce) {
        kind = scarce;
        runBeforeSweep(gang(MemberLoss.RESTART, DELAY_MS));
        failOne();
        assertLive(0, 0);

        region.pass(DELAY_MS);
        assertLive(2, 0);
    }

    @ParameterizedTest
    @EnumSource(Scarce.class)
    void aMemberIsReplacedInItsOwnRoom(Scarce scarce) {
        kind = scarce;
        runBeforeSweep(gang(MemberLoss.REPLACE, DELAY_MS));
        failOne();
        assertLive(1, 0);

        region.pass(DELAY_MS);
        assertLive(2, 0);
    }

    @ParameterizedTest
    @EnumSource(Scarce.class)
    void aJobThatIsSubmittedDuringTheDelayWaitsUntilTheHoldEnds(Scarce scarce) {
        kind = scarce;
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 4, DELAY_MS)));
        failOne();
        region.submit(small("sweep", 9));
        assertLive(0, 0);

        region.must(region.engine.stop(JobKey.of("train")));
        assertLive(0, 4);
    }

    @Test
    void aServiceKeepsItsRoom() {
        runBeforeSweep(Job.of("train", group(2, 2, DELAY_MS).withUpdate(Update.NONE)));
        failOne();
        region.pass(DELAY_MS);

        assertLive(2, 0);
    }

    @Test
    void aJobReservesBesideAHoldWhosePortAnotherServiceHasTaken() {
        region.must(region.engine.setReservation(new ReservationConfig(0, true)));
        kind.provide(region, "a");
        NetworkAsk port = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 80, 0, "", false)));
        TaskGroup web = group(1, 1, 5 * MINUTE_MS)
                .withUpdate(Update.NONE)
                .withNeeds(new GroupNeeds(port, List.of(), false, false));
        region.submit(Job.of("train", web));
        failOne();
        region.submit(Job.of("rival", web).withPriority(90), small("first", 1));

        region.submit(ManualEngine.batch("wide", 1, kind.needing(2)));
        region.pass(MINUTE_MS); // A waiting job counts on the end of services only at first.

        var wide = region.engine.queue().of(JobKey.of("wide")).orElseThrow();
        assertEquals(List.of("a"), wide.reserved().nodeIds());
    }

    @Test
    void aJobKeepsItsRoomWhileItsWorkerEndsItAfterTheTimeLimit() {
        runBeforeSweep(Job.batch("train", group(2, 2, DELAY_MS).withMaxRunDuration(Duration.ofHours(1))));
        region.pass(61 * MINUTE_MS + 1_000);
        assertLive(0, 0);

        endStopped();
        region.pass(DELAY_MS);
        assertLive(2, 0);
    }

    @Test
    void aNewLeaderKeepsTheSameRoom(@TempDir Path directory) {
        region.close();
        region = new ManualEngine(EngineConfig.builder().directory(directory));
        runBeforeSweep(gang(MemberLoss.RESTART, MINUTE_MS));
        failOne();
        region.restart();
        assertLive(0, 0);

        region.pass(MINUTE_MS);
        assertLive(2, 0);
    }

    @ParameterizedTest
    @CsvSource({"RESTART, 0, 4", "REPLACE, 1, 2"})
    void aLongDelayKeepsNothing(MemberLoss loss, int trainCount, int sweepCount) {
        runBeforeSweep(gang(loss, 11 * MINUTE_MS));
        failOne();

        assertLive(trainCount, sweepCount);
    }

    @ParameterizedTest
    @CsvSource({"RESTART, 0, 4", "REPLACE, 1, 2"})
    void theLastAttemptKeepsNothing(MemberLoss loss, int trainCount, int sweepCount) {
        runBeforeSweep(gang(loss, DELAY_MS));
        failOne();
        region.pass(DELAY_MS);
        region.report(
                region.live("train").stream()
                        .filter(row -> row.previous() != null)
                        .limit(1)
                        .toList(),
                id -> AllocationReport.failed(id, "exit 1"));

        assertLive(trainCount, sweepCount);
    }

    @ParameterizedTest
    @EnumSource(Scarce.class)
    void aHigherPriorityTakesTheRoomAndTheRestIsFreeAfterTenMinutes(Scarce scarce) {
        kind = scarce;
        region.must(region.engine.setReservation(ReservationConfig.OFF));
        runBeforeSweep(gang(MemberLoss.RESTART, DELAY_MS));
        region.submit(small("urgent", 1).withPriority(51));
        failOne();
        region.pass(DELAY_MS);
        region.pass(9 * MINUTE_MS);
        assertEquals(1, region.live("urgent").size());
        assertLive(0, 0);

        region.pass(MINUTE_MS);
        assertLive(0, 3);
    }

    @ParameterizedTest
    @CsvSource({"CPU, false", "QUOTA, false", "QUOTA, true"})
    void aSystemJobPassesTheHold(Scarce scarce, boolean waitsBeforeTheFailure) {
        kind = scarce;
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 4, MINUTE_MS)));
        Job agent = Job.of("agent", TaskGroup.of("g", 1, kind.needing(1))).withType(JobType.SYSTEM);
        if (waitsBeforeTheFailure) {
            region.submit(agent);
            failOne();
        } else {
            failOne();
            region.submit(agent);
        }

        assertEquals(1, region.live("agent").size());
    }

    @Test
    void aHigherPriorityPrefersOtherRoom() {
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 4, DELAY_MS)));
        region.register(ManualEngine.node("wide"));
        failOne();
        region.submit(small("urgent", 1).withPriority(51));

        assertEquals(List.of("wide"), region.nodesOf("urgent"));
    }

    @Test
    void aRetryOfBackfillDoesNotDelayTheJobAhead() {
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE)); // By size, the small job would be ahead.
        region.must(region.engine.setReservation(new ReservationConfig(0, true)));
        kind.provide(region, "a");
        region.submit(Job.batch("first", group(1, 2, DELAY_MS).withMaxRunDuration(Duration.ofHours(2))));
        region.submit(ManualEngine.batch("wide", 1, kind.needing(4)));
        region.submit(Job.batch("train", group(1, 2, MINUTE_MS).withMaxRunDuration(Duration.ofHours(1))));
        failOne();
        region.complete("first");

        assertEquals(1, region.live("wide").size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobReservesAnotherNodeThanOneThatARetryKeeps(boolean waitsBeforeTheFailure) {
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE));
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 1, 5 * MINUTE_MS)).withPriority(60));
        region.register(Node.of(
                "b", "dc1", region.engine.view().node("a").orElseThrow().node().capacity()));
        region.submit(ManualEngine.batch("first", 2, kind.needing(2))
                .withConstraints(List.of(new Constraint("${node.unique.id}", "=", "b"))));
        Job wide = ManualEngine.batch("wide", 1, kind.needing(4));
        if (waitsBeforeTheFailure) {
            region.submit(wide);
        }
        failOne();
        region.submit(wide, small("sweep", 9).withPriority(40));

        for (Allocation row : List.copyOf(region.live("first"))) {
            region.report(List.of(row), AllocationReport::complete);
        }

        assertEquals(List.of("b"), region.nodesOf("wide"));
    }

    @Test
    void aJobLeavesTheNodeOfARetryWhenTheJobAheadHasStartedOnAnother() {
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE));
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 1, 5 * MINUTE_MS)).withPriority(60));
        region.register(Node.of(
                "b", "dc1", region.engine.view().node("a").orElseThrow().node().capacity()));
        region.submit(on("b", small("first", 1)), on("b", ManualEngine.batch("second", 1, kind.needing(3))));
        region.submit(on("b", small("ahead", 1)).withPriority(55));
        failOne();
        region.submit(ManualEngine.batch("wide", 1, kind.needing(4)));
        region.submit(on("b", small("sweep", 9)).withPriority(40));

        region.complete("first");
        region.complete("second");
        region.complete("ahead");

        assertEquals(List.of("b"), region.nodesOf("wide"));
    }

    @Test
    void aJobReservesAnotherNodeThanOneThatARetryOfItsSubmissionKeeps() {
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE));
        kind.provide(region, "a");
        region.register(Node.of(
                "b", "dc1", region.engine.view().node("a").orElseThrow().node().capacity()));
        region.submit(on("a", small("long", 1)), on("b", ManualEngine.batch("first", 2, kind.needing(2))));
        submitTogether(ManualEngine.batch("all", 1, kind.needing(4)), Job.batch("train", group(1, 1, 5 * MINUTE_MS)));
        failOne();
        region.submit(on("b", small("sweep", 9)).withPriority(40));

        for (Allocation row : List.copyOf(region.live("first"))) {
            region.report(List.of(row), AllocationReport::complete);
        }

        assertEquals(List.of("b"), region.nodesOf("all"));
    }

    @Test
    void aJobHoldsNoNodeWhileARetryOfItsSubmissionKeepsItsLimit() {
        kind = Scarce.LIMIT;
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE));
        region.must(region.engine.setReservation(new ReservationConfig(MINUTE_MS, true)));
        kind.provide(region, "a", "b");
        region.submit(on("b", ManualEngine.batch("first", 1, Task.of("t", "exec", 8_000, 100))));
        submitTogether(on("b", small("sweep", 1)), Job.batch("train", group(1, 4, 5 * MINUTE_MS)));
        failOne();

        region.pass(2 * MINUTE_MS);

        var sweep = region.engine.queue().of(JobKey.of("sweep")).orElseThrow();
        assertEquals(List.of(), sweep.reserved().nodeIds());
    }

    @Test
    void twoRetriesOfOneSubmissionDoNotWaitForEachOther() {
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE));
        kind.provide(region, "a");
        submitTogether(Job.batch("sweep", group(1, 2, DELAY_MS)), Job.batch("train", group(1, 2, DELAY_MS)));
        failOne();
        region.report(region.live("sweep"), id -> AllocationReport.failed(id, "exit 1"));
        region.submit(small("urgent", 2).withPriority(51));

        region.pass(MINUTE_MS);
        assertEquals(1, region.live("train").size() + region.live("sweep").size());
    }

    private void submitTogether(Job... jobs) {
        region.done(region.engine.submitAll(List.of(jobs)));
    }

    @Test
    void aJobThatAwaitsARetryLetsOthersBackfillUntilItsEarliestStart() {
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE));
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 1, 5 * MINUTE_MS).withMaxRunDuration(Duration.ofHours(1)))
                .withPriority(60));
        region.submit(Job.batch("first", group(1, 1, DELAY_MS).withMaxRunDuration(Duration.ofHours(2))));
        region.submit(ManualEngine.batch("wide", 1, kind.needing(4)));
        failOne();

        for (int hours : List.of(3, 1)) {
            region.submit(Job.batch("for-" + hours, group(1, 1, DELAY_MS).withMaxRunDuration(Duration.ofHours(hours)))
                    .withPriority(40));
        }

        assertEquals(
                List.of(0, 1),
                List.of(region.live("for-3").size(), region.live("for-1").size()));
    }

    @Test
    void aShortRetryDoesNotSendAReservationToANodeThatIsFreeLater() {
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE));
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 1, DELAY_MS).withMaxRunDuration(Duration.ofHours(1)))
                .withPriority(60));
        region.register(Node.of(
                "b", "dc1", region.engine.view().node("a").orElseThrow().node().capacity()));
        region.submit(Job.batch("long", group(1, 4, DELAY_MS).withMaxRunDuration(Duration.ofDays(1))));
        region.submit(
                ManualEngine.batch("wide", 1, kind.needing(4)),
                small("sweep", 9).withPriority(40));

        failOne();

        assertLive(0, 0);
    }

    @Test
    void noJobReservesANodeThatTheRetryOfAServiceWillKeepFromIt() {
        kind.provide(region, "a");
        region.submit(
                Job.of("train", group(1, 1, MINUTE_MS).withUpdate(Update.NONE)).withPriority(60));
        failOne();

        region.submit(ManualEngine.batch("wide", 1, kind.needing(4)));
        region.submit(small("sweep", 9).withPriority(40));

        assertLive(0, 3);
    }

    @ParameterizedTest
    @EnumSource(names = {"CPU", "QUOTA", "LIMIT"})
    void theRoomThatAGangKeepsAndReservesCountsOnce(Scarce scarce) {
        kind = scarce;
        kind.provide(region, "a");
        Node own = region.engine.view().node("a").orElseThrow().node();
        Node other = Node.of("b", "dc1", own.capacity());
        region.register(other);
        region.submit(Job.batch("train", group(2, 1, DELAY_MS))
                .withAllAtOnce(true)
                .withMemberLoss(MemberLoss.RESTART)
                .withConstraints(List.of(new Constraint("", "distinct_hosts", "true"))));
        region.register(Node.of("c", "dc1", own.capacity()));
        Task whole = Task.of("t", "exec", own.capacity().cpuMhz(), 100);
        region.submit(on("c", ManualEngine.batch("first", 1, whole)).named(new JobKey("other", "first"), "first"));
        region.must(region.engine.down("b"));
        endStopped();
        region.pass(MINUTE_MS);

        region.submit(on("a", small("sweep", 9)));

        assertLive(0, scarce == Scarce.CPU ? 3 : 2);
    }

    private static Job on(String nodeId, Job job) {
        return job.withConstraints(List.of(new Constraint("${node.unique.id}", "=", nodeId)));
    }

    @ParameterizedTest
    @EnumSource(names = {"QUOTA", "LIMIT"})
    void aJobWhoseAccountIsKeptHoldsNoNode(Scarce scarce) {
        kind = scarce;
        region.must(region.engine.setQueuePolicy(QueuePolicy.NONE));
        region.must(region.engine.setReservation(new ReservationConfig(0, true)));
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 4, MINUTE_MS)));
        region.submit(small("sweep", 1));

        failOne();

        assertEquals(
                List.of(),
                region.engine
                        .queue()
                        .of(JobKey.of("sweep"))
                        .orElseThrow()
                        .reserved()
                        .nodeIds());
    }

    @Test
    void aGangWithASmallerShareDoesNotReserveWhatAGangWithAHoldLacks() {
        region.must(region.engine.setWeight("other", 100));
        kind.provide(region, "a", "b");
        region.submit(gang(MemberLoss.RESTART, DELAY_MS));
        region.register(Node.of(
                "c", "dc1", region.engine.view().node("a").orElseThrow().node().capacity()));
        region.submit(ManualEngine.batch("first", 1, kind.needing(2)));
        region.pass(60 * MINUTE_MS);
        region.submit(gang(MemberLoss.RESTART, DELAY_MS).named(new JobKey("other", "rival"), "rival"));
        region.must(region.engine.down("b"));
        endStopped();
        region.pass(MINUTE_MS);

        region.complete("first");

        assertLive(2, 0);
    }

    @Test
    void anAllAtOnceSystemJobIsWokenForTheRoomOfAHold() {
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 4, MINUTE_MS)));
        region.submit(Job.of("agent", TaskGroup.of("g", 1, kind.needing(1)))
                .withType(JobType.SYSTEM)
                .withAllAtOnce(true));

        failOne();

        assertEquals(1, region.live("agent").size());
    }

    @Test
    void aJobThatReplacesLostWorkLeavesAReservedNodeThatGoesDown() {
        region.register(ManualEngine.node("a"));
        Task whole = Task.of("t", "exec", ManualEngine.node("a").capacity().cpuMhz(), 100);
        region.submit(ManualEngine.batch("train", 1, whole));
        region.register(ManualEngine.node("b"), ManualEngine.node("c"));
        region.submit(ManualEngine.batch("first", 2, whole));
        region.must(region.engine.down("a"));
        String reserved = reservedNodes().getFirst();

        region.must(region.engine.down(reserved));

        assertEquals(List.of(reserved.equals("b") ? "c" : "b"), reservedNodes());
    }

    private List<String> reservedNodes() {
        return region.engine
                .queue()
                .of(JobKey.of("train"))
                .orElseThrow()
                .reserved()
                .nodeIds();
    }

    @Test
    void aGangThatAwaitsANodeHasNoExpectedStart() {
        region.must(region.engine.setReservation(new ReservationConfig(0, true)));
        kind.provide(region, "a", "b");
        region.submit(Job.batch("first", group(1, 1, DELAY_MS).withMaxRunDuration(Duration.ofHours(2))));
        region.submit(gang(MemberLoss.RESTART, DELAY_MS));
        region.pass(20 * MINUTE_MS);

        region.must(region.engine.down(region.nodesOf("first").contains("a") ? "b" : "a"));

        assertEquals(List.of("a", "b"), reservedNodes());
        assertEquals(
                Optional.empty(),
                region.engine
                        .queue()
                        .of(JobKey.of("train"))
                        .orElseThrow()
                        .expectedStart()
                        .time());
    }

    @Test
    void aJobIsExpectedAfterTheHoldOfAGangThatFitsNoLonger() {
        runBeforeSweep(gang(MemberLoss.RESTART, DELAY_MS));
        region.must(region.engine.down("a"));
        endStopped();
        region.pass(MINUTE_MS);

        assertEquals(9, minutesUntilExpectedStartOf("sweep"));
    }

    @Test
    void aJobIsExpectedAfterTheReservationOfAGangWhoseNodeIsAway() {
        kind.provide(region, "a", "b");
        region.submit(Job.batch("first", group(1, 1, DELAY_MS).withMaxRunDuration(Duration.ofHours(2))));
        region.submit(gang(MemberLoss.RESTART, DELAY_MS).withPriority(55));
        region.submit(small("sweep", 1));
        region.pass(20 * MINUTE_MS);
        region.must(region.engine.down(region.nodesOf("first").contains("a") ? "b" : "a"));
        region.pass(MINUTE_MS);

        assertEquals(4, minutesUntilExpectedStartOf("sweep"));
    }

    private long minutesUntilExpectedStartOf(String job) {
        var start = region.engine.queue().of(JobKey.of(job)).orElseThrow().expectedStart();
        Duration wait = Duration.between(region.now(), start.time().orElseThrow());
        return Math.round(wait.toMillis() / (double) MINUTE_MS);
    }

    @Test
    void aGangGetsItsNodeBackThatWasDownForAMinute() {
        runBeforeSweep(gang(MemberLoss.RESTART, DELAY_MS));
        Node lost = region.engine.view().node("a").orElseThrow().node();
        region.must(region.engine.down("a"));
        endStopped();
        region.pass(MINUTE_MS);
        assertLive(0, 0);

        region.register(lost);
        assertLive(2, 0);
    }

    @ParameterizedTest
    @CsvSource({"RESTART, 0", "REPLACE, 0", "RESTART, 24", "REPLACE, 24"})
    void aGangThatHasLostANodeReservesAtOnce(MemberLoss loss, long smallFirstHours) {
        region.must(region.engine.setReservation(new ReservationConfig(120 * MINUTE_MS, true)));
        region.must(region.engine.setQueuePolicy(QueuePolicy.ofMillis(smallFirstHours * 60 * MINUTE_MS, 0)));
        runBeforeSweep(gang(loss, DELAY_MS));
        region.register(Node.of("c", "dc1", new Resources(200, 8_000, 100_000)));
        region.submit(small("late", 1));
        region.must(region.engine.down("a"));
        endStopped();
        region.pass(20 * MINUTE_MS);
        for (Allocation row : List.copyOf(region.live("sweep"))) {
            region.report(List.of(row), AllocationReport::complete);
        }
        region.complete("late");

        assertLive(2, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewVersionOfLostWorkWaitsForItsTurnAgain(boolean isEdited) {
        region.must(region.engine.setReservation(new ReservationConfig(120 * MINUTE_MS, true)));
        kind.provide(region, "a");
        region.submit(Job.batch("train", group(1, 3, DELAY_MS)));
        region.register(Node.of(
                "b", "dc1", region.engine.view().node("a").orElseThrow().node().capacity()));
        region.submit(on("b", small("first", 4)), on("b", small("sweep", 9)));
        region.must(region.engine.down("a"));
        if (isEdited) {
            region.submit(Job.batch("train", group(1, 4, DELAY_MS)));
        }

        for (Allocation row : List.copyOf(region.live("first"))) {
            region.report(List.of(row), AllocationReport::complete);
        }

        assertLive(isEdited ? 0 : 1, isEdited ? 4 : 1);
    }

    @ParameterizedTest
    @EnumSource(names = {"CPU", "LIMIT"})
    void aSmallerShareDoesNotTakeTheRoomOfAMember(Scarce scarce) {
        kind = scarce;
        region.must(region.engine.setReservation(new ReservationConfig(0, true)));
        region.must(region.engine.setWeight("other", 1));
        kind.provide(region, "a", "b");
        region.submit(gang(MemberLoss.REPLACE, DELAY_MS));
        region.submit(small("sweep", 9).named(new JobKey("other", "sweep"), "sweep"));
        failOne();
        region.pass(DELAY_MS);

        assertLive(2, 0);
    }

    @Test
    void aTimeLimitGivesTheRoomToASmallerShare() {
        region.must(region.engine.setWeight("other", 1));
        kind.provide(region, "a", "b");
        region.submit(Job.batch("train", group(2, 2, DELAY_MS)));
        JobKey other = new JobKey("other", "sweep");
        region.submit(small("sweep", 9).named(other, "sweep"));
        region.report(
                region.live("train").subList(0, 1), id -> AllocationReport.ended(id, Allocation.Outcome.TIMED_OUT));

        assertEquals(2, region.engine.view().allocations(other).size());
    }

    @Test
    void anArrayThatWaitsGoesOnWithItsNextAllocation() {
        runBeforeSweep(Job.batch("train", group(5, 1, MINUTE_MS)));
        failOne();
        assertLive(4, 0);
    }

    @ParameterizedTest
    @CsvSource({"255, 0", "256, 1"})
    void aLargeArrayKeepsNothing(int count, int sweepCount) {
        region.register(Node.of("a", "dc1", new Resources(100 * count, 100_000, 100_000)));
        region.submit(Job.batch("train", group(count, 1, DELAY_MS)), small("sweep", 9));
        failOne();

        assertLive(count - 1, sweepCount);
    }
}
