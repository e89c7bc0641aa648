package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.JobState.Reason;
import dev.steppe.model.placement.JobState.Wait;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.server.ServerFixture;
import dev.steppe.server.SteppedRegion;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a job of a whole server waits for. The region has one node with 4,000 MHz. */
final class JobStateTest {
    private static final JobKey KEY = JobKey.of("job");
    private static final Reschedule ONCE_AFTER_A_MINUTE =
            new Reschedule(1, 86_400_000, 60_000, Reschedule.Growth.CONSTANT, 0, false);

    private SteppedRegion region;

    @BeforeEach
    void open() throws OperatingFault {
        region = SteppedRegion.builder().open();
        write(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
    }

    @AfterEach
    void close() {
        region.close();
    }

    @Test
    void isPlannedAndThenConverged() {
        assertNull(state());
        region.write(new Command.Submit(Job.batch("job", group(2)), Command.ANY_INDEX, 0));
        assertEquals(JobState.PLANNING, state());
        region.settle();
        assertEquals(JobState.CONVERGED, state());
        report(ClientStatus.COMPLETE, live());
        assertEquals(JobState.CONVERGED, state());
    }

    @Test
    void waitsForCapacityAndThenForItsQuota() {
        submit(Job.of("job", group(7)));
        assertWaits(wait(Reason.CAPACITY, 3));
        Quota quota = Quota.of(QuotaLimit.of(4_000, QuotaLimit.UNLIMITED));
        write(new Command.WriteKeyValues(List.of(Quota.TABLE.put("q", quota, Command.ANY_INDEX))));
        write(new Command.WriteKeyValues(List.of(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX))));
        submit(Job.of("job", group(6)));
        assertWaits(wait(Reason.QUOTA, 2));
    }

    @Test
    void aSystemJobWaitsForItsFullNode() {
        submit(Job.of("filler", group(4)));
        submit(Job.of("job", group(1)).withType(JobType.SYSTEM));
        assertWaits(wait(Reason.CAPACITY, 1));
    }

    @Test
    void aSystemJobWaitsForAnOperatorWhereItHasEndedOrWasStopped() {
        submit(Job.of("job", group(2)).withType(JobType.SYSTEM));
        report(ClientStatus.COMPLETE, live().subList(0, 1));
        assertWaits(wait(Reason.ATTEMPTS_USED_UP, 1));
        Transition stop = new Transition(true, false, false, false);
        write(new Command.MarkAllocations(List.of(live().get(0).id()), stop, Trigger.ALLOC_STOP));
        assertWaits(wait(Reason.ATTEMPTS_USED_UP, 1), wait(Reason.STOPPED, 1));
        write(new Command.EvaluateJob(KEY, false));
        assertEquals(JobState.CONVERGED, state());
    }

    @Test
    void waitsForTheDelayAndThenForAnOperator() {
        submit(Job.batch("job", group(2).withReschedule(ONCE_AFTER_A_MINUTE)));
        report(ClientStatus.FAILED, live().subList(0, 1));
        assertWaits(wait(Reason.RESCHEDULE_DELAY, 1).withUntilMs(inMs(60_000)));
        region.advance(60_000);
        assertEquals(JobState.CONVERGED, state());
        report(ClientStatus.FAILED, live().subList(1, 2));
        assertWaits(wait(Reason.ATTEMPTS_USED_UP, 1));
    }

    @Test
    void aForcedRescheduleEndsTheWaitForItsDelay() {
        submit(Job.batch("job", group(1).withReschedule(ONCE_AFTER_A_MINUTE)));
        report(ClientStatus.FAILED, live());
        write(new Command.EvaluateJob(KEY, true));
        assertEquals(JobState.CONVERGED, state());
    }

    @Test
    void aReplacementWithoutANodeWaitsOnlyForCapacity() {
        submit(Job.batch("job", group(1).withReschedule(ONCE_AFTER_A_MINUTE)));
        report(ClientStatus.FAILED, live());
        submit(Job.of("filler", group(4)).withPriority(55)); // Only a job ahead may take the room of a retry.
        region.advance(60_000);
        assertWaits(wait(Reason.CAPACITY, 1));
    }

    @Test
    void showsTheWorkThatADrainHasEnded() {
        submit(Job.batch("job", group(2)));
        List<Allocation> running = live();
        report(ClientStatus.RUNNING, running);
        write(new Command.RegisterNodes(List.of(ServerFixture.node("n2"))));
        write(new Command.DrainNodes(List.of("n1"), DrainSpec.atOnce()));
        region.advance(2_000);
        assertWaits(wait(Reason.CLIENT_STOP, 2), wait(Reason.DRAINED, 2));
        report(ClientStatus.FAILED, running);
        assertWaits(wait(Reason.DRAINED, 2));
    }

