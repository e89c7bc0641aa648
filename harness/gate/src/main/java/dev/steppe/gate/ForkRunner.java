package dev.steppe.gate;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Runs one benchmark of one build at a time. */
public interface ForkRunner {
    /**
     * What one fork measured.
     *
     * @param results as JMH writes them
     * @param othersPct the part of the machine that other processes used meanwhile, percent
     */
    record Fork(JsonNode results, double othersPct) {}

    /** Runs {@code benchmark}, a full name, in a new JVM; null if the time for the gate is over. */
    @Nullable
    Fork run(ForkSide side, String benchmark) throws OperatingFault, IOException, InterruptedException;

    /** Waits until other processes use little of the machine; false if they go on for too long. */
    boolean awaitCalm() throws InterruptedException;
}
