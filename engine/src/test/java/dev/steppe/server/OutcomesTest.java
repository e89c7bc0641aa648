package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.TimeLimits;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.StopCause;
import dev.steppe.reconcile.Rescheduling;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How allocations and their jobs end, and the time limits of the servers. */
final class OutcomesTest {
    private static final JobKey WORK = JobKey.of("work");
    private static final long LIMIT_MS = 600_000;
    private static final long DUE_MS = LIMIT_MS + TimeLimits.GRACE_MS;
    private static final Reschedule ONCE = new Reschedule(1, 86_400_000, 5_000, Reschedule.Growth.CONSTANT, 0, false);

    private ManualEngine manual = new ManualEngine();

    @AfterEach
    void close() {
        manual.close();
    }

    private static Job limited(int count, long limitMs, Reschedule reschedule) {
        TaskGroup group = TaskGroup.of("g", count, task().withLimit("licences", 1));
        GroupPolicies old = group.policies();
        GroupPolicies policies = new GroupPolicies(reschedule, old.migrate(), old.disconnect(), limitMs, null);
        return Job.batch("work", group.withPolicies(policies));
    }

    private static Job unlicensed(JobType type, long limitMs) {
        TaskGroup group = limited(1, limitMs, Reschedule.NEVER).groups().get(0);
        return Job.batch("work", group.withTasks(List.of(task()))).withType(type);
    }

    private Allocation run(Job job) {
        manual.register(node("a"), node("b"));
        manual.must(manual.engine.putLimit("licences", 1_000));
        manual.submit(job);
        for (String nodeId : List.of("a", "b")) {
            manual.must(manual.engine.report(
                    nodeId,
                    manual.engine.view().allocationsOn(nodeId).stream()
                            .map(row -> AllocationReport.running(row.id()))
                            .toList()));
        }
        return manual.live("work").get(0);
    }

    private void reopen(EngineConfig.Builder config) {
        manual.close();
        manual = new ManualEngine(config);
    }

    private Allocation now(Allocation row) {
        return manual.engine.view().allocation(row.id()).orElseThrow();
    }

    private long heldLicences() {
        return manual.engine.view().limits().get(0).held();
    }

    private Progress.Outcome outcomeOfJob() {
        return manual.progress("work").outcome();
    }

    @ParameterizedTest
    @CsvSource({"SUCCEEDED, SUCCEEDED", "FAILED, FAILED", "TIMED_OUT, FAILED", "STOPPED, FAILED", "LOST, UNFINISHED"})
    void storesTheFirstOutcomeThatAWorkerReports(Outcome reported, Progress.Outcome ofJob) {
        Allocation row = run(batch("work", 1, task()));
        assertEquals(Optional.empty(), row.outcome());
        manual.report(List.of(row), id -> AllocationReport.ended(id, reported).withMessage("why"));
        manual.report(List.of(row), AllocationReport::complete);
        manual.report(List.of(row), AllocationReport::timedOut);

        assertEquals(Optional.of(reported), now(row).outcome());
        assertEquals(ofJob, outcomeOfJob());
        assertEquals(
                reported == Outcome.LOST ? List.of(row.id()) : List.of(),
                manual.live("work").stream().map(Allocation::previous).toList());
    }

    @Test
    void aStoppedAllocationStaysStoppedWhateverItsWorkerReports() {
        run(batch("work", 2, task()));
        List<Allocation> rows = manual.live("work");
        manual.must(manual.engine.stop(WORK));
        manual.report(rows.subList(0, 1), AllocationReport::complete);
        manual.report(rows.subList(1, 2), id -> AllocationReport.failed(id, "killed"));

        for (Allocation row : rows) {
            assertEquals(Optional.of(Outcome.STOPPED), now(row).outcome());
            assertEquals(StopCause.NOT_NEEDED, now(row).status().cause());
        }
        assertEquals(Progress.Outcome.STOPPED, outcomeOfJob());
    }

    @Test
    void theRemovalOfAGroupChangesNoOutcome() {
        Job job = Job.batch("work", TaskGroup.of("g", 1, task()));
        Allocation row = run(job);
        manual.report(List.of(row), AllocationReport::complete);
        manual.submit(job.withGroups(List.of(TaskGroup.of("other", 1, task()))));

        assertEquals(Optional.of(Outcome.SUCCEEDED), now(row).outcome());
    }

