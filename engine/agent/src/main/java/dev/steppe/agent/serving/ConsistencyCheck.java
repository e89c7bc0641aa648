package dev.steppe.agent.serving;

import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.HttpStatus;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routes.SnapshotRoutes;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.ReadBarrier;
import dev.steppe.agent.state.ReadBarrier.ReadIndex;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.StatePoller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds a request at the {@link ReadBarrier} until the server has the {@link Consistency} for it. Any thread. */
final class ConsistencyCheck {
    /** How long a read waits for its region to elect a leader. */
    private static final long LEADER_WAIT_MS = 5_000;

    private final StatePoller poller;

    ConsistencyCheck(StatePoller poller) {
        this.poller = poller;
    }

    /** What the request must wait for; null if it may be served at once. The stage fails with the refusal. */
    @Nullable
    CompletionStage<ReadIndex> onArrival(Route route, Call call, ReadIndex readIndex) {
        ReadBarrier barrier = call.region().barrier();
        if (barrier.isOpen(readIndex)) {
            return null;
        }
        return switch (Consistency.of(route, call)) {
            case NONE, OF_NODE -> null;
            case STALE -> barrier.hasReplayed() ? reachIndex(route, call) : replay(route, call);
            case DECIDED_BY_LEADER -> barrier.hasReplayed() ? null : confirm(route, call.region());
            case CURRENT -> confirm(route, call.region());
        };
    }

    /**
     * What to wait for before a request is served again that was refused before it had any effect; null if the refusal
     * does not depend on a state that may be outdated.
     */
    @Nullable
    CompletionStage<ReadIndex> onRefusal(Route route, Call call, ReadIndex readIndex, RequestRefused refused) {
        if (Region.isNoLeader(refused) && !route.isChange()) {
            return awaitLeader(call.region()).thenApply(_ -> readIndex);
        }
        Consistency consistency = Consistency.of(route, call);
        boolean isDoubtful = consistency == Consistency.DECIDED_BY_LEADER
                || (consistency == Consistency.OF_NODE && refused.status() == HttpStatus.NOT_FOUND);
        return isDoubtful ? confirm(route, call.region()) : null;
    }

    /** Blocking queries and event streams wait for their index themselves. */
    private @Nullable CompletionStage<ReadIndex> reachIndex(Route route, Call call) {
        boolean waits = route.endpoint() instanceof Route.Read || route.path().equals(ApiPaths.EVENTS);
        long stateIndex = call.region().feed().state().view().index();
        return waits || call.query().index() <= stateIndex ? null : confirm(route, call.region());
    }

    private static CompletionStage<ReadIndex> replay(Route route, Call call) {
        Supplier<RequestRefused> refusal = () ->
                Region.noLeader("this server has not replayed its log since it started, and needs a leader for that; "
                        + (route.path().equals(ApiPaths.REGION_SNAPSHOT)
                                ? SnapshotRoutes.backupAdvice(call)
                                : "use another server, or start a majority of the servers"));
        return passIfLed(call.region(), refusal);
    }

    private CompletionStage<ReadIndex> confirm(Route route, Region region) {
        if (route.isChange()) {
            return pass(
                    region,
                    () -> new RequestRefused(
                            HttpStatus.UNAVAILABLE, "region " + region.name() + " is busy: try again"));
        }
        return region.access().isReady()
                ? pass(region, region.barrier()::refusal)
                : awaitLeader(region).thenCompose(_ -> passIfLed(region, region.barrier()::refusal));
    }

    private CompletionStage<Void> awaitLeader(Region region) {
        return poller.await(region.barrier()::knowsLeader, LEADER_WAIT_MS);
    }

    private static CompletionStage<ReadIndex> passIfLed(Region region, Supplier<RequestRefused> refusal) {
        return region.access().isReady() ? pass(region, refusal) : CompletableFuture.failedStage(refusal.get());
    }

    private static CompletionStage<ReadIndex> pass(Region region, Supplier<RequestRefused> refusal) {
        return region.barrier().pass().thenApply(isCurrent -> {
            if (!isCurrent) {
                throw refusal.get();
            }
            return new ReadIndex(region.feed().state().raftIndex(), true);
        });
    }
}
