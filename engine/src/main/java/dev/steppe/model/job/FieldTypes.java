package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.model.field.FieldType;

/** The types that the optional fields of several records and commands have. */
@Internal
public final class FieldTypes {
    /** Bytes that Steppe does not read. */
    public static final FieldType<Opaque> OPAQUE =
            FieldType.of((value, out) -> out.bytes(value.bytes()), in -> Opaque.of(in.bytes()));

    private FieldTypes() {}
}
