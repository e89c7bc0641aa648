package dev.steppe.gate.fork;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The Java agent. It is on the boot class path together with {@link Counters}. The transformer and ASM get a class
 * loader of their own, so that the measured program may bring any other release of ASM.
 */
public final class CountingAgent {
    /** Begins the argument with which the agent counts the bytecodes that a profiler asks for. */
    public static final String BYTECODES = "bytecodes";
    /** Begins the argument with which the agent counts forces of files until the JVM ends. */
    public static final String FORCES = "forces";
    /** In the agent's directory: the class path of the transformer, an element a line. */
    public static final String CLASS_PATH_FILE = "transformer.path";
    /** In the agent's directory, after the JVM has ended: the number of forces. */
    public static final String FORCES_FILE = "forces";

    private CountingAgent() {}

    /** {@code argument}: what to count, a comma, and the agent's directory. */
    public static void premain(String argument, Instrumentation instrumentation)
            throws IOException, ReflectiveOperationException {
        boolean countsForces = argument.startsWith(FORCES);
        Path directory = Path.of(argument.substring(argument.indexOf(',') + 1));
        List<String> elements = Files.readAllLines(directory.resolve(CLASS_PATH_FILE));
        URL[] classPath = new URL[elements.size()];
        for (int i = 0; i < classPath.length; i++) {
            classPath[i] = new File(elements.get(i)).toURI().toURL();
        }
        new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())
                .loadClass(CountingAgent.class.getPackageName().concat(".CountingTransformer"))
                .getMethod("install", Instrumentation.class, boolean.class)
                .invoke(null, instrumentation, countsForces);
        if (countsForces) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> writeForces(directory), "steppe-gate"));
            Counters.open();
        }
    }

    private static void writeForces(Path directory) {
        long count =
                Counters.close().values().stream().mapToLong(Long::longValue).sum();
        try {
            if (Counters.fault().isEmpty()) {
                Files.writeString(directory.resolve(FORCES_FILE), Long.toString(count));
            }
        } catch (IOException fault) {
            System.err.println("cannot write the number of forces: " + fault);
        }
    }
}
