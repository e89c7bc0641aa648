package dev.steppe.raft.storage.file;

import dev.steppe.base.Invariant;
import dev.steppe.base.InvariantBroken;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.PrepareVerdict;
import dev.steppe.raft.storage.SequentialFile;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.StorageFile;
import dev.steppe.raft.storage.WriteStrategy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/**
 * A data directory opened for inspection: nothing in it is created, changed or removed. Unless it was opened by
 * {@link #openRunning}, no server runs on it, and none can start there while it is open. Owned by one thread.
 */
public final class ReadOnlyDirectory implements StorageDirectory {
    private final Path root;
    private final @Nullable DirectoryLock lock;

    private ReadOnlyDirectory(Path root, @Nullable DirectoryLock lock) {
        this.root = root;
        this.lock = lock;
    }

    /**
     * Opens {@code path} for reading.
     *
     * @throws OperatingFault when it is not a directory, cannot be read, or a server runs on it
     */
    public static ReadOnlyDirectory open(Path path) throws OperatingFault {
        Path root = rootOf(path);
        Path file = root.resolve(FileDirectory.LOCK);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return new ReadOnlyDirectory(root, null);
        }
        DirectoryLock lock;
        try {
            lock = DirectoryLock.tryShared(file);
        } catch (IOException fault) {
            throw new OperatingFault("cannot read " + file + "; check its permissions", fault);
        }
        if (lock == null) {
            throw new OperatingFault("a server runs on " + path + ": stop it first, or inspect a copy");
        }
        return new ReadOnlyDirectory(root, lock);
    }

    /**
     * Opens {@code path} for reading while a server, even of this process, may run on it: its lock is not touched.
     * Files may change and names disappear at any time.
     *
     * @throws OperatingFault when it is not a directory
     */
    public static ReadOnlyDirectory openRunning(Path path) throws OperatingFault {
        return new ReadOnlyDirectory(rootOf(path), null);
    }

    private static Path rootOf(Path path) throws OperatingFault {
        Path root = FileDirectory.rootOf(path);
        if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
            throw new OperatingFault(path + " is no directory: name the data directory of a server");
        }
        return root;
    }

    @Override
    public List<String> names() throws OperatingFault {
        return FileDirectory.namesIn(root);
    }

    @Override
    public StorageFile open(String name, WriteStrategy strategy) throws OperatingFault {
        return MappedFile.openReadOnly(name, root.resolve(name), Fence.none(root));
    }

    @Override
    public PrepareVerdict prepare(String name, int lengthBytes, ByteBuffer head) {
        throw changed(name);
    }

    @Override
    public SequentialFile create(String name) {
        throw changed(name);
    }

    @Override
    public SequentialFile openSequential(String name) throws OperatingFault {
        return ChannelFile.open(name, root.resolve(name), Fence.none(root));
    }

    @Override
    public void delete(String name) {
        throw changed(name);
    }

    @Override
    public void rename(String from, String to) {
        throw changed(from);
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public void close() {
        CloseHelper.quietClose(lock);
    }

    private static InvariantBroken changed(String name) {
        return Invariant.broken("a read-only directory was written to", name);
    }
}
