package dev.steppe.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.Registration;
import dev.steppe.client.StoredNetworkStatus;
import dev.steppe.client.StoredRegistrations;
import dev.steppe.client.TaskEvent;
import dev.steppe.client.TaskState;
import dev.steppe.client.TaskState.Phase;
import dev.steppe.client.TaskStates;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which task states a client writes to the servers, and when. */
final class StoredTaskStatesTest {
    private final StoredTaskStates states = new StoredTaskStates();

    private static AllocationUpdate update(long number, Phase phase, int restarts, String message) {
        TaskEvent event = new TaskEvent("Event", 1, message, Collections.emptySortedMap());
        TaskState task = new TaskState(phase, false, restarts, 0, 1, 2, Collections.nCopies(10, event));
        return new AllocationUpdate(
                new AllocationId(1, number),
                ClientStatus.RUNNING,
                0,
                Health.UNKNOWN,
                "",
                new TreeMap<>(Map.of("main", task)),
                List.of());
    }

    private static AllocationUpdate registered(Phase phase, Registration... registrations) {
        AllocationUpdate plain = update(1, phase, 0, "event");
        return new AllocationUpdate(
                plain.id(),
                plain.status(),
                0,
                Health.UNKNOWN,
                "",
                plain.tasks(),
                List.of(),
                List.of(registrations),
                NetworkStatus.NONE);
    }

    private static Registration service(String tag, String health, boolean outlastsStop) {
        return new Registration("id", "web", "", 0, List.of(tag), new TreeMap<>(), health, outlastsStop);
    }

    @Test
    void storesTheAddressOfAnAllocationWithItsTasks() throws IOException {
        AllocationUpdate plain = update(1, Phase.RUNNING, 0, "event");
        NetworkStatus network = new NetworkStatus("eth0", "10.0.0.2", "fd00::2");
        states.changed(
                new AllocationUpdate(
                        plain.id(),
                        plain.status(),
                        0,
                        Health.UNKNOWN,
                        "",
                        plain.tasks(),
                        List.of(),
                        List.of(),
                        network),
                false,
                0);
        JsonNode row = Jackson.MAPPER.readTree(written().get(0).value().text());
        assertEquals(network, StoredNetworkStatus.take(row));
        assertEquals(TaskStates.of(plain.tasks()).toString(), row.toString());
    }

    @Test
    void registrationsCostNoWriteOfTheirOwnAtAStartOrAStop() {
        states.changed(registered(Phase.PENDING, service("a", "pending", false)), false, 0);
        assertFalse(states.isDue(0));
        states.changed(registered(Phase.RUNNING, service("a", "passing", false)), false, 0);
        assertEquals(
                List.of(service("a", "passing", false)),
                StoredRegistrations.read(written().get(0).value().text()));
        states.changed(registered(Phase.RUNNING), true, 0);
        assertFalse(states.isDue(0), "the servers have removed it");
    }

    @Test
    void otherChangesOfRegistrationsAreWrittenAtOnce() {
        states.changed(registered(Phase.RUNNING, service("a", "passing", true)), false, 0);
        written();
        states.changed(registered(Phase.RUNNING, service("a", "critical", true)), false, 0);
        assertTrue(states.isDue(0));
        written();
        states.changed(registered(Phase.RUNNING), true, 0);
        assertTrue(states.isDue(0));
    }

    @Test
    void longRegistrationsAreLeftOutOnlyForServersThatRefuseThemAlone() {
        states.changed(registered(Phase.RUNNING, service("x".repeat(5_000), "passing", false)), false, 0);
        states.next();
        states.refused();
        assertEquals(
                1,
                StoredRegistrations.read(states.next().writes().get(0).value().text())
                        .size());
        states.refused();
        assertEquals(
                List.of(),
                StoredRegistrations.read(states.next().writes().get(0).value().text()));
        states.refused();
        assertFalse(states.isDue(0));
    }

    private List<Write> written() {
        List<Write> writes = states.next().writes();
        states.accepted();
        return writes;
    }

    @Test
    void manyAllocationsThatStartTogetherCostOneCommand() {
        for (int number = 0; number < 40; number++) {
            states.changed(update(number, Phase.PENDING, 0, "received"), false, 0);
            assertFalse(states.isDue(0));
        }
        for (int number = 0; number < 40; number++) {
            states.changed(update(number, Phase.RUNNING, 0, "started"), false, 0);
        }
        assertTrue(states.isDue(0));
        assertEquals(40, written().size());
        assertFalse(states.isDue(Long.MAX_VALUE - 1));
    }

    @Test
    void anEventWithoutATransitionIsWrittenLaterAndAnEqualStateNever() {
        states.changed(update(1, Phase.RUNNING, 0, "started"), false, 0);
        written();
        states.changed(update(1, Phase.RUNNING, 0, "started"), false, 0);
        assertFalse(states.isDue(StoredTaskStates.EVENT_DELAY_MS));
        states.changed(update(1, Phase.RUNNING, 0, "signalled"), false, 0);
        assertFalse(states.isDue(StoredTaskStates.EVENT_DELAY_MS - 1));
        assertTrue(states.isDue(StoredTaskStates.EVENT_DELAY_MS));
    }

    @Test
    void lostWritesAreRepeatedWithTheNewestStates() {
        states.changed(update(1, Phase.PENDING, 1, "first"), false, 0);
        states.changed(update(2, Phase.PENDING, 1, "other"), false, 0);
        states.next();
        states.lost();
        states.changed(update(1, Phase.PENDING, 2, "second"), false, 0);
        List<Write> again = written();
        assertEquals(2, again.size());
        assertTrue(again.get(0).value().text().contains("second"));
    }

    @Test
    void afterARefusalEachAllocationIsTriedOnceMoreAloneAndShortened() {
        states.changed(update(1, Phase.DEAD, 0, "collected"), false, 0);
        states.changed(update(2, Phase.DEAD, 0, "x".repeat(1_000)), false, 0);
        states.next();
        states.refused();
        assertEquals(1, states.next().writes().size());
        states.refused();
        String text = written().get(0).value().text();
        assertTrue(text.length() <= StoredTaskStates.PORTABLE_MAX_BYTES, "" + text.length());
        assertEquals(3, text.split("x{1000}", -1).length - 1, "the oldest events are left out");
        assertFalse(states.isDue(0));
    }
}
