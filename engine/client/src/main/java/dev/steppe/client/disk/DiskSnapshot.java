package dev.steppe.client.disk;

import dev.steppe.client.archive.ArchiveExtractor;
import dev.steppe.client.archive.ArchiveReader;
import dev.steppe.client.archive.DirectoryArchive;
import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.files.ConfinedDirectory.Location;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.model.job.TaskGroup;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * The data of an allocation that outlive it: {@code alloc/data} and the {@code local} of each task. Moves them between
 * the directories of one node, and sends and receives them as a tar. A step that a crash has cut short can be repeated.
 * Calls block; any thread.
 */
public final class DiskSnapshot {
    /** Holds {@code incoming}, which becomes {@code received} when it is whole. */
    private static final String STAGING = TaskFiles.STAGING_PREFIX + "migration";

    private static final int ENTRIES_MAX = 10_000_000;

    /** An allocation may be replaced while it takes the data over; the next one must see all of them, or none. */
    private static final Object MOVE = new Object();

    private final TaskDirectories directories;
    private final TaskGroup group;

    /** Creates the directories of the allocation's tasks, as their setup would. */
    public interface Skeleton {
        void create() throws IOException;
    }

    public DiskSnapshot(TaskDirectories directories, TaskGroup group) {
        this.directories = directories;
        this.group = group;
    }

    /** False for an allocation that ended before it had data. */
    public boolean exists() {
        return Files.isDirectory(directories.shared());
    }

    /** Writes the tar. Does not close {@code out}. */
    public void writeTo(OutputStream out) throws IOException {
        DirectoryArchive.write(directories.root(), presentIn(directories.root()), out);
    }

    /** The directories of this snapshot that {@code root} has; a task may have removed one, or put a link there. */
    private List<Path> presentIn(Path root) throws IOException {
        List<Path> all = new ArrayList<>(List.of(directories.shared().resolve("data")));
        group.tasks().forEach(task -> all.add(directories.of(task.name()).local()));
        ConfinedDirectory confined = ConfinedDirectory.of(root, path -> true);
        List<Path> present = new ArrayList<>();
        for (Path absolute : all) {
            Path path = directories.root().relativize(absolute);
            if (isDirectory(confined, path)) {
                present.add(path);
            }
        }
        return present;
    }

    private static boolean isDirectory(ConfinedDirectory confined, Path path) throws IOException {
        try (Location found = confined.locateLink(path)) {
            return found.path().equals(path) && found.attributes().isDirectory();
        } catch (NoSuchFileException | NotDirectoryException | EscapingPathException absent) {
            return false;
        }
    }

    /** Takes the data out of another allocation of this node; false if that never had any. */
    public boolean takeFrom(TaskDirectories other, Skeleton skeleton) throws IOException {
        synchronized (MOVE) {
            boolean hasData = new DiskSnapshot(other, group).exists();
            if (hasData) {
                moveFrom(other.root(), skeleton);
            }
            return hasData;
        }
    }

    private void moveFrom(Path root, Skeleton skeleton) throws IOException {
        skeleton.create();
        ConfinedDirectory source = ConfinedDirectory.of(root, path -> true);
        ConfinedDirectory target = ConfinedDirectory.of(directories.root(), path -> true);
        for (Path path : presentIn(root)) {
            try (Location from = source.locateLink(path);
                    Location to = target.locateLink(path)) {
                from.parent().move(from.name(), to.parent(), to.name()); // in place of the empty directory
            }
        }
    }

    /** Unpacks a tar where no task sees it; {@link #takeReceived} follows. It may fill the disk, no more. */
    public void receive(InputStream tar) throws IOException {
        Path staging = directories.root().resolve(STAGING);
        FileTree.delete(staging);
        Files.createDirectories(directories.root());
        Files.setPosixFilePermissions(directories.root(), PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createDirectory(
                staging, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path incoming = Files.createDirectory(staging.resolve("incoming"));
        boolean isRoot = Owner.of(incoming).uid() == 0;
        try (TaskFiles files = new TaskFiles(incoming)) {
            ArchiveExtractor extractor = new ArchiveExtractor(files, files.resolve("."), "", isRoot);
            new ArchiveReader(DiskUsage.freeBytes(staging), ENTRIES_MAX, extractor).readTar(tar);
        } catch (IOException | RuntimeException e) {
            FileTree.delete(staging);
            throw e;
        }
        Files.move(incoming, staging.resolve("received"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Takes the data of a tar that was received as a whole; false if there is none. */
    public boolean takeReceived(Skeleton skeleton) throws IOException {
        Path received = directories.root().resolve(STAGING).resolve("received");
        synchronized (MOVE) {
            boolean isReceived = Files.isDirectory(received);
            if (isReceived) {
                moveFrom(received, skeleton);
            }
            return isReceived;
        }
    }
}
