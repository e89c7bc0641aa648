package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.OK;

import dev.steppe.agent.health.HealthSources;
import dev.steppe.agent.health.Problem;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.AgentHealth;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.Regions;
import dev.steppe.raft.api.RaftStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Whether an agent works: its server is current and can write, its client is known, and no part has failed. */
final class HealthRoute {

    private static final String SERVER = "server";
    private static final String CLIENT = "client";
    private static final String NOT_CURRENT =
            "the server is not current: it replays its log, lags behind, or is cut off from the others";

    /** Less than the timeout of a typical probe, which should get the reason. */
    private static final long CONFIRMATION_WAIT_MS = 2_000;

    private final HealthSources sources;
    private final Map<String, WriteWatch> watches = new TreeMap<>();

    /** Begins to watch the servers of this process on {@code executor}. */
    HealthRoute(Regions regions, HealthSources sources, ScheduledExecutorService executor) {
        this.sources = sources;
        StateHealth.addTo(sources, regions);
        for (String name : regions.names()) {
            RegionAccess access = regions.named(name).access();
            if (access.isServer()) {
                WriteWatch watch = new WriteWatch();
                watches.put(name, watch);
                ScheduledFuture<?> _ = executor.scheduleWithFixedDelay(
                        () -> watch.observe(
                                access.status().indexes(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime())),
                        0,
                        WriteWatch.PERIOD_MS,
                        TimeUnit.MILLISECONDS);
            }
        }
    }

    Route route() {
        return new Route(
                        "GET",
                        "/v1/agent/health",
                        "names the problems of this agent; status 500 if it does not work",
                        List.of("type"),
                        AgentHealth.class,
                        new Route.Later(this::response))
                .needs(Rule.ANYONE);
    }

    /** Why the server of this process takes no writes; empty if it does. */
    String writeFault(Region region) {
        WriteWatch watch = watches.get(region.name());
        return watch == null ? "" : watch.fault(region.access().status());
    }

    private CompletionStage<HttpServer.Response> response(Call call) {
        RegionAccess access = call.region().access();
        List<String> types = call.query().texts("type");
        if (!List.of(SERVER, CLIENT).containsAll(types)) {
            throw new RequestRefused(BAD_REQUEST, "type must be server or client");
        }
        boolean isOfServer = types.isEmpty() ? access.isServer() : types.contains(SERVER);
        boolean isOfClient = types.isEmpty() ? !access.clients().isEmpty() : types.contains(CLIENT);
        return (isOfServer ? serverFault(call) : CompletableFuture.completedFuture("")).thenApply(serverFault -> {
            String clientFault = isOfClient ? clientFault(access) : "";
            Map<String, List<Problem>> parts = isOfServer ? sources.withServer(access.region()) : sources.ofAgent();
            List<AgentHealth.Finding> findings = new ArrayList<>();
            parts.forEach((part, problems) -> problems.forEach(problem -> findings.add(
                    new AgentHealth.Finding(part, problem.severity().label(), problem.message()))));
            AgentHealth health = new AgentHealth(
                    isOfServer ? AgentHealth.Part.of(serverFault) : null,
                    isOfClient ? AgentHealth.Part.of(clientFault) : null,
                    summary(parts.get(HealthSources.CERTIFICATES)),
                    findings.isEmpty() ? null : findings);
            boolean isOk = serverFault.isEmpty()
                    && clientFault.isEmpty()
                    && parts.values().stream().flatMap(List::stream).noneMatch(Problem::isFailure);
            return Responses.json(isOk ? OK : ERROR, health, call.query(), Map.of());
        });
    }

    private static AgentHealth.@Nullable Part summary(@Nullable List<Problem> problems) {
        return problems == null
                ? null
                : new AgentHealth.Part(
                        problems.stream().noneMatch(Problem::isFailure),
                        problems.stream().map(Problem::message).collect(Collectors.joining("; ")));
    }

    /** A follower passes writes on, so they hang as well if its leader takes none. */
    private CompletionStage<String> serverFault(Call call) {
        Region region = call.region();
        if (!region.access().isServer()) {
            return CompletableFuture.completedFuture("server not enabled");
        }
        RaftStatus status = region.access().status();
        String fault = writeFault(region);
        if (!region.access().isReady()) {
            return CompletableFuture.completedFuture("No cluster leader" + (fault.isEmpty() ? "" : "; " + fault));
        } else if (!fault.isEmpty()) {
            return CompletableFuture.completedFuture(fault);
        }
        CompletionStage<String> ownFault = region.barrier()
                .pass()
                .thenApply(isCurrent -> isCurrent ? "" : NOT_CURRENT)
                .toCompletableFuture()
                .completeOnTimeout(NOT_CURRENT, CONFIRMATION_WAIT_MS, TimeUnit.MILLISECONDS);
        if (status.leaderId() == status.memberId()) {
            return ownFault;
        }
        return call.regions()
                .healthOf(region, status.leaderId())
                .thenApply(leader -> ApiJson.read(leader, AgentHealth.class).server())
                .thenApply(server -> server == null || server.ok() ? "" : server.message())
                .thenCombine(ownFault, (ofLeader, own) -> ofLeader.isEmpty() ? own : ofLeader);
    }

    private static String clientFault(RegionAccess access) {
        if (access.clients().isEmpty()) {
            return "client not enabled";
        }
        boolean isKnown = access.isServer()
                ? access.clients().stream()
                        .allMatch(client ->
                                access.view().node(client.runtime().node().id()) != null)
                : access.isReady();
        return isKnown ? "" : "no server knows this client";
    }
}
