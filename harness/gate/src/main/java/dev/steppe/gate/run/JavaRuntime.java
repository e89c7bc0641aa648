package dev.steppe.gate.run;

import java.io.File;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds a {@code java} for the benchmarks. The runtime in Steppe's packages has only the modules that Steppe needs. */
public final class JavaRuntime {
    private static final String PROGRAM = System.getProperty("os.name", "").startsWith("Windows") ? "java.exe" : "java";

    private JavaRuntime() {}

    /** The program that runs this JVM. */
    public static Path own() {
        return Path.of(System.getProperty("java.home"), "bin", PROGRAM);
    }

    /** If this JVM lacks modules of Java SE, the java of {@code JAVA_HOME}, or else of the {@code PATH}. */
    public static Optional<Path> moreComplete() {
        if (ModuleFinder.ofSystem().find("java.se").isPresent()) {
            return Optional.empty();
        }
        // On Windows, Path.of throws for an entry with quotes.
        List<File> candidates = new ArrayList<>();
        Optional.ofNullable(System.getenv("JAVA_HOME"))
                .ifPresent(home -> candidates.add(new File(new File(home, "bin"), PROGRAM)));
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        for (String directory : path.split(File.pathSeparator, -1)) {
            candidates.add(new File(directory, PROGRAM));
        }
        return candidates.stream()
                .filter(java -> java.isAbsolute() && java.isFile() && java.canExecute())
                .map(File::toPath)
                .filter(java -> !java.equals(own()))
                .findFirst();
    }
}
