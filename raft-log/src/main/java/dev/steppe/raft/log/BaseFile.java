package dev.steppe.raft.log;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.StorageFile;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Where the log begins: the first segment that is kept, and the entry before it. Forced before earlier segments are
 * removed, so they are obsolete whether their files exist or not. Owned by the thread that writes the log.
 *
 * <p>Compaction waits if a later truncation mark discards the first remaining segment's first entry together with
 * entries of an earlier segment.
 */
public final class BaseFile implements AutoCloseable {
    /** Name of the file. */
    public static final String FILE_NAME = "base";

    /** Length of the file in bytes. */
    public static final int FILE_BYTES = SlotPair.FILE_BYTES;

    private final SlotPair pair;
    private final Slot slot;

    private BaseFile(SlotPair pair, Slot slot) {
        this.pair = pair;
        this.slot = slot;
    }

    /** Initial content: a log that begins after {@code position} in the segment {@code firstGeneration}. */
    public static ByteBuffer head(LogIdentity identity, long firstGeneration, LogPosition position) {
        return SlotPair.head(filled(slotOf(identity), firstGeneration, position, 0));
    }

    /** Reads {@code file}; null if both slots are damaged. The values are reliable only after {@link #repair()}. */
    static @Nullable BaseFile read(StorageFile file, LogIdentity identity) {
        Slot slot = slotOf(identity);
        SlotPair pair = new SlotPair(file, slot);
        return pair.read() ? new BaseFile(pair, slot) : null;
    }

    /** Offset of the copy that was found damaged while the other was valid; -1 if there was none. */
    int damagedOffset() {
        return pair.damagedOffset();
    }

    /** Makes sure that both copies of the record that was read are on disk before it returns. */
    void repair() throws OperatingFault {
        pair.repair();
    }

    /** Generation of the first segment that is kept. */
    long firstGeneration() {
        return slot.value(0);
    }

    /** The entry before the first frame of that segment. */
    LogPosition position() {
        return new LogPosition(slot.value(1), slot.value(2), (int) slot.value(3), slot.value(4));
    }

    /** Number of truncation marks written before that segment. */
    int truncationCount() {
        return (int) slot.value(5);
    }

    /** True if nothing was ever stored. */
    boolean isFresh() {
        return slot.sequence() == 1;
    }

    /** Stores all values; returns when they are forced. Two writes and two forces. */
    void store(long firstGeneration, LogPosition position, int truncationCount) throws OperatingFault {
        filled(slot, firstGeneration, position, truncationCount);
        pair.store();
    }

    private static Slot filled(Slot slot, long firstGeneration, LogPosition position, int truncationCount) {
        return slot.value(0, firstGeneration)
                .value(1, position.index())
                .value(2, position.term())
                .value(3, position.chainCrc())
                .value(4, position.logTimeMs())
                .value(5, truncationCount);
    }

    /** Closes the file. Idempotent. */
    @Override
    public void close() {
        pair.close();
    }

    private static Slot slotOf(LogIdentity identity) {
        return new Slot(Slot.BASE, identity.clusterId(), identity.memberId());
    }
}
