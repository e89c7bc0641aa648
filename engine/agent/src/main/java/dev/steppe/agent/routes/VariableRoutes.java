package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.agent.variable.VariablePath;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.Times;
import dev.steppe.model.keyvalue.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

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
                Route.read("/v1/vars", "lists variables without their items", "VariableStub[]", VariableRoutes::list)
                        .with("prefix", "filter", "per_page", "next_token", "reverse"),
                Route.read("/v1/var/{variable}", "shows a variable", "Variable", VariableRoutes::show),
                Route.write(
                                "PUT",
                                "/v1/var/{variable}",
                                "writes or locks a variable; status 409 if cas is not its index, or a lock forbids it",
                                "Variable",
                                call -> VariableWrites.put(call, path(call), wallClock))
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
                                "",
                                call -> VariableWrites.remove(call, path(call), wallClock))
                        .with("cas"));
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
                    rows.removeIf(row -> !VariablePath.ofKey(row.key()).path().startsWith(prefix));
                    return Listing.of("VariableStub", KeyValue::key, VariableRoutes::stub)
                            .write(rows.stream(), call.query());
                },
                Table.KEY_VALUES);
    }

    private static Found show(Call call, RegionState state) {
        String key = path(call).key();
        KeyValue row = state.view().keyValue(key);
        return row == null
                ? Found.nothing(state, Table.KEY_VALUES, "variable not found")
                : Found.ofKey(key, row.modifyIndex(), () -> whole(call.region(), row));
    }

    /** A variable without its items. */
    static ObjectNode stub(KeyValue row) {
        VariablePath path = VariablePath.ofKey(row.key());
        VariableCipher.Times times = times(row);
        return JsonNodeFactory.instance
                .objectNode()
                .put("Namespace", path.namespace())
                .put("Path", path.path())
                .put("CreateIndex", row.createIndex())
                .put("ModifyIndex", row.modifyIndex())
                .put("CreateTime", times.createdMs() * Times.NANOS_PER_MILLI)
                .put("ModifyTime", times.modifiedMs() * Times.NANOS_PER_MILLI);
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
    static ObjectNode whole(Region region, KeyValue row) {
        try {
            byte[] items =
                    region.access().variables().decrypt(row.key(), row.value().bytes());
            return stub(row).set("Items", Call.parsed(items));
        } catch (OperatingFault fault) {
            throw refusal(fault);
        } catch (IOException impossible) { // The message would have items.
            throw new RequestRefused(ERROR, row.key() + " does not contain items: write the variable again");
        }
    }
}
