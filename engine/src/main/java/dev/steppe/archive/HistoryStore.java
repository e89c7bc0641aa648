package dev.steppe.archive;

import dev.steppe.model.placement.AllocationId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import net.openhft.chronicle.hash.ChronicleHashClosedException;
import net.openhft.chronicle.map.ChronicleMap;
import net.openhft.chronicle.map.ChronicleMapBuilder;
import net.openhft.compiler.CompilerUtils;
import org.jspecify.annotations.Nullable;

/**
 * Two maps in files: rows by id, pages of ids by position. The only class that uses the library. One thread writes, any
 * thread reads; the library locks the affected part of a map. After the store is closed, readers find nothing.
 *
 * <p>The apply agent passes rows through a mailbox, and waits if that is full. Other threads read the maps directly,
 * under the library's locks, for which no scheduling decision waits. The maps of {@code steppe agent} have one segment
 * and no further tiers, so that they never grow.
 */
final class HistoryStore implements AutoCloseable {
    /**
     * The ids in one entry of the order map. Ids share entries, so that a search by the prefix of an id reads few
     * entries. An empty position has zeros.
     */
    private static final int PAGE_IDS = 32;
    /** The bytes after each row: its stored position, and a checksum of both. */
    private static final int TRAILER_BYTES = Long.BYTES + Integer.BYTES;

    private static final int CHUNK_BYTES = 32;
    /** The most chunks of one row, enough for twice the longest task states. */
    private static final int ROW_CHUNKS_MAX = 2_048;

    private static final int ID_BYTES = 2 * Long.BYTES;
    private static final byte[] EMPTY_PAGE = new byte[PAGE_IDS * ID_BYTES];
    /** A typical allocation: few events, names of usual length. */
    private static final int ROW_TYPICAL_BYTES = 160;
    /** How much larger than typical rows the files can hold before the library refuses. */
    private static final double GROWTH_MAX = 8;

    private final Path folder;
    private final ChronicleMap<byte[], byte[]> rows;
    private final ChronicleMap<Long, byte[]> order;
    private final @Nullable Object fileKey;
    private final List<ArchiveFiles.Guard> guards = new ArrayList<>();
    /** The difference between a row's position and the position under which it is stored. */
    private volatile long shift;

    /** The outcome of {@link #put}; nothing has changed unless the row is stored. */
    enum PutResult {
        STORED,
        TOO_LARGE,
        FULL
    }

    private HistoryStore(Path folder, ChronicleMap<byte[], byte[]> rows, ChronicleMap<Long, byte[]> order)
            throws IOException {
        this.folder = folder;
        fileKey = fileKey(folder);
        this.rows = rows;
        this.order = order;
        for (String name : ArchiveFiles.NAMES) {
            guards.add(new ArchiveFiles.Guard(folder.resolve(name)));
        }
    }

    /**
     * Opens or creates the files, whose space is reserved at once. Synchronized because all stores share the library's
     * compiler.
     */
    static synchronized HistoryStore open(Path folder, ArchiveLimits limits) throws IOException {
        // Set here so that they also apply under java -jar, whose manifest cannot carry these flags.
        System.getProperties().putIfAbsent("chronicle.analytics.disable", "true");
        System.getProperties().putIfAbsent("chronicle.announcer.disable", "true");
        HistoryStore opened = openMaps(folder, limits);
        // To open its first map the library compiles classes, and then keeps the index of every jar on the class path:
        // some ten megabytes. It opens them again if needed.
        CompilerUtils.CACHED_COMPILER.close();
        return opened;
    }

