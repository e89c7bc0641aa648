package dev.steppe.model.job;

import org.jspecify.annotations.Nullable;

/**
 * Path of a field in a job document: {@code TaskGroups[0].Tasks[1].Driver}. A linked list, because validation creates a
 * path for every field and formats almost none.
 *
 * @param parent the enclosing field or list; null for the job itself
 * @param name of the field
 * @param index of the item, from 0; -1 = a field, not an item
 */
record FieldPath(@Nullable FieldPath parent, String name, int index) {
    /** The job itself. */
    static final FieldPath JOB = new FieldPath(null, "", -1);

    /** A field of the job. */
    static FieldPath of(String name) {
        return JOB.field(name);
    }

    /** A field of this object. */
    FieldPath field(String field) {
        return new FieldPath(this, field, -1);
    }

    /** An item of this list. */
    FieldPath item(int place) {
        return new FieldPath(this, "", place);
    }

    @Override
    public String toString() {
        if (parent == null) {
            return name;
        }
        if (index >= 0) {
            return parent + "[" + index + "]";
        }
        return parent.parent == null ? name : parent + "." + name;
    }
}
