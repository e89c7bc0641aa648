package dev.steppe.sim;

import dev.steppe.base.OperatingFault;
import dev.steppe.check.ClientChecker;
import dev.steppe.check.InvariantViolated;
import dev.steppe.raft.api.RoleListener;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.raft.api.machine.SnapshotImage;
import dev.steppe.raft.api.machine.SnapshotSink;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.raft.api.machine.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A state machine with an append-only list. A proposer receives the hash of the list up to its command. A snapshot
 * contains the hash and filler that is derived from it.
 */
sealed class AppendListMachine implements StateMachine<Long>, RoleListener permits SpeculativeListMachine {
    private static final int HEAD_BYTES = 4 * Long.BYTES;
    private static final int PIECE_BYTES = 4_096;

    private final int memberId;
    private final ClientChecker checker;
    private final int imageBytes;
    private long hash;
    private long lastIndex;
    private long appliedIndex;
    private long lastLogTimeMs;

    /** A command, and the hash of the list that ends with it. */
    record Appended(long index, long logTimeMs, long commandId, long hash) {
        static Appended of(long hashBefore, EntryPosition at, DirectBuffer buffer, int offset, int length) {
            long commandId = buffer.getLong(offset);
            long hash = fold(fold(fold(hashBefore, commandId), at.index()), at.logTimeMs());
            for (int i = Long.BYTES; i < length; i++) {
                hash = fold(hash, buffer.getByte(offset + i));
            }
            return new Appended(at.index(), at.logTimeMs(), commandId, hash);
        }
    }

    /** An empty list, whose snapshots have {@code imageBytes} of filler; 0 for no snapshots. */
    AppendListMachine(int memberId, ClientChecker checker, int imageBytes) {
        this.memberId = memberId;
        this.checker = checker;
        this.imageBytes = imageBytes;
    }

    @Override
    public Long apply(EntryPosition at, DirectBuffer buffer, int offset, int length) {
        add(Appended.of(hash, at, buffer, offset, length));
        return hash;
    }

    /** Adds a committed command to the list. */
    final void add(Appended command) {
        if (command.index() <= lastIndex || command.logTimeMs() < lastLogTimeMs) {
            throw new InvariantViolated(
                    "R6", "member " + memberId + " applies entry " + command.index() + " after " + lastIndex);
        }
        lastIndex = command.index();
        lastLogTimeMs = command.logTimeMs();
        hash = command.hash();
        checker.applied(memberId, lastIndex, command.commandId(), hash);
    }

    @Override
    public void applied(long index, long logTimeMs) {
        if (index < appliedIndex) {
            throw new InvariantViolated("R6", "member " + memberId + " applied " + index + " after " + appliedIndex);
        }
        appliedIndex = index;
    }

    @Override
    public long stateHash() {
        return hash;
    }

    @Override
    public @Nullable SnapshotImage capture() {
        if (imageBytes == 0) {
            return null;
        }
        UnsafeBuffer header = new UnsafeBuffer(new byte[HEAD_BYTES]);
        header.putLong(0, hash);
        header.putLong(Long.BYTES, lastIndex);
        header.putLong(2 * Long.BYTES, lastLogTimeMs);
        header.putLong(3 * Long.BYTES, imageBytes);
        return new Image(header);
    }

    @Override
    public void restore(SnapshotSource source) throws OperatingFault {
        UnsafeBuffer header = new UnsafeBuffer(new byte[HEAD_BYTES]);
        readFully(source, header, HEAD_BYTES);
        hash = header.getLong(0);
        lastIndex = header.getLong(Long.BYTES);
        lastLogTimeMs = header.getLong(2 * Long.BYTES);
        long leftBytes = header.getLong(3 * Long.BYTES);
        long expected = hash;
        UnsafeBuffer word = new UnsafeBuffer(new byte[Long.BYTES]);
        for (long left = leftBytes; left >= Long.BYTES; left -= Long.BYTES) {
            readFully(source, word, Long.BYTES);
            expected = fold(expected, left);
            if (word.getLong(0) != expected) {
                throw new InvariantViolated("S18", "member " + memberId + " restores bytes that nobody wrote");
            }
        }
        if (source.read(word, 0, 1) != SnapshotSource.END) {
            throw new InvariantViolated("S18", "member " + memberId + " restores more than was written");
        }
        checker.restored(memberId, lastIndex, hash);
    }

    @Override
    public void onLeader(long term) {}

    @Override
    public void onFollower(long term, int leaderId) {}

    /** Index of the last command in the list; 0 if it is empty. */
    long lastIndex() {
        return lastIndex;
    }

    /** The last applied entry of any kind. */
    long appliedIndex() {
        return appliedIndex;
    }

    private void readFully(SnapshotSource source, UnsafeBuffer target, int length) throws OperatingFault {
        int offset = 0;
        while (offset < length) {
            int readBytes = source.read(target, offset, length - offset);
            if (readBytes == SnapshotSource.END) {
                throw new InvariantViolated("S18", "member " + memberId + " restores less than was written");
            }
            offset += readBytes;
        }
    }

    private static long fold(long hash, long value) {
        long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    /** A header, followed by filler derived from it. */
    private static final class Image implements SnapshotImage {
        private final UnsafeBuffer header;
        private final UnsafeBuffer piece = new UnsafeBuffer(new byte[PIECE_BYTES]);
        private long word;
        private long leftBytes;
        private boolean isHeadWritten;

        Image(UnsafeBuffer header) {
            this.header = header;
            word = header.getLong(0);
            leftBytes = header.getLong(3 * Long.BYTES);
        }

        @Override
        public boolean writeTo(SnapshotSink sink) throws OperatingFault {
            if (!isHeadWritten) {
                isHeadWritten = true;
                sink.put(header, 0, HEAD_BYTES);
                return leftBytes < Long.BYTES;
            }
            int offset = 0;
            while (offset < PIECE_BYTES && leftBytes >= Long.BYTES) {
                word = fold(word, leftBytes);
                piece.putLong(offset, word);
                offset += Long.BYTES;
                leftBytes -= Long.BYTES;
            }
            sink.put(piece, 0, offset);
            return leftBytes < Long.BYTES;
        }
    }
}
