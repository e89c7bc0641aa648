package dev.steppe.raft.node;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.storage.StorageDirectory;
import java.util.Optional;

/**
 * The file {@value #FILE_NAME}: the hash that the state machine had before its first entry when the directory was last
 * opened. A release whose empty state has another hash computes hashes differently, whether it declares that or not,
 * and cannot be compared with the hashes in existing snapshots.
 *
 * <p>If the state machine no longer supports a snapshot's {@code hashVersion}, or this file reveals an undeclared
 * change of its hash, the server verifies only the snapshot's checksums and logs that.
 */
public final class EmptyHashFile {
    /** Name of the file; without the file, the hash was 0. */
    static final String FILE_NAME = "empty-hash";

    private static final int MAGIC = 'E' | 'H' << 8;

    private EmptyHashFile() {}

    /** Copies the contents of {@code from} for a new group; false if the disk has no space. */
    public static boolean copy(StorageDirectory from, long clusterId, StorageDirectory to, long newClusterId)
            throws OperatingFault {
        long[] values = new LongArrayFile(FILE_NAME, MAGIC, clusterId).read(from);
        return values == null
                || values.length == 0
                || new LongArrayFile(FILE_NAME, MAGIC, newClusterId).write(to, values);
    }

    /** The damage of the file, which a start repairs; empty if it is valid or absent. */
    public static Optional<LogInspection.DamagedCopy> damage(StorageDirectory directory, long clusterId)
            throws OperatingFault {
        long[] values = new LongArrayFile(FILE_NAME, MAGIC, clusterId).read(directory);
        return values == null ? Optional.of(new LogInspection.DamagedCopy(FILE_NAME, 0, true)) : Optional.empty();
    }

    /**
     * Stores {@code emptyHash} durably, if it has changed or was damaged, and the disk has space.
     *
     * @param snapshotIndex last entry of the newest snapshot, 0 if there is none
     * @return last entry of the newest snapshot that was taken with the previous way of hashing; 0 if there is none, as
     *     far as can be told
     */
    static long formerSnapshotIndex(StorageDirectory directory, long clusterId, long emptyHash, long snapshotIndex)
            throws OperatingFault {
        LongArrayFile file = new LongArrayFile(FILE_NAME, MAGIC, clusterId);
        long[] values = file.read(directory);
        long notedHash = 0;
        long formerIndex = 0;
        if (values != null && values.length == 2) {
            notedHash = values[0];
            formerIndex = values[1];
        }
        if (emptyHash == notedHash && values != null) {
            return formerIndex;
        }
        // If the disk has no space for it, the next start tries again.
        file.write(directory, new long[] {emptyHash, snapshotIndex});
        return snapshotIndex;
    }
}
