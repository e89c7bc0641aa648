package dev.steppe.server;

import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.FederatedRegion.Server;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.region.DirectoryMerge;
import dev.steppe.region.DirectoryMerge.Cause;
import dev.steppe.region.DirectoryMessage;
import dev.steppe.region.DirectoryMessage.Gossip;
import dev.steppe.region.DirectoryMessage.GossipRefused;
import dev.steppe.region.DirectoryMessage.JoinRequest;
import dev.steppe.region.DirectoryMessage.JoinResponse;
import dev.steppe.transport.Link;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the directory of regions current ({@code engine/docs/operate/federation.md}): the leader describes its own
 * region, sends the directory to the others, and merges theirs. Any server responds to a join. Owned by the leader
 * agent.
 */
final class RegionDiscovery {
    private static final System.Logger LOG = System.getLogger("dev.steppe");
    private static final long GOSSIP_MS = 3_000;
    /** A cluster without gossip for this long has no leader that this server could reach. */
    private static final long SILENT_MS = 10_000;
    /** Above this many updates in flight, gossip is dropped and joins are refused: both are repeated. */
    private static final int UPDATES_MAX = 64;

    private final ServerConfig config;
    private final DirectoryStore store;
    private final RegionPeers peers;
    private final LongSupplier clockMs;
    private final long startMs;
    /** When the known cluster of each region last sent gossip. */
    private final Map<String, Long> heardMs = new HashMap<>();
    /** The last warning about each region, which is not repeated. */
    private final Map<String, String> warnings = new HashMap<>();

    private @Nullable KnownRegions seen;
    private long gossipDueMs;
    private int updateCount;

    RegionDiscovery(ServerConfig config, DirectoryStore store, RegionPeers peers, LongSupplier clockMs) {
        this.config = config;
        this.store = store;
        this.peers = peers;
        this.clockMs = clockMs;
        startMs = clockMs.getAsLong();
        gossipDueMs = startMs;
    }

    /** The time of a monotonic clock. */
    long nowMs() {
        return clockMs.getAsLong();
    }

    /**
     * Does the periodic work; called several times a second. A region that knows no other region writes and sends
     * nothing.
     */
    @SuppressWarnings("ReferenceEquality") // The store returns the same object while nothing has changed.
    void onTime(long nowMs) {
        KnownRegions known = store.known();
        boolean hasChanged = known != seen;
        if (hasChanged) {
            seen = known;
            peers.dial(known);
        }
        if (peers.greet() || hasChanged) {
            gossipDueMs = nowMs;
        }
        if (known.others().isEmpty() || !store.isLeading()) {
            return;
        }
        if (updateCount == 0) {
            update(merge -> null, response -> {});
        }
        if (known.own() != null && nowMs >= gossipDueMs) {
            gossipDueMs = nowMs + GOSSIP_MS;
            peers.broadcast(new Gossip(known.all()));
        }
    }

    /** The peer of a new link is greeted before anything else is sent to it. */
    void greet() {
        if (peers.greet()) {
            gossipDueMs = clockMs.getAsLong();
        }
    }

    void onMessage(Link link, DirectoryMessage message) {
        String region = link.peer().region();
        if (message instanceof JoinRequest request) {
            onJoinRequest(link, request);
        } else if (message instanceof Gossip gossip) {
            if (peers.isAdmitted(link)) {
                heardMs.put(region, clockMs.getAsLong());
            }
            mergeGossip(region, gossip.rows(), refusal -> {
                warn(region, "a server of region " + region + " is refused: " + refusal.message());
                boolean hasLeft = refusal.code() == RefusalCode.REGION_LEFT;
                peers.send(
                        link,
                        new GossipRefused(
                                refusal.message(), hasLeft ? store.known().all() : List.of()));
            });
        } else if (message instanceof GossipRefused refused) {
            warn(region, "region " + region + " refuses this one: " + refused.refusal());
            mergeGossip(region, refused.rows(), refusal -> {});
        }
    }

    private void mergeGossip(String region, List<FederatedRegion> rows, Consumer<Refusal> onRefusal) {
        if (config.lanes().discovery().isEnabled() && store.isLeading() && updateCount < UPDATES_MAX) {
            update(merge -> merge.merge(sender(region, rows), rows, Cause.GOSSIP), response -> {
                if (response instanceof GatewayMessage.Refused refused && isVerdict(refused.refusal())) {
                    onRefusal.accept(refused.refusal());
                }
            });
        }
    }

