package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import dev.steppe.model.job.Job;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a rebalancing is to achieve ({@code engine/docs/operate/rebalancing.md}). Immutable. */
public final class RebalanceGoal {
    /** The measure of {@link #even()}. */
    public static final String COUNT = "count";

    private final Kind kind;
    private final String measure;
    private final @Nullable Job job;

    /** Later releases may add constants. */
    public enum Kind {
        EVEN,
        COMPACT,
        REPAIR,
        ROOM
    }

    private RebalanceGoal(Kind kind, String measure, @Nullable Job job) {
        this.kind = kind;
        this.measure = measure;
        this.job = job;
    }

    /** The same number of allocations on each node. */
    public static RebalanceGoal even() {
        return even(COUNT);
    }

    /** Each node uses the same part of its {@code cpu}, {@code memory}, {@code disk}, or of a named amount. */
    public static RebalanceGoal even(String measure) {
        return new RebalanceGoal(Kind.EVEN, Required.value("measure", measure), null);
    }

    /** As many empty nodes as possible; jobs that run on every node stay. */
    public static RebalanceGoal compact() {
        return new RebalanceGoal(Kind.COMPACT, "", null);
    }

    /** No allocation where its constraints or a check would not place it now, or on a node that is leaving. */
    public static RebalanceGoal repair() {
        return new RebalanceGoal(Kind.REPAIR, "", null);
    }

    /** Room for the allocations that the job lacks; it need not be submitted yet. */
    public static RebalanceGoal roomFor(Job job) {
        return new RebalanceGoal(Kind.ROOM, "", Required.value("job", job));
    }

    public Kind kind() {
        return kind;
    }

    /** What is evened out; empty for the other kinds. */
    public String measure() {
        return measure;
    }

    /** The job that needs room; empty for the other kinds. */
    public Optional<Job> job() {
        return Optional.ofNullable(job);
    }

    @Override
    public String toString() {
        return job != null ? "room for " + job.key() : (kind.name().toLowerCase(Locale.ROOT) + " " + measure).strip();
    }

    record Json(Kind kind, String measure, @Nullable Job job) {}

    @JsonValue
    Json toJson() {
        return new Json(kind, measure, job);
    }

    @JsonCreator
    static RebalanceGoal fromJson(Json json) {
        return switch (json.kind()) {
            case EVEN -> even(json.measure());
            case COMPACT -> compact();
            case REPAIR -> repair();
            case ROOM -> roomFor(Objects.requireNonNull(json.job(), "job"));
        };
    }
}
