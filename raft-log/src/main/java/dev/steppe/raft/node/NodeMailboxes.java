package dev.steppe.raft.node;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.core.Quarantine;
import dev.steppe.raft.snapshot.SnapshotReader;
import dev.steppe.runtime.ByteMailbox;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.Mailbox;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.WakeupSignal;
import dev.steppe.transport.Link;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The mailboxes between the agents of one node, and the types of their messages. A message of numbers is four 64-bit
 * words; commands, entry records and frames are bytes. A log index in a message permits the receiver to read the mapped
 * log up to it.
 */
public final class NodeMailboxes {
    /** To log: first index to truncate. */
    static final int TRUNCATE = 1;
    /** To log: term. A leadership begins here; commands that follow are of this term. */
    static final int NO_OP = 2;
    /** To log: payload of one command. */
    static final int COMMAND = 3;
    /** To log: whole entry records of a leader. */
    static final int RECORDS = 4;
    /** To log: payload of one entry that opens a session. */
    static final int SESSION_OPEN = 5;
    /** To log: payload of one command of a session. */
    static final int SESSION_COMMAND = 6;

    /** To log: payload of one membership entry. */
    static final int MEMBERSHIP = 7;
    /** To log: index up to which a snapshot covers the entries; whole segments up to there may be deleted. */
    static final int DROP_PREFIX = 8;
    /** To log: index, term, chain checksum and log time of the entry after which the log restarts. */
    static final int RESET = 9;

    /** To log: payload of one entry that closes a session. */
    static final int SESSION_CLOSE = 10;

    /**
     * To consensus: readable index, forced index, number of executed truncations, forced sequence of the hard state.
     */
    static final int LOG_PROGRESS = 1;
    /**
     * To consensus: applied index, state hash there, 1 if commands were skipped in that state, the last committed entry
     * that the state machine has processed, published or not.
     */
    static final int APPLIED = 2;
    /** To consensus: index of a hash mark, state hash there. */
    static final int STATE_MARK = 4;
    /** To consensus: 1 when the disk has no space for the log's next segment, 0 when it has again. */
    static final int DISK_FULL = 3;

    /** To consensus: the log's base, its chain checksum, 1 if the log restarted there. */
    static final int BASE = 5;
    /** To consensus: the state was restored from the snapshot up to this index. */
    static final int RESTORED = 6;

    /** To apply: index up to which entries are committed and readable. */
    static final int APPLY = 1;
    /** To apply: slot of a proposal, its index, its term; in the order of indexes. */
    static final int EXPECT = 2;
    /**
     * To apply: last own entry known to be committed when a leadership ended; the outcome of later proposals is
     * unknown.
     */
    static final int ABANDON = 3;
    /** To apply: term, known leader or -1, index of the member's own no-op entry or 0 if it does not lead. */
    static final int ROLE = 4;
    /** To apply: batch of reads, index to wait for or -1 if refused. */
    static final int READ = 5;

    /** Kinds of entries in the log. */
    public static final int KIND_NO_OP = 0;

    public static final int KIND_COMMAND = 1;
    /** Payload: a membership as encoded by {@link dev.steppe.raft.message}. */
    public static final int KIND_MEMBERSHIP = 2;
    /** Payload: the maximum number of sessions, this one included, i64. */
    static final int KIND_SESSION_OPEN = 3;
    /** Payload: session id i64, sequence i64, then the command. */
    public static final int KIND_SESSION_COMMAND = 4;

    /** Payload: session id i64. Unknown to builds of version 0. */
    static final int KIND_SESSION_CLOSE = 5;

    static final int SESSION_HEAD_BYTES = 2 * Long.BYTES;

    private static final int PROGRESS_BYTES = 1 << 12;
    static final int MEMBER_ID_MAX = 127;

    /** One signal for each agent, sent with every message for it. */
    final WakeupSignal consensusSignal = new WakeupSignal();

    final WakeupSignal logSignal = new WakeupSignal();
    final WakeupSignal applySignal = new WakeupSignal();
    final WakeupSignal snapshotSignal = new WakeupSignal();

    /** The entries of this member's leadership that are written, from log to apply. */
    final UncommittedTail uncommittedTail = new UncommittedTail(applySignal);

    /** Frames of peers; the type is the peer's id. */
    final ByteMailbox frames;

    /**
     * The newest term and vote, from consensus to log. Published before the messages that depend on it, so the receiver
     * of such a message sees it, and never delayed by entries that wait for disk space.
     */
    final Published<HardState> hardState = new Published<>(new HardState(0, 0, 0, Quarantine.NONE, 0));

    /** Images to write, from apply to snapshots. */
    final Mailbox<CapturedImage> captured = new Mailbox<>(2, snapshotSignal);

    /** Frames of leaders with snapshot chunks, from consensus to snapshots. */
    final ByteMailbox chunks;

    /** Chunks to send, and a snapshot to restore from, from consensus to snapshots. */
    final Mailbox<SnapshotRequest> snapshotRequests = new Mailbox<>(64, snapshotSignal);

