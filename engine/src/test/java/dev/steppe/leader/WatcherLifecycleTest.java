package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.JobKey;
import dev.steppe.region.spi.RolloutEvent;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WatcherLifecycleTest {
    private static final WatcherMessage EVENT =
            new WatcherMessage.Event(new RolloutEvent.PeerChanged("west", JobKey.of("app")));
    private static final WatcherMessage START = new WatcherMessage.Start("east", 3);
    private static final WatcherMessage STOP = new WatcherMessage.Stop();

    private final ManualLog log = new ManualLog();
    private final RecordedWatcher plugin = new RecordedWatcher();
    private final WatcherAgent agent =
            new WatcherAgent(new AgentWiring.Plugin(plugin, () -> plugin, 1), List.of("east"), log, intent -> true);

    @Test
    void callsThePluginOnlyBetweenStartAndStop() {
        assertEquals(List.of(), deliver(EVENT, regions("east", "west")));
        assertEquals(List.of("regions [east, west]", "start east 3"), deliver(START));
        assertEquals(List.of("event", "regions [east]"), deliver(EVENT, regions("east", "west"), regions("east")));
        assertEquals(List.of("stop", "regions [east]", "start east 3"), deliver(START));
        assertEquals(List.of("stop"), deliver(STOP, EVENT));
    }

    @Test
    void sleepsUntilADeadlineAndCallsThePluginAtIt() {
        plugin.deadlineMs = log.nowMs + 51;
        deliver(START);
        assertEquals(51_000_000, agent.untilDueNs());
        log.nowMs += 50;
        assertEquals(0, agent.doWork());
        log.nowMs += 1;

        assertEquals(1, agent.doWork());
        assertEquals(List.of("time " + log.nowMs), plugin.calls);
    }

    @Test
    void neverCallsAFailedPluginAgain() {
        plugin.faultyCall = "event";
        deliver(START);
        assertEquals(List.of("event", "close"), deliver(EVENT));
        plugin.deadlineMs = 0;

        assertEquals(List.of(), deliver(regions("west")));
        assertEquals(List.of(), deliver(STOP));
        agent.onClose();
        assertEquals(List.of(), plugin.calls);
    }

    @Test
    void reportsAPluginThatCannotBeClosed() {
        plugin.faultyCall = "close";

        agent.onClose();

        assertEquals(
                new WatcherAgent.Failure(
                        1, "the rollout watcher could not be closed: java.lang.IllegalStateException: a mistake"),
                agent.failure());
    }

    @Test
    void hasRoomWhileLessThanAQuarterOfItsMailboxIsUsed() {
        IntStream.range(1, 4_096).forEach(i -> agent.post(EVENT));
        assertTrue(agent.hasRoom());

        agent.post(EVENT);
        assertFalse(agent.hasRoom());
    }

    private static WatcherMessage regions(String... names) {
        return new WatcherMessage.Regions(List.of(names));
    }

    private List<String> deliver(WatcherMessage... messages) {
        Stream.of(messages).forEach(message -> assertTrue(agent.post(message)));
        assertEquals(messages.length, agent.doWork());
        return ManualLog.take(plugin.calls);
    }
}
