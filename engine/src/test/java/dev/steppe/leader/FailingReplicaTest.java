package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.planner.JobInspection;
import dev.steppe.region.AwaitedDecision;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica that was found healthy does not serve while a check fails or a task awaits its restart. */
final class FailingReplicaTest {
    private static final JobKey WEB = JobKey.of("web");

    private ManualLog log;
    private ManualServer server;

    private void run(int level, int count) {
        log = ManualLog.withNode(level);
        server = new ManualServer(log).lead();
        submit(count, 100);
        IntStream.range(0, count).forEach(ordinal -> report(ordinal, false));
    }

    private void submit(int count, int cpuMhz) {
        TaskGroup group =
                TaskGroup.of("g", count, Task.of("t", "exec", cpuMhz, 64)).withUpdate(Update.DEFAULT);
        log.submit(Job.of("web", group));
        server.pass(2_000);
    }

    private List<Allocation> live() {
        return log.view().allocationsOfJob(WEB).stream()
                .filter(row -> !row.isTerminal())
                .sorted(Comparator.comparingInt(row -> row.slot().ordinal()))
                .toList();
    }

    private List<Integer> sizes() {
        return live().stream().map(row -> row.resources().cpuMhz()).toList();
    }

    private void report(int ordinal, boolean isFailing) {
        ReportItem item =
                new ReportItem(live().get(ordinal).id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY);
        server.post(new GatewayMessage.Propose(1, Command.Report.of("n1", List.of(item.withFailing(isFailing)))));
        server.pass(100);
        server.pass(2_000);
        assertInstanceOf(GatewayMessage.Accepted.class, server.response());
    }

    @Test
    void aCanaryIsPromotedOnlyOnceItHasRecovered() {
        run(5, 1);
        TaskGroup group =
                TaskGroup.of("g", 1, Task.of("t", "exec", 200, 64)).withUpdate(Update.DEFAULT.withCanary(1, false));
        log.submit(Job.of("web", group));
        server.pass(2_000);
        Command promote = new Command.PromoteDeployment(
                log.view().deploymentsOfJob(WEB).getLast().id(), List.of());

        report(1, true);
        server.post(new GatewayMessage.Propose(2, promote));
        server.pass(2_000);
        assertInstanceOf(GatewayMessage.Refused.class, server.response());

        report(1, false);
        server.post(new GatewayMessage.Propose(3, promote));
        server.pass(2_000);
        assertEquals(List.of(200), sizes());
    }

    @Test
    void anAutomaticPromotionNeedsAttentionWhileACanaryFailsItsCheck() {
        run(5, 1);
        log.submit(Job.of(
                "web",
                TaskGroup.of("g", 1, Task.of("t", "exec", 200, 64)).withUpdate(Update.DEFAULT.withCanary(1, true))));
        server.pass(2_000);

        report(1, true);
        assertEquals(
                "Version 1 waits for a canary of group g, which is no longer healthy: mend the cause, or fail the deployment.",
                AwaitedDecision.of(log.view(), WEB));
        assertEquals(
                List.of(JobState.Wait.of(JobState.Reason.HEALTH).withGroup("g", 1)),
                JobInspection.stateOf(WEB, log.view(), PluginChecks.installed()).waits());

        report(1, false);
        server.pass(5_000);
        server.pass(2_000);
        assertEquals(List.of(200), sizes());
        assertEquals("", AwaitedDecision.of(log.view(), WEB));
    }

    @Test
    void aFailedDeploymentThatNothingRollsBackNeedsAttentionUntilItIsCorrected() {
        run(5, 1);
        submit(1, 200);
        long deploymentId = log.view().deploymentsOfJob(WEB).getLast().id();

        log.write(new Command.FailDeployment(deploymentId, StatusReason.OPERATOR, ""));
        assertEquals(
                "Version 1 waits for an operator, as nothing rolls it back: revert, or submit a correction.",
                AwaitedDecision.of(log.view(), WEB));

        submit(1, 300);
        assertEquals("", AwaitedDecision.of(log.view(), WEB));
    }

    @Test
    void aCanaryIsPromotedIfItsGroupDoesNotJudgeByChecks() {
        run(5, 1);
        Update byTasks = Update.DEFAULT.withCanary(1, false).toBuilder()
                .health(HealthSource.TASK_STATES)
                .build();
        log.submit(Job.of(
                "web", TaskGroup.of("g", 1, Task.of("t", "exec", 200, 64)).withUpdate(byTasks)));
        server.pass(2_000);
        long deploymentId = log.view().deploymentsOfJob(WEB).getLast().id();

        report(1, true);
        server.post(new GatewayMessage.Propose(2, new Command.PromoteDeployment(deploymentId, List.of())));
        server.pass(2_000);

        assertEquals(List.of(200), sizes());
    }

    @Test
    void anUpdateReplacesItFirst() {
        run(5, 2);
        report(1, true);

        submit(2, 200);

        assertEquals(List.of(100, 200), sizes());
    }

    @Test
    void anUpdateStopsNoServingReplicaUntilItHasRecovered() {
        run(5, 3);
        submit(3, 200);
        report(0, false);
        report(0, true);
        report(1, false);
        assertEquals(List.of(200, 200, 100), sizes());

        report(0, false);

        assertEquals(List.of(200, 200, 200), sizes());
    }

    @Test
    void aRegionBelowLevelFiveTakesTheStatusWithoutIt() {
        run(4, 2);
        report(1, true);

        submit(2, 200);

        assertEquals(List.of(200, 100), sizes());
    }
}
