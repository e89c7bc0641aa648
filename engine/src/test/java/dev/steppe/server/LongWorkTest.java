package dev.steppe.server;

import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Progress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Batch work that fails more slowly than the interval of its policy does not start again for ever. */
final class LongWorkTest {
    private static final long HOUR_MS = 3_600_000;
    /** A job that has run this often is taken to run for ever. */
    private static final int FOR_EVER = 6;

    private static Reschedule perHour(int attempts) {
        return new Reschedule(attempts, HOUR_MS, 5_000, Reschedule.Growth.CONSTANT, 0, false);
    }

    private static Job batch(Reschedule policy) {
        return Job.batch("j", TaskGroup.of("g", 1, task()).withReschedule(policy));
    }

    /** How often the job runs if the first of its allocations always ends so after this time. */
    private static int runCount(ManualEngine region, Job job, long runMs, Allocation.Outcome outcome) {
        region.register(node("n"));
        region.submit(job);
        int count = 0;
        for (; count < FOR_EVER && !region.live("j").isEmpty(); count++) {
            region.start("j");
            region.pass(runMs);
            region.report(region.live("j").subList(0, 1), id -> AllocationReport.ended(id, outcome));
            region.pass(10_000);
        }
        return count;
    }

    @ParameterizedTest
    @CsvSource({"23, 2", "24, 2", "30, 2", "300, 2"})
    void aJobWithTheDefaultPolicyRunsTwiceHoweverLateItFails(long hours, int expectedCount) {
        try (ManualEngine region = new ManualEngine()) {
            Job job = batch(Reschedule.OF_BATCH);

            assertEquals(expectedCount, runCount(region, job, hours * HOUR_MS, Allocation.Outcome.FAILED));
            assertEquals(Progress.Outcome.FAILED, region.progress("j").outcome());
            assertEquals(1, region.progress("j").failed().size());
        }
    }

    @ParameterizedTest
    @CsvSource({"FAILED, 24, 4", "TIMED_OUT, 2, 4", "FAILED, 23, " + FOR_EVER})
    void onlyADayOrATimeLimitEndsTheInterval(Allocation.Outcome outcome, long hours, int expectedCount) {
        try (ManualEngine region = new ManualEngine()) {
            assertEquals(expectedCount, runCount(region, batch(perHour(3)), hours * HOUR_MS, outcome));
        }
    }

    @Test
    void aJobThatTheServersStopAtItsLimitUsesUpItsAttempts() {
        try (ManualEngine region = new ManualEngine()) {
            region.register(node("n"));
            TaskGroup group = TaskGroup.of("g", 1, task()).withReschedule(perHour(2));
            region.submit(Job.batch("j", group.withMaxRunDuration(Duration.ofHours(2))));
            int count = 0;
            for (; count < FOR_EVER && !region.live("j").isEmpty(); count++) {
                var running = region.live("j");
                region.start("j");
                region.pass(2 * HOUR_MS + 61_000);
                region.report(running, AllocationReport::complete);
                region.pass(10_000);
            }

            assertEquals(3, count);
            assertEquals(Progress.Outcome.FAILED, region.progress("j").outcome());
        }
    }

    /** Each run loses its node once. Work that fails quickly begins with all its attempts after a loss. */
    @ParameterizedTest
    @CsvSource({"FAILED, 30, 2", "TIMED_OUT, 1, 2", "FAILED, 1, " + FOR_EVER})
    void aLossGivesLongWorkNoAttemptBack(Allocation.Outcome outcome, long hours, int expectedCount) {
        try (ManualEngine region = new ManualEngine()) {
            region.register(node("n0"));
            region.submit(batch(Reschedule.OF_BATCH));
            int count = 0;
            for (; count < FOR_EVER && !region.live("j").isEmpty(); count++) {
                region.start("j");
                region.register(node("n" + (count + 1)));
                region.must(region.engine.down("n" + count));
                region.start("j");
                region.pass(hours * HOUR_MS);
                region.report(region.live("j"), id -> AllocationReport.ended(id, outcome));
                region.pass(10_000);
            }

            assertEquals(expectedCount, count);
        }
    }

    @Test
    void theLastFailureReleasesTheJobsThatAwaitTheEnd() {
        try (ManualEngine region = new ManualEngine()) {
            region.register(node("n"));
            region.submit(
                    batch(Reschedule.OF_BATCH),
                    ManualEngine.batch("report", 1, task()).afterEndOf("j"));
            for (int run = 1; run <= 2; run++) {
                assertEquals(0, region.live("report").size());
                region.start("j");
                region.pass(30 * HOUR_MS);
                region.fail("j");
                region.pass(10_000);
            }

            assertEquals(1, region.live("report").size());
        }
    }

    @Test
    void aGangThatRestartsAsAWholeUsesUpItsAttempts() {
        try (ManualEngine region = new ManualEngine()) {
            Job gang = Job.batch("j", TaskGroup.of("g", 3, task()))
                    .withAllAtOnce(true)
                    .withMemberLoss(MemberLoss.RESTART);

            assertEquals(2, runCount(region, gang, 30 * HOUR_MS, Allocation.Outcome.FAILED));
        }
    }

    @Test
    void anUnlimitedPolicyGoesOn() {
        try (ManualEngine region = new ManualEngine()) {
            Job job = batch(new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true));

            assertEquals(FOR_EVER, runCount(region, job, 30 * HOUR_MS, Allocation.Outcome.FAILED));
        }
    }

    @Test
    void aServiceThatFailsRarelyGoesOn() {
        try (ManualEngine region = new ManualEngine()) {
            TaskGroup group =
                    TaskGroup.of("g", 1, task()).withUpdate(Update.NONE).withReschedule(perHour(1));
            Job service = Job.of("j", group).withType(JobType.SERVICE);

            assertEquals(FOR_EVER, runCount(region, service, 30 * HOUR_MS, Allocation.Outcome.FAILED));
        }
    }

    /** What apply stores in a replacement, also when a server of a higher level replays the entry. */
    @ParameterizedTest
    @CsvSource({"4, 1", "5, 3"})
    void aReplacementRemembersAllAttemptsFromLevelFiveOn(int level, int attemptCount, @TempDir Path directory) {
        EngineConfig.Builder config = EngineConfig.builder().directory(directory);
        try (ManualEngine region = new ManualEngine(config.maxLevel(level))) {
            region.register(node("n"));
            region.submit(batch(perHour(3)));
            for (int run = 1; run <= 3; run++) {
                region.start("j");
                region.pass(30 * HOUR_MS);
                region.fail("j");
                region.pass(10_000);
            }
            assertEquals(attemptCount, attemptCountOf(region));
        }
        try (ManualEngine upgraded = new ManualEngine(config.maxLevel(5))) {
            assertEquals(attemptCount, attemptCountOf(upgraded));
        }
    }

    private static int attemptCountOf(ManualEngine region) {
        return region.live("j").getFirst().history().tracker().attempts().size();
    }

    @Test
    void aRegionOfLevelFourKeepsItsInterval(@TempDir Path directory) {
        try (ManualEngine region =
                new ManualEngine(EngineConfig.builder().directory(directory).maxLevel(4))) {
            Job job = batch(Reschedule.OF_BATCH);

            assertEquals(FOR_EVER, runCount(region, job, 30 * HOUR_MS, Allocation.Outcome.FAILED));
        }
    }
}
