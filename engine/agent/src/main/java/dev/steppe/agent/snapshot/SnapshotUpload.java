package dev.steppe.agent.snapshot;

import dev.steppe.base.InvariantBroken;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.archive.BoundedInput;
import dev.steppe.raft.api.machine.SnapshotSource;
import dev.steppe.state.StateImageReader;
import dev.steppe.state.StateLoader;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.Deflater;
import java.util.zip.DeflaterInputStream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A received {@linkplain SnapshotFormat snapshot} whose checksums are right. Its state waits in a temporary file until
 * it is closed. Owned by one thread.
 */
public final class SnapshotUpload implements AutoCloseable {
    private static final int BUFFER_BYTES = 32 << 10;
    /** Most bytes of the files besides the state, of the headers of a file, and of the padding after the last file. */
    private static final int SMALL_MAX_BYTES = 64 << 10;

    private static final String NO_TAR = "it is no tar archive";
    private static final String OTHER_FILES = "it has other files than a snapshot";

    private final FileChannel state;
    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    private String region = "";
    private long savedAtMs;
    private long imageOffset;

    private SnapshotUpload(FileChannel state) {
        this.state = state;
    }

    /**
     * Reads {@code archive} to its end.
     *
     * @throws OperatingFault if it is damaged, was not written by Steppe, or has a state above {@code stateMaxBytes}
     * @throws IOException if the temporary file fails
     */
    public static SnapshotUpload receive(InputStream archive, long stateMaxBytes) throws OperatingFault, IOException {
        SnapshotUpload upload = new SnapshotUpload(FileChannel.open(
                Files.createTempFile("steppe-snapshot", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE));
        try {
            upload.unpack(archive, stateMaxBytes);
            upload.readHead();
            return upload;
        } catch (OperatingFault | IOException | RuntimeException fault) {
            upload.close();
            throw fault;
        }
    }

    private void unpack(InputStream archive, long stateMaxBytes) throws OperatingFault {
        Set<String> missing = new TreeSet<>(Set.of(SnapshotFormat.META, SnapshotFormat.STATE, SnapshotFormat.SUMS));
        Set<String> sums = new TreeSet<>();
        ByteArrayOutputStream promised = new ByteArrayOutputStream();
        try (InputStream gzip = new BufferedInputStream(new GZIPInputStream(archive, BUFFER_BYTES), BUFFER_BYTES)) {
            // The library holds all headers of an entry in memory, however long they are.
            BoundedInput bounded = new BoundedInput(gzip, SMALL_MAX_BYTES, OTHER_FILES);
            TarArchiveInputStream tar = new TarArchiveInputStream(bounded, StandardCharsets.UTF_8.name());
            for (TarArchiveEntry entry = next(tar); entry != null; entry = next(tar)) {
                boolean isState = entry.getName().equals(SnapshotFormat.STATE);
                if (!missing.remove(entry.getName()) || (!isState && entry.getSize() > SMALL_MAX_BYTES)) {
                    throw damaged(OTHER_FILES);
                }
                if (entry.getSize() > stateMaxBytes) {
                    throw new OperatingFault("the snapshot has a state of " + entry.getSize() + " bytes, and the heap"
                            + " of this server takes " + stateMaxBytes + ": start the servers with a larger -Xmx");
                }
                bounded.allow(entry.getSize() + SMALL_MAX_BYTES);
                if (entry.getName().equals(SnapshotFormat.SUMS)) {
                    copy(tar, entry, promised);
                } else {
                    sums.add(copy(
                            tar, entry, isState ? Channels.newOutputStream(state) : OutputStream.nullOutputStream()));
                }
                bounded.allow(SMALL_MAX_BYTES);
            }
            if (gzip.readNBytes(SMALL_MAX_BYTES + 1).length > SMALL_MAX_BYTES) { // Reaches the checksum of gzip.
                throw damaged("bytes follow its end");
            }
        } catch (EOFException cut) {
            throw damaged("it ends too early");
        } catch (IOException fault) {
            throw damaged(String.valueOf(fault.getMessage()));
        }
        if (!missing.isEmpty()) {
            throw damaged("it lacks " + String.join(" and ", missing));
        }
        if (!sums.equals(new TreeSet<>(
                promised.toString(StandardCharsets.US_ASCII).lines().toList()))) {
            throw damaged("its files do not match " + SnapshotFormat.SUMS);
        }
    }

    /** The next header; null at the end of the archive. */
    private static @Nullable TarArchiveEntry next(TarArchiveInputStream tar) throws IOException {
        TarArchiveEntry entry;
        try {
            entry = tar.getNextEntry();
        } catch (IOException | IllegalArgumentException fault) {
            if (fault instanceof IOException unread && !(fault.getCause() instanceof IllegalArgumentException)) {
                throw unread;
            }
            throw new IOException(NO_TAR, fault);
        }
        if (entry != null && !entry.isCheckSumOK()) {
            throw new IOException(NO_TAR);
        }
        return entry;
    }

    /** Returns the entry's line of the checksums. */
    private static String copy(InputStream tar, TarArchiveEntry entry, OutputStream out)
            throws IOException, OperatingFault {
        MessageDigest digest = SnapshotFormat.sha256();
        DataInputStream content = new DataInputStream(tar);
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long left = entry.getSize(); left > 0; left -= BUFFER_BYTES) {
            int length = (int) Math.min(left, BUFFER_BYTES);
            content.readFully(buffer, 0, length);
            digest.update(buffer, 0, length);
            try {
                out.write(buffer, 0, length);
            } catch (IOException fault) {
                throw new OperatingFault(
                        "the server cannot keep the snapshot in " + System.getProperty("java.io.tmpdir") + " ("
                                + fault.getMessage() + "): free some space there",
                        fault);
            }
        }
        return SnapshotFormat.sumLine(digest, entry.getName());
    }

