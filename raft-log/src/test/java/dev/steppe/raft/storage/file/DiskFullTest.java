package dev.steppe.raft.storage.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskFullTest {
    private static final String FULL = "No space left on device";
    private static final String GERMAN = "Auf dem Gerät ist kein Speicherplatz mehr verfügbar";
    private static final String RUSSIAN = "Превышена дисковая квота";

    @TempDir
    private Path directory;

    @Test
    void knowsAFullDiskAndAUsedUpQuotaByTheirReason() {
        assertTrue(DiskFull.isReasonOf(new IOException(FULL)));
        assertTrue(DiskFull.isReasonOf(new IOException("Disk quota exceeded")));
        assertTrue(DiskFull.isReasonOf(new FileSystemException("/data/segments/one", null, FULL)));
        assertFalse(DiskFull.isReasonOf(new IOException("Input/output error")));
        assertFalse(DiskFull.isReasonOf(new IOException()));
    }

    @Test
    void ignoresReasonsWithinAFileName() {
        assertFalse(DiskFull.isReasonOf(new FileSystemException("/data/" + FULL, null, "Read-only file system")));
        assertFalse(
                DiskFull.isReasonOf(new FileSystemException("/quota/one", "/" + FULL + "/one", "Input/output error")));
        assertFalse(DiskFull.isReasonOf(new FileSystemException("/data/" + FULL)));
    }

    @Test
    void comparesFreeSpaceWhenTheMessageIsUnknown() throws IOException {
        Path file = Files.createFile(directory.resolve("one"));
        assertTrue(DiskFull.isReasonOf(new IOException("?"), file, Long.MAX_VALUE));
        assertFalse(DiskFull.isReasonOf(new IOException("?"), file, 0));
        assertTrue(DiskFull.isReasonOf(new IOException(FULL), directory.resolve("none"), 0));
        assertFalse(DiskFull.isReasonOf(new IOException("?"), directory.resolve("none"), Long.MAX_VALUE));
    }

    @Test
    void findsTheMessageInEveryLanguageOfTheSystem() throws IOException {
        catalogue(
                "de", ByteOrder.LITTLE_ENDIAN, "ISO-8859-1", Map.of(FULL, GERMAN, "Is a directory", "Ist ein Ordner"));
        catalogue("ru", ByteOrder.BIG_ENDIAN, "UTF-8", Map.of("Disk quota exceeded", RUSSIAN));
        catalogue("xx", ByteOrder.LITTLE_ENDIAN, "no-such-charset", Map.of(FULL, "?"));
        Files.write(Files.createDirectories(directory.resolve("yy/LC_MESSAGES")).resolve("libc.mo"), new byte[3]);
        Files.createFile(directory.resolve("locale.alias"));
        assertEquals(Set.of(GERMAN, RUSSIAN), DiskFull.translations(List.of(directory.resolve("nowhere"), directory)));
    }

    /** In the format of {@code msgfmt}. */
    private void catalogue(String language, ByteOrder order, String charset, Map<String, String> messages)
            throws IOException {
        TreeMap<String, String> all = new TreeMap<>(messages);
        all.put("", "Language: " + language + "\nContent-Type: text/plain; charset=" + charset + "\n");
        Charset encoding = Charset.isSupported(charset) ? Charset.forName(charset) : StandardCharsets.US_ASCII;
        ByteBuffer out = ByteBuffer.allocate(4_096).order(order);
        int headBytes = 28;
        int tableBytes = 8 * all.size();
        out.putInt(0x9504_12de).putInt(0).putInt(all.size()).putInt(headBytes).putInt(headBytes + tableBytes);
        int textOffset = headBytes + 2 * tableBytes;
        int row = headBytes;
        for (Map.Entry<String, String> entry : all.entrySet()) {
            byte[] message = entry.getKey().getBytes(StandardCharsets.US_ASCII);
            byte[] translation = entry.getValue().getBytes(encoding);
            out.putInt(row, message.length).putInt(row + 4, textOffset).put(textOffset, message);
            textOffset += message.length + 1;
            out.putInt(row + tableBytes, translation.length).putInt(row + tableBytes + 4, textOffset);
            out.put(textOffset, translation);
            textOffset += translation.length + 1;
            row += 8;
        }
        Path folder = Files.createDirectories(directory.resolve(language).resolve("LC_MESSAGES"));
        Files.write(folder.resolve("libc.mo"), out.array());
    }
}
