package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Prefixes;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.OrderedRows;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateContent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes of allocations. */
final class AllocationRoutes {
    static final String NO_ALLOCATION = "alloc not found";

    static final Rule READ = Rule.of(Capability.READ_JOB, (call, view) -> {
        AllocationId id = call.region().ids().allocation(call.path("id"));
        Allocation row = id == null ? null : view.allocation(id);
        return row == null ? null : row.slot().job().namespace();
    });

    private AllocationRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/allocations", "lists allocations", ApiAllocation.Stub[].class, AllocationRoutes::list)
                        .needs(Rule.listing(Capability.READ_JOB))
                        .shared()
                        .with(
                                "prefix",
                                "resources",
                                "task_states",
                                "filter",
                                "per_page",
                                "next_token",
                                "reverse",
                                ArchiveReads.LOCAL),
                Route.read("/v1/allocation/{id}", "shows an allocation", ApiAllocation.class, AllocationRoutes::show)
                        .needs(READ)
                        .with(ArchiveReads.LOCAL),
                Route.write(
                                "PUT",
                                "/v1/allocation/{id}/stop",
                                "stops an allocation and replaces it",
                                ApiAllocation.Stopped.class,
                                AllocationRoutes::stop)
                        .needs(Rule.of(
                                Capability.ALLOC_LIFECYCLE,
                                (call, view) -> existing(call).slot().job().namespace()))
                        .with("no_shutdown_delay", "reschedule"));
    }

    private static Found list(Call call, RegionState state) {
        IdPrefix prefix = Prefixes.of(call);
        boolean hasResources = call.query().flag("resources");
        boolean hasTaskStates = !call.query().has("task_states") || call.query().flag("task_states");
        Found found = Found.list(
                state,
                () -> {
                    AllocationWriter writer = new AllocationWriter(state.rows());
                    Listing<Listed> listing = new Listing<>(
                            ApiAllocation.class,
                            row -> place(row.row().id()),
                            row -> writer.stub(row.join(writer), hasResources, hasTaskStates),
                            names -> writer.fields(names).compose(row -> row.join(writer)));
                    if (ArchiveReads.searches(call, prefix) && isEmpty(stored(call, state, prefix))) {
                        Stream<CollectedAllocation> collected = ArchiveReads.matching(call, state.view(), prefix);
                        return listing.write(collected.map(row -> new Listed(row.row(), row)), call.query());
                    }
                    StateContent content = state.view().content();
                    IntStream ordinals = new OrderedRows(content::allocationFrom)
                            .fromToken(
                                    call.query(),
                                    at -> place(content.allocationCursorAt(at).id()));
                    return listing.writeFromToken(
                            named(call, content, prefix, ordinals).map(row -> new Listed(row, null)), call.query());
                },
                Table.ALLOCATIONS);
        List<Destination> others =
                prefix.digitCount() < ArchiveReads.DIGITS_MIN ? List.of() : ArchiveReads.others(call);
        if (others.isEmpty()) {
            return found;
        }
        return found.with(own -> {
            boolean isUnknown =
                    isEmpty(stored(call, state, prefix)) && isEmpty(ArchiveReads.matching(call, state.view(), prefix));
            // The body is computed first, since it refuses a malformed filter or page.
            Found computed = own.withBody(own.body().get());
            return isUnknown
                    ? ArchiveReads.query(others, "/v1/allocations", call, computed)
                    : CompletableFuture.completedFuture(computed);
        });
    }

    /** A row of the state, or of the archive. */
    private record Listed(Allocation row, @Nullable CollectedAllocation collected) {
        AllocationWriter.Joined join(AllocationWriter writer) {
            return collected == null ? writer.join(row) : writer.join(collected);
        }
    }

    private static boolean isEmpty(Stream<?> rows) {
        return rows.findAny().isEmpty();
    }

    private static String place(AllocationId id) {
        return Listing.place(id.term()) + Listing.place(id.sequence());
    }

    private static Stream<Allocation> stored(Call call, RegionState state, IdPrefix prefix) {
        StateContent content = state.view().content();
        return named(call, content, prefix, new OrderedRows(content::allocationFrom).all());
    }

    private static Stream<Allocation> named(Call call, StateContent content, IdPrefix prefix, IntStream ordinals) {
        Predicate<String> namespaces = call.namespaces(Capability.READ_JOB);
        return ordinals.mapToObj(content::allocationCursorAt)
                .filter(row -> namespaces.test(row.job().namespace()))
                .filter(row -> prefix.matches(row.id()))
                .map(AllocationCursor::record);
    }

    static @Nullable Allocation named(Call call, RegionState state) {
        AllocationId id = state.rows().ids().allocation(call.path("id"));
        return id == null ? null : state.view().allocation(id);
    }

    private static Found show(Call call, RegionState state) {
        Allocation row = named(call, state);
        if (row == null) {
            return ArchiveReads.show(call, state);
        }
        AllocationWriter writer = new AllocationWriter(state.rows());
        Found found = Found.ofJob(row.slot().job(), writer.modifyIndex(row), () -> writer.allocation(row));
        // A client of an earlier release stores the states of its tasks only after a failure, but answers for them.
        Destination client = ReportedTasks.exist(state.view(), row) ? null : TaskRoutes.destination(call);
        if (client == null) {
            return found;
        }
        String path = TaskRoutes.statesPath(call.path("id"));
        return found.with(own -> call.regions()
                .read(client, path, call.caller().secret())
                .thenApply(states -> states.isMissingNode() ? own : own.with("TaskStates", states)));
    }

    private static Allocation existing(Call call) {
        Allocation row = named(call, call.region().feed().state());
        if (row == null) {
            throw new RequestRefused(NOT_FOUND, "allocation not found");
        }
        return row;
    }

    private static CompletionStage<Written> stop(Call call) {
        Allocation row = existing(call);
        History.Transition migrate = new History.Transition(
                true,
                call.query().flag("reschedule"),
                false,
                false,
                call.query().flag("no_shutdown_delay"));
        Command command = new Command.MarkAllocations(List.of(row.id()), migrate, Evaluation.Trigger.ALLOC_STOP);
        return call.region().propose(command).thenApply(done -> {
            long evaluation = done.evaluationOf(row.slot().job());
            String evalId = call.region().ids().evaluationText(evaluation);
            return new Written(done.index(), new ApiAllocation.Stopped(evalId, done.index()));
        });
    }
}
