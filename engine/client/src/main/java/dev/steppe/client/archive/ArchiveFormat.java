package dev.steppe.client.archive;

import io.airlift.compress.zstd.ZstdInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.tukaani.xz.XZInputStream;

/** The formats that are unpacked, with the endings of their names. An ending precedes those that it ends with. */
public enum ArchiveFormat {
    TAR("tar"),
    TAR_GZIP("tar.gz", "tgz"),
    TAR_BZIP2("tar.bz2", "tbz2"),
    TAR_XZ("tar.xz", "txz"),
    TAR_ZSTD("tar.zst", "tzst"),
    ZIP("zip"),
    GZIP("gz"),
    BZIP2("bz2"),
    XZ("xz"),
    ZSTD("zst");

    /** The dictionary is on the agent's heap; {@code xz -9} needs 65 MiB. */
    private static final int XZ_MEMORY_MAX_KIB = 96 << 10;

    private static final int BUFFER_BYTES = 64 << 10;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> endings;

    ArchiveFormat(String... endings) {
        this.endings = List.of(endings);
    }

    /** The format that the end of a file's name tells. */
    public static Optional<ArchiveFormat> ofName(String fileName) {
        String name = fileName.toLowerCase(Locale.ROOT);
        return Arrays.stream(values())
                .filter(format -> format.endings.stream().anyMatch(ending -> name.endsWith("." + ending)))
                .findFirst();
    }

    /** The endings of all formats, without the dot. */
    public static List<String> allEndings() {
        return Arrays.stream(values())
                .flatMap(format -> format.endings.stream())
                .toList();
    }

    /** Whether it holds one compressed file, without a name. */
    public boolean isSingleFile() {
        return this == GZIP || this == BZIP2 || this == XZ || this == ZSTD;
    }

    InputStream decompressed(InputStream in) throws IOException {
        return switch (this) {
            case TAR, ZIP -> in;
            case TAR_GZIP, GZIP -> new GZIPInputStream(in, BUFFER_BYTES);
            case TAR_BZIP2, BZIP2 -> new BZip2CompressorInputStream(in, true);
            case TAR_XZ, XZ -> new XZInputStream(in, XZ_MEMORY_MAX_KIB);
            case TAR_ZSTD, ZSTD -> new ZstdInputStream(in);
        };
    }
}
