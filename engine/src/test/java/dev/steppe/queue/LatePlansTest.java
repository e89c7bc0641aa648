package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Apply and claims keep a job from what it may no longer take, whatever its planner has seen. */
final class LatePlansTest {
    private final QueueWorld world = new QueueWorld();

    @BeforeEach
    void register() {
        world.register(node("n", 8).withAmount("mbit", 2));
        world.apply(RegionLimits.put("nuke", 2));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private static Job licensed(String id, int count) {
        return Job.batch(
                id, TaskGroup.of("g", count, Task.of("t", "exec", 100, 100).withLimit("nuke", 1)));
    }

    /** The plans of the jobs are made, and not yet proposed. */
    private void plan(Job... jobs) {
        Stream.of(jobs).forEach(world::submit);
        IntStream.of(QueueWorld.LEADER, 1, 2, 1, 2).forEach(world::step);
        assertEquals(jobs.length, world.attemptCount());
    }

    @Test
    void placesNothingOfAJobThatWasHeldAfterItWasPlanned() {
        plan(batch("work", 1, 1));
        world.apply(new Command.HoldJob(JobKey.of("work"), true));
        world.settle();
        assertEquals(List.of(), world.live());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void startsTheJobsBehindAReleasedOneWheneverTheLeaderChanges(int cycleCount) {
        world.submit(batch("first", 1, 1));
        world.apply(new Command.HoldJob(JobKey.of("first"), true));
        world.run(batch("second", 1, 1).afterSuccessOf("first"));
        world.apply(new Command.HoldJob(JobKey.of("first"), false));
        for (int cycle = 0; cycle < cycleCount; cycle++) {
            IntStream.of(QueueWorld.LEADER, 1, 2, QueueWorld.COMMIT).forEach(world::step);
        }

        world.changeLeader();
        world.settle();
        world.finish("first");

        assertEquals(Set.of("second"), world.running());
        assertEquals(List.of(), world.blocked());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void placesNoMoreThanALimitThatWasLoweredAfterThePlan(int count) {
        plan(licensed("work", count));
        world.apply(RegionLimits.put("nuke", count - 1));
        world.settle();
        assertEquals(count - 1, world.live().size());
    }

    @Test
    void placesNoMoreThanTheAmountOfANodeThatAnotherPlanHasTaken() {
        Task task = Task.of("t", "exec", 100, 100).withAmount("mbit", 1);
        plan(Job.batch("first", TaskGroup.of("g", 1, task)), Job.batch("second", TaskGroup.of("g", 2, task)));
        world.settle();
        assertEquals(2, world.live().size());
    }

    @Test
    void keepsAnArrivalFromALimitThatWasGrantedToAWaitingJob() {
        world.run(licensed("running", 2), licensed("waiting", 1));
        world.end(world.live("running").get(0));
        world.submit(licensed("arrival", 1));
        IntStream.of(QueueWorld.LEADER, 2, 2, QueueWorld.COMMIT).forEach(world::step); // The arrival is planned first.
        world.settle();
        assertEquals(Set.of("running", "waiting"), world.running());
    }
}
