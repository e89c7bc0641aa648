package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateRecount;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shortcuts for new jobs and single placements change no outcome, row, journal or hash. */
final class ShortcutsTest {
    private static final int REGIONS = 60;
    private static final int STEPS = 16;
    private static final int FAULTS = 20;
    private static final List<JobType> TYPES = List.of(JobType.values());

    private SplittableRandom random = new SplittableRandom(0);
    private long sequence;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void giveTheResultsOfTheGeneralPath(int level) {
        long shortcutCount = 0;
        long planCount = 0;
        for (int seed = 1; seed <= REGIONS; seed++) {
            random = new SplittableRandom(seed);
            sequence = 0;
            shortcutCount += compare(region().log(), level, "seed " + seed);
            planCount += sequence;
        }
        assertTrue(
                shortcutCount > 300 && planCount - shortcutCount > 300, shortcutCount + " of " + planCount + " plans");
    }

    /** Returns how many plans took the shortcut. */
    private static long compare(List<RegionHistory.Entry> log, int level, String seed) {
        StateStore expected = RecordedLog.emptyState(level);
        StateStore actual = RecordedLog.emptyState(level);
        EngineFsm general = EngineFsm.withoutShortcuts(expected, view -> {});
        EngineFsm fast = new EngineFsm(actual, view -> {});
        CommandCodec codec = new CommandCodec();
        ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        long index = 0;
        for (RegionHistory.Entry entry : log) {
            EntryPosition at = new EntryPosition().at(++index, RegionHistory.TERM, entry.nowMs());
            String where = seed + " entry " + index;
            int lengthBytes = codec.encode(entry.command(), bytes, 0);
            assertEquals(general.apply(at, entry.command()), fast.apply(at, bytes, 0, lengthBytes), where);
            general.applied(index, entry.nowMs());
            fast.applied(index, entry.nowMs());
            assertEquals(general.stateHash(), fast.stateHash(), where);
            assertEquals(changesIn(expected.view()), changesIn(actual.view()), where);
        }
        assertEquals(StateRecount.answers(expected.tx()), StateRecount.answers(actual.tx()), seed);
        assertEquals(0, general.shortcutCount());
        return fast.shortcutCount();
    }

    private static List<Object> changesIn(StateView view) {
        List<Object> changes = new ArrayList<>(view.journal().allocationRows());
        for (JobKey job : view.journal().jobs()) {
            changes.add(List.of(job, view.jobVersions(job), view.evaluationsOfJob(job), view.allocationsOfJob(job)));
        }
        for (long evalId : view.journal().evaluations()) {
            changes.add(view.evaluation(evalId));
        }
        view.journal().forEachNode(node -> changes.add(List.of(node, view.freeCpuMhz(node), view.liveCountOn(node))));
        return changes;
    }

    /** Jobs come in batches, something befalls them, and each gets one or two careless plans. */
    private RegionHistory region() {
        RegionHistory region = new RegionHistory(random);
        for (int step = 0; step < STEPS; step++) {
            region.disturb();
            List<Submission> jobs = new ArrayList<>();
            for (int i = random.nextInt(6); i >= 0; i--) {
                JobKey key = JobKey.of("new" + (random.nextInt(12) == 0 ? random.nextInt(step + 1) : step) + "-" + i);
                jobs.add(new Submission(job(key), Command.ANY_INDEX, random.nextLong(1L << 42)));
            }
            List<Evaluation> evaluations = new ArrayList<>();
            for (CommandOutcome outcome :
                    ((CommandOutcome.JobsRegistered) region.apply(new Command.Submit(jobs))).jobs()) {
                if (outcome instanceof CommandOutcome.JobRegistered registered) {
                    evaluations.add(region.known(registered.evalId()));
                }
            }
            evaluations.forEach(evaluation -> interfere(region, evaluation));
            List<Numbered> plans = new ArrayList<>();
            for (Evaluation evaluation : evaluations) {
                JobVersion job = region.view().job(evaluation.job());
                for (int i = random.nextInt(4) / 3; job != null && i >= 0; i--) {
                    plans.add(new Numbered(++sequence, careless(evaluation, job, region.view())));
                }
            }
            region.apply(new Command.CommitPlans(RegionHistory.TERM, plans));
        }
        return region;
    }

