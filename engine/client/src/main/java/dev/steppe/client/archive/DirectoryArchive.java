package dev.steppe.client.archive;

import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.files.ConfinedDirectory.Location;
import dev.steppe.client.files.Owner;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * Writes directories as a tar, with modes, owners and times. Follows no link and enters no mount; sockets, pipes and
 * devices are left out. Owned by one thread.
 */
public final class DirectoryArchive {
    /** Each level holds a directory open. */
    private static final int DEPTH_MAX = 256;

    private final Path root;
    private final ConfinedDirectory confined;
    private final TarArchiveOutputStream tar;

    private DirectoryArchive(Path root, OutputStream out) throws IOException {
        this.root = root;
        confined = ConfinedDirectory.of(root, path -> true);
        tar = new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name());
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
    }

    /** Writes {@code directories}, which are relative to {@code root}. Does not close {@code out}. */
    public static void write(Path root, List<Path> directories, OutputStream out) throws IOException {
        DirectoryArchive archive = new DirectoryArchive(root, out);
        for (Path directory : directories) {
            try (Location top = archive.confined.locateLink(directory)) {
                archive.add(top);
            }
        }
        archive.tar.finish();
        archive.tar.flush();
    }

    private void add(Location file) throws IOException {
        PosixFileAttributes attributes = file.attributes();
        if (attributes.isOther() || confined.isMountPoint(file.path())) {
            return;
        }
        tar.putArchiveEntry(entry(file.path(), attributes));
        if (attributes.isRegularFile()) {
            try (InputStream content = Channels.newInputStream(file.openFile())) {
                content.transferTo(tar);
            }
        }
        tar.closeArchiveEntry();
        if (attributes.isDirectory()) {
            addChildren(file);
        }
    }

    private void addChildren(Location directory) throws IOException {
        if (directory.path().getNameCount() > DEPTH_MAX) {
            throw new UnfitContentException("directories are nested more than " + DEPTH_MAX + " deep");
        }
        try (SecureDirectoryStream<Path> children = directory.openDirectory()) {
            for (Path child : children) {
                Path name = child.getFileName();
                add(new Location(children, name, directory.path().resolve(name)));
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(e);
        }
    }

    /** Java reads owners by number, and links, by path only; neither reveals the content of a file. */
    private TarArchiveEntry entry(Path path, PosixFileAttributes attributes) throws IOException {
        TarArchiveEntry entry;
        if (attributes.isSymbolicLink()) {
            entry = new TarArchiveEntry(path.toString(), TarConstants.LF_SYMLINK);
            entry.setLinkName(Files.readSymbolicLink(root.resolve(path)).toString());
        } else if (attributes.isDirectory()) {
            entry = new TarArchiveEntry(path + "/");
        } else {
            entry = new TarArchiveEntry(path.toString());
            entry.setSize(attributes.size());
        }
        int mode = 0;
        for (PosixFilePermission permission : PosixFilePermission.values()) {
            mode = mode << 1 | (attributes.permissions().contains(permission) ? 1 : 0);
        }
        Owner owner = Owner.of(root.resolve(path));
        entry.setMode(mode);
        entry.setUserId(Integer.toUnsignedLong(owner.uid()));
        entry.setGroupId(Integer.toUnsignedLong(owner.gid()));
        entry.setLastModifiedTime(attributes.lastModifiedTime());
        return entry;
    }
}
