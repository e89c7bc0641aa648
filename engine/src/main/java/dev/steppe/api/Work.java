package dev.steppe.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** One attempt that a worker is to start, with only what it needs to run. Immutable. */
public final class Work {
    private final AllocationId id;
    private final String name;
    private final String namespace;
    private final int ordinal;
    private final long fence;
    private final int attempt;
    private final List<Part> tasks;
    private final SortedMap<String, String> meta;
    private final Held held;
    private final boolean isService;
    private final long minHealthyTimeMs;
    private final long healthyDeadlineMs;
    private final long lostAfterMs;
    private final long stopAfterMs;
    private final String handler;
    private final Opaque input;
    private final Map<String, Opaque> awaited;
    private final WorkerResponse.@Nullable Start released;

    private Work(Builder builder) {
        released = builder.released;
        id = builder.id;
        name = builder.name;
        namespace = builder.namespace;
        ordinal = builder.ordinal;
        fence = builder.fence;
        attempt = builder.attempt;
        tasks = builder.tasks;
        meta = builder.meta;
        held = builder.held;
        isService = builder.isService;
        minHealthyTimeMs = builder.minHealthyTimeMs;
        healthyDeadlineMs = builder.healthyDeadlineMs;
        lostAfterMs = builder.lostAfterMs;
        stopAfterMs = builder.stopAfterMs;
        handler = builder.handler;
        input = builder.input;
        awaited = builder.awaited;
    }

    /** Begins the description of that attempt. */
    public static Builder builder(AllocationId id, String name) {
        return new Builder(id, name);
    }

    /** Identifies this attempt in reports. No other attempt has it. */
    public AllocationId id() {
        return id;
    }

    /** The name that all attempts share, such as {@code render.frames[7]}. It is unique in its namespace. */
    public String name() {
        return name;
    }

    /** The namespace of its name. */
    public String namespace() {
        return namespace;
    }

    /** Its position among the copies that were submitted together, from 0: the 7 of {@code render.frames[7]}. */
    public int ordinal() {
        return ordinal;
    }

    /**
     * Greater than the fence of every earlier attempt of the same name. A store that refuses writes with a lower number
     * is safe from a predecessor that has outlived its lease.
     */
    public long fence() {
        return fence;
    }

    /**
     * 1 for the first attempt, and one more after each failure. For a group of a job, only the failures count that its
     * reschedule policy remembers: the failures within its interval, or the last six if the policy is unlimited.
     */
    public int attempt() {
        return attempt;
    }

    /** The tasks of its group; empty if it has a {@link #handler}. */
    public List<Part> tasks() {
        return tasks;
    }

    /** The labels of its job and its group. The group's take precedence. */
    public SortedMap<String, String> meta() {
        return meta;
    }

    /** Its ports, cores, devices, amounts and limits. */
    public Held held() {
        return held;
    }

    /** Whether it is meant to run until it is stopped. Only then does the worker report a health. */
    public boolean isService() {
        return isService;
    }

    /** How long a service must be ready to be healthy. */
    public long minHealthyTimeMs() {
        return minHealthyTimeMs;
    }

    /** A service that is not healthy this long after its start is unhealthy; 0 = the worker reports no health. */
    public long healthyDeadlineMs() {
        return healthyDeadlineMs;
    }

    /** How long it may go on after the lease has ended. */
    public long lostAfterMs() {
        return lostAfterMs;
    }

    /** It stops after this long without an accepted call, even within the lease; 0 = only with the lease. */
    public long stopAfterMs() {
        return stopAfterMs;
    }

    /** The name of the handler that runs it; empty if it has {@link #tasks}. */
    public String handler() {
        return handler;
    }

    /** The input for its handler. */
    public Opaque input() {
        return input;
    }

    /**
     * The results of the tasks that it has awaited, by their names, in the order in which its submitter listed them.
     */
    public Map<String, Opaque> awaited() {
        return awaited;
    }

