package dev.steppe.runtime;

import dev.steppe.base.Api;
import dev.steppe.base.Entropy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.SplittableRandom;

/** Pseudo-random numbers from a seed: the same seed gives the same numbers on every platform. Owned by one thread. */
@Api
public final class SeededEntropy implements Entropy {
    private final SplittableRandom random;

    /** Numbers that depend on {@code seed} alone. */
    public SeededEntropy(long seed) {
        random = new SplittableRandom(seed);
    }

    private SeededEntropy(SplittableRandom random) {
        this.random = random;
    }

    /**
     * Seeded from the platform's secure source. For jitter and identities, not for secrets.
     *
     * @throws UncheckedIOException if the JDK cannot read the files of that source, as when no descriptor is left
     */
    public static SeededEntropy fromSystem() {
        try {
            return new SeededEntropy(new SecureRandom().nextLong());
        } catch (InternalError unreadable) {
            // This is how the JDK reports a file that it cannot open; the JVM itself is intact.
            String message = "cannot seed random numbers (" + unreadable.getMessage() + "): raise the limit of open"
                    + " files, or check the JDK in " + System.getProperty("java.home");
            throw new UncheckedIOException(message, new IOException(message, unreadable.getCause()));
        }
    }

    @Override
    public long nextLong() {
        return random.nextLong();
    }

    /** An independent stream for another owner. */
    public SeededEntropy split() {
        return new SeededEntropy(random.split());
    }
}