    @Test
    void theServersEndWorkAfterItsLimitAndCountAFailedAttempt() {
        Allocation first = run(limited(1, LIMIT_MS, ONCE));
        manual.pass(DUE_MS - 1_000);
        manual.report(List.of(first), AllocationReport::running);
        assertEquals(Optional.empty(), now(first).outcome());

        manual.pass(1_000);
        assertEquals(Optional.of(Outcome.TIMED_OUT), now(first).outcome());
        assertEquals(List.of(now(first)), manual.engine.view().stoppingOn(first.nodeId()));
        manual.must(manual.engine.evaluate(WORK, false));
        manual.pass(10_000);
        assertEquals(List.of(), manual.live("work"));
        assertEquals(1, heldLicences());
        assertEquals(Progress.Outcome.UNFINISHED, outcomeOfJob());

        manual.report(List.of(first), AllocationReport::complete);
        assertEquals(0, heldLicences());
        manual.pass(5_000);
        Allocation second = manual.live("work").get(0);
        assertEquals(Optional.of(Outcome.TIMED_OUT), now(first).outcome());
        assertEquals(1, second.history().tracker().attempts().size());

        manual.start("work");
        manual.pass(DUE_MS);
        manual.must(manual.engine.down(second.nodeId()));
        manual.pass(10_000);
        assertEquals(Optional.of(Outcome.TIMED_OUT), now(second).outcome());
        assertEquals(List.of(second.id()), manual.progress("work").failed());
        assertEquals(Progress.Outcome.FAILED, outcomeOfJob());
        assertEquals(0, heldLicences());
    }

    @Test
    void workThatHangsFailsItsJobButKeepsItsLicenceAndGetsNoFurtherAttempt(@TempDir Path directory) {
        reopen(EngineConfig.builder().directory(directory));
        Allocation row = run(limited(1, LIMIT_MS, ONCE));
        manual.submit(
                batch("next", 1, task()).afterSuccessOf("work"),
                batch("cleanup", 1, task()).afterEndOf("work"));
        manual.pass(DUE_MS);
        manual.restart();
        manual.pass(TimeLimits.GRACE_MS);
        assertEquals(Progress.Outcome.UNFINISHED, outcomeOfJob(), "its kill timeout is added");

        manual.pass(task().life().killTimeoutMs());
        Progress failed = manual.done(manual.engine.finished(WORK));
        assertEquals(List.of(row.id()), failed.failed());
        assertEquals("work.g[0] has timed out, and did not end when it was stopped", failed.message());
        assertEquals(Progress.Outcome.CANCELED, manual.progress("next").outcome());
        assertEquals(1, manual.live("cleanup").size());
        assertEquals(1, heldLicences());
        assertTrue(manual.refusal(manual.engine.retry(row.id())).contains("still runs"));

        manual.report(List.of(row), AllocationReport::complete);
        manual.pass(10_000);
        assertEquals(Optional.of(Outcome.TIMED_OUT), now(row).outcome());
        assertEquals(Long.MAX_VALUE, Rescheduling.dueMs(ONCE, now(row), true));
        assertEquals(Progress.Outcome.FAILED, outcomeOfJob());
        assertEquals(failed.message(), manual.progress("work").message());
        assertEquals(0, heldLicences());

        manual.must(manual.engine.retry(row.id()));
        manual.complete("work");
        assertEquals(Progress.Outcome.SUCCEEDED, outcomeOfJob());
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH", "SYSBATCH"})
    void resumedWorkWaitsForItsPredecessorThatHangs(JobType type) {
        Allocation row = run(unlicensed(type, LIMIT_MS));
        manual.pass(DUE_MS);
        manual.pass(2 * TimeLimits.GRACE_MS);
        assertEquals(Progress.Outcome.FAILED, outcomeOfJob());

        manual.done(manual.engine.resumePipeline(WORK)).answer().orElseThrow();

        assertTrue(manual.live("work").stream()
                .anyMatch(next -> manual.engine.view().startsAfter(next.id()).contains(row.id())));
        manual.report(List.of(row), AllocationReport::complete);
        assertTrue(now(row).isServerTerminal(), "it is no attempt of the new version");
    }

    @Test
    void aStoppedJobEndsAlthoughItsWorkHangs() {
        run(limited(1, LIMIT_MS, ONCE));
        manual.pass(DUE_MS);
        manual.must(manual.engine.stop(WORK));
        assertEquals(Optional.empty(), manual.engine.view().outcome(WORK));

        manual.pass(2 * TimeLimits.GRACE_MS);

        assertEquals(
                Progress.Outcome.STOPPED,
                manual.engine.view().outcome(WORK).orElseThrow().outcome());
    }

    @Test
    void aMemberThatHangsStopsItsGang() {
        TaskGroup hanging = limited(1, LIMIT_MS, ONCE).groups().get(0);
        run(Job.batch("work", hanging)
                .withGroups(List.of(hanging, TaskGroup.of("other", 1, task())))
                .withAllAtOnce(true)
                .withMemberLoss(MemberLoss.RESTART));
        List<Allocation> others = manual.live("work").stream()
                .filter(row -> row.slot().group().equals("other"))
                .toList();
        manual.pass(DUE_MS);
        manual.pass(2 * TimeLimits.GRACE_MS);

        assertEquals(List.of(), manual.live("work"));
        assertEquals(Progress.Outcome.UNFINISHED, outcomeOfJob());
        manual.report(others, AllocationReport::complete);
        assertEquals(Progress.Outcome.FAILED, outcomeOfJob());
    }

    @Test
    void aGangReplacesAFailedMemberOnceAnOverdueOneHangs() {
        TaskGroup hanging = limited(1, LIMIT_MS, ONCE).groups().get(0);
        TaskGroup other = limited(1, 0, ONCE).groups().get(0).withName("other");
        run(Job.batch("work", hanging).withGroups(List.of(hanging, other)).withAllAtOnce(true));
        manual.pass(DUE_MS);
        manual.report(manual.live("work"), id -> AllocationReport.failed(id, "exit 1"));
        manual.pass(2 * ONCE.delayMs());
        assertEquals(List.of(), manual.live("work"), "the overdue member may still be replaced together with it");

        manual.pass(2 * TimeLimits.GRACE_MS);

        assertEquals(1, manual.live("work").size());
        manual.complete("work");
        assertEquals(Progress.Outcome.FAILED, outcomeOfJob());
    }

    @Test
    void workOnADisconnectedNodeIsTimedOutOnlyAfterItsReturn() throws OperatingFault {
        TaskGroup group = limited(1, LIMIT_MS, Reschedule.NEVER).groups().get(0);
        Disconnect patient = new Disconnect(10 * DUE_MS, 0, false, Disconnect.Keep.BEST_SCORE);
        try (SteppedRegion region = SteppedRegion.builder().open()) {
            region.write(new Command.RegisterNodes(List.of(node("a"))));
            region.write(RegionLimits.put("licences", 1));
            region.submit(Job.batch("work", group.withPolicies(group.policies().withDisconnect(patient))));
            AllocationId id = region.settle().allocationsOfJob(WORK).get(0).id();
            Command running = Command.Report.of("a", List.of(new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN)));
            region.write(running);
            region.write(new Command.SetNodeStatus(List.of("a"), NodeStatus.DISCONNECTED));
            region.advance(DUE_MS + 10_000);
            assertEquals(Optional.empty(), region.settle().allocation(id).outcome());

            region.write(new Command.RegisterNodes(List.of(node("a"))));
            region.write(running);
            region.advance(5_000);

            assertEquals(
                    Optional.of(Outcome.TIMED_OUT),
                    region.settle().allocation(id).outcome());

            region.write(new Command.SetNodeStatus(List.of("a"), NodeStatus.DISCONNECTED));
            region.advance(2 * TimeLimits.GRACE_MS);
            assertEquals(
                    StopCause.TIME_LIMIT,
                    region.settle().allocation(id).status().cause(),
                    "it may have ended, so it does not hang");
        }
    }

