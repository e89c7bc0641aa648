package dev.steppe.gate.run;

import java.io.File;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds a {@code java} for the benchmarks. The runtime in Steppe's packages has only the modules that Steppe needs. */
public final class JavaRuntime {
    private JavaRuntime() {}

    /** The program that runs this JVM. */
    public static Path own() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    /** If this JVM lacks modules of Java SE, the java of {@code JAVA_HOME}, or else of the {@code PATH}. */
    public static Optional<Path> moreComplete() {
        if (ModuleFinder.ofSystem().find("java.se").isPresent()) {
            return Optional.empty();
        }
        List<Path> candidates = new ArrayList<>();
        Optional.ofNullable(System.getenv("JAVA_HOME")).ifPresent(home -> candidates.add(Path.of(home, "bin", "java")));
        for (String directory : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            candidates.add(Path.of(directory, "java"));
        }
        return candidates.stream()
                .filter(java -> java.isAbsolute() && Files.isExecutable(java) && !java.equals(own()))
                .findFirst();
    }
}
