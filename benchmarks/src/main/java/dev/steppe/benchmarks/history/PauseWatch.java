package dev.steppe.benchmarks.history;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import jdk.jfr.consumer.RecordingStream;
import org.HdrHistogram.Histogram;

/** Measures garbage collection pauses of this process with the flight recorder, in microseconds. Used once. */
final class PauseWatch {
    private final RecordingStream events = new RecordingStream();
    private final Histogram pausesUs = new Histogram(TimeUnit.MINUTES.toMicros(10), 3);

    PauseWatch() {
        events.enable("jdk.GCPhasePause").withThreshold(Duration.ZERO);
        events.onEvent(
                "jdk.GCPhasePause",
                event -> pausesUs.recordValue(event.getDuration().toNanos() / 1_000));
        events.startAsync();
    }

    /** All pauses so far. */
    Histogram end() throws InterruptedException {
        events.stop(); // Waits until the recorded events are consumed.
        events.close();
        events.awaitTermination();
        return pausesUs;
    }
}
