package dev.steppe.client.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * How full the file system of a directory is.
 *
 * @param freeBytes what tasks that are not root can still write
 * @param inodesPercent 0 where the file system has no fixed number
 */
public record DiskUsage(long freeBytes, double bytesPercent, double inodesPercent) {
    static final DiskUsage EMPTY = new DiskUsage(Long.MAX_VALUE, 0, 0);

    private static final System.Logger LOG = System.getLogger(DiskUsage.class.getName());
    private static final long FULL_BELOW_BYTES = 1 << 20;
    private static final long SMALL_MAX_BYTES = 1 << 20;
    private static final int SMALL_MAX_FILES = 100;
    private static final long STAT_MAX_S = 10;

    /** Blocks for a few milliseconds. Percentages are those of {@code df}. A failure shows an empty disk. */
    public static DiskUsage of(Path directory) throws InterruptedException {
        long freeBytes = freeBytes(directory);
        long unusedBytes = directory.toFile().getFreeSpace();
        long totalBytes = directory.toFile().getTotalSpace();
        if (freeBytes == Long.MAX_VALUE || totalBytes == 0) {
            return EMPTY;
        }
        long usedBytes = totalBytes - unusedBytes;
        return new DiskUsage(freeBytes, percent(usedBytes, usedBytes + freeBytes), inodesPercent(directory));
    }

    /** {@code Long.MAX_VALUE} if the disk cannot be measured, which Java reports as no space at all. */
    public static long freeBytes(Path directory) {
        long freeBytes = directory.toFile().getUsableSpace();
        return freeBytes == 0 && directory.toFile().getTotalSpace() == 0 ? Long.MAX_VALUE : freeBytes;
    }

    private static double percent(long used, long total) {
        return total <= 0 ? 0 : 100.0 * used / total;
    }

    /** Java does not count inodes. */
    private static double inodesPercent(Path directory) throws InterruptedException {
        Process stat = null;
        try {
            stat = new ProcessBuilder("stat", "-f", "-c", "%c %d", directory.toString())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (stat.waitFor(STAT_MAX_S, TimeUnit.SECONDS) && stat.exitValue() == 0) {
                String[] counts = new String(stat.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                        .strip()
                        .split(" ", -1);
                long total = Long.parseLong(counts[0]);
                return percent(total - Long.parseLong(counts[counts.length - 1]), total);
            }
        } catch (IOException | NumberFormatException e) {
            LOG.log(Level.WARNING, "the inodes of {0} cannot be counted: {1}", directory, e);
        } finally {
            if (stat != null) {
                stat.destroyForcibly();
            }
        }
        return 0;
    }

    /** Whether a task could not write a small file now, for lack of bytes, inodes or quota. */
    public static boolean isFull(Path directory) {
        try {
            Files.delete(Files.createTempFile(directory, ".probe", ""));
            return freeBytes(directory) < FULL_BELOW_BYTES;
        } catch (IOException e) {
            return Files.isWritable(directory); // The reason is in the language of the machine.
        }
    }

    /** Whether deleting a tree would give back next to nothing. Looks at a bounded number of files. */
    public static boolean isSmall(Path tree) {
        try (Stream<Path> files = Files.walk(tree)) {
            long bytes = 0;
            Iterator<Path> next = files.iterator();
            for (int count = 0; next.hasNext(); count++) {
                bytes += next.next().toFile().length();
                if (count == SMALL_MAX_FILES || bytes > SMALL_MAX_BYTES) {
                    return false;
                }
            }
            return true;
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }
}
