package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.access.Principal;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Coordination;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.raft.api.ProposeVerdict;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the leader proposes the reports of clients. The clock moves only where a test moves it. */
final class ReportCadenceTest {
    private final ManualLog log = ManualLog.withNode();
    private final ManualServer server = new ManualServer(log);
    private AllocationId task;
    private AllocationId service;

    @BeforeEach
    void runTwoJobsAndUseUpThePause() {
        server.lead();
        task = place(Job.batch("task", group(100)));
        service = place(Job.of("service", group(100)));
        AllocationId earlier = place(Job.batch("earlier", group(100)));
        for (int i = 0; i < ReportCadence.BURST_COUNT; i++) {
            assertEquals(0, waitingAfter(service, ClientStatus.RUNNING));
        }
        // An earlier batch has had an end, which nobody awaited.
        assertEquals(1, waitingAfter(earlier, ClientStatus.COMPLETE));
        server.pass(ReportCadence.INTERVAL_MS);
        server.responses.clear();
        log.takeCommitted();
    }

    @Test
    void proposesAfterTheIntervalAndAtOnceAfterAPause() {
        assertEquals(1, waitingAfter(task, ClientStatus.COMPLETE));
        server.pass(49);
        assertEquals(List.of(), server.responses);
        server.pass(1);
        assertInstanceOf(GatewayMessage.Accepted.class, server.response());

        server.pass(50);
        assertEquals(0, waitingAfter(service, ClientStatus.RUNNING));
        assertEquals(1, waitingAfter(service, ClientStatus.RUNNING));
    }

    @Test
    void takesTwentyEntriesForAThousandReportsInASecond() {
        for (int i = 0; i < 1_000; i++) {
            server.post(Principal.LOCAL_CLIENT, report(1, service, ClientStatus.RUNNING));
            server.pass(1);
        }

        assertEquals(20, log.takeCommitted().size());
        assertEquals(1_000, server.responses.size());
    }

    @Test
    void proposesAFullBatchAtOnce() {
        server.post(Principal.LOCAL_CLIENT, report(ReportCadence.BATCH_COUNT - 1, service, ClientStatus.RUNNING));
        server.settle();
        assertEquals(List.of(), server.responses);

        assertEquals(0, waitingAfter(service, ClientStatus.RUNNING));
    }

    @ParameterizedTest
    @CsvSource({"24, 1", "25, 2"})
    void neverDelaysASubmissionAndSharesItsForceInTheSecondHalfOfTheInterval(long waitMs, int entryCount) {
        waitingAfter(task, ClientStatus.RUNNING);
        server.pass(waitMs);

        server.post(Principal.LOCAL_CLIENT, submission(Job.batch("next", group(100))));
        server.work();

        assertInstanceOf(Command.Submit.class, log.open().get(0));
        assertEquals(entryCount, log.open().size());
    }

    @Test
    void neverDelaysAnEmbedderAndTakesTheWaitingReportsAlong() {
        waitingAfter(task, ClientStatus.RUNNING);

        server.post(report(1, task, ClientStatus.COMPLETE));
        server.settle();

        assertEquals(2, server.responses.size());
        assertEquals(1, log.takeCommitted().size());
    }

    @Test
    void neverDelaysAFailure() {
        assertEquals(0, waitingAfter(task, ClientStatus.FAILED));
    }

    @Test
    void delaysAStartButNoEndWhileAJobIsInTheQueue() {
        submit(Job.batch("large", group(3_900)));

        assertEquals(1, waitingAfter(task, ClientStatus.RUNNING));
        assertEquals(0, waitingAfter(task, ClientStatus.COMPLETE));
        assertEquals(1, log.view().allocationCountOf(JobKey.of("large")));
    }

