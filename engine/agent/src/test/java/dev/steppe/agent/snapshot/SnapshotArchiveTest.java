package dev.steppe.agent.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.state.StateStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;

final class SnapshotArchiveTest {
    private static final long SAVED_AT_MS = 1_700_000_000_123L;
    private static final long MAX_BYTES = 1 << 20;
    private static final int BLOCK_BYTES = 512;

    private static byte[] tar() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        new SnapshotWriter("west", new StateStore().view(), 3, SAVED_AT_MS).writeTo(archive);
        return new GZIPInputStream(new ByteArrayInputStream(archive.toByteArray())).readAllBytes();
    }

    private static InputStream gzip(byte[] tar) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(archive)) {
            out.write(tar);
        }
        return new ByteArrayInputStream(archive.toByteArray());
    }

    private static void assertRefused(byte[] tar, String reason) {
        String message = assertThrows(OperatingFault.class, () -> SnapshotUpload.receive(gzip(tar), MAX_BYTES))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void readsTheSnapshotOfAnEarlierRelease() throws Exception {
        try (InputStream archive = getClass().getResourceAsStream("release-0.3.0.snap");
                SnapshotUpload upload = SnapshotUpload.receive(archive, MAX_BYTES)) {
            assertEquals("west", upload.region());
            assertEquals(SAVED_AT_MS, upload.savedAtMs());
            assertNotNull(upload.load(MAX_BYTES));
        }
    }

    /** Earlier releases read no other headers. Each file of an empty state fits one block. */
    @Test
    void writesOnePlainHeaderForEachFile() throws IOException {
        String tar = new String(tar(), StandardCharsets.ISO_8859_1);
        assertTrue(tar.startsWith("meta.json\0"));
        assertTrue(tar.startsWith("state.bin\0", 2 * BLOCK_BYTES));
        assertTrue(tar.startsWith("SHA256SUMS\0", 4 * BLOCK_BYTES));
        assertEquals(8 * BLOCK_BYTES, tar.length());
    }

    @Test
    void refusesADamagedArchive() throws IOException {
        byte[] tar = tar();
        for (int length = 0; length < 5 * BLOCK_BYTES + 100; length += 53) {
            assertRefused(Arrays.copyOf(tar, length), "no complete snapshot");
        }
        assertRefused(Arrays.copyOf(tar, 1 << 20), "bytes follow its end");
        assertRefused("text".repeat(500).getBytes(StandardCharsets.UTF_8), "no tar archive");
        tar[1] ^= 1;
        assertRefused(tar, "no tar archive");
    }

    @Test
    void refusesAHeaderThatWouldFillTheHeap() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
            TarArchiveEntry entry = new TarArchiveEntry(SnapshotFormat.META);
            entry.addPaxHeader("comment", "x".repeat(100_000));
            tar.putArchiveEntry(entry);
            tar.closeArchiveEntry();
        }
        assertRefused(bytes.toByteArray(), "other files than a snapshot");
    }
}
