package dev.steppe.leader;

import dev.steppe.region.spi.IntentSink;
import dev.steppe.region.spi.RolloutEvent;
import dev.steppe.region.spi.RolloutWatcher;
import java.util.ArrayList;
import java.util.List;

/** A rollout watcher that only records its calls. */
final class RecordedWatcher implements RolloutWatcher {
    final List<String> calls = new ArrayList<>();
    final List<RolloutEvent> events = new ArrayList<>();

    /** What its last call has received. */
    IntentSink intents;

    long deadlineMs = Long.MAX_VALUE;

    /** Calls that begin with this word throw. */
    String faultyCall = "none";

    @Override
    public void onRegions(List<String> regions) {
        record("regions " + regions);
    }

    @Override
    public void onStart(String region, long term, long nowMs, IntentSink sink) {
        intents = sink;
        record("start " + region + " " + term);
    }

    @Override
    public void onStop() {
        record("stop");
    }

    @Override
    public void onEvent(RolloutEvent event, long nowMs, IntentSink sink) {
        intents = sink;
        events.add(event);
        record("event");
    }

    @Override
    public void onTime(long nowMs, IntentSink sink) {
        deadlineMs = Long.MAX_VALUE;
        record("time " + nowMs);
    }

    @Override
    public long nextDeadlineMs() {
        return deadlineMs;
    }

    @Override
    public void close() {
        record("close");
    }

    private void record(String call) {
        calls.add(call);
        if (call.startsWith(faultyCall)) {
            throw new IllegalStateException("a mistake");
        }
    }
}
