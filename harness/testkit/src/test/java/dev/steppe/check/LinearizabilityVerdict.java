package dev.steppe.check;

import dev.steppe.check.SequentialModel.Call;
import java.util.List;

/** The result of {@link LinearizabilityChecker}. */
public sealed interface LinearizabilityVerdict<O> {
    /**
     * The history is linearizable.
     *
     * @param stepCount steps of the model that the search took
     */
    record Linearizable<O>(long stepCount) implements LinearizabilityVerdict<O> {}

    /**
     * The history is not linearizable. If several keys have a violation, this is the one that shows earliest.
     *
     * @param key the key with the violation
     * @param prefix the shortest prefix of that key's history without a valid order: the calls invoked before
     *     {@code offending} returned, in order of invocation. Those that returned later may take effect with their
     *     response, or not at all
     * @param offending the call whose return ends the prefix; everything before that return can be explained
     * @param explanation the violation in a message
     */
    record NotLinearizable<O>(long key, List<Call<O>> prefix, Call<O> offending, String explanation)
            implements LinearizabilityVerdict<O> {
        /** Takes a copy of the calls. */
        public NotLinearizable {
            prefix = List.copyOf(prefix);
        }
    }

    /**
     * No violation was found, but the search under at least one key was abandoned.
     *
     * @param key the smallest such key
     * @param stepCount steps of the model spent on that key
     */
    record Undecided<O>(long key, long stepCount) implements LinearizabilityVerdict<O> {}
}
