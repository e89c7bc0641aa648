package dev.steppe.sim;

import dev.steppe.base.Required;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of one seed.
 *
 * @param seed the seed
 * @param failure the broken rule; null if there is none
 * @param traceHash hash of all events
 * @param eventCount number of events
 * @param virtualNs simulated duration
 * @param coverage how often each mark occurred, by label
 */
public record SeedOutcome(
        long seed,
        @Nullable Failure failure,
        long traceHash,
        long eventCount,
        long virtualNs,
        SortedMap<String, Long> coverage) {
    /** Takes an ordered copy. */
    public SeedOutcome {
        coverage = Required.map("SeedOutcome.coverage", coverage);
    }

    /**
     * A broken rule.
     *
     * @param invariant ID of the rule in {@code engine/docs/internals/checks.md}
     * @param detail a message with the numbers
     * @param atEvent number of the event after which it was detected
     * @param steps a short run that breaks the same rule, one line for each step; empty if none was searched for
     */
    public record Failure(String invariant, String detail, long atEvent, List<String> steps) {
        /** Without a shorter run. */
        public Failure(String invariant, String detail, long atEvent) {
            this(invariant, detail, atEvent, List.of());
        }

        /** Takes an ordered copy. */
        public Failure {
            steps = List.copyOf(steps);
        }
    }
}
