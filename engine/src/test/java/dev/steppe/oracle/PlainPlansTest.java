package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.Job;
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
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Careless plans have the same result whether apply gets their columns from the planner or from the log. */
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
        CommandOutcome outcome = region.apply(new Command.SubmitJob(job, Command.ANY_INDEX, 0));
        return region.known(((CommandOutcome.JobRegistered) outcome).evalId());
    }

    private static TaskGroup plainGroup(String name, SplittableRandom random) {
        Task task = Task.of("run", "exec", 10 + random.nextInt(100), 32);
        return TaskGroup.of(name, 1 + random.nextInt(6), task).toBuilder()
                .diskMb(10)
                .build();
    }

    private static CommandOutcome.PlanOutcome commit(RegionHistory region, Plan plan) {
        Command.CommitPlans.Numbered numbered =
                new Command.CommitPlans.Numbered(region.log().size(), plan);
        CommandOutcome outcome = region.apply(new Command.CommitPlans(RegionHistory.TERM, List.of(numbered)));
        return ((CommandOutcome.PlansJudged) outcome).plans().get(0);
    }

    /** Plain placements on any nodes, whatever the groups need; some have a wrong number. */
    private static Plan careless(Evaluation evaluation, JobVersion job, StateView view, SplittableRandom random) {
        PlaceColumns.Builder places = new PlaceColumns.Builder(job.version() - (random.nextInt(10) == 0 ? 1 : 0), 0);
        for (TaskGroup group : job.spec().groups()) {
            for (int ordinal = -random.nextInt(2); ordinal <= group.count(); ordinal++) {
                NodeRow node = view.nodeAt(random.nextInt(view.nodeCount()));
                int fault = random.nextInt(30);
                places.add(
                        fault == 0 ? "unknown" : group.name(),
                        ordinal,
                        fault == 1 ? "unknown" : node.node().id(),
                        node.specIndex() + (fault == 2 ? 1 : 0),
                        fault == 3 ? random.nextInt(-9_000_000, 9_000_000) : random.nextInt(1_000_001));
            }
        }
        Deployment active = view.activeDeployment(job);
        Plan.Basis basis = new Plan.Basis(
                job.indexes().createIndex(),
                job.version(),
                job.indexes().placementIndex(),
                active == null ? 0 : active.id(),
                active == null ? 0 : active.modifyIndex());
        return new Plan(
                evaluation.id(),
                job.key(),
                basis,
                job.spec().allAtOnce(),
                places.build(),
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE);
    }
}
