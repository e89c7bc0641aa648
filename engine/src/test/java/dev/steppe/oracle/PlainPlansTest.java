package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateRecount;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.verify.PlanVerdict;
import dev.steppe.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Careless plans have the same result however their placements reach apply. */
final class PlainPlansTest {
    private static final int REGIONS = 16;
    private static final int STEPS = 40;

    private int placedCount;
    private int refusedCount;

    @Test
    void handedAndDecodedPlansComeToTheSameState() {
        CommandCodec codec = new CommandCodec();
        ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        for (int seed = 1; seed <= REGIONS; seed++) {
            RegionHistory region = region(new SplittableRandom(seed));
            StateStore ofHanded = new StateStore();
            StateStore ofDecoded = new StateStore();
            EngineFsm handed = new EngineFsm(ofHanded, view -> {});
            EngineFsm decoded = new EngineFsm(ofDecoded, view -> {});
            long index = 0;
            for (RegionHistory.Entry entry : region.log()) {
                EntryPosition at = new EntryPosition().at(++index, RegionHistory.TERM, entry.nowMs());
                assertEquals(
                        handed.apply(at, entry.command()),
                        decoded.apply(at, bytes, 0, codec.encode(entry.command(), bytes, 0)),
                        "seed " + seed + " entry " + index);
                assertEquals(handed.stateHash(), decoded.stateHash(), "seed " + seed + " entry " + index);
            }
            assertEquals(StateRecount.answers(ofHanded.tx()), StateRecount.answers(ofDecoded.tx()));
            ofHanded.tx()
                    .forEachJob(job -> assertEquals(
                            ofHanded.tx().allocationsOfJob(job.key()),
                            ofDecoded.tx().allocationsOfJob(job.key())));
        }
        assertTrue(placedCount > 100 && refusedCount > 100, placedCount + " placed, " + refusedCount + " refused");
    }

    /** Placements that repeat the one before are verified and written by a shorter way. */
    @Test
    void runsOnOneNodeHaveTheResultOfAPlanForEachPlacement() {
        int repeatCount = 0;
        for (int seed = 1; seed <= 10 * REGIONS; seed++) {
            RegionHistory together = shortRegion(seed);
            RegionHistory singly = shortRegion(seed);
            Evaluation evaluation = together.due();
            singly.due();
            JobVersion job = together.view().job(evaluation.job());
            if (job == null || job.spec().allAtOnce()) {
                continue;
            }
            Plan plan = careless(evaluation, job, together.view(), new SplittableRandom(seed));
            PlanVerdict verdict = new PlanVerifier()
                    .verify(plan, together.view(), together.view().logTimeMs());
            commit(together, plan);
            PlaceColumns places = PlaceColumns.of(plan.places());
            for (int row = 0; row < places.size(); row++) {
                Plan single = plan.toBuilder()
                        .basis(basisOf(singly.view().job(job.key()), singly.view()))
                        .places(List.of(places.get(row)))
                        .build();
                assertEquals(
                        verdict.acceptsPlace(row) ? 1 : 0,
                        commit(singly, single).placedCount(),
                        "seed " + seed + " row " + row);
                repeatCount += row > 0 && places.repeats(row) && verdict.acceptsPlace(row - 1) ? 1 : 0;
            }
            assertEquals(summary(singly.view(), job.key()), summary(together.view(), job.key()), "seed " + seed);
        }
        assertTrue(repeatCount > 100, repeatCount + " repeats");
    }

    private static RegionHistory shortRegion(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RegionHistory region = new RegionHistory(random);
        for (int step = 0; step < seed % 4; step++) {
            region.disturb();
        }
        submitPlainJob(region, random);
        return region;
    }

