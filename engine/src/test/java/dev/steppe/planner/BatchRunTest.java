package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.SubmissionPreview;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.reconcile.EndedAllocations;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.server.SteppedRegion;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When finished batch work runs again, and when it does not. */
final class BatchRunTest {
    private SteppedRegion region;
    private JobKey key = JobKey.of("report");
    private History.Tasks tasks = History.Tasks.UNHEARD;

    @BeforeEach
    void open() throws OperatingFault {
        region = SteppedRegion.builder().open();
        write(new Command.RegisterNodes(List.of(EngineWorld.node("a", 2_000), EngineWorld.node("b", 2_000))));
    }

    @AfterEach
    void close() {
        region.close();
    }

    private static Job job(JobType type, int count, String release) {
        return JobFixture.job("report", JobFixture.group("work", count, Update.NONE, release))
                .withType(type);
    }

    private static Job batch(int count, String release) {
        return job(JobType.BATCH, count, release);
    }

    private CommandOutcome write(Command command) {
        CommandOutcome outcome = region.write(command);
        assertTrue(!(outcome instanceof CommandOutcome.Refused), outcome::toString);
        region.settle();
        return outcome;
    }

    private void submit(Job job) {
        write(new Command.Submit(job, Command.ANY_INDEX, 0));
    }

    private void scale(int count) {
        write(new Command.ScaleGroup(key, "work", count, Command.ANY_INDEX, 0));
    }

    private void revert(long version) {
        write(new Command.RevertJob(key, version, Command.ANY_INDEX, 0));
    }

    private List<Allocation> live() {
        return region.view().cursorOfJob(key).liveRecords();
    }

    private List<Integer> liveNames() {
        return live().stream().map(row -> row.slot().ordinal()).sorted().toList();
    }

