package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An update counts every replica that does not serve, and replaces those first. */
final class UpdateBudgetTest extends MoveScene {
    private static final JobKey WEB = JobKey.of("web");

    private static Job web(int count, int cpuMhz) {
        return web(count, cpuMhz, Update.DEFAULT);
    }

    private static Job web(int count, int cpuMhz, Update update) {
        return Job.of(
                "web",
                TaskGroup.of("g", count, sized(cpuMhz)).withUpdate(update).withReschedule(Reschedule.NEVER));
    }

    private void report(int ordinal, ClientStatus status, Health health) {
        manual.report(List.of(live("web", ordinal)), id -> new AllocationReport(id, status, health));
    }

    /** The sizes of the live allocations, by name. */
    private List<Integer> sizes() {
        return manual.live("web").stream()
                .sorted((left, right) -> left.slot().ordinal() - right.slot().ordinal())
                .map(row -> row.resources().cpuMhz())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, UNHEALTHY", "FAILED, UNKNOWN"})
    void replacesTheReplicaThatIsDownFirst(ClientStatus status, Health health) {
        adopt(web(3, 100), "a", "b", "c");
        report(2, status, health);

        manual.submit(web(3, 200));

        assertEquals(List.of(100, 100, 200), sizes());
    }

    @Test
    void replacesTheStartingReplicaOfAnEarlierUpdateFirst() {
        adopt(web(2, 100), "a", "b");
        manual.submit(web(2, 200));
        report(0, ClientStatus.RUNNING, Health.HEALTHY);
        report(1, ClientStatus.RUNNING, Health.UNKNOWN);

        manual.submit(web(2, 300));

        assertEquals(List.of(200, 300), sizes());
    }

    @Test
    void replacesTheStartingAllocationOfASystemJobFirst() {
        manual.submit(web(1, 100).withType(JobType.SYSTEM));
        manual.start("web");
        manual.submit(web(1, 200).withType(JobType.SYSTEM));
        manual.start("web");

        manual.submit(web(1, 300).withType(JobType.SYSTEM));

        assertEquals(
                3,
                manual.live("web").stream()
                        .filter(row -> row.status().health() == Health.HEALTHY)
                        .count());
    }

    @Test
    void replacesAFailedReplicaThatTheUpdateWouldLeaveInPlace() {
        adopt(web(2, 100), "a", "b");
        report(1, ClientStatus.FAILED, Health.UNKNOWN);

        manual.submit(only("b", web(2, 100)));
        assertEquals(List.of("a", "b"), manual.nodesOf("web"));
        manual.start("web");

        assertEquals(List.of("b", "b"), manual.nodesOf("web"));
    }

    @Test
    void replacesReplicasThatAreDownAtThePaceOfTheUpdate() {
        adopt(web(3, 100), "a", "b", "c");
        report(1, ClientStatus.RUNNING, Health.UNHEALTHY);
        report(2, ClientStatus.RUNNING, Health.UNHEALTHY);

        manual.submit(web(3, 200));
        assertEquals(List.of(100, 200, 100), sizes());
        report(1, ClientStatus.RUNNING, Health.HEALTHY);

        assertEquals(List.of(100, 200, 200), sizes());
    }

    @Test
    void countsAReplicaThatFailsDuringTheUpdate() {
        adopt(web(3, 100), "a", "b", "c");
        manual.submit(web(3, 200));
        report(2, ClientStatus.RUNNING, Health.UNHEALTHY);

        report(0, ClientStatus.RUNNING, Health.HEALTHY);

        assertEquals(List.of(200, 100, 200), sizes());
    }

    @Test
    void knowsThatAReplicaServesWhileItsHealthIsJudgedAnew() {
        adopt(web(3, 100), "a", "b", "c");
        report(2, ClientStatus.RUNNING, Health.UNHEALTHY);
        Update stricter = Update.DEFAULT.toBuilder().minHealthyTimeMs(20_000).build();
        manual.submit(web(3, 100, stricter));
        assertTrue(manual.live("web").stream().allMatch(row -> row.status().health() == Health.UNKNOWN));

        manual.submit(web(3, 200, stricter));

        assertEquals(List.of(100, 100, 200), sizes());
    }

    @Test
    void aLowerCountStopsAReplicaThatIsDownBeforeOneThatServes() {
        adopt(web(3, 100), "a", "b", "c");
        report(0, ClientStatus.RUNNING, Health.UNHEALTHY);

        manual.must(engine().scale(WEB, "g", 2));

        assertEquals(List.of("b", "c"), manual.nodesOf("web"));
    }

    @Test
    void keepsServingReplicasOfALowerCountWhileOthersAreDown() {
        adopt(web(4, 100), "a", "b", "c", "d");
        report(0, ClientStatus.RUNNING, Health.UNHEALTHY);
        report(1, ClientStatus.RUNNING, Health.UNHEALTHY);
        AllocationId serving = live("web", 2).id();

        manual.must(engine().scale(WEB, "g", 2));

        assertEquals(2, manual.live("web").size());
        assertEquals(serving, live("web", 2).id());
    }

    @Test
    void reschedulesByForceAfterAFailedDeployment() {
        manual.submit(web(1, 100));
        Allocation failed = live("web", 0);
        report(0, ClientStatus.FAILED, Health.UNKNOWN);
        idle(Duration.ofSeconds(10));
        manual.must(engine().evaluate(WEB, false));
        assertEquals(List.of(), sizes());

        manual.must(engine().evaluate(WEB, true));

        assertNotEquals(failed.id(), live("web", 0).id());
    }
}
