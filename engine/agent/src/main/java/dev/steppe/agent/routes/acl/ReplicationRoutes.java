package dev.steppe.agent.routes.acl;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.object.ApiReplication;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.agent.state.StatePoller;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.ReplicationStatus.Phase;
import dev.steppe.model.acl.Capability;
import dev.steppe.replication.Authority;
import dev.steppe.replication.ReplicatedKind;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Routes of the replication from the authoritative region, and the way of writes to that region. */
public final class ReplicationRoutes {
    private static final long RESUMPTION_MS = 10_000;

    private final StatePoller poller;

    public ReplicationRoutes(StatePoller poller) {
        this.poller = poller;
    }

    public List<Route> routes() {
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
                                this::resume)
                        .needs(Rule.MANAGEMENT),
                Route.write(
                                "PUT",
                                "/v1/acl/replication/acknowledge",
                                "clears the list of the region's own ACLs that were set aside",
                                void.class,
                                ReplicationRoutes::acknowledge)
                        .needs(Rule.MANAGEMENT));
    }

    /** Throws {@link ServedElsewhere} if the object is written in the authoritative region. */
    public static void requireWritableHere(Call call, ReplicatedKind kind, String name) {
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
        RegionAccess access = call.region().access();
        return Found.of(
                state,
                () -> ApiReplication.of(
                        access.authority(),
                        state.view(),
                        access.places().regions().keySet()),
                Table.KEY_VALUES);
    }

    /** What the operator must know after the region was restored from a snapshot. */
    public static List<String> restoreWarnings(RegionAccess access) {
        Authority authority = access.authority();
        if (authority.isElsewhere()) {
            return List.of("tokens and policies are those of the snapshot until the region has copied region "
                    + authority.source() + " again; repeat revocations that were made in this region alone");
        }
        return authority.isHere() && !access.places().regions().isEmpty()
                ? List.of("regions that have copied later changes now take only revocations from this one: see"
                        + " steppe acl replication status, and run steppe acl replication resume in each")
                : List.of();
    }

    private static CompletionStage<Written> acknowledge(Call call) {
        return AclRequests.write(call, view -> {
                    List<Write> writes = ReplicationStatus.CONFLICTS.keys(view).stream()
                            .map(key -> ReplicationStatus.CONFLICTS.delete(key, Command.ANY_INDEX))
                            .toList();
                    AclRequests.check(
                            writes.isEmpty() ? "region " + call.region().name() + " lists no conflicts" : "");
                    return writes;
                })
                .thenApply(commit -> new Written(commit.index(), null));
    }

    private CompletionStage<Written> resume(Call call) {
        Authority authority = call.region().access().authority();
        return AclRequests.write(call, view -> {
                    Write resumption = authority.resumption(view);
                    AclRequests.check(
                            resumption == null
                                    ? "region " + authority.region() + " has not diverged from an authoritative region"
                                    : "");
                    return List.of(resumption);
                })
                .thenCompose(commit -> resumed(call.region().access(), commit.index()));
    }

    /** The entry has only accepted a version, which the authoritative region may have lost again. */
    private CompletionStage<Written> resumed(RegionAccess access, long index) {
        return poller.await(() -> ReplicationStatus.in(access.view()).phase() != Phase.RESUMING, RESUMPTION_MS)
                .thenApply(_ -> {
                    ReplicationStatus status = ReplicationStatus.in(access.view());
                    if (status.phase() == Phase.FOLLOWING && status.error().isEmpty()) {
                        return new Written(index, null);
                    }
                    String reason = status.phase() == Phase.DIVERGED
                            ? "that region has lost changes again"
                            : status.error().isEmpty() ? "it is still copying" : status.error();
                    throw new RequestRefused(
                            ERROR,
                            "region " + access.region() + " has accepted the state of region "
                                    + access.authority().source() + ", but does not follow it yet (" + reason
                                    + "): see steppe acl replication status");
                });
    }
}
