package dev.steppe.agent.routes.acl;

import dev.steppe.agent.health.HealthSources;
import dev.steppe.agent.health.Problem;
import dev.steppe.agent.object.ApiReplication;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.Regions;
import dev.steppe.keyvalue.FollowerProgress;
import dev.steppe.replication.Authority;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;

/**
 * The problems of replication. All are warnings, since the server still serves its region, and none names a policy or
 * token, since callers without a token read them. Stateless.
 */
public final class ReplicationHealth {
    private static final String ADVICE = ": see steppe acl replication status";

    private ReplicationHealth() {}

    /** Adds a source for each server that has an authoritative region. */
    public static void addTo(HealthSources health, Regions regions) {
        for (String name : regions.names()) {
            Region region = regions.named(name);
            if (!region.access().authority().source().isEmpty()) {
                health.addOfServer(name, "replication", () -> problems(region));
            }
        }
    }

    private static List<Problem> problems(Region own) {
        if (!own.barrier().hasReplayed()) {
            return List.of(); // The state is of the past.
        }
        RegionAccess access = own.access();
        StateView view = access.view();
        Authority authority = access.authority();
        ApiReplication status =
                ApiReplication.of(authority, view, access.places().regions().keySet());
        String region = "region " + authority.region();
        List<String> messages = new ArrayList<>();
        switch (authority.stateIn(view)) {
            case DIVERGED -> messages.add("replication has diverged: " + status.error());
            case UNREACHABLE -> messages.add(region + " has stopped replicating: " + status.error());
            case WAITING -> messages.add(region + " awaits its first copy of region " + authority.source() + ADVICE);
            case DISABLED, AUTHORITATIVE, FOLLOWING -> {}
        }
        if (!status.differences().isEmpty()) {
            messages.add(region + " has objects that differ from those of region " + authority.source() + ADVICE);
        }
        if (!status.conflicts().isEmpty()) {
            messages.add(region + " has set aside ACLs of its own that were in conflict with copied ones" + ADVICE
                    + ", then run steppe acl replication acknowledge");
        }
        if (!status.pendingRevocations().isEmpty()) {
            messages.add(
                    "tokens that are revoked in " + region + " may be valid in region " + authority.source() + ADVICE);
        }
        for (ApiReplication.Follower follower : status.followers()) {
            boolean hasStopped = List.of("diverged", "unreachable").contains(follower.state());
            if (hasStopped) {
                messages.add("region " + follower.region() + " does not follow " + region + ", and is "
                        + follower.state() + ADVICE);
            }
            // A region that follows lacks each revocation for a moment.
            if (!follower.missingRevocations().isEmpty()
                    && (hasStopped
                            || !FollowerProgress.of(view, follower.region())
                                    .withheld()
                                    .isEmpty())) {
                messages.add("revocations have not arrived in region " + follower.region() + ADVICE);
            }
        }
        return messages.stream().map(Problem::warning).toList();
    }
}
