package dev.steppe.raft.snapshot;

import dev.steppe.raft.api.SkippedEntry;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Header of a snapshot file. Immutable. */
public final class SnapshotHeader {
    /** Longest encoded membership, in bytes. */
    static final int MEMBERSHIP_MAX_BYTES = 1 << 16;

    /** Longest encoded session table, in bytes. */
    static final int SESSIONS_MAX_BYTES = 1 << 24;

    private final long clusterId;
    private final SnapshotPosition position;
    private final long stateHash;
    private final byte[] membership;
    private final byte[] sessions;
    private final StateOrigin origin;

    /**
     * Creates a header with an origin that every release supports.
     *
     * @param stateHash hash of the state at {@code position}
     * @param membership the encoded membership in force there; at most {@link #MEMBERSHIP_MAX_BYTES}; copied
     * @param sessions the encoded table of client sessions there; at most {@link #SESSIONS_MAX_BYTES}; copied
     */
    public SnapshotHeader(
            long clusterId, SnapshotPosition position, long stateHash, byte[] membership, byte[] sessions) {
        this(clusterId, position, stateHash, membership, sessions, StateOrigin.DEFAULT);
    }

    /** Creates a header with the given {@code origin}. */
    public SnapshotHeader(
            long clusterId,
            SnapshotPosition position,
            long stateHash,
            byte[] membership,
            byte[] sessions,
            StateOrigin origin) {
        if (membership.length > MEMBERSHIP_MAX_BYTES || sessions.length > SESSIONS_MAX_BYTES) {
            throw new IllegalArgumentException("a snapshot header is too long: membership, sessions = "
                    + membership.length + ", " + sessions.length + " bytes");
        }
        this.clusterId = clusterId;
        this.position = position;
        this.stateHash = stateHash;
        this.membership = membership.clone();
        this.sessions = sessions.clone();
        this.origin = origin;
    }

    /** The group that it belongs to. */
    long clusterId() {
        return clusterId;
    }

    /** The last entry that the snapshot contains. */
    public SnapshotPosition position() {
        return position;
    }

    /** Hash of the state at {@link #position()}; compare it after a restore. */
    public long stateHash() {
        return stateHash;
    }

    /** The encoded membership in force at {@link #position()}; a copy. */
    public byte[] membership() {
        return membership.clone();
    }

    /** The encoded table of client sessions at {@link #position()}; a copy. */
    public byte[] sessions() {
        return sessions.clone();
    }

    /** Facts about the state's history that not every release supports. */
    public StateOrigin origin() {
        return origin;
    }

    /** The encoded header, from 0 to the limit. */
    ByteBuffer encode() {
        int version = origin.isDefault() ? SnapshotLayout.FORMAT_WITHOUT_ORIGIN : SnapshotLayout.FORMAT_VERSION;
        int membershipOffset = SnapshotLayout.membershipOffset(version);
        int skippedOffset = membershipOffset + membership.length + sessions.length;
        int headerBytes =
                SnapshotLayout.padded(skippedOffset + origin.skipped().size() * SnapshotLayout.SKIPPED_ENTRY_BYTES);
        ByteBuffer bytes = ByteBuffer.allocateDirect(headerBytes).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putShort(0, (short) SnapshotLayout.MAGIC);
        bytes.putShort(SnapshotLayout.VERSION, (short) version);
        bytes.putLong(SnapshotLayout.CLUSTER_ID, clusterId);
        bytes.putLong(SnapshotLayout.INDEX, position.index());
        bytes.putLong(SnapshotLayout.TERM, position.term());
        bytes.putLong(SnapshotLayout.LOG_TIME_MS, position.logTimeMs());
        bytes.putLong(SnapshotLayout.STATE_HASH, stateHash);
        bytes.putInt(SnapshotLayout.CHAIN_CRC, position.chainCrc());
        bytes.putInt(SnapshotLayout.MEMBERSHIP_BYTES, membership.length);
        bytes.putInt(SnapshotLayout.SESSIONS_BYTES, sessions.length);
        bytes.putInt(SnapshotLayout.HEADER_BYTES, headerBytes);
        if (version != SnapshotLayout.FORMAT_WITHOUT_ORIGIN) {
            bytes.putInt(SnapshotLayout.HASH_VERSION, origin.hashVersion());
            bytes.putInt(SnapshotLayout.CLOSED_SESSIONS, origin.hasClosedSessions() ? 1 : 0);
            bytes.putInt(SnapshotLayout.SKIPPED_COUNT, origin.skipped().size());
        }
        bytes.put(membershipOffset, membership);
        bytes.put(membershipOffset + membership.length, sessions);
        int offset = skippedOffset;
        for (SkippedEntry entry : origin.skipped()) {
            bytes.putLong(offset, entry.index()).putLong(offset + Long.BYTES, entry.term());
            offset += SnapshotLayout.SKIPPED_ENTRY_BYTES;
        }
        bytes.putInt(SnapshotLayout.HEADER_CRC, new SnapshotLayout().headerCrcOf(bytes, headerBytes));
        return bytes.clear();
    }

