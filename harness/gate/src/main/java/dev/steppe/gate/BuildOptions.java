package dev.steppe.gate;

import dev.steppe.base.OperatingFault;
import dev.steppe.gate.compare.ForkSide;
import dev.steppe.gate.run.BenchmarksPath;
import dev.steppe.gate.run.LoadForks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that name the two builds. */
final class BuildOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--base",
            paramLabel = "BUILD",
            description = "The build before the change: a jar with benchmarks, or a class path such as"
                    + " target/classes:lib/*. With --load: steppe.jar, or the launcher of a package.")
    private @Nullable String base;

    @Option(names = "--head", paramLabel = "BUILD", description = "The build with the change, in the same way.")
    private @Nullable String head;

    @Option(
            names = "--allow-missing-base",
            description = "If the base build does not exist or has no benchmarks, only check that the head build runs.")
    private boolean isBaseOptional;

    @Option(
            names = "--dry-run",
            description = "Compare one build with itself, print how much the results vary, and propose thresholds.")
    private boolean isDryRun;

    private String baseFault = "";

    /** Makes a build of the files that an option names. */
    @FunctionalInterface
    private interface Opener<T> {
        T open(List<Path> elements) throws OperatingFault, IOException;
    }

    boolean isDryRun() {
        return isDryRun;
    }

    /** Why the builds that were opened last lack the base; empty if they have it. */
    String baseFault() {
        return baseFault;
    }

    Map<ForkSide, BenchmarksPath> benchmarks() throws OperatingFault, IOException {
        return open(BenchmarksPath::open);
    }

    Map<ForkSide, Path> programs() throws OperatingFault, IOException {
        return open(elements -> {
            Path program = elements.get(0);
            if (elements.size() > 1
                    || Files.isDirectory(program)
                    || !(LoadForks.isJar(program) || Files.isExecutable(program))) {
                throw usage("--load cannot start " + program + ": name steppe.jar alone, or bin/steppe of a package");
            }
            return program;
        });
    }

    private <T> Map<ForkSide, T> open(Opener<T> opener) throws OperatingFault, IOException {
        Map<ForkSide, T> builds = new EnumMap<>(ForkSide.class);
        T ofHead = opener.open(
                elements("--head", given("--head", head == null && isDryRun ? base : head), ": name a readable file"));
        builds.put(ForkSide.HEAD, ofHead);
        if (isDryRun) {
            builds.put(ForkSide.BASE, ofHead);
            return builds;
        }
        String path = given("--base", base);
        try {
            String advice = isBaseOptional ? "" : ": name a readable file, or add --allow-missing-base";
            builds.put(ForkSide.BASE, opener.open(elements("--base", path, advice)));
        } catch (OperatingFault | ParameterException fault) {
            if (!isBaseOptional) {
                throw fault;
            }
            baseFault = String.valueOf(fault.getMessage());
        }
        return builds;
    }

    private String given(String option, @Nullable String value) {
        if (value == null) {
            throw usage(
                    "the option " + option + " is missing: name the jar of " + (isDryRun ? "a build" : "each build"));
        }
        return value;
    }

    private List<Path> elements(String option, String path, String advice) throws IOException {
        List<Path> elements = path.isEmpty() ? List.of() : BenchmarksPath.elements(path);
        if (elements.isEmpty()) {
            throw usage(option + ": " + (path.isEmpty() ? "the name is empty" : path + " names no jar") + advice);
        }
        for (Path element : elements) {
            if (!Files.isReadable(element)) {
                throw usage(option + ": cannot read " + element + advice);
            }
        }
        return elements;
    }

    private ParameterException usage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
