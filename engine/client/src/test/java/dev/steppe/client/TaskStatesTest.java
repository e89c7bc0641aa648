package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.TaskState.Phase;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** The packed states of a client, against the JSON that clients of 1.0.0 write with Jackson. */
final class TaskStatesTest {
    private static final long START_MS = 1_800_000_000_123L;
    private static final List<String> TEXTS = List.of(
            "",
            "Started",
            "Task started by client",
            "Alloc Stopped",
            "signal",
            "\"State\":\"running\" \\ / ]}",
            "\b\t\n\f\r\u0000\u001b\u007f",
            "são \u2028 \ud83d\ude00 \ud83d");

    private final Random random = new Random(72);

    @Test
    void standForTheSameBytesAndAreWhatAServerMakesOfThose() {
        for (int round = 0; round < 300; round++) {
            Map<String, TaskState> tasks = new TreeMap<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                tasks.put(text(), task());
            }
            Registration service = new Registration("id", text(), "", 80, List.of(text()), new TreeMap<>(), "", true);
            List<Registration> services = random.nextBoolean() ? List.of() : List.of(service, service);
            NetworkStatus network = random.nextBoolean() ? NetworkStatus.NONE : new NetworkStatus(text(), "a", "b");
            ObjectNode tree = TaskStates.of(tasks);
            if (!tree.isEmpty() && !network.equals(NetworkStatus.NONE)) {
                ((ObjectNode) tree.elements().next())
                        .putObject("NetworkStatus")
                        .put("InterfaceName", network.interfaceName())
                        .put("Address", "a")
                        .put("AddressIPv6", "b");
            }
            StoredRegistrations.put(services, tree);
            Opaque json = Opaque.of(tree.toString());

            PackedTaskStates packed = TaskStates.packed(tasks, services, network, json.lengthBytes());

            assertEquals(json.text(), packed.text(), "seed 72, round " + round);
            assertEquals(packed, PackedTaskStates.ofJson(json), "seed 72, round " + round);
        }
    }

    private String text() {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    private long timeMs() {
        return List.of(0L, 1L, START_MS, START_MS - 123, START_MS + random.nextInt())
                .get(random.nextInt(5));
    }

    private TaskState task() {
        List<TaskEvent> events = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            Map<String, String> details = random.nextBoolean() ? Map.of() : Map.of(text(), text(), "k", text());
            events.add(new TaskEvent(text(), timeMs(), text(), new TreeMap<>(details)));
        }
        Phase phase = List.of(Phase.PENDING, Phase.RUNNING, Phase.DEAD).get(random.nextInt(3));
        return new TaskState(phase, random.nextBoolean(), random.nextInt(300), timeMs(), timeMs(), timeMs(), events);
    }

    @Test
    void theStartAndTheStopOfAnAllocationTakeTwoCommandsWithAFifthOfTheBytes() {
        List<TaskEvent> events =
                new ArrayList<>(TaskHistory.received(START_MS - 40).events());
        events.add(event("Task Setup", -38, "Building Task Directory", Map.of()));
        events.add(event("Started", 0, "Task started by client", Map.of()));
        TaskState running = new TaskState(Phase.RUNNING, false, 0, 0, START_MS, 0, events);
        String interrupt = "Sent interrupt. Waiting 5s before force killing";
        events.add(event("Killing", 60_000, interrupt, Map.of("kill_timeout", "5s")));
        Map<String, String> exit = Map.of("exit_code", "130", "signal", "2", "oom_killed", "false");
        events.add(event("Terminated", 60_010, "Exit Code: 130, Signal: 2", exit));
        events.add(event("Killed", 60_012, "Task successfully killed", Map.of()));
        TaskState dead = new TaskState(Phase.DEAD, false, 0, 0, START_MS, START_MS + 60_012, events);

        int togetherBytes = 0;
        int separateBytes = 0;
        for (TaskState task : List.of(running, dead)) {
            AllocationId id = AllocationId.of(2, 1L << 40, 0);
            PackedTaskStates packed =
                    TaskStates.packed(Map.of("server", task), List.of(), NetworkStatus.NONE, Integer.MAX_VALUE);
            var report =
                    new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN, new History.Tasks(0, false, START_MS));
            var reports = Command.Report.of(new UUID(1, 2).toString(), List.of(report));
            var json = Command.WriteKeyValues.Write.put(TaskStateKeys.of(id), packed.json(), Command.ANY_INDEX);
            togetherBytes +=
                    bytes(Command.Report.of(new UUID(1, 2).toString(), List.of(report.withTaskStates(packed))));
            separateBytes += bytes(new Command.WriteKeyValues(List.of(json))) + bytes(reports);
            assertTrue(packed.lengthBytes() <= 40, packed.toString());
        }

        assertTrue(5 * togetherBytes <= separateBytes, togetherBytes + " of " + separateBytes);
    }

    private static TaskEvent event(String type, long sinceStartMs, String message, Map<String, String> details) {
        return new TaskEvent(type, START_MS + sinceStartMs, message, new TreeMap<>(details));
    }

    private static int bytes(Command command) {
        return new CommandCodec().encode(command, new ExpandableArrayBuffer(), 0);
    }
}
