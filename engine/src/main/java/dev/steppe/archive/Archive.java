package dev.steppe.archive;

import dev.steppe.base.OperatingFault;
import dev.steppe.fsm.HistorySink;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.runtime.BlockingAgent;
import dev.steppe.runtime.Mailbox;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * Keeps allocations that were removed from the state of one server. The apply agent passes collected allocations on, an
 * agent with a thread of its own writes them, and any thread may look them up.
 *
 * <p>A bounded mailbox connects the two agents. If it is full, the apply agent waits: a dropped row would be missing on
 * this server for good. Until {@link #agent()} is called, and always in a server without threads, the caller writes the
 * rows itself.
 *
 * <p>Access modes: {@code submittedPosition} is volatile, written by the apply agent before it publishes the view
 * without these rows; so a reader of such a view knows up to which row it must wait.
 */
public final class Archive implements AutoCloseable {
    private static final int PIECES_MAX = 64;
    private static final int PIECES_AT_ONCE = 4;
    private static final long WAIT_NS = 50_000;

    private final ArchiveWriter writer;
    private final Mailbox<ArchiveRequest> mailbox = new Mailbox<>(PIECES_MAX);
    /** Requests that found the mailbox full after the agent had ended. */
    private final List<ArchiveRequest> left = new ArrayList<>();

    private final Recorder recorder = new Recorder();
    private @Nullable WritingAgent agent;
    private volatile @Nullable HistoryStore historyStore;
    private volatile long submittedPosition;

    /**
     * An archive that is opened once the lock of the server's directory is held.
     *
     * @param folder for the files of the archive only
     * @param clusterId cluster of the allocations
     * @param limits how much is kept; not none
     */
    public Archive(Path folder, long clusterId, HistoryLimits limits) {
        writer = new ArchiveWriter(folder, clusterId, limits);
    }

    /** Receives collected rows from the state machine. */
    public HistorySink recorder() {
        return recorder;
    }

    /**
     * Opens the files, if a snapshot has not opened them: cleanly closed files, or new ones. This process must hold the
     * server's directory.
     */
    public void open() throws OperatingFault {
        historyStore = Uninterruptibles.call(writer::open);
    }

    /** The agent that writes from now on; must be started before the server is used. */
    public Agent agent() {
        WritingAgent newAgent = new WritingAgent();
        agent = newAgent;
        return newAgent;
    }

    /**
     * A collected allocation, as it was at its collection; empty if there was none, if it is no longer kept, or if the
     * server has ended. Any thread. Takes some microseconds, or a read of the disk; waits for an allocation that was
     * just collected.
     *
     * @param nowMs log time; an allocation that is too old by then is not returned, though only a collection deletes it
     */
    public Optional<Allocation> find(AllocationId id, long nowMs) {
        long submitted = submittedPosition;
        // Read first: otherwise the row might be written after a failed lookup.
        boolean isAllWritten = writer.nextPosition() >= submitted;
        byte[] row = read(id);
        if (row == null && !isAllWritten) {
            awaitRowsBefore(submitted);
            row = read(id);
        }
        return row == null || writer.isTooOld(row, nowMs) ? Optional.empty() : Optional.of(RowCodec.decode(row));
    }

    /** Number of allocations kept; 0 once the server has ended. */
    public long rowCount() {
        HistoryStore open = historyStore;
        return open == null || writer.fault() != null ? 0 : open.rowCount();
    }

    /** Number of allocations since this server started that were too large for the files and are not kept. */
    long refusedCount() {
        return writer.refusedCount();
    }

    /** Why nothing is kept although it should be; null without a fault. */
    public @Nullable String fault() {
        return writer.fault();
    }

    /**
     * Releases the files without writing: for a server that failed to open, and no longer holds its directory. The next
     * start rebuilds them.
     */
    public void abandon() {
        writer.abandon();
    }

    /**
     * Writes the remaining rows, and closes the files cleanly. Call after all agents of the server have ended. If
     * another process has taken over the server's directory, its files are left alone.
     */
    @Override
    public void close() {
        Uninterruptibles.run(this::closeOnce);
    }

    private void closeOnce() {
        mailbox.drain(writer::write, Integer.MAX_VALUE);
        left.forEach(writer::write);
        left.clear();
        writer.close();
    }

    long firstPosition() {
        return writer.firstPosition();
    }

    byte @Nullable [] rowAt(long position) {
        HistoryStore open = historyStore;
        return open == null || writer.fault() != null ? null : open.rowAt(position);
    }

    /** Returns once these rows are written, or never will be. */
    void awaitRowsBefore(long position) {
        WritingAgent writing = agent;
        while (writing != null
                && !writing.hasEnded
                && writer.fault() == null
                // The target is lower if positions were counted from the start again.
                && writer.nextPosition() < Math.min(position, submittedPosition)) {
            LockSupport.parkNanos(WAIT_NS);
        }
    }

    private byte @Nullable [] read(AllocationId id) {
        HistoryStore open = historyStore;
        return open == null || writer.fault() != null ? null : open.row(id);
    }

    /** Owned by the apply agent, and before that by the thread that opens the server. */
    private final class Recorder implements HistorySink {
        private long nextPosition;

        @Override
        public void collected(List<Allocation> rows, long logTimeMs) {
            submit(new ArchiveRequest.Collected(nextPosition, logTimeMs, rows));
            nextPosition += rows.size();
            submittedPosition = nextPosition;
        }

        @Override
        public SnapshotImage capture() {
            return new HistorySection(Archive.this, nextPosition);
        }

        @Override
        public void restore(SnapshotSource section) throws OperatingFault {
            open();
            long position = HistorySection.readNextPosition(section);
            if (position < nextPosition) {
                // The snapshot is of a server without an archive, or of one that started from such a snapshot.
                submit(new ArchiveRequest.PositionsReset());
            }
            nextPosition = Math.max(0, position);
            HistorySection.readRows(section, nextPosition, this::submit);
            submittedPosition = nextPosition;
        }

        private void submit(ArchiveRequest archiveRequest) {
            WritingAgent writing = agent;
            if (writing == null) {
                writer.write(archiveRequest);
                return;
            }
            while (!mailbox.offer(archiveRequest)) {
                if (writing.hasEnded) {
                    left.add(archiveRequest);
                    return;
                }
                LockSupport.parkNanos(WAIT_NS);
            }
        }
    }

    private final class WritingAgent implements BlockingAgent {
        private volatile boolean hasEnded;

        @Override
        public int doWork() {
            return mailbox.drain(writer::write, PIECES_AT_ONCE);
        }

        @Override
        public void onClose() {
            hasEnded = true;
        }

        @Override
        public String roleName() {
            return "archive";
        }
    }
}
