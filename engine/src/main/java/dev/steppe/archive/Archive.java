package dev.steppe.archive;

import dev.steppe.base.OperatingFault;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.fsm.HistorySink;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.retention.HistoryLimits;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.runtime.BlockingAgent;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.WakeableAgent;
import dev.steppe.runtime.WakeupSignal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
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
 * <p>Access modes: {@code submittedCount} is atomic, written by the apply agent before it publishes the view without
 * these rows; so a reader of such a view knows up to which request it must wait.
 *
 * <p>Scheduling never reads the archive. If its files fail, the next snapshot has no archived rows. A server that
 * rebuilds its files and then catches up from a leader without an archive also lacks the rows since its own last
 * snapshot. A snapshot that was taken with a higher limit keeps its size until it is replaced.
 */
public final class Archive implements AutoCloseable {
    private static final int PIECES_MAX = 64;
    private static final int PIECES_AT_ONCE = 4;
    private static final long WAIT_NS = 50_000;
    /** The heap of an allocation without its task states, roughly. */
    private static final int ROW_HEAP_BYTES = 256;

    private final ArchiveWriter writer;
    private final WakeupSignal signal = new WakeupSignal();
    private final Mailbox<ArchiveRequest> mailbox = new Mailbox<>(PIECES_MAX, signal);
    /** Requests that found the mailbox full after the agent had ended. */
    private final List<ArchiveRequest> left = new ArrayList<>();

    private final Recorder recorder = new Recorder();
    private final AtomicLong submittedCount = new AtomicLong();
    private final AtomicLong writtenCount = new AtomicLong();
    private final boolean keepsDetails;
    private @Nullable WritingAgent agent;
    private boolean isOpened;

    /**
     * An archive that is opened once the lock of the server's directory is held.
     *
     * @param folder for the files of the archive only
     * @param clusterId cluster of the allocations
     * @param limits how much is kept; not none
     */
    public Archive(Path folder, long clusterId, HistoryLimits limits) {
        this(folder, clusterId, ArchiveLimits.of(limits));
    }

    /** An archive with details, whose files and whose part of all snapshots take at most {@code diskMaxBytes}. */
    public Archive(Path folder, long clusterId, long diskMaxBytes) {
        this(folder, clusterId, ArchiveLimits.ofDisk(diskMaxBytes));
    }

    private Archive(Path folder, long clusterId, ArchiveLimits limits) {
        writer = new ArchiveWriter(folder, clusterId, limits);
        keepsDetails = limits.isInBytes();
    }

    /** Deletes the files of an archive that is not open, if there are any; needs no library. Only logs a failure. */
    public static void delete(Path folder) {
        try {
            if (Files.isDirectory(folder)) {
                ArchiveFiles.delete(folder);
            }
        } catch (IOException e) {
            System.getLogger("dev.steppe")
                    .log(System.Logger.Level.WARNING, "the unused archive cannot be deleted: remove " + folder, e);
        }
    }

    /** Receives collected rows from the state machine. */
    public HistorySink recorder() {
        return recorder;
    }

    /**
     * Opens the files, if a snapshot has not opened them: cleanly closed files, or new ones. This process must hold the
     * server's directory. Refuses only a JVM that cannot run the library; unusable files are a {@link #fault()}.
     */
    public void open() throws OperatingFault {
        if (!isOpened) {
            isOpened = true;
            writer.open();
        }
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
        return findWithDetails(id, nowMs).map(CollectedAllocation::row);
    }

    /** Like {@link #find}, with the allocation's details if this archive keeps them. */
    public Optional<CollectedAllocation> findWithDetails(AllocationId id, long nowMs) {
        long submitted = submittedCount.get();
        // Read first: otherwise the row might be written after a failed lookup.
        boolean isAllWritten = writtenCount.get() >= submitted;
        // Checking the files is negligible in a request to an agent, but would double the time of an embedder's lookup.
        HistoryStore store = keepsDetails ? writer.checkedStore() : writer.store();
        Optional<byte[]> row = read(store, open -> open.row(id));
        if (row.isEmpty() && !isAllWritten) {
            awaitRequests(submitted);
            row = read(writer.store(), open -> open.row(id));
        }
        return row.filter(bytes -> !writer.isTooOld(bytes, nowMs)).map(RowCodec::decode);
    }

