package dev.steppe.server;

import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.refusal.RefusalCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The region and its node pools have a default and a highest time limit. */
final class PoolTimeLimitsTest {
    private static final long HOUR_MS = 3_600_000;

    private ManualEngine region = new ManualEngine();

    @BeforeEach
    void register() {
        region.register(node("n"));
    }

    @AfterEach
    void close() {
        region.close();
    }

    private static TimeLimitPolicy hours(int defaultHours, int maxHours) {
        return TimeLimitPolicy.ofMillis(defaultHours * HOUR_MS, maxHours * HOUR_MS);
    }

    private static Job job(String id, int hours, Task task) {
        return Job.batch(
                id,
                TaskGroup.of("g", 2, task)
                        .withReschedule(Reschedule.NEVER)
                        .withMaxRunDuration(Duration.ofHours(hours)));
    }

    private static Job job(String id, int hours) {
        return job(id, hours, task());
    }

    private long hoursOf(JobKey job) {
        TaskGroup group =
                region.engine.view().job(job).orElseThrow().spec().groups().getFirst();
        return group.policies().maxRunDurationMs() / HOUR_MS;
    }

    private long hoursOf(String job) {
        return hoursOf(JobKey.of(job));
    }

    private void set(TimeLimitPolicy policy) {
        region.must(region.engine.setTimeLimits(policy));
    }

    private void assertTooHigh(CompletableFuture<EngineAnswer> request) {
        assertEquals(
                RefusalCode.TIME_LIMIT_TOO_HIGH,
                assertInstanceOf(EngineAnswer.Refused.class, region.done(request))
                        .code());
    }

    @ParameterizedTest
    @CsvSource({"4, 48, 0, 4", "0, 48, 0, 48", "4, 0, 0, 4", "0, 0, 0, 0", "4, 48, 48, 48", "4, 0, 900, 900"})
    void aGroupWithoutALimitGetsTheDefaultOrTheHighest(int defaultHours, int maxHours, int stated, int expected) {
        set(hours(defaultHours, maxHours));
        region.submit(job("j", stated), job("j", stated), ManualEngine.service("web", 1, task()));

        assertEquals(expected, hoursOf("j"));
        assertEquals(0, region.engine.view().job(JobKey.of("j")).orElseThrow().version());
        assertEquals(0, hoursOf("web"));
    }

    @Test
    void theQueueAndTheServersSeeTheDefault() {
        set(hours(4, 0));
        Task half = Task.of("run", "exec", 4_000, 100);
        region.submit(job("j", 0, half), job("next", 0, half));
        region.start("j");
        assertTrue(region.engine
                .queue()
                .of(JobKey.of("next"))
                .orElseThrow()
                .expectedStart()
                .time()
                .isPresent());

        region.pass(4 * HOUR_MS + 61_000);
        for (Allocation row : region.engine.view().allocations(JobKey.of("j"))) {
            assertTrue(row.status().endedAs(Allocation.Outcome.TIMED_OUT), row::toString);
        }
        assertEquals(2, region.live("next").size());
    }

    @Test
    void refusesAJobAboveTheHighestLimitAndALaterRaise() {
        set(hours(4, 48));
        String expected = "group \"g\" of job \"j\" may run for 72h, but node pool \"default\" allows at most 48h:"
                + " submit the job with a max_run_duration within that";
        assertEquals(expected, region.refusal(region.engine.submit(job("j", 72))));
        assertEquals(expected, region.done(region.engine.explain(job("j", 72))).refusal());

        region.submit(job("j", 24), job("j", 48));
        assertTooHigh(region.engine.submit(job("j", 49)));
        assertEquals(48, hoursOf("j"));
    }

    @Test
    void aSubmissionDoesNotPassASettingThatWasSentBeforeIt() {
        CompletableFuture<EngineAnswer> setting = region.engine.setTimeLimits(hours(0, 48));
        assertTooHigh(region.engine.submit(job("j", 72)));
        region.must(setting);
    }

