package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.quota.QuotaLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gangs never wait for each other without end. Each member needs a whole node, and ends only in a whole gang. */
final class GangDeadlockTest {
    private static final long MINUTE_MS = 60_000;
    private static final Task MEMBER = Task.of("run", "exec", 1_000, 100);

    private ManualEngine region = new ManualEngine();
    private int nodeCount;

    @AfterEach
    void close() {
        region.close();
    }

    private static Job gang(String id, int count) {
        return Job.batch(id, TaskGroup.of("g", count, MEMBER)).withAllAtOnce(true);
    }

    private static Job serviceGang(String id) {
        return ManualEngine.service(id, 2, MEMBER).withAllAtOnce(true);
    }

    private static Job withMoreMemory(String id) {
        return Job.batch(id, TaskGroup.of("g", 2, Task.of("run", "exec", 1_000, 200)))
                .withAllAtOnce(true);
    }

    private void addNodes(int count) {
        for (int i = 0; i < count; i++) {
            region.register(Node.of("n" + nodeCount++, "dc1", new Resources(1_000, 8_000, 100_000)));
        }
    }

    private void run(Job... jobs) {
        for (Job job : jobs) {
            region.submit(job);
            region.start(job.key().id());
        }
    }

    private void loseNodeOf(String... jobs) {
        Stream.of(jobs)
                .map(job -> region.nodesOf(job).getFirst())
                .toList()
                .forEach(nodeId -> region.must(region.engine.down(nodeId)));
    }

    /** Runs two gangs of two. Each loses a member, and the remaining nodes or quota suffice for only one gang. */
    private void deadlock(boolean isOfQuota, Job first, Job second) {
        addNodes(isOfQuota ? 9 : 4);
        run(first, second);
        if (!isOfQuota) {
            loseNodeOf(first.key().id(), second.key().id());
            return;
        }
        region.must(region.engine.putQuota("q", QuotaLimit.of(2_000, 0)));
        region.must(region.engine.assignQuota("default", "q"));
        for (Job job : List.of(first, second)) {
            region.report(region.live(job.key().id()).subList(0, 1), id -> AllocationReport.failed(id, "exit 1"));
        }
    }

    private void pass(int minutes, String... jobs) {
        for (int i = 0; i < minutes; i++) {
            region.pass(MINUTE_MS);
            for (String job : jobs) {
                region.report(
                        region.engine.view().allocations(JobKey.of(job)).stream()
                                .filter(Allocation::isShuttingDown)
                                .toList(),
                        AllocationReport::complete);
            }
        }
    }

    private List<Integer> liveCounts(String... jobs) {
        return Stream.of(jobs).map(job -> region.live(job).size()).toList();
    }

    @Test
    void theLastGangYieldsAfterAnHourAndAllSucceed() {
        addNodes(6);
        run(gang("a", 2), gang("b", 2), gang("c", 2));
        loseNodeOf("a", "b", "c");
        pass(59, "c");
        assertEquals(List.of(1, 1, 1), liveCounts("a", "b", "c"));

        pass(120, "c");
        assertEquals(List.of(2, 1, 0), liveCounts("a", "b", "c"));
        for (String job : List.of("a", "b", "c")) {
            assertEquals(2, region.live(job).size(), job);
            region.complete(job);
            assertEquals(Progress.Outcome.SUCCEEDED, region.progress(job).outcome());
        }
    }

    @Test
    void theLowerPriorityYieldsAlsoAfterAnElection(@TempDir Path directory) {
        region.close();
        region = new ManualEngine(EngineConfig.builder().directory(directory));
        addNodes(4);
        run(gang("a", 2), gang("b", 2).withPriority(51));
        loseNodeOf("a", "b");
        pass(40);
        region.must(region.engine.setReservation(ReservationConfig.OFF)); // Log time goes on from the last entry.
        region.restart();
        pass(22, "a");

        assertEquals(List.of(0, 2), liveCounts("a", "b"));
    }

