package dev.steppe.raft.log;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.StorageFile;
import java.nio.ByteBuffer;

/**
 * Two slots with the same record. Owned by one thread.
 *
 * <p>A store writes and forces the first slot, then the second. So at most one of them is being changed at any time: if
 * it is torn, the other has either the previous state, which is still valid because the new one was not acknowledged,
 * or the same state; if one is damaged later, the other is intact. So a single bad slot never brings back an older
 * state. Alternating between the slots, with one force each, could bring one back: damage of the newest slot would look
 * like a torn write.
 *
 * <p>If a reader finds that the two differ, it rewrites both, the newest first.
 */
final class SlotPair {
    static final int FILE_BYTES = 2 * Slot.PAGE_BYTES;

    /** Stands in for an offset if no copy is damaged. */
    static final int NONE = -1;

    private final StorageFile file;
    private final Slot slot;
    private boolean isFirstBest;
    private boolean needsRepair;
    private int damagedOffset = NONE;

    SlotPair(StorageFile file, Slot slot) {
        this.file = file;
        this.slot = slot;
    }

    /** Initial content of a file: {@code slot} in both slots, as its first store. */
    static ByteBuffer head(Slot slot) {
        ByteBuffer head = ByteBuffer.allocateDirect(FILE_BYTES);
        ByteBuffer bytes = slot.encodeNext();
        head.put(bytes.duplicate());
        head.position(Slot.PAGE_BYTES);
        head.put(bytes);
        head.clear();
        return head;
    }

    /** Reads the newest valid slot; writes nothing. False if neither is valid, or the file is too short. */
    boolean read() {
        if (file.lengthBytes() != FILE_BYTES) {
            return false;
        }
        ByteBuffer mapping = file.mapping();
        boolean isSecondValid = slot.decode(mapping, Slot.PAGE_BYTES);
        long secondSequence = isSecondValid ? slot.sequence() : 0;
        boolean isFirstValid = slot.decode(mapping, 0);
        if (!isFirstValid && !isSecondValid) {
            return false;
        }
        boolean areEqual = isFirstValid && slot.sequence() == secondSequence;
        isFirstBest = isFirstValid && slot.sequence() >= secondSequence;
        if (!isFirstBest) {
            slot.decode(mapping, Slot.PAGE_BYTES);
        }
        needsRepair = !areEqual;
        if (!isFirstValid || !isSecondValid) {
            damagedOffset = isFirstValid ? Slot.PAGE_BYTES : 0;
        }
        return true;
    }

    /** Offset of the copy that was invalid while the other was valid; {@link #NONE} if both were valid. */
    int damagedOffset() {
        return damagedOffset;
    }

    /** True if both slots are valid but of another format version. */
    boolean isOfAnotherVersion() {
        return file.lengthBytes() == FILE_BYTES
                && slot.isOfAnotherVersion(file.mapping(), 0)
                && slot.isOfAnotherVersion(file.mapping(), Slot.PAGE_BYTES);
    }

    /**
     * Unless both slots are valid and equal, writes both again, the good one first, because data that a crashed process
     * left in the page cache may not be on disk.
     */
    void repair() throws OperatingFault {
        if (needsRepair) {
            write(isFirstBest ? 0 : Slot.PAGE_BYTES, slot.encode());
            write(isFirstBest ? Slot.PAGE_BYTES : 0, slot.encode());
            needsRepair = false;
        }
    }

    /** Stores the values of the slot; returns when both copies are on disk. */
    void store() throws OperatingFault {
        write(0, slot.encodeNext());
        write(Slot.PAGE_BYTES, slot.encode());
    }

    void close() {
        file.close();
    }

    private void write(int offset, ByteBuffer bytes) throws OperatingFault {
        file.write(offset, bytes);
        file.force();
    }
}
