package dev.steppe.benchmarks.api;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the name of a program that {@link MeasuredAgent} will start; rejects one that does not exist. */
final class AgentProgram implements ITypeConverter<Path> {
    static final String DESCRIPTION =
            "A steppe.jar, the launcher steppe of a package, or nomad. Repeat the option to compare programs.";

    @Override
    public Path convert(String name) {
        Path program = Path.of(name);
        boolean isSearched = program.getParent() == null && !name.endsWith(".jar");
        Stream<Path> candidates = isSearched
                ? Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .map(directory -> Path.of(directory, name))
                : Stream.of(program);
        if (candidates.noneMatch(Files::isRegularFile)) {
            throw new TypeConversionException(
                    "cannot find " + name + ": name a steppe.jar, the launcher steppe, or nomad");
        }
        return program;
    }
}
