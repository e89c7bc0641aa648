package dev.steppe.agent.routes;

import dev.steppe.agent.object.ApiLimit;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.NamedAmounts;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Routes for the limits of the whole region ({@code engine/docs/jobs/amounts.md#limits-of-the-region}). */
final class LimitRoutes {
    private static final String ONE = "/v1/operator/limit/{name}";

    private LimitRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/operator/limits",
                                "lists the limits of the region, and what is held of them",
                                ApiLimit[].class,
                                (call, state) -> list(state))
                        .needs(Capability.OPERATOR_READ),
                Route.write("PUT", ONE, "creates or changes a limit of the region", void.class, LimitRoutes::put)
                        .needs(Capability.OPERATOR_WRITE)
                        .reading(Field.ofPath("Name", "name"), Field.number("Amount"), Field.computed("Held")),
                Route.write(
                                "DELETE",
                                ONE,
                                "deletes a limit that no allocation holds",
                                void.class,
                                call -> propose(call, RegionLimits.delete(call.path("name"))))
                        .needs(Capability.OPERATOR_WRITE));
    }

    private static Found list(RegionState state) {
        return Found.of(
                state,
                () -> RegionLimits.statusIn(state.view()).stream()
                        .map(ApiLimit::of)
                        .toList(),
                Table.KEY_VALUES,
                Table.ALLOCATIONS);
    }

    private static CompletionStage<Written> put(Call call) {
        long amount = new Description(call.json()).whole("Amount", 0, NamedAmounts.MAX);
        return propose(call, Description.valid(() -> RegionLimits.put(call.path("name"), amount)));
    }

    private static CompletionStage<Written> propose(Call call, Command command) {
        return call.region().propose(command).thenApply(done -> new Written(done.index(), null));
    }
}
