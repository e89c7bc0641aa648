package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.sim.MutantLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation of the engine finds every mistake of scheduling in the engine's {@code src/mutants}. */
class EngineMutantTest {
    private static final Path JAR = Path.of("target", "steppe-mutants.jar");
    private static final long FAULTS_NS = TimeUnit.SECONDS.toNanos(40);
    private static final int SEEDS_MAX = 1_000;

    private static List<String> mutants() throws Exception {
        try (Stream<Path> files = Files.list(Path.of("../../engine/src/mutants"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("EM"))
                    .map(name -> name.substring(0, name.indexOf('-')))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag("extended")
    void findsKnownMistakes(String mutant) throws Exception {
        assumeTrue(Files.isReadable(JAR), "the jar of mutants is not built yet: it is part of test-compile");
        try (MutantLoader loader = MutantLoader.open(JAR, mutant)) {
            Map<?, ?> tree = loader.run(EngineSimulation.class, 1, -SEEDS_MAX, FAULTS_NS, null, line -> {});
            List<?> failed = (List<?>) Objects.requireNonNull(tree.get("failedSeeds"));
            assertFalse(failed.isEmpty(), mutant + " survives " + SEEDS_MAX + " seeds");
        }
    }
}
