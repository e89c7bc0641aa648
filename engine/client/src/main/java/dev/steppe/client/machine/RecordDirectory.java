package dev.steppe.client.machine;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The records of a client on its disk, as {@link CheckedFile}s. */
public final class RecordDirectory implements RecordFiles {
    private static final System.Logger LOG = System.getLogger(RecordDirectory.class.getName());
    private static final long FORCE_DELAY_MS = 1_000;

    private final Path directory;
    private final List<Path> unforced = new ArrayList<>();

    /** Creates {@code directory}, which only the client's user can read. */
    public RecordDirectory(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    }

    @Override
    public List<String> folders() throws IOException {
        return children(directory).stream()
                .filter(child -> !Files.isRegularFile(child)) // A folder that cannot be examined is still there.
                .map(folder -> folder.getFileName().toString())
                .toList();
    }

    @Override
    public Optional<byte[]> read(String folder, String file) throws IOException {
        try {
            return Optional.of(CheckedFile.read(directory.resolve(folder).resolve(file)));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    @Override
    public void write(String folder, String file, byte[] content, boolean isForced) throws IOException {
        Path own = directory.resolve(folder);
        if (!Files.isDirectory(own)) {
            Files.createDirectories(own);
        }
        Path path = own.resolve(file);
        if (!isForced) {
            CheckedFile.overwrite(path, content);
        } else if (Files.exists(path)) {
            CheckedFile.write(path, content, true);
        } else {
            CheckedFile.write(path, content, false);
            forceSoon(path);
        }
    }

    /** A new record replaces nothing that a power cut could take with it, so no start waits for the disk. */
    private synchronized void forceSoon(Path file) {
        if (unforced.isEmpty()) {
            CompletableFuture.delayedExecutor(FORCE_DELAY_MS, TimeUnit.MILLISECONDS)
                    .execute(this::forceAll);
        }
        unforced.add(file);
    }

    private synchronized List<Path> takeUnforced() {
        List<Path> files = List.copyOf(unforced);
        unforced.clear();
        return files;
    }

    private void forceAll() {
        for (Path file : takeUnforced()) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                channel.force(true);
            } catch (IOException e) {
                LOG.log(e instanceof NoSuchFileException ? Level.DEBUG : Level.WARNING, file + " was not forced", e);
            }
        }
    }

    @Override
    public void delete(String folder) throws IOException {
        Path own = directory.resolve(folder);
        if (Files.isDirectory(own)) {
            for (Path file : children(own)) {
                Files.delete(file);
            }
            Files.delete(own);
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.sorted().toList();
        }
    }
}
