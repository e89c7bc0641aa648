package dev.steppe.bench.place;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.server.SteppedRegion;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.workload.Workload;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

/** Bursts of 64 jobs that stay, in a region whose clock moves with each plan. */
final class ParallelPlannersTest {
    private static final int BURST_COUNT = 64;
    private static final int ORDINARY_US = 200;
    private static final int HARD_US = 5_000;

    @Test
    void thirtyTwoPlannersUseAsFewNodesAsOne() {
        Fleet fleet = Fleet.named("mixed400");
        Workload mixed = Workload.mixed(fleet.seed());
        try (Region one = new Region(1, fleet);
                Region many = new Region(32, fleet)) {
            one.place(3, ORDINARY_US, mixed::job);
            many.place(3, ORDINARY_US, mixed::job);

            assertEquals(one.meter().placementCount(), many.meter().placementCount());
            assertTrue(many.usedCount() <= 1.03 * one.usedCount(), many.usedCount() + " to " + one.usedCount());
            assertEquals(0, many.conflictCount());
        }
    }

    @Test
    void aLastingBacklogBehindASlowLogCostsNoPacking() {
        Fleet fleet = Fleet.named("same300");
        int cpuMhz = fleet.nodes().get(0).capacity().cpuMhz() / 8;
        try (Region region = new Region(32, fleet)) {
            for (int i = 0; i < 1_600; i++) {
                region.stepped.submit(Job.batch("job-" + i, TaskGroup.of("g", 1, Task.of("t", "exec", cpuMhz, 10))));
            }
            for (int round = 0; round < 100_000 && region.meter().placementCount() < 1_600; round++) {
                region.stepWithSlowLog(round);
            }

            assertEquals(1_600, region.meter().placementCount());
            assertEquals(1, region.workingCount());
            assertEquals(1_600 / 8, region.usedCount());
        }
    }

    /** The first planner has filled more than half of the fleet before the backlog begins. */
    @Test
    void aBacklogOfHardJobsSpreadsOverPlannersAndLeavesNoGaps() {
        Fleet fleet = Fleet.named("same300");
        int cpuMhz = fleet.nodes().get(0).capacity().cpuMhz() / 3;
        IntFunction<Job> jobs = i -> Job.batch("job-" + i, TaskGroup.of("g", 1, Task.of("t", "exec", cpuMhz, 10)));
        try (Region region = new Region(4, fleet)) {
            region.place(8, ORDINARY_US, jobs);
            assertEquals(1, region.workingCount());

            region.place(2, HARD_US, jobs);
            assertEquals(4, region.workingCount());
            assertTrue(region.conflictCount() <= 3, region.conflictCount() + " conflicts");

            region.stepped.advance(2_000);
            region.place(2, ORDINARY_US, jobs);
            assertEquals(12 * BURST_COUNT, region.meter().placementCount());
            assertEquals(12 * BURST_COUNT / 3, region.usedCount());
        }
    }

    private static final class Region implements ServerWatch, AutoCloseable {
        private final SteppedRegion stepped;
        private int jobCount;
        private int planUs;
        private int spentUs;

        private Region(int plannerCount, Fleet fleet) {
            stepped = CommandWriter.open(
                            SteppedRegion.builder().planners(plannerCount).watch(this), fleet)
                    .region();
        }

        @Override
        public void reached(Station station, JobKey job) {
            if (station == Station.PLANNED) {
                spentUs += planUs;
                stepped.moveClock(spentUs / 1_000);
                spentUs %= 1_000;
            }
        }

        private void place(int burstCount, int eachUs, IntFunction<Job> jobs) {
            planUs = eachUs;
            for (int burst = 0; burst < burstCount; burst++) {
                IntStream.range(0, BURST_COUNT).forEach(i -> stepped.submit(jobs.apply(jobCount++)));
                stepped.settle();
            }
        }

        /** A millisecond, in which the leader agent and the planners work; the other agents do so in every tenth. */
        private void stepWithSlowLog(int round) {
            stepped.moveClock(1);
            for (Agent agent : stepped.agents()) {
                if (round % 10 == 0
                        || agent.roleName().equals("leader")
                        || agent.roleName().startsWith("planner")) {
                    assertDoesNotThrow(agent::doWork);
                }
            }
        }

        private ServerMeter meter() {
            return stepped.server().meter();
        }

        private long conflictCount() {
            return meter().planCount(ServerMeter.Outcome.PARTIAL) + meter().planCount(ServerMeter.Outcome.REFUSED);
        }

        private long workingCount() {
            return stepped.planners().stream()
                    .filter(planner -> planner.visitedNodeCount() > 0)
                    .count();
        }

        /** The nodes with more than system jobs. */
        private long usedCount() {
            return IntStream.range(0, stepped.view().nodeCount())
                    .filter(ordinal -> stepped.view().liveAllocationsOn(ordinal).stream()
                            .map(row -> stepped.view().job(row.slot().job()))
                            .anyMatch(job -> !job.spec().type().isOnEveryNode()))
                    .count();
        }

        @Override
        public void close() {
            stepped.close();
        }
    }
}
