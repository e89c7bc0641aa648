package dev.steppe.sim.region;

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

/**
 * The simulation of regions finds every mistake in {@code src/mutants} of engine and client but those of scheduling.
 */
class RegionMutantTest {
    private static final Path JAR = Path.of("target", "steppe-mutants.jar");
    private static final long FAULTS_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int SEEDS_MAX = 5_000;

    /** It shows in about one run of a thousand, and only after the faults, whose phase would be wasted time. */
    private static final String SHOWS_AT_REST = "RM4";

    private static List<String> mutants() throws Exception {
        try (Stream<Path> ofRollouts = Files.list(Path.of("../../engine/src/mutants"));
                Stream<Path> ofClients = Files.list(Path.of("../../engine/client/src/mutants"))) {
            return Stream.concat(ofRollouts, ofClients)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".mutant") && !name.startsWith("EM"))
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
            long faultsNs = mutant.equals(SHOWS_AT_REST) ? TimeUnit.SECONDS.toNanos(1) : FAULTS_NS;
            Map<?, ?> tree = loader.run(RegionSimulation.class, 1, -SEEDS_MAX, faultsNs, null, line -> {});
            List<?> failed = (List<?>) Objects.requireNonNull(tree.get("failedSeeds"));
            assertFalse(failed.isEmpty(), mutant + " survives " + SEEDS_MAX + " seeds");
        }
    }
}
