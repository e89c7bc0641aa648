package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.PlanCommitter;
import dev.steppe.archive.Archive;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.effort.Effort;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.leader.Decisions;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.DeploymentChange;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.ImageBytes;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateImage;
import dev.steppe.state.StateRecount;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No response depends on what was collected. Regions live through their own logs; before each response, a copy of the
 * region loses every row that may go, however young it is, and has to give the same one.
 */
final class CollectionSilenceTest {
    private static final int STEPS = 50;

    private long responseCount;
    private long removedCount;

    @Test
    @Tag("campaign")
    @Tag("effort")
    void changesNoResponseOfAPlanner() throws OperatingFault {
        int regionCount = Effort.times(15);
        for (int i = 0; i < regionCount; i++) {
            compareResponses(1_000_000 + i);
        }
        assertTrue(responseCount > 10L * regionCount, "answers " + responseCount);
        assertTrue(removedCount > 10L * regionCount, "removed rows " + removedCount);
    }

    /** The region itself forgets, nodes too, and goes on: each plan on what is left still holds. */
    @Test
    void leavesRegionsThatGoOn() {
        for (int seed = 1; seed <= 20; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            RegionHistory region = new RegionHistory(random);
            PlanCommitter queue = region.newCommitter();
            Planner planner = new Planner(PlannerConfig.DEFAULT);
            for (int step = 0; step < STEPS; step++) {
                region.disturb();
                if (random.nextInt(4) == 0) {
                    region.apply(everything(region.view(), true));
                    StateRecount.check(region.view(), nodeIds(region.view()));
                    assertEquals(
                            StateRecount.hashOf(region.view()), region.view().stateHash());
                }
                Evaluation evaluation = region.due();
                PlanAttempt attempt = planner.attempt(evaluation, region.view());
                assertEquals(
                        fresh(evaluation, region.view()),
                        said(attempt, region.view()),
                        "seed " + seed + " step " + step);
                Plan plan = attempt.plan();
                if (plan != null) {
                    queue.commit(plan, region::apply);
                }
                region.apply(conclusion(evaluation, attempt));
            }
        }
    }

    /** Whether somebody keeps what left the state makes no difference to it, nor to what is planned on it. */
    @Test
    void isTheSameWithAndWithoutAnArchive(@TempDir Path directory) throws OperatingFault {
        for (int seed = 1; seed <= 8; seed++) {
            Path folder = directory.resolve("archive-" + seed);
            try (Archive archive = new Archive(folder, seed, new HistoryLimits(10_000, 0))) {
                archive.open();
                SplittableRandom random = new SplittableRandom(seed);
                RegionHistory with = new RegionHistory(random.split(), archive.recorder());
                RegionHistory without = new RegionHistory(new SplittableRandom(seed).split());
                List<Allocation> collected = new ArrayList<>();
                for (int step = 0; step < STEPS; step++) {
                    StateView before = with.view();
                    List<Object> said = live(with, step);
                    assertEquals(live(without, step), said, "seed " + seed + " step " + step);
                    assertEquals(without.view().stateHash(), with.view().stateHash());
                    collected.addAll(missing(before, with.view()));
                }
                assertEquals(collected.size(), archive.rowCount());
                collected.forEach(row -> assertEquals(Optional.of(row), archive.find(row.id(), 0)));
            }
        }
    }

    /** One step; every third begins with a collection and nothing else. */
    private static List<Object> live(RegionHistory region, int step) {
        if (step % 3 == 0) {
            region.apply(everything(region.view(), true));
            return List.of();
        }
        region.disturb();
        Evaluation evaluation = region.due();
        PlanAttempt attempt = new Planner(PlannerConfig.DEFAULT).attempt(evaluation, region.view());
        List<Object> said = said(attempt, region.view());
        Plan plan = attempt.plan();
        if (plan != null) {
            region.newCommitter().commit(plan, region::apply);
        }
        region.apply(conclusion(evaluation, attempt));
        return said;
    }

    private static List<Allocation> missing(StateView before, StateView after) {
        List<Allocation> missing = new ArrayList<>();
        StateContent rows = before.content();
        for (int i = rows.allocationFrom(0); i != StateContent.NONE; i = rows.allocationFrom(i + 1)) {
            if (after.allocation(rows.allocationAt(i).id()) == null) {
                missing.add(rows.allocationAt(i));
            }
        }
        return missing;
    }

