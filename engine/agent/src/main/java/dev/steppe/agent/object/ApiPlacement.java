package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.steppe.model.job.Resources;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Why allocations of a job have no node, judged on the newest state. */
@Schema("Placement")
public record ApiPlacement(long index, ApiQueue.@Nullable WaitingJob queue, List<Group> unplaced) {
    /** A group with allocations that find no node; {@code requested} by one of them is null without a ready node. */
    @Schema("UnplacedGroup")
    public record Group(
            String name,
            int allocations,
            @Nullable Amounts requested,
            @Omitted @Nullable String quotaExhausted,

            @JsonPropertyDescription("what else is in the way on every node, such as a limit of the region")
            List<String> restrictions,

            List<Obstacle> obstacles,
            @Nullable Remedy remedy) {}

    /** The ready nodes that have the same reasons. */
    @Schema("PlacementObstacle")
    public record Obstacle(
            List<String> reasons,
            int nodeCount,

            @JsonPropertyDescription("the nodes that lack least, 20 at most; empty without the right to read nodes")
            List<Candidate> nodes) {}

    /** A node with its free capacity. */
    @Schema("PlacementCandidate")
    public record Candidate(String id, String name, Amounts free) {}

    /** The smallest change that would place one more allocation: to request less, to drop constraints, or both. */
    @Schema("PlacementRemedy")
    public record Remedy(
            Amounts less,
            int lessCores,
            Map<String, Double> lessDevices,
            Map<String, Long> lessAmounts,
            Map<String, Long> lessLimits,
            List<String> withoutConstraints,

            @JsonPropertyDescription("null without the right to read nodes") @Nullable
            Candidate node) {}

    /** Amounts of the three basic resources. */
    @Schema("PlacementAmounts")
    public record Amounts(@JsonProperty("CPU") int cpuMhz, int memoryMb, int diskMb) {
        public static Amounts of(Resources resources) {
            return new Amounts(resources.cpuMhz(), resources.memoryMb(), resources.diskMb());
        }
    }
}