    /** A snapshot to restore the state from, from snapshots to apply. */
    final Mailbox<SnapshotReader> restores = new Mailbox<>(2, applySignal);

    /** The space used and needed by the log, from log to snapshots. */
    final Mailbox<LogCapacity> logSpace = new Mailbox<>(4, snapshotSignal);

    /** Set by snapshots, cleared by log: segments without entries must be deleted to make space for a snapshot. */
    final AtomicBoolean areSparesWanted = new AtomicBoolean();

    /**
     * Bytes that the log must leave free for the next snapshot when it allocates blocks; 0 where a snapshot would free
     * nothing or ran out of space. Set by snapshots, read by log.
     */
    final AtomicLong snapshotReserveBytes = new AtomicLong();

    /** Whether a snapshot is being written; set by snapshots, read by log. */
    final AtomicBoolean isSnapshotUnderWay = new AtomicBoolean();

    /**
     * Index up to which a snapshot covers the entries, whose whole segments must be deleted at once, from consensus to
     * log; 0 if there was none. Never delayed by entries that wait for disk space, since it frees that space.
     */
    final AtomicLong urgentPrefixIndex = new AtomicLong();

    /** Events of the snapshot files, from snapshots to consensus. */
    final Mailbox<SnapshotEvent> snapshotEvents = new Mailbox<>(64, consensusSignal);

    /** Requests of operators, from any thread to consensus. */
    final Mailbox<OperatorRequest> requests = new Mailbox<>(64, consensusSignal);

    final ByteMailbox progress;
    final ByteMailbox log;
    final ByteMailbox apply;

    /** The newest link to each peer, by its id; null while there is none. Set by the transport, read by consensus. */
    final AtomicReferenceArray<@Nullable Link> links = new AtomicReferenceArray<>(MEMBER_ID_MAX + 1);

    /** Why the last attempt to dial each peer failed, by its id; null if none failed. Set by the transport. */
    final AtomicReferenceArray<@Nullable Refusal> refusals = new AtomicReferenceArray<>(MEMBER_ID_MAX + 1);

    /** Set by any thread, cleared by apply: a snapshot is requested. */
    final AtomicBoolean isSnapshotWanted = new AtomicBoolean();

    final Mailbox<OperatingFault> faults = new Mailbox<>(4, consensusSignal);

    /** Frames that contained no valid message of a member, or found a full mailbox; lost as on any network. */
    final AtomicLong droppedFrameCount = new AtomicLong();

    /** Longest frame that every link so far carries. */
    private final AtomicInteger frameBoundBytes = new AtomicInteger(Integer.MAX_VALUE);

    /** Checked before anything is written, sent or acknowledged. */
    final FailStop failStop;

    /** Messages that no link accepted. */
    final AtomicLong unsentMessageCount = new AtomicLong();

    /**
     * Why a link to a peer could not be established.
     *
     * @param isAnswered whether a server answered at the address
     */
    record Refusal(boolean isAnswered, String message) {}

    /**
     * Term, vote and quarantine to force; {@code sequence} counts their changes from 1. {@code incarnation} is 0 while
     * it is the one with which the member started.
     */
    record HardState(long sequence, long term, int votedFor, Quarantine quarantine, long incarnation) {}

    /** Empty mailboxes of a node that only stops itself. */
    NodeMailboxes(int frameMaxBytes, int chunkFrameMaxBytes, int slotCount) {
        this(frameMaxBytes, chunkFrameMaxBytes, slotCount, new FailStop(HaltSwitch.log()));
    }

    /**
     * Empty mailboxes.
     *
     * @param frameMaxBytes longest frame
     * @param chunkFrameMaxBytes longest frame with a snapshot chunk
     * @param slotCount maximum number of proposals under way
     * @param failStop stops the whole node
     */
    NodeMailboxes(int frameMaxBytes, int chunkFrameMaxBytes, int slotCount, FailStop failStop) {
        this.failStop = failStop;
        // A message may occupy at most an eighth of its mailbox.
        frames = new ByteMailbox(8 * frameMaxBytes, consensusSignal);
        chunks = new ByteMailbox(8 * chunkFrameMaxBytes, snapshotSignal);
        progress = new ByteMailbox(PROGRESS_BYTES, consensusSignal);
        log = new ByteMailbox(8 * frameMaxBytes, logSignal);
        apply = new ByteMailbox(4 * MessageWriter.MESSAGE_BYTES * slotCount, applySignal);
    }

    /**
     * Registers a link that carries frames of at most {@code frameMaxBytes}; true if that is less than every link
     * before.
     */
    boolean lowerFrameBound(int frameMaxBytes) {
        return frameBoundBytes.getAndAccumulate(frameMaxBytes, Math::min) > frameMaxBytes;
    }

    /** Longest frame that every link so far carries; unlimited before the first link. Any thread. */
    int frameBoundBytes() {
        return frameBoundBytes.get();
    }

    static long longAt(DirectBuffer buffer, int offset, int word) {
        return buffer.getLong(offset + word * Long.BYTES, ByteOrder.LITTLE_ENDIAN);
    }
}
