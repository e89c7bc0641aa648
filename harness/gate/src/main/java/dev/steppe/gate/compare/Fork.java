package dev.steppe.gate.compare;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.SortedMap;

/** How one run of one benchmark ended. */
public sealed interface Fork {
    /**
     * The fork ran to its end.
     *
     * @param bytecodes by benchmark with its parameters; empty if not counted
     * @param java the version of the JVM, on which counts depend
     * @param results as JMH writes them; an empty array for a load
     * @param othersPct the part of the machine that other processes used meanwhile, percent
     */
    record Measured(
            SortedMap<MetricName, Reading> readings,
            Map<String, MethodCounts> bytecodes,
            String java,
            JsonNode results,
            double othersPct)
            implements Fork {}

    /**
     * The benchmark threw an exception, or hung.
     *
     * @param reason one line
     * @param output the end of what the fork printed
     */
    record Failed(String reason, String output) implements Fork {}

    /** The time for the gate is over. */
    record OutOfTime() implements Fork {}
}
