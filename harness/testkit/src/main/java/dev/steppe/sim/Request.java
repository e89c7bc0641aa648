package dev.steppe.sim;

/** An action of the {@link Operator}. */
sealed interface Request {
    /** The member that receives the request, numbered as in a {@link Fault}. */
    int member();

    /** Transfers the leadership; {@code successor} 0 = to any voter. */
    record Transfer(int member, int successor, boolean killsSuccessor) implements Request {}

    /**
     * Adds a server, which is started if necessary.
     *
     * @param isWiped whether a former member returns with an empty disk; a damaged one always does
     * @param omitsDirectory whether the request leaves the ID of its directory open, if that is safe
     */
    record AddLearner(int member, int server, boolean isWiped, boolean omitsDirectory) implements Request {}

    record Promote(int member, int server) implements Request {}

    record Demote(int member, int server) implements Request {}

    record Remove(int member, int server) implements Request {}
}
