package dev.steppe.raft.node;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SpeculativeStateMachine;
import dev.steppe.raft.api.machine.StateMachine;
import dev.steppe.raft.core.HashKind;
import dev.steppe.raft.core.SessionTable;
import dev.steppe.raft.core.SessionTableCodec;
import dev.steppe.raft.core.SessionVerdict;
import dev.steppe.raft.snapshot.SnapshotHeader;
import dev.steppe.raft.snapshot.SnapshotPosition;
import dev.steppe.raft.snapshot.SnapshotReader;
import dev.steppe.raft.snapshot.StateOrigin;
import java.util.List;
import java.util.OptionalLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of this member: the embedder's state machine, the client sessions in front of it, and the
 * position of both in the log. Owned by the apply agent; equal on every member at the same index.
 */
final class Replica<R> {
    private final StateMachine<R> machine;
    private final HashKind hashKind;
    private final long clusterId;
    private final EntryPosition position = new EntryPosition();
    private final SkippedCommands skips;
    private SessionTable sessions = new SessionTable();
    private byte[] membership;
    private @Nullable R result;
    private long originalIndex;
    private boolean hasCommandFailed;
    private boolean hasClosedSessions;
    private int chainCrc;
    private long bytesSinceImage;

    /** The result of applying an entry. */
    enum Outcome {
        /** An entry without a proposer. */
        NOTHING,
        /** A command was applied; {@link #result()} returns its result. */
        APPLIED,
        /** A session is open; its id is the index. */
        OPENED,
        /** A session is closed. */
        CLOSED,
        /** A command was already applied earlier, at {@link #originalIndex()}. */
        DUPLICATE,
        /** A command was skipped at an operator's request, or repeats such a command, at {@link #originalIndex()}. */
        SKIPPED,
        /** A command of a session that is not open. */
        EXPIRED
    }

    /**
     * An empty replica of the group {@code clusterId}, which begins with the encoded {@code firstMembership}. The
     * commands in {@code skipped}, ascending, are not applied.
     */
    Replica(StateMachine<R> machine, long clusterId, byte[] firstMembership, List<SkippedEntry> skipped) {
        this.machine = machine;
        skips = new SkippedCommands(skipped);
        hashKind = new HashKind(machine.hashVersion(), machine.stateHash());
        this.clusterId = clusterId;
        membership = firstMembership.clone();
    }

    /** The state machine if it applies uncommitted entries; otherwise null. */
    @Nullable
    SpeculativeStateMachine<R> speculativeMachine() {
        return machine instanceof SpeculativeStateMachine<R> speculative ? speculative : null;
    }

    /** Whether an operator may have asked to skip entry {@code index}. */
    boolean maySkip(long index) {
        return skips.mayTake(index);
    }

    /** Chain checksum of the last applied entry. */
    int chainCrc() {
        return chainCrc;
    }

    /** Index of the last applied entry, 0 if none. */
    long appliedIndex() {
        return position.index();
    }

    /** Log time of the last applied entry, in milliseconds. */
    long logTimeMs() {
        return position.logTimeMs();
    }

    /** Term of the last applied entry. */
    long term() {
        return position.term();
    }

    /** The result of the command; only after APPLIED. */
    @Nullable
    R result() {
        return result;
    }

    /** Index of the last entry; after a repeated command, that of the session's last command. */
    long originalIndex() {
        return originalIndex;
    }

    /** Whether the state machine threw at the last entry. */
    boolean hasCommandFailed() {
        return hasCommandFailed;
    }

    /** Whether the log up to here has closed a session: then only builds that understand such entries can apply it. */
    boolean hasClosedSessions() {
        return hasClosedSessions;
    }

    /** Whether the present state lacks commands that were skipped. */
    boolean hasSkipped() {
        return !skips.isEmpty();
    }

    /** Hash of state, sessions and skipped commands at the last applied index. */
    long stateHash() {
        return withTheLogs(machine.stateHash());
    }

    /** How the state machine computes its hash. */
    HashKind hashKind() {
        return hashKind;
    }