    private static HistoryStore openMaps(Path folder, ArchiveLimits limits) throws IOException {
        ChronicleMap<byte[], byte[]> rows = persisted(rowsBuilder(limits), folder, ArchiveFiles.ROWS);
        try {
            long pageCount = limits.rowCountMax() / PAGE_IDS + 3;
            ChronicleMapBuilder<Long, byte[]> order = ChronicleMapBuilder.of(Long.class, byte[].class)
                    .constantValueSizeBySample(new byte[PAGE_IDS * ID_BYTES])
                    .entries(pageCount)
                    .actualSegments(1)
                    .entriesPerSegment(pageCount)
                    .allowSegmentTiering(false);
            return new HistoryStore(folder, rows, persisted(order, folder, ArchiveFiles.ORDER));
        } catch (IOException | RuntimeException fault) {
            rows.close();
            throw fault;
        }
    }

    private static ChronicleMapBuilder<byte[], byte[]> rowsBuilder(ArchiveLimits limits) {
        ChronicleMapBuilder<byte[], byte[]> builder =
                ChronicleMapBuilder.of(byte[].class, byte[].class).constantKeySizeBySample(new byte[ID_BYTES]);
        long rowCount = limits.rowCountMax();
        if (!limits.isInBytes()) {
            // A map that is completely full takes two to three times as long to replace a row.
            return builder.entries(rowCount + rowCount / 4)
                    .averageValueSize(ROW_TYPICAL_BYTES)
                    .maxBloatFactor(GROWTH_MAX);
        }
        // One segment without further tiers never grows. Half as much again holds keys, trailers and partial chunks.
        return builder.entries(rowCount)
                .actualSegments(1)
                .entriesPerSegment(rowCount)
                .actualChunkSize(CHUNK_BYTES)
                .actualChunksPerSegmentTier(limits.sectionMaxBytes() * 3 / 2 / CHUNK_BYTES)
                .maxChunksPerEntry(ROW_CHUNKS_MAX)
                .allowSegmentTiering(false);
    }

    private static <K> ChronicleMap<K, byte[]> persisted(
            ChronicleMapBuilder<K, byte[]> builder, Path folder, String name) throws IOException {
        return builder.name("steppe-archive-" + name)
                .putReturnsNull(true)
                .removeReturnsNull(true)
                .checksumEntries(false)
                .skipCloseOnExitHook(true) // The server may still write rows or a snapshot while the JVM ends.
                .createPersistedTo(folder.resolve(name).toFile());
    }

    /** Whether the files still look as they did when they were opened; costs some system calls. */
    boolean isIntact() {
        return guards.stream().allMatch(ArchiveFiles.Guard::isIntact);
    }

    long shift() {
        return shift;
    }

    /** From now on, each row has a position that is {@code newShift} above its stored one. */
    void shiftTo(long newShift) {
        shift = newShift;
    }

    /** Stores a row whose id and position are both unused. */
    PutResult put(long position, AllocationId id, byte[] row) {
        byte[] key = key(id);
        ByteBuffer value = ByteBuffer.allocate(row.length + TRAILER_BYTES);
        value.put(row).putLong(position - shift).putInt(checksum(value.array()));
        try {
            rows.put(key, value.array());
        } catch (IllegalArgumentException e) {
            return PutResult.TOO_LARGE;
        } catch (IllegalStateException e) {
            return PutResult.FULL;
        }
        putKey(position, key);
        return PutResult.STORED;
    }

    /** Removes the row at the position, and returns its length; 0 if the position was empty. */
    int remove(long position) {
        AllocationId id = idAt(position);
        byte[] value = id == null ? null : value(id);
        if (id != null) {
            rows.remove(key(id));
            putKey(position, new byte[ID_BYTES]);
        }
        return value == null ? 0 : value.length - TRAILER_BYTES;
    }

    private void putKey(long position, byte[] key) {
        long number = pageOf(position);
        byte[] page = Objects.requireNonNullElseGet(order.get(number), EMPTY_PAGE::clone);
        System.arraycopy(key, 0, page, slotOf(position) * ID_BYTES, ID_BYTES);
        if (Arrays.equals(page, EMPTY_PAGE)) {
            order.remove(number);
        } else {
            order.put(number, page);
        }
    }

