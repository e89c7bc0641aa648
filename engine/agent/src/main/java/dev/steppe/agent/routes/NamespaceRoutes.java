package dev.steppe.agent.routes;

import dev.steppe.agent.object.ApiNamespace;
import dev.steppe.agent.routes.acl.ReplicationRoutes;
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
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fsm.Namespaces;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.acl.Capability;
import dev.steppe.replication.ReplicatedKind;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Routes of namespaces. */
final class NamespaceRoutes {
    private static final String NO_NAMESPACE = "Namespace not found";
    private static final List<String> CAPABILITIES =
            List.of("EnabledTaskDrivers", "DisabledTaskDrivers", "EnabledNetworkModes", "DisabledNetworkModes");

    private static final List<Field> FIELDS = List.of(
            Field.text("Name"),
            Field.text("Description"),
            Field.text("Quota"),
            Field.number(QueueSettingsJson.WEIGHT),
            Field.object("Meta"),
            Field.object("Capabilities", CAPABILITIES.stream().map(Field::list).toArray(Field[]::new)),
            Field.any("NodePoolConfiguration"),
            Field.any("VaultConfiguration"),
            Field.any("ConsulConfiguration"),
            Field.computed("CreateIndex"),
            Field.computed("ModifyIndex"),
            Field.computed("Hash"));

    private NamespaceRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/namespaces", "lists namespaces", ApiNamespace[].class, NamespaceRoutes::list)
                        .needs(Rule.FILTERED)
                        .with("prefix", "filter", "per_page", "next_token", "reverse"),
                Route.read("/v1/namespace/{name}", "shows a namespace", ApiNamespace.class, NamespaceRoutes::show)
                        .needs(Rule.described(
                                "any capability in the namespace",
                                (call, view) ->
                                        call.rights().allowsAnything(Capability.Scope.NAMESPACE, call.path("name")))),
                Route.write("PUT", "/v1/namespace", "creates or changes a namespace", void.class, NamespaceRoutes::put)
                        .needs(Rule.MANAGEMENT)
                        .reading(FIELDS),
                Route.write(
                                "PUT",
                                "/v1/namespace/{name}",
                                "creates or changes a namespace",
                                void.class,
                                NamespaceRoutes::put)
                        .needs(Rule.MANAGEMENT)
                        .reading(FIELDS),
                Route.write(
                                "DELETE",
                                "/v1/namespace/{name}",
                                "deletes an unused namespace",
                                void.class,
                                NamespaceRoutes::delete)
                        .needs(Rule.MANAGEMENT));
    }

    private static Found list(Call call, RegionState state) {
        return Found.list(
                state,
                () -> Listing.<ApiNamespace>of(ApiNamespace.class, ApiNamespace::name, row -> row)
                        .write(
                                Namespaces.names(state.view()).stream()
                                        .filter(name ->
                                                name.startsWith(call.query().text("prefix")))
                                        .filter(name -> call.rights().allowsAnything(Capability.Scope.NAMESPACE, name))
                                        .map(name -> ApiNamespace.of(name, state.view())),
                                call.query()),
                Table.KEY_VALUES,
                Table.JOBS);
    }

    private static Found show(Call call, RegionState state) {
        String name = call.path("name");
        return Namespaces.exists(state.view(), name)
                ? Found.of(state, () -> ApiNamespace.of(name, state.view()), Table.KEY_VALUES)
                : Found.nothing(state, Table.KEY_VALUES, NO_NAMESPACE);
    }

    private static CompletionStage<Written> put(Call call) {
        Description wanted = new Description(call.json());
        String name = wanted.name(call.path("name"));
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.NAMESPACE, name);
        for (String member : List.of("NodePoolConfiguration", "VaultConfiguration", "ConsulConfiguration")) {
            wanted.refuseIfSet(member, "Steppe's namespaces have no such rules; leave it out");
        }
        Description capabilities = new Description(wanted.json().path("Capabilities"));
        Namespace namespace = new Namespace(
                wanted.remark("Description"),
                allowList(capabilities, "TaskDrivers"),
                allowList(capabilities, "NetworkModes"),
                wanted.textMap("Meta"));
        StateView view = call.region().access().view();
        List<Write> settings = new ArrayList<>(QueueSettingsJson.ofNamespace(name, wanted.json(), view));
        settings.addAll(QuotaRoutes.assignment(name, wanted.remark("Quota"), view));
        return call.region()
                .attempt(QueueSettingsJson.together(Namespace.TABLE.put(name, namespace, Command.ANY_INDEX), settings))
                .thenApply(attempt -> new Written(attempt.index(), null));
    }

    private static Namespace.AllowList allowList(Description capabilities, String kind) {
        return new Namespace.AllowList(capabilities.texts("Enabled" + kind), capabilities.texts("Disabled" + kind));
    }

    private static CompletionStage<Written> delete(Call call) {
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.NAMESPACE, call.path("name"));
        Write deletion = Namespace.TABLE.delete(call.path("name"), Command.ANY_INDEX);
        call.region().checkUndeclared(state -> Namespaces.check(state, deletion));
        StateView view = call.region().access().view();
        List<Write> settings =
                new ArrayList<>(QueueSettingsJson.removal(QueueSettings.WEIGHTS, call.path("name"), view));
        settings.addAll(QuotaRoutes.assignment(call.path("name"), "", view));
        return call.region()
                .attempt(QueueSettingsJson.together(deletion, settings))
                .thenApply(attempt -> new Written(attempt.index(), null));
    }
}
