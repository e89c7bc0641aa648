package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A kind of task ({@code engine/docs/embed/tasks.md}): the name of its handler, the codecs of its input and result, and
 * what each task needs. Submitters and workers share it as a constant. Immutable.
 *
 * <pre>{@code
 * TaskType<String, String> render = TaskType.of("render", PayloadCodec.TEXT, PayloadCodec.TEXT)
 *         .withResources(Resources.cores(4).memoryGib(8))
 *         .withRetries(RetryPolicy.fixed(3, Duration.ofSeconds(10)));
 * }</pre>
 *
 * <p>The methods {@code with…} return copies with the same handler, so {@code render.withPriority(90)} serves for a
 * single task too. A worker uses only the name and the codecs.
 *
 * @param <I> the input
 * @param <O> the result
 */
public final class TaskType<I extends @Nullable Object, O extends @Nullable Object> {
    private static final int NAME_MAX_CHARS = 64;

    private final TaskShape shape;
    private final PayloadCodec<I> inputs;
    private final PayloadCodec<O> results;

    private TaskType(TaskShape shape, PayloadCodec<I> inputs, PayloadCodec<O> results) {
        this.shape = shape;
        this.inputs = inputs;
        this.results = results;
    }

    /**
     * A type whose tasks take one core and 64 MiB, have priority 50 and no time limit, and are not retried.
     *
     * @param name 1 to 64 ASCII letters, digits, dashes, underscores or dots
     */
    public static <I extends @Nullable Object, O extends @Nullable Object> TaskType<I, O> of(
            String name, PayloadCodec<I> inputs, PayloadCodec<O> results) {
        if (!TaskId.isWord(Required.value("name", name), NAME_MAX_CHARS)) {
            throw new IllegalArgumentException("\"" + name + "\" cannot name a type of task: use 1 to " + NAME_MAX_CHARS
                    + " ASCII letters, digits, dashes, underscores or dots");
        }
        return new TaskType<>(TaskShape.of(name), Required.value("inputs", inputs), Required.value("results", results));
    }

    /** The name of its handler. */
    public String name() {
        return shape.handler();
    }

    /** Each task takes this much of its worker's node. Where processors or memory are 0, the default stays. */
    public TaskType<I, O> withResources(Resources resources) {
        Resources defaults = TaskShape.DEFAULT_RESOURCES;
        Resources filled = new Resources(
                Required.value("resources", resources).cpuMhz() == 0 ? defaults.cpuMhz() : resources.cpuMhz(),
                resources.memoryMb() == 0 ? defaults.memoryMb() : resources.memoryMb(),
                resources.diskMb());
        return with(shape.withRoom(filled, shape.gpuCount(), shape.amounts(), shape.limits()));
    }

