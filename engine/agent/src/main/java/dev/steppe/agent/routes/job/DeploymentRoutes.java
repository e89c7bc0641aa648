package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.DeploymentWriter;
import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiDeployment;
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
import dev.steppe.agent.state.Region.Done;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.EntryEffect;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Routes of deployments. */
public final class DeploymentRoutes {
    private static final String NO_DEPLOYMENT = "deployment not found";

    private static final Rule READ = Rule.of(Capability.READ_JOB, (call, view) -> {
        Deployment row = view.deployment(call.region().ids().deployment(call.path("id")));
        return row == null ? null : row.job().namespace();
    });

    private DeploymentRoutes() {}

    public static List<Route> routes() {
        return List.of(
                Route.read("/v1/deployments", "lists deployments", ApiDeployment[].class, DeploymentRoutes::list)
                        .needs(Rule.listing(Capability.READ_JOB))
                        .shared()
                        .with("prefix", "active", "multiregion", "filter", "per_page", "next_token", "reverse"),
                Route.read("/v1/deployment/{id}", "shows a deployment", ApiDeployment.class, DeploymentRoutes::show)
                        .needs(READ)
                        .shared(),
                Route.read(
                                "/v1/deployment/allocations/{id}",
                                "lists what a deployment placed",
                                ApiAllocation.Stub[].class,
                                DeploymentRoutes::allocations)
                        .needs(READ)
                        .shared(),
                change("fail", "fails a deployment", Capability.FAIL_DEPLOYMENT, DeploymentRoutes::fail),
                change(
                                "pause",
                                "pauses a deployment, or resumes it",
                                Capability.PAUSE_DEPLOYMENT,
                                DeploymentRoutes::pause)
                        .reading(Field.flag("Pause")),
                change("promote", "promotes canaries", Capability.PROMOTE_DEPLOYMENT, DeploymentRoutes::promote)
                        .reading(Field.flag("All"), Field.list("Groups"), Field.computed("PromotedAt")),
                change(
                        "unblock",
                        "ends the wait for other regions",
                        Capability.UNBLOCK_DEPLOYMENT,
                        DeploymentRoutes::unblock),
                change(
                                "allocation-health",
                                "sets the health of allocations",
                                Capability.SET_ALLOC_HEALTH_DEPLOYMENT,
                                DeploymentRoutes::setHealth)
                        .reading(Field.list("HealthyAllocationIDs"), Field.list("UnhealthyAllocationIDs")));
    }

    private static Route change(
            String verb, String summary, Capability capability, Function<Call, CompletionStage<Written>> write) {
        return Route.write("PUT", "/v1/deployment/" + verb + "/{id}", summary, ApiDeployment.Changed.class, write)
                .needs(Rule.of(capability, (call, view) -> existing(call).job().namespace()))
                .reading(Field.ofPath("DeploymentID", "id"));
    }

    private static Found list(Call call, RegionState state) {
        IdPrefix prefix = Prefixes.of(call);
        // Unlike a filter, these select rows before they are written.
        boolean wantsActive = call.query().flag("active");
        boolean wantsRollouts = call.query().flag("multiregion");
        Predicate<Deployment> isWanted =
                row -> !(wantsActive && row.status().isTerminal()) && !(wantsRollouts && row.membership() == null);
        return Found.list(
                state,
                () -> {
                    Predicate<String> namespaces = call.namespaces(Capability.READ_JOB);
                    StateContent content = state.view().content();
                    Stream<Deployment> rows = new OrderedRows(content::deploymentFrom)
                            .fromToken(
                                    call.query(),
                                    at -> Listing.place(content.deploymentAt(at).id()))
                            .mapToObj(content::deploymentAt)
                            .filter(row -> isWanted.test(row)
                                    && namespaces.test(row.job().namespace())
                                    && prefix.matchesDeployment(row.id()));
                    DeploymentWriter writer = new DeploymentWriter(state.rows());
                    return Listing.<Deployment>of(
                                    ApiDeployment.class, row -> Listing.place(row.id()), writer::deployment)
                            .writeFromToken(rows, call.query());
                },
                Table.DEPLOYMENTS);
    }

    private static Found show(Call call, RegionState state) {
        Deployment row = state.view().deployment(state.rows().ids().deployment(call.path("id")));
        return row == null
                ? Found.nothing(state, Table.DEPLOYMENTS, NO_DEPLOYMENT)
                : Found.ofJob(row.job(), row.modifyIndex(), () -> new DeploymentWriter(state.rows()).deployment(row));
    }

    private static Found allocations(Call call, RegionState state) {
        long id = state.rows().ids().deployment(call.path("id"));
        Deployment deployment = state.view().deployment(id);
        return Found.of(
                state,
                () -> {
                    AllocationWriter writer = new AllocationWriter(state.rows());
                    List<Allocation> rows = deployment == null
                            ? List.of()
                            : state.view()
                                    .cursorOfJob(deployment.job())
                                    .records(row -> row.origin().deploymentId() == id);
                    return JsonList.of(rows.stream().map(writer::stub), call.query());
                },
                Table.ALLOCATIONS);
    }

