package dev.steppe.raft.storage;

import dev.steppe.base.OperatingFault;
import java.nio.ByteBuffer;

/**
 * A file that is written once from its first byte to its last, gets its name when it is complete, and is then read by
 * position; it may be longer than 2 GiB. Owned by one thread.
 *
 * <p>Between {@link StorageDirectory#create} and {@link #publish()} the file has no name: it is gone after a crash and
 * after {@link #close()}.
 */
public interface SequentialFile extends AutoCloseable {
    /** The present or future name inside the directory. */
    String name();

    /** Bytes appended so far. */
    long lengthBytes();

    /**
     * Appends {@code source} from its position to its limit; it must be a direct buffer. Afterwards its position is at
     * its limit, or unchanged if there was no space. Not durable before {@link #force()}. Allocates nothing. A call
     * after {@link #publish()} is a broken invariant.
     */
    FileVerdict append(ByteBuffer source) throws OperatingFault;

    /**
     * Truncates a file that was continued by {@link StorageDirectory#resume} to its first {@code newLengthBytes}.
     *
     * @throws OperatingFault when the disk fails
     */
    default void cut(long newLengthBytes) throws OperatingFault {
        if (newLengthBytes != lengthBytes()) {
            throw new OperatingFault("cannot truncate " + name() + " to " + newLengthBytes + " bytes");
        }
    }

    /**
     * Returns when every byte appended before the call is on the disk.
     *
     * @throws OperatingFault when the system could not confirm that; the file must then not be trusted again in this
     *     process
     */
    void force() throws OperatingFault;

    /**
     * Gives the file its name, replacing any file of that name, and syncs the folder: after a crash in between, the
     * name belongs to one of the files or does not exist. Everything appended must have been forced, or it is a broken
     * invariant.
     */
    FileVerdict publish() throws OperatingFault;

    /**
     * Fills {@code target} from its position to its limit with the bytes at {@code fileOffset}. Allocates nothing if it
     * is a direct buffer. Reading beyond {@link #lengthBytes()} is a broken invariant.
     *
     * @throws OperatingFault when the bytes cannot be read, or the file was truncated by another program
     */
    void read(long fileOffset, ByteBuffer target) throws OperatingFault;

    /** Closes the file; if it was not published it is removed. Idempotent. */
    @Override
    void close();
}