    @ParameterizedTest
    @CsvSource({"BATCH, true", "SYSBATCH, false"})
    void aChangedLimitAlsoReachesHeldWorkAndWorkOnEveryNode(JobType type, boolean isHeld) {
        Allocation row = run(unlicensed(type, 0));
        if (isHeld) {
            manual.must(manual.engine.hold(WORK));
        }
        manual.submit(unlicensed(type, LIMIT_MS));

        manual.pass(DUE_MS);

        assertEquals(Optional.of(Outcome.TIMED_OUT), now(row).outcome());
    }

    @ParameterizedTest
    @CsvSource({"600000, 1200000", "1200000, 600000", "0, 600000"})
    void aChangedLimitCountsFromTheStartOfRunningWork(long beforeMs, long afterMs) {
        Allocation row = run(limited(1, beforeMs, Reschedule.NEVER));
        manual.pass(300_000);
        manual.submit(limited(1, afterMs, Reschedule.NEVER));
        manual.pass(afterMs + TimeLimits.GRACE_MS - 301_000);
        assertEquals(Optional.empty(), now(row).outcome());

        manual.pass(1_000);
        assertEquals(Optional.of(Outcome.TIMED_OUT), now(row).outcome());
    }

    @Test
    void timesOutManyAllocationsInFewEntries() {
        run(limited(150, LIMIT_MS, Reschedule.NEVER));
        manual.pass(DUE_MS);

        List<Allocation> rows = manual.engine.view().allocations(WORK);
        assertEquals(150, rows.stream().filter(row -> row.status().overdue()).count());
        assertEquals(1, rows.stream().map(Allocation::modifyIndex).distinct().count());

        int evaluationCount = manual.engine.view().evaluations(WORK).size();
        String nodeId = rows.get(0).nodeId();
        manual.must(manual.engine.report(
                nodeId,
                manual.engine.view().stoppingOn(nodeId).stream()
                        .map(row -> AllocationReport.complete(row.id()))
                        .toList()));
        assertEquals(evaluationCount + 1, manual.engine.view().evaluations(WORK).size());
    }

