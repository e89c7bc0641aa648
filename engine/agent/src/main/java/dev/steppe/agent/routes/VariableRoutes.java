package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiVariable;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.agent.variable.VariablePath;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.Times;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.keyvalue.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes of variables. The server that takes a request encrypts and decrypts; the log and the other servers see only
 * what is encrypted. What users wrote into a variable is in no refusal.
 */
final class VariableRoutes {
    private static final String PARAMETER = "variable";

    private final LongSupplier wallClock;

    VariableRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/vars",
                                "lists variables without their items",
                                ApiVariable.Stub[].class,
                                VariableRoutes::list)
                        .needs(Rule.FILTERED)
                        .with("prefix", "filter", "per_page", "next_token", "reverse"),
                Route.read("/v1/var/{variable}", "shows a variable", ApiVariable.class, VariableRoutes::show)
                        .needs(rule(Capability.VARIABLE_READ)),
                Route.write(
                                "PUT",
                                "/v1/var/{variable}",
                                "writes or locks a variable; status 409 if cas is not its index, or a lock forbids it",
                                ApiVariable.class,
                                call -> VariableWrites.put(call, path(call), wallClock))
                        .needs(rule(Capability.VARIABLE_WRITE))
                        .reading(
                                Field.text("Path"),
                                Field.object("Items"),
                                Field.object("Lock", Field.text("ID"), Field.text("TTL"), Field.text("LockDelay")),
                                Field.computed("CreateIndex"),
                                Field.computed("ModifyIndex"),
                                Field.computed("CreateTime"),
                                Field.computed("ModifyTime"))
                        .with("cas", "lock-acquire", "lock-renew", "lock-release"),
                Route.write(
                                "DELETE",
                                "/v1/var/{variable}",
                                "removes a variable; status 204, or 409 as above",
                                void.class,
                                call -> VariableWrites.remove(call, path(call), wallClock))
                        .needs(rule(Capability.VARIABLE_DESTROY))
                        .with("cas"));
    }

    private static Rule rule(Capability capability) {
        return Rule.described(
                Rule.words(capability) + " for the path",
                (call, view) ->
                        call.rights().allowsVariable(capability, call.query().namespace(), call.path(PARAMETER)));
    }

    /** Whether lists and searches show the variable. */
    static boolean isListed(Rights rights, VariablePath path) {
        return rights.allowsVariable(Capability.VARIABLE_LIST, path.namespace(), path.path());
    }

    /** Refuses what no variable can be called. */
    private static VariablePath path(Call call) {
        VariablePath path = new VariablePath(call.query().namespace(), call.path(PARAMETER));
        String refusal = path.refusal();
        if (!refusal.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, refusal);
        }
        return path;
    }

    private static Found list(Call call, RegionState state) {
        String namespace = call.query().namespace();
        String place = VariablePath.TABLE + (namespace.equals("*") ? "" : namespace + "/");
        String prefix = call.query().text("prefix");
        return Found.list(
                state,
                () -> {
                    List<KeyValue> rows = new ArrayList<>(state.view().keyValues(place, "", Integer.MAX_VALUE));
                    rows.removeIf(row -> {
                        VariablePath path = VariablePath.ofKey(row.key());
                        return !path.path().startsWith(prefix) || !isListed(call.rights(), path);
                    });
                    return Listing.of(ApiVariable.Stub.class, KeyValue::key, VariableRoutes::stub)
                            .write(rows.stream(), call.query());
                },
                Table.KEY_VALUES);
    }

    private static Found show(Call call, RegionState state) {
        String key = path(call).key();
        KeyValue row = state.view().keyValue(key);
        return row == null
                ? Found.nothing(state, Table.KEY_VALUES, "variable not found")
                : Found.ofKey(key, row.modifyIndex(), () -> whole(call.region(), row, null));
    }

    /** A variable without its items. */
    static ApiVariable.Stub stub(KeyValue row) {
        VariablePath path = VariablePath.ofKey(row.key());
        VariableCipher.Times times = times(row);
        return new ApiVariable.Stub(
                path.namespace(),
                path.path(),
                row.createIndex(),
                row.modifyIndex(),
                times.createdMs() * Times.NANOS_PER_MILLI,
                times.modifiedMs() * Times.NANOS_PER_MILLI);
    }

    static VariableCipher.Times times(KeyValue row) {
        try {
            return VariableCipher.times(row.key(), row.value().bytes());
        } catch (OperatingFault fault) {
            throw refusal(fault);
        }
    }

    static RequestRefused refusal(OperatingFault fault) {
        return new RequestRefused(ERROR, String.valueOf(fault.getMessage()));
    }

    /** A variable with its items. */
    static ApiVariable whole(Region region, KeyValue row, ApiVariable.@Nullable Lock lock) {
        try {
            byte[] json =
                    region.access().variables().decrypt(row.key(), row.value().bytes());
            Map<String, String> items = new LinkedHashMap<>();
            Call.parsed(json).forEachEntry((name, value) -> items.put(name, value.asText()));
            return new ApiVariable(stub(row), items, lock);
        } catch (OperatingFault fault) {
            throw refusal(fault);
        } catch (IOException impossible) { // The message would have items.
            throw new RequestRefused(ERROR, row.key() + " does not contain items: write the variable again");
        }
    }
}
