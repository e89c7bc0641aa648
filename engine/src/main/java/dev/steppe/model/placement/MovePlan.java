package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.model.job.JobKey;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Moves towards a {@link RebalanceGoal}. Each move is valid once the moves before it are made; no allocation name is
 * moved twice. Immutable.
 */
public final class MovePlan {
    private final List<Move> moves;
    private final boolean isComplete;
    private final String summary;
    private final List<Move> outages;
    private final @Nullable JobKey roomFor;
    private final List<MoveObstacle> obstacles;
    private final List<String> keptNodeIds;
    private final Duration keptFor;

    /** A plan without outages and obstacles, for no job. */
    @Internal
    public MovePlan(List<Move> moves, boolean isComplete, String summary) {
        this(moves, isComplete, summary, List.of(), null, List.of());
    }

    @Internal
    public MovePlan(
            List<Move> moves,
            boolean isComplete,
            String summary,
            List<Move> outages,
            @Nullable JobKey roomFor,
            List<MoveObstacle> obstacles) {
        this.moves = List.copyOf(moves);
        this.isComplete = isComplete;
        this.summary = summary;
        this.outages = List.copyOf(outages);
        this.roomFor = roomFor;
        this.obstacles = List.copyOf(obstacles);
        keptNodeIds = List.of();
        keptFor = Duration.ZERO;
    }

    private MovePlan(MovePlan plan, List<String> keptNodeIds, Duration keptFor) {
        moves = plan.moves;
        isComplete = plan.isComplete;
        summary = plan.summary;
        outages = plan.outages;
        roomFor = plan.roomFor;
        obstacles = plan.obstacles;
        this.keptNodeIds = List.copyOf(keptNodeIds);
        this.keptFor = keptFor;
    }

    /** The same plan with other {@link #keptNodeIds()} and {@link #keptFor()}. */
    @Internal
    public MovePlan keepingRoom(List<String> nodeIds, Duration time) {
        return new MovePlan(this, nodeIds, time);
    }

    /** The moves, in the order in which they are to be made. */
    public List<Move> moves() {
        return moves;
    }

    /** False if the moves or the search ran out, if a rule stays broken, or if the job still lacks room. */
    public boolean isComplete() {
        return isComplete;
    }

    /** What the moves achieve, in words: {@code count on a node: 0 to 30 before, 22 to 23 after}. */
    public String summary() {
        return summary;
    }

    /** The moves that leave a group without a serving allocation for a while; none unless the goal allows them. */
    public List<Move> outages() {
        return outages;
    }

    /** The job for which the moves make room. */
    public Optional<JobKey> roomFor() {
        return Optional.ofNullable(roomFor);
    }

    /**
     * How long the room is kept for the job at most, while batch work ends; zero if the plan does not rely on the end
     * of any batch work. A plan that keeps room is worth carrying out even if it has no moves.
     */
    public Duration keptFor() {
        return keptFor;
    }

    /** The nodes that are {@linkplain #keptFor() kept} for the job, beside those that its moves keep. */
    public List<String> keptNodeIds() {
        return keptNodeIds;
    }

    /** What prevents a better result, by kind and reason. */
    public List<MoveObstacle> obstacles() {
        return obstacles;
    }

    @Override
    public String toString() {
        return moves.size() + (moves.size() == 1 ? " move; " : " moves; ") + summary;
    }

    record Json(
            List<Move> moves,
            boolean complete,
            String summary,
            @Nullable List<Move> outages,
            @Nullable JobKey roomFor,
            @Nullable List<MoveObstacle> obstacles,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
            List<String> keptNodeIds,

            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long keptMs) {}

    @JsonValue
    Json toJson() {
        return new Json(moves, isComplete, summary, outages, roomFor, obstacles, keptNodeIds, keptFor.toMillis());
    }

    @JsonCreator
    static MovePlan fromJson(Json json) {
        return new MovePlan(
                        json.moves(),
                        json.complete(),
                        json.summary(),
                        Objects.requireNonNullElse(json.outages(), List.of()),
                        json.roomFor(),
                        Objects.requireNonNullElse(json.obstacles(), List.of()))
                .keepingRoom(
                        Objects.requireNonNullElse(json.keptNodeIds(), List.of()), Duration.ofMillis(json.keptMs()));
    }
}
