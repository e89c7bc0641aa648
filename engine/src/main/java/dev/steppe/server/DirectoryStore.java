package dev.steppe.server;

import dev.steppe.base.Entropy;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.FederatedRegion.Identity;
import dev.steppe.keyvalue.FederatedRegion.Server;
import dev.steppe.keyvalue.FederatedRegion.Standing;
import dev.steppe.keyvalue.Tables;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.RaftServer;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.region.DirectoryMerge;
import dev.steppe.region.DirectoryMessage;
import dev.steppe.runtime.Published;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the directory of regions in the state. Any server may change it: each write goes to the leader, on
 * the condition that the row is still the one that was read. Owned by the leader agent, except for {@link #known}.
 */
final class DirectoryStore {
    private static final int ATTEMPTS_MAX = 8;
    /** The first request id of this class, far above the ids of the server's other requests. */
    private static final long FIRST_REQUEST_ID = 1L << 61;

    /** Changes a copy of the directory; returns the refusal, or null. May be called more than once. */
    interface Change extends Function<DirectoryMerge, @Nullable Refusal> {}

    private record Cached(long keyValuesIndex, long restoreIndex, KnownRegions known) {}

    private final ServerConfig config;
    private final RaftServer<?> raft;
    private final Published<StateView> published;
    private final LeaderAgent leader;
    private final Entropy entropy;
    private final Set<String> configuredNames;
    private volatile Cached cached;
    private long nextRequestId = FIRST_REQUEST_ID;

    DirectoryStore(
            ServerConfig config,
            RaftServer<?> raft,
            Published<StateView> published,
            LeaderAgent leader,
            Entropy entropy) {
        this.config = config;
        this.raft = raft;
        this.published = published;
        this.leader = leader;
        this.entropy = entropy;
        configuredNames =
                config.lanes().regions().stream().map(RegionLane::region).collect(Collectors.toUnmodifiableSet());
        cached = new Cached(-1, 0, KnownRegions.of(config, List.of(), 0));
    }

    /** The known regions in the newest view; the same object while nothing has changed. Any thread. */
    KnownRegions known() {
        Cached last = cached;
        StateView view = published.get();
        long restoreIndex = view.shift().restoreIndex();
        boolean isRestored = restoreIndex != last.restoreIndex();
        if (!config.lanes().discovery().isEnabled()
                || (view.keyValuesIndex() == last.keyValuesIndex() && !isRestored)) {
            return last.known();
        }
        List<KeyValue> stored = view.keyValues(FederatedRegion.TABLE.prefix(), "", Integer.MAX_VALUE);
        KnownRegions known = !isRestored && stored.equals(last.known().stored())
                ? last.known()
                : KnownRegions.of(config, stored, restoreIndex);
        cached = new Cached(view.keyValuesIndex(), restoreIndex, known);
        return known;
    }

    boolean hasLeader() {
        return raft.status().leaderId() > 0;
    }

    boolean isLeading() {
        RaftStatus status = raft.status();
        return status.leaderId() == status.memberId();
    }

    /** Applies a change to a state with everything that was committed before this call; see {@link #update}. */
    void updateNewest(Change change, Consumer<Answer> onResponse) {
        updateNewest(change, ATTEMPTS_MAX, onResponse);
    }

    /**
     * Writes the rows that {@code change} changes, and this region's row if it is out of date. After {@code Accepted},
     * {@link #known} has the result.
     */
    void update(Change change, Consumer<Answer> onResponse) {
        update(change, ATTEMPTS_MAX, onResponse);
    }

    private void updateNewest(Change change, int attemptCount, Consumer<Answer> onResponse) {
        request(GatewayMessage.Read::new, response -> {
            if (response instanceof GatewayMessage.Accepted) {
                update(change, attemptCount, onResponse);
            } else {
                onResponse.accept(response);
            }
        });
    }

    private void update(Change change, int attemptCount, Consumer<Answer> onResponse) {
        KnownRegions known = known();
        DirectoryMerge merge = new DirectoryMerge(describe(known), known.rows(), configuredNames);
        Refusal refusal = published.get().level() < DirectoryMessage.LEVEL
                ? Refusal.of(RefusalCode.REGION_TOO_OLD_TO_JOIN, config.region())
                : change.apply(merge);
        List<Write> writes = writes(known, merge.rows());
        if (refusal != null) {
            onResponse.accept(new GatewayMessage.Refused(0, refusal));
        } else if (writes.isEmpty()) {
            onResponse.accept(new GatewayMessage.Accepted(0, 0, -1));
        } else {
            request(id -> new GatewayMessage.Propose(id, new Command.WriteKeyValues(writes)), response -> {
                if (response instanceof GatewayMessage.ConditionFailed && attemptCount > 1) {
                    updateNewest(change, attemptCount - 1, onResponse);
                } else {
                    onResponse.accept(response);
                }
            });
        }
    }

    private static List<Write> writes(KnownRegions known, SortedMap<String, FederatedRegion> rows) {
        List<Write> writes = new ArrayList<>();
        rows.forEach((name, row) -> {
            if (!row.equals(known.rows().get(name))) {
                writes.add(FederatedRegion.TABLE.put(name, row, known.modifyIndex(name)));
            }
        });
        for (String name : known.rows().keySet()) {
            if (!rows.containsKey(name)) {
                writes.add(FederatedRegion.TABLE.delete(name, known.modifyIndex(name)));
            }
        }
        return writes;
    }

    /** This region's row as it should be. Only the leader renews it, as a follower's list of voters may be behind. */
    private FederatedRegion describe(KnownRegions known) {
        FederatedRegion own = known.own();
        List<Server> voters = voters();
        if (own != null) {
            return own.servers().equals(voters) || !isLeading() ? own : own.withServers(voters);
        }
        long id = entropy.nextLong() | 1;
        FederatedRegion former = known.rows().get(config.region());
        return new FederatedRegion(
                config.region(),
                new Identity(
                        id,
                        former == null ? id : former.identity().lineage(),
                        config.raft().clusterId()),
                former == null ? Standing.FIRST : former.standing(),
                1,
                voters,
                former != null && former.hasJoined());
    }

    /** The voters of this region, as other regions are to reach them. */
    List<Server> voters() {
        List<Server> voters = new ArrayList<>();
        for (Membership.Server voter : raft.status().group().membership().voters()) {
            int id = voter.memberId();
            String address = KnownRegions.configured(config, config.region()).stream()
                    .filter(server -> server.memberId() == id)
                    .map(Server::address)
                    .findFirst()
                    .orElse(voter.host() + ":" + (voter.port() + 1));
            voters.add(new Server(id, address, Tables.SERVER_ADDRESSES.valueOr(published.get(), id, "")));
        }
        return voters;
    }

    private void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        long requestId = nextRequestId++;
        if (!leader.post(new LeaderMessage.ToLeader(request.apply(requestId), onResponse))) {
            onResponse.accept(new GatewayMessage.Busy(requestId));
        }
    }
}
