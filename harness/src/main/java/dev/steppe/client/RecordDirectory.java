package dev.steppe.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The records of a client on its disk, as {@link CheckedFile}s. */
final class RecordDirectory implements RecordFiles {
    private final Path directory;

    /** @param directory is created; only the client's user can read it */
    RecordDirectory(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    }

    @Override
    public List<String> folders() throws IOException {
        return children(directory).stream()
                .filter(Files::isDirectory)
                .map(folder -> folder.getFileName().toString())
                .toList();
    }

    @Override
    public Optional<byte[]> read(String folder, String file) throws IOException {
        Path path = directory.resolve(folder).resolve(file);
        return Files.exists(path) ? Optional.of(CheckedFile.read(path)) : Optional.empty();
    }

    @Override
    public void write(String folder, String file, byte[] content, boolean isForced) throws IOException {
        Path own = directory.resolve(folder);
        if (!Files.isDirectory(own)) {
            Files.createDirectories(own);
        }
        CheckedFile.write(own.resolve(file), content, isForced);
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