    private long withTheLogs(long machineHash) {
        return machineHash + sessions.stateHash() * 0x9E3779B97F4A7C15L + skips.stateHash();
    }

    /** Applies the next entry, at which {@code entries} is positioned. */
    Outcome apply(CheckedEntries entries) {
        long index = position.index() + 1;
        if (entries.term() < Math.max(1, position.term())) {
            throw Invariant.broken(
                    "an entry's term is 0, or below that of the previous entry: index, term, previous term",
                    index,
                    entries.term(),
                    position.term());
        }
        position.at(index, entries.term(), entries.logTimeMs());
        chainCrc = entries.chainCrc();
        originalIndex = index;
        bytesSinceImage += entries.recordBytes();
        DirectBuffer buffer = entries.buffer();
        int offset = entries.payloadOffset();
        int length = entries.payloadBytes();
        return switch (entries.kind()) {
            case NodeMailboxes.KIND_COMMAND -> command(buffer, offset, length);
            case NodeMailboxes.KIND_SESSION_COMMAND -> sessionCommand(buffer, offset, length);
            case NodeMailboxes.KIND_SESSION_OPEN -> openSession(buffer, offset, length);
            case NodeMailboxes.KIND_SESSION_CLOSE -> closeSession(buffer, offset, length);
            case NodeMailboxes.KIND_NO_OP -> Outcome.NOTHING;
            case NodeMailboxes.KIND_MEMBERSHIP -> membership(buffer, offset, length);
            default ->
                throw Invariant.broken(
                        "an entry has a kind that this version does not know: index, kind", index, entries.kind());
        };
    }

    /** Moves past the next entry, a command that the state machine has applied before its commit. */
    void advance(Speculation.Entry<R> entry) {
        position.at(entry.position.index(), entry.position.term(), entry.position.logTimeMs());
        chainCrc = entry.chainCrc;
        originalIndex = position.index();
        bytesSinceImage += entry.recordBytes;
        result = entry.result;
    }

    /** Lets the embedder publish what was applied. */
    void publish() {
        machine.applied(position.index(), position.logTimeMs());
    }

    /** Bytes of log applied since the last image or restore. */
    long bytesSinceImage() {
        return bytesSinceImage;
    }

    /**
     * An image of everything at the last applied index, which is published; null if the state machine supports no
     * images.
     */
    @Nullable
    CapturedImage capture() {
        SnapshotImage image = position.index() == 0 ? null : machine.capture();
        bytesSinceImage = 0;
        if (image == null) {
            return null;
        }
        UnsafeBuffer table = new UnsafeBuffer(new byte[SessionTableCodec.encodedBytes(sessions)]);
        SessionTableCodec.encode(sessions, table, 0);
        SnapshotPosition at =
                new SnapshotPosition(position.index(), position.term(), chainCrc, Math.max(0, position.logTimeMs()));
        StateOrigin origin = new StateOrigin(hashKind.version(), hasClosedSessions, skips.all());
        SnapshotHeader header = new SnapshotHeader(clusterId, at, stateHash(), membership, table.byteArray(), origin);
        return new CapturedImage(header, image);
    }

    /** Replaces the whole state by a snapshot, and closes its reader. */
    void restore(SnapshotReader reader) throws OperatingFault {
        restore(reader, false);
    }

    /**
     * Replaces the whole state by a snapshot, and closes its reader.
     *
     * @param isHashedOtherwise the snapshot was taken with another way of hashing, although the state machine declares
     *     the same version of the hash
     */
    void restore(SnapshotReader reader, boolean isHashedOtherwise) throws OperatingFault {
        try (reader) {
            SnapshotHeader header = reader.header();
            byte[] table = header.sessions();
            SessionTable restored = SessionTableCodec.decode(new UnsafeBuffer(table), 0, table.length);
            if (restored == null) {
                throw new OperatingFault("the snapshot up to entry "
                        + header.position().index() + " has a table of sessions that this version cannot read");
            }
            machine.restore(reader);
            sessions = restored;
            skips.restore(header.origin().skipped());
            hasClosedSessions = header.origin().hasClosedSessions();
            membership = header.membership();
            position.at(
                    header.position().index(),
                    header.position().term(),
                    header.position().logTimeMs());
            chainCrc = header.position().chainCrc();
            bytesSinceImage = 0;
            compareHash(header, isHashedOtherwise);
        }
        publish();
    }

