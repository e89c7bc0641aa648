package dev.steppe.client.artifact;

import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.TaskFiles;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks archives into one directory, and refuses entries that lead out of it. Owned by one thread. */
final class ArchiveExtractor {
    private static final long MAX_BYTES = 64L << 30;
    private static final int ENTRIES_MAX = 1_000_000;
    private static final int DEFAULT_MODE = 0755; // Java shows no permissions of zip entries.

    private final TaskFiles files;
    private final Path root;
    private long writtenBytes;
    private int entryCount;

    ArchiveExtractor(TaskFiles files, Path root) {
        this.files = files;
        this.root = root;
    }

    void extract(Path archive, ArchiveKind kind) throws IOException, ArtifactFault {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(archive))) {
            switch (kind) {
                case TAR -> tar(in);
                case TAR_GZ -> tar(new BufferedInputStream(new GZIPInputStream(in)));
                case ZIP -> zip(in);
                case NONE -> throw ArtifactFault.lasting(archive + " is no archive");
            }
        } catch (InvalidPathException e) {
            throw ArtifactFault.lasting("the archive has an entry whose name is no path: " + e.getReason());
        }
        if (entryCount == 0) {
            throw ArtifactFault.lasting(
                    "the archive has no entries; it is empty, or of another kind than its name says");
        }
    }

    private void zip(InputStream in) throws IOException, ArtifactFault {
        try (ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    directory(entry.getName());
                } else {
                    file(entry.getName(), zip, DEFAULT_MODE);
                }
            }
        }
    }

    private void tar(InputStream in) throws IOException, ArtifactFault {
        TarReader tar = new TarReader(in);
        for (TarReader.Entry entry = tar.next(); entry != null; entry = tar.next()) {
            switch (entry.kind()) {
                case DIRECTORY -> directory(entry.name());
                case FILE -> file(entry.name(), tar.content(), entry.mode());
                case SYMBOLIC_LINK -> symbolicLink(entry.name(), entry.target());
                case HARD_LINK -> hardLink(entry.name(), entry.target());
                case OTHER ->
                    throw ArtifactFault.lasting("the archive contains \"" + entry.name()
                            + "\", which is neither a file, a directory nor a link");
            }
        }
    }

    private void directory(String name) throws IOException, ArtifactFault {
        files.createDirectories(counted(name));
    }

    private void file(String name, InputStream content, int mode) throws IOException, ArtifactFault {
        files.write(
                counted(name),
                mode,
                Owner.NONE,
                out -> writtenBytes += BoundedCopy.copy(content, out, MAX_BYTES - writtenBytes));
    }

    private void symbolicLink(String name, String target) throws IOException, ArtifactFault {
        files.createSymbolicLink(counted(name), Path.of(target));
    }

    private void hardLink(String name, String target) throws IOException, ArtifactFault {
        files.createLink(counted(name), below(target));
    }

    private Path counted(String name) throws IOException, ArtifactFault {
        entryCount++;
        if (entryCount > ENTRIES_MAX) {
            throw ArtifactFault.lasting("an archive has more than " + ENTRIES_MAX + " entries, which is the limit");
        }
        return below(name);
    }

    private Path below(String name) throws EscapingPathException {
        Path path = root.resolve(name).normalize();
        if (!path.startsWith(root)) {
            throw new EscapingPathException(name);
        }
        return path;
    }
}
