package dev.steppe.micrometer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.metrics.DurationHistogram;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.waiting.Eventually;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class EngineMetricsTest {
    private static final Duration NEVER = Duration.ofDays(1);
    private static final Job WEB =
            Job.of("web", TaskGroup.of("g", 3, Task.of("t", Resources.cores(1).memoryGib(1))));

    private final MeterRegistry registry = new SimpleMeterRegistry();

    @AutoClose
    private Engine engine;

    @BeforeEach
    void openWithANode() throws OperatingFault {
        engine = Engine.open(EngineConfig.builder().inMemory().build());
        engine.register(Node.of("n1", "dc1", Resources.cores(4).memoryGib(8).diskGib(10)))
                .join()
                .orElseThrow();
    }

    @Test
    void aStatusThatHasEndedLeavesNoMeter() {
        try (EngineMetrics metrics = new EngineMetrics(engine, NEVER)) {
            metrics.bindTo(registry);
            assertEquals(
                    1,
                    registry.get("steppe.nodes").tag("status", "ready").gauge().value());

            engine.down("n1").join().orElseThrow();
            metrics.refresh();
            assertEquals(
                    1,
                    registry.get("steppe.nodes").tag("status", "down").gauge().value());
            assertNull(registry.find("steppe.nodes").tag("status", "ready").gauge());
        }
    }

    @Test
    void followsTheEngineByItselfInEveryRegistry() throws Exception {
        MeterRegistry second = new SimpleMeterRegistry();
        try (EngineMetrics metrics = new EngineMetrics(engine, Duration.ofMillis(5))) {
            metrics.bindTo(registry);
            metrics.bindTo(second);
            engine.submit(WEB).join().orElseThrow();
            for (MeterRegistry each : List.of(registry, second)) {
                Eventually.value(
                        () -> each.get("steppe.placements").functionCounter().count(), count -> count == 3);
                Eventually.value(
                        () -> each.get("steppe.stage")
                                .tag("stage", "total")
                                .timer()
                                .count(),
                        count -> count > 0);
            }
        }
    }

    @Test
    void bindingTwiceCountsNothingTwice() throws Exception {
        engine.submit(WEB).join().orElseThrow();
        engine.settled(WEB.key()).join();
        try (EngineMetrics metrics = new EngineMetrics(engine, NEVER)) {
            metrics.bindTo(registry);
            metrics.bindTo(registry);
            assertEquals(
                    1, registry.get("steppe.stage").tag("stage", "plan").timer().count());
        }
    }

    @Test
    void showsThatTheEngineHasEndedAndLeavesNothingWhenClosed() {
        EngineMetrics metrics = new EngineMetrics(engine, NEVER);
        try (metrics) {
            metrics.bindTo(registry);
            assertEquals(0, registry.get("steppe.raft.stopped").gauge().value());
            engine.close();
            metrics.refresh();
            assertEquals(1, registry.get("steppe.raft.stopped").gauge().value());
        }
        assertEquals(List.of(), registry.getMeters());
        assertThrows(IllegalStateException.class, () -> metrics.bindTo(registry));
    }

    @Test
    void refusesAPeriodBelowAMillisecondAndATokenWithoutTheRight() {
        assertThrows(IllegalArgumentException.class, () -> new EngineMetrics(engine, Duration.ZERO));
        try (EngineMetrics metrics = new EngineMetrics(engine.withToken(""))) {
            assertThrows(SecurityException.class, () -> metrics.bindTo(registry));
            assertEquals(List.of(), registry.getMeters());
        }
    }

    @Test
    void aTimerGainsTheCountAndTheSumOfItsHistogram() {
        DurationHistogram histogram = new DurationHistogram();
        ReplayedTimer replayed = new ReplayedTimer("t", Tags.empty(), histogram, registry);
        for (long durationNs : new long[] {0, 1_000, 32_500, 66_500, 123_456_789, TimeUnit.HOURS.toNanos(1)}) {
            histogram.record(durationNs);
            histogram.record(durationNs / 3);
            replayed.catchUp();
            assertEquals(histogram.count(), replayed.timer().count());
            assertEquals((double) histogram.sumNs(), replayed.timer().totalTime(TimeUnit.NANOSECONDS), 2);
        }
    }
}
