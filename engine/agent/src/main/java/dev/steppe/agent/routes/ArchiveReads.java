package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.OK;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.IdPrefix;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.state.ArchivingServers;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.archive.Archive;
import dev.steppe.fsm.CollectedAllocation;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds allocations that have left the state: in the archive of this server, or else in those of the others. */
final class ArchiveReads {
    /** The parameter that keeps a read from querying other servers. */
    static final String LOCAL = "local";
    /** A shorter prefix would list much of the archive. */
    static final int DIGITS_MIN = 2;

    private static final long QUERY_MAX_MS = 2_000;
    private static final List<String> PASSED_ON =
            List.of("prefix", "resources", "task_states", "filter", "per_page", "next_token", "reverse", "stale");

    private ArchiveReads() {}

    /** The allocation that the path names, which is not in {@code state}. */
    static Found show(Call call, RegionState state) {
        Found nothing = Found.nothing(state, Table.ALLOCATIONS, AllocationRoutes.NO_ALLOCATION);
        AllocationId id = state.rows().ids().allocation(call.path("id"));
        if (id == null) {
            return nothing;
        }
        Archive archive = call.region().access().archive();
        CollectedAllocation collected = archive == null
                ? null
                : archive.findWithDetails(id, state.view().logTimeMs()).orElse(null);
        if (collected == null) {
            List<Destination> others = others(call);
            return others.isEmpty()
                    ? nothing
                    : nothing.with(own -> query(others, "/v1/allocation/" + call.path("id"), call, own));
        }
        // The rule of the route knows only the rows of the state.
        Call.require(call.rights().allows(Capability.READ_JOB, namespaceOf(collected)));
        AllocationWriter writer = new AllocationWriter(state.rows());
        return Found.of(state, () -> writer.allocation(writer.join(collected)), Table.ALLOCATIONS);
    }

    /** Whether the archive of this server is searched for {@code prefix} if the state has no match. */
    static boolean searches(Call call, IdPrefix prefix) {
        return prefix.digitCount() >= DIGITS_MIN && call.region().access().archive() != null;
    }

    /** The rows of this server's archive that the call names and may read, by id. They are read on demand. */
    static Stream<CollectedAllocation> matching(Call call, StateView view, IdPrefix prefix) {
        Archive archive = call.region().access().archive();
        if (archive == null) {
            return Stream.empty();
        }
        Predicate<String> namespaces = call.namespaces(Capability.READ_JOB);
        List<AllocationId> ids = archive.ids(prefix::matches).stream().sorted().toList();
        return ids.stream()
                .flatMap(id -> archive.findWithDetails(id, view.logTimeMs()).stream())
                .filter(collected -> namespaces.test(namespaceOf(collected)));
    }

    private static String namespaceOf(CollectedAllocation collected) {
        return collected.row().slot().job().namespace();
    }

    /** The servers to query if nothing is found here. */
    static List<Destination> others(Call call) {
        return call.query().flag(LOCAL) ? List.of() : ArchivingServers.others(call.region());
    }

    /** The first result of {@code servers} with an allocation, or else {@code own}. They check the caller's token. */
    static CompletionStage<Found> query(List<Destination> servers, String path, Call call, Found own) {
        String uri = uri(path, call);
        CompletableFuture<Found> result = new CompletableFuture<>();
        AtomicInteger openCount = new AtomicInteger(servers.size());
        for (Destination server : servers) {
            CompletionStage<?> _ = call.regions()
                    .send(server, "GET", uri, call.caller().secret(), Content.NONE)
                    .whenComplete((response, fault) -> {
                        Found.Body body = fault == null ? bodyOf(response) : null;
                        if (body != null) {
                            result.complete(own.withBody(body));
                        } else if (openCount.decrementAndGet() == 0) {
                            result.complete(own);
                        }
                    });
        }
        return result.completeOnTimeout(own, QUERY_MAX_MS, TimeUnit.MILLISECONDS);
    }

    private static String uri(String path, Call call) {
        StringBuilder uri = new StringBuilder(path + "?" + LOCAL + "=true");
        append(uri, "namespace", call.query().namespace());
        for (String name : PASSED_ON) {
            if (call.query().has(name)) {
                append(uri, name, call.query().text(name));
            }
        }
        return uri.toString();
    }

    private static void append(StringBuilder uri, String name, String value) {
        uri.append('&').append(name).append('=').append(URLEncoder.encode(value, StandardCharsets.UTF_8));
    }

    /** Null unless the response has an allocation. */
    private static Found.@Nullable Body bodyOf(Response response) {
        if (response.status() != OK) {
            return null;
        }
        try {
            JsonNode json = Call.parsed(response.body().bytes());
            String nextToken = response.headers().getOrDefault("X-Nomad-NextToken", "");
            return json.isEmpty() ? null : new Found.Body(json, nextToken);
        } catch (IOException noJson) {
            return null;
        }
    }
}
