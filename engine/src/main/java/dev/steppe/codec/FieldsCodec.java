package dev.steppe.codec;

import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.field.Fields;
import java.nio.charset.StandardCharsets;

/**
 * The tagged fields at the end of a record: their count, and then tag, length in bytes and value of each, in the order
 * of the tags. A field with its default is omitted. For example, the number 3 in field 2 is written as the four numbers
 * 1, 2, 1, 3. Stateless, any thread.
 *
 * <p>An unknown tag is {@linkplain MalformedBytes#unsupported unsupported}: a server that skipped a field would apply
 * its entry differently than the others.
 */
public final class FieldsCodec implements ValueCodec<Fields> {
    private final FieldSet set;

    private FieldsCodec(FieldSet set) {
        this.set = set;
    }

    /** The codec of the fields that {@code set} declares. */
    public static FieldsCodec of(FieldSet set) {
        return new FieldsCodec(set);
    }

    @Override
    public void put(Fields fields, ValueWriter out) {
        out.var(fields.size());
        for (int i = 0; i < fields.size(); i++) {
            Length length = new Length();
            fields.putValueAt(i, length);
            fields.putValueAt(i, out.var(fields.fieldAt(i).tag()).var(length.bytes));
        }
    }

    @Override
    public Fields take(WireReader in) throws MalformedBytes {
        Fields fields = Fields.NONE;
        int previousTag = 0;
        for (int left = in.count(2); left > 0; left--) {
            int tag = in.number();
            if (tag <= previousTag) {
                throw new MalformedBytes("the fields of " + set + " are out of order before byte " + in.offset());
            }
            previousTag = tag;
            int lengthBytes = in.count(1);
            Field<?> field = set.withTag(tag);
            if (field == null) {
                throw MalformedBytes.unsupported("no field of " + set + " has the tag " + tag);
            }
            fields = withValue(fields, field, lengthBytes, in);
        }
        return fields;
    }

    private static <T> Fields withValue(Fields fields, Field<T> field, int lengthBytes, WireReader in)
            throws MalformedBytes {
        int endOffset = in.offset() + lengthBytes;
        T value;
        try {
            value = field.type().take(new Reader(in));
        } catch (IllegalArgumentException malformed) {
            throw new MalformedBytes(field + " is malformed: " + malformed.getMessage());
        }
        if (in.offset() != endOffset) {
            throw new MalformedBytes(field + " does not have its length of " + lengthBytes + " bytes");
        } else if (value.equals(field.defaultValue())) {
            throw new MalformedBytes(field + " has its default value, which must be omitted");
        }
        return fields.with(field, value);
    }

    /** Counts the bytes that a {@link WireWriter} would write. */
    private static final class Length implements FieldType.Output {
        private int bytes;

        @Override
        public Length var(long value) {
            long zigzag = value << 1 ^ value >> 63;
            bytes += (Long.SIZE - Long.numberOfLeadingZeros(zigzag | 1) + 6) / 7;
            return this;
        }

        @Override
        public Length text(String value) {
            for (int i = 0; i < value.length(); i++) {
                if (value.charAt(i) >= 0x80) {
                    return bytes(value.getBytes(StandardCharsets.UTF_8));
                }
            }
            var(value.length()).bytes += value.length();
            return this;
        }

        @Override
        public Length bytes(byte[] value) {
            var(value.length).bytes += value.length;
            return this;
        }
    }

    /**
     * Lets a field's type read from the wire. The model does not know {@link MalformedBytes}, so that exception is
     * wrapped in an unchecked one.
     */
    private record Reader(WireReader in) implements FieldType.Input {
        @Override
        public long var() {
            return take(WireReader::var);
        }

        @Override
        public int number() {
            return take(WireReader::number);
        }

        @Override
        public int count() {
            return take(reader -> reader.count(1));
        }

        @Override
        public String text() {
            return take(WireReader::text);
        }

        @Override
        public byte[] bytes() {
            return take(WireReader::bytes);
        }

        private <T> T take(Taker<T> taker) {
            try {
                return taker.take(in);
            } catch (MalformedBytes malformed) {
                throw new IllegalArgumentException(malformed.getMessage(), malformed);
            }
        }
    }
}
