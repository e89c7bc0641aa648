package dev.steppe.api;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.Node;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The typed handlers of one worker, by name. Immutable. */
final class TaskHandlers {
    static final TaskHandlers NONE = new TaskHandlers(new TreeMap<>());

    private static final String DRIVER_PREFIX = "driver.";

    private final SortedMap<String, Worker.Handler> byName;

    private TaskHandlers(SortedMap<String, Worker.Handler> byName) {
        this.byName = byName;
    }

    <I extends @Nullable Object, O extends @Nullable Object> TaskHandlers with(
            TaskType<I, O> type, TaskHandler<I, O> handler) {
        SortedMap<String, Worker.Handler> more = new TreeMap<>(byName);
        if (more.put(type.name(), context -> run(type, handler, context)) != null) {
            throw new IllegalArgumentException("this worker has a handler for tasks of type " + type + " already");
        }
        return new TaskHandlers(more);
    }

    boolean isEmpty() {
        return byName.isEmpty();
    }

    /**
     * The node with the attributes that attract these tasks. A node that names a driver gets no job that lacks a
     * driver. That keeps such jobs away from a worker that has only these handlers.
     */
    Node announcedBy(Node node, boolean runsJobs) {
        if (isEmpty()) {
            return node;
        }
        SortedMap<String, String> attributes = new TreeMap<>(node.attributes());
        boolean namesDrivers = !node.equipment().drivers().isEmpty()
                || attributes.keySet().stream().anyMatch(key -> key.startsWith(DRIVER_PREFIX));
        if (namesDrivers || !runsJobs) {
            attributes.put(DRIVER_PREFIX + TaskShape.DRIVER, TaskShape.ATTRIBUTE_VALUE);
        }
        byName.keySet().forEach(name -> attributes.put(TaskShape.ATTRIBUTE_PREFIX + name, TaskShape.ATTRIBUTE_VALUE));
        return node.toBuilder().attributes(attributes).build();
    }

    /** A handler that passes all other work to {@code others}. */
    Worker.Handler before(Worker.Handler others) {
        return isEmpty()
                ? others
                : context ->
                        byName.getOrDefault(context.work().handler(), others).run(context);
    }

    /** Another attempt would meet the same bytes and the same codec, so their failures are permanent. */
    private static <I extends @Nullable Object, O extends @Nullable Object> void run(
            TaskType<I, O> type, TaskHandler<I, O> handler, WorkContext context) throws Exception {
        boolean isInHandler = false;
        try {
            I input = type.decodeInput(context.work().input());
            isInHandler = true;
            O result = handler.run(input, new TaskContext(type, context.work(), context::progress));
            isInHandler = false;
            Opaque bytes = type.encodeResult(result);
            context.result(bytes);
        } catch (RuntimeException e) {
            if (!isInHandler || e instanceof PermanentFailure) {
                context.failForGood();
            }
            throw e;
        }
    }
}