    /** What does not depend on the indexes of entries. */
    private static List<Object> summary(StateView view, JobKey job) {
        List<Object> summary = new ArrayList<>();
        view.allocationsOfJob(job)
                .forEach(row ->
                        summary.add(List.of(row.slot(), row.nodeId(), row.score(), row.resources(), row.origin())));
        for (int node = 0; node < view.nodeCount(); node++) {
            summary.add(List.of(
                    view.freeCpuMhz(node), view.freeMemoryMb(node), view.freeDiskMb(node), view.liveCountOn(node)));
        }
        return summary;
    }

    /** Each evaluation gets a careless plan, and then mostly the planner's. */
    private RegionHistory region(SplittableRandom random) {
        RegionHistory region = new RegionHistory(random);
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (int step = 0; step < STEPS; step++) {
            region.disturb();
            Evaluation evaluation = random.nextInt(3) == 0 ? submitPlainJob(region, random) : region.due();
            JobVersion job = region.view().job(evaluation.job());
            if (job != null) {
                CommandOutcome.PlanOutcome outcome = commit(region, careless(evaluation, job, region.view(), random));
                placedCount += outcome.placedCount();
                refusedCount += outcome.refusedCount();
            }
            Plan plan = random.nextBoolean()
                    ? planner.attempt(evaluation, region.view()).plan()
                    : null;
            if (plan != null) {
                commit(region, plan);
            }
        }
        return region;
    }

    private static Evaluation submitPlainJob(RegionHistory region, SplittableRandom random) {
        Job job = Job.batch("plain" + random.nextInt(8), plainGroup("a", random), plainGroup("b", random));
        CommandOutcome outcome = region.apply(new Command.Submit(job, Command.ANY_INDEX, 0));
        return region.known(((CommandOutcome.JobRegistered) outcome).evalId());
    }

    private static TaskGroup plainGroup(String name, SplittableRandom random) {
        Task task = Task.of("run", "exec", 10 + random.nextInt(400), 32);
        return TaskGroup.of(name, 1 + random.nextInt(12), task).withDiskMb(10);
    }

    private static CommandOutcome.PlanOutcome commit(RegionHistory region, Plan plan) {
        Command.CommitPlans.Numbered numbered =
                new Command.CommitPlans.Numbered(region.log().size(), plan);
        CommandOutcome outcome = region.apply(new Command.CommitPlans(RegionHistory.TERM, List.of(numbered)));
        return ((CommandOutcome.PlansJudged) outcome).plans().get(0);
    }

    /** Plain placements on any nodes, mostly several in a row, whatever the groups need; some have a wrong number. */
    private static Plan careless(Evaluation evaluation, JobVersion job, StateView view, SplittableRandom random) {
        PlaceColumns.Builder places = new PlaceColumns.Builder(job.version() - (random.nextInt(10) == 0 ? 1 : 0), 0);
        NodeRow node = view.nodeAt(0);
        for (TaskGroup group : job.spec().groups()) {
            boolean repeatsAName = random.nextBoolean();
            for (int ordinal = -random.nextInt(2); ordinal <= group.count(); ordinal++) {
                node = random.nextInt(4) == 0 ? view.nodeAt(random.nextInt(view.nodeCount())) : node;
                int fault = random.nextInt(30);
                places.add(
                        fault == 0 ? "unknown" : group.name(),
                        fault == 4
                                ? random.nextInt(-1, group.count() + 2)
                                : repeatsAName ? Math.max(0, ordinal - 1) : ordinal,
                        fault == 1 ? "unknown" : node.node().id(),
                        node.specIndex() + (fault == 2 ? 1 : 0),
                        fault == 3 ? -Plan.Place.SCORE_MAX : random.nextInt(1_000_001));
            }
        }
        return new Plan(
                evaluation.id(),
                job.key(),
                basisOf(job, view),
                job.spec().allAtOnce(),
                places.build(),
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE);
    }

    private static Plan.Basis basisOf(JobVersion job, StateView view) {
        Deployment active = view.activeDeployment(job);
        return new Plan.Basis(
                job.indexes().createIndex(),
                job.version(),
                job.indexes().placementIndex(),
                active == null ? 0 : active.id(),
                active == null ? 0 : active.modifyIndex());
    }
}
