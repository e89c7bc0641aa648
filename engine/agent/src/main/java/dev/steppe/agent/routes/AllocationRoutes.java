package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Prefixes;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateContent;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes of allocations. */
final class AllocationRoutes {
    private static final String NO_ALLOCATION = "alloc not found";

    private AllocationRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/allocations", "lists allocations", "AllocationStub[]", AllocationRoutes::list)
                        .shared()
                        .with("prefix", "resources", "task_states", "filter", "per_page", "next_token", "reverse"),
                Route.read("/v1/allocation/{id}", "shows an allocation", "Allocation", AllocationRoutes::show),
                Route.write(
                                "PUT",
                                "/v1/allocation/{id}/stop",
                                "stops an allocation and replaces it",
                                "AllocationStopped",
                                AllocationRoutes::stop)
                        .with("no_shutdown_delay", "reschedule"));
    }

    private static Found list(Call call, RegionState state) {
        IdPrefix prefix = Prefixes.of(call);
        boolean hasResources = call.query().flag("resources");
        boolean hasTaskStates = !call.query().has("task_states") || call.query().flag("task_states");
        return Found.list(
                state,
                () -> {
                    String namespace = call.query().namespace();
                    StateContent content = state.view().content();
                    Stream<Allocation> rows = IntStream.iterate(
                                    content.allocationFrom(0),
                                    at -> at != StateContent.NONE,
                                    at -> content.allocationFrom(at + 1))
                            .mapToObj(content::allocationAt)
                            .filter(row -> namespace.equals("*")
                                    || namespace.equals(row.slot().job().namespace()))
                            .filter(row -> prefix.matches(row.id()));
                    AllocationWriter writer = new AllocationWriter(state.rows());
                    return new Listing<Allocation>(
                                    "Allocation",
                                    row -> Listing.place(row.id().term())
                                            + Listing.place(row.id().sequence()),
                                    row -> stub(writer, row, hasResources, hasTaskStates),
                                    writer::allocation)
                            .write(rows, call.query());
                },
                Table.ALLOCATIONS);
    }

    private static ObjectNode stub(
            AllocationWriter writer, Allocation row, boolean hasResources, boolean hasTaskStates) {
        ObjectNode stub = writer.stub(row);
        if (hasResources) {
            stub.set("AllocatedResources", writer.allocatedResources(row));
        }
        return hasTaskStates ? stub : stub.putNull("TaskStates");
    }

    private static @Nullable Allocation named(Call call, RegionState state) {
        AllocationId id = state.rows().ids().allocation(call.path("id"));
        return id == null ? null : state.view().allocation(id);
    }

    private static Found show(Call call, RegionState state) {
        Allocation row = named(call, state);
        if (row == null) {
            return Found.nothing(state, Table.ALLOCATIONS, NO_ALLOCATION);
        }
        AllocationWriter writer = new AllocationWriter(state.rows());
        Found found = Found.ofJob(row.slot().job(), writer.modifyIndex(row), () -> writer.allocation(row));
        // A client of an earlier release stores the states of its tasks only after a failure, but answers for them.
        String address = ReportedTasks.exist(state.view(), row) ? "" : TaskRoutes.remoteAddress(call);
        return address.isEmpty()
                ? found
                : found.with(new Found.Remote("TaskStates", address, TaskRoutes.statesPath(call.path("id"))));
    }

    private static CompletionStage<Written> stop(Call call) {
        Allocation row = named(call, call.region().feed().state());
        if (row == null) {
            throw new RequestRefused(NOT_FOUND, "allocation not found");
        }
        History.Transition migrate = new History.Transition(
                true,
                call.query().flag("reschedule"),
                false,
                false,
                call.query().flag("no_shutdown_delay"));
        Command command = new Command.MarkAllocations(List.of(row.id()), migrate, Evaluation.Trigger.ALLOC_STOP);
        return call.region().propose(command).thenApply(done -> {
            long evaluation = done.evaluationOf(row.slot().job());
            ObjectNode node = JsonNodeFactory.instance.objectNode();
            node.put("EvalID", call.region().ids().evaluationText(evaluation));
            return new Written(done.index(), node.put("Index", done.index()));
        });
    }
}
