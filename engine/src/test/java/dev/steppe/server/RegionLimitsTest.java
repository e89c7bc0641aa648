package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QueueStatus;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How jobs share a limit of the region. */
final class RegionLimitsTest {
    private final ManualEngine manual = new ManualEngine();
    private final Engine engine = manual.engine;

    @BeforeEach
    void register() {
        manual.register(node("a"), node("b"));
        manual.must(engine.putLimit("nuke", 3));
    }

    @AfterEach
    void close() {
        manual.close();
    }

    private static Task holding(long amount) {
        return task().withLimit("nuke", amount);
    }

    private List<Integer> liveCounts(String... jobs) {
        return Stream.of(jobs).map(job -> manual.live(job).size()).toList();
    }

    @Test
    void countsAllTasksAndGroupsOfAPlan() {
        TaskGroup pair = TaskGroup.of("pair", 1, holding(1), holding(1).withName("second"));
        Job work = Job.batch("work", pair, TaskGroup.of("single", 2, holding(1)));
        assertFalse(manual.done(engine.explain(work)).isComplete());

        manual.submit(work);

        assertEquals(2, manual.live("work").size());
        assertEquals("[nuke: 3 of 3]", engine.view().limits().toString());
    }

    @Test
    void servesAHigherPriorityFirst() {
        manual.submit(
                batch("first", 1, holding(3)),
                batch("older", 1, holding(2)),
                batch("urgent", 1, holding(3)).withPriority(90));
        assertEquals(List.of(1, 0, 0), liveCounts("first", "older", "urgent"));

        manual.complete("first");

        assertEquals(List.of(0, 1), liveCounts("older", "urgent"));
    }

    @Test
    void letsASmallJobPassALargeOneThatReservesNothing() {
        manual.must(engine.setReservation(ReservationConfig.OFF));
        manual.submit(
                batch("first", 1, holding(1)),
                batch("second", 1, holding(2)),
                batch("large", 1, holding(3)).withPriority(90),
                batch("small", 1, holding(1)));
        manual.complete("first");
        assertEquals(List.of(0, 1), liveCounts("large", "small"));
    }

    @Test
    void namesALimitThatIsReservedForAJobAhead() {
        manual.must(engine.setReservation(ReservationConfig.BY_PRIORITY));
        manual.submit(
                batch("first", 1, holding(1)),
                batch("large", 1, holding(3)).withPriority(90),
                batch("small", 1, holding(1)));

        assertEquals(List.of("limit nuke", "its turn"), manual.waitsFor("small"));
        assertEquals(List.of(JobState.Reason.LIMIT), manual.reasons("small"));
    }

    @Test
    void blamesNoFullNodeWhileAnotherNodeHasRoom() {
        Task wholeNode = Task.of("run", "exec", 8_000, 100).withLimit("nuke", 3);
        manual.submit(batch("first", 1, wholeNode), batch("second", 1, holding(1)));

        assertEquals(List.of("limit nuke"), manual.waitsFor("second"));

        manual.submit(batch("filler", 1, Task.of("run", "exec", 8_000, 100)), batch("third", 1, holding(1)));
        assertEquals(List.of("cpu", "limit nuke"), manual.waitsFor("third"));
    }

    @Test
    void startsAGangOnlyWhenTheLimitHasRoomForAllMembers() {
        Job gang = batch("gang", 3, holding(1)).withAllAtOnce(true);
        manual.submit(batch("first", 1, holding(1)), gang);
        assertEquals(List.of("limit nuke"), manual.waitsFor("gang"));
        assertEquals(List.of(JobState.Reason.LIMIT), manual.reasons("gang"));

        manual.complete("first");

        assertEquals(3, manual.live("gang").size());
    }

    @Test
    void stopsNothingWhenItIsLoweredAndStartsWaitingWorkWhenItIsRaised() {
        manual.submit(batch("work", 5, holding(1)));
        manual.must(engine.putLimit("nuke", 1));
        assertEquals("[nuke: 3 of 1]", engine.view().limits().toString());

        manual.must(engine.putLimit("nuke", 4));

        assertEquals(4, manual.live("work").size());
    }

    @Test
    void letsASuccessorGrowOnlyByWhatIsFree() {
        manual.submit(service("web", 1, holding(2)));
        List<Allocation> old = manual.live("web");
        manual.submit(service("web", 1, holding(4)));
        assertEquals(old, manual.live("web"));

        manual.submit(service("web", 1, holding(3)));

        assertEquals(
                NamedAmounts.of("nuke", 3), manual.live("web").get(0).held().limits());
    }

    @Test
    void wakesASuccessorThatLacksOnlyANodeWhileTheLimitIsUsedUp() {
        manual.submit(service("web", 1, holding(3)), batch("filler", 2, Task.of("run", "exec", 7_000, 100)));
        manual.submit(service("web", 1, holding(3).withCpuMhz(2_000)));
        assertEquals(0, manual.live("web").get(0).origin().jobVersion());

        manual.complete("filler");

        assertEquals(1, manual.live("web").get(0).origin().jobVersion());
    }

    @Test
    void letsASuccessorWaitForItsPredecessorHoweverLongThatTakes() {
        manual.submit(service("web", 1, holding(3)));
        manual.start("web");
        AllocationId predecessor = manual.live("web").get(0).id();
        manual.must(engine.move(predecessor));

        manual.pass(3_600_000);
        manual.register(node("c")); // The view shows the time of its last entry.

        assertEquals(
                List.of(predecessor),
                engine.view().startsAfter(manual.live("web").get(0).id()));
    }

    @Test
    void reportsAsDemandOnlyWhatTheLimitHasRoomFor() {
        Task huge = holding(1).withCpuMhz(9_000);
        manual.submit(batch("first", 2, huge), batch("second", 2, huge));
        assertEquals(
                List.of(3L),
                engine.queue().demand().stream()
                        .map(QueueStatus.Demand::allocationCount)
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"SYSTEM", "SYSBATCH"})
    void refusesALimitInAJobThatRunsOnEveryNode(JobType type) {
        assertTrue(manual.refusal(engine.submit(batch("agent", 1, holding(1)).withType(type)))
                .contains("for jobs of type service and batch only"));
    }
}
