package dev.steppe.raft.storage.file;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.agrona.BufferUtil;
import org.jspecify.annotations.Nullable;

/**
 * Stops a writer that lost the lock of its directory to another process. The file {@code fence} counts how often the
 * directory was locked. Each holder increments it before it reads anything else, and checks it before each write and
 * after each force; once it has changed, the holder stops. A check is a read of mapped memory.
 *
 * <p>So the newer holder reads everything that the older one acknowledged: the older checks after its force, and finds
 * the count unchanged only if its bytes were in the file before the newer began to read. One write that the older had
 * already begun may still arrive later; {@code raft-log/FORMAT.md#two-processes} has this and other limits.
 *
 * <p>The count is also checked before a file is created, renamed or deleted. It is never forced, since no process
 * survives a power loss.
 *
 * <p>Source: fencing tokens, as in Kleppmann, Designing Data-Intensive Applications, 2017, ch. 8.
 */
final class Fence implements AutoCloseable {
    static final String NAME = "fence";

    private static final int FILE_BYTES = 4096;
    private static final Set<? extends OpenOption> OPEN = Set.of(
            StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);

    private final Path root;
    private ByteBuffer page;
    private final long ownCount;
    private final @Nullable Object key;

    private Fence(Path root, ByteBuffer page, @Nullable Object key) {
        this.root = root;
        this.page = page;
        this.key = key;
        ownCount = page.getLong(0);
    }

    /**
     * Makes every earlier holder of {@code root} stop; the caller has its lock. If the disk has no space for one more
     * page there is no such file, and the lock alone must suffice.
     */
    static Fence raise(Path root) throws IOException {
        Path file = root.resolve(NAME);
        try (FileChannel channel = FileChannel.open(file, OPEN, PosixFiles.ownerOnlyFile(file))) {
            // Every byte is written before the file is mapped: a hole would need disk space at its first access.
            writeAll(channel, ByteBuffer.allocate((int) Math.max(0, FILE_BYTES - channel.size())), channel.size());
            ByteBuffer page =
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, FILE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            ByteBuffer next = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            writeAll(channel, next.putLong(0, page.getLong(0) + 1), 0);
            return new Fence(root, page, DirectoryLock.keyOf(file));
        } catch (IOException fault) {
            if (DiskFull.isReasonOf(fault)) {
                return none(root);
            }
            throw fault;
        }
    }

    /** A fence that never stops its holder. */
    static Fence none(Path root) {
        return new Fence(root, ByteBuffer.allocate(Long.BYTES), null);
    }

    /** Fails if another process has locked the directory. Allocates nothing; takes some nanoseconds. */
    void check() throws OperatingFault {
        // This read must not overtake earlier writes or forces.
        VarHandle.fullFence();
        if (page.getLong(0) != ownCount) {
            throw lost();
        }
    }

    /**
     * As {@link #check}, and also detects that another process had to create the file again, because the directory had
     * been emptied. Queries the system: for changes of names, not for writes.
     */
    void checkFile() throws OperatingFault {
        check();
        try {
            Object found = DirectoryLock.keyOf(root.resolve(NAME));
            if (found != null && !found.equals(key)) {
                throw lost();
            }
        } catch (IOException fault) {
            throw new OperatingFault("cannot check " + root + "; check its permissions", fault);
        }
    }

    /**
     * False if the file is gone, and with it most likely all others. Fails if another process has locked the directory;
     * assumes that the file exists where the system does not answer.
     */
    boolean isThere() throws OperatingFault {
        check();
        Object found;
        try {
            found = DirectoryLock.keyOf(root.resolve(NAME));
        } catch (IOException unanswered) {
            return true;
        }
        if (found != null && !found.equals(key)) {
            throw lost();
        }
        return found != null || key == null;
    }

    /** Closes the file; call it once no thread writes any more. Idempotent. */
    @Override
    public void close() {
        ByteBuffer mapped = page;
        page = ByteBuffer.allocate(Long.BYTES).putLong(0, ownCount);
        BufferUtil.free(mapped);
    }

    private OperatingFault lost() {
        return new OperatingFault("another process opened " + root
                + "; this one stops writing. Let one server use a directory, and nothing else read its file '"
                + FileDirectory.LOCK + "' from inside that server's process");
    }

    private static void writeAll(FileChannel channel, ByteBuffer source, long fileOffset) throws IOException {
        long endOffset = fileOffset + source.remaining();
        while (source.hasRemaining()) {
            channel.write(source, endOffset - source.remaining());
        }
    }
}
