package dev.steppe.rank.score;

import dev.steppe.model.placement.Held;

/** What a node offers for the needs of a group. */
public sealed interface NodeOffer {
    /**
     * The node meets all needs.
     *
     * @param deviceWeight sum of the weights of the matching device affinities
     */
    record Given(Held held, int deviceWeight) implements NodeOffer {}

    /**
     * The node lacks something. {@code what} is the reason shown to operators: {@code cores}, {@code network: …},
     * {@code devices: …}.
     *
     * @param isAmount whether it is a named amount, and the node meets all other needs
     */
    record Missing(String what, boolean isAmount) implements NodeOffer {
        /** Something other than a named amount. */
        public Missing(String what) {
            this(what, false);
        }
    }
}