    /** The restored state must have the hash of the captured one, as far as this release can compare them. */
    private void compareHash(SnapshotHeader header, boolean isHashedOtherwise) throws OperatingFault {
        int version = header.origin().hashVersion();
        long hash = stateHash();
        if (version != hashKind.version()) {
            OptionalLong former = machine.formerStateHash(version);
            if (former.isEmpty()) {
                log(System.Logger.Level.INFO, "is of version " + version + ", which this state machine does not know;");
                return;
            }
            hash = withTheLogs(former.getAsLong());
        } else if (isHashedOtherwise && hash != header.stateHash()) {
            log(
                    System.Logger.Level.WARNING,
                    "is of a state machine that hashed otherwise, though its hashVersion() was the same: let this one"
                            + " return another number, or members of both releases may stop each other;");
            return;
        }
        if (hash != header.stateHash()) {
            throw new OperatingFault("the state restored from the snapshot up to entry " + position.index()
                    + " has the hash " + Long.toHexString(hash) + ", but " + Long.toHexString(header.stateHash())
                    + " was captured. If this release of the state machine hashes the same state otherwise, its"
                    + " hashVersion() must return another number than before;"
                    + " if it does not, start the release that took"
                    + " the snapshot, and look for what capture() or restore() leaves out");
        }
    }

    private void log(System.Logger.Level level, String what) {
        System.getLogger("dev.steppe")
                .log(
                        level,
                        "the state hash in the snapshot up to entry " + position.index() + " " + what
                                + " the snapshot was checked by its checksums");
    }

    private Outcome membership(DirectBuffer buffer, int offset, int length) {
        membership = new byte[length];
        buffer.getBytes(offset, membership);
        return Outcome.NOTHING;
    }

    private Outcome command(DirectBuffer buffer, int offset, int length) {
        if (skips.takes(position.index(), position.term())) {
            result = null;
            return Outcome.SKIPPED;
        }
        hasCommandFailed = true;
        result = machine.apply(position, buffer, offset, length);
        hasCommandFailed = false;
        return Outcome.APPLIED;
    }

    private Outcome sessionCommand(DirectBuffer buffer, int offset, int length) {
        checkLength(length, NodeMailboxes.SESSION_HEAD_BYTES);
        long sessionId = NodeMailboxes.longAt(buffer, offset, 0);
        long sequence = NodeMailboxes.longAt(buffer, offset, 1);
        SessionVerdict verdict = sessions.admit(sessionId, sequence, position.index());
        if (verdict == SessionVerdict.FRESH) {
            return command(
                    buffer, offset + NodeMailboxes.SESSION_HEAD_BYTES, length - NodeMailboxes.SESSION_HEAD_BYTES);
        }
        if (verdict == SessionVerdict.EXPIRED) {
            return Outcome.EXPIRED;
        }
        originalIndex = sessions.lastCommandIndex();
        return skips.has(originalIndex) ? Outcome.SKIPPED : Outcome.DUPLICATE;
    }

    private Outcome openSession(DirectBuffer buffer, int offset, int length) {
        checkLength(length, Long.BYTES);
        long limitCount = NodeMailboxes.longAt(buffer, offset, 0);
        sessions.open(position.index(), (int) Math.min(limitCount, SessionTable.SESSIONS_MAX_COUNT));
        return Outcome.OPENED;
    }

    private Outcome closeSession(DirectBuffer buffer, int offset, int length) {
        checkLength(length, Long.BYTES);
        sessions.close(NodeMailboxes.longAt(buffer, offset, 0));
        hasClosedSessions = true;
        return Outcome.CLOSED;
    }

    private void checkLength(int length, int shortest) {
        if (length < shortest) {
            throw Invariant.broken("an entry is shorter than its header: index, length", position.index(), length);
        }
    }
}
