package dev.steppe.leader;

import dev.steppe.model.rollout.RolloutOptions;
import dev.steppe.region.spi.RolloutEvent;
import java.util.List;

/** Everything that the {@link WatcherAgent} is sent, all of it by the leader agent. */
sealed interface WatcherMessage {
    /** Calls the method that handles this message. On the watcher's agent. */
    void deliver(WatcherAgent watcher);

    /** This server leads {@code region} in {@code term}. */
    record Start(String region, long term) implements WatcherMessage {
        @Override
        public void deliver(WatcherAgent watcher) {
            watcher.onStart(this);
        }
    }

    /** This server no longer leads. */
    record Stop() implements WatcherMessage {
        @Override
        public void deliver(WatcherAgent watcher) {
            watcher.onStop();
        }
    }

    /** These are all federated regions now. */
    record Regions(List<String> names) implements WatcherMessage {
        @Override
        public void deliver(WatcherAgent watcher) {
            watcher.onRegions(names);
        }
    }

    /** A submission that has options. */
    record Submitted(RolloutEvent.Submitted event, RolloutOptions options) implements WatcherMessage {
        @Override
        public void deliver(WatcherAgent watcher) {
            watcher.onSubmitted(this);
        }
    }

    /** An event for the plugin. */
    record Event(RolloutEvent event) implements WatcherMessage {
        @Override
        public void deliver(WatcherAgent watcher) {
            watcher.onEvent(event);
        }
    }
}
