package dev.steppe.agent.routes;

import dev.steppe.agent.object.ApiQuota;
import dev.steppe.agent.routes.acl.ReplicationRoutes;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.replication.ReplicatedKind;
import dev.steppe.state.StateView;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Routes of quotas and their usage. */
final class QuotaRoutes {
    private static final String NO_QUOTA = "Quota not found";
    private static final String[] LISTING = {"prefix", "filter", "per_page", "next_token", "reverse"};

    private QuotaRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/quotas", "lists quotas", ApiQuota[].class, QuotaRoutes::list)
                        .needs(Capability.QUOTA_READ)
                        .with(LISTING),
                Route.read(
                                "/v1/quota-usages",
                                "lists the usage of each quota",
                                ApiQuota.Consumption[].class,
                                QuotaRoutes::listUsage)
                        .needs(Capability.QUOTA_READ)
                        .with(LISTING),
                Route.read(
                                "/v1/quota/usage/{name}",
                                "shows the usage of a quota",
                                ApiQuota.Consumption.class,
                                QuotaRoutes::showUsage)
                        .needs(Capability.QUOTA_READ),
                Route.read("/v1/quota/{name}", "shows a quota", ApiQuota.class, QuotaRoutes::show)
                        .needs(Capability.QUOTA_READ),
                Route.write("PUT", "/v1/quota", "creates or changes a quota", void.class, QuotaRoutes::put)
                        .needs(Capability.QUOTA_WRITE)
                        .reading(QuotaJson.FIELDS),
                Route.write("PUT", "/v1/quota/{name}", "creates or changes a quota", void.class, QuotaRoutes::put)
                        .needs(Capability.QUOTA_WRITE)
                        .reading(QuotaJson.FIELDS),
                Route.write("DELETE", "/v1/quota/{name}", "deletes an unused quota", void.class, QuotaRoutes::delete)
                        .needs(Capability.QUOTA_WRITE));
    }

    /** The write that gives the namespace the quota; an empty name takes its quota away. */
    static List<Write> assignment(String namespace, String quota, StateView view) {
        if (!quota.isEmpty()) {
            requireLevel(view);
            return List.of(Quota.ASSIGNMENTS.put(namespace, quota, Command.ANY_INDEX));
        }
        return view.follows(ApplyRule.QUOTAS_LIMIT_NAMESPACES)
                ? List.of(Quota.ASSIGNMENTS.delete(namespace, Command.ANY_INDEX))
                : List.of();
    }

    private static Found list(Call call, RegionState state) {
        return Found.list(
                state,
                () -> page(call, state, ApiQuota.class, row -> ApiQuota.of(row, regionOf(call))),
                Table.KEY_VALUES);
    }

    private static Found listUsage(Call call, RegionState state) {
        return Found.list(
                state,
                () -> page(call, state, ApiQuota.Consumption.class, row -> usage(call, state, row)),
                Table.KEY_VALUES,
                Table.ALLOCATIONS);
    }

    private static Found.Body page(
            Call call, RegionState state, Class<?> schema, Function<Row<String, Quota>, ?> writer) {
        return Listing.<Row<String, Quota>>of(schema, Row::key, writer)
                .write(
                        Quota.TABLE.keys(state.view()).stream()
                                .filter(name -> name.startsWith(call.query().text("prefix")))
                                .map(name -> Objects.requireNonNull(Quota.TABLE.get(state.view(), name))),
                        call.query());
    }

    private static Found show(Call call, RegionState state) {
        Row<String, Quota> row = Quota.TABLE.get(state.view(), call.path("name"));
        return row == null
                ? Found.nothing(state, Table.KEY_VALUES, NO_QUOTA)
                : Found.ofKey(
                        Quota.TABLE.storedKey(row.key()), row.modifyIndex(), () -> ApiQuota.of(row, regionOf(call)));
    }

    private static Found showUsage(Call call, RegionState state) {
        Row<String, Quota> row = Quota.TABLE.get(state.view(), call.path("name"));
        return row == null
                ? Found.nothing(state, Table.KEY_VALUES, NO_QUOTA)
                : Found.of(state, () -> usage(call, state, row), Table.KEY_VALUES, Table.ALLOCATIONS);
    }

    private static ApiQuota.Consumption usage(Call call, RegionState state, Row<String, Quota> row) {
        long index = state.changes().of(EnumSet.of(Table.KEY_VALUES, Table.ALLOCATIONS));
        return ApiQuota.Consumption.of(row, regionOf(call), state.view().quotaUsage(row.key()), index);
    }

    private static CompletionStage<Written> put(Call call) {
        Description wanted = new Description(call.json());
        String name = wanted.name(call.path("name"));
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.QUOTA, name);
        return write(call, Quota.TABLE.put(name, QuotaJson.read(wanted, regionOf(call)), Command.ANY_INDEX));
    }

    private static CompletionStage<Written> delete(Call call) {
        ReplicationRoutes.requireWritableHere(call, ReplicatedKind.QUOTA, call.path("name"));
        return write(call, Quota.TABLE.delete(call.path("name"), Command.ANY_INDEX));
    }

    private static CompletionStage<Written> write(Call call, Write write) {
        requireLevel(call.region().access().view());
        return call.region().write(write).thenApply(attempt -> new Written(attempt.index(), null));
    }

    private static void requireLevel(StateView view) {
        if (!view.follows(ApplyRule.QUOTAS_LIMIT_NAMESPACES)) {
            throw Description.refusal(
                    "quotas need all servers of the region at this release: upgrade the others, then try again");
        }
    }

    private static String regionOf(Call call) {
        return call.region().access().region();
    }
}
