package dev.steppe.processes;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the command line of a child JVM. By default the child has the JDK, the class path and the module options of
 * the test, and starts quickly: it has one garbage collector thread, no optimizing compiler and no verifier of
 * bytecode, and it uses the module's {@link ClassArchive}.
 */
public final class JavaCommand {
    private final String main;
    private final List<String> options = new ArrayList<>(List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote"));
    private final List<String> arguments = new ArrayList<>();
    private List<String> moduleOptions = ownModuleOptions();
    private String classPath = ownClassPath();
    private boolean usesArchive = true;

    private JavaCommand(String main) {
        this.main = main;
    }

    public static JavaCommand of(Class<?> main) {
        return of(main.getName());
    }

    /** Runs a class or a source file. */
    public static JavaCommand of(String main) {
        return new JavaCommand(main);
    }

    /** The path of a program of this JDK, such as {@code keytool}. */
    public static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    public static String ownClassPath() {
        return System.getProperty("java.class.path");
    }

    /** The options that open the JDK's internals to this JVM. */
    public static List<String> ownModuleOptions() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("--") || option.equals("-XX:+IgnoreUnrecognizedVMOptions"))
                .toList();
    }

    /** Adds options of the JVM, which override the defaults. */
    public JavaCommand options(String... more) {
        options.addAll(List.of(more));
        return this;
    }

    /** For a child that computes for long. */
    public JavaCommand withOptimizingCompiler() {
        return options("-XX:TieredStopAtLevel=4");
    }

    /** For a child that must work, or fail, as a user starts it. */
    public JavaCommand withoutModuleOptions() {
        moduleOptions = List.of();
        return this;
    }

    JavaCommand withoutArchive() {
        usesArchive = false;
        return this;
    }

    /** The archive serves only a class path that begins with {@link #ownClassPath}. */
    public JavaCommand classPath(String entries) {
        classPath = entries;
        return this;
    }

    /** Adds arguments of the program, each by its {@code toString}. */
    public JavaCommand arguments(Object... more) {
        return arguments(List.of(more));
    }

    public JavaCommand arguments(List<?> more) {
        more.forEach(argument -> arguments.add(argument.toString()));
        return this;
    }

    public List<String> words() {
        List<String> words = new ArrayList<>(List.of(tool("java")));
        Optional<ClassArchive> archive =
                usesArchive && classPath.startsWith(ownClassPath()) ? ClassArchive.get() : Optional.empty();
        if (archive.isPresent()) {
            String further = classPath.substring(ownClassPath().length());
            words.addAll(List.of("-cp", archive.get().classPath() + further));
            words.addAll(archive.get().options());
        } else {
            words.addAll(List.of("-cp", classPath));
        }
        words.addAll(moduleOptions);
        words.addAll(options);
        words.add(main);
        words.addAll(arguments);
        return List.copyOf(words);
    }

    public ProcessBuilder builder() {
        ProcessBuilder builder = new ProcessBuilder(words());
        builder.environment().remove("JAVA_TOOL_OPTIONS"); // The JVM would repeat it on standard error.
        builder.environment().put("CONSUL_HTTP_ADDR", "off"); // An agent would look for the machine's Consul.
        builder.environment().put("STEPPE_SERVER_WARM_UP", "false");
        return builder;
    }
}
