package dev.steppe.sim;

import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;

/** Runs a simulated world from its beginning to its end. */
@FunctionalInterface
public interface SeedRunner {
    /** Runs the course that {@code seed} determines; {@code lines} receives a line for each event, null for none. */
    SeedOutcome play(long seed, @Nullable PrintWriter lines);
}
