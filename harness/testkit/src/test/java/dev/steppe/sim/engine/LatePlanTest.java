package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.ProposalListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome.Failure;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A plan reaches the log after an election, and would still be valid. Random seeds hardly ever show this. */
final class LatePlanTest {
    @Test
    @Tag("campaign")
    void findsAPlanThatIsAppliedInALaterTerm() throws Exception {
        assertEquals("LD1", Mutants.violatedRule("EM18", LatePlanTest.class, ""));
        assertEquals("", violatedRule(""));
    }

    /** Also runs in the program of a mutant. */
    static String violatedRule(String unused) {
        EngineRun run = CalmRuns.of(3);
        Failure failure = run.play(() -> play(run)).failure();
        return failure == null ? "" : failure.invariant();
    }

    private static void play(EngineRun run) {
        EngineWorld world = run.world();
        pausePlanners(world, true);
        Job job = new RandomJobs(new SeededRandom(1)).plain(RandomJobs.key(JobType.BATCH, 0), JobType.BATCH, 1, 100, 0);
        run.jobs().submit(job);
        world.run(1_000);
        Plan plan = new Planner(PlannerConfig.DEFAULT)
                .attempt(world.view().lastEvaluationOf(job.key()), world.view())
                .plan();
        EngineServer first = world.leader();
        Command late = new Command.CommitPlans(first.ledTerm(), List.of(new Command.CommitPlans.Numbered(1, plan)));
        first.transferLeadership(1 + first.memberId() % 3);
        world.run(1_000);

        append(world.leader().node(), late);
        world.group().wake(world.leader().memberId());
        world.run(1_000);

        pausePlanners(world, false);
    }

    private static void pausePlanners(EngineWorld world, boolean isPaused) {
        SchedulerConfig defaults = SchedulerConfig.DEFAULT;
        world.propose(new Command.SetSchedulerConfig(
                new SchedulerConfig(defaults.algorithm(), defaults.preemption(), false, false, isPaused)));
        world.run(1_000);
    }

    private static <R> void append(RaftNode<R> leader, Command command) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = new CommandCodec().encode(command, buffer, 0);
        assertEquals(ProposeVerdict.ACCEPTED, leader.propose(buffer, 0, length, new ProposalListener<R>() {
            @Override
            public void onApplied(long index, long term, R result) {}

            @Override
            public void onLost(String reason) {
                throw new AssertionError(reason);
            }

            @Override
            public void onUnknown(String reason) {
                throw new AssertionError(reason);
            }
        }));
    }
}
