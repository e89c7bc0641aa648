package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The task states of many nodes share entries. */
final class TaskStateQueueTest {
    private final List<Command> proposed = new ArrayList<>();
    private final List<Proposals.OutcomeHandler> handlers = new ArrayList<>();
    private final List<Long> answered = new ArrayList<>();
    private final TaskStateQueue queue = new TaskStateQueue(
            (command, handler) -> {
                proposed.add(command);
                handlers.add(handler);
            },
            4_096);

    private static Write states(int allocation, String text) {
        return Write.put(TaskStateKeys.of(new AllocationId(1, allocation)), Opaque.of(text), Command.ANY_INDEX);
    }

    private void send(long requestId, Write write) {
        queue.add(requestId, new WriteKeyValues(List.of(write)), response -> answered.add(response.requestId()));
        queue.doWork();
    }

    private void applyLast() {
        handlers.get(handlers.size() - 1).applied(new CommandOutcome.Done(proposed.size()));
        queue.doWork();
    }

    @Test
    void writesThatArriveDuringACommitShareTheNextEntryAsFarAsTheyFit() {
        send(1, states(1, "alone"));
        send(2, states(2, "outdated"));
        send(3, states(3, "other"));
        send(4, states(2, "newest"));
        send(5, states(5, "x".repeat(4_000)));
        applyLast();
        assertEquals(List.of(1L), answered);
        assertEquals(new WriteKeyValues(List.of(states(2, "newest"), states(3, "other"))), proposed.get(1));
        applyLast();
        applyLast();
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), answered);
        assertEquals(3, proposed.size());
    }

    @Test
    void otherKeysAndConditionsAreNotShared() {
        Write plain = states(1, "{}");
        assertTrue(TaskStateQueue.accepts(new WriteKeyValues(List.of(plain))));
        assertFalse(TaskStateQueue.accepts(new WriteKeyValues(List.of(Write.put(plain.key(), plain.value(), 7)))));
        assertFalse(TaskStateQueue.accepts(
                new WriteKeyValues(List.of(plain, Write.delete("variable/a", Command.ANY_INDEX)))));
    }
}
