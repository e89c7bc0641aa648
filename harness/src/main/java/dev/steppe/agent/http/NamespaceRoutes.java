package dev.steppe.agent.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.RegionState.Table;
import dev.steppe.agent.http.Route.Written;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateContent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Routes of namespaces. */
final class NamespaceRoutes {
    private static final int ERROR = 500;
    private static final String NO_NAMESPACE = "Namespace not found";
    private static final List<String> CAPABILITIES =
            List.of("EnabledTaskDrivers", "DisabledTaskDrivers", "EnabledNetworkModes", "DisabledNetworkModes");

    private static final List<Field> FIELDS = List.of(
            Field.text("Name"),
            Field.text("Description"),
            Field.text("Quota"),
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
                Route.read("/v1/namespaces", "lists namespaces", "Namespace[]", NamespaceRoutes::list)
                        .with("prefix", "filter", "per_page", "next_token", "reverse"),
                Route.read("/v1/namespace/{name}", "shows a namespace", "Namespace", NamespaceRoutes::show),
                Route.write("PUT", "/v1/namespace", "creates or changes a namespace", "", NamespaceRoutes::put)
                        .reading(FIELDS),
                Route.write("PUT", "/v1/namespace/{name}", "creates or changes a namespace", "", NamespaceRoutes::put)
                        .reading(FIELDS),
                Route.write(
                        "DELETE", "/v1/namespace/{name}", "deletes an unused namespace", "", NamespaceRoutes::delete));
    }

    private static Found list(Call call, RegionState state) {
        return Found.list(
                state,
                () -> Listing.<ObjectNode>of(
                                "Namespace", row -> row.path("Name").asText(), row -> row)
                        .write(new Namespaces(state).all(call.query().text("prefix")).stream(), call.query()),
                Table.KEY_VALUES,
                Table.JOBS);
    }

    private static Found show(Call call, RegionState state) {
        ObjectNode found = new Namespaces(state).find(call.path("name"));
        return found == null
                ? Found.nothing(state, Table.KEY_VALUES, NO_NAMESPACE)
                : Found.of(state, () -> found, Table.KEY_VALUES);
    }

    private static CompletionStage<Written> put(Call call) {
        Description wanted = new Description(call.json());
        String name = wanted.name(call.path("name"));
        String quota = wanted.text("Quota");
        if (!quota.isEmpty()) {
            throw new RequestRefused(ERROR, "namespace \"" + name + "\" using non-existent quota \"" + quota + "\"");
        }
        for (String member : List.of("NodePoolConfiguration", "VaultConfiguration", "ConsulConfiguration")) {
            wanted.refuseIfSet(member, "Steppe's namespaces have no such rules; leave it out");
        }
        ObjectNode stored = JsonNodeFactory.instance.objectNode();
        stored.put("Description", wanted.remark("Description"));
        ObjectNode capabilities = capabilities(wanted);
        if (!capabilities.isEmpty()) {
            stored.set("Capabilities", capabilities);
        }
        ObjectNode meta = wanted.textMap("Meta");
        if (meta != null) {
            stored.set("Meta", meta);
        }
        Write write = Write.put(Namespaces.keyOf(name), Description.storable(stored), Command.ANY_INDEX);
        return call.region().write(write).thenApply(attempt -> new Written(attempt.index(), null));
    }

    private static ObjectNode capabilities(Description wanted) {
        ObjectNode capabilities = JsonNodeFactory.instance.objectNode();
        JsonNode given = wanted.json().path("Capabilities");
        if (given.isNull() || given.isMissingNode()) {
            return capabilities;
        }
        if (!given.isObject()) {
            throw Description.refusal("Capabilities must be an object");
        }
        for (String member : CAPABILITIES) {
            ArrayNode texts = new Description(given).texts(member);
            if (texts != null) {
                capabilities.set(member, texts);
            }
        }
        return capabilities;
    }

    private static CompletionStage<Written> delete(Call call) {
        String name = call.path("name");
        RegionState state = call.region().feed().state();
        if (name.equals(Namespaces.DEFAULT)) {
            throw new RequestRefused(ERROR, "namespace \"default\" always exists and cannot be deleted");
        }
        List<String> uses = new ArrayList<>();
        String place = " in regions: [" + call.region().name() + "]";
        if (new Namespaces(state).hasLiveJob(name)) {
            uses.add("namespace \"" + name + "\" has non-terminal jobs" + place);
        }
        if (hasLiveAllocation(state, name)) {
            uses.add("namespace \"" + name + "\" has non-terminal allocations" + place);
        }
        if (state.view().volumes().stream()
                .anyMatch(volume -> volume.namespace().equals(name))) {
            uses.add("namespace \"" + name + "\" has volumes" + place);
        }
        if (!state.view().keyValues("variable/" + name + "/", "", 1).isEmpty()) {
            uses.add("namespace \"" + name + "\" has variables" + place);
        }
        if (!uses.isEmpty()) {
            throw RequestRefused.of(ERROR, uses);
        }
        if (state.view().keyValue(Namespaces.keyOf(name)) == null) {
            throw new RequestRefused(ERROR, NO_NAMESPACE);
        }
        return call.region()
                .write(Write.delete(Namespaces.keyOf(name), Command.ANY_INDEX))
                .thenApply(attempt -> new Written(attempt.index(), null));
    }

    private static boolean hasLiveAllocation(RegionState state, String namespace) {
        StateContent content = state.view().content();
        for (int at = content.jobFrom(0); at != StateContent.NONE; at = content.jobFrom(at + 1)) {
            JobKey key = content.jobKeyAt(at);
            if (key.namespace().equals(namespace)
                    && !state.view().allocationsOfJob(key).stream().allMatch(Allocation::isTerminal)) {
                return true;
            }
        }
        return false;
    }
}
