package dev.steppe.client.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A directory that no path leads out of. Each directory on a path is opened from the handle of its parent, so nothing
 * can be exchanged in between. The kernel never follows a symbolic link: the link is read, and its target is walked by
 * the same rules. Mounts are not entered, except for a {@link SecretsDirectory}.
 *
 * <p>Paths are relative to the root. The mounts may be read only once, so an instance serves one operation. Any thread.
 */
public final class ConfinedDirectory {
    private static final Path TOP = Path.of("");
    private static final Path SELF = Path.of(".");
    private static final Path PARENT = Path.of("..");
    private static final int LINKS_MAX = 40; // as in Linux
    private static final int OPEN_DIRECTORIES_MAX = 64;

    private final Path root;
    private final Predicate<Path> isAllowed;
    private final MountPoints mountPoints;

    private ConfinedDirectory(Path root, Predicate<Path> isAllowed) throws IOException {
        this.root = root.toAbsolutePath().normalize();
        this.isAllowed = isAllowed;
        mountPoints = new MountPoints(this.root);
    }

    /**
     * Confines paths to a directory.
     *
     * @param root exists, and no task can replace it
     * @param isAllowed tests every file that a path passes, by its path without links
     */
    public static ConfinedDirectory of(Path root, Predicate<Path> isAllowed) throws IOException {
        return new ConfinedDirectory(root, isAllowed);
    }

    /**
     * A name in an open directory. The file need not exist.
     *
     * @param parent the open directory
     * @param name in it
     * @param path from the root, without links
     */
    public record Location(SecureDirectoryStream<Path> parent, Path name, Path path) implements Closeable {
        /** The attributes of the file. For a symbolic link they describe the link itself, not its target. */
        public PosixFileAttributes attributes() throws IOException {
            return parent.getFileAttributeView(name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .readAttributes();
        }

        @Nullable
        PosixFileAttributes attributesIfPresent() throws IOException {
            try {
                return attributes();
            } catch (NoSuchFileException absent) {
                return null;
            }
        }

        /** Opens a regular file; for reading, unless the options say otherwise. */
        public SeekableByteChannel openFile(OpenOption... options) throws IOException {
            PosixFileAttributes attributes = attributesIfPresent();
            if (attributes != null) {
                if (attributes.isDirectory()) {
                    throw new IOException(name + " is a directory");
                }
                refuseSpecial(attributes);
            }
            Set<OpenOption> all = new HashSet<>(List.of(options));
            all.add(LinkOption.NOFOLLOW_LINKS);
            return parent.newByteChannel(name, all);
        }

        /** Opening a named pipe blocks until somebody opens its other end, and Java cannot open without blocking. */
        private void refuseSpecial(PosixFileAttributes attributes) throws IOException {
            if (attributes.isOther()) {
                throw new IOException(name + " is a named pipe, a socket or a device, not a regular file");
            }
        }

        /** Opens a directory. */
        public SecureDirectoryStream<Path> openDirectory() throws IOException {
            refuseSpecial(attributes());
            return parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS);
        }

        @Override
        public void close() throws IOException {
            parent.close();
        }
    }

    /** Decides about a directory that is missing on the way: creates it, or throws. */
    interface MissingDirectory {
        void handle(Location location) throws IOException;
    }

    /** Walks to the file that a path stands for, through a symbolic link at its end as well. */
    public Location locate(Path path) throws IOException {
        return walk(path, true, ConfinedDirectory::refuseMissing);
    }

    /** Walks to the last name of a path, which may be a symbolic link. */
    public Location locateLink(Path path) throws IOException {
        return walk(path, false, ConfinedDirectory::refuseMissing);
    }

    private static void refuseMissing(Location location) throws IOException {
        throw new NoSuchFileException(location.path().toString());
    }

