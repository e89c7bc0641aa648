package dev.steppe.endtoend;

import dev.steppe.region.spi.IntentSink;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutIntent;
import dev.steppe.region.spi.RolloutWatcher;
import dev.steppe.region.spi.RolloutWatcherProvider;
import java.util.Map;

/** An operator's own plugin: it refuses every rollout with its setting {@code reason}. */
public final class FreezeWatcherProvider implements RolloutWatcherProvider {
    @Override
    public String name() {
        return "freeze";
    }

    @Override
    public int spiVersion() {
        return SPI_VERSION;
    }

    @Override
    public RolloutWatcher create(Map<String, String> settings) {
        return new Freeze(settings.getOrDefault("reason", "frozen"));
    }

    private record Freeze(String reason) implements RolloutWatcher {
        @Override
        public void onStart(String ownRegion, long term, long nowMs, IntentSink intents) {}

        @Override
        public void onStop() {}

        @Override
        public void onEvent(RolloutEvent event, long nowMs, IntentSink intents) {
            if (event instanceof RolloutEvent.Submitted submitted) {
                intents.offer(new RolloutIntent.Reply(submitted.ticket(), reason, "", -1));
            }
        }

        @Override
        public void onTime(long nowMs, IntentSink intents) {}

        @Override
        public long nextDeadlineMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public void close() {}
    }
}
