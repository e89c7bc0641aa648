package dev.steppe.agent.object;

import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.replication.Authority;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;

/**
 * How a region follows the authoritative region.
 *
 * @param state an {@link Authority.State} in lower case
 * @param replicatedIndex the entry of the authoritative region's log up to which the region copies
 * @param error why the region does not follow; empty if it does
 * @param differences why objects differ from those of the authoritative region; the first few
 * @param pendingRevocations accessors of the tokens that are revoked here, and may still be valid elsewhere
 */
@Schema("Replication")
public record ApiReplication(
        String region,
        String authoritativeRegion,
        String state,
        long replicatedIndex,
        String error,
        SortedMap<String, String> differences,
        List<String> pendingRevocations) {
    /** The response to the deletion of a token that has taken effect in one region only. */
    public record Revoked(String warnings) {}

    public static ApiReplication of(Authority authority, StateView view) {
        ReplicationStatus status = authority.isElsewhere() ? ReplicationStatus.in(view) : ReplicationStatus.INITIAL;
        Authority.State state = authority.stateIn(view);
        return new ApiReplication(
                authority.region(),
                authority.source(),
                state.name().toLowerCase(Locale.ROOT),
                status.accepted().index(),
                state == Authority.State.DIVERGED ? authority.divergence() : status.error(),
                status.differences(),
                authority.isElsewhere() ? ReplicationStatus.REVOCATIONS.keys(view) : List.of());
    }
}
