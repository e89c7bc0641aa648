package dev.steppe.agent.routes.acl;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiAclPolicy;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.JobAcl;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.replication.ReplicatedKind;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Routes of ACL policies. A client token sees only its own. */
public final class AclPolicyRoutes {
    private static final String POLICY = "/v1/acl/policy/{name}";
    private static final List<Field> FIELDS = List.of(
            Field.text("Name"),
            Field.text("Description"),
            Field.text("Rules"),
            Field.object(
                    "JobACL", Field.text("Namespace"), Field.text("JobID"), Field.text("Group"), Field.text("Task")),
            Field.computed("RulesJSON"),
            Field.computed("Hash"),
            Field.computed("CreateIndex"),
            Field.computed("ModifyIndex"));

    private final LongSupplier wallClock;
    private final RevocationCheck revocations;

    public AclPolicyRoutes(LongSupplier wallClock, RevocationCheck revocations) {
        this.wallClock = wallClock;
        this.revocations = revocations;
    }

    public List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/acl/policies",
                                "lists ACL policies",
                                ApiAclPolicy.Stub[].class,
                                (call, state) -> list(call, state, call.rights().isManagement()))
                        .needs(Rule.FILTERED)
                        .with(AclRequests.LISTING),
                Route.read(
                                "/v1/acl/policy/self",
                                "lists the policies of the request's token",
                                ApiAclPolicy.Stub[].class,
                                (call, state) -> list(call, state, false))
                        .needs(Rule.FILTERED),
                Route.read(POLICY, "shows an ACL policy", ApiAclPolicy.class, AclPolicyRoutes::show)
                        .needs(Rule.FILTERED),
                Route.write("PUT", POLICY, "creates or changes an ACL policy", void.class, this::put)
                        .needs(Rule.MANAGEMENT)
                        .reading(FIELDS),
                Route.write("DELETE", POLICY, "deletes an ACL policy", void.class, this::delete)
                        .needs(Rule.MANAGEMENT));
    }

    private static Found list(Call call, RegionState state, boolean showsAll) {
        List<String> own = AclRequests.rights(call).policies();
        return Found.list(
                state,
                () -> Listing.<Row<String, AclPolicy>>of(
                                ApiAclPolicy.Stub.class, Row::key, row -> ApiJson.tree(ApiAclPolicy.Stub.of(row)))
                        .write(
                                AclRequests.rows(
                                                AclTables.POLICIES,
                                                state.view(),
                                                call.query().text("prefix"))
                                        .filter(row -> showsAll || own.contains(row.key())),
                                call.query()),
                Table.KEY_VALUES);
    }

    private static Found show(Call call, RegionState state) {
        Rights rights = AclRequests.rights(call);
        String name = call.path("name");
        Call.require(rights.isManagement() || rights.policies().contains(name));
        Row<String, AclPolicy> row = AclTables.POLICIES.get(state.view(), name);
        return row == null
                ? Found.nothing(state, Table.KEY_VALUES, "ACL policy not found")
                : Found.ofKey(
                        AclTables.POLICIES.storedKey(name),
                        row.modifyIndex(),
                        () -> ApiJson.tree(ApiAclPolicy.of(row)));
    }

    private CompletionStage<Written> put(Call call) {
        AclRequests.requireEnabled(call);
        Description body = new Description(call.json());
        String name = call.path("name");
        AclRequests.check(body.text("Name").equals(name) ? "" : "ACL policy name does not match request path");
        AclPolicyText text = AclPolicyText.parse(body.text("Rules"));
        AclRequests.check(
                "policy",
                text.problems().isEmpty()
                        ? ""
                        : "failed to parse rules: " + text.problems().get(0));
        JsonNode tasks = body.json().path("JobACL");
        JobAcl jobAcl = new JobAcl(
                tasks.path("Namespace").asText(""),
                tasks.path("JobID").asText(""),
                tasks.path("Group").asText(""),
                tasks.path("Task").asText(""));
        AclPolicy policy = new AclPolicy(name, body.text("Description"), body.text("Rules"), text.rules(), jobAcl);
        AclRequests.check("policy", policy.violation());
        Refusal tooEarly = AclTables.levelRefusal(call.region().access().view(), policy);
        if (tooEarly != null) {
            throw call.region().refused(tooEarly, Operation.OTHER);
        }
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.POLICY, name);
        return write(call, AclTables.POLICIES.put(name, policy, Command.ANY_INDEX))
                .thenCompose(commit -> revocations.ofChange(call, ReplicatedKind.POLICY, name, commit))
                .thenApply(commit -> new Written(commit.index(), null));
    }

    private CompletionStage<Written> delete(Call call) {
        AclRequests.requireEnabled(call);
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.POLICY, call.path("name"));
        return write(call, AclTables.POLICIES.delete(call.path("name"), Command.ANY_INDEX))
                .thenCompose(commit ->
                        revocations.confirmed(call, ReplicatedKind.POLICY, call.path("name"), commit.index()));
    }

    private CompletionStage<AclRequests.Commit> write(Call call, Write write) {
        return AclRequests.write(
                call, view -> call.region().access().authority().aclChange(view, write, wallClock.getAsLong()));
    }
}