    @Test
    void workOfLevelThreeGetsItsLimitAfterTheRaiseAndAnElection(@TempDir Path directory) {
        reopen(EngineConfig.builder().directory(directory).maxLevel(3));
        run(limited(2, LIMIT_MS, Reschedule.NEVER));
        List<Allocation> rows = manual.live("work");
        manual.report(rows.subList(0, 1), AllocationReport::timedOut);
        manual.pass(DUE_MS + 1_000);
        manual.register(node("c")); // Log time is stored only with an entry.
        assertEquals(Optional.of(Outcome.FAILED), now(rows.get(0)).outcome());
        assertEquals(Optional.empty(), now(rows.get(1)).outcome());

        reopen(EngineConfig.builder().directory(directory));
        manual.register(node("d"));
        manual.pass(1_000);
        assertEquals(Optional.of(Outcome.FAILED), now(rows.get(0)).outcome());
        assertEquals(Optional.of(Outcome.TIMED_OUT), now(rows.get(1)).outcome());
    }

    @ParameterizedTest
    @CsvSource({"4, 0, STOPPED", "4, 1, STOPPED", "4, 2, SUCCEEDED", "3, 1, SUCCEEDED"})
    void aJobThatIsScaledToZeroHasSucceededOnlyIfItsWorkWasDone(int level, int doneCount, Progress.Outcome outcome) {
        reopen(EngineConfig.builder().inMemory().maxLevel(level));
        run(batch("work", 2, task()));
        List<Allocation> rows = manual.live("work");
        manual.report(rows.subList(0, doneCount), AllocationReport::complete);
        manual.must(manual.engine.scale(WORK, "g", 0));
        manual.report(rows, AllocationReport::complete);
        assertEquals(outcome, outcomeOfJob());

        manual.must(manual.engine.scale(WORK, "g", 2));
        assertEquals(2 - doneCount, manual.live("work").size());
        manual.complete("work");
        assertEquals(Progress.Outcome.SUCCEEDED, outcomeOfJob());
    }

    @Test
    void workThatWaitedWhenItWasScaledToZeroIsNotDone() {
        manual.submit(batch("work", 2, task()));
        manual.must(manual.engine.scale(WORK, "g", 0));

        assertEquals(Progress.Outcome.STOPPED, outcomeOfJob());
    }

    private static Job everywhere() {
        return batch("work", 1, task()).withType(JobType.SYSBATCH);
    }

    @Test
    void aSysbatchJobThatIsStoppedMidwayHasNotSucceeded() {
        Allocation first = run(everywhere());
        List<Allocation> rows = manual.live("work");
        manual.report(List.of(first), AllocationReport::complete);
        manual.must(manual.engine.stop(WORK));
        manual.report(rows, AllocationReport::complete);

        assertEquals(Progress.Outcome.STOPPED, outcomeOfJob());
    }

    @Test
    void anEditOfASysbatchJobDoesNotHideALostNode() {
        Allocation lost = run(everywhere());
        manual.must(manual.engine.down(lost.nodeId()));
        manual.submit(everywhere().withPriority(60));
        manual.complete("work");

        assertEquals(Optional.of(Outcome.LOST), now(lost).outcome());
        assertEquals(List.of(lost.id()), manual.progress("work").failed());
        assertNotEquals(Progress.Outcome.SUCCEEDED, outcomeOfJob());
    }

    @Test
    void keepsTheStoredSpellingsOfCauses() {
        assertEquals(
                "|not needed|its node is down|replaced by another version|its node is drained"
                        + "|it is moved to another node|its stop was requested|replaced because it failed"
                        + "|a canary of a version that is given up|another one of its name goes on|the job is gone"
                        + "|its job has lost an allocation, and restarts all at once"
                        + "|makes room for a more important one|its node no longer has room for it"
                        + "|time-limit|interrupted|abandoned|after-success|hung|move-given-up|other",
                String.join(
                        "|",
                        Arrays.stream(StopCause.values())
                                .map(StopCause::spelling)
                                .toList()));
    }
}
