package dev.steppe.raft.log;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.StorageDirectory;

/** Result of opening a data directory. Nothing stays open unless the verdict has an {@link OpenLog}. */
public sealed interface RecoveryVerdict {
    /** The log, together with the snapshot, is complete; or the directory was new. */
    record Clean(OpenLog open) implements RecoveryVerdict {}

    /**
     * After the last whole frame there were {@code discardedBytes} of unexplained bytes, above every known watermark.
     * They were zeroed. Nothing acknowledged is lost, unless the disk lost both the last batch and its watermark, which
     * cannot be detected here. So the server is in quarantine as {@link QuarantineReason#DOUBTFUL} from now on.
     *
     * @param filePosition where the tail began, and the first missing index
     * @param discardedBytes from there to the last byte that may have been written
     */
    record TornTail(OpenLog open, FilePosition filePosition, long discardedBytes) implements RecoveryVerdict {}

    /**
     * Something that had been forced is missing, or a file is invalid. Nothing was changed. This server may neither
     * vote nor count until it has been restored.
     *
     * @param filePosition where the valid part of the log ends
     */
    record Damaged(FilePosition filePosition, Reason reason) implements RecoveryVerdict {}

    /** An intact directory of another cluster or member. Nothing was changed. */
    record Foreign(LogIdentity found) implements RecoveryVerdict {}

    /** The directory is new or incomplete, and the disk has no space for {@code fileName}. */
    record NoSpace(String fileName, long neededBytes) implements RecoveryVerdict {}

    /** Why a directory is damaged. The names are printed as JSON, so they never change. */
    enum Reason {
        /** Neither copy of the identity can be read, or the file is missing although there are others. */
        DAMAGED_IDENTITY,
        /** Written by a release with an unknown format. It must not be set aside. */
        OTHER_FORMAT,
        /** Neither copy of term and vote can be read, or the file {@code vault} is missing. */
        DAMAGED_VAULT,
        /** Neither copy of the position at which the log begins can be read, or the file is missing. */
        DAMAGED_BASE,
        /** The log begins after an entry that no snapshot contains. */
        MISSING_SNAPSHOT,
        /** Snapshot and log contradict each other about the entries before a common one. */
        OTHER_PAST,
        /** A segment is missing. */
        MISSING_SEGMENT,
        /** A segment's header or length differs from what was written when it was created. */
        DAMAGED_SEGMENT_HEADER,
        /** A frame at or below the highest known watermark is invalid or missing. */
        DAMAGED_ENTRIES
    }

    /**
     * The opened parts of one directory.
     *
     * @param directory the latched directory of both files
     * @param log owned by one thread
     * @param hardStateFile owned by the thread that stores term and vote; also has the server's quarantine
     * @param directoryId random and not 0, drawn when the directory was formatted
     * @param incarnation how often this directory was opened, from 1
     */
    record OpenLog(
            StorageDirectory directory, RaftLog log, HardStateFile hardStateFile, long directoryId, long incarnation)
            implements AutoCloseable {
        /** Forces and closes the log, and closes the hard-state file and the directory. */
        @Override
        public void close() throws OperatingFault {
            try {
                log.close();
            } finally {
                hardStateFile.close();
                directory.close();
            }
        }
    }
}