    @Test
    void aPoolReplacesBothTimesOfTheRegionUntilItIsDeleted() {
        set(hours(4, 48));
        region.must(region.engine.setTimeLimits("gpu", hours(1, 0)));
        region.submit(job("long", 900).withNodePool("gpu"), job("plain", 0).withNodePool("gpu"), job("other", 0));
        assertEquals(List.of(900L, 1L, 4L), List.of(hoursOf("long"), hoursOf("plain"), hoursOf("other")));
        assertEquals(hours(1, 0), region.engine.timeLimits("gpu"));

        region.must(region.engine.setTimeLimits("gpu", null));
        assertEquals(hours(4, 48), region.engine.timeLimits("gpu"));

        region.must(region.engine.setTimeLimits("idle", hours(1, 0)));
        region.must(region.engine.deleteNodePool("idle"));
        region.must(region.engine.setReservation("idle", null));
        assertEquals(hours(4, 48), region.engine.timeLimits("idle"));
        assertInstanceOf(EngineAnswer.Refused.class, region.done(region.engine.setTimeLimits("default", hours(1, 0))));
    }

    @ParameterizedTest
    @CsvSource({"0", "72"})
    void storedWorkGoesOnAndMayShrinkButNotGrow(int hours) {
        region.submit(job("j", hours));
        region.start("j");
        set(hours(1, 2));
        region.pass(9 * HOUR_MS);
        assertEquals(2, region.live("j").size());

        assertTooHigh(region.engine.scale(JobKey.of("j"), "g", 3));
        region.must(region.engine.scale(JobKey.of("j"), "g", 1));
        region.submit(job("j", 2));
        assertTooHigh(region.engine.revert(JobKey.of("j"), 0));
    }

    @Test
    void aChildGetsTheDefaultOfItsDay() {
        Lineage.Parameterized rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        Lineage.Periodic hourly = new Lineage.Periodic(true, List.of("0 * * * *"), false, "UTC");
        set(hours(1, 0));
        region.submit(
                job("parent", 0).withLineage(new Lineage(null, rule, "", false)),
                job("cron", 0).withLineage(new Lineage(hourly, null, "", false)),
                job("long", 72).withLineage(new Lineage(null, rule, "", false)));
        set(hours(4, 48));
        region.must(region.engine.dispatch(JobKey.of("parent"), new TreeMap<>(), new byte[0]));
        region.pass(HOUR_MS);

        assertEquals(
                List.of(4L, 4L),
                region.engine.view().jobs().stream()
                        .filter(job -> !job.spec().lineage().isParent())
                        .map(job -> hoursOf(job.key()))
                        .toList());
        assertTooHigh(region.engine.dispatch(JobKey.of("long"), new TreeMap<>(), new byte[0]));
    }

    @Test
    void needsLevelFiveAndOutlastsARestart(@TempDir Path directory) {
        EngineConfig.Builder config = EngineConfig.builder().directory(directory);
        try (ManualEngine old = new ManualEngine(config.maxLevel(4))) {
            assertTrue(old.refusal(old.engine.setTimeLimits(hours(4, 0))).contains("highest time limit"));
            assertTrue(old.refusal(old.engine.setTimeLimits("gpu", hours(4, 0))).contains("highest time limit"));
            old.submit(job("before", 0));
        }
        region.close();
        region = new ManualEngine(config.maxLevel(5));
        set(hours(4, 0));
        region.submit(job("after", 0));
        region.restart();

        assertEquals(List.of(0L, 4L), List.of(hoursOf("before"), hoursOf("after")));
    }

    @Test
    void refusesTimesThatMakeNoSense() {
        assertThrows(IllegalArgumentException.class, () -> hours(5, 4));
        assertThrows(IllegalArgumentException.class, () -> hours(-1, 0));
        assertThrows(IllegalArgumentException.class, () -> hours(0, 8_761));
        assertThrows(
                IllegalArgumentException.class, () -> TimeLimitPolicy.builder().maxLimit(Duration.ofNanos(1)));
    }
}
