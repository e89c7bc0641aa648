package dev.steppe.client.files;

import dev.steppe.client.files.ConfinedDirectory.Location;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes for one task, within its own directory and the shared one, except for the logs. What it creates
 * belongs to the owner of the task's directory. Paths come from {@link #resolve}. Owned by one thread.
 *
 * <p>Java cannot create directories or links relative to a handle, but it can rename. So everything is completed in a
 * staging directory that only the client can enter, and then renamed into place. Secrets in memory have a staging
 * directory in their own file system.
 */
public final class TaskFiles implements Closeable {
    /** Begins the names of the client's temporary directories in an allocation's directory. */
    public static final String STAGING_PREFIX = ".staging-";

    private static final Path SHARED = Path.of("alloc");
    private static final Path LOGS = SHARED.resolve("logs");
    private static final Set<String> CONTAINER_DIRECTORIES = Set.of("alloc", "local", "secrets");
    private static final int DIRECTORY_MODE = 0755;
    private static final int SOCKET_MODE = 0666;
    private static final int PERMISSION_BITS = 0777; // never those that lend the owner's rights

    /** A rename replaces an empty directory, which another task's setup may have just created and opened. */
    private static final Object DIRECTORY_CREATION = new Object();

    private final Path task;
    private final Path allocation;
    private final ConfinedDirectory confined;
    private final Owner taskOwner;
    private final SecretsDirectory secrets;
    /** By the directory that holds them. */
    private final Map<Path, Path> stagings = new TreeMap<>();

    private int stagedCount;

    /** The files of the task with this directory, which exists in that of its allocation. */
    public TaskFiles(Path task) throws IOException {
        this.task = task;
        allocation = Objects.requireNonNull(task.getParent());
        confined = ConfinedDirectory.of(allocation, path -> isAllowed(task, path));
        taskOwner = Owner.of(task);
        secrets = new SecretsDirectory(task);
    }

    private static boolean isAllowed(Path task, Path path) {
        return path.startsWith(task.getFileName()) || (path.startsWith(SHARED) && !path.startsWith(LOGS));
    }

    /**
     * The path, within the allocation's directory, that a job means by {@code name}: relative to the task's directory,
     * as the machine sees it, or as a container does. Looks at no file.
     */
    public static Path resolve(Path task, String name) throws EscapingPathException {
        Path allocation = Objects.requireNonNull(task.getParent()).normalize();
        try {
            Path path = task.resolve(name).normalize();
            if (!path.startsWith(allocation) && name.startsWith("/") && path.getNameCount() > 0) {
                Path inside = path.subpath(0, path.getNameCount());
                if (CONTAINER_DIRECTORIES.contains(inside.getName(0).toString())) {
                    path = (inside.startsWith(SHARED) ? allocation : task.normalize()).resolve(inside);
                }
            }
            if (path.startsWith(allocation) && isAllowed(task, allocation.relativize(path))) {
                return allocation.relativize(path);
            }
        } catch (InvalidPathException noPath) {
            throw new EscapingPathException(name);
        }
        throw new EscapingPathException(name);
    }

    /** See {@link #resolve(Path, String)}. */
    public Path resolve(String name) throws EscapingPathException {
        return resolve(task, name);
    }

    /** Whether the name, as a job writes it, is in {@code secrets/}. */
    public boolean isSecret(String name) throws EscapingPathException {
        return allocation.resolve(resolve(name)).startsWith(task.resolve(SecretsDirectory.NAME));
    }

    /** Writes the content of a file. */
    public interface Content<E extends Exception> {
        /** Does not close {@code out}. */
        void writeTo(OutputStream out) throws IOException, E;
    }

    /** Opens a regular file. */
    public InputStream read(Path path) throws IOException {
        try (Location file = confined.locate(path)) {
            return Channels.newInputStream(file.openFile());
        }
    }

    /** Whether anything has this name, be it a symbolic link that leads nowhere. Creates its parents. */
    public boolean isTaken(Path path) throws IOException {
        try (Location file = locateNew(path)) {
            return file.attributesIfPresent() != null;
        }
    }

    /** Creates a directory and its parents, unless they exist. */
    public void createDirectories(Path path) throws IOException {
        createDirectories(path, DIRECTORY_MODE, Owner.NONE);
    }

    /** The same with a mode and an owner for the last one, if that is new. */
    public void createDirectories(Path path, int mode, Owner owner) throws IOException {
        try (Location directory = confined.walk(path, true, this::createDirectory)) {
            createDirectory(directory, mode, owner);
            directory.openDirectory().close();
        }
    }

    private void createDirectory(Location location) throws IOException {
        createDirectory(location, DIRECTORY_MODE, Owner.NONE);
    }

    private void createDirectory(Location location, int mode, Owner owner) throws IOException {
        synchronized (DIRECTORY_CREATION) {
            if (location.attributesIfPresent() == null) {
                Path staged = Files.createDirectory(temporary(location));
                finish(staged, mode, owner);
                move(staged, location);
            }
        }
    }

    /** Creates a file, or replaces a file or link in one step. */
    public <E extends Exception> void write(Path path, int mode, Owner owner, Content<E> content)
            throws IOException, E {
        try (Location file = locateNew(path)) {
            Path staged = temporary(file);
            try (OutputStream out = Files.newOutputStream(staged)) {
                content.writeTo(out);
            }
            finish(staged, mode, owner);
            move(staged, file);
        }
    }

