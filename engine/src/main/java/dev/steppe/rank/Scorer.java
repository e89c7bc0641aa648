package dev.steppe.rank;

import dev.steppe.base.Api;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.proposal.ProposedState;

/**
 * One term of a node's score; the score is the mean of all terms that are not {@link #ABSENT}, see
 * {@code engine/docs/reference/scoring.md}. An embedder's scorers are added to the built-in terms; a scorer named
 * {@link #POLICY} replaces the built-in term for the fullness of a node.
 *
 * <p>Called by several planners concurrently, each with its own arguments. The result must depend on the arguments
 * alone: no clock, randomness or state. It is computed for every node that fits, so it should be cheap. The state may
 * contain entries that are never committed. Dry runs and forecasts call it too, on the thread of their request.
 *
 * <p>If a scorer throws, the allocations of the job are not placed and are retried after a while; the reason shown to
 * operators names the scorer and the exception.
 */
@Api
public interface Scorer {
    /** The term does not apply to this node. */
    int ABSENT = Integer.MIN_VALUE;

    /** The name of the term for the fullness of a node; see {@link FitPolicy} for the built-in ones. */
    String POLICY = "binpack";

    /** The name shown to operators; unique, lower case. */
    String name();

    /**
     * The term for {@code node}, -1,000,000..1,000,000 in millionths, positive if the node is preferred, or
     * {@link #ABSENT}.
     *
     * @param proposal the state under the current plan, without the requested allocation
     */
    int score(Wish request, NodeRow node, ProposedState proposal);
}
