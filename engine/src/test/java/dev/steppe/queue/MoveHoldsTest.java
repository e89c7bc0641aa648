package dev.steppe.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EngineWorld;
import dev.steppe.state.StateView;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MoveHoldsTest {
    @Test
    void holdsNoRoomForTheSuccessorOfAPurgedJob() {
        EngineWorld world = EngineWorld.withPast();
        Job job = Job.of("web", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 10)));
        world.nodes(EngineWorld.node("a", 100));
        Evaluation first = world.submit(job);
        world.commit(EngineWorld.attemptWithoutPacking(first, world.view()).plan());
        world.nodes(EngineWorld.node("b", 100));
        List<ChangeMoves.Change> move =
                List.of(new ChangeMoves.Change(world.live(job.key()).get(0).id(), "b"));
        world.apply(new ChangeMoves(ChangeMoves.Step.QUEUE, move));
        world.apply(new ChangeMoves(
                ChangeMoves.Step.HOLD,
                List.of(new ChangeMoves.Change(move.get(0).id(), ""))));
        StateView before = world.view();
        MoveHolds holds = new MoveHolds();
        holds.reset(before);
        assertEquals(1, holds.ordinals().cardinality());

        world.apply(new Command.PurgeJob(job.key(), 0));
        holds.onView(before, world.view());

        assertTrue(holds.ordinals().isEmpty());
    }
}
