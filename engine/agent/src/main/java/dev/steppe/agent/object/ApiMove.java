package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.MoveStatus;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The move of an allocation to another node. State and reason are absent until it was asked for. */
@Schema("Move")
public record ApiMove(
        String namespace,
        String jobId,
        String taskGroup,
        int index,
        String fromNodeId,
        String toNodeId,

        @JsonPropertyDescription("waiting, moving, done, failed or skipped") @Omitted @Nullable
        String state,

        @Omitted @Nullable String reason) {

    /** The job for which moves make room. */
    @Schema("MoveBeneficiary")
    public record Beneficiary(String namespace, String jobId) {}

    /** The room that a plan keeps for its job while batch work ends. */
    @Schema("MoveKeptRoom")
    public record Kept(
            @JsonPropertyDescription("the nodes that are kept beside those that the moves keep")
            List<String> nodes,

            @JsonPropertyDescription("how long the room is kept at most")
            long keptMs) {}

    /** One reason why a plan achieves no more. */
    @Schema("MoveObstacle")
    public record Obstacle(
            @JsonPropertyDescription("pinned, outage, rule, capacity, threshold, moves_max or effort")
            String kind,

            String reason,

            @JsonPropertyDescription("how many allocations it holds back; 0 if that is unknown")
            int count,

            @JsonPropertyDescription("the names of the first few")
            List<String> examples) {
        static Obstacle of(MoveObstacle obstacle) {
            return new Obstacle(
                    obstacle.kind().name().toLowerCase(Locale.ROOT),
                    obstacle.reason(),
                    obstacle.count(),
                    obstacle.examples().stream().map(Allocation.Slot::name).toList());
        }
    }

    /** Moves towards a goal, in their order. */
    @Schema("MovePlan")
    public record Plan(
            List<ApiMove> moves,

            @JsonPropertyDescription("false if the goal is not reached with these moves")
            boolean complete,

            String summary,

            @JsonPropertyDescription("the moves that may leave a group without a serving allocation")
            List<ApiMove> outages,

            @JsonPropertyDescription("the job that gets the room which the moves free") @Omitted @Nullable
            Beneficiary roomFor,

            @JsonPropertyDescription("absent unless the plan counts on the end of batch work") @Omitted @Nullable
            Kept keptRoom,

            @JsonPropertyDescription("what prevents a better result")
            List<Obstacle> obstacles) {
        public static Plan of(MovePlan plan, PublicIds ids) {
            return new Plan(
                    plan.moves().stream()
                            .map(move -> ApiMove.of(move, ids, null, null))
                            .toList(),
                    plan.isComplete(),
                    plan.summary(),
                    plan.outages().stream()
                            .map(move -> ApiMove.of(move, ids, null, null))
                            .toList(),
                    plan.roomFor()
                            .map(job -> new Beneficiary(job.namespace(), job.id()))
                            .orElse(null),
                    plan.keptFor().isZero()
                            ? null
                            : new Kept(
                                    plan.keptNodeIds().stream()
                                            .map(ids::nodeText)
                                            .toList(),
                                    plan.keptFor().toMillis()),
                    plan.obstacles().stream().map(Obstacle::of).toList());
        }
    }

    public static ApiMove of(MoveStatus status, PublicIds ids) {
        return of(status.move(), ids, status.state().name().toLowerCase(Locale.ROOT), status.reason());
    }

    private static ApiMove of(Move move, PublicIds ids, @Nullable String state, @Nullable String reason) {
        Allocation.Slot slot = move.slot();
        return new ApiMove(
                slot.job().namespace(),
                slot.job().id(),
                slot.group(),
                slot.ordinal(),
                ids.nodeText(move.fromNodeId()),
                ids.nodeText(move.toNodeId()),
                state,
                reason);
    }
}
