package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.model.job.Dependency;
import java.util.List;

/** What keeps a job from starting allocations: a hold, or other jobs of its namespace. Immutable. */
public final class DependencyStatus {
    /** The most jobs that {@link #awaited()} lists. */
    public static final int LISTED_MAX = 100;

    private final boolean isHeld;
    private final int awaitedCount;
    private final List<Awaited> awaited;
    private final String failedDependency;

    /** A dependency that is not met. */
    public record Awaited(String jobId, Dependency kind) {}

    @Internal
    public DependencyStatus(boolean isHeld, int awaitedCount, List<Awaited> awaited, String failedDependency) {
        this.isHeld = isHeld;
        this.awaitedCount = awaitedCount;
        this.awaited = List.copyOf(awaited);
        this.failedDependency = failedDependency;
    }

    public boolean isHeld() {
        return isHeld;
    }

    /** How many dependencies are not met. A stopped or canceled job would await them if it were resumed. */
    public int awaitedCount() {
        return awaitedCount;
    }

    /** Up to {@link #LISTED_MAX} of the unmet dependencies; dependencies on a success come first. */
    public List<Awaited> awaited() {
        return awaited;
    }

    /** The id of the job because of which this one was canceled; empty if it was not. */
    public String failedDependency() {
        return failedDependency;
    }

    @Override
    public String toString() {
        return "DependencyStatus[isHeld=" + isHeld + ", awaitedCount=" + awaitedCount + ", awaited=" + awaited
                + ", failedDependency=" + failedDependency + "]";
    }

    record Json(boolean isHeld, int awaitedCount, List<Awaited> awaited, String failedDependency) {}

    @JsonValue
    Json toJson() {
        return new Json(isHeld, awaitedCount, awaited, failedDependency);
    }

    @JsonCreator
    static DependencyStatus fromJson(Json json) {
        return new DependencyStatus(json.isHeld(), json.awaitedCount(), json.awaited(), json.failedDependency());
    }
}
