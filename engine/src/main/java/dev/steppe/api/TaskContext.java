package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a {@link TaskHandler} knows of its attempt. The methods may be called from any thread, and never block. */
public final class TaskContext {
    private final TaskType<?, ?> type;
    private final Work work;
    private final Consumer<String> progress;

    TaskContext(TaskType<?, ?> type, Work work, Consumer<String> progress) {
        this.type = type;
        this.work = work;
        this.progress = progress;
    }

    /** The id of the task, which all its attempts share. */
    public TaskId<?> id() {
        return type.id(work.name());
    }

    /** 1 at first, and one more after each failure. A run after the loss of a worker has the same number again. */
    public int attempt() {
        return work.attempt();
    }

    /**
     * Greater than the fence of every earlier run of this task. A store that refuses writes with a lower number is safe
     * from a predecessor that has outlived its worker's lease.
     */
    public long fence() {
        return work.fence();
    }

    /** The ids of the GPUs that are its own, as its node lists them. */
    public List<String> gpus() {
        return work.held().devices().stream()
                .flatMap(device -> device.instances().stream())
                .toList();
    }

    /**
     * The results of the awaited tasks of that type, in the order of {@link TaskRequest#after}.
     *
     * @throws IllegalArgumentException if one of them does not decode
     */
    public <R extends @Nullable Object> List<R> resultsOf(TaskType<?, R> awaited) {
        Required.value("awaited", awaited);
        List<R> results = new ArrayList<>();
        work.awaited().forEach((name, bytes) -> {
            if (TaskId.isOf(awaited, name)) {
                results.add(awaited.decodeResult(bytes));
            }
        });
        return Collections.unmodifiableList(results);
    }

    /**
     * The result of one awaited task.
     *
     * @throws IllegalArgumentException if this task has not awaited it, or its result does not decode
     */
    public <R extends @Nullable Object> R resultOf(TaskId<R> awaited) {
        Opaque bytes = work.awaited().get(Required.value("awaited", awaited).toString());
        if (bytes == null) {
            throw new IllegalArgumentException("task " + work.name() + " has not awaited task " + awaited);
        }
        return awaited.decodeResult(bytes);
    }

    /**
     * Tells readers of the task's {@link TaskStatus} how far it is, in up to 256 characters. Call it as often as you
     * like: only the newest text is sent, about once a second.
     */
    public void progress(String text) {
        progress.accept(text);
    }
}
