package dev.steppe.agent.snapshot;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A snapshot is a tar archive in gzip with three files, as the {@code nomad} command expects them.
 *
 * <pre>
 *  meta.json   Version (1), ID, Index, Term, and the Size of state.bin
 *  state.bin   "STEPPE", u16 version, region (u16 length, UTF-8), i64 Unix milliseconds of the save, all big endian;
 *              then the engine's image of the state
 *  SHA256SUMS  of the other two, as sha256sum prints them
 * </pre>
 */
final class SnapshotFormat {
    static final String META = "meta.json";
    static final String STATE = "state.bin";
    static final String SUMS = "SHA256SUMS";
    static final String MAGIC = "STEPPE";
    static final int VERSION = 1;

    private SnapshotFormat() {}

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-256", missing);
        }
    }

    /** A line of {@link #SUMS} without its end; finishes the digest. */
    static String sumLine(MessageDigest digest, String name) {
        return HexFormat.of().formatHex(digest.digest()) + "  " + name;
    }
}
