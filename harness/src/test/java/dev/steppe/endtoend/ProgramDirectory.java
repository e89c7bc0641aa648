package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cli.SteppeMain;
import dev.steppe.processes.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where the program {@code steppe} is: in the package, if this build has made it, or for the classes of this build. */
public final class ProgramDirectory {
    private static final String USER_OPTIONS = "$STEPPE_JAVA_OPTIONS";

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
        List<String> words = JavaCommand.of(SteppeMain.class)
                .options("-Xms32m", USER_OPTIONS)
                .words();
        String command = words.stream()
                .map(word -> word.equals(USER_OPTIONS) ? word : "'" + word + "'")
                .collect(Collectors.joining(" "));
        Path program = Files.createDirectories(scratch.resolve("bin")).resolve("steppe");
        Files.writeString(
                program,
                "#!/bin/sh\nexport CONSUL_HTTP_ADDR=\"${CONSUL_HTTP_ADDR:-off}\"\nexec " + command + " \"$@\"\n");
        assertTrue(program.toFile().setExecutable(true));
        return program.getParent();
    }
}
