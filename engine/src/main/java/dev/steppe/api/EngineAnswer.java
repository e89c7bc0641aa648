package dev.steppe.api;

import dev.steppe.model.refusal.Refusal;
import org.jspecify.annotations.Nullable;

/** The outcome of a request. */
public sealed interface EngineAnswer {
    /**
     * Committed and applied.
     *
     * @param index index of the log entry
     * @param version the job's version, or -1 if the request concerns no job
     */
    record Accepted(long index, long version) implements EngineAnswer {}

    /** Nothing changed. */
    record Refused(Refusal refusal) implements EngineAnswer {
        /** A refusal of which only the message is known. */
        public Refused(String sentence) {
            this(Refusal.ofMessage(sentence));
        }

        /** The message of the refusal: what is wrong, where, and what to do. */
        public String sentence() {
            return refusal.message();
        }

        /** Compares messages, so that it does not matter which constructor was used. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Refused that && sentence().equals(that.sentence());
        }

        @Override
        public int hashCode() {
            return sentence().hashCode();
        }

        @Override
        public String toString() {
            return "Refused[sentence=" + sentence() + "]";
        }
    }

    /** Back-pressure: the request was not taken; try again later. */
    record Busy() implements EngineAnswer {}

    /** The engine stopped before the outcome was known. */
    record Unknown(String sentence) implements EngineAnswer {}
}