    @ParameterizedTest
    @CsvSource({"4, NOT_NEEDED", "5, MEMBER_LOST"})
    void theStopNamesTheLostMemberFromLevelFiveOn(int level, StopCause cause, @TempDir Path directory) {
        region.close();
        region = new ManualEngine(EngineConfig.builder().directory(directory).maxLevel(level));
        addNodes(4);
        run(gang("a", 2), gang("b", 2));
        loseNodeOf("a", "b");
        AllocationId member = region.live("b").getFirst().id();
        pass(62, "b");
        assertEquals(
                cause,
                region.engine.view().allocation(member).orElseThrow().status().cause());

        region.complete("a");
        assertEquals(List.of(0, 2), liveCounts("a", "b"));
    }

    @Test
    void aGangYieldsToTheFirstThatCanUseItsRoom() {
        addNodes(7);
        run(gang("a", 3), gang("b", 2), gang("c", 2));
        loseNodeOf("a", "b", "c");
        loseNodeOf("a");
        pass(65, "b", "c");
        assertEquals(List.of(1, 2, 0), liveCounts("a", "b", "c"));

        region.complete("b");
        assertEquals(List.of(3, 0, 0), liveCounts("a", "b", "c"));
    }

    @Test
    void aGangYieldsItsPartOfALoweredQuota() {
        addNodes(9);
        region.must(region.engine.putQuota("q", QuotaLimit.of(4_000, 0)));
        region.must(region.engine.assignQuota("default", "q"));
        run(gang("a", 2), gang("b", 2));
        region.must(region.engine.putQuota("q", QuotaLimit.of(2_000, 0)));
        for (String job : List.of("a", "b")) {
            region.report(region.live(job).subList(0, 1), id -> AllocationReport.failed(id, "exit 1"));
        }
        pass(65, "b");

        assertEquals(List.of(2, 0), liveCounts("a", "b"));
    }

    @Test
    void noGangYieldsWhileOtherWorkWillFreeRoom() {
        addNodes(5);
        run(gang("a", 2), gang("b", 2), ManualEngine.batch("other", 1, MEMBER));
        loseNodeOf("a", "b");
        pass(180, "b");
        assertEquals(List.of(1, 1), liveCounts("a", "b"));

        region.complete("other");
        assertEquals(List.of(2, 1), liveCounts("a", "b"));
    }

