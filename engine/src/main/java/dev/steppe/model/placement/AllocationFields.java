package dev.steppe.model.placement;

import dev.steppe.base.Internal;
import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.job.FieldTypes;
import dev.steppe.model.job.Opaque;

/**
 * The optional fields of a stored allocation. They are a sparse column beside the rows, so an allocation without them
 * costs nothing, and neither {@link Allocation} nor a plan has them. Apply writes them with
 * {@code StateTx.putAllocationField}; their bytes in snapshot and archive, their hash and their size follow from the
 * declarations below.
 */
@Internal
public final class AllocationFields {
    /** The set of all these fields. */
    public static final FieldSet SET = new FieldSet("an allocation");

    /** The last message that was reported; see {@link ReportMessages}. */
    public static final Field<String> MESSAGE =
            SET.declare(1, FieldType.TEXT, "", Field.TAGGED_LEVEL, "keep a message in its allocation");

    /**
     * Whether the allocation was healthy before the last in-place update that reset its health. Its tasks serve
     * meanwhile.
     */
    public static final Field<Boolean> WAS_HEALTHY =
            SET.declare(2, FieldType.FLAG, false, Field.TAGGED_LEVEL, "remember the health of an allocation");

    /** Whether, by its last report, a check of the running allocation fails or a task awaits its restart. */
    public static final Field<Boolean> FAILING =
            SET.declare(3, FieldType.FLAG, false, Field.TAGGED_LEVEL, "know which replicas are failing");

    /** The progress that the running allocation last reported. Its end removes the field. */
    public static final Field<String> PROGRESS =
            SET.declare(4, FieldType.TEXT, "", Field.TAGGED_LEVEL, "keep the progress of an allocation");

    /** The result of a handler, from the report of its success until the outcome of its job takes it over. */
    public static final Field<Opaque> RESULT =
            SET.declare(5, FieldTypes.OPAQUE, Opaque.NONE, Field.TAGGED_LEVEL, "keep the result of a task");

    private AllocationFields() {}
}
