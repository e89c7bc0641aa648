package dev.steppe.raft.storage.file;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Frees the blocks of a deleted snapshot in pieces. A file system that discards freed blocks does so all at once, and
 * every force on that disk waits meanwhile: for tenths of a second, if the file had hundreds of megabytes.
 *
 * <p>The file loses its name first, so a crash leaves no short snapshot. It stays whole while this server reads it, or
 * if it has another name. A reader in another process finds it truncated, and a backup then starts again. Segments are
 * left alone, as a reader may have mapped them; they are small, and mostly reused. Any thread.
 */
final class SnapshotFiles {
    static final long PIECE_BYTES = 4L << 20;

    private static final String FOLDER = "snapshots/";

    private final Map<String, Integer> readerCounts = new ConcurrentHashMap<>();

    /** Opens a complete file, which stays whole until it is closed. */
    ChannelFile open(String name, Path path, Fence fence) throws OperatingFault {
        ChannelFile file = ChannelFile.open(name, path, fence);
        readerCounts.merge(name, 1, Integer::sum);
        file.onClose(() -> readerCounts.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1));
        return file;
    }

    /**
     * A channel that keeps the blocks of a file that is about to be deleted; null if the blocks are to be freed at
     * once.
     */
    @Nullable
    UninterruptibleChannel retain(String name, Path path) {
        try {
            boolean isWorth = name.startsWith(FOLDER)
                    && !readerCounts.containsKey(name)
                    && Files.size(path) > PIECE_BYTES
                    && PosixFiles.hasOneName(path);
            return isWorth
                    ? UninterruptibleChannel.open(path, Set.of(StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS))
                    : null;
        } catch (IOException unknown) {
            return null; // The deletion that follows reports any fault that matters.
        }
    }

    /** Frees a retained file whose deletion is on the disk. Closing the channel frees what a fault has left. */
    static void free(UninterruptibleChannel deleted) {
        try {
            for (long leftBytes = deleted.size() - PIECE_BYTES; leftBytes > 0; leftBytes -= PIECE_BYTES) {
                deleted.truncate(leftBytes);
                deleted.force(true);
            }
        } catch (IOException fault) {
            System.getLogger("dev.steppe")
                    .log(
                            System.Logger.Level.DEBUG,
                            "a deleted snapshot could not be truncated in steps, so its space is freed at once",
                            fault);
        }
    }
}
