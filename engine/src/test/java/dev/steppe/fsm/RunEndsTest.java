package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.JobGate;
import dev.steppe.keyvalue.RunOutcomes;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.DependencyStatus;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
        Report report = new Report(id, ClientStatus.COMPLETE, Health.UNKNOWN).withEnding(Allocation.Outcome.STOPPED);

        world.apply(new Command.ReportAllocations("n1", List.of(report)));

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
        world.apply(new Command.ReportAllocations(
                "large",
                rows.subList(1, rows.size()).stream()
                        .map(row -> new Report(row.id(), ClientStatus.FAILED, Health.UNKNOWN))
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
                List.of("its release", "the success of job first"),
                JobGate.of(world.state(), SECOND).reasons(world.state(), SECOND));
        world.apply(new Command.SettleDependencies(List.of(JobKey.of("doomed"))));
        assertEquals("broken", stored(JobKey.of("doomed")).failedDependency());
        end(FIRST, ClientStatus.COMPLETE);
        assertFalse(JobGate.of(world.state(), SECOND).awaitsJobs());
        world.apply(new Command.PurgeJob(JobKey.of("done"), 0));
        assertEquals(Outcome.SUCCEEDED, stored(JobKey.of("done")).outcome());
    }

    private static Job job(String id) {
        return ONE.named(JobKey.of(id), id);
    }

    private static Command.SubmitJob submission(Job job) {
        return new Command.SubmitJob(job, Command.ANY_INDEX, 0);
    }

    private void submitAll(List<Job> jobs) {
        world.apply(new Command.SubmitJobs(
                jobs.stream().map(RunEndsTest::submission).toList()));
    }

    private void run(Job job) {
        long evalId = world.submit(job);
        Plan.Place place = new Plan.Place("g", 0, "n1", world.state().node("n1").specIndex(), 0, false, null, 0);
        world.commitFully(world.plan(evalId, job.key(), List.of(place), List.of(), Plan.DeploymentChange.NONE));
    }

    private void end(JobKey job, ClientStatus status) {
        world.report(world.state().allocationsOfJob(job).get(0), status, Health.UNKNOWN);
    }

    private Progress stored(JobKey job) {
        return RunOutcomes.TABLE.get(world.state(), job).value();
    }
}
