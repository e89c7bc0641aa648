package dev.steppe.agent.routes.acl;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAclRole;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.replication.ReplicatedKind;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Routes of ACL roles. A client token sees only its own. */
public final class AclRoleRoutes {
    private static final String ROLE = "/v1/acl/role/{id}";
    private static final String NO_ROLE = "ACL role not found";
    private static final List<Field> FIELDS = List.of(
            Field.text("ID"),
            Field.text("Name"),
            Field.text("Description"),
            Field.list("Policies", Field.text("Name")),
            Field.computed("Hash"),
            Field.computed("CreateIndex"),
            Field.computed("ModifyIndex"));

    private final LongSupplier wallClock;
    private final RevocationCheck revocations;

    public AclRoleRoutes(LongSupplier wallClock, RevocationCheck revocations) {
        this.wallClock = wallClock;
        this.revocations = revocations;
    }

    public List<Route> routes() {
        return List.of(
                Route.read("/v1/acl/roles", "lists ACL roles", ApiAclRole[].class, AclRoleRoutes::list)
                        .needs(Rule.FILTERED)
                        .with(AclRequests.LISTING),
                Route.read(
                                "/v1/acl/role/name/{name}",
                                "shows the ACL role with a name",
                                ApiAclRole.class,
                                (call, state) -> show(call, state, named(state.view(), call.path("name"))))
                        .needs(Rule.FILTERED),
                Route.read(
                                ROLE,
                                "shows an ACL role",
                                ApiAclRole.class,
                                (call, state) -> show(call, state, AclTables.ROLES.get(state.view(), call.path("id"))))
                        .needs(Rule.FILTERED),
                Route.write("PUT", "/v1/acl/role", "creates an ACL role", ApiAclRole.class, this::put)
                        .needs(Rule.MANAGEMENT)
                        .reading(FIELDS),
                Route.write("PUT", ROLE, "changes an ACL role", ApiAclRole.class, this::put)
                        .needs(Rule.MANAGEMENT)
                        .reading(FIELDS),
                Route.write("DELETE", ROLE, "deletes an ACL role", void.class, this::delete)
                        .needs(Rule.MANAGEMENT));
    }

    /** Null if no role has the name. */
    static @Nullable Row<String, AclRole> named(StateView view, String name) {
        return AclRequests.rows(AclTables.ROLES, view, "")
                .filter(row -> row.value().name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static boolean maySee(Rights rights, @Nullable Row<String, AclRole> row) {
        AclToken token = rights.token();
        return rights.isManagement()
                || (row != null && token != null && token.spec().roleIds().contains(row.key()));
    }

    private static Found list(Call call, RegionState state) {
        Rights rights = AclRequests.rights(call);
        return Found.list(
                state,
                () -> Listing.<Row<String, AclRole>>of(
                                ApiAclRole.class, Row::key, row -> ApiJson.tree(ApiAclRole.of(row)))
                        .write(
                                AclRequests.rows(
                                                AclTables.ROLES,
                                                state.view(),
                                                call.query().text("prefix"))
                                        .filter(row -> maySee(rights, row)),
                                call.query()),
                Table.KEY_VALUES);
    }

    private static Found show(Call call, RegionState state, @Nullable Row<String, AclRole> row) {
        Call.require(maySee(AclRequests.rights(call), row));
        return row == null
                ? Found.nothing(state, Table.KEY_VALUES, NO_ROLE)
                : Found.ofKey(
                        AclTables.ROLES.storedKey(row.key()),
                        row.modifyIndex(),
                        () -> ApiJson.tree(ApiAclRole.of(row)));
    }

    private CompletionStage<Written> put(Call call) {
        AclRequests.requireEnabled(call);
        Description body = new Description(call.json());
        String givenId = body.text("ID");
        AclRequests.check(
                call.path("id").isEmpty() || call.path("id").equals(givenId)
                        ? ""
                        : "ACL role ID does not match request path");
        List<String> policies = body.json()
                .path("Policies")
                .valueStream()
                .map(link -> new Description(link).text("Name"))
                .distinct()
                .toList();
        String id = givenId.isEmpty() ? UUID.randomUUID().toString() : givenId;
        AclRole role = new AclRole(id, body.text("Name"), body.text("Description"), policies);
        AclRequests.check("role", role.violation());
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.ROLE, id);
        return AclRequests.write(call, view -> {
                    KeyValue stored = AclTables.ROLES.stored(view, id);
                    AclRequests.check(
                            stored == null && !givenId.isEmpty()
                                    ? "cannot find role " + id
                                    : AclTables.missingPolicy(view, role));
                    return change(
                            call,
                            view,
                            stored == null
                                    ? AclTables.ROLES.put(id, role, 0)
                                    : AclTables.ROLES.replace(view, id, role));
                })
                .thenCompose(commit -> revocations.ofChange(call, ReplicatedKind.ROLE, id, commit))
                .thenApply(commit ->
                        new Written(commit.index(), ApiJson.tree(ApiAclRole.of(commit.row(AclTables.ROLES, id)))));
    }

    private CompletionStage<Written> delete(Call call) {
        AclRequests.requireEnabled(call);
        String id = call.path("id");
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.ROLE, id);
        return revocations
                .isKeptElsewhere(call, ReplicatedKind.ROLE, id)
                .thenCompose(isKept -> AclRequests.write(call, view -> {
                    if (AclTables.ROLES.stored(view, id) == null && !isKept) {
                        throw new RequestRefused(ERROR, NO_ROLE);
                    }
                    return change(call, view, AclTables.ROLES.delete(id, Command.ANY_INDEX));
                }))
                .thenCompose(commit -> revocations.confirmed(call, ReplicatedKind.ROLE, id, commit.index()));
    }

    private List<Write> change(Call call, StateView view, Write write) {
        return call.region().access().authority().aclChange(view, write, wallClock.getAsLong());
    }
}
