package dev.steppe.codec;

/** Writes {@code defaultValue} as one byte, and any other value with {@code others}. */
record DefaultValueCodec<T>(ValueCodec<T> others, T defaultValue) implements ValueCodec<T> {
    @Override
    @SuppressWarnings("ReferenceEquality") // The default is mostly the same object, whose fields need not be compared.
    public void put(T value, ValueWriter out) {
        boolean isOther = value != defaultValue && !value.equals(defaultValue);
        out.flag(isOther);
        if (isOther) {
            others.put(value, out);
        }
    }

    @Override
    public T take(WireReader in) throws MalformedBytes {
        if (!in.flag()) {
            return defaultValue;
        }
        T value = others.take(in);
        if (value.equals(defaultValue)) {
            throw new MalformedBytes("default values must be omitted, but one is written before byte " + in.offset());
        }
        return value;
    }
}