    @Test
    void noGangYieldsWhoseMembersReachTheirTimeLimitWithinAnHour() {
        addNodes(4);
        TaskGroup limited = TaskGroup.of("g", 2, MEMBER).withMaxRunDuration(Duration.ofMinutes(115));
        run(gang("a", 2), Job.batch("b", limited).withAllAtOnce(true));
        loseNodeOf("a", "b");
        pass(110, "b");

        assertEquals(List.of(1, 1), liveCounts("a", "b"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void gangsDoNotWaitForADistantTimeLimit(boolean isOfQuota) {
        long weekMs = Duration.ofDays(7).toMillis();
        region.must(region.engine.setTimeLimits(TimeLimitPolicy.ofMillis(weekMs, 0)));
        deadlock(isOfQuota, gang("a", 2), gang("b", 2));
        pass(65, "b");
        assertEquals(List.of(2, 0), liveCounts("a", "b"));

        region.complete("a");
        assertEquals(List.of(0, 2), liveCounts("a", "b"));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aGangYieldsAfterItWasUpdatedDuringTheWait(boolean isOfQuota, boolean replacesMembers) {
        deadlock(isOfQuota, gang("a", 2), gang("b", 2));
        pass(30);
        region.submit(replacesMembers ? withMoreMemory("b") : gang("b", 2).withPriority(49));
        pass(65, "b");
        assertEquals(List.of(2, 0), liveCounts("a", "b"));

        region.complete("a");
        assertEquals(List.of(0, 2), liveCounts("a", "b"));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aGangYieldsToAGangThatWasUpdatedDuringTheWait(boolean isOfQuota, boolean replacesMembers) {
        deadlock(isOfQuota, gang("a", 2), gang("b", 2));
        pass(30);
        region.submit((replacesMembers ? withMoreMemory("a") : gang("a", 2)).withPriority(51));
        pass(65, "a", "b");

        assertEquals(List.of(2, 0), liveCounts("a", "b"));
    }

    @ParameterizedTest
    @CsvSource({"false, 50, 0, 2", "true, 50, 0, 2", "false, 49, 1, 1"})
    void aBatchGangYieldsToAServiceGangOfAtLeastItsPriority(
            boolean isOfQuota, int priority, int batchCount, int serviceCount) {
        deadlock(isOfQuota, gang("a", 2), serviceGang("s").withPriority(priority));
        pass(75, "a", "s"); // An older gang keeps its room for ten minutes.

        assertEquals(List.of(batchCount, serviceCount), liveCounts("a", "s"));
    }

    @Test
    void noServiceGangYields() {
        deadlock(/* isOfQuota= */ false, serviceGang("s"), serviceGang("t"));
        pass(65, "s", "t");

        assertEquals(List.of(1, 1), liveCounts("s", "t"));
    }

    @Test
    void serviceGangsThatRestartDoNotWaitForEachOther() {
        Job first = serviceGang("s").withMemberLoss(MemberLoss.RESTART);
        deadlock(/* isOfQuota= */ false, first, first.withKey(JobKey.of("t")));
        pass(15, "s", "t");

        assertEquals(List.of(0, 2), liveCounts("s", "t").stream().sorted().toList());
    }

    @Test
    void noGangYieldsThatOnlyWaitsToGrow() {
        addNodes(4);
        run(gang("a", 2), gang("b", 2));
        region.submit(gang("a", 3), gang("b", 3));
        pass(65, "a", "b");

        assertEquals(List.of(2, 2), liveCounts("a", "b"));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void aGangAheadCountsNeitherOnADistantLimitNorOnAnUpdatedGang(boolean hasLimit, boolean isUpdated) {
        long limitMs = hasLimit ? Duration.ofDays(7).toMillis() : 0;
        region.must(region.engine.setTimeLimits(TimeLimitPolicy.ofMillis(limitMs, 0)));
        addNodes(2);
        run(gang("a", 2));
        region.submit(gang("wide", 2).withPriority(55));
        loseNodeOf("a");
        if (isUpdated) {
            region.submit(gang("a", 2).withPriority(51));
        }
        pass(20);
        addNodes(1);
        pass(75, "a");

        assertEquals(List.of(2, 0), liveCounts("a", "wide"));
    }

    @Test
    void oneOfTwoUpdatedGangsGoesOn() {
        deadlock(/* isOfQuota= */ false, gang("a", 2), gang("b", 2));
        region.submit(gang("a", 2).withPriority(51), gang("b", 2).withPriority(51));
        pass(600, "a", "b");

        assertEquals(List.of(2, 0), liveCounts("a", "b"));
    }

    @Test
    void noGangYieldsInVain() {
        addNodes(5);
        run(gang("a", 3), gang("b", 2));
        loseNodeOf("a", "b");
        loseNodeOf("a");
        pass(180, "b");

        assertEquals(List.of(1, 1), liveCounts("a", "b"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGangAheadDoesNotReserveWhatTheGangInItsWayLacks(boolean isOfQuota) {
        region.must(region.engine.setReservation(new ReservationConfig(0, true)));
        addNodes(isOfQuota ? 9 : 4);
        if (isOfQuota) {
            region.must(region.engine.putQuota("q", QuotaLimit.of(3_000, 0)));
            region.must(region.engine.assignQuota("default", "q"));
        }
        run(gang("a", 2));
        region.submit(gang("wide", 3).withPriority(55));
        loseNodeOf("a");
        pass(15);
        assertEquals(List.of(2, 0), liveCounts("a", "wide"));

        region.complete("a");
        assertEquals(List.of(0, 3), liveCounts("a", "wide"));
    }
}