    private void report(List<Allocation> rows, ClientStatus client) {
        for (Allocation row : rows) {
            write(Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), client, Health.UNKNOWN, tasks))));
        }
    }

    /** Completes all live allocations, and returns their names. */
    private List<Integer> finish() {
        List<Integer> names = liveNames();
        report(live(), ClientStatus.COMPLETE);
        return names;
    }

    private void collect() {
        long now = region.view().index();
        write(new Command.Collect(
                new Cutoffs(now, now, 0, now, 0),
                List.of(),
                region.view().allocationsOfJob(key).stream().map(Allocation::id).toList(),
                List.of(),
                List.of(),
                List.of()));
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH", "SYSBATCH"})
    void runsAgainAfterAChangeARevertOrAStop(JobType type) {
        submit(job(type, 1, "monday"));
        List<Integer> all = finish();
        assertEquals(type == JobType.BATCH ? List.of(0) : List.of(0, 0), all);
        submit(job(type, 1, "monday"));
        assertEquals(List.of(), finish(), "unchanged");

        submit(job(type, 1, "tuesday"));
        assertEquals(all, finish(), "other tasks");
        revert(0);
        assertEquals(all, finish(), "the earlier tasks");
        write(new Command.StopJob(key));
        submit(job(type, 1, "monday"));
        assertEquals(all, finish(), "stopped and run again");
        submit(job(type, 1, "monday")
                .withConstraints(List.of(new Constraint("${node.datacenter}", Constraint.Operator.EQUAL, "dc1"))));
        assertEquals(List.of(), finish(), "another constraint");

        collect();
        assertEquals(all.size(), region.view().allocationCountOf(key), "earlier runs are collected");
        write(new Command.EvaluateJob(key, true));
        assertEquals(List.of(), finish());
        write(new Command.PurgeJob(key, 0));
        assertNull(BatchRun.TABLE.stored(region.view(), key));
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH", "SYSBATCH"})
    void priorityRepeatsNothingAfterTheVersionOfTheWorkIsGone(JobType type) {
        submit(job(type, 1, "monday"));
        submit(job(type, 1, "tuesday"));
        finish();
        for (int priority = 60; priority < 70; priority++) {
            submit(job(type, 1, "tuesday").withPriority(priority));
            collect();
            assertEquals(List.of(), liveNames());
        }
        assertNull(region.view().jobVersion(key, 1));
        submit(job(type, 1, "friday"));
        assertTrue(!live().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachNameRunsOnceHoweverTheCountChanges(boolean reportsTasks) {
        tasks = reportsTasks ? new History.Tasks(1, true, 0) : History.Tasks.UNHEARD;
        submit(batch(3, "monday"));
        assertEquals(List.of(0, 1, 2), finish());
        scale(1);
        collect();
        scale(0);
        collect();
        revert(0);
        assertEquals(List.of(), finish());
        submit(batch(5, "monday"));
        assertEquals(List.of(3, 4), finish());
    }

    @Test
    void finishedWorkBeyondTheCountStandsInForNoOther() {
        submit(batch(4, "monday"));
        List<Allocation> rows = live();
        report(rows, ClientStatus.RUNNING);
        report(rows.subList(3, 4), ClientStatus.COMPLETE);
        scale(2);
        assertEquals(List.of(0, 1), liveNames());

        report(rows.subList(2, 3), ClientStatus.COMPLETE); // It was killed.
        scale(4);
        assertEquals(List.of(0, 1, 2), liveNames());
    }

    private static UnaryOperator<Job> inGroup(UnaryOperator<TaskGroup> change) {
        return job -> job.withGroups(List.of(change.apply(job.groups().get(0))));
    }

    private static UnaryOperator<Job> inTask(UnaryOperator<Task> change) {
        return job -> {
            Task task = job.groups().get(0).tasks().get(0);
            return inGroup(group -> group.withTasks(List.of(change.apply(task))))
                    .apply(job);
        };
    }

    private static SortedMap<String, String> meta(String key, String value) {
        return new TreeMap<>(Map.of(key, value));
    }

    /** Submits the changes one on top of the other, and collects what may go; each must run {@code wanted}. */
    private void assertEachRuns(List<Integer> wanted, Job first, List<UnaryOperator<Job>> changes) {
        Job job = first;
        for (int i = 0; i < changes.size(); i++) {
            job = changes.get(i).apply(job);
            submit(job);
            assertEquals(i + 1, region.view().job(key).version());
            assertEquals(wanted, finish(), "change " + i);
            collect();
            assertEquals(Progress.Outcome.SUCCEEDED, progress().outcome(), "change " + i);
        }
    }

    private Progress progress() {
        return ProgressReader.of(region.view(), region.view().job(key));
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH", "SYSBATCH"})
    void whereWhenAndWithHowMuchRepeatsNothingOverMoreVersionsThanAreKept(JobType type) {
        Job job = job(type, 1, "monday");
        submit(job);
        int count = finish().size();
        Constraint inDc1 = new Constraint("${node.datacenter}", Constraint.Operator.EQUAL, "dc1");
        GroupPolicies policies = job.groups().get(0).policies();
        assertEachRuns(
                List.of(),
                job,
                List.of(
                        each -> each.withConstraints(List.of(inDc1)),
                        each -> each.withName("Report"),
                        each -> each.withDatacenters(List.of("dc1")),
                        each -> each.withNodePool(Job.ALL_POOL),
                        each -> each.withOpaque(Opaque.of("{\"UI\":{\"Description\":\"x\"}}")),
                        inGroup(group -> group.withPolicies(new GroupPolicies(
                                policies.reschedule(), policies.migrate(), policies.disconnect(), 60_000, null))),
                        inGroup(group -> group.withDiskMb(200).withMeta(meta("steppe_score_disk", "true"))),
                        inGroup(group -> group.withLoose(Opaque.of("{\"Services\":[{\"Name\":\"x\"}]}"))),
                        inTask(task -> task.withCpuMhz(600).withMemoryMb(512)),
                        inTask(task -> task.withNeeds(new TaskNeeds(0, 1_024, 0, List.of()))),
                        inTask(task -> task.withMeta(meta("steppe_amount_slots", "0"))),
                        inTask(task -> task.withLife(new TaskLife(TaskLife.Phase.MAIN, false, false, 9_000)))));
        assertNull(region.view().jobVersion(key, 0));
        assertEquals(count, progress().succeededCount());

        write(new Command.RegisterNodes(List.of(EngineWorld.node("late", 2_000))));
        assertEquals(List.of(), liveNames(), "the run stays over");
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH", "SYSBATCH"})
    void whatATaskDoesRepeatsItsWork(JobType type) {
        Job job = job(type, 1, "monday");
        submit(job);
        assertEachRuns(
                finish(),
                job,
                List.of(
                        inTask(task -> task.withOpaque(Opaque.of("{\"User\":\"ann\"}"))),
                        inTask(task -> task.withName("renamed")),
                        inTask(task -> task.withLife(new TaskLife(TaskLife.Phase.MAIN, false, true, 5_000))),
                        inGroup(group -> group.withOpaque(Opaque.of("{\"Consul\":{\"Cluster\":\"x\"}}"))),
                        each -> each.withMeta(meta("day", "1")),
                        inGroup(group -> group.withMeta(meta("day", "2"))),
                        inTask(task -> task.withMeta(meta("day", "3")))));
    }

    @Test
    void driverVolumesAndPayloadAreWorkAndHiddenMetaIsNot() {
        Job job = inTask(task -> task.withMeta(meta("day", "1"))).apply(batch(1, "monday"));
        Predicate<UnaryOperator<Job>> continues =
                change -> BatchRun.continues(region.view(), JobFixture.row(job, 0), change.apply(job));
        VolumeAsk volume = new VolumeAsk("data", VolumeAsk.Kind.HOST, "data", false, "", "", false, false);
        assertFalse(continues.test(inTask(task -> task.withDriver("docker"))));
        assertFalse(continues.test(
                inGroup(group -> group.withNeeds(new GroupNeeds(NetworkAsk.NONE, List.of(volume), false, false)))));
        assertFalse(continues.test(each -> each.withOpaque(Opaque.of("{\"Payload\":\"eA==\"}"))));
        assertFalse(continues.test(each -> each.withOpaque(Opaque.of("no JSON"))));
        assertTrue(continues.test(each -> each.withMeta(meta("day", "2"))));
        assertTrue(continues.test(each -> each.afterSuccessOf("other")));
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH", "SYSBATCH"})
    void moreResourcesRunOnlyWhatHasFailed(JobType type) {
        Job job = job(type, type == JobType.BATCH ? 2 : 1, "monday");
        submit(job);
        report(live().subList(0, 1), ClientStatus.COMPLETE);
        for (int attempt = 0; attempt < 2; attempt++) {
            report(live(), ClientStatus.FAILED);
            region.advance(6_000);
        }
        assertEquals(Progress.Outcome.FAILED, progress().outcome());

        submit(inTask(task -> task.withMemoryMb(512)).apply(job));
        assertEquals(1, live().size());
        assertEquals(List.of(), live().get(0).history().tracker().attempts());
        finish();
        assertEquals(Progress.Outcome.SUCCEEDED, progress().outcome());
        assertEquals(2, progress().succeededCount());
    }

    @Test
    void failedSysbatchWorkThatFindsNoNodeIsNoSuccess() {
        Job job = job(JobType.SYSBATCH, 1, "monday");
        submit(job);
        report(live(), ClientStatus.FAILED);
        submit(job.withDatacenters(List.of("elsewhere")));
        assertEquals(Progress.Outcome.UNFINISHED, progress().outcome());
    }

    private static Job film(JobType type, String audio, String video) {
        return JobFixture.job(
                        "report",
                        JobFixture.group("audio", 1, Update.NONE, audio),
                        JobFixture.group("video", 1, Update.NONE, video))
                .withType(type);
    }

    /** Submits the job, completes what it runs, and collects what may go; returns the groups that ran. */
    private List<String> groupsRunBy(Job job) {
        submit(job);
        List<String> groups = live().stream()
                .map(row -> row.slot().group())
                .distinct()
                .sorted()
                .toList();
        finish();
        collect();
        write(new Command.EvaluateJob(key, false));
        assertEquals(List.of(), live());
        assertEquals(Progress.Outcome.SUCCEEDED, progress().outcome());
        return groups;
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH", "SYSBATCH"})
    void changeOfOneGroupKeepsTheWorkOfTheOther(JobType type) {
        assertEquals(List.of("audio", "video"), groupsRunBy(film(type, "a", "0")));
        int count = region.view().allocationCountOf(key);
        for (int cut = 1; cut <= 8; cut++) {
            assertEquals(List.of("video"), groupsRunBy(film(type, "a", "" + cut)));
            assertEquals(count, progress().succeededCount());
            assertEquals(count, region.view().allocationCountOf(key), "only replaced work is collected");
        }
        assertEquals(List.of("audio"), groupsRunBy(film(type, "b", "8")));

        Job silent = film(type, "b", "8");
        assertEquals(List.of(), groupsRunBy(silent.withGroups(silent.groups().subList(1, 2))));
        assertEquals(count / 2, region.view().allocationCountOf(key), "a removed group is collected");
        assertEquals(List.of("audio"), groupsRunBy(silent));
    }

    @Test
    void gangRepeatsAllItsGroups() {
        groupsRunBy(film(JobType.BATCH, "a", "0").withAllAtOnce(true));
        assertEquals(
                List.of("audio", "video"),
                groupsRunBy(film(JobType.BATCH, "a", "1").withAllAtOnce(true)));
    }

    @Test
    void newDependencyOfTheSameWorkIsAwaited() {
        submit(batch(1, "monday").named(JobKey.of("other"), "other"));
        submit(batch(1, "monday"));
        finish();
        submit(batch(2, "monday").afterSuccessOf("other"));
        assertEquals(List.of(), live());

        report(region.view().allocationsOfJob(JobKey.of("other")), ClientStatus.COMPLETE);
        region.advance(1_000);
        assertEquals(List.of(1), liveNames());
    }

    @ParameterizedTest
    @EnumSource(names = {"BATCH", "SYSBATCH"})
    void moreMemoryRepeatsWorkAtLevel3AndNotAfterTheRaise(JobType type) {
        EngineWorld world = EngineWorld.atLevel0();
        world.apply(new Command.RaiseLevel(3));
        world.nodes(EngineWorld.node("a", 2_000));
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        ToIntFunction<Job> run = job -> {
            Plan plan = planner.attempt(world.submit(job), world.view()).plan();
            if (plan != null) {
                world.commit(plan);
                world.live(key).forEach(row -> world.report(row, ClientStatus.COMPLETE, Health.UNKNOWN));
            }
            return plan == null ? 0 : plan.places().size();
        };
        Job job = job(type, 1, "monday");
        Job larger = inTask(task -> task.withMemoryMb(512)).apply(job);
        Job named = larger.withName("Report");
        assertEquals(1, run.applyAsInt(job));
        assertEquals(1, run.applyAsInt(larger));
        assertEquals(type == JobType.BATCH ? 1 : 0, run.applyAsInt(named));

        assertInstanceOf(CommandOutcome.Done.class, world.apply(new Command.RaiseLevel(4)));
        assertEquals(0, run.applyAsInt(named));
        assertEquals(0, run.applyAsInt(job));
        assertEquals(1, run.applyAsInt(job(type, 1, "tuesday")));
    }

    @Test
    void childHasARunOfItsOwn() {
        Lineage.Parameterized rule = new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(), List.of());
        Lineage lineage = new Lineage(null, rule, "", false);
        submit(batch(2, "monday").withLineage(lineage));
        write(new Command.Dispatch(key, new TreeMap<>(), Opaque.NONE, 0));
        key = region.view().childrenOf(key).get(0).key();
        assertEquals(List.of(0, 1), finish());

        submit(batch(2, "tuesday").withLineage(lineage));
        scale(1);
        scale(3);
        assertEquals(List.of(2), finish());
    }

    @Test
    void dryRunForetellsANewRun() {
        submit(batch(2, "monday"));
        finish();
        Evaluation evaluation = region.view().evaluationsOfJob(key).get(0);
        for (String release : List.of("monday", "tuesday")) {
            Explanation explanation = new Planner(PlannerConfig.DEFAULT)
                    .explain(
                            evaluation,
                            region.view(),
                            SubmissionPreview.version(region.view(), batch(3, release)),
                            Claims.NONE,
                            QueuePosition.LAST);
            assertEquals(
                    release.equals("monday") ? 1 : 3,
                    explanation.attempt().plan().places().size());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "COMPLETE"})
    void forcedRescheduleRunsWhatADrainHasKilled(ClientStatus reported) {
        submit(batch(4, "monday"));
        List<Allocation> rows = live();
        report(rows, ClientStatus.RUNNING);
        write(new Command.DrainNodes(List.of(rows.get(0).nodeId()), DrainSpec.atOnce()));
        region.advance(5_000);
        List<Allocation> killed = region.view().cursorOfJob(key).records(row -> row.isShuttingDown());
        report(killed, reported);
        write(new Command.EvaluateJob(key, false));
        assertTrue(!killed.isEmpty() && live().size() == 4 - killed.size());
        assertEquals(killed.size(), drainedCount());

        write(new Command.EvaluateJob(key, true));
        assertEquals(List.of(0, 1, 2, 3), liveNames());
        assertEquals(0, drainedCount());
        killed.forEach(row ->
                assertNotNull(region.view().allocation(row.id()).history().next()));
    }

    private int drainedCount() {
        return region.view()
                .countOfJob(key, row -> EndedAllocations.isDrained(region.view().job(key), row));
    }

    @Test
    void upgradeStartsNoVersionThatWasLeftDone() {
        EngineWorld world = EngineWorld.atLevel0();
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        world.nodes(EngineWorld.node("a", 2_000));
        world.commit(
                planner.attempt(world.submit(batch(2, "monday")), world.view()).plan());
        world.live(key).forEach(row -> world.report(row, ClientStatus.COMPLETE, Health.UNKNOWN));
        Evaluation evaluation = world.submit(batch(2, "tuesday"));

        assertInstanceOf(CommandOutcome.Done.class, world.apply(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL)));
        assertNull(planner.attempt(evaluation, world.view()).plan());
        Plan scaled =
                planner.attempt(world.submit(batch(3, "tuesday")), world.view()).plan();
        assertEquals(1, scaled.places().size());
        Plan changed =
                planner.attempt(world.submit(batch(3, "friday")), world.view()).plan();
        assertEquals(3, changed.places().size());
    }
}
