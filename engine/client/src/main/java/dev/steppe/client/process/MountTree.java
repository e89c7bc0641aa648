package dev.steppe.client.process;

import dev.steppe.client.files.MountCalls;
import dev.steppe.client.files.MountCalls.Descriptor;
import dev.steppe.client.files.Owner;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files that a task will see, while they are put together in its {@link MountNamespace}. Paths are absolute, as the
 * task will see them, and so are the targets of symbolic links. Every step of a path starts from the descriptor of the
 * step before, so a running task that exchanges a directory for a link leads nothing out of the tree.
 *
 * <p>The machine's directories are never changed. Where one lacks a mount point, a directory in memory takes its place,
 * with a mount for each of its entries. Owned by the thread of the namespace.
 */
final class MountTree implements AutoCloseable {
    static final Path ROOT = Path.of("/");

    private static final Path PARENT = Path.of("..");
    private static final Path SELF = Path.of(".");
    private static final String NAME = "steppe";
    private static final int LINKS_MAX = 40; // as in Linux

    private final Path top;
    private final Path scratch;
    private final List<Descriptor> descriptors = new ArrayList<>();
    /** What each mount holds, by its path. */
    private final Map<Path, Content> mounts = new TreeMap<>();
    /** Directories that walks have passed and no mount has covered since, by their paths. */
    private final Map<Path, Place> visited = new HashMap<>();
    /** The root's descriptor. */
    private final Path root;

    /** Whose files a mount holds. */
    enum Content {
        /** Mount points are not created in it. */
        OF_MACHINE,
        /** Mount points are created in it. */
        OF_TASK
    }

    /** What a walk does where a name is missing. */
    private enum Missing {
        GIVE_UP,
        CREATE_DIRECTORY,
        CREATE_FILE
    }

    /**
     * The end of a walk.
     *
     * @param path as the task sees it, without links
     * @param file leads the client to it
     */
    record Place(Path path, Path file) {}

    private MountTree(Path top, Path scratch) throws IOException {
        this.scratch = scratch;
        this.top = top;
        root = pin(top);
    }

    /**
     * An empty tree in memory.
     *
     * @param scratch a directory of the client's for mount points, created if missing
     */
    static MountTree empty(Path scratch) throws IOException {
        Path directory = Files.createDirectories(scratch.resolve("root"));
        MountCalls.mountTmpfs(NAME, directory, "mode=755");
        MountCalls.makeUnbindable(directory);
        MountTree tree = new MountTree(directory, scratch);
        tree.mounts.put(ROOT, Content.OF_TASK);
        return tree;
    }

    /** The machine's own tree. */
    static MountTree ofMachine(Path scratch) throws IOException {
        return new MountTree(ROOT, scratch);
    }

    /** The file at a path; empty if there is none. */
    Optional<Place> find(Path path) throws IOException {
        try {
            return walk(path, Missing.GIVE_UP);
        } catch (NotDirectoryException absent) {
            return Optional.empty();
        }
    }

    private Place reach(Path path, Missing missing) throws IOException {
        return walk(path, missing).orElseThrow(() -> new NoSuchFileException(path.toString()));
    }

    /** Creates a directory with its parents, unless it exists. */
    Place createDirectory(Path path) throws IOException {
        return reach(path, Missing.CREATE_DIRECTORY);
    }

    /** Shows an entry of the machine's root under its name, which is free. Needs no walk, and so is quick. */
    void copyFromRoot(Path name) throws IOException {
        copy(ROOT.resolve(name), root.resolve(name));
        mounts.put(ROOT.resolve(name), Content.OF_MACHINE);
    }

