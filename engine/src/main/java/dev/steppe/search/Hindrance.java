package dev.steppe.search;

/** Why an item is not on a better node. */
public record Hindrance(int item, Cause cause) {
    /** The kinds of obstacles; the first that applies to the best node is reported. */
    public enum Cause {
        /** The item may not move. */
        FIXED,
        /** Its eligibility, a limit of its siblings or a rule refuses the node. */
        RULE,
        /** The node lacks room, in the end or at every turn. */
        CAPACITY,
        /** Its own cost or that of its siblings would rise by more than the nodes gain. */
        PREFERENCE,
        /** The gain is below the cost of the move and the threshold. */
        THRESHOLD
    }
}
