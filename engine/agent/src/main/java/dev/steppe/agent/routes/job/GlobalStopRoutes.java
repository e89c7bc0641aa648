package dev.steppe.agent.routes.job;

import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiPendingStop;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.StopIntent;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Records the stop of a job in all regions, and shows the stops that other regions have not confirmed. */
final class GlobalStopRoutes {
    /** How long the response to a stop waits for the other regions. */
    private static final long CONFIRMATION_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private GlobalStopRoutes() {}

    static Route list() {
        return Route.fetch(
                        "/v1/stops",
                        "lists the global stops that other regions have not confirmed",
                        ApiPendingStop[].class,
                        GlobalStopRoutes::pending)
                .needs(Rule.listing(Capability.READ_JOB));
    }

    private static CompletionStage<ApiPendingStop[]> pending(Call call) {
        Predicate<String> namespaces = call.namespaces(Capability.READ_JOB);
        return CompletableFuture.completedFuture(
                StopIntent.all(call.region().feed().state().view()).stream()
                        .filter(row -> namespaces.test(row.key().job().namespace()))
                        .map(row -> ApiPendingStop.of(row.key().region(), row.value()))
                        .toArray(ApiPendingStop[]::new));
    }

    /** Responds when all regions have confirmed the stop, or after a moment with a warning for each that has not. */
    static CompletionStage<Written> stop(Call call, Command.DeregisterJob stop, long wallTimeMs) {
        Region region = call.region();
        JobKey job = stop.job();
        return region.request(requestId -> GatewayMessage.WithToken.of(
                        call.rights(), new GatewayMessage.StopEverywhere(requestId, stop, wallTimeMs)))
                .thenCompose(done -> {
                    ApiJob.Changed outcome = JobResponses.stopped(job, done, stop.purge());
                    long untilNanos = System.nanoTime() + CONFIRMATION_WAIT_NANOS;
                    return confirmed(region, job, done.state(), untilNanos)
                            .thenApply(
                                    state -> new Written(outcome.index(), outcome.withWarnings(warnings(job, state))));
                });
    }

    /** The first state without a pending stop of the job, or the newest one when the time is up. */
    private static CompletionStage<RegionState> confirmed(
            Region region, JobKey job, RegionState state, long untilNanos) {
        long leftNanos = untilNanos - System.nanoTime();
        if (leftNanos <= 0 || pendingOf(job, state).isEmpty()) {
            return CompletableFuture.completedFuture(state);
        }
        return region.feed()
                .reached(state.view().index() + 1)
                .completeOnTimeout(state, leftNanos, TimeUnit.NANOSECONDS)
                .thenComposeAsync(next -> confirmed(region, job, next, untilNanos), region.workers());
    }

    private static String warnings(JobKey job, RegionState state) {
        return pendingOf(job, state).stream()
                .map(stop -> "region " + stop.region() + " has not confirmed the stop yet, and is told until it does"
                        + (stop.refusal().isEmpty() ? "" : ": " + stop.refusal()))
                .distinct()
                .collect(Collectors.joining("\n"));
    }

    private static List<ApiPendingStop> pendingOf(JobKey job, RegionState state) {
        return StopIntent.ofJob(state.view(), job).stream()
                .map(row -> ApiPendingStop.of(row.key().region(), row.value()))
                .toList();
    }
}
