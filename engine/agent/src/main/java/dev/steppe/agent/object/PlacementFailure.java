package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Restriction.Claim;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Why allocations of a group found no node.
 *
 * @param nodePool empty if the version of the job that was planned is no longer kept
 * @param resourcesExhausted what all unplaced allocations request, by task
 */
@Schema("PlacementFailure")
@ConstantFields("'AllocationTime': 0, 'Scores': null")
public record PlacementFailure(
        int nodesEvaluated,
        int nodesFiltered,
        int nodesInPool,
        String nodePool,
        Map<String, Integer> nodesAvailable,
        Map<String, Integer> classFiltered,
        Map<String, Integer> constraintFiltered,
        int nodesExhausted,
        Map<String, Integer> classExhausted,
        Map<String, Integer> dimensionExhausted,
        List<String> quotaExhausted,
        Map<String, Request> resourcesExhausted,
        List<Object> scoreMetaData,
        int coalescedFailures) {
    /** Begins the dimension that names the place of a job in the queue. */
    public static final String PLACE_IN_QUEUE = "capacity, as ";

    /** The resources of one task, times the number of unplaced allocations. */
    @ConstantFields("'DiskMB': 0, 'IOPS': 0, 'Devices': null, 'Networks': null, 'NUMA': null")
    public record Request(@JsonProperty("CPU") long cpu, long cores, long memoryMb, long memoryMaxMb, long secretsMb) {
        static Request of(Task task, long count) {
            int memoryMaxMb = task.needs().memoryMaxMb();
            return new Request(
                    count * task.cpuMhz(),
                    count * task.needs().coreCount(),
                    count * task.memoryMb(),
                    memoryMaxMb < 0 ? memoryMaxMb : count * memoryMaxMb,
                    count * task.needs().secretsMb());
        }
    }

    /**
     * Describes {@code failure}. Nomad's {@code job status} prints only the dimensions of a failure, so the place in
     * the queue is named among them.
     *
     * @param job null if the version that was planned is no longer kept
     * @param place null if it is not to be shown
     */
    public static PlacementFailure of(GroupFailure failure, @Nullable Job job, QueueStatus.@Nullable Place place) {
        Map<String, Integer> dimensions = new LinkedHashMap<>(failure.exhaustedBy());
        QuotaShortage shortage = failure.quotaShortage();
        if (shortage != null) {
            dimensions.remove(shortage.reason());
        }
        if (place != null && place.number() > 1 && failure.nodesExhausted() > 0) {
            dimensions.put(PLACE_IN_QUEUE + place, failure.nodesExhausted());
        }
        Map<String, Request> requests = new LinkedHashMap<>();
        if (failure.nodesExhausted() != 0 && job != null) {
            for (Task task : job.group(failure.group()).map(TaskGroup::tasks).orElse(List.of())) {
                requests.put(task.name(), Request.of(task, Math.max(1, failure.unplacedCount())));
            }
        }
        return new PlacementFailure(
                failure.nodesEvaluated(),
                failure.nodesFiltered(),
                failure.detail().nodesInPool(),
                job == null ? "" : job.nodePool(),
                failure.detail().availableIn(),
                failure.detail().classFiltered(),
                failure.filteredBy(),
                failure.nodesExhausted(),
                failure.detail().classExhausted(),
                dimensions,
                shortage == null ? List.of() : List.of(shortage.detail()),
                requests,
                List.of(),
                Math.max(0, failure.unplacedCount() - 1));
    }

    /** Whether no allocation is missing, and the running ones merely keep their earlier time limit. */
    public boolean lacksOnlyTime() {
        return nodesEvaluated == 0
                && quotaExhausted.isEmpty()
                && dimensionExhausted.keySet().equals(Set.of(Claim.TIME_LIMIT.reason()));
    }
}
