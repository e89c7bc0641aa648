package dev.steppe.planner;

import static dev.steppe.reconcile.JobFixture.group;
import static dev.steppe.reconcile.JobFixture.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.command.Command;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.proposal.RecordCache;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What a planner keeps of the allocations of a node from one view to the next. */
final class PlannerCachesTest {
    private static final Job RUNNING = job("running", group("web", 2, Update.NONE, "a"));

    private final EngineWorld world = new EngineWorld();
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    private Plan planOf(Job job) {
        return Objects.requireNonNull(
                planner.attempt(world.submit(job), world.view()).plan());
    }

    @Test
    void keepsTheRecordsOfANodeUntilAnAllocationChanges() {
        world.nodes(EngineWorld.node("n1", 500));
        world.commit(planOf(RUNNING));
        RecordCache records = new RecordCache();
        Allocation first = new ProposedState(world.view(), records).liveOn(0).get(0);

        world.nodes(EngineWorld.node("n2", 500));
        assertSame(first, new ProposedState(world.view(), records).liveOn(0).get(0));
        assertEquals(world.live(RUNNING.key()), new ProposedState(world.view(), records).liveOf(RUNNING.key()));

        world.heal(RUNNING.key());
        assertEquals(world.live(RUNNING.key()), new ProposedState(world.view(), records).liveOn(0));
        assertEquals(world.live(RUNNING.key()), new ProposedState(world.view(), records).liveOf(RUNNING.key()));
    }

    @Test
    void preemptsAnAllocationWhosePriorityWasLoweredInPlace() {
        world.apply(new Command.SetSchedulerConfig(new SchedulerConfig(
                SchedulerConfig.Algorithm.BINPACK,
                new SchedulerConfig.Preemption(true, true, true, true),
                false,
                false,
                false)));
        world.nodes(EngineWorld.node("n1", 500));
        world.commit(planOf(RUNNING.withPriority(90)));
        Job waiting = job("waiting", group("web", 1, Update.NONE, "a")).withPriority(80);
        assertNull(planner.attempt(world.submit(waiting), world.view()).plan());

        Plan update = planOf(RUNNING.withPriority(10));
        assertEquals(List.of(), update.places());
        world.commit(update);

        assertEquals(1, planOf(waiting).evictions().size());
    }
}