    Location walk(Path path, boolean followsLast, MissingDirectory missing) throws IOException {
        Deque<Path> names = new ArrayDeque<>();
        push(names, path, path);
        Path at = TOP;
        int linkCount = 0;
        SecureDirectoryStream<Path> directory = open(root);
        try {
            while (!names.isEmpty()) {
                Path name = names.removeFirst();
                Location next = new Location(directory, name, at.resolve(name));
                Path restart;
                if (name.equals(PARENT)) {
                    if (at.equals(TOP)) {
                        throw new EscapingPathException(path.toString());
                    }
                    restart = at.resolveSibling(TOP);
                } else {
                    SecretsDirectory secrets = secretsAt(next.path());
                    if (!isAllowed.test(next.path()) || (isMountPoint(next.path()) && secrets == null)) {
                        throw new EscapingPathException(path.toString());
                    }
                    PosixFileAttributes attributes = next.attributesIfPresent();
                    boolean isLink = attributes != null && attributes.isSymbolicLink();
                    if (names.isEmpty() && !(isLink && followsLast)) {
                        return next;
                    } else if (!isLink) {
                        if (attributes == null) {
                            missing.handle(next);
                        }
                        directory = secrets == null ? next.openDirectory() : open(secrets.content());
                        next.close();
                        at = next.path();
                        continue;
                    } else if (++linkCount > LINKS_MAX) {
                        throw new FileSystemException(path.toString(), null, "too many symbolic links");
                    }
                    // Java reads links by path only. A task that interferes chooses the target, as it can anyway.
                    restart = at.resolve(Files.readSymbolicLink(root.resolve(next.path())));
                }
                push(names, restart, path);
                directory.close();
                directory = open(root);
                at = TOP;
            }
            return new Location(directory, SELF, at);
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    /** Puts the names of {@code path} before those that remain. */
    private void push(Deque<Path> names, Path path, Path requested) throws EscapingPathException {
        if (path.isAbsolute() && !path.startsWith(root)) {
            throw new EscapingPathException(requested.toString());
        }
        for (int i = path.getNameCount() - 1; i >= (path.isAbsolute() ? root.getNameCount() : 0); i--) {
            Path name = path.getName(i);
            if (!name.equals(TOP) && !name.equals(SELF)) {
                names.addFirst(name);
            }
        }
    }

    /** Null unless the client has mounted a task's secrets at this path. */
    private @Nullable SecretsDirectory secretsAt(Path path) throws IOException {
        if (!path.endsWith(SecretsDirectory.NAME) || !isMountPoint(path)) {
            return null;
        }
        SecretsDirectory secrets =
                new SecretsDirectory(root.resolve(path).resolve(PARENT).normalize());
        // A task can create names like the client's only further down.
        return path.getNameCount() <= 2 && secrets.isMounted() ? secrets : null;
    }

    /** Whether something is mounted at this path, which has no links. */
    public boolean isMountPoint(Path path) throws IOException {
        return mountPoints.contains(path);
    }

    /**
     * Deletes the root with all that it contains, but nothing behind a symbolic link or a mount.
     *
     * @throws IOException if something remains; the rest is deleted all the same
     */
    public void delete() throws IOException {
        empty();
        Files.delete(root);
    }

    /** As {@link #delete}, but the root stays. */
    void empty() throws IOException {
        List<IOException> faults = new ArrayList<>();
        try (SecureDirectoryStream<Path> top = open(root)) {
            Deque<Path> pending = new ArrayDeque<>(names(top));
            while (!pending.isEmpty()) {
                Path name = pending.removeFirst();
                delete(new Location(top, name, name), new Deletion(top, pending, faults));
            }
        }
        if (!faults.isEmpty()) {
            throw faults.get(0);
        }
    }

    /** @param pending names in {@code top} that are still to be deleted */
    private record Deletion(SecureDirectoryStream<Path> top, Deque<Path> pending, List<IOException> faults) {}

    private void delete(Location file, Deletion deletion) {
        try {
            if (isMountPoint(file.path())) {
                throw new IOException(root.resolve(file.path()) + " is a mount point; unmount it");
            } else if (!file.attributes().isDirectory()) {
                file.parent().deleteFile(file.name());
            } else if (file.path().getNameCount() > OPEN_DIRECTORIES_MAX && !mountPoints.containsBelow(file.path())) {
                // A task can nest directories deeper than the stack and the file descriptors reach.
                Path name = Path.of(TaskFiles.STAGING_PREFIX + UUID.randomUUID());
                file.parent().move(file.name(), deletion.top(), name);
                deletion.pending().add(name);
            } else {
                try (SecureDirectoryStream<Path> directory = file.openDirectory()) {
                    for (Path name : names(directory)) {
                        delete(new Location(directory, name, file.path().resolve(name)), deletion);
                    }
                }
                file.parent().deleteDirectory(file.name());
            }
        } catch (IOException e) {
            if (deletion.faults().isEmpty()) {
                deletion.faults().add(e);
            }
        }
    }

    private static List<Path> names(DirectoryStream<Path> directory) throws IOException {
        List<Path> names = new ArrayList<>();
        try {
            directory.forEach(child -> names.add(child.getFileName()));
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
        return names;
    }

    @SuppressWarnings("StreamResourceLeak") // The caller closes it.
    static SecureDirectoryStream<Path> open(Path trusted) throws IOException {
        DirectoryStream<Path> directory = Files.newDirectoryStream(trusted);
        if (directory instanceof SecureDirectoryStream<Path> secure) {
            return secure;
        }
        directory.close();
        throw new IOException("this platform cannot open directories without following links");
    }
}
