package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.claim.Claims;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.Precedence;
import dev.steppe.claim.Promise;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.JobState.Reason;
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.planner.Past;
import dev.steppe.planner.TimeExtensions;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A job cannot delay a reservation by running longer than its time limit has promised. */
final class TimeExtensionsTest {
    private static final JobKey SHORT = JobKey.of("short");

    private ManualEngine manual = new ManualEngine();

    @AfterEach
    void close() {
        manual.close();
    }

    /** 0 minutes = no limit. */
    private static Job timed(String id, int count, Task task, int minutes) {
        Job job = batch(id, count, task).withPriority(10);
        TaskGroup group = job.groups().get(0);
        return minutes == 0 ? job : job.withGroups(List.of(group.withMaxRunDuration(Duration.ofMinutes(minutes))));
    }

    /** Job "big" reserves all four units for the end of "long" in an hour, and "short" backfills two of them. */
    private Allocation backfill(Scarce kind) {
        kind.provide(manual, "a");
        manual.must(manual.engine.setReservation(ReservationConfig.BY_PRIORITY));
        manual.submit(
                timed("long", 1, kind.needing(2), 60),
                batch("big", 1, kind.needing(4)).withPriority(90),
                timed("short", 1, kind.needing(2), 30));
        return manual.live("short").get(0);
    }

    private List<Long> versions(String job) {
        return manual.live(job).stream().map(row -> row.origin().jobVersion()).toList();
    }

    private List<Evaluation> evaluations() {
        return manual.engine.view().evaluations(SHORT);
    }

    @ParameterizedTest
    @EnumSource
    void aHigherLimitWaitsUntilTheReservationIsGone(Scarce kind) {
        Allocation running = backfill(kind);
        manual.start("short");
        Job raised = timed("short", 1, kind.needing(2), 120);
        assertEquals(
                List.of(Claim.TIME_LIMIT),
                manual.done(manual.engine.explain(raised))
                        .groups()
                        .get(0)
                        .failure()
                        .restrictions());
        assertNull(manual.done(manual.engine.explain(raised)).queuePlace());

        manual.submit(raised);

        assertEquals(List.of(0L), versions("short"));
        assertEquals(List.of(Reason.TIME_LIMIT), manual.reasons("short"));
        assertTrue(manual.engine.queue().of(SHORT).isEmpty());
        List<Evaluation> waiting = evaluations();
        manual.pass(10_000);
        manual.pass(10_000);
        assertEquals(waiting, evaluations());

        manual.must(manual.engine.stop(JobKey.of("big")));

        assertEquals(List.of(1L), versions("short"));
        assertEquals(running.id(), manual.live("short").get(0).id());
        assertEquals(List.of(), manual.reasons("short"));
        assertEquals(waiting.size(), evaluations().size(), "the sweep has repaired nothing");
    }

    @ParameterizedTest
    @CsvSource({"CPU, 50, 1", "CPU, 0, 0", "LIMIT, 50, 1", "LIMIT, 0, 0", "QUOTA, 61, 0"})
    void aLimitMayRiseUpToTheStartOfTheReservationAlsoBeforeTheWorkRuns(Scarce kind, int minutes, long version) {
        backfill(kind);
        manual.submit(timed("short", 1, kind.needing(2), minutes));
        assertEquals(List.of(version), versions("short"));
    }

    @ParameterizedTest
    @EnumSource(names = {"CPU", "QUOTA", "LIMIT"})
    void aReplacementDoesNotGetAroundIt(Scarce kind) {
        Allocation running = backfill(kind);
        Task changed = kind.needing(2).withEnv(new TreeMap<>(Map.of("TRY", "2")));

        manual.submit(timed("short", 1, changed, 120));
        assertEquals(List.of(running), manual.live("short"));

        manual.must(manual.engine.stop(JobKey.of("big")));
        assertEquals(List.of(1L), versions("short"));
    }

    @Test
    void aSmallerShareHoldsAgainstANamespaceWithoutWaitingJobs() {
        Scarce.CPU.provide(manual, "a");
        manual.must(manual.engine.setReservation(ReservationConfig.BY_PRIORITY));
        manual.must(manual.engine.setWeight("shop", 1));
        manual.submit(timed("short", 1, Scarce.CPU.needing(2), 30));
        manual.submit(timed("big", 1, Scarce.CPU.needing(4), 30).withKey(new JobKey("shop", "big")));

        manual.submit(timed("short", 1, Scarce.CPU.needing(2), 120));
        manual.pass(10_000);

        assertEquals(List.of(0L), versions("short"));
        assertEquals(List.of(Reason.TIME_LIMIT), manual.reasons("short"));
    }

