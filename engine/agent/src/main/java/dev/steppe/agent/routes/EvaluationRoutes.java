package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.EvaluationWriter;
import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.filter.Filter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.JsonList;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Prefixes;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.OrderedRows;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.EvaluationView;
import dev.steppe.state.StateContent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Routes of evaluations. */
final class EvaluationRoutes {
    /** Evaluations that one request deletes by a filter; clients repeat it until none is left. */
    private static final int DELETED_MAX = 1_000;

    private static final Rule READ = Rule.of(Capability.READ_JOB, (call, view) -> {
        Evaluation row = view.evaluation(call.region().ids().evaluation(call.path("id")));
        return row == null ? null : row.job().namespace();
    });

    private EvaluationRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.read("/v1/evaluations", "lists evaluations", ApiEvaluation[].class, EvaluationRoutes::list)
                        .needs(Rule.listing(Capability.READ_JOB))
                        .shared()
                        .with("prefix", "job", "status", "filter", "per_page", "next_token", "reverse"),
                Route.write(
                                "DELETE",
                                "/v1/evaluations",
                                "deletes evaluations while planning is paused",
                                ApiEvaluation.Deleted.class,
                                EvaluationRoutes::delete)
                        .needs(Rule.MANAGEMENT)
                        .reading(Field.list("EvalIDs"), Field.text("Filter")),
                Route.read(
                                "/v1/evaluations/count",
                                "counts evaluations",
                                ApiEvaluation.Count.class,
                                EvaluationRoutes::count)
                        .needs(Rule.listing(Capability.READ_JOB))
                        .shared()
                        .with("prefix", "job", "status", "filter"),
                Route.read("/v1/evaluation/{id}", "shows an evaluation", ApiEvaluation.class, EvaluationRoutes::show)
                        .needs(READ)
                        .shared()
                        .with("related"),
                Route.read(
                                "/v1/evaluation/{id}/allocations",
                                "lists what an evaluation placed",
                                ApiAllocation.Stub[].class,
                                EvaluationRoutes::allocations)
                        .needs(READ)
                        .shared());
    }

    /** The evaluations at {@code ordinals} that match the query. */
    private static Stream<Evaluation> named(Call call, RegionState state, IntStream ordinals) {
        IdPrefix prefix = Prefixes.of(call);
        Predicate<String> namespaces = call.namespaces(Capability.READ_JOB);
        String job = call.query().text("job");
        String status = call.query().text("status");
        return ordinals.mapToObj(state.view().content()::evaluationViewAt)
                .filter(row -> namespaces.test(row.job().namespace())
                        && (job.isEmpty() || job.equals(row.job().id()))
                        && (status.isEmpty()
                                || status.equals(row.status().name().toLowerCase(Locale.ROOT)))
                        && prefix.matchesEvaluation(row.id()))
                .map(EvaluationView::record);
    }

    private static OrderedRows table(RegionState state) {
        return new OrderedRows(state.view().content()::evaluationFrom);
    }

    private static Found list(Call call, RegionState state) {
        return Found.list(
                state,
                () -> {
                    EvaluationWriter writer = new EvaluationWriter(state.rows());
                    StateContent content = state.view().content();
                    IntStream ordinals = table(state)
                            .fromToken(
                                    call.query(),
                                    at -> Listing.place(
                                            content.evaluationViewAt(at).id()));
                    return Listing.<Evaluation>of(
                                    ApiEvaluation.class, row -> Listing.place(row.id()), writer::evaluation)
                            .writeFromToken(named(call, state, ordinals), call.query());
                },
                Table.EVALUATIONS);
    }

    /**
     * Deletes the evaluations that the body lists, or a first part of those that its filter selects. A filter passes
     * over those that are not safe to delete.
     */
    private static CompletionStage<Written> delete(Call call) {
        JsonNode body = call.json();
        RegionState state = call.region().feed().state();
        String filter = body.path("Filter").asText("");
        List<Long> ids = new ArrayList<>();
        for (JsonNode id : body.path("EvalIDs")) {
            long number = state.rows().ids().evaluation(id.asText());
            if (state.view().evaluation(number) == null) {
                throw call.region().refused(Refusal.of(RefusalCode.EVALUATION_NOT_FOUND, number), Operation.OTHER);
            }
            ids.add(number);
        }
        if (ids.isEmpty() == filter.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "evals must be deleted by either ID or filter");
        }
        if (!filter.isEmpty()) {
            EvaluationWriter writer = new EvaluationWriter(state.rows());
            Predicate<Object> selected = Filter.of(filter, ApiEvaluation.class);
            named(call, state, table(state).all())
                    .filter(row -> !state.view().hasAllocationsOf(row) && selected.test(writer.evaluation(row)))
                    .limit(DELETED_MAX)
                    .forEach(row -> ids.add(row.id()));
        }
        return ids.isEmpty()
                ? CompletableFuture.completedFuture(deleted(0, 0))
                : call.region()
                        .request(requestId -> new GatewayMessage.DeleteEvaluations(requestId, ids))
                        .thenApply(done -> deleted(ids.size(), done.index()));
    }

    private static Written deleted(int count, long index) {
        return new Written(index, new ApiEvaluation.Deleted(count, index));
    }

    private static Found count(Call call, RegionState state) {
        return Found.list(
                state,
                () -> {
                    EvaluationWriter writer = new EvaluationWriter(state.rows());
                    Predicate<Object> filter = Filter.of(call.query().text("filter"), ApiEvaluation.class);
                    long count = named(call, state, table(state).all())
                            .filter(row -> filter.test(writer.evaluation(row)))
                            .count();
                    long index = state.changes().of(Set.of(Table.EVALUATIONS));
                    return new Found.Body(new ApiEvaluation.Count(count, call.readMeta(index)), "");
                },
                Table.EVALUATIONS);
    }

    private static Found show(Call call, RegionState state) {
        Evaluation row = state.view().evaluation(state.rows().ids().evaluation(call.path("id")));
        if (row == null) {
            return Found.nothing(state, Table.EVALUATIONS, "eval not found");
        }
        return Found.ofJob(
                row.job(),
                row.modifyIndex(),
                () -> new EvaluationWriter(state.rows())
                        .withPlace(row, call.query().flag("related")));
    }

    private static Found allocations(Call call, RegionState state) {
        Evaluation evaluation = state.view().evaluation(state.rows().ids().evaluation(call.path("id")));
        AllocationWriter writer = new AllocationWriter(state.rows());
        List<Allocation> rows = evaluation == null
                ? List.of()
                : state.view().allocationsOfJob(evaluation.job()).stream()
                        .filter(row -> writer.evaluationOf(row) == evaluation.id())
                        .toList();
        if (evaluation == null || rows.isEmpty()) {
            return Found.of(state, List::of, Table.ALLOCATIONS);
        }
        long index = rows.stream().mapToLong(writer::modifyIndex).max().orElse(1);
        return Found.ofJob(
                evaluation.job(), index, () -> JsonList.of(rows.stream().map(writer::stub), call.query()));
    }
}
