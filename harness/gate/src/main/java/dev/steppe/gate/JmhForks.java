package dev.steppe.gate;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.base.OperatingFault;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** Runs the benchmarks of two jars, each fork in a process of its own, until the time for the gate is over. */
public final class JmhForks implements ForkRunner {
    /** A name, since the class needs JMH, which is not here. */
    private static final String PROFILER = JmhForks.class.getPackageName() + ".ProcessorTimeProfiler";

    private static final long LIST_MAX_MS = 60_000;
    private static final long CALM_WAIT_MAX_MS = 30_000;
    private static final long LOAD_SAMPLE_MS = 1_000;
    /** A JMH refuses to run beside another one. Here {@link MachineLoad} notices whether others disturb. */
    private static final String UNLOCKED = "-Djmh.ignoreLock=true";

    private static final String LIST_HEAD = "Benchmarks:";

    private final Path java;
    private final BenchmarksJar base;
    private final BenchmarksJar head;
    private final GateConfig config;
    private final Path directory;
    private final Path profiler;
    private final MachineLoad load = new MachineLoad();
    private final long startNs = System.nanoTime();

    /**
     * The time begins now.
     *
     * @param java the program that starts the benchmarks
     * @param directory for temporary files
     */
    public JmhForks(Path java, BenchmarksJar base, BenchmarksJar head, GateConfig config, Path directory)
            throws IOException {
        this.java = java;
        this.base = base;
        this.head = head;
        this.config = config;
        this.directory = directory;
        profiler = directory.resolve("profiler");
        copyProfiler();
    }

    /** Makes the profiler available to the benchmarks, without anything else that could be in their way. */
    private void copyProfiler() throws IOException {
        String name = PROFILER.replace('.', '/') + ".class";
        try (InputStream code = JmhForks.class.getClassLoader().getResourceAsStream(name)) {
            Path file = profiler.resolve(name);
            Files.createDirectories(file.getParent());
            Files.copy(Objects.requireNonNull(code, name), file, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /**
     * The full names of the benchmarks that JMH selects from the jar of this side.
     *
     * @throws IllegalArgumentException if JMH does not understand which benchmarks to include
     */
    public SortedSet<String> list(ForkSide side) throws OperatingFault, IOException, InterruptedException {
        List<String> command = command(side);
        command.add("-l");
        if (!config.include().isEmpty()) {
            command.add(config.include());
        }
        Integer exitCode = ChildProcesses.run(command, log(), LIST_MAX_MS);
        List<String> lines = lines();
        int headAt = lines.indexOf(LIST_HEAD);
        if (lines.stream().anyMatch(line -> line.contains(PatternSyntaxException.class.getName()))) {
            throw new IllegalArgumentException(
                    config.include() + " is no regular expression: correct it, or put a backslash before brackets");
        }
        if (exitCode == null || exitCode != 0 || headAt < 0) {
            throw new OperatingFault(jar(side) + " does not list its benchmarks: " + reason(lines));
        }
        TreeSet<String> names = new TreeSet<>(lines.subList(headAt + 1, lines.size()));
        names.removeIf(String::isBlank);
        return names;
    }

    @Override
    public @Nullable Fork run(ForkSide side, String benchmark)
            throws OperatingFault, IOException, InterruptedException {
        Path results = directory.resolve("jmh-result.json");
        List<String> command = command(side);
        command.add("^\\Q" + benchmark + "\\E$");
        command.addAll(List.of("-f", "1", "-rf", "json", "-rff", results.toString()));
        command.addAll(List.of("-prof", "gc", "-prof", PROFILER));
        defaultArguments().forEach((name, value) -> {
            if (!config.arguments().contains(name)) {
                command.addAll(List.of(name, value));
            }
        });
        command.addAll(config.arguments());
        Files.deleteIfExists(results);
        load.othersPct();
        Integer exitCode = ChildProcesses.run(command, log(), Math.max(0, remainingMs()));
        double othersPct = load.othersPct();
        if (exitCode == null) {
            return null;
        }
        if (exitCode != 0 || !Files.exists(results)) {
            throw new OperatingFault("the benchmark " + benchmark + " of " + jar(side) + " failed: " + reason(lines()));
        }
        return new Fork(new ObjectMapper().readTree(results.toFile()), othersPct);
    }

    private Map<String, String> defaultArguments() {
        GateConfig.Effort effort = config.effort();
        Map<String, String> arguments = new LinkedHashMap<>();
        arguments.put("-wi", String.valueOf(effort.warmupIterations()));
        arguments.put("-w", effort.iterationMs() + "ms");
        arguments.put("-i", String.valueOf(effort.iterations()));
        arguments.put("-r", effort.iterationMs() + "ms");
        arguments.put("-foe", "true");
        return arguments;
    }

    @Override
    public boolean awaitCalm() throws InterruptedException {
        long fromNs = System.nanoTime();
        do {
            load.othersPct();
            TimeUnit.MILLISECONDS.sleep(LOAD_SAMPLE_MS);
            if (config.isCalm(load.othersPct())) {
                return true;
            }
        } while (System.nanoTime() - fromNs < TimeUnit.MILLISECONDS.toNanos(CALM_WAIT_MAX_MS) && remainingMs() > 0);
        return false;
    }

    private long remainingMs() {
        return config.effort().timeMaxMs() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }

    private List<String> command(ForkSide side) {
        BenchmarksJar jar = side == ForkSide.BASE ? base : head;
        List<String> command = new ArrayList<>(List.of(java.toString(), UNLOCKED));
        command.addAll(jar.flags());
        command.addAll(List.of("-cp", jar.file() + File.pathSeparator + profiler, jar.mainClass()));
        return command;
    }

    private Path jar(ForkSide side) {
        return (side == ForkSide.BASE ? base : head).file();
    }

    /** What the last process printed. */
    public Path log() {
        return directory.resolve("jmh.log");
    }

    private List<String> lines() throws IOException {
        // Programs write in any encoding.
        return Files.readString(log(), StandardCharsets.ISO_8859_1)
                .lines()
                .map(String::strip)
                .toList();
    }

    /** The line that tells most about a failure: the first exception, or else the last line. */
    private static String reason(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.startsWith("at ") && (line.contains("Exception") || line.contains("Error")))
                .findFirst()
                .or(() -> lines.stream().filter(line -> !line.isEmpty()).reduce((previous, next) -> next))
                .orElse("it printed nothing");
    }
}
