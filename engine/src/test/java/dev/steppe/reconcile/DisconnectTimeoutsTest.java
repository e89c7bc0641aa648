package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.History.ServerState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** See {@code engine/docs/jobs/rescheduling.md#silence}. */
final class DisconnectTimeoutsTest {
    /** {@code states}: the recorded changes of the client status, {@code U} or {@code R} with the time. */
    @ParameterizedTest
    @CsvSource({
        "'',                    false,  7",
        "U10,                   true,  10",
        "U10 U20,               true,  20",
        "U10 R20,               false, 10",
        "U10 R20 U30 U40,       true,  40",
        "U10 R20 U30 U40 R50,   false, 40",
    })
    void findsTheStartOfTheLastDisconnect(String states, boolean hasToReconnect, long sinceMs) {
        Allocation word = allocation(states);
        assertEquals(hasToReconnect, DisconnectTimeouts.hasToReconnect(word));
        assertEquals(sinceMs, DisconnectTimeouts.sinceMs(word));
    }

    @Test
    void isOverAfterTheTimeout() {
        Disconnect policy = new Disconnect(100, 0, true, Disconnect.Keep.BEST_SCORE);
        assertEquals(false, DisconnectTimeouts.isOver(allocation("U10 U50"), policy, 149));
        assertEquals(true, DisconnectTimeouts.isOver(allocation("U10 U50"), policy, 150));
        assertEquals(false, DisconnectTimeouts.isOver(allocation("U10"), Disconnect.DEFAULT, 110));
    }

    @Test
    void givesAClientTimeToEndItsTasks() {
        Allocation word = allocation("L10");
        assertEquals(60, DisconnectTimeouts.endedByMs(word, group(0, 9_000), 60), "nothing to wait for");
        assertEquals(10 + 100 + 9_000, DisconnectTimeouts.endedByMs(word, group(100, 9_000), 60));
        assertEquals(60 + 100 + 5_000, DisconnectTimeouts.endedByMs(allocation("U10"), group(100, 1_000), 60));
    }

    private static TaskGroup group(long stopAfterMs, long killTimeoutMs) {
        Task task = Task.of("t", "exec", 1, 1)
                .with(TaskNeeds.NONE, new TaskLife(TaskLife.Phase.MAIN, false, false, killTimeoutMs));
        TaskGroup group = TaskGroup.of("web", 1, task);
        Disconnect disconnect = new Disconnect(0, stopAfterMs, true, Disconnect.Keep.BEST_SCORE);
        return group.with(group.preferences(), group.policies().withDisconnect(disconnect), group.needs());
    }

    private static Allocation allocation(String text) {
        List<ServerState> states = new ArrayList<>();
        for (String word : text.isEmpty() ? new String[0] : text.split(" ")) {
            ClientStatus client = switch (word.charAt(0)) {
                case 'U' -> ClientStatus.UNKNOWN;
                case 'L' -> ClientStatus.LOST;
                default -> ClientStatus.RUNNING;
            };
            states.add(new ServerState(client, Long.parseLong(word.substring(1))));
        }
        return new Allocation(
                AllocationId.of(1, 1, 0),
                new Allocation.Slot(JobKey.of("j"), "web", 0),
                "n1",
                new Allocation.Origin(1, 0, 0),
                Resources.NONE,
                null,
                0,
                new Allocation.Status(DesiredStatus.RUN, ClientStatus.UNKNOWN, Health.UNKNOWN, ""),
                1,
                1,
                Held.NONE,
                History.NONE.withTasks(History.Tasks.UNHEARD, 7).withStates(states, 0));
    }
}
