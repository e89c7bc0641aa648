package dev.steppe.agent.routes;

import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.object.ApiReplication;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.ReplicatedKind;
import dev.steppe.model.acl.Capability;
import dev.steppe.replication.Authority;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Routes of the replication from the authoritative region, and the way of writes to that region. */
final class ReplicationRoutes {
    private ReplicationRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/acl/replication",
                                "shows how the region follows the authoritative region",
                                ApiReplication.class,
                                ReplicationRoutes::show)
                        .needs(Capability.OPERATOR_READ),
                Route.write(
                                "PUT",
                                "/v1/acl/replication/resume",
                                "accepts the state of an authoritative region that was restored",
                                void.class,
                                ReplicationRoutes::resume)
                        .needs(Rule.MANAGEMENT));
    }

    /** Throws {@link ServedElsewhere} if the object is written in the authoritative region. */
    static void requireWritableHere(Call call, ReplicatedKind kind, String name) {
        Authority authority = call.region().access().authority();
        if (authority.governs(call.region().access().view(), kind, name)) {
            throw servedByAuthority(call);
        }
    }

    /** What to throw so that the request is forwarded to the authoritative region, which is another one. */
    static ServedElsewhere servedByAuthority(Call call) {
        return new ServedElsewhere(
                call.regions().destination(call.region().access().authority().source()));
    }

    private static Found show(Call call, RegionState state) {
        return Found.of(
                state, () -> ApiReplication.of(call.region().access().authority(), state.view()), Table.KEY_VALUES);
    }

    private static CompletionStage<Written> resume(Call call) {
        Authority authority = call.region().access().authority();
        return AclRequests.write(call, view -> {
                    Write resumption = authority.resumption(view);
                    AclRequests.check(
                            resumption == null
                                    ? "region " + authority.region() + " has not diverged from an authoritative region"
                                    : "");
                    return List.of(resumption);
                })
                .thenApply(attempt -> new Written(attempt.index(), null));
    }
}
