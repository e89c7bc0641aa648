package dev.steppe.jobspec;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QuotaShortage;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Writes why allocations of a group found no node, in Nomad's format. Empty members are included. */
public final class FailureWriter {
    /** Begins the reason that names the place of a job in the queue. */
    public static final String PLACE_IN_QUEUE = "capacity, as ";

    private FailureWriter() {}

    /** Writes {@code failure} into {@code node}; {@code job} tells what its allocations ask for, null if unknown. */
    public static void write(ObjectNode node, GroupFailure failure, @Nullable Job job) {
        node.put("NodesEvaluated", failure.nodesEvaluated());
        node.put("NodesFiltered", failure.nodesFiltered());
        node.put("NodesInPool", failure.detail().nodesInPool());
        node.put("NodePool", job == null ? Job.DEFAULT_POOL : job.nodePool());
        counts(node.putObject("NodesAvailable"), failure.detail().availableIn());
        counts(node.putObject("ClassFiltered"), failure.detail().classFiltered());
        counts(node.putObject("ConstraintFiltered"), failure.filteredBy());
        node.put("NodesExhausted", failure.nodesExhausted());
        counts(node.putObject("ClassExhausted"), failure.detail().classExhausted());
        ObjectNode dimensions = node.putObject("DimensionExhausted");
        counts(dimensions, failure.exhaustedBy());
        ArrayNode quotaLimits = node.putArray("QuotaExhausted");
        QuotaShortage shortage = failure.quotaShortage();
        if (shortage != null) {
            dimensions.remove(shortage.reason());
            quotaLimits.add(shortage.detail());
        }
        ObjectNode requests = node.putObject("ResourcesExhausted");
        if (failure.nodesExhausted() != 0 && job != null) {
            job.group(failure.group())
                    .ifPresent(
                            group -> group.tasks().forEach(task -> requested(requests, task, failure.unplacedCount())));
        }
        node.putArray("ScoreMetaData");
        node.put("AllocationTime", 0);
        node.put("CoalescedFailures", Math.max(0, failure.unplacedCount() - 1));
    }

    /** The total resources that the unplaced allocations ask for. */
    private static void requested(ObjectNode tasks, Task task, int unplacedCount) {
        long times = Math.max(1, unplacedCount);
        int memoryMaxMb = task.needs().memoryMaxMb();
        tasks.putObject(task.name())
                .put("CPU", times * task.cpuMhz())
                .put("Cores", times * task.needs().coreCount())
                .put("MemoryMB", times * task.memoryMb())
                .put("MemoryMaxMB", memoryMaxMb < 0 ? memoryMaxMb : times * memoryMaxMb);
    }

    private static void counts(ObjectNode node, SortedMap<String, Integer> counts) {
        counts.forEach(node::put);
    }
}
