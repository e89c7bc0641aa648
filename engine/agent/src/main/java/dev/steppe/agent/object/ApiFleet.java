package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What allocations reserve on every node. All lists are columns: they have one element for each node. */
@Schema("Fleet")
public record ApiFleet(
        @JsonPropertyDescription("the last change of a node")
        long nodesIndex,

        @JsonPropertyDescription("absent if the request has the same nodes_index") @Omitted @Nullable
        Nodes nodes,

        List<Integer> allocations,
        Amounts allocated) {
    /** The columns that change rarely. */
    @Schema("FleetNodes")
    public record Nodes(
            List<String> id,
            List<String> name,
            List<String> nodePool,
            List<String> datacenter,

            @JsonPropertyDescription("the node's status; for a ready node that takes no work, draining or ineligible")
            List<String> status,

            Amounts capacity) {}

    /** A shared GPU counts by its fractions. */
    @Schema("FleetAmounts")
    public record Amounts(
            @JsonProperty("CPU") List<Integer> cpuMhz,
            List<Integer> memoryMb,
            @JsonProperty("GPUs") List<Double> gpus) {}
}
