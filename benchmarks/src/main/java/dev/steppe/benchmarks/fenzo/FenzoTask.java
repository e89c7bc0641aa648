package dev.steppe.benchmarks.fenzo;

import com.netflix.fenzo.ConstraintEvaluator;
import com.netflix.fenzo.TaskRequest;
import com.netflix.fenzo.TaskTrackerState;
import com.netflix.fenzo.VMTaskFitnessCalculator;
import com.netflix.fenzo.VirtualMachineCurrentState;
import dev.steppe.model.job.Resources;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The resources of one allocation, in the units of {@link NodeOffer}. Immutable. */
public final class FenzoTask implements TaskRequest {
    private final String id;
    private final Resources demand;
    private final List<ConstraintEvaluator> constraints;

    /** A task that may only run on {@code hosts}; on any if that is empty. */
    public FenzoTask(String id, Resources demand, Set<String> hosts) {
        this.id = id;
        this.demand = demand;
        constraints = hosts.isEmpty() ? List.of() : List.of(new OneOf(hosts));
    }

    /** The job's constraints, evaluated in advance, so that Fenzo needs only a look-up for each node. */
    private record OneOf(Set<String> hosts) implements ConstraintEvaluator {
        private static final Result YES = new Result(true, "");
        private static final Result NO = new Result(false, "its job may not run there");

        @Override
        public String getName() {
            return "hosts";
        }

        @Override
        public Result evaluate(TaskRequest task, VirtualMachineCurrentState node, TaskTrackerState tasks) {
            return hosts.contains(node.getHostname()) ? YES : NO;
        }
    }

    @Override
    public String getId() {
        return id;
    }

    @Override
    public String taskGroupName() {
        return "";
    }

    @Override
    public double getCPUs() {
        return demand.cpuMhz();
    }

    @Override
    public double getMemory() {
        return demand.memoryMb();
    }

    @Override
    public double getNetworkMbps() {
        return 0;
    }

    @Override
    public double getDisk() {
        return demand.diskMb();
    }

    @Override
    public int getPorts() {
        return 0;
    }

    @Override
    public Map<String, Double> getScalarRequests() {
        return Map.of();
    }

    @Override
    public Map<String, NamedResourceSetRequest> getCustomNamedResources() {
        return Map.of();
    }

    @Override
    public List<ConstraintEvaluator> getHardConstraints() {
        return constraints;
    }

    @Override
    public List<VMTaskFitnessCalculator> getSoftConstraints() {
        return List.of();
    }

    @Override
    public void setAssignedResources(@Nullable AssignedResources resources) {
        // For named resources, which no task requests.
    }

    @Override
    public @Nullable AssignedResources getAssignedResources() {
        return null;
    }
}