    private static OperatingFault damaged(String reason) {
        return new OperatingFault("the file is no complete snapshot (" + reason + "): use another copy");
    }

    private void readHead() throws OperatingFault, IOException {
        DataInputStream head = new DataInputStream(Channels.newInputStream(state.position(0)));
        byte[] magic = SnapshotFormat.MAGIC.getBytes(StandardCharsets.US_ASCII);
        if (!Arrays.equals(magic, head.readNBytes(magic.length))) {
            throw new OperatingFault("the snapshot was not saved from Steppe: submit its jobs again instead");
        }
        try {
            if (head.readUnsignedShort() != SnapshotFormat.VERSION) {
                throw new OperatingFault("the snapshot was saved by a later version of Steppe: upgrade the servers");
            }
            region = head.readUTF();
            savedAtMs = head.readLong();
        } catch (IOException fault) {
            throw damaged(SnapshotFormat.STATE + " has no valid head");
        }
        imageOffset = state.position();
    }

    /** The region from which it was saved. */
    public String region() {
        return region;
    }

    /** When it was saved, in Unix milliseconds. */
    public long savedAtMs() {
        return savedAtMs;
    }

    /**
     * The engine's image from its beginning, as a zlib stream or plain. Valid until the next call; not to be closed.
     */
    public InputStream image(boolean isCompressed) throws IOException {
        InputStream plain = Channels.newInputStream(state.position(imageOffset));
        deflater.reset();
        return isCompressed ? new DeflaterInputStream(plain, deflater, BUFFER_BYTES) : plain;
    }

    /**
     * Builds the state as the servers would; refuses an image that they would refuse. Returns null as soon as the state
     * exceeds {@code sizeMaxBytes}.
     */
    public @Nullable StateView load(long sizeMaxBytes) throws OperatingFault, IOException {
        state.position(imageOffset);
        ByteBuffer piece = ByteBuffer.allocate(BUFFER_BYTES);
        StateImageReader reader = new StateImageReader((buffer, offset, lengthMax) -> {
            try {
                int length = state.read(piece.clear().limit(Math.min(lengthMax, BUFFER_BYTES)));
                buffer.putBytes(offset, piece.array(), 0, piece.position());
                return length < 0 ? SnapshotSource.END : length;
            } catch (IOException fault) {
                throw new OperatingFault(fault.toString(), fault);
            }
        });
        try {
            StateLoader loader = reader.readAtMost(sizeMaxBytes);
            if (loader == null) {
                return null;
            }
            StateStore store = new StateStore();
            store.become(loader, reader.index(), reader.logTimeMs());
            return store.view();
        } catch (OperatingFault | InvariantBroken | IllegalArgumentException fault) {
            throw new OperatingFault("the state in the snapshot cannot be read: " + fault.getMessage(), fault);
        }
    }

    @Override
    public void close() throws IOException {
        deflater.end();
        state.close();
    }
}