    /** Creates a symbolic link in the root, unless the name is taken. */
    void link(Path name, Path target) throws IOException {
        if (!mounts.containsKey(ROOT.resolve(name)) && !Files.exists(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(root.resolve(name), target);
        }
    }

    /** Shows a directory or file at a path, with the mounts below it. */
    void bindTree(Path source, Path path, Content content) throws IOException {
        Place place = mountPoint(source, path);
        MountCalls.bindTree(source, place.file());
        mounted(place, content);
    }

    /** Shows a directory or file at a path, without the mounts below it. Returns the new mount. */
    Place bind(Path source, Path path, Content content) throws IOException {
        Place place = mountPoint(source, path);
        MountCalls.bind(source, place.file());
        mounted(place, content);
        return reach(place.path(), Missing.GIVE_UP);
    }

    /**
     * As {@link #bind}, read-only. The mount gets that flag before it is where a running task could exchange it for
     * another one.
     */
    void bindReadOnly(Path source, Path path) throws IOException {
        Path stage = stage(attributes(source).isDirectory());
        MountCalls.bind(source, stage);
        MountCalls.makeReadOnly(stage);
        bind(stage, path, Content.OF_MACHINE);
        MountCalls.detach(stage);
    }

    /** A mount point that all namespaces may use at once. */
    private Path stage(boolean isDirectory) throws IOException {
        return isDirectory
                ? Files.createDirectories(scratch.resolve("directory"))
                : Files.write(Files.createDirectories(scratch).resolve("file"), new byte[0]);
    }

    private Place mountPoint(Path source, Path path) throws IOException {
        boolean isDirectory = attributes(source).isDirectory();
        Place place = reach(path, isDirectory ? Missing.CREATE_DIRECTORY : Missing.CREATE_FILE);
        if (place.path().equals(ROOT)) {
            throw new IOException("nothing can be mounted on " + path + ", which leads to the root");
        } else if (attributes(place.file()).isDirectory() != isDirectory) {
            throw new IOException(
                    isDirectory
                            ? "a directory cannot be mounted on the file " + path
                            : "a file cannot be mounted on the directory " + path);
        }
        return place;
    }

    /** Puts an empty directory in memory over a directory. */
    void cover(Place directory, int mode) throws IOException {
        MountCalls.mountTmpfs(NAME, directory.file(), "mode=" + Integer.toOctalString(mode));
        mounted(directory, Content.OF_TASK);
    }

    /**
     * Gives a file of the machine another text. A mount on the file would not do: it vanishes when a program of the
     * machine replaces the file.
     */
    void replace(Path file, String text) throws IOException {
        Path name = file.getFileName();
        Place parent = mirror(createDirectory(file.resolve("..").normalize()), name);
        Files.writeString(parent.file().resolve(name), text);
    }

    private void mounted(Place place, Content content) {
        visited.keySet().removeIf(path -> path.startsWith(place.path()));
        mounts.keySet().removeIf(path -> path.startsWith(place.path()));
        mounts.put(place.path(), content);
    }

    /** Whether {@code path} is in the mount at {@code mount}, and not in a mount below it. */
    boolean isIn(Path path, Path mount) {
        return path.startsWith(mount)
                && mounts.keySet().stream()
                        .noneMatch(other -> path.startsWith(other) && other.startsWith(mount) && !other.equals(mount));
    }

    private Content contentAt(Path path) {
        for (Path above = path; above != null; above = above.getParent()) {
            Content content = mounts.get(above);
            if (content != null) {
                return content;
            }
        }
        return Content.OF_MACHINE;
    }

    private Optional<Place> walk(Path path, Missing missing) throws IOException {
        Deque<Path> names = new ArrayDeque<>();
        push(names, path);
        Place at = new Place(ROOT, root);
        int linkCount = 0;
        while (!names.isEmpty()) {
            Path name = names.removeFirst();
            if (name.equals(PARENT)) {
                push(names, at.path().resolve(PARENT).normalize());
                at = new Place(ROOT, root);
                continue;
            }
            Place known = visited.get(at.path().resolve(name));
            if (known != null) {
                at = known;
                continue;
            }
            Descriptor found = MountCalls.pinIfPresent(at.file().resolve(name));
            if (found == null && missing == Missing.GIVE_UP) {
                return Optional.empty();
            } else if (found == null) {
                at = contentAt(at.path()) == Content.OF_TASK ? at : mirror(at, name);
                found = create(at, name, names.isEmpty() && missing == Missing.CREATE_FILE);
            }
            Path file = keep(found);
            BasicFileAttributes attributes = attributes(file);
            if (attributes.isSymbolicLink()) {
                if (++linkCount > LINKS_MAX) {
                    throw new FileSystemException(path.toString(), null, "too many symbolic links");
                }
                push(names, at.path().resolve(Files.readSymbolicLink(at.file().resolve(name))));
                at = new Place(ROOT, root);
            } else if (attributes.isDirectory()) {
                at = new Place(at.path().resolve(name), file);
                visited.put(at.path(), at);
            } else if (names.isEmpty()) {
                at = new Place(at.path().resolve(name), file);
            } else {
                throw new NotDirectoryException(at.path().resolve(name).toString());
            }
        }
        return Optional.of(at);
    }

    private static void push(Deque<Path> names, Path path) {
        for (int i = path.getNameCount() - 1; i >= 0; i--) {
            if (!path.getName(i).equals(SELF)) {
                names.addFirst(path.getName(i));
            }
        }
    }

    /** A new directory belongs to the owner of its parent. */
    private Descriptor create(Place parent, Path name, boolean isFile) throws IOException {
        Path created = parent.file().resolve(name);
        if (isFile) {
            return MountCalls.pin(Files.createFile(created));
        }
        Files.createDirectory(created);
        int uid = (int) Files.getAttribute(parent.file(), "unix:uid");
        if (uid != 0) {
            // Not what the task may have put in its place meanwhile, such as a hard link.
            Path directory = pin(created);
            if (attributes(directory).isDirectory()) {
                Files.setAttribute(directory, "unix:uid", uid);
            }
        }
        return MountCalls.pin(created);
    }

    /** Replaces a directory by one in memory that has the same entries, but for {@code omitted}. */
    private Place mirror(Place directory, Path omitted) throws IOException {
        if (directory.path().equals(ROOT)) {
            throw new NoSuchFileException(ROOT.resolve(omitted).toString());
        }
        Owner owner = owner(directory.file());
        int mode = (int) Files.getAttribute(directory.file(), "unix:mode") & 07777;
        String options = "mode=" + Integer.toOctalString(mode) + ",uid=" + owner.uid() + ",gid=" + owner.gid();
        List<Path> names = names(directory.file());
        Content content = contentAt(directory.path());
        MountCalls.mountTmpfs(NAME, directory.file(), options);
        visited.keySet().removeIf(path -> path.startsWith(directory.path()));
        mounts.put(directory.path(), Content.OF_TASK);
        Place mirror = reach(directory.path(), Missing.GIVE_UP);
        for (Path name : names) {
            if (!name.equals(omitted)) {
                // The descriptor still refers to the directory beneath the new mount.
                copy(directory.file().resolve(name), mirror.file().resolve(name));
                mounts.putIfAbsent(directory.path().resolve(name), content);
            }
        }
        return mirror;
    }

    private static void copy(Path entry, Path copy) throws IOException {
        try (Descriptor source = MountCalls.pin(entry)) {
            BasicFileAttributes attributes = attributes(source.path());
            if (attributes.isSymbolicLink()) {
                Files.createSymbolicLink(copy, Files.readSymbolicLink(entry));
            } else {
                MountCalls.bindTree(
                        source.path(), attributes.isDirectory() ? Files.createDirectory(copy) : Files.createFile(copy));
            }
        } catch (NoSuchFileException deletedMeanwhile) {
            Files.deleteIfExists(copy);
        }
    }

    /** The names in a directory. */
    static List<Path> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(Path::getFileName).toList();
        }
    }

    /** A path that keeps leading to this file, or symbolic link, until the tree is closed. */
    Path pin(Path file) throws IOException {
        return keep(MountCalls.pin(file));
    }

    private Path keep(Descriptor descriptor) {
        descriptors.add(descriptor);
        return descriptor.path();
    }

    private static BasicFileAttributes attributes(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    private static Owner owner(Path file) throws IOException {
        return new Owner((int) Files.getAttribute(file, "unix:uid"), (int) Files.getAttribute(file, "unix:gid"));
    }

    /** Makes the tree the root of the namespace. This ends the thread's work. */
    void pivot() throws IOException {
        close();
        MountCalls.pivotRoot(top);
    }

    @Override
    public void close() {
        for (Descriptor descriptor : descriptors) {
            descriptor.close();
        }
        descriptors.clear();
    }
}
