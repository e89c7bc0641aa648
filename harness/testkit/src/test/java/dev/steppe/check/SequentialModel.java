package dev.steppe.check;

import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of an object, against which {@link LinearizabilityChecker} checks a concurrent history.
 * Pure; states are immutable and compared by value.
 *
 * @param <S> the state under one key
 * @param <O> an operation with its response, if the client got one
 */
public interface SequentialModel<S, O> {
    /** The initial state under every key. */
    S initial();

    /** The key that the operation accesses. Operations on different keys must be independent. */
    long key(O operation);

    /** The state after the operation; null if the operation could not return its response in {@code state}. */
    @Nullable
    S step(S state, O operation);

    /**
     * An operation and the interval in which it was in progress. A call precedes another if it returned before the
     * other was invoked; otherwise they overlap.
     *
     * @param clientId the client, for messages only
     * @param invokedAt time of the request, on any scale common to all calls
     * @param returnedAt time of the response, at least {@code invokedAt}; {@link #OPEN} if there was none, in which
     *     case the operation may take effect at any time from {@code invokedAt} on, or never
     */
    record Call<O>(int clientId, long invokedAt, long returnedAt, O operation) {
        /** The return time of a call without a response. */
        static final long OPEN = Long.MAX_VALUE;

        /** Checks the order of the two times. */
        public Call {
            if (returnedAt < invokedAt) {
                throw new IllegalArgumentException("returned before invoked: " + returnedAt + ", " + invokedAt);
            }
        }

        /** A call without a response. */
        public static <O> Call<O> open(int clientId, long invokedAt, O operation) {
            return new Call<>(clientId, invokedAt, OPEN, operation);
        }

        /** Whether the call has no response. */
        public boolean isOpen() {
            return returnedAt == OPEN;
        }
    }
}
