package dev.steppe.command;

import dev.steppe.base.Required;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One child of a {@link Command.Dispatch}.
 *
 * @param parent must be parameterized, and not stopped
 * @param meta must have every required key, and only allowed ones
 */
public record ChildRequest(
        JobKey parent, SortedMap<String, String> meta, Opaque payload, long submitTimeMs, Fields fields) {
    /** The declarations of the {@link #fields}. */
    public static final FieldSet FIELDS = new FieldSet("a dispatch");

    /**
     * The name of the child, whose id is then {@code PARENT/dispatch-NAME}. Nothing happens if that job exists, so that
     * a request can be repeated. An empty name is refused.
     */
    public static final Field<Optional<String>> NAME =
            FIELDS.declare(1, FieldType.TEXT.map(Optional::of, Optional::orElseThrow), Optional.empty(), 1, "do that");

    /**
     * The priority of the child; 0 = that of its parent. Apply accepts it at every level, as in earlier releases; the
     * leader refuses it below level 2.
     */
    public static final Field<Integer> PRIORITY =
            FIELDS.declare(2, FieldType.NUMBER, 0, 0, "dispatch a job with a priority");

    private static final String INFIX = "/dispatch-";

    /** 2^64 / golden ratio: gives neighbouring indexes different digits. */
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    /** Takes an ordered copy. */
    public ChildRequest {
        Required.value("ChildRequest.parent", parent);
        Required.value("ChildRequest.payload", payload);
        Required.value("ChildRequest.fields", fields);
        meta = Required.map("ChildRequest.meta", meta);
    }

    /** Without optional fields. */
    public ChildRequest(JobKey parent, SortedMap<String, String> meta, Opaque payload, long submitTimeMs) {
        this(parent, meta, payload, submitTimeMs, Fields.NONE);
    }

    /** A copy with another value of a field. */
    public <T> ChildRequest with(Field<T> field, T value) {
        return value.equals(fields.get(field))
                ? this
                : new ChildRequest(parent, meta, payload, submitTimeMs, fields.with(field, value));
    }

    /** A copy with a {@link #NAME}. */
    public ChildRequest named(String name) {
        return with(NAME, Optional.of(name));
    }

    /** The {@link #NAME} of the child; null if the child is named after its log entry. */
    public @Nullable String name() {
        return fields.get(NAME).orElse(null);
    }

    public int priority() {
        return fields.get(PRIORITY);
    }

    /** The key of the child; null if it has no {@link #NAME}. */
    public @Nullable JobKey namedChild() {
        String name = name();
        return name == null ? null : child(name);
    }

    /** The key of the child that entry {@code index} creates; without a name {@code PARENT/dispatch-SECONDS-DIGITS}. */
    public JobKey childAt(long index) {
        String name = name();
        return child(
                name != null
                        ? name
                        : submitTimeMs / 1_000 + "-" + String.format(Locale.ROOT, "%08x", (index * GOLDEN) >>> 32));
    }

    /** Whether a dispatch could give its child this key. */
    public static boolean mayBeChild(JobKey job) {
        return job.id().contains(INFIX);
    }

    private JobKey child(String name) {
        return new JobKey(parent.namespace(), parent.id() + INFIX + name);
    }
}