    /**
     * Length of the header whose first {@link SnapshotLayout#HEADER_FIXED_BYTES} are in {@code head}; 0 if its lengths
     * contradict each other or exceed their limits.
     */
    static int headerBytesOf(ByteBuffer head) {
        int membershipBytes = head.getInt(SnapshotLayout.MEMBERSHIP_BYTES);
        int sessionsBytes = head.getInt(SnapshotLayout.SESSIONS_BYTES);
        if (membershipBytes < 0
                || membershipBytes > MEMBERSHIP_MAX_BYTES
                || sessionsBytes < 0
                || sessionsBytes > SESSIONS_MAX_BYTES) {
            return 0;
        }
        int version = head.getShort(SnapshotLayout.VERSION);
        int skippedOffset = SnapshotLayout.membershipOffset(version) + membershipBytes + sessionsBytes;
        int skippedMaxBytes = version == SnapshotLayout.FORMAT_WITHOUT_ORIGIN
                ? 0
                : StateOrigin.SKIPPED_MAX_COUNT * SnapshotLayout.SKIPPED_ENTRY_BYTES;
        int headerBytes = head.getInt(SnapshotLayout.HEADER_BYTES);
        int shortestBytes = SnapshotLayout.padded(skippedOffset);
        boolean isPossible = headerBytes >= shortestBytes
                && headerBytes <= shortestBytes + skippedMaxBytes
                && headerBytes == SnapshotLayout.padded(headerBytes);
        return isPossible ? headerBytes : 0;
    }

    /** Decodes {@code bytes} from 0 to the capacity, which must be the length of the header; null if it is damaged. */
    static @Nullable SnapshotHeader decode(ByteBuffer bytes) {
        int headerBytes = bytes.capacity();
        if (headerBytesOf(bytes) != headerBytes
                || bytes.getInt(SnapshotLayout.HEADER_CRC) != new SnapshotLayout().headerCrcOf(bytes, headerBytes)) {
            return null;
        }
        long index = bytes.getLong(SnapshotLayout.INDEX);
        long term = bytes.getLong(SnapshotLayout.TERM);
        long logTimeMs = bytes.getLong(SnapshotLayout.LOG_TIME_MS);
        if (index < 1 || term < 1 || logTimeMs < 0) {
            return null;
        }
        byte[] membership = new byte[bytes.getInt(SnapshotLayout.MEMBERSHIP_BYTES)];
        byte[] sessions = new byte[bytes.getInt(SnapshotLayout.SESSIONS_BYTES)];
        int membershipOffset = SnapshotLayout.membershipOffset(bytes.getShort(SnapshotLayout.VERSION));
        bytes.get(membershipOffset, membership);
        bytes.get(membershipOffset + membership.length, sessions);
        StateOrigin origin = originOf(bytes, membershipOffset + membership.length + sessions.length);
        if (origin == null) {
            return null;
        }
        return new SnapshotHeader(
                bytes.getLong(SnapshotLayout.CLUSTER_ID),
                new SnapshotPosition(index, term, bytes.getInt(SnapshotLayout.CHAIN_CRC), logTimeMs),
                bytes.getLong(SnapshotLayout.STATE_HASH),
                membership,
                sessions,
                origin);
    }

    private static @Nullable StateOrigin originOf(ByteBuffer bytes, int skippedOffset) {
        if (bytes.getShort(SnapshotLayout.VERSION) == SnapshotLayout.FORMAT_WITHOUT_ORIGIN) {
            return StateOrigin.DEFAULT;
        }
        int hashVersion = bytes.getInt(SnapshotLayout.HASH_VERSION);
        int skippedCount = bytes.getInt(SnapshotLayout.SKIPPED_COUNT);
        if (hashVersion < 0
                || skippedCount < 0
                || skippedCount > StateOrigin.SKIPPED_MAX_COUNT
                || SnapshotLayout.padded(skippedOffset + skippedCount * SnapshotLayout.SKIPPED_ENTRY_BYTES)
                        != bytes.capacity()) {
            return null;
        }
        List<SkippedEntry> skipped = new ArrayList<>();
        for (int i = 0; i < skippedCount; i++) {
            int offset = skippedOffset + i * SnapshotLayout.SKIPPED_ENTRY_BYTES;
            long index = bytes.getLong(offset);
            long term = bytes.getLong(offset + Long.BYTES);
            if (index < 1 || term < 1) {
                return null;
            }
            skipped.add(new SkippedEntry(index, term));
        }
        return new StateOrigin(hashVersion, bytes.getInt(SnapshotLayout.CLOSED_SESSIONS) != 0, skipped);
    }
}
