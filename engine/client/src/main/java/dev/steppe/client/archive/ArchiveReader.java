package dev.steppe.client.archive;

import dev.steppe.client.archive.ArchiveEntry.Kind;
import dev.steppe.client.files.Owner;
import io.airlift.compress.MalformedInputException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collections;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;

/** Passes the entries of an archive to a receiver, within limits. Owned by one thread, for one archive. */
public final class ArchiveReader {
    /** For files of which the archive does not tell: they may be programs. */
    public static final int DEFAULT_MODE = 0755;

    private static final int HEADER_MAX_BYTES = 1 << 20;
    private static final int LINK_MAX_BYTES = 4_096;
    private static final int BUFFER_BYTES = 64 << 10;

    private final long maxBytes;
    private final int entriesMax;
    private final Receiver receiver;
    private long readBytes;
    private int entryCount;

    /** Takes the entries in their order. */
    public interface Receiver {
        /** {@code content} is that of a file; it need not be read, and is not to be closed. */
        void accept(ArchiveEntry entry, InputStream content) throws IOException;
    }

    /** {@code maxBytes} bounds the sum of all unpacked files. */
    public ArchiveReader(long maxBytes, int entriesMax, Receiver receiver) {
        this.maxBytes = maxBytes;
        this.entriesMax = entriesMax;
        this.receiver = receiver;
    }

    /** Reads a file; {@code singleName} is given to the entry of a format that has no names. */
    public void read(Path archive, ArchiveFormat format, String singleName) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(archive), BUFFER_BYTES)) {
            if (format == ArchiveFormat.ZIP) {
                readZip(archive);
            } else if (format.isSingleFile()) {
                ArchiveEntry only = new ArchiveEntry(
                        singleName, Kind.FILE, "", DEFAULT_MODE, Owner.NONE, Files.getLastModifiedTime(archive));
                pass(only, format.decompressed(in));
            } else {
                readTar(format.decompressed(in));
            }
        } catch (MalformedInputException | IllegalArgumentException e) {
            throw new IOException("the archive is damaged or unreadable: " + e.getMessage(), e);
        }
        if (entryCount == 0) {
            throw new UnfitContentException(
                    "the archive has no entries; it is empty, or of another kind than its name says");
        }
    }

    /** Reads an uncompressed tar. */
    public void readTar(InputStream in) throws IOException {
        // The library holds all headers of an entry in memory, however long they are.
        BoundedInput headers = new BoundedInput(in, HEADER_MAX_BYTES, "the archive has a header of more than 1 MiB");
        TarArchiveInputStream tar = new TarArchiveInputStream(headers, StandardCharsets.UTF_8.name());
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            if (!entry.isCheckSumOK()) {
                throw new IOException("the archive is damaged: a header has a wrong checksum");
            }
            headers.allow(Long.MAX_VALUE);
            Owner owner = new Owner((int) entry.getLongUserId(), (int) entry.getLongGroupId());
            pass(
                    new ArchiveEntry(
                            entry.getName(),
                            kind(entry),
                            entry.getLinkName(),
                            entry.getMode(),
                            owner,
                            entry.getLastModifiedTime()),
                    tar);
            headers.allow(HEADER_MAX_BYTES);
        }
        // The checksum of a compressed stream, and the proof that a response is whole, follow the last entry.
        drain(new BoundedInput(in, maxBytes, "the archive has more than " + maxBytes + " bytes after its end"));
    }

    private static Kind kind(TarArchiveEntry entry) throws UnfitContentException {
        if (entry.isFIFO() || entry.isCharacterDevice() || entry.isBlockDevice()) {
            throw new UnfitContentException("the archive contains \"" + entry.getName()
                    + "\", which is neither a file, a directory nor a link");
        } else if (entry.isSymbolicLink()) {
            return Kind.SYMBOLIC_LINK;
        } else if (entry.isLink()) {
            return Kind.HARD_LINK;
        }
        return entry.isDirectory() ? Kind.DIRECTORY : Kind.FILE;
    }

    /** Reads by the directory at the end of the file: only that has the modes, and the sizes of a streamed zip. */
    private void readZip(Path archive) throws IOException {
        // The JDK counts without an object for each entry, and refuses encryption and rare compression methods.
        try (java.util.zip.ZipFile counted = new java.util.zip.ZipFile(archive.toFile(), StandardCharsets.ISO_8859_1)) {
            refuseBeyondLimit(counted.size());
        }
        try (ZipFile zip = ZipFile.builder().setPath(archive).get()) {
            for (ZipArchiveEntry entry : Collections.list(zip.getEntriesInPhysicalOrder())) {
                try (CheckedInputStream content = new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
                    pass(entry(entry, content), content);
                    if (content.getChecksum().getValue() != entry.getCrc()) {
                        throw new IOException("the archive is damaged: " + entry.getName() + " has a wrong checksum");
                    }
                }
            }
        }
    }

    private static ArchiveEntry entry(ZipArchiveEntry entry, InputStream content) throws IOException {
        boolean isLink = entry.isUnixSymlink();
        return new ArchiveEntry(
                entry.getName(),
                isLink ? Kind.SYMBOLIC_LINK : entry.isDirectory() ? Kind.DIRECTORY : Kind.FILE,
                isLink ? new String(content.readNBytes(LINK_MAX_BYTES), StandardCharsets.UTF_8) : "",
                (entry.getUnixMode() & 0777) == 0 ? DEFAULT_MODE : entry.getUnixMode(),
                Owner.NONE,
                FileTime.fromMillis(Math.max(0, entry.getTime())));
    }

    private void pass(ArchiveEntry entry, InputStream content) throws IOException {
        refuseBeyondLimit(++entryCount);
        BoundedInput bounded = new BoundedInput(
                content,
                maxBytes - readBytes,
                "the archive has more than " + maxBytes + " bytes unpacked, which is the limit");
        receiver.accept(entry, bounded);
        drain(bounded);
        readBytes = maxBytes - bounded.leftBytes();
    }

    private static void drain(BoundedInput content) throws IOException {
        if (content.read() >= 0) {
            content.transferTo(OutputStream.nullOutputStream());
        }
    }

    private void refuseBeyondLimit(int count) throws UnfitContentException {
        if (count > entriesMax) {
            throw new UnfitContentException("the archive has more than " + entriesMax + " entries, which is the limit");
        }
    }
}
