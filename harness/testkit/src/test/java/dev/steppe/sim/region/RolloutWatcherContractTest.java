package dev.steppe.sim.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.effort.Effort;
import dev.steppe.region.spi.IntentSink;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutWatcher;
import dev.steppe.region.spi.RolloutWatcherProvider;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class RolloutWatcherContractTest {
    /** A watcher that never answers. */
    private static final class Silent implements RolloutWatcherProvider, RolloutWatcher {
        @Override
        public String name() {
            return "silent";
        }

        @Override
        public int spiVersion() {
            return SPI_VERSION;
        }

        @Override
        public RolloutWatcher create(Map<String, String> settings) {
            return new Silent();
        }

        @Override
        public void onStart(String ownRegion, long term, long nowMs, IntentSink intents) {}

        @Override
        public void onStop() {}

        @Override
        public void onEvent(RolloutEvent event, long nowMs, IntentSink intents) {}

        @Override
        public void onTime(long nowMs, IntentSink intents) {}

        @Override
        public long nextDeadlineMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public void close() {}
    }

    @Test
    @Tag("campaign")
    @Tag("effort")
    void findsNothingWrongWithASmallWatcherOfAnotherKind() {
        assertEquals(
                List.of(),
                RolloutWatcherContract.breaches(
                        new AllAtOnceWatcher.Provider(), Collections.emptySortedMap(), 1, Effort.times(8)));
    }

    @Test
    void findsThatNothingIsRolledOut() {
        assertFalse(RolloutWatcherContract.breaches(new Silent(), Collections.emptySortedMap(), 1, 1)
                .isEmpty());
    }
}
