package dev.steppe.client.archive;

import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.TaskFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Writes entries into one directory, and refuses those that lead out of it. A symbolic link may point anywhere: it is
 * created as it is, and {@link TaskFiles} follows none out of the task's directories. Owned by one thread.
 */
public final class ArchiveExtractor implements ArchiveReader.Receiver {
    /** A client that is not root must be able to fill a directory, and to delete it. */
    private static final int OWNER_BITS = 0700;

    private final TaskFiles files;
    private final Path root;
    private final Path subdirectory;
    private final boolean keepsOwners;
    private int writtenCount;

    /**
     * An extractor into {@code root}, which is a path of {@code files}.
     *
     * @param subdirectory of the archive, whose content alone is written; a name may be {@code *}; empty for all
     * @param keepsOwners false if everything is to belong to the task
     */
    public ArchiveExtractor(TaskFiles files, Path root, String subdirectory, boolean keepsOwners) {
        this.files = files;
        this.root = root;
        this.subdirectory = root.resolve(subdirectory).normalize();
        this.keepsOwners = keepsOwners;
    }

    /** How many entries were within the subdirectory. */
    public int writtenCount() {
        return writtenCount;
    }

    @Override
    public void accept(ArchiveEntry entry, InputStream content) throws IOException {
        try {
            Path path = place(entry.name());
            if (path != null) {
                write(entry, path, content);
                writtenCount++;
            }
        } catch (InvalidPathException e) {
            throw new UnfitContentException("the archive has an entry whose name is no path: " + e.getReason());
        }
    }

    private void write(ArchiveEntry entry, Path path, InputStream content) throws IOException {
        Owner owner = keepsOwners ? entry.owner() : Owner.NONE;
        switch (entry.kind()) {
            case DIRECTORY -> files.createDirectories(path, entry.mode() | OWNER_BITS, owner);
            case FILE -> {
                Path staged = files.temporary();
                Files.copy(content, staged);
                Files.setLastModifiedTime(staged, entry.modified());
                files.place(staged, path, entry.mode(), owner);
            }
            case SYMBOLIC_LINK -> files.createSymbolicLink(path, Path.of(entry.target()));
            case HARD_LINK -> {
                Path existing = place(entry.target());
                if (existing == null) {
                    throw new UnfitContentException(
                            entry.name() + " is a hard link to a file outside the subdirectory");
                }
                files.createLink(path, existing);
            }
        }
    }

    /** Where an entry is written; null if it is not in the subdirectory. */
    private @Nullable Path place(String name) throws EscapingPathException {
        Path path = Path.of(root.toString(), name).normalize(); // An absolute name is taken as a relative one.
        if (!path.startsWith(root)) {
            throw new EscapingPathException(name);
        }
        int depth = subdirectory.getNameCount();
        for (int i = root.getNameCount(); i < depth; i++) {
            Path wanted = subdirectory.getName(i);
            if (i >= path.getNameCount() || !(wanted.toString().equals("*") || wanted.equals(path.getName(i)))) {
                return null;
            }
        }
        if (path.getNameCount() > depth) {
            return root.resolve(path.subpath(depth, path.getNameCount()));
        }
        return null; // The destination itself, which keeps its own mode.
    }
}
