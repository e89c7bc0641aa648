package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.OK;

import dev.steppe.agent.filter.Filter;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiService;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.state.Region;
import dev.steppe.fsm.TokenRules;
import dev.steppe.model.acl.Rights;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Reads a service in all regions at once. Each region checks the token itself. A region that refuses or does not answer
 * in time is named with the reason, and delays the others no longer than that.
 */
final class ServiceInRegions {
    private static final long TIMEOUT_SECONDS = 3;

    /** {@code error} is empty if the region has answered. */
    private record Result(String region, List<ApiService> instances, String error) {}

    private ServiceInRegions() {}

    static CompletionStage<ApiService.InRegions> read(Call call) {
        Predicate<Object> isSelected = Filter.of(call.query().text("filter"), ApiService.class);
        UnaryOperator<List<ApiService>> choice = ServiceRoutes.choice(call.query());
        List<CompletableFuture<Result>> pending = call.regions().allNames().stream()
                .map(name -> result(name, call))
                .toList();
        return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(
                        _ -> {
                            List<Result> results = pending.stream()
                                    .map(CompletableFuture::join)
                                    .toList();
                            return new ApiService.InRegions(
                                    choice.apply(results.stream()
                                            .flatMap(result -> result.instances().stream())
                                            .filter(isSelected)
                                            .toList()),
                                    results.stream()
                                            .map(result -> new ApiService.RegionResult(result.region(), result.error()))
                                            .toList());
                        },
                        call.region().workers());
    }

    private static CompletableFuture<Result> result(String name, Call call) {
        return CompletableFuture.completedFuture(name)
                .thenCompose(
                        _ -> call.regions().has(name) ? local(call.regions().named(name), call) : remote(name, call))
                .handle((instances, fault) -> fault == null
                        ? new Result(name, instances, "")
                        : new Result(name, List.of(), Responses.refused(fault).message()))
                .completeOnTimeout(
                        new Result(name, List.of(), "no response within " + TIMEOUT_SECONDS + " s"),
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
    }

    private static CompletionStage<List<ApiService>> local(Region region, Call call) {
        CompletionStage<Boolean> current =
                call.query().flag("stale") && region.barrier().hasReplayed()
                        ? CompletableFuture.completedFuture(true)
                        : region.barrier().pass();
        return current.thenApply(isCurrent -> {
            if (!isCurrent) {
                throw region.barrier().refusal();
            }
            Call.require(call.rightsIn(region).allowsServices(call.query().namespace()));
            return region.feed().catalog().service(ServiceRoutes.key(call)).instances();
        });
    }

    private static CompletionStage<List<ApiService>> remote(String name, Call call) {
        if (call.rights().status() == Rights.Status.VALID && !TokenRules.isGlobal(call.rights())) {
            throw new RequestRefused(
                    ERROR, "the token is local to region " + call.region().name() + "; use a global one");
        }
        String uri = "/v1/service/" + encoded(call.path("name")) + "?region=" + encoded(name) + "&namespace="
                + encoded(call.query().namespace()) + (call.query().flag("stale") ? "&stale=true" : "");
        return call.regions()
                .send(
                        call.regions().destination(name),
                        "GET",
                        uri,
                        call.caller().secret(),
                        Content.NONE)
                .thenApplyAsync(ServiceInRegions::instances, call.region().workers());
    }

    private static List<ApiService> instances(Response response) {
        byte[] body = response.body().bytes();
        if (response.status() != OK) {
            throw new RequestRefused(
                    response.status(), "status " + response.status() + ": " + new String(body, StandardCharsets.UTF_8));
        }
        try {
            return ApiJson.readList(Call.parsed(body), ApiService.class);
        } catch (IOException malformed) {
            throw new RequestRefused(ERROR, "its response is no JSON");
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
