package dev.steppe.sim;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The mutants that the build has compiled. */
public final class Mutants {
    private static final Path JAR = Path.of("target", "steppe-mutants.jar");

    private Mutants() {}

    public static MutantLoader open(String mutant) throws Exception {
        assumeTrue(Files.isReadable(JAR), "the jar of mutants is not built yet: it is part of test-compile");
        return MutantLoader.open(JAR, mutant);
    }

    /** The ids of the mutants of engine and client whose files name this test. */
    public static List<String> killedBy(String test) throws IOException {
        List<String> ids = new ArrayList<>();
        for (String module : List.of("engine", "engine/client")) {
            try (Stream<Path> files = Files.list(Path.of("../..", module, "src/mutants"))) {
                for (Path file : files.sorted().toList()) {
                    if (Files.readAllLines(file).contains("killed by: " + test)) {
                        ids.add(file.getFileName().toString().split("-")[0]);
                    }
                }
            }
        }
        return ids;
    }

    /** Calls {@code static String violatedRule(String)} of the test in the program of the mutant. */
    public static Object violatedRule(String mutant, Class<?> test, String argument) throws Exception {
        try (MutantLoader loader = open(mutant)) {
            Method method = loader.loadClass(test.getName()).getDeclaredMethod("violatedRule", String.class);
            method.setAccessible(true);
            return method.invoke(null, argument);
        }
    }
}
