package dev.steppe.client;

import dev.steppe.base.Api;
import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.files.ConfinedDirectory.Location;
import dev.steppe.client.files.TaskFiles;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Reads the files of an allocation for people. The client may have more rights than the tasks that wrote them, so no
 * path leads out of the allocation, and none to the secrets of a task. Any thread.
 */
@Api
public final class AllocationFiles {
    private static final Path SECRETS = Path.of("secrets");
    private static final int ENTRIES_MAX = 20_000;
    private static final Path SHARED = Path.of("alloc");

    private final Path root;

    AllocationFiles(Path root) {
        this.root = root;
    }

    /**
     * A file or directory.
     *
     * @param permissions as {@code ls} shows them, such as {@code rw-r--r--}
     */
    public record Entry(String name, boolean isDirectory, long lengthBytes, long modifiedMs, String permissions) {}

    /** The entries of a directory, ordered by name. */
    public List<Entry> list(String path) throws IOException {
        try (Location location = confined().locate(relative(path));
                SecureDirectoryStream<Path> directory = location.openDirectory()) {
            List<Entry> entries = new ArrayList<>();
            for (Path child : directory) {
                if (entries.size() == ENTRIES_MAX) {
                    throw new IOException("it has more than " + ENTRIES_MAX + " entries; list it with alloc exec");
                }
                Path name = child.getFileName();
                if (!isStaging(location.path().resolve(name))) {
                    entries.add(entry(name.toString(), new Location(directory, name, name).attributes()));
                }
            }
            entries.sort(Comparator.comparing(Entry::name));
            return entries;
        }
    }

    /** One file or directory. */
    public Entry stat(String path) throws IOException {
        try (Location location = confined().locateLink(relative(path))) {
            String name = String.valueOf(location.path().getFileName());
            return entry(name.isEmpty() ? "/" : name, location.attributes());
        }
    }

    /** Opens a regular file for reading. */
    public SeekableByteChannel open(String path) throws IOException {
        try (Location location = confined().locate(relative(path))) {
            return location.openFile();
        }
    }

    private static Entry entry(String name, PosixFileAttributes attributes) {
        return new Entry(
                name,
                attributes.isDirectory(),
                attributes.size(),
                attributes.lastModifiedTime().toMillis(),
                PosixFilePermissions.toString(attributes.permissions()));
    }

    private ConfinedDirectory confined() throws IOException {
        return ConfinedDirectory.of(root, AllocationFiles::isShown);
    }

    private static boolean isShown(Path path) {
        boolean isSecret = path.getNameCount() > 1 && path.getName(1).equals(SECRETS) && !path.startsWith(SHARED);
        return !isSecret && !isStaging(path);
    }

    private static boolean isStaging(Path path) {
        return path.toString().startsWith(TaskFiles.STAGING_PREFIX);
    }

    /** A path of a request, whose root is the allocation's directory. */
    private static Path relative(String path) throws IOException {
        if (path.indexOf('\0') < 0) {
            Path relative = Path.of(".", path).normalize();
            if (!relative.startsWith("..") && isShown(relative)) {
                return relative;
            }
        }
        throw new NoSuchFileException(path, null, "it is outside of what is shown of an allocation");
    }
}
