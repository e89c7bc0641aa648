package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import org.jspecify.annotations.Nullable;

/** One allocation of a job on a node, as a program that keeps its own records knows it. Immutable. */
public final class Assignment {
    private final Job job;
    private final TaskGroup group;
    private final int ordinal;
    private final String nodeId;
    private final Held held;
    private final boolean hasSucceeded;

    private Assignment(Job job, TaskGroup group, int ordinal, String nodeId, Held held, boolean hasSucceeded) {
        this.hasSucceeded = hasSucceeded;
        this.job = job;
        this.group = group;
        this.ordinal = ordinal;
        this.nodeId = Required.value("nodeId", nodeId);
        this.held = Required.value("held", held);
    }

    /**
     * Allocation {@code ordinal}, from 0, of a group of the job.
     *
     * @throws IllegalArgumentException if the job has no such group
     */
    public static Assignment of(Job job, String group, int ordinal, String nodeId) {
        TaskGroup found = Required.value("job", job)
                .group(Required.value("group", group))
                .orElseThrow(() -> new IllegalArgumentException("job " + job.key() + " has no group " + group));
        return new Assignment(job, found, ordinal, nodeId, Held.NONE, false);
    }

    /**
     * A copy with the ports, cores and devices that it uses. Without them, running work is given free ones.
     *
     * @throws IllegalArgumentException if it has succeeded, and would hold something
     */
    public Assignment withHeld(Held newHeld) {
        if (hasSucceeded && !Required.value("held", newHeld).equals(Held.NONE)) {
            throw new IllegalArgumentException(slot().name() + " has succeeded, so it holds nothing");
        }
        return new Assignment(job, group, ordinal, nodeId, newHeld, hasSucceeded);
    }

    /**
     * The same work of a batch or sysbatch job, done: it is not run again, and holds nothing. Its node need not exist
     * any more.
     */
    public Assignment succeeded() {
        return new Assignment(job, group, ordinal, nodeId, Held.NONE, true);
    }

    /** Whether it is {@linkplain #succeeded() done}; otherwise it runs. */
    public boolean hasSucceeded() {
        return hasSucceeded;
    }

    /** The same work on another node, without its ports, cores and devices. */
    public Assignment on(String newNodeId) {
        return new Assignment(job, group, ordinal, newNodeId, Held.NONE, hasSucceeded);
    }

    public Job job() {
        return job;
    }

    public TaskGroup group() {
        return group;
    }

    /** Its name. */
    public Allocation.Slot slot() {
        return new Allocation.Slot(job.key(), group.name(), ordinal);
    }

    public String nodeId() {
        return nodeId;
    }

    public Held held() {
        return held;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Assignment that
                && slot().equals(that.slot())
                && nodeId.equals(that.nodeId)
                && held.equals(that.held)
                && hasSucceeded == that.hasSucceeded
                && job.equals(that.job);
    }

    @Override
    public int hashCode() {
        return 31 * slot().hashCode() + nodeId.hashCode();
    }

    /** In words: {@code web.server[2] on n1}. */
    @Override
    public String toString() {
        return slot().name() + (hasSucceeded ? " succeeded on " : " on ") + nodeId;
    }

    record Json(
            Job job,
            String group,
            int ordinal,
            String nodeId,
            Held held,
            @JsonUnlessDefault boolean succeeded) {}

    @JsonValue
    Json toJson() {
        return new Json(job, group.name(), ordinal, nodeId, held, hasSucceeded);
    }

    @JsonCreator
    static Assignment fromJson(Json json) {
        Assignment running = of(json.job(), json.group(), json.ordinal(), json.nodeId());
        return (json.succeeded() ? running.succeeded() : running).withHeld(json.held());
    }
}