    private static Deployment existing(Call call) {
        RegionState state = call.region().feed().state();
        Deployment row = state.view().deployment(state.rows().ids().deployment(call.path("id")));
        if (row == null) {
            throw new RequestRefused(ERROR, NO_DEPLOYMENT);
        }
        return row;
    }

    private static Deployment open(Call call, Operation operation) {
        Deployment row = existing(call);
        if (row.status().isTerminal()) {
            Refusal refusal = Refusal.of(
                    RefusalCode.DEPLOYMENT_TERMINAL, row.id(), row.status().text());
            throw call.region().refused(refusal, operation);
        }
        if (row.membership() != null) {
            RolloutRoutes.requireGlobal(call.rights());
        }
        return row;
    }

    private static CompletionStage<Written> written(Call call, Deployment before, CompletionStage<Done> done) {
        return done.thenApply(outcome -> {
            long evaluation = outcome.evaluationOf(before.job());
            EntryEffect.Subject subject = subject(before, outcome);
            long index = Math.max(1, outcome.index());
            ApiDeployment.Changed change = new ApiDeployment.Changed(
                    call.region().ids().evaluationText(evaluation),
                    Evaluation.indexOf(evaluation),
                    outcome.index() == 0 ? subject.modifyIndex() : Math.min(index, subject.modifyIndex()),
                    subject.revertedVersion() < 0 ? null : subject.revertedVersion(),
                    index);
            return new Written(index, change);
        });
    }

    /** Reports of health share their entry, and like the responses of older leaders have no effect of their own. */
    private static EntryEffect.Subject subject(Deployment before, Done done) {
        EntryEffect effect = done.effect();
        StateView view = done.state().view();
        return effect != null
                ? effect.subject()
                : EntryEffect.Subject.ofDeployment(
                        Objects.requireNonNullElse(view.deployment(before.id()), before),
                        view.job(before.job()),
                        done.index());
    }

    private static CompletionStage<Written> steer(Call call, Deployment row, RolloutVerb verb) {
        List<Deployment> all = call.region().feed().state().view().deploymentsOfJob(row.job());
        boolean hasNewer = all.stream()
                .anyMatch(other -> other.id() > row.id() && !other.status().isTerminal());
        if (hasNewer) {
            throw new RequestRefused(
                    ERROR, "a newer deployment of job " + row.job().id() + " is open: name that one");
        }
        return written(
                call, row, call.region().request(requestId -> new GatewayMessage.Steer(requestId, row.job(), verb)));
    }

    private static CompletionStage<Written> fail(Call call) {
        return steer(call, open(call, Operation.FAIL), RolloutVerb.FAIL);
    }

    private static CompletionStage<Written> unblock(Call call) {
        Deployment row = open(call, Operation.UNBLOCK);
        boolean isWaiting = row.status() == DeploymentStatus.BLOCKED || row.status() == DeploymentStatus.UNBLOCKING;
        if (isWaiting) {
            return steer(call, row, RolloutVerb.UNBLOCK);
        }
        RegionState state = call.region().feed().state();
        return written(call, row, CompletableFuture.completedFuture(new Done(0, -1, state))); // Nothing to do.
    }

    private static CompletionStage<Written> pause(Call call) {
        boolean isPaused = call.json().path("Pause").asBoolean();
        Deployment row = open(call, isPaused ? Operation.PAUSE : Operation.RESUME);
        return written(call, row, call.region().propose(new Command.PauseDeployment(row.id(), isPaused)));
    }

    private static CompletionStage<Written> promote(Call call) {
        Deployment row = open(call, Operation.PROMOTE);
        List<String> groups = new ArrayList<>();
        JsonNode body = call.optionalJson();
        if (!body.path("All").asBoolean()) {
            body.path("Groups").forEach(group -> groups.add(group.asText()));
        }
        return written(call, row, call.region().propose(new Command.PromoteDeployment(row.id(), groups)));
    }

    private static CompletionStage<Written> setHealth(Call call) {
        Deployment row = open(call, Operation.SET_HEALTH);
        JsonNode body = call.json();
        RegionState state = call.region().feed().state();
        CompletionStage<Done> done = CompletableFuture.completedFuture(new Done(0, -1, state));
        for (Health health : List.of(Health.HEALTHY, Health.UNHEALTHY)) {
            String member = health == Health.HEALTHY ? "HealthyAllocationIDs" : "UnhealthyAllocationIDs";
            for (JsonNode text : body.path(member)) {
                AllocationId id = state.rows().ids().allocation(text.asText());
                Allocation allocation = id == null ? null : state.view().allocation(id);
                if (allocation == null || allocation.origin().deploymentId() != row.id()) {
                    throw new RequestRefused(ERROR, "unknown alloc \"" + text.asText() + "\"");
                }
                ReportItem report =
                        new ReportItem(allocation.id(), allocation.status().client(), health);
                Command command = Command.Report.of(allocation.nodeId(), List.of(report));
                done = done.thenCompose(before -> call.region().propose(command));
            }
        }
        return written(call, row, done);
    }
}
