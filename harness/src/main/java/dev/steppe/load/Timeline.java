package dev.steppe.load;

import dev.steppe.meter.ProcessorMeter;
import dev.steppe.metrics.Stage;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.agrona.concurrent.NanoClock;

/**
 * Cuts a run into intervals and sums them up, apart for the time before and after the JIT compiler became quiet. Owned
 * by the thread that runs the test.
 */
final class Timeline {
    /** Long runs get longer intervals, so that the memory for them stays bounded. */
    private static final long[] INTERVAL_SECONDS = {1, 10, 60};

    private static final int ROWS_OF_EACH = 600;
    private static final double NS_PER_SECOND = 1e9;
    private static final double NS_PER_US = 1_000;

    private final StageRecorder recorder;
    private final NanoClock clock;
    private final LoadSession session;
    private final PauseRecorder pauses;
    private final Phase whole = new Phase();
    private final Phase warm = new Phase();
    private final List<Interval> rows = new ArrayList<>();
    private final ByteArrayOutputStream histogramLines = new ByteArrayOutputStream();
    private final HistogramLogWriter histogramLog =
            new HistogramLogWriter(new PrintStream(histogramLines, false, StandardCharsets.UTF_8));
    private final long startNs;
    private ProcessorMeter.Sample sampled = ProcessorMeter.sampleWithRuntime();
    private long sinceNs;
    private long placedCount;
    private boolean isPlaced;

    /** Starts the first interval; {@code recorder} has just been reset. */
    Timeline(StageRecorder recorder, NanoClock clock, LoadSession session, PauseRecorder pauses) {
        this.recorder = recorder;
        this.clock = clock;
        this.session = session;
        this.pauses = pauses;
        startNs = clock.nanoTime();
        sinceNs = startNs;
    }

    /** To be called often; ends an interval when it is long enough. */
    void tick() {
        int scale = Math.min(INTERVAL_SECONDS.length - 1, rows.size() / ROWS_OF_EACH);
        if (clock.nanoTime() - sinceNs >= TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS[scale])) {
            cut(clock.nanoTime());
        }
    }

    /** All jobs are placed: from now on only processor time counts. */
    void onPlaced() {
        long lastNs = recorder.lastAppliedNs();
        cut(lastNs - sinceNs > 0 ? lastNs : clock.nanoTime());
        isPlaced = true;
    }

    /** Ends the last interval. */
    LoadReport.Course end() {
        cut(clock.nanoTime());
        histogramLog.close();
        return new LoadReport.Course(
                rows,
                session.cold(),
                warm.placedCount() == 0 ? null : warm,
                whole.cpuUsPerPlacement(),
                session.quietAfterMs(),
                pauses.pauses(),
                histogramLines.toString(StandardCharsets.UTF_8));
    }

    /** The times of each stage over the whole run. */
    List<LoadReport.Stage> stages() {
        return whole.stages();
    }

    private void cut(long nowNs) {
        long elapsedNs = isPlaced ? 0 : nowNs - sinceNs;
        long newCount = recorder.placedCount() - placedCount;
        ProcessorMeter.Sample before = sampled;
        sampled = ProcessorMeter.sampleWithRuntime();
        Map<ThreadRole, Long> cpuNs = ThreadRole.cpuNs(sampled.since(before), recorder.leaderId());
        Map<Stage, Histogram> stages = recorder.takeStages();
        boolean isWarm = session.isWarm();
        for (Phase phase : List.of(whole, isWarm ? warm : session.cold())) {
            phase.add(elapsedNs, newCount, cpuNs, stages);
        }
        long allNs = cpuNs.values().stream().mapToLong(Long::longValue).sum();
        long compilerNs = cpuNs.getOrDefault(ThreadRole.COMPILER, 0L);
        if (newCount > 0) {
            session.observe(elapsedNs, allNs, compilerNs);
        }
        if (elapsedNs > 0) {
            add(nowNs, newCount, 100.0 * compilerNs / Math.max(1, allNs), isWarm, stages);
        }
        placedCount += newCount;
        sinceNs = nowNs;
    }

    private void add(long nowNs, long newCount, double compilerPct, boolean isWarm, Map<Stage, Histogram> stages) {
        Histogram total = Objects.requireNonNull(stages.get(Stage.TOTAL));
        rows.add(new Interval(
                (nowNs - startNs) / NS_PER_SECOND,
                newCount * NS_PER_SECOND / (nowNs - sinceNs),
                total.getValueAtPercentile(50) / NS_PER_US,
                total.getValueAtPercentile(99) / NS_PER_US,
                total.getMaxValue() / NS_PER_US,
                pauses.takeMaxPauseMs(),
                compilerPct,
                isWarm));
        stages.forEach((stage, histogram) -> {
            histogram.setTag(stage.text());
            histogramLog.outputIntervalHistogram(
                    (sinceNs - startNs) / NS_PER_SECOND, (nowNs - startNs) / NS_PER_SECOND, histogram, NS_PER_US);
        });
    }
}
