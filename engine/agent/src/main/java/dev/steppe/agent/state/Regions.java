package dev.steppe.agent.state;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.agent.http.HttpForwarder;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.state.RegionAccess.OtherRegion;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The regions that the API reaches, by name. Immutable. */
public final class Regions {
    /** The region that clients name if their user named none. */
    public static final String DEFAULT_NAME = "global";

    private final Map<String, Region> byName;
    private final Map<String, OtherRegion> remote;
    private final HttpForwarder forwarder;
    private final boolean isSecured;

    /** {@code isSecured}: whether all agents are reached with TLS. */
    public Regions(List<Region> regions, HttpForwarder forwarder, boolean isSecured) {
        this.forwarder = forwarder;
        this.isSecured = isSecured;
        TreeMap<String, Region> named = new TreeMap<>();
        TreeMap<String, OtherRegion> others = new TreeMap<>();
        regions.forEach(region -> {
            named.put(region.name(), region);
            others.putAll(region.access().places().regions());
        });
        byName = Collections.unmodifiableMap(named);
        remote = Collections.unmodifiableMap(others);
    }

    public boolean isSecured() {
        return isSecured;
    }

    /** The regions of this process in alphabetical order. */
    public List<String> names() {
        return List.copyOf(byName.keySet());
    }

    /** These and the ones to which requests are passed on, in alphabetical order. */
    public List<String> allNames() {
        TreeSet<String> all = new TreeSet<>(byName.keySet());
        all.addAll(remote.keySet());
        return List.copyOf(all);
    }

    /** Where requests for the region {@code name} are passed on to; empty if it is of this process, or unknown. */
    public String remoteAddress(String name) {
        OtherRegion other = has(name) ? null : remote.get(name);
        return other == null ? "" : other.http();
    }

    /** Addresses of the servers of a region for which {@link #remoteAddress} names an agent, by id. */
    public SortedMap<Integer, String> remoteServers(String name) {
        OtherRegion other = remote.get(name);
        return other == null ? Collections.emptySortedMap() : other.servers();
    }

    /** Reads an object from such a region; null if its agent does not answer soon. */
    public CompletionStage<@Nullable JsonNode> read(String name, String path) {
        return forwarder.read(remoteAddress(name), path);
    }

    /** What a server of {@code region} shows at {@code /v1/agent/self}; a missing node if it does not answer soon. */
    public CompletionStage<JsonNode> selfOf(Region region, int memberId) {
        String address = ServerAddresses.of(region, memberId);
        return address.isEmpty()
                ? CompletableFuture.completedFuture(MissingNode.getInstance())
                : forwarder
                        .read(address, "/v1/agent/self")
                        .thenApply(self -> self == null ? MissingNode.getInstance() : self);
    }

    public boolean has(String name) {
        return byName.containsKey(name);
    }

    /** Sends a change without a body to a region for which {@link #remoteAddress} names an agent. */
    public CompletionStage<Void> change(String name, String method, String path) {
        return forwarder.change(remoteAddress(name), method, path).thenAccept(unused -> {});
    }

    /** Sends a change without a body to the agent at {@code address}; null if its answer is no JSON. */
    public CompletionStage<@Nullable JsonNode> changeAt(String address, String method, String path) {
        return forwarder.change(address, method, path);
    }

    /**
     * The region called {@code name}. The request is passed on if another agent serves that region, and refused if none
     * is known.
     */
    public Region named(String name) {
        Region region = byName.get(name);
        if (region == null && !remoteAddress(name).isEmpty()) {
            throw new ServedElsewhere(remoteAddress(name));
        }
        if (region == null) {
            throw new RequestRefused(ERROR, "No path to region");
        }
        return region;
    }
}
