package dev.steppe.agent.state;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.OK;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.Forwarder;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.state.RegionAccess.OtherRegion;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The regions that the API reaches, by name, and the agents that serve them. Any thread. */
public final class Regions {
    /** The region that clients name if their user named none. */
    public static final String DEFAULT_NAME = "global";

    /** A detail that another agent adds to a response may delay it by this much. */
    private static final long READ_MAX_MS = 2_000;

    private final Map<String, Region> byName;
    private final Forwarder forwarder;
    private final boolean isSecured;

    /** {@code isSecured}: whether all agents are reached with TLS. */
    public Regions(List<Region> regions, Forwarder forwarder, boolean isSecured) {
        this.forwarder = forwarder;
        this.isSecured = isSecured;
        TreeMap<String, Region> named = new TreeMap<>();
        regions.forEach(region -> named.put(region.name(), region));
        byName = Collections.unmodifiableMap(named);
    }

    public boolean isSecured() {
        return isSecured;
    }

    /** The regions of this process in alphabetical order. */
    public List<String> names() {
        return List.copyOf(byName.keySet());
    }

    /** These and the regions to which requests are forwarded, in alphabetical order. */
    public List<String> allNames() {
        TreeSet<String> all = new TreeSet<>(byName.keySet());
        byName.values()
                .forEach(region -> all.addAll(region.access().places().regions().keySet()));
        return List.copyOf(all);
    }

    /** Whether the region is of this process. */
    public boolean has(String name) {
        return byName.containsKey(name);
    }

    /**
     * The region called {@code name}. The request is forwarded if other agents serve that region, and refused if none
     * is known.
     */
    public Region named(String name) {
        Region region = byName.get(name);
        if (region == null) {
            throw other(name) == null ? noPath() : new ServedElsewhere(destination(name));
        }
        return region;
    }

    /** The servers of a region of other processes, as they are known now. */
    public Destination destination(String name) {
        OtherRegion other = other(name);
        return Destination.region(
                name,
                other == null || other.httpAddresses().isEmpty()
                        ? CompletableFuture.failedFuture(noPath())
                        : CompletableFuture.completedFuture(other.httpAddresses()));
    }

    /** Where the servers of such a region have their logs, by id. */
    public SortedMap<Integer, String> remoteServers(String name) {
        OtherRegion other = other(name);
        return other == null ? Collections.emptySortedMap() : other.servers();
    }

    private static RequestRefused noPath() {
        return new RequestRefused(ERROR, "No path to region");
    }

    private @Nullable OtherRegion other(String name) {
        for (Region region : byName.values()) {
            OtherRegion other = region.access().places().regions().get(name);
            if (other != null) {
                return other;
            }
        }
        return null;
    }

    /** See {@link Forwarder#send}. This agent shows its own certificate, so it must have authorized the request. */
    public CompletionStage<Response> send(
            Destination destination, String method, String uri, String secret, Content body) {
        return forwarder.send(destination, method, uri, secret, body);
    }

    /** The same without a body; fails with {@link RequestRefused} unless the status is 200. */
    public CompletionStage<JsonNode> call(Destination destination, String method, String uri, String secret) {
        return send(destination, method, uri, secret, Content.NONE).thenApply(Regions::json);
    }

    /** Reads an object; a missing node if it is refused, or does not arrive soon. */
    public CompletionStage<JsonNode> read(Destination destination, String uri, String secret) {
        return soon(call(destination, "GET", uri, secret));
    }

    private static CompletionStage<JsonNode> soon(CompletionStage<JsonNode> object) {
        return object.exceptionally(fault -> MissingNode.getInstance())
                .toCompletableFuture()
                .completeOnTimeout(MissingNode.getInstance(), READ_MAX_MS, TimeUnit.MILLISECONDS);
    }

    /** What a server of {@code region} shows at {@code /v1/agent/self}; see {@link #read}. */
    public CompletionStage<JsonNode> selfOf(Region region, int memberId, String secret) {
        Destination server = region.server(memberId);
        return server == null
                ? CompletableFuture.completedFuture(MissingNode.getInstance())
                : read(server, "/v1/agent/self", secret);
    }

    /** The same for {@code /v1/agent/health}, which needs no token, and shows an object also with status 500. */
    public CompletionStage<JsonNode> healthOf(Region region, int memberId) {
        Destination server = region.server(memberId);
        return server == null
                ? CompletableFuture.completedFuture(MissingNode.getInstance())
                : soon(send(server, "GET", "/v1/agent/health?type=server", "", Content.NONE)
                        .thenApply(Regions::object));
    }

    private static JsonNode json(Response response) {
        if (response.status() != OK) {
            throw new RequestRefused(
                    response.status(), new String(response.body().bytes(), StandardCharsets.UTF_8));
        }
        return object(response);
    }

    private static JsonNode object(Response response) {
        try {
            JsonNode body = Jackson.MAPPER.readTree(response.body().bytes());
            return body.isObject() ? body : MissingNode.getInstance();
        } catch (IOException noJson) {
            return MissingNode.getInstance();
        }
    }
}
