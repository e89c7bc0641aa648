package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.retention.Retention;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.transport.memory.PacketModel.Nature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Servers that run batch jobs for a year, without a restart and with the default retention, do not grow. */
class BatchYearTest {
    private static final long MINUTE_MS = 60_000;
    private static final long JOB_GAP_MS = 60 * MINUTE_MS;
    private static final int MONTH_JOBS = 31 * 24;
    /** Slow heartbeats, or they would be nearly all events of the year. */
    private static final Setup SETUP = new Setup(
            1,
            Nature.healthy(200_000),
            new Swarm.Pace(15 * MINUTE_MS, 20_000, 500_000, 0),
            64 << 10,
            new Setup.Scheduling(2, 4_096, 120 * MINUTE_MS, Retention.DEFAULT),
            0,
            false,
            false);

    /** Less than one reference for each job on one server. */
    private static final long GROWTH_MAX_BYTES = 4L * 9 * MONTH_JOBS;

    /** These caches fill over months and start anew, so their size is bounded but not constant. */
    private static final Set<String> CACHES =
            Set.of("JobTemplateCache", "JobTemplates", "RecentValues", "CachingDecoder");

    /** For the caches of all servers together. */
    private static final long CACHES_MAX_BYTES = 8 << 20;

    @Test
    @Tag("extended")
    void heapStaysFlat() {
        EngineRun run = CalmRuns.of(SETUP, 3);
        List<Long> monthlyBytes = new ArrayList<>();
        List<Long> cachedBytes = new ArrayList<>();
        SeedOutcome outcome = run.play(() -> {
            run.world().course().calm(true);
            run.world().allowEvents(200_000_000);
            for (int month = 0; month < 12; month++) {
                runMonth(run, month);
                long bytes = ReachableBytes.of(run.world().servers(), CACHES);
                monthlyBytes.add(bytes);
                cachedBytes.add(ReachableBytes.of(run.world().servers(), Set.of()) - bytes);
            }
        });
        assertNull(outcome.failure());
        assertTrue(outcome.coverage().getOrDefault("allocation-placed", 0L) >= 12 * MONTH_JOBS);
        assertTrue(outcome.coverage().getOrDefault("evaluation-blocked", 0L) > 0, "the fleet was never full");
        long earlyBytes = Collections.max(monthlyBytes.subList(0, 3));
        long lateBytes = Collections.min(monthlyBytes.subList(9, 12));
        System.out.println("bytes of the servers after each month: " + monthlyBytes + ", cached: " + cachedBytes);
        assertTrue(lateBytes - earlyBytes < GROWTH_MAX_BYTES, monthlyBytes.toString());
        assertTrue(Collections.max(cachedBytes) < CACHES_MAX_BYTES, cachedBytes.toString());
    }

    private static void runMonth(EngineRun run, int month) {
        SeededRandom random = new SeededRandom(month);
        RandomJobs jobs = new RandomJobs(random);
        for (int i = 0; i < MONTH_JOBS; i++) {
            JobKey key = RandomJobs.key(JobType.BATCH, (long) month * MONTH_JOBS + i);
            run.jobs()
                    .submit(jobs.plain(key, JobType.BATCH, 1 + random.below(4), 1_500, random.skewed(3 * JOB_GAP_MS)));
            run.world().run(JOB_GAP_MS);
        }
        run.world().run(12 * JOB_GAP_MS);
    }
}
