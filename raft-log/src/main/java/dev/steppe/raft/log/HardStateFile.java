package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.StorageFile;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Term, vote and quarantine of this server in a single record, so that they are always stored together. Owned by one
 * thread. The values that {@link #term()}, {@link #votedFor()} and {@link #quarantine()} return are on disk after
 * {@link #repair()}.
 */
public final class HardStateFile implements AutoCloseable {
    /** Name of the file. */
    public static final String FILE_NAME = "vault";

    /** Length of the file in bytes. */
    public static final int FILE_BYTES = SlotPair.FILE_BYTES;

    /** Stands in for a member id if this server has not voted in this term. */
    static final int NOBODY = -1;

    private final SlotPair pair;
    private final Slot slot;
    private long term;
    private int votedFor;
    private QuarantineReason quarantineReason;

    private HardStateFile(SlotPair pair, Slot slot) {
        this.pair = pair;
        this.slot = slot;
        term = slot.value(0);
        votedFor = (int) slot.value(1);
        quarantineReason = QuarantineReason.ofCode(slot.value(2));
    }

    /** Initial content: term 0, no vote. */
    public static ByteBuffer head(LogIdentity identity, QuarantineReason quarantine) {
        return SlotPair.head(slotOf(identity).value(1, NOBODY).value(2, quarantine.code()));
    }

    /** Reads {@code file}; null if both slots are damaged. The values are reliable only after {@link #repair()}. */
    static @Nullable HardStateFile read(StorageFile file, LogIdentity identity) {
        Slot slot = slotOf(identity);
        SlotPair pair = new SlotPair(file, slot);
        return pair.read() ? new HardStateFile(pair, slot) : null;
    }

    /** Offset of the copy that was found damaged while the other was valid; -1 if there was none. */
    int damagedOffset() {
        return pair.damagedOffset();
    }

    /** Makes sure that both copies of the record that was read are on disk before it returns. */
    void repair() throws OperatingFault {
        pair.repair();
    }

    /** The highest term that this server has stored; 0 before the first. */
    public long term() {
        return term;
    }

    /** This server's vote in {@link #term()}, or {@link #NOBODY}. */
    public int votedFor() {
        return votedFor;
    }

    /** Whether this server may vote and count, and if not, why. */
    public QuarantineReason quarantine() {
        return quarantineReason;
    }

    /**
     * An incarnation that was started after the identity file was last written, and replaces the one there; 0 if there
     * was none.
     */
    long incarnation() {
        return slot.value(3);
    }

    /** True if nothing was ever stored. */
    boolean isFresh() {
        return slot.sequence() == 1;
    }

    /**
     * Stores all values; returns when they are forced. Two writes and two forces. A lower term, or another vote in the
     * same term, is a broken invariant.
     *
     * @param newVotedFor a member id or {@link #NOBODY}
     */
    public void store(long newTerm, int newVotedFor, QuarantineReason newQuarantineReason) throws OperatingFault {
        store(newTerm, newVotedFor, newQuarantineReason, 0);
    }

    /**
     * Like {@link #store(long, int, QuarantineReason)}, also with {@code newIncarnation} unless a later one is stored.
     */
    public void store(long newTerm, int newVotedFor, QuarantineReason newQuarantineReason, long newIncarnation)
            throws OperatingFault {
        if (newTerm < term) {
            throw Invariant.broken("the stored term must not decrease: stored, new", term, newTerm);
        }
        if (newTerm == term && votedFor != NOBODY && newVotedFor != votedFor) {
            throw Invariant.broken("second vote in one term: term, first, second", term, votedFor, newVotedFor);
        }
        slot.value(3, Math.max(incarnation(), newIncarnation));
        slot.value(0, newTerm).value(1, newVotedFor).value(2, newQuarantineReason.code());
        pair.store();
        term = newTerm;
        votedFor = newVotedFor;
        quarantineReason = newQuarantineReason;
    }

    /** Closes the file. Idempotent. */
    @Override
    public void close() {
        pair.close();
    }

    private static Slot slotOf(LogIdentity identity) {
        return new Slot(Slot.HARD_STATE, identity.clusterId(), identity.memberId());
    }
}
