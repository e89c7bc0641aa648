package dev.steppe.region;

import dev.steppe.keyvalue.FederatedRegion;
import java.util.List;

/**
 * A message by which regions learn of each other. It shares the links of {@link RegionMessage}, and is sent only to
 * servers that announce {@link #LEVEL}. Rows are committed rows of the sender's directory, its own among them.
 */
public sealed interface DirectoryMessage {
    /** The level from which regions keep a directory. */
    int LEVEL = 2;

    /** The sender belongs to the cluster with this {@link FederatedRegion.Identity#id()}. Sent by every server. */
    record Hello(long clusterId) implements DirectoryMessage {}

    /** Sent by a leader to all servers of the other regions: periodically, and after a change. */
    record Gossip(List<FederatedRegion> rows) implements DirectoryMessage {}

    /**
     * The response to {@link Gossip} that was refused.
     *
     * @param rows show the departure of either region; otherwise empty
     */
    record GossipRefused(String refusal, List<FederatedRegion> rows) implements DirectoryMessage {}

    /**
     * Sent twice for a join: as a trial, which changes nothing, and again once the sender has stored the response.
     *
     * @param isByOperator whether it also admits a region that has left
     */
    record JoinRequest(boolean isByOperator, boolean isTrial, List<FederatedRegion> rows) implements DirectoryMessage {}

    /**
     * The response to a {@link JoinRequest}.
     *
     * @param refusal empty if it was accepted
     */
    record JoinResponse(String refusal, List<FederatedRegion> rows) implements DirectoryMessage {}
}
