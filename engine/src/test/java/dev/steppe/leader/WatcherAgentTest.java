package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.JobKey;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.region.spi.IntentSink;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutWatcher;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatcherAgentTest {
    private static final RolloutEvent HINT = new RolloutEvent.PeerChanged("west", JobKey.of("app"));

    private final List<String> calls = new ArrayList<>();
    private int createdCount;

    /** A plugin that throws at its first event if it is the first one. */
    private final class Fragile implements RolloutWatcher {
        private final int number = ++createdCount;

        @Override
        public void onRegions(List<String> regions) {
            calls.add(number + " regions " + regions);
        }

        @Override
        public void onStart(String region, long term, long nowMs, IntentSink intents) {
            calls.add(number + " start " + term);
        }

        @Override
        public void onStop() {
            calls.add(number + " stop");
        }

        @Override
        public void onEvent(RolloutEvent event, long nowMs, IntentSink intents) {
            calls.add(number + " event");
            if (number == 1) {
                throw new IllegalStateException("a mistake");
            }
        }

        @Override
        public void onTime(long nowMs, IntentSink intents) {
            calls.add(number + " time");
        }

        @Override
        public long nextDeadlineMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public void close() {
            calls.add(number + " close");
        }
    }

    private static RaftServer<?> clock() {
        return (RaftServer<?>) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, (self, method, arguments) -> 7L);
    }

    @Test
    void replacesAPluginThatThrewAtTheNextStart() {
        WatcherAgent agent = new WatcherAgent(
                new AgentWiring.Plugin(new Fragile(), Fragile::new, 1),
                List.of("east", "west"),
                clock(),
                intent -> true);
        agent.post(new WatcherMessage.Start("east", 3));
        agent.post(new WatcherMessage.Event(HINT));
        agent.doWork();
        assertEquals(1, agent.failure().count());
        assertTrue(
                agent.failure().sentence().contains("a mistake"),
                agent.failure().sentence());
        agent.post(new WatcherMessage.Event(HINT));
        agent.doWork();
        agent.post(new WatcherMessage.Start("east", 3));
        agent.post(new WatcherMessage.Event(HINT));
        agent.doWork();
        assertEquals(
                List.of(
                        "1 regions [east, west]",
                        "1 start 3",
                        "1 event",
                        "1 close",
                        "2 regions [east, west]",
                        "2 start 3",
                        "2 event"),
                calls);
        assertEquals(1, agent.failure().count());
    }
}
