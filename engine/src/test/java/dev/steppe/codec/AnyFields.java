package dev.steppe.codec;

import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.field.Fields;
import java.util.Random;

/** Random values of declared fields, which their types read from random input: a new field needs no change here. */
final class AnyFields implements FieldType.Input {
    private static final int TAG_MAX = 63;

    private final Random random;

    private AnyFields(Random random) {
        this.random = random;
    }

    /**
     * Some of the fields that the constant {@code FIELDS} of {@code record} declares; none if it has no such constant.
     */
    static Fields of(Class<?> record, Random random) {
        FieldSet set;
        try {
            set = (FieldSet) record.getField("FIELDS").get(null);
        } catch (ReflectiveOperationException undeclared) {
            return Fields.NONE;
        }
        Fields fields = Fields.NONE;
        for (int tag = 1; tag <= TAG_MAX; tag++) {
            Field<?> field = set.withTag(tag);
            fields = field == null || random.nextBoolean() ? fields : new AnyFields(random).with(fields, field);
        }
        return fields;
    }

    private <T> Fields with(Fields fields, Field<T> field) {
        try {
            return fields.with(field, field.type().take(this));
        } catch (IllegalArgumentException refused) {
            return fields;
        }
    }

    @Override
    public long var() {
        return random.nextBoolean() ? random.nextInt(3) : random.nextLong();
    }

    @Override
    public int number() {
        return random.nextInt(3);
    }

    @Override
    public int count() {
        return random.nextInt(3);
    }

    @Override
    public String text() {
        return random.nextBoolean() ? "exit 1" : "s\u00e3o-paulo";
    }

    @Override
    public byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(8)];
        random.nextBytes(bytes);
        return bytes;
    }
}
