package dev.steppe.codec;

import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.job.JobKey;

/**
 * Receives values one after the other: as bytes ({@link WireWriter}), or to hash them. The default methods receive
 * fields that not every writer of rows writes in the same way; {@link WireReader} has their counterparts.
 */
public interface ValueWriter extends FieldType.Output {
    /** The last level whose values have no tagged fields. The hash of a specification is that of this form. */
    int UNTAGGED_LEVEL = Field.TAGGED_LEVEL - 1;

    /**
     * The level whose readers must be able to decode the values: that of the region for its log, and that of the peer
     * for a link.
     */
    default int level() {
        return UNTAGGED_LEVEL;
    }

    /** A number; small ones take few bytes. */
    @Override
    ValueWriter var(long value);

    /** A number that uses all 64 bits, such as a hash. */
    ValueWriter i64(long value);

    /** A boolean. */
    ValueWriter flag(boolean value);

    /** A string. */
    @Override
    ValueWriter text(String value);

    /** Opaque bytes. */
    @Override
    ValueWriter bytes(byte[] value);

    /** The job that the row belongs to. A snapshot refers to a job that it has written before. */
    default ValueWriter job(JobKey key) {
        BasicCodecs.JOB_KEY.put(key, this);
        return this;
    }

    /** The node that the row belongs to, by id. A snapshot refers to a node that it has written before. */
    default ValueWriter node(String nodeId) {
        return text(nodeId);
    }

    /**
     * The index of a log entry, or a version or id that is derived from indexes. Messages between regions use 64 bits.
     */
    default ValueWriter index(long value) {
        return var(value);
    }

    /** A constant that is a field of the row itself. The state hash and messages between regions use its name. */
    default <E extends Enum<E>> ValueWriter constant(EnumCodec<E> codec, E constant) {
        codec.put(constant, this);
        return this;
    }

    /**
     * Whether the values are only hashed. The state hash reads some fields of a row in another order than the binary
     * form has.
     */
    default boolean isHash() {
        return false;
    }
}
