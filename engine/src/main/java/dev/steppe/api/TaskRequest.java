package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One task, before it is submitted. Immutable.
 *
 * <pre>{@code tasks.submit(encode.request("film").withKey("film-7").at(midnight).after(frames))}</pre>
 *
 * <p>A request has its {@link #id()} from the start. So while the engine knows the task, submitting the request again
 * makes no second task. Once the engine has forgotten the task, the same request creates it anew. Each of the methods
 * below returns another request, which has another id unless it has a key.
 *
 * @param <O> the result
 */
public final class TaskRequest<O extends @Nullable Object> {
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

    private final TaskType<?, O> type;
    private final Opaque input;
    private final TaskId<O> id;
    private final boolean hasKey;
    private final long startMs;
    private final List<TaskId<?>> awaited;

    TaskRequest(TaskType<?, O> type, Opaque input) {
        this(type, input, null, 0, List.of());
    }

    private TaskRequest(
            TaskType<?, O> type, Opaque input, @Nullable TaskId<O> idOfKey, long startMs, List<TaskId<?>> awaited) {
        this.type = type;
        this.input = input;
        this.startMs = startMs;
        this.awaited = awaited;
        hasKey = idOfKey != null;
        id = idOfKey != null ? idOfKey : TaskId.fresh(type);
        if (awaited.contains(id)) {
            throw new IllegalArgumentException("task " + id + " cannot await itself");
        }
    }

    /** The id that the task has once it is submitted. Other requests may await it already. */
    public TaskId<O> id() {
        return id;
    }

    /**
     * The same task with a deduplication key of your choice. While the engine knows a task of this type with that key,
     * ended or not, a submission returns its id and changes nothing, whatever its input.
     */
    public TaskRequest<O> withKey(String key) {
        return new TaskRequest<>(type, input, type.idOfKey(key), startMs, awaited);
    }

    /** The same task, which does not start before this time of the leader's clock. */
    public TaskRequest<O> at(Instant time) {
        if (Required.value("time", time).isAfter(LATEST)) {
            throw new IllegalArgumentException("a task cannot start after the year 9999, as at " + time);
        }
        long timeMs = time.isBefore(Instant.EPOCH) ? 0 : time.plusNanos(999_999).toEpochMilli();
        return new TaskRequest<>(type, input, hasKey ? id : null, timeMs, awaited);
    }

    /**
     * The same task, which also waits until these tasks have succeeded, and gets their results. It is canceled if one
     * of them fails or is canceled. They must have been submitted before, or be submitted in the same list.
     */
    public TaskRequest<O> after(Collection<? extends TaskId<?>> tasks) {
        Set<TaskId<?>> all = new LinkedHashSet<>(awaited);
        Required.value("tasks", tasks).forEach(task -> all.add(Required.value("an awaited task", task)));
        return new TaskRequest<>(type, input, hasKey ? id : null, startMs, List.copyOf(all));
    }

    /** The same as {@link #after(Collection)}. */
    public TaskRequest<O> after(TaskId<?>... tasks) {
        return after(Arrays.asList(Required.value("tasks", tasks)));
    }

    /** What it has in common with the other tasks of its type. */
    @Internal
    public TaskShape shape() {
        return type.shape();
    }

    /** Its encoded input. */
    @Internal
    public Opaque input() {
        return input;
    }

    /** The earliest start, in Unix milliseconds; 0 = at once. */
    @Internal
    public long startMs() {
        return startMs;
    }

    /** The tasks that it awaits, in order. */
    @Internal
    public List<TaskId<?>> awaited() {
        return awaited;
    }

    @Override
    public String toString() {
        return id.toString();
    }

    record Json(TaskType<?, ?> type, Opaque input, String id, long startMs, List<TaskId<?>> awaited) {}

    @JsonValue
    Json toJson() {
        return new Json(type, input, id.toString(), startMs, awaited);
    }

    /** It keeps its id, so that submitting it again makes no second task. */
    @JsonCreator
    static TaskRequest<Object> fromJson(Json json) {
        TaskType<Object, Object> type = TaskType.withoutCodecs(json.type().shape());
        return new TaskRequest<>(type, json.input(), type.id(json.id()), json.startMs(), List.copyOf(json.awaited()));
    }
}
