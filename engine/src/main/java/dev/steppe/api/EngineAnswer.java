package dev.steppe.api;

/** The outcome of a request. */
public sealed interface EngineAnswer {
    /**
     * Committed and applied.
     *
     * @param index index of the log entry
     * @param version the job's version, or -1 if the request concerns no job
     */
    record Accepted(long index, long version) implements EngineAnswer {}

    /**
     * Nothing changed; the message names what is wrong, where, and what to do. Its only component stays a text, because
     * programs match on it with record patterns.
     */
    record Refused(String sentence) implements EngineAnswer {}

    /** Back-pressure: the request was not taken; try again later. */
    record Busy() implements EngineAnswer {}

    /** The engine stopped before the outcome was known. */
    record Unknown(String sentence) implements EngineAnswer {}
}