    @Test
    void aHigherPriorityPassesTheReservation() {
        backfill(Scarce.CPU);
        manual.submit(timed("short", 1, Scarce.CPU.needing(2), 120).withPriority(95));
        assertEquals(List.of(1L), versions("short"));
    }

    /** Small jobs go first for ten minutes. */
    @ParameterizedTest
    @CsvSource({"1, 0", "11, 1"})
    void aHigherLimitPassesTheReservationOfASmallerJobOnceItHasWaitedLongEnough(int waitedMinutes, long version) {
        manual.pass(Past.AGE_MS);
        manual.must(manual.engine.setQueuePolicy(QueuePolicy.ofMillis(10 * 60_000, 0)));
        backfill(Scarce.CPU);
        manual.must(manual.engine.setReservation(new ReservationConfig(0, true)));
        manual.submit(timed("short", 1, Scarce.CPU.needing(2), 120));
        manual.pass(waitedMinutes * 60_000L);
        manual.submit(timed("small", 1, Scarce.CPU.needing(4), 1));

        manual.must(manual.engine.stop(JobKey.of("big")));

        assertEquals(List.of(version), versions("short"));
    }

    @Test
    void workThatEndsWithItsOldLimitEndsItsJob() {
        backfill(Scarce.CPU);
        manual.submit(timed("short", 1, Scarce.CPU.needing(2), 120));

        manual.complete("short");

        assertTrue(evaluations().stream().allMatch(row -> row.status().isTerminal()));
        assertTrue(manual.engine.finished(SHORT).isDone());
    }

    @Test
    void workThatTimesOutIsRetriedAfterTheReservingJob() {
        Allocation running = backfill(Scarce.CPU);
        manual.submit(timed("short", 1, Scarce.CPU.needing(2), 120));

        manual.report(List.of(running), AllocationReport::timedOut);
        assertEquals(List.of(), versions("short"));
        manual.complete("long");
        assertEquals(List.of(0L), versions("big"));
        manual.complete("big");

        assertEquals(List.of(1L), versions("short"));
    }

