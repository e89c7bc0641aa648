package dev.steppe.load;

import dev.steppe.metrics.Stage;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The sums of a part of a run, such as the time after the JIT compiler became quiet. Owned by one thread, and no longer
 * changed once it is in a report.
 */
public final class Phase {
    private static final double NS_PER_US = 1_000;

    private final Map<Stage, Histogram> stages = new EnumMap<>(Stage.class);
    private final Map<ThreadRole, Long> cpuNs = new EnumMap<>(ThreadRole.class);
    private long elapsedNs;
    private long placedCount;

    Phase() {
        for (Stage stage : Stage.values()) {
            stages.put(stage, new Histogram(StageRecorder.SPENT_MAX_NS, StageRecorder.DIGITS));
        }
    }

    void add(
            long moreElapsedNs,
            long morePlacedCount,
            Map<ThreadRole, Long> moreCpuNs,
            Map<Stage, Histogram> moreStages) {
        elapsedNs += moreElapsedNs;
        placedCount += morePlacedCount;
        moreCpuNs.forEach((role, spentNs) -> cpuNs.merge(role, spentNs, Long::sum));
        stages.forEach((stage, sum) -> {
            Histogram more = moreStages.get(stage);
            if (more != null) {
                sum.add(more);
            }
        });
    }

    /** While jobs were placed. */
    public long elapsedNs() {
        return elapsedNs;
    }

    /** Allocations placed. */
    public long placedCount() {
        return placedCount;
    }

    /** 0 if nothing was placed. */
    public double placementsPerSecond() {
        return elapsedNs == 0 ? 0 : placedCount * 1e9 / elapsedNs;
    }

    /**
     * Processor time in microseconds for each placement, by what the threads do; 0 if nothing was placed. All servers
     * of a run share the event loop for requests.
     */
    public Map<String, Double> cpuUsPerPlacement() {
        Map<String, Double> each = new LinkedHashMap<>();
        for (ThreadRole role : ThreadRole.values()) {
            each.put(role.text(), placedCount == 0 ? 0 : cpuNs.getOrDefault(role, 0L) / NS_PER_US / placedCount);
        }
        return each;
    }

    /** The times of each stage, in the order in which a plan passes them. */
    public List<LoadReport.Stage> stages() {
        return stages.entrySet().stream()
                .map(stage -> new LoadReport.Stage(stage.getKey().text(), stage.getValue()))
                .toList();
    }
}