    /** The wanted ids, in the order of collection. Tests every id, but reads no row. Any thread. */
    public List<AllocationId> ids(Predicate<AllocationId> isWanted) {
        awaitRequests(submittedCount.get());
        return read(writer.checkedStore(), open -> open.ids(writer.firstPosition(), writer.nextPosition(), isWanted))
                .orElse(List.of());
    }

    /** Number of allocations kept; 0 once the server has ended. */
    public long rowCount() {
        return read(writer.checkedStore(), HistoryStore::rowCount).orElse(0L);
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

    boolean isReadable() {
        return writer.checkedStore() != null;
    }

    byte @Nullable [] rowAt(long position) {
        return read(writer.store(), open -> open.rowAt(position)).orElse(null);
    }

    /** Returns once this many requests are written, or never will be. */
    void awaitRequests(long count) {
        WritingAgent writing = agent;
        while (writing != null && !writing.hasEnded && writer.fault() == null && writtenCount.get() < count) {
            LockSupport.parkNanos(WAIT_NS);
        }
    }

    private <T> Optional<T> read(@Nullable HistoryStore open, Function<HistoryStore, @Nullable T> lookup) {
        try {
            return open == null ? Optional.empty() : Optional.ofNullable(lookup.apply(open));
        } catch (RuntimeException | InternalError e) {
            writer.giveUp(e.toString());
            return Optional.empty();
        }
    }

    private void write(ArchiveRequest request) {
        writer.write(request);
        writtenCount.incrementAndGet();
    }

    /**
     * Passes collected rows to the archive. Owned by the apply agent, and before that by the thread that opens the
     * server.
     */
    private final class Recorder implements HistorySink {
        private long nextPosition;
        private boolean exceedsSnapshot;
        private boolean isAligned;

        @Override
        public void collected(List<CollectedAllocation> rows, long logTimeMs, int level) {
            int end = 0;
            do {
                int start = end;
                long heldBytes = 0;
                while (end < rows.size() && heldBytes < ArchiveRequest.FULL_BYTES) {
                    CollectedAllocation row = rows.get(end++);
                    TaskStatesRow tasks = row.taskStates();
                    int tasksBytes = tasks == null ? 0 : tasks.states().lengthBytes();
                    heldBytes += ROW_HEAP_BYTES + tasksBytes + row.fields().heapBytes();
                }
                submit(new ArchiveRequest.Collected(
                        nextPosition, logTimeMs, level, List.copyOf(rows.subList(start, end))));
                nextPosition += end - start;
            } while (end < rows.size());
        }

        @Override
        public boolean keepsDetails() {
            return keepsDetails;
        }

        @Override
        public boolean exceedsSnapshot() {
            return exceedsSnapshot;
        }

        @Override
        public SnapshotImage capture() {
            return new HistorySection(Archive.this, nextPosition, submittedCount.get());
        }

        @Override
        public void restore(SnapshotSource section) throws OperatingFault {
            // The snapshot with which a server starts numbers positions as its files do.
            isAligned = !isOpened;
            exceedsSnapshot = writtenCount.get() < submittedCount.get() || rowCount() > 0;
            open();
            nextPosition = HistorySection.readNextPosition(section);
            HistorySection.readRows(section, nextPosition, restored -> {
                if (!isAligned) {
                    submit(new ArchiveRequest.Aligned(restored));
                    isAligned = true;
                }
                submit(restored);
            });
        }

        private void submit(ArchiveRequest archiveRequest) {
            submittedCount.incrementAndGet();
            WritingAgent writing = agent;
            if (writing == null) {
                write(archiveRequest);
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

    private final class WritingAgent implements BlockingAgent, WakeableAgent {
        private volatile boolean hasEnded;

        @Override
        public int doWork() {
            return mailbox.drain(Archive.this::write, PIECES_AT_ONCE);
        }

        @Override
        public void onClose() {
            hasEnded = true;
        }

        @Override
        public WakeupSignal wakeupSignal() {
            return signal;
        }

        @Override
        public boolean isDormant() {
            return true;
        }

        @Override
        public String roleName() {
            return "archive";
        }
    }
}
