package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Evaluation.Trigger;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With which priority a job waits if its evaluation has another one. */
final class WaitingPriorityTest {
    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    /** The rival has priority 50, and reserves the node. */
    private void fill() {
        QueueActions.reserve(0, true).apply(world);
        world.register(1, 8);
        world.run(batch("first", 1, 6), batch("rival", 1, 8));
    }

    /** The follow-up is created before the edit, and planned after it. */
    private void editAfterFollowUp(Job job, Job edited) {
        world.run(job);
        long dueMs = world.view().logTimeMs() + 10_000;
        world.apply(new Command.CreateEvaluations(
                List.of(new Command.CreateEvaluations.Asked(job.key(), Trigger.ALLOC_FAILURE, dueMs, 0))));
        world.run(edited);
        world.pass(11_000);
        world.settle();
    }

    @ParameterizedTest
    @CsvSource({"30, 70, edited", "70, 30, rival"})
    void anOldFollowUpDoesNotUndoAnEditOfThePriority(int before, int after, String next) {
        fill();
        Job job = batch("edited", 1, 8);
        editAfterFollowUp(job.withPriority(before), job.withPriority(after));

        world.finish("first");

        assertEquals(Set.of(next), world.running());
    }

    @Test
    void anOldFollowUpDoesNotPassAReservationThatItsJobNoLongerOutranks() {
        fill();

        editAfterFollowUp(
                batch("edited", 1, 9).withPriority(70), batch("edited", 1, 2).withPriority(30));

        assertEquals(Set.of("first"), world.running());
    }

    @Test
    void theSweepLeavesAJobWithThePriorityOfItsEvaluation() {
        fill();
        Command.Submit submission = new Command.Submit(batch("modest", 1, 2).withPriority(70), Command.ANY_INDEX, 0);
        world.apply(new Command.Submit(submission.items().get(0).with(Submission.EVAL_PRIORITY, 10)));
        world.settle();

        for (int i = 0; i < 30; i++) {
            world.pass(10_000);
            world.settle();
        }
        assertEquals(Set.of("first"), world.running());
        assertEquals(0, world.repairCount());
    }
}