    /** Three units are reserved, for the end of "long". Two jobs of one unit have backfilled, or one of two members. */
    private void leaveOneToSpare(Job... backfill) {
        Scarce.CPU.provide(manual, "a");
        manual.must(manual.engine.setReservation(ReservationConfig.BY_PRIORITY));
        manual.submit(
                timed("long", 1, Scarce.CPU.needing(2), 60),
                batch("big", 1, Scarce.CPU.needing(3)).withPriority(90));
        manual.submit(backfill);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void asManyAllocationsRunLongerAsTheReservationCanSpare(boolean isGang, long raisedCount) {
        Task unit = Scarce.CPU.needing(1);
        leaveOneToSpare(timed("short", 2, unit, 30).withAllAtOnce(isGang));

        manual.submit(timed("short", 2, unit, 120).withAllAtOnce(isGang));

        assertEquals(List.of(raisedCount, 0L), versions("short"));
    }

    @Test
    void twoJobsThatAreEditedAtOnceDoNotBothGetWhatIsToSpare() {
        Task unit = Scarce.CPU.needing(1);
        leaveOneToSpare(timed("first", 1, unit, 30), timed("second", 1, unit, 30));

        manual.done(CompletableFuture.allOf(
                manual.engine.submit(timed("first", 1, unit, 120)),
                manual.engine.submit(timed("second", 1, unit, 120))));

        assertEquals(
                List.of(1L, 0L),
                Stream.of("first", "second").map(job -> versions(job).get(0)).toList());
    }

    @Test
    void aVersionThatDropsTheGroupEndsTheWait() {
        Allocation running = backfill(Scarce.CPU);
        manual.submit(timed("short", 1, Scarce.CPU.needing(2), 120));
        TaskGroup other = TaskGroup.of("other", 1, Scarce.CPU.needing(2)).withMaxRunDuration(Duration.ofMinutes(5));

        manual.submit(Job.batch("short", other).withPriority(10));

        assertFalse(manual.live("short").contains(running));
        assertFalse(manual.reasons("short").contains(Reason.TIME_LIMIT));
    }

    /** "short" has one unit of four. "second" needs one, and counts on that end once the other three are granted. */
    @ParameterizedTest
    @CsvSource({"2, false, false", "2, true, false", "3, false, true", "3, true, true"})
    void aHigherLimitDoesNotCountOnRoomThatIsGrantedToAnotherJob(int granted, boolean keepsTurn, boolean isHeld) {
        Scarce.LIMIT.provide(manual, "a");
        manual.submit(timed("short", 1, Scarce.LIMIT.needing(1), 30));
        StateView view = ((EngineViewOf) manual.engine.view()).state();
        JobVersion job = view.job(SHORT);
        Job spec = timed("short", 1, Scarce.LIMIT.needing(1), 120);
        JobVersion raised = new JobVersion(spec, 1, 0, job.specHash(), false, false, 0, job.indexes(), "");
        List<QuotaClaim> claims = new ArrayList<>();
        claims.add(claimOf("first", granted, Promise.UNKNOWN));
        if (keepsTurn) {
            claims.add(claimOf("first", 0, view.logTimeMs()).needing(RegionLimits.usageOf("nuke", granted)));
        }
        claims.add(claimOf("second", 1, view.logTimeMs() + 30 * 60_000).needing(RegionLimits.usageOf("nuke", 1)));
        Claims all = new Claims(view.index(), view.logTimeMs(), new NodeClaim[0], false, claims);

        List<AllocationId> held = new TimeExtensions(all, raised, QueuePosition.LAST, view)
                .heldBack(List.of(manual.live("short").get(0).id()));

        assertEquals(isHeld, !held.isEmpty());
    }

    private static QuotaClaim claimOf(String job, int units, long startMs) {
        Precedence precedence = new Precedence(JobKey.of(job), new QueuePosition(90, 0, 1), true, null);
        return new QuotaClaim(QuotaClaim.LIMITS, precedence, RegionLimits.usageOf("nuke", units), startMs);
    }

    private void keepLogIn(Path directory) {
        manual.close();
        manual = new ManualEngine(EngineConfig.builder().directory(directory));
    }

    @ParameterizedTest
    @CsvSource({"CPU, false", "CPU, true", "QUOTA, true", "LIMIT, false"})
    void aNewLeaderWithholdsTheLimitAndGrantsItLater(Scarce kind, boolean isFromSnapshot, @TempDir Path directory) {
        keepLogIn(directory);
        Allocation running = backfill(kind);
        manual.pass(20 * 60_000);
        manual.submit(timed("short", 1, kind.needing(2), 70));

        if (isFromSnapshot) {
            manual.restartFromSnapshot();
        } else {
            manual.restart();
        }
        manual.pass(10_000);

        assertEquals(List.of(running), manual.live("short"));
        assertEquals(List.of(Reason.TIME_LIMIT), manual.reasons("short"));
        assertTrue(manual.engine.queue().of(SHORT).isEmpty());
        int evaluationCount = evaluations().size();
        manual.must(manual.engine.stop(JobKey.of("big")));
        assertEquals(List.of(1L), versions("short"));
        assertEquals(List.of(), manual.reasons("short"));
        assertEquals(evaluationCount, evaluations().size(), "the sweep has repaired nothing");
    }

    /** "long" ends at minute 60. "short" starts at minute 10, and then the region has no leader for 15 minutes. */
    @ParameterizedTest
    @CsvSource({"49, 1", "51, 0"})
    void timeWithoutALeaderCountsTowardsEachLimit(int minutes, long version, @TempDir Path directory) {
        keepLogIn(directory);
        Task half = Scarce.CPU.needing(2);
        Scarce.CPU.provide(manual, "a");
        manual.submit(
                timed("long", 1, half, 60),
                batch("big", 1, Scarce.CPU.needing(4)).withPriority(90));
        manual.pass(10 * 60_000);
        manual.submit(timed("short", 1, half, 30));
        manual.restartAfter(Duration.ofMinutes(15));

        manual.submit(timed("short", 1, half, minutes));

        assertEquals(List.of(version), versions("short"));
    }
}