    /** Each task takes so many devices of the type {@code gpu}; {@link TaskContext#gpus()} names them. */
    public TaskType<I, O> withGpus(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("a task of type " + name() + " cannot take " + count + " GPUs");
        }
        return with(shape.withRoom(shape.resources(), count, shape.amounts(), shape.limits()));
    }

    /** Each task takes so much of an amount that nodes state with {@code Node.withAmount}, such as bandwidth. */
    public TaskType<I, O> withAmount(String amountName, long amount) {
        NamedAmounts amounts = changed(shape.amounts(), amountName, amount);
        return with(shape.withRoom(shape.resources(), shape.gpuCount(), amounts, shape.limits()));
    }

    /** Each task takes so much of a limit of the whole region, which {@link Engine#putLimit} sets. */
    public TaskType<I, O> withLimit(String limitName, long amount) {
        NamedAmounts limits = changed(shape.limits(), limitName, amount);
        return with(shape.withRoom(shape.resources(), shape.gpuCount(), shape.amounts(), limits));
    }

    private static NamedAmounts changed(NamedAmounts amounts, String name, long amount) {
        AmountRules.check(name, amount);
        SortedMap<String, Long> all = new TreeMap<>(amounts.toMap());
        all.put(name, amount);
        return NamedAmounts.of(all);
    }

    /** Tasks with a higher priority, 1 to 100, go first. */
    public TaskType<I, O> withPriority(int priority) {
        if (priority < JobRules.PRIORITY_MIN || priority > JobRules.PRIORITY_MAX) {
            throw new IllegalArgumentException("a priority must be between 1 and 100, not " + priority);
        }
        return with(shape.withPolicies(priority, shape.retries(), shape.timeLimit()));
    }

    /** A task that fails is tried again like this. */
    public TaskType<I, O> withRetries(RetryPolicy retries) {
        return with(shape.withPolicies(shape.priority(), Required.value("retries", retries), shape.timeLimit()));
    }

    /** An attempt that runs for longer is interrupted, and counts as failed. At most 1,000 days. */
    public TaskType<I, O> withTimeLimit(Duration limit) {
        long limitMs = TimeUnit.MILLISECONDS.convert(Required.value("limit", limit));
        if (limitMs < 1 || limitMs > JobRules.TIME_MAX_MS) {
            throw new IllegalArgumentException("a time limit must be between 1 ms and 1,000 days, not " + limit);
        }
        return with(shape.withPolicies(shape.priority(), shape.retries(), limit));
    }

    private TaskType<I, O> with(TaskShape changed) {
        return new TaskType<>(changed, inputs, results);
    }

    /**
     * One task with this input, which is encoded now.
     *
     * @throws IllegalArgumentException if the codec fails, or gives more than {@link PayloadCodec#MAX_BYTES}
     */
    public TaskRequest<O> request(I input) {
        return new TaskRequest<>(this, encoded("input", inputs, input));
    }

    /**
     * Parses the text of {@link TaskId#toString()}, on any instance and after any restart.
     *
     * @throws IllegalArgumentException if that is no id of a task of this type
     */
    public TaskId<O> id(String text) {
        return TaskId.parse(this, Required.value("text", text));
    }

    /** The id of the task of this type that has {@linkplain TaskRequest#withKey this key}. */
    public TaskId<O> idOfKey(String key) {
        return TaskId.ofKey(this, Required.value("key", key));
    }

    TaskShape shape() {
        return shape;
    }

    I decodeInput(Opaque bytes) {
        return decoded("input", inputs, bytes);
    }

    Opaque encodeResult(O result) {
        return encoded("result", results, result);
    }

    O decodeResult(Opaque bytes) {
        return decoded("result", results, bytes);
    }

    private <T extends @Nullable Object> Opaque encoded(String role, PayloadCodec<T> codec, T value) {
        byte[] bytes;
        try {
            bytes = Required.value("the codec's bytes", codec.encode(value));
        } catch (Exception e) {
            throw new IllegalArgumentException(subject(role) + " cannot be encoded: " + e, e);
        }
        if (bytes.length > PayloadCodec.MAX_BYTES) {
            throw new IllegalArgumentException(subject(role) + " has " + bytes.length + " bytes, and may have "
                    + PayloadCodec.MAX_BYTES + ": store it elsewhere, and pass its address");
        }
        return Opaque.of(bytes);
    }

    private <T extends @Nullable Object> T decoded(String role, PayloadCodec<T> codec, Opaque bytes) {
        try {
            return codec.decode(bytes.bytes());
        } catch (Exception e) {
            throw new IllegalArgumentException(subject(role) + " cannot be decoded: " + e, e);
        }
    }

    private String subject(String role) {
        return "the " + role + " of a task of type " + name();
    }

    @Override
    public String toString() {
        return name();
    }

    /** JSON has no codecs. Such a type names and submits tasks, and refuses to convert their values. */
    static TaskType<Object, Object> withoutCodecs(TaskShape shape) {
        PayloadCodec<Object> none = PayloadCodec.of(
                value -> {
                    throw lackOfCodecs();
                },
                bytes -> {
                    throw lackOfCodecs();
                });
        return new TaskType<>(shape, none, none);
    }

    private static IllegalStateException lackOfCodecs() {
        return new IllegalStateException(
                "it was read from JSON, without codecs: pass the id's text to your TaskType.id");
    }

    /** The time limit is text, since Jackson needs a module for a {@link Duration}. */
    record Json(
            String name,
            Resources resources,
            int gpuCount,
            NamedAmounts amounts,
            NamedAmounts limits,
            int priority,
            RetryPolicy retries,
            String timeLimit) {}

    @JsonValue
    Json toJson() {
        return new Json(
                name(),
                shape.resources(),
                shape.gpuCount(),
                shape.amounts(),
                shape.limits(),
                shape.priority(),
                shape.retries(),
                shape.timeLimit().toString());
    }

    @JsonCreator
    static TaskType<Object, Object> fromJson(Json json) {
        return withoutCodecs(new TaskShape(
                json.name(),
                json.resources(),
                json.gpuCount(),
                json.amounts(),
                json.limits(),
                json.priority(),
                json.retries(),
                Duration.parse(json.timeLimit())));
    }
}
