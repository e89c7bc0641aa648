package dev.steppe.model.node;

import dev.steppe.base.Required;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The drains of a node that the state keeps.
 *
 * @param current the one under way; null if there is none
 * @param last the latest that ended; null if there was none
 */
public record Drains(@Nullable Drain current, @Nullable Ended last) {
    /** A node that was never drained. */
    public static final Drains NONE = new Drains(null, null);

    /** How a drain ended. */
    public enum Outcome {
        /** Every allocation that had to leave has left. */
        COMPLETE,
        /** An operator ended it. */
        CANCELLED
    }

    /** A drain that ended; times are log time. */
    public record Ended(Outcome outcome, long startTimeMs, long endTimeMs, SortedMap<String, String> meta) {
        /** Takes an ordered copy. */
        public Ended {
            Required.value("Ended.outcome", outcome);
            meta = Required.map("Ended.meta", meta);
        }
    }

    /**
     * The drains after an operator requested a drain at {@code nowMs}; a drain that is under way gets the new options.
     */
    public Drains begin(DrainSpec spec, long nowMs) {
        return new Drains(Drain.of(spec, current == null ? nowMs : current.startTimeMs(), nowMs), last);
    }

    /** A copy in which {@code meta} is merged into the meta of the last drain; unchanged if there was none. */
    public Drains withLastMeta(SortedMap<String, String> meta) {
        if (last == null) {
            return this;
        }
        TreeMap<String, String> merged = new TreeMap<>(last.meta());
        merged.putAll(meta);
        return new Drains(current, new Ended(last.outcome(), last.startTimeMs(), last.endTimeMs(), merged));
    }

    /** The drains after the current drain ended; unchanged if there is none. */
    public Drains end(Outcome outcome, long nowMs) {
        return current == null
                ? this
                : new Drains(
                        null,
                        new Ended(
                                outcome,
                                current.startTimeMs(),
                                nowMs,
                                current.spec().meta()));
    }
}
