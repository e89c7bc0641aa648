package dev.steppe.raft.storage.file;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.PrepareVerdict;
import dev.steppe.raft.storage.SequentialFile;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.StorageFile;
import dev.steppe.raft.storage.WriteStrategy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A data directory on a real file system, locked through its file {@code lock} ({@link DirectoryLock}). If the lock is
 * lost and another process opens the directory, every later write, force and change of names fails ({@link Fence}).
 * {@link #prepare} may run on another thread, everything else belongs to the owner.
 */
public final class FileDirectory implements StorageDirectory {
    static final String LOCK = "lock";
    /** Prefix of the folders in which damaged files are kept. */
    private static final String SET_ASIDE = "damaged-";

    private static final List<String> FOLDERS = List.of("segments", "snapshots");
    /**
     * Suffix of files that are being filled; a file with this suffix was never finished if it exists when a directory
     * is opened.
     */
    static final String UNFINISHED = ".preparing";

    /** Suffix of files received from elsewhere, which may be continued after a restart. */
    static final String ARRIVING = ".arriving";

    private static final int FILL_BYTES = 1 << 20;

    private final Path root;
    private final DirectoryLock lock;
    private final Fence fence;
    private final Medium medium;
    private final SnapshotFiles snapshots = new SnapshotFiles();
    private int createdCount;

    private FileDirectory(Path root, DirectoryLock lock, Fence fence, Medium medium) {
        this.root = root;
        this.lock = lock;
        this.fence = fence;
        this.medium = medium;
    }

    /**
     * Locks {@code path}, creates it and its parents if they do not exist, and removes the remains of interrupted
     * preparations. An interrupt of the thread has no effect.
     *
     * @throws OperatingFault when it cannot be created, read or locked; it is not locked then
     */
    public static DirectoryVerdict hold(Path path) throws OperatingFault {
        Path root = rootOf(path);
        try {
            return UninterruptibleChannel.uninterrupted(() -> holdRoot(root));
        } catch (IOException fault) {
            throw new OperatingFault("cannot hold " + root + "; check the path and its permissions", fault);
        } catch (UnsupportedOperationException | IllegalArgumentException lacking) {
            // File system providers throw either exception if they lack a feature.
            throw new OperatingFault(
                    "the file system of " + root
                            + " cannot lock, map or force files; choose a directory on a local disk",
                    lacking);
        }
    }

    /**
     * The directory itself, where {@code path} is a symbolic link to it: there is one lock whichever name is used, and
     * changing the link does not affect the holder of the directory.
     */
    static Path rootOf(Path path) throws OperatingFault {
        Path root = path.toAbsolutePath().normalize();
        if (!Files.isSymbolicLink(root)) {
            return root;
        }
        try {
            Path target = root.toRealPath();
            if (Files.isDirectory(target)) {
                return target;
            }
            throw new OperatingFault(root + " is a symbolic link to " + target
                    + ", which is no directory; give the path of a directory");
        } catch (IOException fault) {
            throw new OperatingFault(
                    root + " is a symbolic link to a missing directory; create the directory, or remove the link",
                    fault);
        }
    }

    private static DirectoryVerdict holdRoot(Path root) throws IOException {
        makeParents(root);
        makeDirectory(root);
        DirectoryLock lock = DirectoryLock.tryExclusive(root.resolve(LOCK));
        if (lock == null) {
            return new DirectoryVerdict.InUse(root.toString());
        }
        FileDirectory directory;
        try {
            // The fence is raised before anything is read: a process that wrote here without the lock must have
            // stopped.
            directory = new FileDirectory(root, lock, Fence.raise(root), Medium.of(root));
        } catch (IOException | RuntimeException fault) {
            lock.close();
            throw fault;
        }
        try {
            directory.tidy();
            return new DirectoryVerdict.Held(directory);
        } catch (IOException | RuntimeException fault) {
            directory.close();
            throw fault;
        }
    }

    private void tidy() throws IOException {
        for (String folder : FOLDERS) {
            makeDirectory(root.resolve(folder));
        }
        removeUnfinished();
        // A process killed between renaming and syncing has left a name that a power loss would undo.
        PosixFiles.forceFolder(root);
        for (String folder : FOLDERS) {
            PosixFiles.forceFolder(root.resolve(folder));
        }
    }

    @Override
    public List<String> names() throws OperatingFault {
        return namesIn(root);
    }

    /** Names of all complete files below {@code root}, ascending. */
    static List<String> namesIn(Path root) throws OperatingFault {
        List<String> names = new ArrayList<>();
        try {
            for (String folder : foldersOf(root)) {
                addEntries(root.resolve(folder), folder, names);
            }
        } catch (IOException fault) {
            throw new OperatingFault("cannot list " + root + "; check its permissions", fault);
        }
        names.removeIf(name ->
                name.equals(LOCK) || name.equals(Fence.NAME) || name.endsWith(UNFINISHED) || name.endsWith(ARRIVING));
        names.sort(null);
        return names;
    }

    @Override
    public StorageFile open(String name, WriteStrategy strategy) throws OperatingFault {
        Path path = root.resolve(name);
        return strategy == WriteStrategy.MAPPED
                ? MsyncFile.open(name, path, fence)
                : MappedFile.open(name, path, fence);
    }

    @Override
    public PrepareVerdict prepare(String name, int lengthBytes, ByteBuffer head) throws OperatingFault {
        Path target = root.resolve(name);
        Path unfinished = root.resolve(name + UNFINISHED);
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw Invariant.broken("a file was prepared twice", name);
        }
        try {
            Files.deleteIfExists(unfinished);
            fill(unfinished, lengthBytes, head);
            fence.checkFile();
            Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
            PosixFiles.forceFolder(parentOf(target));
            return PrepareVerdict.PREPARED;
        } catch (IOException fault) {
            return refuseOrThrow(unfinished, lengthBytes, fault);
        }
    }

    @Override
    public SequentialFile create(String name) {
        return ChannelFile.create(name, root.resolve(name), ++createdCount, fence);
    }

    @Override
    public SequentialFile resume(String name) throws OperatingFault {
        return ChannelFile.resume(name, root.resolve(name), fence);
    }

    @Override
    public List<String> unpublished() throws OperatingFault {
        List<String> names = new ArrayList<>();
        try {
            for (String folder : FOLDERS) {
                addEntries(root.resolve(folder), folder + "/", names);
            }
        } catch (IOException fault) {
            throw new OperatingFault("cannot list " + root + "; check its permissions", fault);
        }
        return names.stream()
                .filter(name -> name.endsWith(ARRIVING))
                .map(name -> name.substring(0, name.length() - ARRIVING.length()))
                .sorted()
                .toList();
    }

    @Override
    public void abandon(String name) throws OperatingFault {
        delete(name + ARRIVING);
    }

    @Override
    public SequentialFile openSequential(String name) throws OperatingFault {
        return snapshots.open(name, root.resolve(name), fence);
    }

    @Override
    public void delete(String name) throws OperatingFault {
        Path target = root.resolve(name);
        fence.checkFile();
        try (UninterruptibleChannel retained = snapshots.retain(name, target)) {
            Files.deleteIfExists(target);
            syncParent(target);
            if (retained != null) {
                SnapshotFiles.free(retained);
            }
        } catch (IOException fault) {
            throw new OperatingFault("cannot remove " + target + "; check the disk, then restart this server", fault);
        }
    }

    @Override
    public void rename(String from, String to) throws OperatingFault {
        Path source = root.resolve(from);
        Path target = root.resolve(to);
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw Invariant.broken("the target of a rename exists already", to);
        }
        fence.checkFile();
        try {
            makeDirectory(parentOf(target));
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException fault) {
            throw new OperatingFault("cannot rename " + source + "; check the disk, then restart this server", fault);
        }
        syncParent(target);
        if (!parentOf(source).equals(parentOf(target))) {
            syncParent(source);
        }
    }

    @Override
    public void checkPresence() throws OperatingFault {
        boolean isThere = fence.isThere();
        for (String folder : FOLDERS) {
            isThere &= !Files.notExists(root.resolve(folder), LinkOption.NOFOLLOW_LINKS);
        }
        if (!isThere) {
            throw new OperatingFault("the data directory " + root + " was removed or emptied while this server used it;"
                    + " restore it from a backup, or have the server join its group as a new one");
        }
    }

    @Override
    public long freeBytes() {
        if (root.getFileSystem().equals(FileSystems.getDefault())) {
            // Avoids the file store, which Java does not find in some containers.
            return root.toFile().getUsableSpace();
        }
        try {
            return Files.getFileStore(root).getUsableSpace();
        } catch (IOException unknown) {
            return StorageDirectory.super.freeBytes();
        }
    }

    @Override
    public String place() {
        return root.toString();
    }

    @Override
    public boolean isDurable() {
        return medium != Medium.MEMORY;
    }

    @Override
    public boolean isMediumKnown() {
        return medium != Medium.UNKNOWN;
    }

    @Override
    public void close() {
        fence.close();
        lock.close();
    }

    private static void makeParents(Path path) throws IOException {
        Path parent = path.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            makeParents(parent);
            makeDirectory(parent);
        }
    }

    private static void makeDirectory(Path path) throws IOException {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(path, PosixFiles.ownerOnlyFolder(path));
            Path parent = path.getParent();
            if (parent != null) {
                PosixFiles.forceFolder(parent);
            }
        }
    }

    private void removeUnfinished() throws IOException {
        List<String> names = new ArrayList<>();
        addEntries(root, "", names);
        for (String folder : FOLDERS) {
            addEntries(root.resolve(folder), folder + "/", names);
        }
        for (String name : names) {
            if (name.endsWith(UNFINISHED)) {
                Files.delete(root.resolve(name));
            }
        }
    }

    /** The directory itself, as an empty string, and the folders of Steppe in it, each with its slash. */
    private static List<String> foldersOf(Path root) throws IOException {
        List<String> folders = new ArrayList<>(List.of(""));
        try (Stream<Path> entries = Files.list(root)) {
            entries.filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
                    .map(entry -> String.valueOf(entry.getFileName()))
                    .filter(name -> FOLDERS.contains(name) || name.startsWith(SET_ASIDE))
                    .forEach(name -> folders.add(name + "/"));
        }
        return folders;
    }

    private static void addEntries(Path folder, String prefix, List<String> names) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            entries.filter(entry -> Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS))
                    .forEach(entry -> names.add(prefix + entry.getFileName()));
        }
    }

    private static void fill(Path path, int lengthBytes, ByteBuffer head) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(FILL_BYTES, lengthBytes));
        try (UninterruptibleChannel channel = UninterruptibleChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                PosixFiles.ownerOnlyFile(path))) {
            ByteBuffer source = head.duplicate();
            long offset = source.remaining();
            channel.write(source, 0);
            while (offset < lengthBytes) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), lengthBytes - offset));
                channel.write(zeros, offset);
                offset += zeros.limit();
                // The file is forced in pieces: a force of the log would have to wait for all dirty data on the same
                // disk.
                channel.force(false);
            }
            channel.force(true);
        }
    }

    /** Returns when the folder that contains {@code path} is on the disk. */
    static void syncParent(Path path) throws OperatingFault {
        try {
            PosixFiles.forceFolder(parentOf(path));
        } catch (IOException fault) {
            throw new OperatingFault("cannot sync the folder of " + path + "; check the disk, then restart", fault);
        }
    }

    private static Path parentOf(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    /**
     * Returns NO_SPACE, with the unfinished file removed, if a full disk caused {@code fault}; else throws the fault.
     */
    private PrepareVerdict refuseOrThrow(Path unfinished, int lengthBytes, IOException fault) throws OperatingFault {
        try {
            long writtenBytes = Files.exists(unfinished) ? Files.size(unfinished) : 0;
            boolean isFull = DiskFull.isReasonOf(fault, root, lengthBytes - writtenBytes);
            Files.deleteIfExists(unfinished);
            if (isFull) {
                return PrepareVerdict.NO_SPACE;
            }
        } catch (IOException second) {
            fault.addSuppressed(second);
        }
        throw new OperatingFault("cannot prepare " + unfinished + "; check the disk, then restart this server", fault);
    }
}