    @Test
    void aStoppedJobWaitsForItsClients() {
        submit(Job.of("job", group(2)));
        List<Allocation> running = live();
        report(ClientStatus.RUNNING, running);
        write(new Command.StopJob(KEY));
        assertWaits(wait(Reason.CLIENT_STOP, 2));
        report(ClientStatus.COMPLETE, running);
        assertEquals(JobState.CONVERGED, state());
    }

    @Test
    void waitsForADisconnectedNode() {
        submit(Job.of("job", group(1, new Disconnect(90_000, 0, false, Disconnect.Keep.BEST_SCORE))));
        report(ClientStatus.RUNNING, live());
        write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DISCONNECTED));
        assertWaits(wait(Reason.RECONNECTION, 1).withUntilMs(inMs(90_000)));
    }

    @Test
    void waitsUntilALostClientHasStoppedItsAllocation() {
        submit(Job.of("job", group(1, new Disconnect(0, 30_000, true, Disconnect.Keep.BEST_SCORE))));
        report(ClientStatus.RUNNING, live());
        write(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN));
        assertWaits(wait(Reason.CLIENT_STOP, 1).withUntilMs(inMs(35_000)));
    }

    @Test
    void followsADeploymentThroughHealthPromotionPauseAndFailure() {
        Update update = new Update(1, 1_000, 60_000, 120_000, false).withCanary(1, false);
        submit(Job.of("job", group(2).withUpdate(update)));
        assertWaits(wait(Reason.HEALTH, 2).withUntilMs(inMs(120_000)));
        report(ClientStatus.RUNNING, live());
        assertEquals(JobState.CONVERGED, state());
        submit(Job.of(
                "job", TaskGroup.of("g", 2, Task.of("t", "docker", 900, 10)).withUpdate(update)));
        assertWaits(wait(Reason.HEALTH, 1).withUntilMs(inMs(120_000)));
        report(ClientStatus.RUNNING, live());
        assertWaits(wait(Reason.PROMOTION, 1));
        Deployment deployment = region.view().deploymentsOfJob(KEY).get(1);
        write(new Command.PauseDeployment(deployment.id(), true));
        assertWaits(Wait.of(Reason.RESUMPTION));
        write(new Command.FailDeployment(deployment.id(), StatusReason.UNHEALTHY, ""));
        assertWaits(wait(Reason.CLIENT_STOP, 1), Wait.of(Reason.DEPLOYMENT_FAILED));
    }

    @Test
    void waitsWhilePlanningIsPaused() {
        SchedulerConfig config = SchedulerConfig.DEFAULT;
        write(new Command.SetSchedulerConfig(
                new SchedulerConfig(config.algorithm(), config.preemption(), false, false, true)));
        submit(Job.of("job", group(1)));
        assertWaits(Wait.of(Reason.PLANNING_PAUSED));
    }

    private static TaskGroup group(int count) {
        return TaskGroup.of("g", count, Task.of("t", "docker", 1_000, 10)).withUpdate(Update.NONE);
    }

    private static TaskGroup group(int count, Disconnect disconnect) {
        TaskGroup group = group(count);
        return group.with(group.preferences(), group.policies().withDisconnect(disconnect), group.needs());
    }

    private static Wait wait(Reason reason, int count) {
        return Wait.of(reason).withGroup("g", count);
    }

    private long inMs(long durationMs) {
        return region.view().timeline().wallMs(region.nowMs(), region.view().index()) + durationMs;
    }

    private void assertWaits(Wait... waits) {
        assertEquals(JobState.waitingFor(List.of(waits)), state());
    }

    private @Nullable JobState state() {
        return JobInspection.stateOf(KEY, region.view(), PluginChecks.installed());
    }

    private List<Allocation> live() {
        return region.view().cursorOfJob(KEY).records(row -> !row.isTerminal());
    }

    private void submit(Job job) {
        write(new Command.Submit(job, Command.ANY_INDEX, 0));
    }

    private void report(ClientStatus status, List<Allocation> rows) {
        Health health = status == ClientStatus.RUNNING ? Health.HEALTHY : Health.UNKNOWN;
        write(Command.Report.of(
                "n1",
                rows.stream()
                        .map(row -> new ReportItem(row.id(), status, health))
                        .toList()));
    }

    private void write(Command command) {
        region.write(command);
        region.settle();
    }
}
