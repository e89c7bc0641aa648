package dev.steppe.sim;

import dev.steppe.base.Required;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of one run.
 *
 * @param failure the broken rule; null if there is none
 * @param traceHash hash of all events
 * @param eventCount number of events
 * @param virtualNs simulated duration
 * @param coverage how often each mark occurred, by label
 */
public record SeedOutcome(
        @Nullable Failure failure, long traceHash, long eventCount, long virtualNs, SortedMap<String, Long> coverage) {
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
     * @param steps a report of the run, or of a shorter one that breaks the same rule; some worlds have none
     * @param scene the text of that shorter run; empty if none was searched for
     */
    public record Failure(String invariant, String detail, long atEvent, List<String> steps, String scene) {
        /** Without a report. */
        public Failure(String invariant, String detail, long atEvent) {
            this(invariant, detail, atEvent, List.of(), "");
        }

        /** Takes an ordered copy. */
        public Failure {
            steps = List.copyOf(steps);
        }
    }
}
