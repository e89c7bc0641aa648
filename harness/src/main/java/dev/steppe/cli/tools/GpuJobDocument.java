package dev.steppe.cli.tools;

import static dev.steppe.cli.tools.QueueRuns.rounded;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.replay.GpuJobReplay;
import dev.steppe.replay.GpuJobTrace;
import dev.steppe.replay.GpuJobTrace.GpuJob;
import dev.steppe.replay.GpuJobWaits;
import dev.steppe.replay.NodeFailures;
import java.util.LongSummaryStatistics;

/**
 * The document of {@code replay gpus}, {@code steppe/replay-gpus/v1}.
 *
 * <p>{@code engine/docs/reference/reports.md#replay-gpus} lists its fields.
 */
final class GpuJobDocument {
    private final ObjectNode root = JsonNodeFactory.instance.objectNode();
    private final ArrayNode runs;
    private final GpuJobTrace trace;
    private final boolean hasTenants;
    private final long warmUpS;

    GpuJobDocument(String name, GpuJobTrace trace, GpuJobReplay.Conditions conditions, long warmUpS) {
        this.trace = trace;
        this.warmUpS = warmUpS;
        hasTenants = conditions.hasTenants();
        root.put("schema", "steppe/replay-gpus/v1")
                .put("trace", name)
                .put("nodes", trace.fleet().nodeCount())
                .put("gpusPerNode", trace.fleet().gpusPerNode())
                .put("nodesPerRack", trace.fleet().nodesPerRack())
                .put("jobs", trace.jobs().size())
                .put("tooWideJobs", trace.tooWideCount())
                .put("limits", conditions.hasLimits())
                .put("shares", hasTenants)
                .put("warmUpS", warmUpS);
        NodeFailures.Setup failures = conditions.failures();
        if (failures.meanS() > 0) {
            root.putObject("failures")
                    .put("meanS", failures.meanS())
                    .put("repairS", failures.repairS())
                    .put("seed", failures.seed());
        }
        runs = root.putArray("runs");
    }

    void add(QueueSetting setting, GpuJobReplay.Result result) {
        GpuJobWaits waits = result.waits();
        LongSummaryStatistics all = waits.all();
        ObjectNode run = QueueRuns.add(
                        runs, setting, result.engineCpuNs(), trace.jobs().size())
                .put("meanWaitS", rounded(all.getAverage()))
                .put("maxWaitS", all.getMax())
                .put("usedPct", rounded(waits.usedPct(warmUpS)))
                .put("interruptedRuns", result.interruptedCount())
                .put("lostGpuS", result.lostGpuS());
        QueueRuns.addWaits(run.putArray("widths"), "gpus", waits.waitsBy(GpuJobDocument::roundedWidth));
        if (hasTenants) {
            QueueRuns.addWaits(run.putArray("tenants"), "tenant", waits.waitsBy(GpuJob::tenant));
        }
    }

    private static long roundedWidth(GpuJob job) {
        return Long.highestOneBit(2L * job.gpuCount() - 1);
    }

    ObjectNode root() {
        return root;
    }
}
