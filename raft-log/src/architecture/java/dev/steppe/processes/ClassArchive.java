package dev.steppe.processes;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * An archive of parsed and linked classes (AppCDS), which spares a child JVM much of its start.
 *
 * <p>A module has an archive if its tests have the program {@value #TRAINING}, which does what its children do. The JVM
 * archives no folders, so the archive comes with jars of them. The tests' own folders follow the jars unarchived: a
 * changed test needs no new archive. All lies in {@code target/class-archive/KEY}, where the key is a hash of the JDK
 * and the classes. The first JVM that needs the archive makes it, while the others wait for a file lock.
 *
 * <p>An archive pays from about ten children on. So Maven sets {@code steppe.test.archive} to false, except for the
 * system tests and the extended tests.
 */
final class ClassArchive {
    private static final String TRAINING = "dev.steppe.cli.ChildTraining";
    private static final Path ROOT = Path.of("target", "class-archive").toAbsolutePath();
    private static final long STEP_TIMEOUT_S = 300;

    private static CompletableFuture<Optional<ClassArchive>> shared;

    private final List<Path> archived = new ArrayList<>();
    private final List<String> unarchived = new ArrayList<>();
    private final Path folder;

    private ClassArchive() throws IOException {
        for (String entry : JavaCommand.ownClassPath().split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (entry.isEmpty() || path.endsWith("test-classes") || !Files.exists(path)) {
                unarchived.add(entry);
            } else {
                archived.add(path.toAbsolutePath());
            }
        }
        folder = ROOT.resolve(key());
    }

    /** Makes the archive before a test class, where no test's timeout counts the wait. */
    static final class Preparation implements BeforeAllCallback {
        @Override
        public void beforeAll(ExtensionContext context) {
            get();
        }
    }

    static boolean isWanted() {
        return Boolean.parseBoolean(System.getProperty("steppe.test.archive", "true"))
                && ClassLoader.getSystemResource(TRAINING.replace('.', '/') + ".class") != null;
    }

    /** The archive of this JVM's class path; empty if none is wanted or it could not be made. */
    static synchronized Optional<ClassArchive> get() {
        if (shared == null) {
            // On a thread of its own, since the interrupt of a test that times out would release the file lock.
            shared = CompletableFuture.supplyAsync(
                    () -> isWanted() ? open() : Optional.empty(), task -> new Thread(task, "class-archive").start());
        }
        return shared.join();
    }

    private static Optional<ClassArchive> open() {
        try (FileChannel lock = FileChannel.open(
                Files.createDirectories(ROOT.getParent()).resolve("class-archive.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            ClassArchive archive = new ClassArchive();
            lock.lock();
            if (!Files.exists(archive.file())) {
                archive.make();
            }
            return Optional.of(archive);
        } catch (IOException | UncheckedIOException | InterruptedException fault) {
            // Only the test of the archive fails for this.
            System.getLogger("dev.steppe").log(Level.WARNING, "child JVMs start without a class archive", fault);
            return Optional.empty();
        }
    }

    /** Replaces this JVM's class path; further entries may follow it. */
    String classPath() {
        return String.join(
                File.pathSeparator,
                Stream.concat(jars().stream(), unarchived.stream()).toList());
    }

    /** A JVM whose options do not fit the archive ignores it, and would say so in the output that the test reads. */
    List<String> options() {
        return List.of("-XX:SharedArchiveFile=" + file(), "-Xlog:disable");
    }

    private Path file() {
        return folder.resolve("classes.jsa");
    }

    private List<String> jars() {
        return archived.stream().map(entry -> jarOf(entry).toString()).toList();
    }

    private Path jarOf(Path entry) {
        return Files.isDirectory(entry) ? folder.resolve(archived.indexOf(entry) + ".jar") : entry;
    }

    /** Folders count by their content. Jars are used in place, and count by what the JVM checks of them. */
    private String key() throws IOException {
        MessageDigest digest = sha256();
        add(digest, JavaCommand.tool("java"), Runtime.version(), JavaCommand.ownModuleOptions(), ROOT, archived);
        for (Path entry : archived) {
            if (!Files.isDirectory(entry)) {
                add(digest, Files.size(entry), Files.getLastModifiedTime(entry));
                continue;
            }
            for (Path file : below(entry)) {
                byte[] content = contentOf(file);
                add(digest, file, content.length);
                digest.update(content);
            }
        }
        return HexFormat.of().formatHex(digest.digest(), 0, 8);
    }

    private static void add(MessageDigest digest, Object... values) {
        digest.update(List.of(values).toString().getBytes(StandardCharsets.UTF_8));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** The archive appears last and at once, so its presence shows that the folder is complete. */
    private void make() throws IOException, InterruptedException {
        Files.createDirectories(ROOT);
        for (Path old : below(ROOT).stream().sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(old);
        }
        Files.createDirectory(folder);
        for (Path entry : archived) {
            if (Files.isDirectory(entry)) {
                pack(entry, jarOf(entry));
            }
        }
        Path list = folder.resolve("classes.txt");
        Path unfinished = folder.resolve("unfinished.jsa");
        run(JavaCommand.of(TRAINING)
                .withoutArchive()
                .classPath(classPath())
                .options("-XX:DumpLoadedClassList=" + list)
                .arguments(Files.createDirectory(folder.resolve("training"))));
        run(JavaCommand.of(TRAINING)
                .withoutArchive()
                .classPath(String.join(File.pathSeparator, jars()))
                .options("-Xshare:dump", "-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + unfinished));
        Files.move(unfinished, file(), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void pack(Path classes, Path jar) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            for (Path file : below(classes)) {
                String name = classes.relativize(file).toString().replace(File.separatorChar, '/');
                zip.putNextEntry(new ZipEntry(Files.isDirectory(file) ? name + "/" : name));
                zip.write(contentOf(file));
            }
        }
    }

    private static List<Path> below(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.skip(1).sorted().toList();
        }
    }

    private static byte[] contentOf(Path file) throws IOException {
        return Files.isDirectory(file) ? new byte[0] : Files.readAllBytes(file);
    }

    private void run(JavaCommand command) throws IOException, InterruptedException {
        Path log = folder.resolve("log");
        Process process = command.builder()
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!process.waitFor(STEP_TIMEOUT_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException(command.words() + " failed:\n" + Files.readString(log));
        }
    }
}