    private long pageOf(long position) {
        return Math.floorDiv(position - shift, PAGE_IDS);
    }

    private int slotOf(long position) {
        return Math.floorMod(position - shift, PAGE_IDS);
    }

    byte @Nullable [] row(AllocationId id) {
        byte[] value = value(id);
        return value == null ? null : Arrays.copyOf(value, value.length - TRAILER_BYTES);
    }

    OptionalLong positionOf(AllocationId id) {
        byte[] value = value(id);
        return value == null
                ? OptionalLong.empty()
                : OptionalLong.of(ByteBuffer.wrap(value).getLong(value.length - TRAILER_BYTES) + shift);
    }

    private byte @Nullable [] value(AllocationId id) {
        byte[] value = read(rows, key(id));
        if (value != null && ByteBuffer.wrap(value).getInt(value.length - Integer.BYTES) != checksum(value)) {
            throw new IllegalStateException("the row of allocation " + id + " is damaged");
        }
        return value;
    }

    private static int checksum(byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(value, 0, value.length - Integer.BYTES);
        return (int) crc.getValue();
    }

    /** The row at the position; null if nothing is kept there. */
    byte @Nullable [] rowAt(long position) {
        AllocationId id = idAt(position);
        return id == null ? null : row(id);
    }

    @Nullable
    AllocationId idAt(long position) {
        byte[] page = read(order, pageOf(position));
        return page == null ? null : idIn(ByteBuffer.wrap(page), slotOf(position));
    }

    /** The wanted ids in the pages of these positions. */
    List<AllocationId> ids(long firstPosition, long lastPosition, Predicate<AllocationId> isWanted) {
        List<AllocationId> ids = new ArrayList<>();
        long lastPage = pageOf(lastPosition);
        for (long number = pageOf(firstPosition); number <= lastPage; number++) {
            ByteBuffer page = ByteBuffer.wrap(Objects.requireNonNullElse(read(order, number), EMPTY_PAGE));
            for (int slot = 0; slot < PAGE_IDS; slot++) {
                AllocationId id = idIn(page, slot);
                if (id != null && isWanted.test(id)) {
                    ids.add(id);
                }
            }
        }
        return ids;
    }

    private static @Nullable AllocationId idIn(ByteBuffer page, int slot) {
        long term = page.getLong(slot * ID_BYTES);
        long sequence = page.getLong(slot * ID_BYTES + Long.BYTES);
        return term == 0 && sequence == 0 ? null : new AllocationId(term, sequence);
    }

    long rowCount() {
        try {
            return rows.longSize();
        } catch (ChronicleHashClosedException e) {
            return 0;
        }
    }

    private static <K> byte @Nullable [] read(ChronicleMap<K, byte[]> map, K key) {
        try {
            return map.get(key);
        } catch (ChronicleHashClosedException e) {
            return null;
        }
    }

    private static byte[] key(AllocationId id) {
        return ByteBuffer.allocate(ID_BYTES)
                .putLong(id.term())
                .putLong(id.sequence())
                .array();
    }

    /** Whether another process has replaced the files since they were opened here: it then holds the directory. */
    boolean isReplaced() throws IOException {
        return !Objects.equals(fileKey, fileKey(folder));
    }

    private static @Nullable Object fileKey(Path folder) throws IOException {
        Path file = folder.resolve(ArchiveFiles.ROWS);
        return Files.exists(file)
                ? Files.readAttributes(file, BasicFileAttributes.class).fileKey()
                : null;
    }

    /** Closes the files; returns when they are on the disk. */
    void closeForced() throws IOException {
        close();
        for (String name : ArchiveFiles.NAMES) {
            try (FileChannel file = FileChannel.open(folder.resolve(name), StandardOpenOption.WRITE)) {
                file.force(true);
            }
        }
    }

    @Override
    public void close() throws IOException {
        rows.close();
        order.close();
        for (ArchiveFiles.Guard guard : guards) {
            guard.close();
        }
    }
}
