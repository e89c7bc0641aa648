package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.OK;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Answers;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.Regions;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.raft.api.RaftStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Whether an agent works: its server can write, its client is known to the servers, its certificates are valid. */
final class HealthRoute {
    /** The field of {@code stats.raft} in {@code /v1/agent/self} in which a server says why it takes no writes. */
    static final String WRITE_FAULT = "write_fault";

    private static final String SERVER = "server";
    private static final String CLIENT = "client";

    private final CertificateWatch certificates;
    private final Map<String, WriteWatch> watches = new TreeMap<>();

    /** Begins to watch the servers of this process on {@code executor}. */
    HealthRoute(Regions regions, CertificateWatch certificates, ScheduledExecutorService executor) {
        this.certificates = certificates;
        for (String name : regions.names()) {
            RegionAccess access = regions.named(name).access();
            if (access.isServer()) {
                WriteWatch watch = new WriteWatch();
                watches.put(name, watch);
                ScheduledFuture<?> unused = executor.scheduleWithFixedDelay(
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
                "tells whether this agent works; status 500 if not",
                List.of("type"),
                "Health",
                new Route.Later(this::answer));
    }

    /** Why the server of this process takes no writes; empty if it does. */
    String writeFault(Region region) {
        WriteWatch watch = watches.get(region.name());
        return watch == null ? "" : watch.fault(region.access().status());
    }

    private CompletionStage<HttpServer.Answer> answer(Call call) {
        RegionAccess access = call.region().access();
        List<String> types = call.query().texts("type");
        if (!List.of(SERVER, CLIENT).containsAll(types)) {
            throw new RequestRefused(BAD_REQUEST, "type must be server or client");
        }
        boolean isOfServer = types.isEmpty() ? access.isServer() : types.contains(SERVER);
        boolean isOfClient = types.isEmpty() ? !access.clients().isEmpty() : types.contains(CLIENT);
        return (isOfServer ? serverFault(call) : CompletableFuture.completedFuture("")).thenApply(serverFault -> {
            ObjectNode node = JsonNodeFactory.instance.objectNode();
            if (isOfServer) {
                put(node, SERVER, serverFault.isEmpty(), serverFault);
            }
            if (isOfClient) {
                String clientFault = clientFault(access);
                put(node, CLIENT, clientFault.isEmpty(), clientFault);
            }
            if (!certificates.terms().isEmpty()) {
                put(node, "certificates", !certificates.hasEnded(), String.join("; ", certificates.warnings()));
            }
            boolean isOk = node.valueStream().allMatch(part -> part.path("ok").asBoolean());
            return Answers.json(isOk ? OK : ERROR, node, call.query(), Map.of());
        });
    }

    private static void put(ObjectNode node, String part, boolean isOk, String message) {
        node.putObject(part).put("ok", isOk).put("message", message.isEmpty() ? "ok" : message);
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
        } else if (!fault.isEmpty() || status.leaderId() == status.memberId()) {
            return CompletableFuture.completedFuture(fault);
        }
        return call.regions()
                .selfOf(region, status.leaderId())
                .thenApply(leader -> leader.at("/stats/raft").path(WRITE_FAULT).asText());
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
