package dev.steppe.keyvalue;

import dev.steppe.model.job.Opaque;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the rows of one table, and remembers the latest values by their bytes. Any thread, without locks: a slot
 * holds an immutable pair, so a thread that misses the write of another only decodes again. No result depends on what
 * is remembered.
 *
 * @param <V> what a row holds; immutable
 */
final class CachingDecoder<V> implements Function<Opaque, V> {
    /** A power of two. Equal bytes have two slots to choose from. */
    private static final int SLOTS = 512;

    private static final int ROW_MAX_BYTES = 4_096;

    private final Function<Opaque, V> decoder;

    @SuppressWarnings({"unchecked", "rawtypes"}) // No generic array can be created.
    private final @Nullable Decoded<V>[] slots = new Decoded[SLOTS];

    private record Decoded<V>(Opaque bytes, V value) {}

    CachingDecoder(Function<Opaque, V> decoder) {
        this.decoder = decoder;
    }

    @Override
    public V apply(Opaque bytes) {
        if (bytes.lengthBytes() > ROW_MAX_BYTES) {
            return decoder.apply(bytes);
        }
        int slot = ((bytes.hashCode() * 0x9E3779B9) >>> Short.SIZE) & (SLOTS - 2);
        Decoded<V> newer = slots[slot];
        if (newer != null && newer.bytes.equals(bytes)) {
            return newer.value;
        }
        Decoded<V> older = slots[slot + 1];
        if (older != null && older.bytes.equals(bytes)) {
            return older.value;
        }
        V value = decoder.apply(bytes);
        slots[slot + 1] = newer;
        slots[slot] = new Decoded<>(bytes, value);
        return value;
    }
}
