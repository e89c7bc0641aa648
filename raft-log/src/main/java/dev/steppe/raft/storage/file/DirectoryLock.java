package dev.steppe.raft.storage.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * The lock of this process on the file {@code lock} of one data directory.
 *
 * <p>Under POSIX a process loses all its locks on a file when it closes any descriptor of that file. So while this
 * process holds a directory, only the holder closes a channel on its lock file. Other requests in this process are
 * refused from a registry, without touching the file. A copy of this class in another class loader has a registry of
 * its own; there the lock is refused by the platform's registry, which covers the whole JVM, and the channel opened for
 * the attempt is kept for the next one.
 *
 * <p>Other code in the process can still close a descriptor, such as a backup that reads every file of the directory;
 * {@link Fence} covers that case.
 */
final class DirectoryLock implements AutoCloseable {
    /**
     * The monitor that all copies of this class share. It belongs to the platform, so every class loader sees the same
     * object.
     */
    private static final Object ALL_COPIES = FileChannel.class;
    /** Lock files held through this copy of the class, and their holders. Guarded by {@link #ALL_COPIES}. */
    private static final Map<Object, DirectoryLock> HELD = new HashMap<>();
    /** Open channels on lock files whose lock was held elsewhere in this process. Guarded by {@link #ALL_COPIES}. */
    private static final Map<Kept, FileChannel> KEPT = new HashMap<>();

    private static final Set<? extends OpenOption> WRITING =
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    private static final Set<? extends OpenOption> READING = Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);

    private final Object key;
    private final FileChannel channel;

    private record Kept(Object key, boolean isShared) {}

    private DirectoryLock(Object key, FileChannel channel) {
        this.key = key;
        this.channel = channel;
    }

    /** Locks {@code file} exclusively, and creates it if necessary; null if it is locked already. */
    static @Nullable DirectoryLock tryExclusive(Path file) throws IOException {
        return tryLock(file, false);
    }

    /** Locks the existing {@code file} against writers; null if it is locked in this process or by a writer. */
    static @Nullable DirectoryLock tryShared(Path file) throws IOException {
        return tryLock(file, true);
    }

    private static @Nullable DirectoryLock tryLock(Path file, boolean isShared) throws IOException {
        synchronized (ALL_COPIES) {
            Object known = keyOf(file);
            if (known != null && HELD.containsKey(known)) {
                return null;
            }
            FileChannel channel = known == null ? null : KEPT.remove(new Kept(known, isShared));
            if (channel == null) {
                channel = isShared
                        ? FileChannel.open(file, READING)
                        : FileChannel.open(file, WRITING, PosixFiles.ownerOnlyFile(file));
            }
            return lock(file, channel, isShared);
        }
    }

    private static @Nullable DirectoryLock lock(Path file, FileChannel channel, boolean isShared) throws IOException {
        DirectoryLock held = null;
        boolean isKept = false;
        try {
            Object key = keyOf(file);
            if (key == null) {
                throw new NoSuchFileException(file.toString(), null, "was removed at the same moment");
            }
            try {
                if (channel.tryLock(0, Long.MAX_VALUE, isShared) != null) {
                    held = new DirectoryLock(key, channel);
                    HELD.put(key, held);
                }
            } catch (OverlappingFileLockException another) {
                // Closing it now would release the holder's lock.
                KEPT.put(new Kept(key, isShared), channel);
                isKept = true;
            }
            return held;
        } finally {
            if (held == null && !isKept) {
                // No lock is held in this process, or the platform would have reported it.
                CloseHelper.quietClose(channel);
            }
        }
    }

    /**
     * Identifies a file whatever its name; its path where the system has no such key; null if the file does not exist.
     */
    static @Nullable Object keyOf(Path file) throws IOException {
        try {
            Object key = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                    .fileKey();
            return key == null ? file.toRealPath() : key;
        } catch (NoSuchFileException none) {
            return null;
        }
    }

    /** Releases the directory. Idempotent. */
    @Override
    public void close() {
        synchronized (ALL_COPIES) {
            if (HELD.remove(key, this)) {
                // The lock ends with the descriptor, which is gone even if close fails.
                CloseHelper.quietClose(channel);
            }
        }
    }
}
