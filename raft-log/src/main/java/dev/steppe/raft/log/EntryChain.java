package dev.steppe.raft.log;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The checksum that binds each entry to its position in the log: the CRC32C of the stored record with a link in place
 * of its own checksum. The link is the checksum of the entry before (0 before entry 1), exclusive-or the low 32 bits of
 * the index, exclusive-or the CRC32C of the cluster id. So two replicas have the same checksum at an index if and only
 * if they agree on all entries up to it (except for collisions), and the checksum of a new record takes a single call.
 *
 * <p>Owned by one thread; allocates nothing after construction.
 *
 * <p>A leader verifies the chain before it sends records, so that rot in its log stops only this server. A follower
 * verifies the chain too, and drops records that do not continue its log.
 */
public final class EntryChain {
    /** Stands in for the checksum of the previous entry when the first entry is chained. */
    public static final int ORIGIN = 0;

    private final Crc crc = new Crc();
    private final ByteBuffer head = ByteBuffer.allocateDirect(RecordLayout.TERM).order(ByteOrder.LITTLE_ENDIAN);
    private final int clusterCrc;

    /** A chain of the group {@code clusterId}. */
    public EntryChain(long clusterId) {
        clusterCrc = crc.start(head.putLong(0, clusterId)).value();
    }

    /** The link between entry {@code index} and the one before, whose checksum is {@code previousCrc}. */
    int linkOf(int previousCrc, long index) {
        return previousCrc ^ (int) index ^ clusterCrc;
    }

    /**
     * Checksum of the record of {@code recordBytes} at {@code offset}, which contains its link in place of the
     * checksum.
     */
    int crcOfLinked(ByteBuffer buffer, int offset, int recordBytes) {
        return crc.start().add(buffer, offset, recordBytes).value();
    }

    /** Checksum of the record at {@code offset} as entry {@code index}, following one with {@code previousCrc}. */
    public int crcOf(int previousCrc, long index, ByteBuffer buffer, int offset) {
        int lengthAndKind = buffer.getInt(offset + RecordLayout.LENGTH_AND_KIND);
        head.putLong(0, RecordLayout.firstWord(lengthAndKind, linkOf(previousCrc, index)));
        int restBytes = RecordLayout.recordBytes(lengthAndKind & RecordLayout.PAYLOAD_MAX_BYTES) - RecordLayout.TERM;
        return crc.start(head)
                .add(buffer, offset + RecordLayout.TERM, restBytes)
                .value();
    }
}
