package dev.steppe.model.field;

import dev.steppe.base.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The declared fields of one kind of record. The class that has the set as a constant declares all fields as further
 * constants, so the set is complete once that class is initialized. Any thread may read it from then on.
 */
public final class FieldSet {
    private final String record;
    private @Nullable Field<?>[] byTag = {};

    /** @param record names the record in messages, such as "a group" */
    public FieldSet(String record) {
        this.record = record;
    }

    /**
     * Declares a field.
     *
     * @param tag the next free number from 1 on
     * @param level see {@link Field#level}
     * @param action see {@link Field#action}
     */
    public <T> Field<T> declare(int tag, FieldType<T> type, T defaultValue, int level, String action) {
        if (tag < 1 || withTag(tag) != null) {
            throw Invariant.broken("a field of " + record + " needs an unused tag of 1 or more: tag", tag);
        }
        Field<T> field = new Field<>(this, tag, type, defaultValue, level, action);
        byTag = Arrays.copyOf(byTag, Math.max(byTag.length, tag + 1));
        byTag[tag] = field;
        return field;
    }

    /** The field with this tag; null if this build knows none. */
    public @Nullable Field<?> withTag(int tag) {
        return tag >= 0 && tag < byTag.length ? byTag[tag] : null;
    }

    @Override
    public String toString() {
        return record;
    }
}
