package dev.steppe.cli.tools;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.model.config.ReservationConfig;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** Writes the fields that the runs of {@code replay swf} and {@code replay gpus} share. */
final class QueueRuns {
    private QueueRuns() {}

    /** Adds a run of the engine under this setting. */
    static ObjectNode add(ArrayNode runs, QueueSetting setting, long engineCpuNs, int jobCount) {
        long afterMs = setting.reservation().afterMs();
        return runs.addObject()
                .put("name", setting.name())
                .put("scheduler", "steppe")
                .put("reserveAfterMs", afterMs == ReservationConfig.NEVER ? null : (Long) afterMs)
                .put("reserveByPriority", setting.reservation().byPriority())
                .put("smallFirstMs", setting.policy().smallFirstMs())
                .put("shareHalfLifeMs", setting.policy().shareHalfLifeMs())
                .put("command", setting.command())
                .put("cpuUsPerJob", rounded((double) engineCpuNs / 1_000 / jobCount));
    }

    /** Adds the waits of each group of jobs; the keys of {@code groups} are texts or longs. */
    static void addWaits(ArrayNode list, String field, Map<?, LongSummaryStatistics> groups) {
        groups.forEach((key, waitsS) -> {
            ObjectNode group = list.addObject();
            group.set(field, key instanceof Long number ? list.numberNode(number) : list.textNode(key.toString()));
            group.put("jobs", waitsS.getCount())
                    .put("meanWaitS", rounded(waitsS.getAverage()))
                    .put("maxWaitS", waitsS.getMax());
        });
    }

    static @Nullable Double rounded(OptionalDouble value) {
        return value.isPresent() ? rounded(value.getAsDouble()) : null;
    }

    static double rounded(double value) {
        return Math.rint(value * 1_000) / 1_000;
    }
}
