package dev.steppe.client;

import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Reads the files of an allocation for people. The client may have more rights than the tasks that wrote them, so
 * symbolic links are not followed, whenever a task may put them there, and the secrets of tasks are not shown. Any
 * thread.
 */
public final class AllocationFiles {
    private static final String SECRETS = "secrets";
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
        try (SecureDirectoryStream<Path> directory = directory(names(path))) {
            List<Entry> entries = new ArrayList<>();
            for (Path child : directory) {
                if (entries.size() == ENTRIES_MAX) {
                    throw new IOException("it has more than " + ENTRIES_MAX + " entries; list it with alloc exec");
                }
                entries.add(entry(directory, child.getFileName()));
            }
            entries.sort(Comparator.comparing(Entry::name));
            return entries;
        }
    }

    /** One file or directory. */
    public Entry stat(String path) throws IOException {
        List<Path> names = names(path);
        if (names.isEmpty()) {
            try (SecureDirectoryStream<Path> directory = directory(names)) {
                PosixFileAttributes attributes = directory
                        .getFileAttributeView(PosixFileAttributeView.class)
                        .readAttributes();
                return entry("/", attributes);
            }
        }
        try (SecureDirectoryStream<Path> parent = directory(names.subList(0, names.size() - 1))) {
            return entry(parent, names.get(names.size() - 1));
        }
    }

    /** Opens a regular file for reading. */
    public SeekableByteChannel open(String path) throws IOException {
        List<Path> names = names(path);
        if (names.isEmpty()) {
            throw new IOException("/ is a directory");
        }
        try (SecureDirectoryStream<Path> parent = directory(names.subList(0, names.size() - 1))) {
            Path name = names.get(names.size() - 1);
            PosixFileAttributes attributes = attributes(parent, name);
            if (attributes.isDirectory()) {
                throw new IOException(path + " is a directory");
            }
            RegularFiles.refuseSpecial(path, attributes);
            return parent.newByteChannel(name, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
        }
    }

    private static Entry entry(SecureDirectoryStream<Path> directory, Path name) throws IOException {
        return entry(name.toString(), attributes(directory, name));
    }

    private static PosixFileAttributes attributes(SecureDirectoryStream<Path> directory, Path name) throws IOException {
        return directory
                .getFileAttributeView(name, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .readAttributes();
    }

    private static Entry entry(String name, PosixFileAttributes attributes) {
        return new Entry(
                name,
                attributes.isDirectory(),
                attributes.size(),
                attributes.lastModifiedTime().toMillis(),
                PosixFilePermissions.toString(attributes.permissions()));
    }

    /** The parts of a path; refuses those that lead upwards or to secrets. */
    private List<Path> names(String path) throws IOException {
        List<Path> names = new ArrayList<>();
        for (String part : path.split("/", -1)) {
            if (part.isEmpty() || part.equals(".")) {
                continue;
            }
            boolean isSecret =
                    names.size() == 1 && part.equals(SECRETS) && !names.get(0).equals(SHARED);
            if (part.equals("..") || part.indexOf('\0') >= 0 || isSecret) {
                throw new NoSuchFileException(path, null, "it is outside of what is shown of an allocation");
            }
            names.add(Path.of(part));
        }
        return names;
    }

    /** Opens each directory from the one above it, so that nothing can be exchanged in between. */
    @SuppressWarnings("StreamResourceLeak") // The caller closes the last of them.
    private SecureDirectoryStream<Path> directory(List<Path> names) throws IOException {
        SecureDirectoryStream<Path> directory = secure(Files.newDirectoryStream(root));
        for (Path name : names) {
            SecureDirectoryStream<Path> parent = directory;
            try (parent) {
                RegularFiles.refuseSpecial(name.toString(), attributes(parent, name));
                directory = parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS);
            }
        }
        return directory;
    }

    private static SecureDirectoryStream<Path> secure(DirectoryStream<Path> directory) throws IOException {
        if (directory instanceof SecureDirectoryStream<Path> secure) {
            return secure;
        }
        directory.close();
        throw new IOException("this platform cannot read directories without following links");
    }
}
