package dev.steppe.agent.routes;

import dev.steppe.agent.object.ApiAmount;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.model.acl.Capability;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Routes for the amounts that jobs may name ({@code engine/docs/jobs/amounts.md#known-amounts}). */
final class AmountRoutes {
    private static final String ONE = "/v1/operator/amount/{name}";

    private AmountRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/operator/amounts",
                                "lists the amounts that jobs may name, and how many nodes have each",
                                ApiAmount[].class,
                                (call, state) -> list(state))
                        .needs(Capability.OPERATOR_READ),
                Route.write(
                                "PUT",
                                ONE,
                                "declares an amount, so that jobs may wait for its first node",
                                void.class,
                                call -> propose(call, Description.valid(() -> KnownAmounts.declare(call.path("name")))))
                        .needs(Capability.OPERATOR_WRITE),
                Route.write(
                                "DELETE",
                                ONE,
                                "deletes an amount that no node has",
                                void.class,
                                call -> propose(call, KnownAmounts.delete(call.path("name"))))
                        .needs(Capability.OPERATOR_WRITE));
    }

    private static Found list(RegionState state) {
        return Found.of(
                state,
                () -> KnownAmounts.nodeCounts(state.view()).entrySet().stream()
                        .map(amount -> new ApiAmount(amount.getKey(), amount.getValue()))
                        .toList(),
                Table.KEY_VALUES,
                Table.NODES);
    }

    private static CompletionStage<Written> propose(Call call, Command command) {
        return call.region().propose(command).thenApply(done -> new Written(done.index(), null));
    }
}
