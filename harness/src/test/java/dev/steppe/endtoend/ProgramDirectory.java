package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cli.SteppeMain;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where the program {@code steppe} is: in the package, if this build has made it, or for the classes of this build. */
public final class ProgramDirectory {
    private ProgramDirectory() {}

    /**
     * Finds it.
     *
     * @param scratch where a program for the classes is written
     */
    public static Path find(Path scratch) throws IOException, InterruptedException {
        try (Stream<Path> packages = Files.find(
                Path.of("target"),
                4,
                (path, file) -> path.endsWith(Path.of("bin", "steppe")) && file.isRegularFile())) {
            Path built = packages.findFirst().orElse(null);
            if (built != null) {
                Path place = built.toAbsolutePath().getParent();
                if (Files.exists(place.resolveSibling(Path.of("runtime", "lib", "steppe.aot")))) {
                    return place; // The package brings its archive.
                }
                Process archive = new ProcessBuilder(
                                place.resolve("steppe-archive").toString())
                        .inheritIO()
                        .start();
                assertEquals(0, archive.waitFor());
                return place;
            }
        }
        String flags = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> flag.startsWith("--add") || flag.startsWith("-XX:+Ignore"))
                .collect(Collectors.joining(" "));
        Path program = Files.createDirectories(scratch.resolve("bin")).resolve("steppe");
        Files.writeString(program, """
                #!/bin/sh
                usual="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms32m"
                exec "%s/bin/java" %s $usual $STEPPE_JAVA_OPTIONS -cp "%s" %s "$@"
                """.formatted(
                        System.getProperty("java.home"),
                        flags,
                        System.getProperty("java.class.path"),
                        SteppeMain.class.getName()));
        assertTrue(program.toFile().setExecutable(true));
        return program.getParent();
    }
}
