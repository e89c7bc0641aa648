package dev.steppe.model.field;

/** The declaration of an optional field, made by {@link FieldSet#declare}. Immutable, and compared by identity. */
public final class Field<T> {
    /** The apply level from which on records and commands may end in tagged fields. */
    public static final int TAGGED_LEVEL = 5;

    private final FieldSet set;
    private final int tag;
    private final FieldType<T> type;
    private final T defaultValue;
    private final int level;
    private final String action;

    Field(FieldSet set, int tag, FieldType<T> type, T defaultValue, int level, String action) {
        this.set = set;
        this.tag = tag;
        this.type = type;
        this.defaultValue = defaultValue;
        this.level = level;
        this.action = action;
    }

    /** The fields of the same record. */
    public FieldSet set() {
        return set;
    }

    /** Identifies the field in the bytes of its record. A tag is never given to another field. */
    public int tag() {
        return tag;
    }

    public FieldType<T> type() {
        return type;
    }

    /** The value of a record without this field. It is never stored, so it never changes. */
    public T defaultValue() {
        return defaultValue;
    }

    /** The lowest apply level at which a region accepts another value than the default. */
    public int level() {
        return level;
    }

    /** What a region below {@link #level} cannot do; completes "this region cannot … yet". */
    public String action() {
        return action;
    }

    @Override
    public String toString() {
        return "field " + tag + " of " + set;
    }
}
