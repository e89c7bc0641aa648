package dev.steppe.agent.snapshot;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.base.OperatingFault;
import dev.steppe.state.StateImage;
import dev.steppe.state.StateView;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Writes one view as a {@linkplain SnapshotFormat snapshot}. Sizes and digest have to be sent before the content; the
 * view is immutable, so it is encoded once for each instead of being kept in memory or on a disk that may be full.
 * Owned by one thread.
 */
public final class SnapshotWriter {
    private static final int BUFFER_BYTES = 32 << 10;
    private static final int OWNER_ONLY = 0600;

    private final String region;
    private final StateView view;
    private final long term;
    private final long savedAtMs;
    private final long stateBytes;

    /** Encodes the view once, to measure it. {@code savedAtMs} is Unix time. */
    public SnapshotWriter(String region, StateView view, long term, long savedAtMs) throws IOException {
        this.region = region;
        this.view = view;
        this.term = term;
        this.savedAtMs = savedAtMs;
        stateBytes = writeState(OutputStream.nullOutputStream());
    }

    /** The value of the header {@code Digest} for what {@link #writeTo} writes. */
    public String digest() throws IOException {
        MessageDigest digest = SnapshotFormat.sha256();
        writeTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        return digestHeader(digest);
    }

    /** A digest for {@link #digestHeader}. */
    public static MessageDigest newDigest() {
        return SnapshotFormat.sha256();
    }

    /** The value of the header {@code Digest} for the bytes that {@code digest} has received; finishes it. */
    public static String digestHeader(MessageDigest digest) {
        return "sha-256=" + Base64.getEncoder().encodeToString(digest.digest());
    }

    /** Writes the same bytes each time, and closes {@code out}. */
    public void writeTo(OutputStream out) throws IOException {
        OutputStream gzip = new BufferedOutputStream(new GZIPOutputStream(out, BUFFER_BYTES), BUFFER_BYTES);
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(gzip)) {
            // Unlike the mode of POSIX, this one never adds headers, which earlier releases would refuse.
            tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
            MessageDigest digest = SnapshotFormat.sha256();
            byte[] meta = meta();
            writeFile(tar, SnapshotFormat.META, meta);
            digest.update(meta);
            String sums = SnapshotFormat.sumLine(digest, SnapshotFormat.META) + "\n";

            tar.putArchiveEntry(entry(SnapshotFormat.STATE, stateBytes));
            writeState(new DigestOutputStream(tar, digest));
            tar.closeArchiveEntry();
            sums += SnapshotFormat.sumLine(digest, SnapshotFormat.STATE) + "\n";

            writeFile(tar, SnapshotFormat.SUMS, sums.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private byte[] meta() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("Version", 1)
                .put("ID", term + "-" + view.index() + "-" + savedAtMs)
                .put("Index", view.index())
                .put("Term", term)
                .put("Size", stateBytes)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    }

    private void writeFile(TarArchiveOutputStream tar, String name, byte[] content) throws IOException {
        tar.putArchiveEntry(entry(name, content.length));
        tar.write(content);
        tar.closeArchiveEntry();
    }

    private TarArchiveEntry entry(String name, long sizeBytes) {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(sizeBytes);
        entry.setMode(OWNER_ONLY);
        entry.setModTime(Math.max(0, savedAtMs));
        return entry;
    }

    /** Returns the number of bytes. */
    private long writeState(OutputStream out) throws IOException {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        DataOutputStream head = new DataOutputStream(piece);
        head.writeBytes(SnapshotFormat.MAGIC);
        head.writeShort(SnapshotFormat.VERSION);
        head.writeUTF(region);
        head.writeLong(savedAtMs);
        StateImage image = new StateImage(view);
        long writtenBytes = 0;
        for (boolean isEnded = false; !isEnded; piece.reset()) {
            isEnded = addPiece(image, piece);
            piece.writeTo(out);
            writtenBytes += piece.size();
        }
        return writtenBytes;
    }

    private static boolean addPiece(StateImage image, ByteArrayOutputStream piece) {
        try {
            return image.writeTo((buffer, offset, length) -> {
                byte[] bytes = new byte[length];
                buffer.getBytes(offset, bytes);
                piece.writeBytes(bytes);
            });
        } catch (OperatingFault fault) {
            throw new IllegalStateException("writing to memory failed", fault);
        }
    }
}
