package dev.steppe.command;

import dev.steppe.model.field.FieldType;
import dev.steppe.model.job.Opaque;

/** The types that the fields of several commands have. */
final class FieldTypes {
    static final FieldType<Opaque> OPAQUE =
            FieldType.of((value, out) -> out.bytes(value.bytes()), in -> Opaque.of(in.bytes()));

    private FieldTypes() {}
}
