package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Lineage.PayloadRule;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.DependencyStatus;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.pipeline.RunEnds;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the entry that ends a run writes. No leader runs, so nothing is left to a later entry. */
final class RunEndsTest {
    private static final Job ONE =
            Job.batch("one", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)).withReschedule(Reschedule.NEVER));
    private static final JobKey FIRST = JobKey.of("first");
    private static final JobKey SECOND = JobKey.of("second");

    private FsmWorld world = new FsmWorld();

    @BeforeEach
    void register() {
        world.nodes(StateSamples.node("n1", 1_000));
    }

    @Test
    void releasesInTheEntryOfTheReportAlsoThroughAJobWithoutWork() {
        run(job("first"));
        world.submit(Job.batch("empty", ONE.groups().get(0).withCount(0)).afterSuccessOf("first"));
        world.submit(job("second").afterSuccessOf("empty"));

        end(FIRST, ClientStatus.COMPLETE);

        assertEquals(8, RunOutcomes.TABLE.stored(world.state(), FIRST).value().lengthBytes());
        assertEquals(JobGate.OPEN, JobGate.of(world.state(), SECOND));
        assertEquals(List.of(Trigger.JOB_REGISTER, Trigger.QUEUED_ALLOCS), world.triggers(SECOND));
    }

    @Test
    void theEndOfAPlainJobHasWhatItsAllocationsTellWithoutTheCostOfReadingThem() {
        run(job("first"));
        end(FIRST, ClientStatus.COMPLETE);
        JobVersion job = world.state().job(FIRST);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertEquals(
                RunOutcomes.TABLE.values().encode(ProgressReader.derivedOf(world.state(), job)),
                RunOutcomes.TABLE.stored(world.state(), FIRST).value());

        long before = threads.getCurrentThreadAllocatedBytes();
        ProgressReader.endOf(world.state(), job);
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;

        assertTrue(bytes < 1_000, "a reader takes 1,300 bytes; this took " + bytes);
    }

    @Test
    void storesTheSuccessOfANewJobWithoutWork() {
        world.submit(Job.batch("first", ONE.groups().get(0).withCount(0)));
        assertEquals(Outcome.SUCCEEDED, stored(FIRST).outcome());
    }

    @Test
    void aStopAfterTheSuccessKeepsTheOutcomeOfTheAllocation() {
        run(job("first"));
        end(FIRST, ClientStatus.COMPLETE);
        AllocationId id = world.state().allocationsOfJob(FIRST).get(0).id();
        long evalId = world.apply(new Command.StopJob(FIRST), CommandOutcome.JobRegistered.class)
                .evalId();
        Plan.Stop stop = new Plan.Stop(id, false, Plan.StopReason.NOT_NEEDED);

        world.commitFully(world.plan(evalId, FIRST, List.of(), List.of(stop), Plan.DeploymentChange.NONE));

        assertTrue(world.state().allocation(id).isServerTerminal());
        assertTrue(world.state().allocation(id).hasSucceeded());
    }

    @Test
    void workThatItsClientHasInterruptedFailsAlthoughItsTasksExitedWell() {
        run(job("first"));
        AllocationId id = world.state().allocationsOfJob(FIRST).get(0).id();
        ReportItem report =
                new ReportItem(id, ClientStatus.COMPLETE, Health.UNKNOWN).withEnding(Allocation.Outcome.STOPPED);

        world.apply(Command.Report.of("n1", List.of(report)));

        assertEquals("first.g[0] has ended as stopped", stored(FIRST).message());
    }

    @Test
    void aJobDoesNotInheritTheSuccessOfAPurgedJobWithItsKey() {
        run(job("first"));
        end(FIRST, ClientStatus.COMPLETE);
        world.apply(new Command.PurgeJob(FIRST, 0));

        world.submit(job("first"));
        world.submit(job("second").afterSuccessOf("first"));

        assertTrue(JobGate.of(world.state(), SECOND).awaitsJobs());
    }

    @Test
    void cancelsALongChainInTheEntryOfTheFailure() {
        run(job("job-0"));
        submitAll(IntStream.range(0, 1_000)
                .mapToObj(i -> job("job-" + (i + 1)).afterSuccessOf("job-" + i))
                .toList());

        end(JobKey.of("job-0"), ClientStatus.FAILED);

        assertEquals(
                "job-0.g[0] has ended as failed", stored(JobKey.of("job-0")).message());
        assertEquals("job-999", stored(JobKey.of("job-1000")).failedDependency());
    }

    @Test
    void writesTheSameRowsForAnEndWithTenThousandOtherDependencies() {
        run(job("first"));
        String[] others = IntStream.range(0, 10_000).mapToObj(i -> "job-" + i).toArray(String[]::new);
        submitAll(
                IntStream.range(0, others.length).mapToObj(i -> job(others[i])).toList());
        world.submit(job("second").afterSuccessOf(others).afterSuccessOf("first"));
        world.view();

        end(FIRST, ClientStatus.COMPLETE);

        StateView view = world.view();
        assertEquals(6, view.journal().keys().size(), "outcome, gate, two open and two met rows");
        int writtenBytes = view.journal().keys().stream()
                .map(view::keyValue)
                .filter(Objects::nonNull)
                .mapToInt(row -> row.value().lengthBytes())
                .sum();
        assertTrue(writtenBytes < 100, "bytes: " + writtenBytes);
        DependencyStatus status = JobGate.of(view, SECOND).status(view, SECOND);
        assertEquals(
                List.of(10_000, 100),
                List.of(status.awaitedCount(), status.awaited().size()));
    }

    @Test
    void anEndDoesNotRereadTenThousandAllocationsThatAwaitARetry() {
        Reschedule later = new Reschedule(1, 86_400_000, 60_000, Reschedule.Growth.CONSTANT, 0, false);
        world.nodes(Node.of("large", "dc1", new Resources(1_000_000, 1_000_000, 100_000_000)));
        long evalId = world.submit(
                Job.batch("first", ONE.groups().get(0).withCount(10_000).withReschedule(later)));
        long specIndex = world.state().node("large").specIndex();
        for (int from = 0; from < 10_000; from += 2_500) {
            List<Plan.Place> places = IntStream.range(from, from + 2_500)
                    .mapToObj(ordinal -> new Plan.Place("g", ordinal, "large", specIndex, 0, false, null, 0))
                    .toList();
            world.commitFully(world.plan(evalId, FIRST, places, List.of(), Plan.DeploymentChange.NONE));
        }
        List<Allocation> rows = world.state().allocationsOfJob(FIRST);
        world.apply(Command.Report.of(
                "large",
                rows.subList(1, rows.size()).stream()
                        .map(row -> new ReportItem(row.id(), ClientStatus.FAILED, Health.UNKNOWN))
                        .toList()));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        world.report(rows.get(0), ClientStatus.COMPLETE, Health.UNKNOWN);
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;

        assertTrue(bytes < 50L * rows.size(), "a record takes 200 bytes; the entry took " + bytes);
        assertNull(RunOutcomes.TABLE.stored(world.state(), FIRST));
    }

    @Test
    void leavesOnlyTheEvaluationToTheLeaderIfTheEntryHasNoIdLeft() {
        world.submit(job("first"));
        world.submit(job("second").afterEndOf("first"));
        world.submit(job("third").afterSuccessOf("first"));
        world.apply(new Command.DeclareNamespaces());
        EntryTx entry = new EntryTx(world.state(), new EntryPosition().at(world.index(), FsmWorld.TERM, 0), job -> 0);
        IntStream.range(1, EntryTx.IDS_MAX).forEach(place -> entry.nextEvaluationId());

        JobCommands.purge(entry, new Command.PurgeJob(FIRST, 0));
        RunEnds.settle(entry);

        JobKey third = JobKey.of("third");
        assertEquals(Outcome.CANCELED, stored(third).outcome());
        assertEquals(JobGate.OPEN.due(true), JobGate.of(world.state(), SECOND));
        world.apply(new Command.SettleDependencies(List.of(SECOND, third)));
        assertEquals(JobGate.OPEN, JobGate.of(world.state(), SECOND));
        assertEquals(List.of(Trigger.JOB_REGISTER, Trigger.QUEUED_ALLOCS), world.triggers(SECOND));
        assertEquals(List.of(Trigger.JOB_REGISTER, Trigger.JOB_DEREGISTER), world.triggers(third));
    }

    @Test
    void forgetsOnlyOldOutcomesOfJobsThatAreGoneAndKeepsWhatTheyHaveMet() {
        run(job("first"));
        world.submit(job("second").afterSuccessOf("first"));
        end(FIRST, ClientStatus.COMPLETE);
        long endIndex = world.index();
        world.apply(new Command.ForgetOutcomes(List.of(FIRST), endIndex));
        world.apply(new Command.PurgeJob(FIRST, 0));
        world.apply(new Command.ForgetOutcomes(List.of(FIRST), endIndex - 1));
        assertEquals(Outcome.SUCCEEDED, stored(FIRST).outcome());

        world.apply(new Command.ForgetOutcomes(List.of(FIRST), endIndex));
        world.refuses(submission(job("late").afterEndOf("first")), RefusalCode.DEPENDENCY_UNKNOWN);
        world.submit(FsmWorld.withEnv(job("second").afterSuccessOf("first"), "changed"));
        assertEquals(JobGate.OPEN, JobGate.of(world.state(), SECOND));

        world.apply(new Command.PurgeJob(SECOND, 0));
        world.apply(new Command.ForgetOutcomes(List.of(SECOND), world.index()));
        assertEquals(List.of(), world.state().keyValues("", "", 9));
    }

    @Test
    void aFailureCancelsTheJobsThatAwaitItsSuccessAtLevel3Too() {
        world = FsmWorld.atLevel(3);
        register();
        run(job("first"));
        world.submit(job("second").afterSuccessOf("first"));
        end(FIRST, ClientStatus.FAILED);

        world.apply(new Command.SettleDependencies(List.of(SECOND)));

        assertEquals("first", JobGate.of(world.state(), SECOND).failed());
        assertTrue(world.state().job(SECOND).stopped());
    }

    @ParameterizedTest
    @CsvSource({
        "4, 0101000002068080800100003c66697273742e675b305d2068617320656e646564206173206661696c6564",
        "5, 020100000206808080010000061472756e2d6661696c65641466697273742e675b305d0c6661696c6564"
    })
    void storesWhyARunHasFailedAsItsLevelDoes(int level, String golden) {
        failAtLevel(level);

        assertEquals(
                golden,
                HexFormat.of()
                        .formatHex(RunOutcomes.TABLE
                                .stored(world.state(), FIRST)
                                .value()
                                .bytes()));
        assertEquals(
                ReasonCode.RUN_FAILED.with("first.g[0]", "failed"),
                stored(FIRST).codedReason());
    }

    @Test
    void leavesAnOutcomeOfLevel4AsItIsWhileItStillHolds() {
        failAtLevel(4);
        KeyValue before = RunOutcomes.TABLE.stored(world.state(), FIRST);

        world.apply(new Command.RaiseLevel(5));
        world.apply(new Command.EvaluateJob(FIRST, false));
        long evalId = world.view().lastEvaluationOf(FIRST).id();
        world.commit(world.plan(evalId, FIRST, List.of(), List.of(), Plan.DeploymentChange.NONE));

        assertEquals(before, RunOutcomes.TABLE.stored(world.state(), FIRST));
    }

    private void failAtLevel(int level) {
        world = FsmWorld.atLevel(level);
        register();
        run(job("first"));
        end(FIRST, ClientStatus.FAILED);
    }

    @Test
    void storesNoOutcomeAtLevel3AndGoesOnWithItsGatesAfterTheRaise() {
        world = FsmWorld.atLevel(3);
        register();
        List.of("first", "done", "broken").forEach(id -> run(job(id)));
        world.submit(job("second").afterSuccessOf("first", "done"));
        world.submit(job("doomed").afterSuccessOf("broken"));
        world.apply(new Command.HoldJob(SECOND, true));
        world.refuses(submission(job("wide").afterEndOf("x".repeat(70_000))), RefusalCode.JOB_INVALID);
        end(JobKey.of("done"), ClientStatus.COMPLETE);
        end(JobKey.of("broken"), ClientStatus.FAILED);
        assertNull(RunOutcomes.TABLE.stored(world.state(), JobKey.of("done")));
        assertEquals(List.of("first", "done"), JobGate.of(world.state(), SECOND).successes());

        world.apply(new Command.RaiseLevel(4));

        assertEquals(
                List.of(ReasonCode.GATE_RELEASE.reason(), ReasonCode.GATE_SUCCESS.with("first")),
                JobGate.of(world.state(), SECOND).reasons(world.state(), SECOND));
        world.apply(new Command.SettleDependencies(List.of(JobKey.of("doomed"))));
        assertEquals("broken", stored(JobKey.of("doomed")).failedDependency());
        end(FIRST, ClientStatus.COMPLETE);
        assertFalse(JobGate.of(world.state(), SECOND).awaitsJobs());
        world.apply(new Command.PurgeJob(JobKey.of("done"), 0));
        assertEquals(Outcome.SUCCEEDED, stored(JobKey.of("done")).outcome());
    }

    @Test
    void aStepAwaitsTheRunThatARolloutHasStagedAndNotTheSuccessBeforeIt() {
        run(job("first"));
        end(FIRST, ClientStatus.COMPLETE);
        Job second = job("second").afterSuccessOf("first");
        run(second);
        end(SECOND, ClientStatus.COMPLETE);
        stage(FsmWorld.withEnv(job("first"), "changed"), 1);

        var plain = new Command.Submit(submission(second).items().get(0));
        var step = new Command.Submit(plain.items().get(0));
        world.apply(
                new Command.Submit(step.items().get(0).with(Submission.TOGETHER_IDS, List.of("first"))),
                CommandOutcome.JobRegistered.class);
        assertTrue(JobGate.of(world.state(), SECOND).awaitsJobs());
        world.move(RolloutVerb.RUN, "r1", FIRST, 1);
        assertTrue(JobGate.of(world.state(), SECOND).awaitsJobs());

        place(FIRST, world.state().lastEvaluationOf(FIRST).id());
        world.report(world.state().allocationsOfJob(FIRST).get(1), ClientStatus.COMPLETE, Health.UNKNOWN);
        assertEquals(JobGate.OPEN, JobGate.of(world.state(), SECOND));
    }

    @Test
    void aWithdrawnVersionCancelsOnlyTheJobsThatAwaitedItsSuccess() {
        run(job("first"));
        world.submit(job("early").afterSuccessOf("first"));
        stage(FsmWorld.withEnv(job("first"), "changed"), 1);
        world.submit(job("second").afterSuccessOf("first"));
        world.submit(job("cleanup").afterEndOf("first"));
        end(FIRST, ClientStatus.COMPLETE);

        world.move(RolloutVerb.UNSTAGE, "r1", FIRST, 1);

        assertEquals(Outcome.CANCELED, stored(SECOND).outcome());
        assertEquals(JobGate.OPEN, JobGate.of(world.state(), JobKey.of("early")));
        assertEquals(JobGate.OPEN, JobGate.of(world.state(), JobKey.of("cleanup")));
    }

    @Test
    void aJobThatIsOnlyStagedCanBeAwaitedFromLevel4On() {
        world = FsmWorld.atLevel(3);
        stage(job("first"), 0);
        world.refuses(submission(job("second").afterSuccessOf("first")), RefusalCode.DEPENDENCY_UNKNOWN);

        world.apply(new Command.RaiseLevel(4));
        world.submit(job("second").afterSuccessOf("first"));
        assertTrue(JobGate.of(world.state(), SECOND).awaitsJobs());
        world.apply(new Command.StopJob(FIRST));
        assertEquals(Outcome.CANCELED, stored(SECOND).outcome());
    }

    @Test
    void theSettingsInTheMetaOfADispatchAreCheckedFromLevel4On() {
        world = FsmWorld.atLevel(3);
        List<String> keys = List.of("steppe_after_end", "steppe_amount_gpu");
        var rule = new Lineage.Parameterized(PayloadRule.OPTIONAL, List.of(), keys);
        world.submit(job("parent").withLineage(new Lineage(null, rule, "", false)));
        world.submit(job("first"));
        world.apply(dispatch("steppe_after_end", "frist"), CommandOutcome.JobRegistered.class);

        world.apply(new Command.RaiseLevel(4));

        world.refuses(dispatch("steppe_after_end", "frist"), RefusalCode.DEPENDENCY_UNKNOWN);
        world.refuses(dispatch("steppe_after_end", "parent"), RefusalCode.DEPENDENCY_NEVER_ENDS);
        world.refuses(dispatch("steppe_amount_gpu", "1"), RefusalCode.JOB_INVALID);
        Command.Dispatch valid = dispatch("steppe_after_end", "first");
        world.apply(valid);
        assertTrue(JobGate.of(world.state(), valid.items().get(0).childAt(world.index()))
                .awaitsJobs());
    }

    @Test
    void workBeyondItsTimeLimitKeepsAPeriodicJobFromOverlapping() {
        TaskGroup group = FsmWorld.group(ONE);
        GroupPolicies own = group.policies();
        var limited = new GroupPolicies(own.reschedule(), own.migrate(), own.disconnect(), 1, null);
        var timetable = new Lineage.Periodic(true, List.of("* * * * *"), true, "UTC");
        world.submit(
                Job.batch("first", group.withPolicies(limited)).withLineage(new Lineage(timetable, null, "", false)));
        var launch = new Command.LaunchPeriodic(FIRST, 60_000);
        long evalId = world.apply(launch, CommandOutcome.JobRegistered.class).evalId();
        place(launch.child(), evalId);
        var done = new Command.ConcludeEvaluations.Conclusion(evalId, Status.COMPLETE, world.index(), List.of());
        world.apply(new Command.ConcludeEvaluations(FsmWorld.TERM, List.of(done)));
        Allocation row = world.state().allocationsOfJob(launch.child()).get(0);
        world.report(row, ClientStatus.RUNNING, Health.UNKNOWN);
        while (!world.state().cursorAt(row.id()).isOverdue()) {
            world.apply(new Command.TimeOutAllocations(List.of(row.id())));
        }

        var next = new Command.LaunchPeriodic(FIRST, 120_000);
        world.apply(next);

        assertFalse(world.state().isUnderWay(launch.child()));
        assertNull(world.state().job(next.child()));
    }

    private void stage(Job job, long version) {
        var regions = FsmWorld.overRegions(job).multiregion().regions();
        Job spread = job.withMultiregion(new Multiregion(0, OnFailure.DEFAULT, regions));
        CommandOutcome outcome = world.stage(spread, version, "r1");
        assertTrue(outcome instanceof CommandOutcome.JobStaged, outcome::toString);
    }

    private static Command.Dispatch dispatch(String key, String value) {
        return new Command.Dispatch(JobKey.of("parent"), new TreeMap<>(Map.of(key, value)), Opaque.NONE, 0);
    }

    private static Job job(String id) {
        return ONE.named(JobKey.of(id), id);
    }

    private static Command.Submit submission(Job job) {
        return new Command.Submit(job, Command.ANY_INDEX, 0);
    }

    private void submitAll(List<Job> jobs) {
        world.apply(new Command.Submit(
                jobs.stream().map(job -> submission(job).items().get(0)).toList()));
    }

    private void run(Job job) {
        place(job.key(), world.submit(job));
    }

    private void place(JobKey job, long evalId) {
        long version = world.state().job(job).version();
        Plan.Place place = new Plan.Place("g", 0, "n1", world.state().node("n1").specIndex(), version, false, null, 0);
        world.commitFully(world.plan(evalId, job, List.of(place), List.of(), Plan.DeploymentChange.NONE));
    }

    private void end(JobKey job, ClientStatus status) {
        world.report(world.state().allocationsOfJob(job).get(0), status, Health.UNKNOWN);
    }

    private Progress stored(JobKey job) {
        return RunOutcomes.TABLE.get(world.state(), job).value();
    }
}