    /** The start from which this work was made; null unless the work has come from {@link Engine#sync}. */
    WorkerResponse.@Nullable Start released() {
        return released;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Work that
                && id.equals(that.id)
                && name.equals(that.name)
                && namespace.equals(that.namespace)
                && ordinal == that.ordinal
                && fence == that.fence
                && attempt == that.attempt
                && tasks.equals(that.tasks)
                && meta.equals(that.meta)
                && held.equals(that.held)
                && isService == that.isService
                && minHealthyTimeMs == that.minHealthyTimeMs
                && healthyDeadlineMs == that.healthyDeadlineMs
                && lostAfterMs == that.lostAfterMs
                && stopAfterMs == that.stopAfterMs
                && handler.equals(that.handler)
                && input.equals(that.input)
                && awaited.equals(that.awaited);
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, name, namespace);
    }

    @Override
    public String toString() {
        return name + " (" + id + ")";
    }

    record Json(
            AllocationId id,
            String name,
            String namespace,
            int ordinal,
            long fence,
            int attempt,
            List<Part> tasks,
            SortedMap<String, String> meta,
            Held held,
            boolean isService,
            long minHealthyTimeMs,
            long healthyDeadlineMs,
            long lostAfterMs,
            long stopAfterMs,
            String handler,
            Opaque input,
            Map<String, Opaque> awaited) {}

    @JsonValue
    Json toJson() {
        return new Json(
                id,
                name,
                namespace,
                ordinal,
                fence,
                attempt,
                tasks,
                meta,
                held,
                isService,
                minHealthyTimeMs,
                healthyDeadlineMs,
                lostAfterMs,
                stopAfterMs,
                handler,
                input,
                awaited);
    }

    @JsonCreator
    static Work fromJson(Json json) {
        return builder(json.id(), json.name())
                .namespace(json.namespace())
                .ordinal(json.ordinal())
                .fence(json.fence())
                .attempt(json.attempt())
                .tasks(json.tasks())
                .meta(json.meta())
                .held(json.held())
                .service(json.isService())
                .minHealthyTimeMs(json.minHealthyTimeMs())
                .healthyDeadlineMs(json.healthyDeadlineMs())
                .lostAfterMs(json.lostAfterMs())
                .stopAfterMs(json.stopAfterMs())
                .handler(json.handler())
                .input(json.input())
                .awaited(json.awaited())
                .build();
    }

    /** Each method sets what the method of {@link Work} with that name returns. Used by one thread. */
    public static final class Builder {
        private final AllocationId id;
        private final String name;
        private String namespace = "default";
        private int ordinal;
        private long fence;
        private int attempt = 1;
        private List<Part> tasks = List.of();
        private SortedMap<String, String> meta = Collections.emptySortedMap();
        private Held held = Held.NONE;
        private boolean isService;
        private long minHealthyTimeMs;
        private long healthyDeadlineMs;
        private long lostAfterMs;
        private long stopAfterMs;
        private String handler = "";
        private Opaque input = Opaque.NONE;
        private Map<String, Opaque> awaited = Collections.emptyMap();
        private WorkerResponse.@Nullable Start released;

        private Builder(AllocationId id, String name) {
            this.id = Required.value("Work.id", id);
            this.name = Required.value("Work.name", name);
        }

        public Builder namespace(String value) {
            namespace = Required.value("Work.namespace", value);
            return this;
        }

        public Builder ordinal(int value) {
            ordinal = value;
            return this;
        }

        public Builder fence(long value) {
            fence = value;
            return this;
        }

        public Builder attempt(int value) {
            attempt = value;
            return this;
        }

        public Builder tasks(List<Part> value) {
            tasks = Required.list("Work.tasks", value);
            return this;
        }

        public Builder meta(SortedMap<String, String> value) {
            meta = Required.map("Work.meta", value);
            return this;
        }

        public Builder held(Held value) {
            held = Required.value("Work.held", value);
            return this;
        }

        public Builder service(boolean value) {
            isService = value;
            return this;
        }

        public Builder minHealthyTimeMs(long value) {
            minHealthyTimeMs = value;
            return this;
        }

        public Builder healthyDeadlineMs(long value) {
            healthyDeadlineMs = value;
            return this;
        }

        public Builder lostAfterMs(long value) {
            lostAfterMs = value;
            return this;
        }

        public Builder stopAfterMs(long value) {
            stopAfterMs = value;
            return this;
        }

        public Builder handler(String value) {
            handler = Required.value("Work.handler", value);
            return this;
        }

        public Builder input(Opaque value) {
            input = Required.value("Work.input", value);
            return this;
        }

        public Builder awaited(Map<String, Opaque> value) {
            Map<String, Opaque> copy = new LinkedHashMap<>();
            Required.value("Work.awaited", value)
                    .forEach((task, result) ->
                            copy.put(Required.value("Work.awaited", task), Required.value("Work.awaited", result)));
            awaited = Collections.unmodifiableMap(copy);
            return this;
        }

        Builder released(WorkerResponse.Start value) {
            released = value;
            return this;
        }

        public Work build() {
            return new Work(this);
        }
    }

    /** One task of a group. Immutable. */
    public static final class Part {
        private final String name;
        private final SortedMap<String, String> env;
        private final SortedMap<String, String> meta;
        private final Opaque config;

        private Part(String name, SortedMap<String, String> env, SortedMap<String, String> meta, Opaque config) {
            this.name = Required.value("Part.name", name);
            this.env = Required.map("Part.env", env);
            this.meta = Required.map("Part.meta", meta);
            this.config = Required.value("Part.config", config);
        }

        /** A task with these values. */
        public static Part of(
                String name, SortedMap<String, String> env, SortedMap<String, String> meta, Opaque config) {
            return new Part(name, env, meta, config);
        }

        /** The name of the task, unique in its group. */
        public String name() {
            return name;
        }

        /** Its environment. */
        public SortedMap<String, String> env() {
            return env;
        }

        /** Its own labels. */
        public SortedMap<String, String> meta() {
            return meta;
        }

        /** The fields that Steppe does not interpret, byte for byte: {@code Task.opaque()}. */
        public Opaque config() {
            return config;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Part that
                    && name.equals(that.name)
                    && env.equals(that.env)
                    && meta.equals(that.meta)
                    && config.equals(that.config);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public String toString() {
            return name;
        }

        record PartJson(String name, SortedMap<String, String> env, SortedMap<String, String> meta, Opaque config) {}

        @JsonValue
        PartJson toJson() {
            return new PartJson(name, env, meta, config);
        }

        @JsonCreator
        static Part fromJson(PartJson json) {
            return of(json.name(), json.env(), json.meta(), json.config());
        }
    }
}