    /** Whether the sender is refused, and not merely the write. */
    private static boolean isVerdict(Refusal refusal) {
        return refusal.code() == RefusalCode.REGION_LEFT
                || refusal.code() == RefusalCode.REGION_NOT_JOINED
                || refusal.code() == RefusalCode.REGION_NAME_TAKEN;
    }

    private void update(DirectoryStore.Change change, Consumer<Answer> onResponse) {
        updateCount++;
        store.update(change, response -> {
            updateCount--;
            onResponse.accept(response);
        });
    }

    private void onJoinRequest(Link link, JoinRequest request) {
        Consumer<Answer> respond = response -> peers.send(
                link,
                response instanceof GatewayMessage.Accepted
                        ? new JoinResponse("", store.known().all())
                        : new JoinResponse(reasonOf(response), List.of()));
        Refusal refusal = joinRefusal();
        if (refusal != null || updateCount >= UPDATES_MAX) {
            respond.accept(refusal == null ? new GatewayMessage.Busy(0) : new GatewayMessage.Refused(0, refusal));
            return;
        }
        updateCount++;
        store.updateNewest(
                merge -> mergeJoin(
                        request.isTrial() ? merge.copy() : merge,
                        link.peer().region(),
                        request.rows(),
                        request.isByOperator()),
                response -> {
                    updateCount--;
                    respond.accept(response);
                });
    }

    /** Why this region can take part in no join; null if it can. */
    @Nullable
    Refusal joinRefusal() {
        if (!config.lanes().discovery().isEnabled()) {
            return Refusal.of(RefusalCode.REGION_NOT_FEDERATING, config.region());
        }
        return store.voters().stream()
                .map(Server::address)
                .filter(address -> address.startsWith("0.0.0.0:") || address.startsWith("[::]:"))
                .map(address -> Refusal.of(RefusalCode.REGION_WITHOUT_ADDRESS, config.region(), address))
                .findFirst()
                .orElse(null);
    }

    /** Merges the rows that {@code region} has sent in a join; returns the refusal, or null. */
    @Nullable
    Refusal mergeJoin(DirectoryMerge merge, String region, List<FederatedRegion> rows, boolean isByOperator) {
        return merge.merge(sender(region, rows), rows, isByOperator ? Cause.OPERATOR_JOIN : Cause.CONFIGURED_JOIN);
    }

    /** Records that a region has left. The others learn of it by gossip, and the region itself when it sends gossip. */
    void remove(String region, Consumer<Answer> onResponse) {
        store.updateNewest(
                merge -> {
                    KnownRegions known = store.known();
                    if (region.equals(config.region())) {
                        return Refusal.of(RefusalCode.REGION_IS_OWN, region);
                    }
                    if (!config.lanes().discovery().isEnabled()) {
                        return Refusal.of(RefusalCode.REGION_NOT_FEDERATING, config.region());
                    }
                    if (!known.others().containsKey(region) && !known.rows().containsKey(region)) {
                        return Refusal.of(RefusalCode.REGION_UNKNOWN, region);
                    }
                    merge.remove(region);
                    return null;
                },
                onResponse);
    }

    private DirectoryMerge.Sender sender(String region, List<FederatedRegion> rows) {
        return new DirectoryMerge.Sender(
                region,
                clockMs.getAsLong() - heardMs.getOrDefault(region, startMs) >= SILENT_MS,
                rows.stream()
                        .filter(row -> row.name().equals(region))
                        .flatMap(row -> peers.reachedAddresses(row).stream())
                        .toList());
    }

    /** Why a change of the directory was not accepted, for people. */
    String reasonOf(Answer response) {
        if (response instanceof GatewayMessage.Refused refused) {
            return refused.sentence();
        }
        return response instanceof GatewayMessage.Unknown unknown
                ? unknown.sentence()
                : "region " + config.region() + " is busy or has no leader: try again";
    }

    private void warn(String region, String message) {
        if (!message.equals(warnings.put(region, message))) {
            LOG.log(System.Logger.Level.WARNING, message);
        }
    }
}
