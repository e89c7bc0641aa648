package dev.steppe.raft.snapshot;

import static dev.steppe.raft.snapshot.SnapshotFixture.FORCE_EVERY_BYTES;
import static dev.steppe.raft.snapshot.SnapshotFixture.content;
import static dev.steppe.raft.snapshot.SnapshotFixture.finish;
import static dev.steppe.raft.snapshot.SnapshotFixture.header;
import static dev.steppe.raft.snapshot.SnapshotFixture.image;
import static dev.steppe.raft.snapshot.SnapshotFixture.newestContent;
import static dev.steppe.raft.snapshot.SnapshotFixture.provenStore;
import static dev.steppe.raft.snapshot.SnapshotFixture.write;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.SkippedEntry;
import dev.steppe.raft.storage.memory.MemoryDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the exact bytes of a small snapshot, as {@code FORMAT.md} describes them, with a golden file. */
final class SnapshotGoldenTest {
    private static final String GOLDEN = "snapshot-0.hex";
    /** A file with an origin that format 0 cannot express. */
    private static final String LATER = "snapshot-1.hex";

    private static final StateOrigin ORIGIN =
            new StateOrigin(2, true, List.of(new SkippedEntry(4, 2), new SkippedEntry(5, 3)));
    private static final String NAME = SnapshotLayout.nameOf(7, 3);
    private static final int LINE_BYTES = 16;
    private static final HexFormat HEX = HexFormat.of();

    private final MemoryDisk disk = new MemoryDisk();

    @Test
    void writesTheGoldenBytes() throws OperatingFault, IOException {
        write(disk.hold(), 7, content(7, 20));
        assertEquals(golden(GOLDEN), dump(disk.content(NAME)));
    }

    @Test
    void writesTheGoldenBytesOfTheLaterFormat() throws OperatingFault, IOException {
        SnapshotHeader defaultHeader = header(7);
        SnapshotHeader header = new SnapshotHeader(
                defaultHeader.clusterId(),
                defaultHeader.position(),
                defaultHeader.stateHash(),
                defaultHeader.membership(),
                defaultHeader.sessions(),
                ORIGIN);
        try (SnapshotWriter writer =
                new SnapshotWriter(disk.hold(), header, image(content(7, 20), 20), FORCE_EVERY_BYTES)) {
            assertEquals(SnapshotProgress.DONE, finish(writer));
        }
        assertEquals(golden(LATER), dump(disk.content(NAME)));
    }

    @Test
    void readsTheGoldenBytes() throws OperatingFault, IOException {
        assertEquals(StateOrigin.DEFAULT, originIn(GOLDEN));
    }

    @Test
    void readsTheGoldenBytesOfTheLaterFormat() throws OperatingFault, IOException {
        assertEquals(ORIGIN, originIn(LATER));
    }

    /** Everything else in the file is as in the fixture. */
    private StateOrigin originIn(String goldenName) throws OperatingFault, IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String line : golden(goldenName).lines().toList()) {
            bytes.write(HEX.parseHex(line));
        }
        disk.putFile(NAME, bytes.toByteArray());
        SnapshotStore store = provenStore(disk.hold());
        SnapshotHeader newest = store.newest();
        assertNotNull(newest);
        assertEquals(header(7).position(), newest.position());
        assertArrayEquals(header(7).sessions(), newest.sessions());
        assertArrayEquals(header(7).membership(), newest.membership());
        assertArrayEquals(content(7, 20), newestContent(store));
        return newest.origin();
    }

    private static String dump(byte[] content) {
        StringBuilder dump = new StringBuilder();
        for (int offset = 0; offset < content.length; offset += LINE_BYTES) {
            dump.append(HEX.formatHex(content, offset, Math.min(content.length, offset + LINE_BYTES)))
                    .append('\n');
        }
        return dump.toString();
    }

    private static String golden(String name) throws IOException {
        try (InputStream stream = SnapshotGoldenTest.class.getResourceAsStream(name)) {
            assertNotNull(stream, name);
            return new String(stream.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }
}
