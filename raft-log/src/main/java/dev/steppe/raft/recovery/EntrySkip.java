package dev.steppe.raft.recovery;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.log.LogIdentity;
import dev.steppe.raft.log.LogInspection;
import dev.steppe.raft.log.LogInspection.Verdict;
import dev.steppe.raft.log.LogPosition;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.node.NodeMailboxes;
import dev.steppe.raft.node.SkipFile;
import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.StateOrigin;
import dev.steppe.raft.storage.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a member skip one command that the state machine cannot apply, so that every member stops at it. The entry
 * stays in the log. The same must be done on every member: the members compare their states, and a member stops if it
 * has applied a command that a majority skipped, or skipped a command that a majority applied.
 */
public final class EntrySkip {
    private EntrySkip() {}

    /**
     * Records durably in {@code directory} that its member does not apply {@code entry}. Repeating it changes nothing.
     *
     * @param directory of a stopped member, locked for this call
     * @return null if it is recorded; otherwise the reason in a message, and nothing was changed
     * @throws OperatingFault if the directory cannot be read or written
     */
    public static @Nullable String skip(StorageDirectory directory, SkippedEntry entry) throws OperatingFault {
        LogIdentity identity = LogInspection.identityOf(directory);
        if (identity == null) {
            return "the directory has no readable member identity: name the data directory of a member";
        }
        SnapshotHeader newest =
                NewDirectory.verifiedSnapshots(directory, identity.clusterId()).newest();
        LogPosition snapshot = NewDirectory.positionOf(newest);
        if (entry.index() <= snapshot.index()) {
            return "entry " + entry.index() + " was applied or skipped before: this member has a snapshot up to entry "
                    + snapshot.index();
        }
        Found found = new Found(entry.index());
        LogInspection inspection = LogInspection.of(directory, snapshot, found);
        if (inspection.verdict() == Verdict.DAMAGED) {
            return inspection.filePosition() + " is damaged (" + inspection.reason()
                    + "): start the member, which has the" + " others refill it";
        }
        String refusal = refusalOf(entry, found, inspection.lastIndex());
        if (refusal != null) {
            return refusal;
        }
        List<SkippedEntry> all = new ArrayList<>(SkipFile.read(directory, identity.clusterId()));
        if (all.contains(entry)) {
            return null;
        }
        // An entry of another term at the same index was never committed.
        all.removeIf(other -> other.index() == entry.index());
        all.add(entry);
        all.sort(Comparator.comparingLong(SkippedEntry::index));
        int formerCount = newest == null ? 0 : newest.origin().skipped().size();
        if (formerCount + all.size() > StateOrigin.SKIPPED_MAX_COUNT) {
            return "no more than " + StateOrigin.SKIPPED_MAX_COUNT + " entries can be skipped";
        }
        return SkipFile.write(directory, identity.clusterId(), all)
                ? null
                : "the disk has no space for " + SkipFile.FILE_NAME + "; free some space and try again";
    }

    private static @Nullable String refusalOf(SkippedEntry entry, Found found, long lastIndex) {
        if (found.term == 0) {
            return "this member has no entry " + entry.index() + ", its log ends with " + lastIndex
                    + ": start it, and try again if it stops at that entry";
        }
        if (found.term != entry.term()) {
            return "entry " + entry.index() + " is of term " + found.term + ", not of " + entry.term()
                    + ": take index and term from the message with which the member stopped";
        }
        boolean isCommand =
                found.kind == NodeMailboxes.KIND_COMMAND || found.kind == NodeMailboxes.KIND_SESSION_COMMAND;
        return isCommand ? null : "entry " + entry.index() + " is no command: no state machine stops there";
    }

    /** An entry of the log; term 0 if the log does not have it. */
    private static final class Found implements LogInspection.EntryVisitor {
        private final long index;
        private long term;
        private int kind;

        Found(long index) {
            this.index = index;
        }

        @Override
        public void entry(long visitedIndex, ByteBuffer segment, int recordOffset) {
            if (visitedIndex == index) {
                term = RecordLayout.term(segment, recordOffset);
                kind = RecordLayout.kind(segment, recordOffset);
            }
        }
    }
}