    @Test
    void delaysTaskStatesOfEveryFormUnlessTheyMayEndWhatIsAwaited() {
        Opaque json = Opaque.of("{}");
        PackedTaskStates states = PackedTaskStates.ofJson(json);
        ReportItem end = new ReportItem(task, ClientStatus.COMPLETE, Health.UNKNOWN);
        List<Command> forms = List.of(
                new Command.WriteKeyValues(List.of(Write.put(TaskStateKeys.of(task), json, Command.ANY_INDEX))),
                Command.Report.of("n1", List.of(ReportItem.ofTaskStates(task, states))),
                Command.Report.of("n1", List.of(end.withTaskStates(states))));
        forms.forEach(command -> assertNull(server.ask(Principal.LOCAL_CLIENT, new Propose(7, command))));

        submit(Job.batch("too-large", group(9_000)));

        assertEquals(3, ManualLog.take(server.responses).size());
        forms.forEach(command -> assertInstanceOf(
                GatewayMessage.Accepted.class, server.ask(Principal.LOCAL_CLIENT, new Propose(7, command))));
    }

    @Test
    void proposesAWaitingEndWhenItsJobGetsADependent() {
        submit(Job.batch("other", group(100)));
        submit(after("unrelated", "other"));
        assertEquals(1, waitingAfter(task, ClientStatus.COMPLETE));

        submit(after("second", "task"));

        assertEquals(1, log.view().allocationCountOf(JobKey.of("second")));
    }

    @Test
    void neverDelaysTheEndOfAReplacedAllocation() {
        submit(Job.of("service", group(100).withTasks(List.of(Task.of("other", "docker", 100, 10)))));

        assertEquals(0, waitingAfter(service, ClientStatus.COMPLETE));
    }

    @Test
    void neverDelaysTheEndOfAnEvictedAllocationThatGetsNoSuccessor() {
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        log.write(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
        submit(Job.of("urgent", group(4_000)).withPriority(90));
        assertNotNull(log.view().allocation(service).history().preemptedBy());
        List.of("task", "service").forEach(id -> log.write(new Command.StopJob(JobKey.of(id))));
        server.settle();

        assertEquals(0, waitingAfter(service, ClientStatus.COMPLETE));
    }

    @Test
    void proposesAWaitingEndWhenAnAllocationIsWithheldForIt() {
        log.write(new Command.StopJob(JobKey.of("service")));
        assertEquals(1, waitingAfter(service, ClientStatus.COMPLETE));
        submit(Job.of("service", group(100)));
        assertEquals(
                ClientStatus.RUNNING, log.view().allocation(service).status().client());

        server.post(new GatewayMessage.Watch(7, "n1", 0));
        server.settle();

        assertEquals(
                ClientStatus.COMPLETE, log.view().allocation(service).status().client());
    }

    @Test
    void respondsToWaitingReportsWhenItStopsLeading() {
        waitingAfter(task, ClientStatus.RUNNING);
        log.verdict = ProposeVerdict.NOT_LEADER;

        server.follow(2);

        assertInstanceOf(GatewayMessage.NotLeader.class, server.response());
    }

    /** 1 if a client's report has no response although the server is idle, otherwise 0. */
    private int waitingAfter(AllocationId id, ClientStatus status) {
        server.responses.clear();
        server.post(Principal.LOCAL_CLIENT, report(1, id, status));
        server.settle();
        return ManualLog.take(server.responses).isEmpty() ? 1 : 0;
    }

    private static Propose report(int count, AllocationId id, ClientStatus status) {
        return new Propose(
                7, Command.Report.of("n1", Collections.nCopies(count, new ReportItem(id, status, Health.UNKNOWN))));
    }

    private static GatewayMessage.Submit submission(Job job) {
        return new GatewayMessage.Submit(8, job, Command.ANY_INDEX, 0);
    }

    private AllocationId place(Job job) {
        submit(job);
        return log.view().allocationsOfJob(job.key()).get(0).id();
    }

    private void submit(Job job) {
        log.submit(job);
        server.settle();
    }

    private static Job after(String id, String awaitedId) {
        return Job.batch(id, group(100))
                .withCoordination(Coordination.of(List.of(awaitedId), List.of(), MemberLoss.REPLACE));
    }

    private static TaskGroup group(int cpuMhz) {
        return TaskGroup.of("g", 1, Task.of("t", "docker", cpuMhz, 10)).withUpdate(Update.NONE);
    }
}
