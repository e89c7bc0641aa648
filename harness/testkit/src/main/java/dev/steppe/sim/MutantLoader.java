package dev.steppe.sim;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/**
 * Loads a copy of the program in which a few production classes contain a known bug. Classes come from
 * {@code mutants/<ID>/} in the mutants' jar, then from the program. All are defined by this loader, so that
 * package-private access works; classes of other libraries come from the parent.
 */
public final class MutantLoader extends ClassLoader implements AutoCloseable {
    private static final String OURS = "dev.steppe.";
    private static final String FOLDER = "mutants/";

    static {
        registerAsParallelCapable();
    }

    private final JarFile jar;
    private final String prefix;

    private MutantLoader(JarFile jar, String mutantId, ClassLoader parent) {
        super(parent);
        this.jar = jar;
        prefix = FOLDER + mutantId + "/";
    }

    /**
     * Opens the mutant {@code mutantId} of {@code jarPath}. The mutants of rollouts, {@code RM1} and so on, are also
     * found by their released IDs, {@code C1} and so on.
     *
     * @throws NoSuchMutant with a message, if the jar or the mutant does not exist
     */
    public static MutantLoader open(Path jarPath, String mutantId) throws NoSuchMutant, IOException {
        if (!Files.isReadable(jarPath)) {
            throw new NoSuchMutant("there is no jar of mutants at " + jarPath
                    + "; build it with mvn package -DskipTests, or leave --mutant out");
        }
        JarFile jar = new JarFile(jarPath.toFile());
        TreeSet<String> known = new TreeSet<>();
        jar.stream()
                .map(JarEntry::getName)
                .filter(name -> name.startsWith(FOLDER))
                .forEach(name -> {
                    int end = name.indexOf('/', FOLDER.length());
                    if (end > 0) {
                        known.add(name.substring(FOLDER.length(), end));
                    }
                });
        String currentId = mutantId.startsWith("C") ? "RM" + mutantId.substring(1) : mutantId;
        if (!known.contains(currentId)) {
            jar.close();
            throw new NoSuchMutant("there is no mutant " + mutantId + " in " + jarPath + ", only " + known);
        }
        ClassLoader parent = MutantLoader.class.getClassLoader();
        return new MutantLoader(jar, currentId, parent == null ? ClassLoader.getSystemClassLoader() : parent);
    }

    /** {@link Simulation#run} with the bug. */
    public Map<?, ?> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        return run(Simulation.class, firstSeed, seedCount, safetyNs, lines, narrator);
    }

    /** The same for another world, whose class has a static method {@code run} like {@link Simulation#run}. */
    public Map<?, ?> run(
            Class<?> simulation,
            long firstSeed,
            long seedCount,
            long safetyNs,
            @Nullable PrintWriter lines,
            Consumer<String> narrator) {
        try {
            Object tree = loadClass(simulation.getName())
                    .getMethod("run", long.class, long.class, long.class, PrintWriter.class, Consumer.class)
                    .invoke(null, firstSeed, seedCount, safetyNs, lines, narrator);
            return (Map<?, ?>) tree;
        } catch (ReflectiveOperationException thrown) {
            throw broken(thrown);
        }
    }

    /** Replays a scene with the bug; the class has a static method {@code replay} like {@link Simulation#replay}. */
    public Map<?, ?> replay(Class<?> simulation, String scene, @Nullable PrintWriter lines, Consumer<String> narrator)
            throws ParseException {
        try {
            Object tree = loadClass(simulation.getName())
                    .getMethod("replay", String.class, PrintWriter.class, Consumer.class)
                    .invoke(null, scene, lines, narrator);
            return (Map<?, ?>) tree;
        } catch (ReflectiveOperationException thrown) {
            if (thrown.getCause() instanceof ParseException mistake) {
                throw mistake;
            }
            throw broken(thrown);
        }
    }

    private static IllegalStateException broken(ReflectiveOperationException thrown) {
        return thrown instanceof InvocationTargetException
                ? new IllegalStateException("the world of the mutant broke: " + thrown.getCause(), thrown)
                : new IllegalStateException("the simulation is not in its own program", thrown);
    }

    /** The jar or the mutant does not exist. */
    public static final class NoSuchMutant extends Exception {
        private static final long serialVersionUID = 1L;

        NoSuchMutant(String message) {
            super(message);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            Class<?> found = loaded == null ? findClass(name) : loaded;
            if (resolve) {
                resolveClass(found);
            }
            return found;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String path = name.replace('.', '/') + ".class";
        try (InputStream in = bytesOf(path)) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException fault) {
            throw new ClassNotFoundException(name, fault);
        }
    }

    private @Nullable InputStream bytesOf(String path) throws IOException {
        JarEntry mutated = jar.getJarEntry(prefix + path);
        return mutated == null ? getParent().getResourceAsStream(path) : jar.getInputStream(mutated);
    }

    @Override
    public void close() throws IOException {
        jar.close();
    }
}
