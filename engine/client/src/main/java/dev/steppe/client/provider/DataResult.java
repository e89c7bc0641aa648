package dev.steppe.client.provider;

/** What a provider knows about a {@link DataQuery}. */
public sealed interface DataResult {
    /**
     * The data exist.
     *
     * @param value as a template sees it: maps, {@link TypedMap}s, {@link RecordValue}s, lists, {@link ByteText}s,
     *     longs, {@link JsonNumber}s and booleans; never changed
     */
    record Present(Object value) implements DataResult {}

    /** The provider has no such key or secret. */
    record Absent() implements DataResult {}

    /**
     * The provider is unreachable or refuses the query, and retries. An earlier result remains valid.
     *
     * @param message what is wrong and what to do, for the task's events; never contains a secret
     */
    record Failed(String message) implements DataResult {}
}
