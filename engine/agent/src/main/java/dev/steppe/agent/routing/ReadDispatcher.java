package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.BlockingQueries.BlockingQuery;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.ResponseCache;
import dev.steppe.agent.state.ResponseCache.Known;
import dev.steppe.model.acl.Rights;
import dev.steppe.raft.api.RaftStatus;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Responds to requests that read the state of a region: at once or after a change, from a response to an equal request
 * if it still holds. Any thread.
 */
public final class ReadDispatcher {
    private final BiConsumer<List<Exchange>, Runnable> workers;

    /** {@code workers} run what answers these exchanges, or refuse them if there is too much to do. */
    public ReadDispatcher(BiConsumer<List<Exchange>, Runnable> workers) {
        this.workers = workers;
    }

    /**
     * The response to a request whose equal was answered for equal rights, in the same state of {@code own}; null if
     * there is none. The rule of the route has admitted that request, so it admits this one.
     */
    public static @Nullable Response known(Region own, Request request, Rights rights) {
        if (!request.method().equals("GET")
                || request.body().bytes().length > 0
                || ResponseCache.hasOwnTerms(request.query())) {
            return null;
        }
        ResponseCache.Key key =
                new ResponseCache.Key(ResponseCache.key(request.path(), request.query()), rights.fingerprint());
        Known known = recent(own, key, own.feed().state(), true);
        return known == null || !own.barrier().isOpen() ? null : known.response();
    }

    private static @Nullable Known recent(Region region, ResponseCache.Key key, RegionState state, boolean hasLeader) {
        return region.responseCache()
                .findRecent(key, state, hasLeader, region.feed().writtenIndex(), System.nanoTime());
    }

    private static boolean hasLeader(Region region) {
        return region.access().status().leaderId() >= 0;
    }

    /** Responds to reads that were held; most of them are equal, so one worker computes them all. */
    public void wake(List<BlockingQuery> reads) {
        workers.accept(
                reads.stream().map(BlockingQuery::exchange).toList(), () -> reads.forEach(BlockingQuery::response));
    }

    /** Responds to {@code request}, or holds it until what it reads has changed. */
    public void respond(Route.Read read, Call call, Request request, Exchange exchange) {
        Region region = call.region();
        boolean isStale = call.query().flag("stale");
        if (!isStale && !hasLeader(region)) {
            throw Region.noLeader();
        }
        if (isStale || call.query().index() > 0 || region.barrier().isOpen()) {
            respondLocally(read, call, request, exchange);
            return;
        }
        region.barrier()
                .pass()
                .thenAccept(isCurrent -> workers.accept(List.of(exchange), () -> {
                    try {
                        if (!isCurrent) {
                            throw Region.noLeader();
                        }
                        respondLocally(read, call.withCurrentRights(), request, exchange);
                    } catch (RuntimeException fault) {
                        exchange.respond(Responses.refusal(fault));
                    }
                }));
    }

    private void respondLocally(Route.Read read, Call call, Request request, Exchange exchange) {
        Region region = call.region();
        long after = call.query().index();
        long waitMs = call.query().waitMs();
        String text = ResponseCache.key(request.path(), request.query());
        // A body may name the namespace.
        ResponseCache.Key key = new ResponseCache.Key(
                request.body().bytes().length == 0
                        ? text
                        : text + " " + call.query().namespace(),
                call.rights().fingerprint());
        RegionState state = region.feed().state();
        Known known = after == 0
                ? recent(region, key, state, hasLeader(region))
                : region.responseCache().find(key, state, hasLeader(region));
        if (known != null && (after == 0 || known.index() > after)) {
            exchange.respond(withLastContact(known.response(), call));
            return;
        }
        Found found = find(read, call, state);
        if (after == 0 || found.index() > after) {
            respond(found, new Query(read, call, key, exchange), state);
            return;
        }
        BlockingQuery query = new BlockingQuery(
                key,
                newer -> find(read, call, newer),
                after,
                found.interest(),
                exchange,
                () -> respondToBlocked(new Query(read, call, key, exchange)));
        Runnable giveUp = region.blockingQueries().hold(query, waitMs, region.feed()::state);
        if (giveUp == null) {
            throw new RequestRefused(
                    UNAVAILABLE, "too many reads are waiting for a change already: ask without an index");
        }
        exchange.onClosed(giveUp);
    }

    private record Query(Route.Read read, Call call, ResponseCache.Key key, Exchange exchange) {
        Query withCurrentRights() {
            Call current = call.withCurrentRights();
            return new Query(
                    read,
                    current,
                    new ResponseCache.Key(key.request(), current.rights().fingerprint()),
                    exchange);
        }
    }

    private void respondToBlocked(Query blocked) {
        Query query = blocked.withCurrentRights();
        try {
            Region region = query.call().region();
            RegionState state = region.feed().state();
            Known known = region.responseCache().find(query.key(), state, hasLeader(region));
            if (known == null) {
                respond(find(query.read(), query.call(), state), query, state);
            } else {
                query.exchange().respond(withLastContact(known.response(), query.call()));
            }
        } catch (RuntimeException fault) {
            query.exchange().respond(Responses.refusal(fault));
        }
    }

    private void respond(Found found, Query query, RegionState state) {
        Call call = query.call();
        Exchange exchange = query.exchange();
        boolean hasLeader = hasLeader(call.region());
        Found.Remote remote = found.remote();
        if (remote == null) {
            Response response = Responses.found(found, call.query(), hasLeader);
            if (!query.read().tables().isEmpty()) {
                long tablesIndex = state.changes().of(query.read().tables());
                call.region()
                        .responseCache()
                        .keep(
                                query.key(),
                                new Known(
                                        found.index(),
                                        query.read().tables(),
                                        tablesIndex,
                                        hasLeader,
                                        response,
                                        state.view().index(),
                                        System.nanoTime()));
            }
            exchange.respond(withLastContact(response, call));
            return;
        }
        call.regions()
                .read(remote.agent(), remote.path(), call.caller().secret())
                .thenAccept(value -> workers.accept(List.of(exchange), () -> {
                    Found whole = value.isMissingNode() ? found : found.with(remote.name(), value);
                    exchange.respond(withLastContact(Responses.found(whole, call.query(), hasLeader), call));
                }));
    }

    private static Found find(Route.Read read, Call call, RegionState state) {
        call.authorize(state.view());
        // Restored rows keep their old indexes, and the index of a response must not go back.
        return read.read().apply(call, state).notBefore(state.view().shift().restoreIndex());
    }

    /** A read that the leader has not confirmed tells how old it may be. Cached responses do not have that. */
    private static Response withLastContact(Response response, Call call) {
        if ((!call.query().flag("stale") && call.query().index() == 0)
                || !call.region().access().isServer()) {
            return response;
        }
        RaftStatus status = call.region().access().status();
        return status.role() == RaftStatus.Role.LEADER
                ? response
                : Responses.withLastContact(response, status.progress().leaderSilentMs());
    }
}
