package dev.steppe.cli.tools;

import dev.steppe.runtime.SeededEntropy;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --seed}: equal seeds make equal random choices. */
final class SeedOption {
    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of all random choices. The results name the seed that was used.")
    private @Nullable Long seed;

    /** Without a default, each run draws a seed. */
    SeedOption(@Nullable Long defaultValue) {
        seed = defaultValue;
    }

    /** The seed of this run; call it once. */
    long choose() {
        return seed == null ? SeededEntropy.fromSystem().nextLong() >>> 16 : seed;
    }
}
