package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cli.SteppeMain;
import dev.steppe.processes.JavaCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Where the program {@code steppe} is: in the unpacked package that {@code -Dsteppe.package=FOLDER} names, or else in a
 * script for the classes of this build.
 */
public final class ProgramDirectory {
    private static final String USER_OPTIONS = "$STEPPE_JAVA_OPTIONS";
    private static final Path LAUNCHER = Path.of("src", "dist", "bin", "steppe");

    private static boolean isPackageChecked;

    private ProgramDirectory() {}

    /**
     * Finds it. Fails if the named package is of another build.
     *
     * @param scratch where a script for the classes is written
     */
    public static synchronized Path find(Path scratch) throws IOException {
        String named = System.getProperty("steppe.package", "");
        if (named.isEmpty()) {
            return ofClasses(scratch);
        }
        Path home = Path.of(named).toAbsolutePath();
        if (!isPackageChecked) {
            checkIsOfThisBuild(home);
            isPackageChecked = true;
        }
        return home.resolve("bin");
    }

    /** Compares the launcher and each of Steppe's files in the jar. A new class shows in the class that uses it. */
    static void checkIsOfThisBuild(Path home) throws IOException {
        Path launcher = home.resolve(Path.of("bin", "steppe"));
        Path jar = home.resolve(Path.of("lib", "steppe.jar"));
        assertTrue(
                Files.exists(launcher) && Files.exists(jar),
                "-Dsteppe.package names " + home + ", which lacks bin/steppe or lib/steppe.jar");
        String stale = "the package " + home + " is of another build: build it again, or omit -Dsteppe.package. ";
        String script = Files.readString(launcher);
        assertTrue(
                Stream.of(Files.readString(LAUNCHER).split("@flags@", -1)).allMatch(script::contains),
                stale + "It differs in bin/steppe");
        try (ZipFile files = new ZipFile(jar.toFile())) {
            for (ZipEntry file : Collections.list(files.entries())) {
                if (file.getName().startsWith("dev/steppe/") && !file.isDirectory()) {
                    assertTrue(isOnClassPath(file), stale + "It differs in " + file.getName());
                }
            }
        }
    }

    private static boolean isOnClassPath(ZipEntry file) throws IOException {
        try (InputStream own = ClassLoader.getSystemResourceAsStream(file.getName())) {
            if (own == null) {
                return false;
            }
            CRC32 checksum = new CRC32();
            checksum.update(own.readAllBytes());
            return checksum.getValue() == file.getCrc();
        }
    }

    /** Writes the script for the classes into {@code scratch}. It starts sooner than a package without its cache. */
    public static Path ofClasses(Path scratch) throws IOException {
        List<String> words = JavaCommand.of(SteppeMain.class)
                .options("-Xms32m", USER_OPTIONS)
                .words();
        String command = words.stream()
                .map(word -> word.equals(USER_OPTIONS) ? word : "'" + word + "'")
                .collect(Collectors.joining(" "));
        Path program = Files.createDirectories(scratch.resolve("bin")).resolve("steppe");
        Files.writeString(
                program,
                "#!/bin/sh\nexport CONSUL_HTTP_ADDR=\"${CONSUL_HTTP_ADDR:-off}\" STEPPE_SERVER_WARM_UP=false\nexec "
                        + command + " \"$@\"\n");
        assertTrue(program.toFile().setExecutable(true));
        return program.getParent();
    }
}
