package dev.steppe.region.spi;

/** Receives the intents of a watcher during a call. */
@FunctionalInterface
public interface IntentSink {
    /** Offers an intent. Returns false if the bounded queue is full and has refused it; try again at the next call. */
    boolean offer(RolloutIntent intent);
}
