package dev.steppe.api;

import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The outcome of a request. */
public sealed interface EngineAnswer {
    /**
     * This answer, if the request was accepted.
     *
     * <pre>{@code long version = engine.submit(job).join().orElseThrow().version();}</pre>
     *
     * @throws NotAcceptedException with any other answer
     */
    default Accepted orElseThrow() {
        if (this instanceof Accepted accepted) {
            return accepted;
        }
        throw new NotAcceptedException(this);
    }

    /**
     * Committed and applied.
     *
     * @param index index of the log entry
     * @param version the job's version, or -1 if the request concerns no job
     */
    record Accepted(long index, long version) implements EngineAnswer {}

    /**
     * Nothing changed. Later releases keep these two components; a record pattern for 1.0.0 lacks {@code code}.
     *
     * @param sentence for people: what is wrong, where, and what to do; a later release may reword it
     * @param code for programs; a later release may add codes
     */
    record Refused(String sentence, RefusalCode code) implements EngineAnswer {
        /** A missing code, as in the JSON of earlier releases, is {@link RefusalCode#UNSPECIFIED}. */
        public Refused {
            code = Objects.requireNonNullElse(code, RefusalCode.UNSPECIFIED);
        }

        /** A refusal of which only the message is known. */
        public Refused(String sentence) {
            this(sentence, RefusalCode.UNSPECIFIED);
        }

        /** The message and the code of {@code refusal}. */
        public static Refused of(Refusal refusal) {
            return new Refused(refusal.message(), refusal.code());
        }

        /** Compares messages only, so that it does not matter which constructor was used. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Refused that && Objects.equals(sentence, that.sentence);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(sentence);
        }

        @Override
        public String toString() {
            return "Refused[sentence=" + sentence + "]";
        }
    }

    /** Back-pressure: the request was not taken; try again later. */
    record Busy() implements EngineAnswer {}

    /**
     * The request may or may not take effect: the engine stopped, lost its leader, or could not commit in time.
     *
     * @param sentence the reason, for people
     */
    record Unknown(String sentence) implements EngineAnswer {}
}
