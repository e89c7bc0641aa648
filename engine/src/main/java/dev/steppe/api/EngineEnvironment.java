package dev.steppe.api;

import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.rank.Scorer;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What an engine uses in place of the disk and the clock, and besides installed plugins. Set by the config's builder.
 */
public final class EngineEnvironment {
    /** A disk, the platform's clock, and only installed plugins. */
    public static final EngineEnvironment DEFAULT = new EngineEnvironment(false, null, List.of(), List.of());

    private final boolean isInMemory;
    private final @Nullable InstantSource clock;
    private final List<FeasibilityCheck> checks;
    private final List<Scorer> scorers;

    EngineEnvironment(
            boolean isInMemory, @Nullable InstantSource clock, List<FeasibilityCheck> checks, List<Scorer> scorers) {
        this.isInMemory = isInMemory;
        this.clock = clock;
        this.checks = List.copyOf(checks);
        this.scorers = List.copyOf(scorers);
    }

    /** See {@link EngineConfig.Builder#inMemory}. */
    public boolean isInMemory() {
        return isInMemory;
    }

    /** The clock that replaces the platform's clocks; null if they are not replaced. */
    public @Nullable InstantSource clock() {
        return clock;
    }

    /** The added checks, in the order in which they run. */
    public List<FeasibilityCheck> checks() {
        return checks;
    }

    /** The added scorers, in the order in which they were added. */
    public List<Scorer> scorers() {
        return scorers;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof EngineEnvironment environment
                && isInMemory == environment.isInMemory
                && Objects.equals(clock, environment.clock)
                && checks.equals(environment.checks)
                && scorers.equals(environment.scorers);
    }

    @Override
    public int hashCode() {
        return Objects.hash(isInMemory, clock, checks, scorers);
    }

    @Override
    public String toString() {
        return "EngineEnvironment[isInMemory=" + isInMemory + ", clock=" + clock + ", checks=" + checks + ", scorers="
                + scorers + "]";
    }
}
