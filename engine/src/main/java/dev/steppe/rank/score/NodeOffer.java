package dev.steppe.rank.score;

import dev.steppe.model.placement.Held;
import dev.steppe.model.reason.CodedReason;

/** What a node offers for the needs of a group. */
public sealed interface NodeOffer {
    /**
     * The node meets all needs.
     *
     * @param deviceWeight sum of the weights of the matching device affinities
     */
    record Given(Held held, int deviceWeight) implements NodeOffer {}

    /**
     * The node lacks something. {@code what} names it, such as cores, a port or devices.
     *
     * @param isAmount whether it is a named amount, and the node meets all other needs
     */
    record Missing(CodedReason what, boolean isAmount) implements NodeOffer {
        /** The lack of something other than a named amount. */
        public Missing(CodedReason what) {
            this(what, false);
        }
    }
}
