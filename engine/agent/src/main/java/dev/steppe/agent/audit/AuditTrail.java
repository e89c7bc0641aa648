package dev.steppe.agent.audit;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.audit.AuditLog.Stage;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.RouteTable;
import dev.steppe.agent.state.Region;
import dev.steppe.jobspec.Jackson;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.acl.WorkloadIdentity;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Records the requests that change something, run a command or copy stored data: before they have any effect, and with
 * their outcome. Of other requests only denials are recorded. Callers without a valid token share a budget, so that
 * they cannot rotate the history away; beyond it, only their accepted requests are recorded. Thread-safe.
 */
public final class AuditTrail {
    private static final Set<String> SENSITIVE_READS = Set.of(
            ApiPaths.REGION_SNAPSHOT,
            ApiPaths.snapshotPath("{id}"),
            ApiPaths.ALLOCATION + "{id}/exec",
            "/v1/job/{job}/action");

    private static final int VALUE_MAX_CHARS = 256;
    /** A response may be reported on an event loop, where a longer one is not parsed. */
    private static final int RESPONSE_MAX_BYTES = 8 << 10;

    private static final String WITHHELD = "(withheld)";

    private final AuditLog log;
    private final RouteTable routes;
    private final BiFunction<Region, String, Rights> rightsOfSecret;

    /** {@code rightsOfSecret} must not block. */
    public AuditTrail(AuditLog log, RouteTable routes, BiFunction<Region, String, Rights> rightsOfSecret) {
        this.log = log;
        this.routes = routes;
        this.rightsOfSecret = rightsOfSecret;
    }

    /** Whether a request of the route is recorded whatever its outcome. */
    private static boolean isRecorded(Route route) {
        return route.isChange() || SENSITIVE_READS.contains(route.path());
    }

    /**
     * Gives {@code handler} the exchange through which it must respond: at once, or on {@code executor} when the line
     * of the request is on the disk. Reads the body, so it is not for an event loop.
     */
    public void admit(Region own, Request request, Exchange exchange, Executor executor, Consumer<Exchange> handler) {
        RouteTable.Match match = match(request);
        Route route = match.route();
        if (route == null) {
            handler.accept(exchange);
            return;
        }
        if (!isRecorded(route)) {
            handler.accept(new AuditedExchange(exchange, (body, status) -> {
                if (status == FORBIDDEN) {
                    Map<String, String> names = ObjectNames.of(match.parameters(), request.query(), Content.NONE);
                    ObjectNode denied = describe(own, request, exchange, route, names);
                    if (isIdentified(denied) || log.hasBudgetFor(denied)) {
                        var _ = log.append(Stage.DENIED, denied);
                    }
                }
            }));
            return;
        }
        // Each part of a bulk request gets lines of its own.
        Content named = route.endpoint() instanceof Route.Bulk ? Content.NONE : request.body();
        Map<String, String> names = ObjectNames.of(match.parameters(), request.query(), named);
        ChangeDetails details = new ChangeDetails(named, value -> shown(own, request.secret(), value));
        if (details.repeated() != null) {
            names.putIfAbsent(ObjectNames.REPEATED, details.repeated());
        }
        ObjectNode received = describe(own, request, exchange, route, names);
        if (!details.fields().isEmpty()) {
            received.set("change", details.fields());
        }
        List<String> regions = regionsOf(own, route, names, details.fields());
        if (!regions.isEmpty()) {
            regions.forEach(received.putArray("regions")::add);
        }
        boolean hasBothLines = isIdentified(received) || log.hasBudgetFor(received);
        Exchange audited = new AuditedExchange(exchange, (body, status) -> {
            ObjectNode completed = completed(own, request.secret(), received, body, status);
            if (hasBothLines || status < BAD_REQUEST || isIdentified(completed)) {
                var _ = log.append(Stage.COMPLETED, completed);
            }
        });
        Consumer<Exchange> next = unlessAmbiguous(names, handler);
        if (!hasBothLines) {
            next.accept(audited);
            return;
        }
        CompletableFuture<Boolean> isWritten = log.append(Stage.RECEIVED, received);
        if (log.isEnforced()) {
            var _ = isWritten.thenAccept(written -> resume(written, audited, executor, next));
        } else {
            next.accept(audited);
        }
    }

    /** The regions of a job of several regions: those that the request lists, else those that it has here. */
    private static List<String> regionsOf(Region own, Route route, Map<String, String> names, ObjectNode change) {
        if (change.has("Job")) {
            return change.at("/Job/Multiregion/Regions").findValuesAsText("Name");
        }
        if (!own.access().isServer()
                || !names.getOrDefault("region", own.name()).equals(own.name())) {
            return List.of();
        }
        StateView view = own.access().view();
        if (route.path().startsWith("/v1/deployment/")) {
            Deployment deployment = view.deployment(own.ids().deployment(names.getOrDefault("id", "")));
            RolloutMembership rollout = deployment == null ? null : deployment.membership();
            return rollout == null ? List.of() : rollout.regions();
        }
        String id = names.getOrDefault("job", "");
        String namespace = names.getOrDefault("namespace", names.getOrDefault("Namespace", ""));
        JobVersion job = id.isEmpty() ? null : view.job(new JobKey(namespace.isEmpty() ? "default" : namespace, id));
        Multiregion multiregion = job == null ? null : job.spec().multiregion();
        return multiregion == null ? List.of() : multiregion.regionNames();
    }

