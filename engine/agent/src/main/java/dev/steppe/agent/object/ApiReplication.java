package dev.steppe.agent.object;

import dev.steppe.keyvalue.FollowerProgress;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.replication.Authority;
import dev.steppe.state.StateView;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a region follows the authoritative region.
 *
 * @param state an {@link Authority.State} in lower case
 * @param replicatedIndex the entry of the authoritative region's log up to which the region copies
 * @param error why the region does not follow; empty if it does
 * @param differences why objects differ from those of the authoritative region; the first few
 * @param pendingRevocations accessors of the tokens that are revoked here, and may still be valid elsewhere
 * @param conflicts what has become of the region's own ACLs that were in the way of copied ones
 * @param followers the other regions; empty unless this one is authoritative
 */
@Schema("Replication")
public record ApiReplication(
        String region,
        String authoritativeRegion,
        String state,
        long replicatedIndex,
        String error,
        SortedMap<String, String> differences,
        List<String> pendingRevocations,
        SortedMap<String, String> conflicts,
        List<Follower> followers) {
    /**
     * What the authoritative region knows of another one.
     *
     * @param state a {@link FollowerProgress.State} in lower case
     * @param missingRevocations what was deleted or narrowed, and the region has not confirmed, as {@code KIND/NAME}
     */
    @Schema("ReplicationFollower")
    public record Follower(String region, String state, List<String> missingRevocations) {
        static Follower of(String region, StateView view) {
            FollowerProgress progress = FollowerProgress.of(view, region);
            return new Follower(region, progress.state().name().toLowerCase(Locale.ROOT), progress.missingIn(view));
        }
    }

    /** {@code others} are the other regions of the federation. */
    public static ApiReplication of(Authority authority, StateView view, Collection<String> others) {
        SortedMap<String, String> conflicts = new TreeMap<>();
        ReplicationStatus.CONFLICTS
                .keys(view)
                .forEach(key -> conflicts.put(key, ReplicationStatus.CONFLICTS.valueOr(view, key, "")));
        ReplicationStatus status = authority.isElsewhere() ? ReplicationStatus.in(view) : ReplicationStatus.INITIAL;
        Authority.State state = authority.stateIn(view);
        return new ApiReplication(
                authority.region(),
                authority.source(),
                state.name().toLowerCase(Locale.ROOT),
                status.accepted().index(),
                state == Authority.State.DIVERGED ? authority.divergence() : status.error(),
                status.differences(),
                authority.isElsewhere() ? ReplicationStatus.REVOCATIONS.keys(view) : List.of(),
                conflicts,
                authority.isHere()
                        ? others.stream().map(other -> Follower.of(other, view)).toList()
                        : List.of());
    }
}