    /** Moves a {@link #temporary} file to its place. */
    public void place(Path temporary, Path path, int mode, Owner owner) throws IOException {
        try (Location file = locateNew(path)) {
            Path staged = isInMemory(file) ? Files.move(temporary, temporary(file)) : temporary;
            finish(staged, mode, owner);
            move(staged, file);
        }
    }

    /**
     * Like {@link #write}, but a regular file with no other name keeps its inode: a container that mounts the single
     * file would never see its replacement.
     */
    public void overwrite(Path path, int mode, Owner owner, byte[] content) throws IOException {
        try (Location file = locateNew(path)) {
            Path pinned = pin(file);
            if (pinned != null && (int) Files.getAttribute(pinned, "unix:nlink") == 2) {
                Files.setAttribute(pinned, "unix:mode", (mode & PERMISSION_BITS) | 0200);
                Files.write(pinned, content);
                finish(pinned, mode, owner);
                Files.delete(pinned);
                return;
            }
        }
        write(path, mode, owner, out -> out.write(content));
    }

    /**
     * Lets those execute a regular file who may read it. A file with a second name, which may be outside, stays as it
     * is.
     */
    public void makeExecutable(Path path) throws IOException {
        try (Location file = confined.locate(path)) {
            Path pinned = pin(file);
            if (pinned != null && (int) Files.getAttribute(pinned, "unix:nlink") == 2) {
                int mode = (int) Files.getAttribute(pinned, "unix:mode") & PERMISSION_BITS;
                Files.setAttribute(pinned, "unix:mode", mode | ((mode & 0444) >> 2));
            }
        }
    }

    /** Creates a symbolic link. It may lead anywhere, since the client follows none out of the directory. */
    public void createSymbolicLink(Path path, Path target) throws IOException {
        try (Location link = locateNew(path)) {
            Path staged = Files.createSymbolicLink(temporary(link), target);
            taskOwner.applyTo(staged);
            move(staged, link);
        }
    }

    /** Moves a socket from {@link #temporaryFor} to its place. Whoever may enter the directory may connect. */
    public void placeSocket(Path temporary, Path path) throws IOException {
        try (Location socket = locateNew(path)) {
            finish(temporary, SOCKET_MODE, Owner.NONE);
            move(temporary, socket);
        }
    }

    /** Like {@link #temporary}, in the file system of {@code path}: a socket cannot be copied. */
    public Path temporaryFor(Path path) throws IOException {
        try (Location file = locateNew(path)) {
            return temporary(file);
        }
    }

    /** Gives the regular file {@code existing} another name. */
    public void createLink(Path path, Path existing) throws IOException {
        try (Location file = confined.locateLink(existing);
                Location link = locateNew(path)) {
            Path pinned = pin(file);
            if (pinned == null) {
                throw new IOException(path + " cannot be linked to " + existing + ", which is no regular file");
            }
            move(pinned, link);
        }
    }

    /** An unused name that no task can reach. The file is deleted by {@link #close}. */
    public Path temporary() throws IOException {
        return temporaryIn(allocation);
    }

    /** A temporary name in the file system of {@code target}. */
    private Path temporary(Location target) throws IOException {
        return temporaryIn(isInMemory(target) ? secrets.memory() : allocation);
    }

    private Path temporaryIn(Path directory) throws IOException {
        Path staging = stagings.get(directory);
        if (staging == null) {
            staging = Files.createTempDirectory(directory, STAGING_PREFIX);
            stagings.put(directory, staging);
        }
        return staging.resolve(Integer.toString(stagedCount++));
    }

    private boolean isInMemory(Location file) throws IOException {
        Path directory = task.resolve(SecretsDirectory.NAME);
        return allocation.resolve(file.path()).startsWith(directory) && secrets.isMounted();
    }

    private Location locateNew(Path path) throws IOException {
        return confined.walk(path, false, this::createDirectory);
    }

    /** A hard link in the staging directory to the regular file at a location; null if there is none. */
    private @Nullable Path pin(Location file) throws IOException {
        BasicFileAttributes expected = file.attributesIfPresent();
        if (expected == null || !expected.isRegularFile()) {
            return null;
        }
        Path path = allocation.resolve(file.path());
        Path pinned = Files.createLink(
                temporary(file), isInMemory(file) ? secrets.memory().resolve(task.relativize(path)) : path);
        // The kernel has walked that path, which the task may have changed meanwhile.
        BasicFileAttributes found = Files.readAttributes(pinned, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        return found.isRegularFile() && Objects.equals(found.fileKey(), expected.fileKey()) ? pinned : null;
    }

    private void finish(Path staged, int mode, Owner owner) throws IOException {
        owner.or(taskOwner).applyTo(staged);
        Files.setAttribute(staged, "unix:mode", mode & PERMISSION_BITS);
    }

    private static void move(Path staged, Location target) throws IOException {
        BasicFileAttributes present = target.attributesIfPresent();
        if (present != null && present.isDirectory()) {
            throw new IOException(target.path() + " is a directory; name a file");
        }
        try (SecureDirectoryStream<Path> from = ConfinedDirectory.open(Objects.requireNonNull(staged.getParent()))) {
            from.move(staged.getFileName(), target.parent(), target.name());
        }
    }

    @Override
    public void close() throws IOException {
        for (Path staging : stagings.values()) {
            ConfinedDirectory.of(staging, path -> true).delete();
        }
    }
}