    /** Otherwise the line could name one object, and the route change another. */
    private static Consumer<Exchange> unlessAmbiguous(Map<String, String> names, Consumer<Exchange> handler) {
        String repeated = names.get(ObjectNames.REPEATED);
        return repeated == null
                ? handler
                : exchange -> exchange.respond(
                        Response.text(BAD_REQUEST, "the body has the field " + repeated + " twice: leave one out"));
    }

    /** Without ACLs, every caller is an operator. */
    private static boolean isIdentified(ObjectNode line) {
        String status = line.path("token").path("status").asText();
        return status.equals(word(Rights.Status.VALID)) || status.equals(word(Rights.Status.DISABLED));
    }

    private static String word(Rights.Status status) {
        return status.name().toLowerCase(Locale.ROOT);
    }

    private RouteTable.Match match(Request request) {
        try {
            return routes.find(request.method(), request.path());
        } catch (RequestRefused | IndexOutOfBoundsException malformed) {
            return new RouteTable.Match(null, Map.of(), false);
        }
    }

    private static void resume(boolean isWritten, Exchange exchange, Executor executor, Consumer<Exchange> handler) {
        if (!isWritten) {
            exchange.respond(Response.text(
                    UNAVAILABLE, "the audit log cannot be written, so nothing was done: see the log of the agent"));
            return;
        }
        try {
            executor.execute(() -> handler.accept(exchange));
        } catch (RejectedExecutionException full) {
            exchange.respond(Response.text(UNAVAILABLE, "the server is busy: try again"));
        }
    }

    private ObjectNode describe(
            Region own, Request request, Exchange exchange, Route route, Map<String, String> names) {
        ObjectNode line = Jackson.MAPPER
                .createObjectNode()
                .put("request", UUID.randomUUID().toString())
                .put("address", exchange.remoteAddress())
                .put("certificate", exchange.certificateSubject());
        putToken(line, rightsOfSecret.apply(own, request.secret()));
        ObjectNode object =
                line.put("route", route.method() + " " + route.path()).putObject("object");
        names.forEach((name, value) ->
                object.put(name, isUnknownAccessor(own, name, value) ? WITHHELD : shown(own, request.secret(), value)));
        return line;
    }

    private static void putToken(ObjectNode line, Rights rights) {
        ObjectNode fields = line.putObject("token").put("status", word(rights.status()));
        AclToken token = rights.token();
        if (token != null) {
            fields.put("accessor", token.accessorId()).put("name", token.spec().name());
        }
        WorkloadIdentity workload = rights.workload();
        if (workload != null) {
            fields.put("allocation", workload.allocationId()).put("task", workload.task());
        }
    }

    /** Users mistake a secret for an accessor, and one that is not known here may be a secret of another region. */
    private static boolean isUnknownAccessor(Region own, String name, String value) {
        return name.toLowerCase(Locale.ROOT).contains("accessor")
                && !(own.access().isServer()
                        && Secrets.isUuid(value)
                        && AclTables.TOKENS.stored(own.access().view(), value) != null);
    }

    private static String shown(Region own, String secret, String value) {
        if (Secrets.isJwt(value) || (Secrets.isUuid(value) && (value.equals(secret) || isSecretOfToken(own, value)))) {
            return WITHHELD;
        }
        return value.length() <= VALUE_MAX_CHARS ? value : value.substring(0, VALUE_MAX_CHARS) + "...";
    }

    private static boolean isSecretOfToken(Region own, String value) {
        return own.access().isServer()
                && AclTables.rightsOfHash(own.access().view(), Secrets.hash(value))
                                .token()
                        != null;
    }

    /** The text of an error is left out, since it may quote the request. */
    private ObjectNode completed(Region own, String secret, ObjectNode received, Content body, int status) {
        ObjectNode line = received.deepCopy();
        if (!received.path("token").has("accessor")) { // The token may have become known while the request waited.
            putToken(line, rightsOfSecret.apply(own, secret));
        }
        line.put("outcome", outcome(status)).put("status", status);
        if (status == OK && body.bytes().length <= RESPONSE_MAX_BYTES) {
            ObjectNode result = line.putObject("result");
            ObjectNames.of(body).forEach((name, value) -> result.put(name, shown(own, secret, value)));
            if (received.path("route").asText().startsWith("PUT /v1/acl/")) { // The server decides some of the grant.
                result.setAll(new ChangeDetails(body, value -> shown(own, secret, value)).fields());
            }
        }
        return line;
    }

    private static String outcome(int status) {
        if (status < BAD_REQUEST) {
            return "accepted";
        }
        return status == FORBIDDEN ? "denied" : status < ERROR ? "refused" : "failed";
    }
}