    private Job job(JobKey key) {
        if (random.nextInt(3) == 0) {
            return new JobDraw(random).job(key, TYPES.get(random.nextInt(TYPES.size())));
        }
        Task task = Task.of("run", "exec", random.nextInt(10) == 0 ? 3_000 : 10, 16);
        TaskGroup first =
                TaskGroup.of("a", random.nextInt(8) == 0 ? 0 : 2, task).withDiskMb(10);
        Job job = Job.batch(key.id(), first, TaskGroup.of("b", 1, task));
        return switch (random.nextInt(16)) {
            case 0 -> job.withType(JobType.SERVICE);
            case 1 -> job.withNodePool(NodeDraw.OTHER_POOL);
            case 2 -> job.withAllAtOnce(true);
            default -> job.withNodePool(Job.ALL_POOL);
        };
    }

    private void interfere(RegionHistory region, Evaluation evaluation) {
        JobKey job = evaluation.job();
        switch (random.nextInt(50)) {
            case 0 -> region.apply(new Command.StopJob(job));
            case 1 -> region.apply(new Command.PurgeJob(job, 0));
            case 2 -> region.apply(new Command.EvaluateJob(job, false));
            case 3 -> region.apply(new Command.TagVersion(job, 0, "tag"));
            case 4 ->
                region.apply(new Command.ConcludeEvaluations(
                        RegionHistory.TERM,
                        List.of(new Command.ConcludeEvaluations.Conclusion(
                                evaluation.id(), Evaluation.Status.CANCELED, 0, List.of()))));
            case 5 ->
                region.apply(new Command.WriteKeyValues(List.of(
                        Quota.TABLE.put("q", Quota.of(QuotaLimit.of(0, 40)), Command.ANY_INDEX),
                        Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX))));
            case 6, 7, 8, 9 ->
                region.apply(
                        new Command.WriteKeyValues(List.of(Quota.ASSIGNMENTS.delete("default", Command.ANY_INDEX))));
            default -> {}
        }
    }

    /** One placement on any node, for the job's latest evaluation or an earlier one; every third plan has a fault. */
    private Plan careless(Evaluation first, JobVersion job, StateView view) {
        int fault = random.nextInt(3 * FAULTS);
        List<Evaluation> evaluations = view.evaluationsOfJob(job.key());
        long evalId = random.nextBoolean()
                ? first.id()
                : evaluations.get(evaluations.size() - 1).id();
        TaskGroup group =
                job.spec().groups().get(random.nextInt(job.spec().groups().size()));
        NodeRow node = view.nodeAt(random.nextInt(view.nodeCount()));
        Plan.Place place = new Plan.Place(
                fault == 0 ? "unknown" : group.name(),
                fault == 1 ? -1 : fault == 2 ? group.count() : 0,
                fault == 3 ? "unknown" : node.node().id(),
                node.specIndex() + (fault == 4 ? 1 : 0),
                job.version() + (fault == 5 ? 1 : 0),
                fault == 6,
                null,
                fault == 7 ? -Plan.Place.SCORE_MAX : random.nextInt(1_000_001));
        Plan.Basis basis = new Plan.Basis(
                job.indexes().createIndex() + (fault == 8 ? 1 : 0),
                job.version() + (fault == 9 ? 1 : 0),
                job.indexes().placementIndex() + (fault == 10 ? 1 : 0),
                fault == 11 ? 1 : 0,
                fault == 12 ? 1 : 0);
        AllocationId unknown = new AllocationId(RegionHistory.TERM, 0);
        Plan plan = new Plan(
                evalId + (fault == 13 ? 1 : 0),
                job.key(),
                basis,
                job.spec().allAtOnce() != (fault == 14),
                List.of(
                        fault == 9
                                ? place.toBuilder()
                                        .jobVersion(basis.jobVersion())
                                        .build()
                                : place),
                fault == 15 ? List.of(new Plan.Stop(unknown, false, Plan.StopReason.NOT_NEEDED)) : List.of(),
                List.of(),
                fault == 16 ? new Plan.DeploymentChange(List.of(), 0, true) : Plan.DeploymentChange.NONE);
        return plan.concludingAt(
                fault == 17 ? 0 : fault == 18 ? first.createIndex() - 1 : view.index() + (fault == 19 ? 9 : 0));
    }
}