    /** A system job that lacks a node gets its blocked evaluation, as under a leader: planners rely on it. */
    private void compareResponses(long seed) throws OperatingFault {
        SplittableRandom random = new SplittableRandom(seed);
        RegionHistory region = new RegionHistory(random);
        region.apply(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL));
        PlanCommitter queue = region.newCommitter();
        for (int step = 0; step < STEPS; step++) {
            region.disturb();
            Evaluation evaluation = region.due();
            StateView view = region.view();
            StateView rest = collected(view);
            removedCount += rowCount(view) - rowCount(rest);
            PlanAttempt attempt = new Planner(PlannerConfig.DEFAULT).attempt(evaluation, view);
            assertEquals(said(attempt, rest), fresh(evaluation, rest), "seed " + seed + " step " + step);
            responseCount++;
            Plan plan = attempt.plan();
            if (plan != null) {
                queue.commit(plan, region::apply);
            }
            boolean isBlocked = evaluation.type() == JobType.SYSTEM;
            region.apply(conclusion(evaluation, attempt, isBlocked ? attempt.waiting() : Waiting.NONE));
        }
    }

    private static Command conclusion(Evaluation evaluation, PlanAttempt attempt) {
        return conclusion(evaluation, attempt, Waiting.NONE);
    }

    private static Command conclusion(Evaluation evaluation, PlanAttempt attempt, Waiting waiting) {
        return new Command.ConcludeEvaluations(
                RegionHistory.TERM,
                List.of(new Command.ConcludeEvaluations.Conclusion(
                        evaluation.id(), attempt.conclusion(), attempt.snapshotIndex(), attempt.failures(), waiting)));
    }

    private static List<Object> fresh(Evaluation evaluation, StateView view) {
        return said(new Planner(PlannerConfig.DEFAULT).attempt(evaluation, view), view);
    }

    /** What the response says of anything but rows that are not in {@code rest}: those it may still call lost. */
    private static List<Object> said(PlanAttempt attempt, StateView rest) {
        Plan plan = attempt.plan();
        if (plan == null) {
            return List.of(attempt.conclusion(), attempt.failures());
        }
        List<Plan.Stop> stops = new ArrayList<>(plan.stops());
        stops.removeIf(stop -> rest.allocation(stop.id()) == null);
        List<Object> effect = List.of(
                plan.places(),
                stops,
                plan.updates(),
                plan.deployment(),
                plan.marks(),
                plan.evictions(),
                plan.followUps());
        boolean isNone = effect.stream().allMatch(part -> part.equals(List.of()) || part.equals(DeploymentChange.NONE));
        return isNone
                ? List.of(attempt.conclusion(), attempt.failures())
                : List.of(plan.basis(), effect, attempt.conclusion(), attempt.failures());
    }

    /** A copy of the region after it lost what may go; nodes stay, as their order decides between equals. */
    private static StateView collected(StateView view) throws OperatingFault {
        AtomicReference<StateView> copy = new AtomicReference<>(view);
        EngineFsm fsm = new EngineFsm(copy::set);
        fsm.restore(ImageBytes.source(ImageBytes.of(new StateImage(view)), 1 << 16));
        long index = view.index() + 1;
        fsm.apply(
                new EntryPosition().at(index, RegionHistory.TERM, view.logTimeMs()),
                Decisions.of(everything(view, false), view, view.index(), view.logTimeMs()));
        fsm.applied(index, view.logTimeMs());
        return Objects.requireNonNull(copy.get());
    }

    /** A command that names every row, and takes all for old. */
    static Command.Collect everything(StateView view, boolean hasNodes) {
        StateContent rows = view.content();
        List<JobKey> jobs = new ArrayList<>();
        for (int i = rows.jobFrom(0); i != StateContent.NONE; i = rows.jobFrom(i + 1)) {
            jobs.add(rows.jobKeyAt(i));
        }
        List<AllocationId> allocations = new ArrayList<>();
        for (int i = rows.allocationFrom(0); i != StateContent.NONE; i = rows.allocationFrom(i + 1)) {
            allocations.add(rows.allocationAt(i).id());
        }
        List<Long> evaluations = new ArrayList<>();
        for (int i = rows.evaluationFrom(0); i != StateContent.NONE; i = rows.evaluationFrom(i + 1)) {
            evaluations.add(rows.evaluationAt(i).id());
        }
        List<Long> deployments = new ArrayList<>();
        for (int i = rows.deploymentFrom(0); i != StateContent.NONE; i = rows.deploymentFrom(i + 1)) {
            deployments.add(rows.deploymentAt(i).id());
        }
        long index = view.index();
        return new Command.Collect(
                new Cutoffs(index, index, index, index, index),
                jobs,
                allocations,
                evaluations,
                deployments,
                hasNodes ? List.copyOf(nodeIds(view)) : List.of());
    }

    private static Set<String> nodeIds(StateView view) {
        Set<String> ids = new TreeSet<>();
        for (int i = 0; i < view.nodeCount(); i++) {
            ids.add(view.nodeAt(i).node().id());
        }
        return ids;
    }

    private static long rowCount(StateView view) {
        StateContent rows = view.content();
        return (long) rows.allocationCount() + rows.evaluationCount() + rows.deploymentCount() + rows.jobCount();
    }
}
