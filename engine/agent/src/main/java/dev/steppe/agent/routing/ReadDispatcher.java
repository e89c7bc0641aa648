package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.BlockingQueries.BlockingQuery;
import dev.steppe.agent.state.BlockingQueries.Ending;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.ReadBarrier;
import dev.steppe.agent.state.ReadBarrier.ReadIndex;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.agent.state.ResponseCache;
import dev.steppe.agent.state.ResponseCache.Known;
import dev.steppe.model.acl.Rights;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Responds to requests that read the state of a region: at once or after a change, from a response to an equal request
 * if it still holds. Any thread.
 */
public final class ReadDispatcher {
    /** Each keeps a state on the heap for as long as its client takes. */
    private static final int LONG_LISTS_MAX = 32;

    private final BiConsumer<List<Exchange>, Runnable> workers;
    private final Executor scans;
    private final Semaphore longLists = new Semaphore(LONG_LISTS_MAX);

    /**
     * {@code workers} run what answers these exchanges, or refuse them if there is too much to do; {@code scans} write
     * the lists that may read whole tables.
     */
    public ReadDispatcher(BiConsumer<List<Exchange>, Runnable> workers, Executor scans) {
        this.workers = workers;
        this.scans = scans;
    }

    /**
     * The response to a request whose equal was answered for equal rights, in a state of {@code own} that still holds
     * or contains {@code readIndex}; null if there is none. The rule of the route has admitted that request, so it
     * admits this one. The response may be sent only if the barrier is open for {@code readIndex}.
     */
    public static @Nullable Response known(Region own, Request request, Rights rights, ReadIndex readIndex) {
        String query = request.query();
        if (!request.method().equals("GET")
                || request.body().bytes().length > 0
                || query.contains("stale")
                || query.contains("region")) {
            return null;
        }
        ResponseCache.Key key = new ResponseCache.Key(ResponseCache.key(request.path(), query), rights.fingerprint());
        Known known = own.responseCache().findSince(key, own.feed().state(), true, readIndex.raftIndex());
        return known == null || (ResponseCache.hasOwnTerms(query) && !isNewTo(query, known)) ? null : known.response();
    }

    /** Whether a blocking query is valid, and need not wait. */
    private static boolean isNewTo(String queryText, Known known) {
        try {
            Query query = Query.of(queryText);
            return query.waitMs() > 0 && known.index() > query.index();
        } catch (RequestRefused invalid) {
            return false;
        }
    }

    private static boolean isStale(Call call) {
        return call.query().flag("stale");
    }

    /** Any other read was confirmed by a leader. */
    private static boolean hasLeader(Call call) {
        return !isStale(call) || call.region().barrier().knowsLeader();
    }

    /** Responds to reads that were held; most of them are equal, so one thread computes all of a kind. */
    public void wake(List<BlockingQuery> reads) {
        reads.stream().collect(Collectors.partitioningBy(BlockingQuery::isScan)).forEach((isScan, some) -> {
            if (!some.isEmpty()) {
                compute(
                        isScan,
                        some.stream().map(BlockingQuery::exchange).toList(),
                        () -> some.forEach(BlockingQuery::response));
            }
        });
    }

    private void compute(boolean isScan, List<Exchange> exchanges, Runnable work) {
        if (!isScan) {
            workers.accept(exchanges, work);
            return;
        }
        try {
            scans.execute(work);
        } catch (RejectedExecutionException full) {
            exchanges.forEach(exchange -> exchange.respond(Responses.refusal(full)));
        }
    }

    /**
     * Responds to {@code request}, or holds it until what it reads has changed. Unless it is stale, the barrier must be
     * open for {@code readIndex}.
     */
    public void respond(Route.Read read, Call call, Request request, ReadIndex readIndex, Exchange exchange) {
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
                ? region.responseCache().findSince(key, state, hasLeader(call), readIndex.raftIndex())
                : region.responseCache().find(key, state, hasLeader(call));
        if (known != null && (after == 0 || known.index() > after)) {
            exchange.respond(forRequest(known.response(), known.index(), call, state));
            return;
        }
        Found found = find(read, call, state);
        OpenRead open = new OpenRead(read, call, key, exchange, found.isScan());
        if (after == 0 || found.index() > after) {
            if (found.isScan()) {
                compute(true, List.of(exchange), () -> respondInNewestState(open));
            } else {
                respond(found, open, state);
            }
            return;
        }
        BlockingQuery query = new BlockingQuery(
                key, newer -> find(read, call, newer), after, found, exchange, ending -> onEnd(open, ending));
        if (isStale(call)) {
            query.allowStale();
        }
        Runnable giveUp = region.blockingQueries().hold(query, waitMs, region.feed()::state);
        if (giveUp == null) {
            throw new RequestRefused(
                    UNAVAILABLE, "too many reads are waiting for a change already: ask without an index");
        }
        exchange.onClosed(giveUp);
    }

    private record OpenRead(Route.Read read, Call call, ResponseCache.Key key, Exchange exchange, boolean isScan) {
        OpenRead withCurrentRights() {
            Call current = call.withCurrentRights();
            return new OpenRead(
                    read,
                    current,
                    new ResponseCache.Key(key.request(), current.rights().fingerprint()),
                    exchange,
                    isScan);
        }
    }

    /**
     * Only a current server can state that nothing has changed, or that the region never had the index of the request.
     * For a stale read it is enough that the state has reached this index.
     */
    private void onEnd(OpenRead query, Ending ending) {
        Call call = query.call();
        ReadBarrier barrier = call.region().barrier();
        long stateIndex = call.region().feed().state().view().index();
        if (ending == Ending.CHANGED
                || (isStale(call) && stateIndex >= call.query().index())) {
            respondInNewestState(query);
        } else if (!barrier.isCurrent()) {
            query.exchange().respond(Responses.refusal(barrier.refusal()));
        } else {
            barrier.pass().thenAccept(isCurrent -> {
                if (isCurrent) {
                    compute(query.isScan(), List.of(query.exchange()), () -> respondInNewestState(query));
                } else {
                    query.exchange().respond(Responses.refusal(barrier.refusal()));
                }
            });
        }
    }

    /** An equal request may have been answered while this one waited. */
    private void respondInNewestState(OpenRead waiting) {
        OpenRead query = waiting.withCurrentRights();
        try {
            Region region = query.call().region();
            RegionState state = region.feed().state();
            Known known = region.responseCache().find(query.key(), state, hasLeader(query.call()));
            if (known == null) {
                respond(find(query.read(), query.call(), state), query, state);
            } else {
                query.exchange().respond(forRequest(known.response(), known.index(), query.call(), state));
            }
        } catch (RuntimeException fault) {
            query.exchange().respond(Responses.refusal(fault));
        }
    }

    private void respond(Found found, OpenRead query, RegionState state) {
        Found.Remote remote = found.remote();
        if (remote == null) {
            send(found, query, state, !query.read().tables().isEmpty());
        } else {
            remote.complete(found)
                    .thenAccept(
                            whole -> workers.accept(List.of(query.exchange()), () -> send(whole, query, state, false)));
        }
    }

    private void send(Found found, OpenRead query, RegionState state, boolean isShared) {
        Call call = query.call();
        boolean hasLeader = hasLeader(call);
        Found.Body body = found.body().get();
        if (body.json() instanceof LongList list) {
            stream(
                    list,
                    forRequest(Responses.head(found, "", hasLeader), found.index(), call, state),
                    query.exchange());
            return;
        }
        Response response = Responses.found(found, body, call.query(), hasLeader);
        if (isShared) {
            Set<Table> tables = query.read().tables();
            Known known = new Known(
                    found.index(), tables, state.changes().of(tables), hasLeader, response, state.raftIndex());
            call.region().responseCache().keep(query.key(), known);
        }
        query.exchange().respond(forRequest(response, found.index(), call, state));
    }

    private void stream(LongList list, Response head, Exchange exchange) {
        if (longLists.tryAcquire()) {
            list.send(exchange.stream(head.contentType(), head.headers()), scans)
                    .thenRun(longLists::release);
        } else {
            exchange.respond(Response.text(
                    UNAVAILABLE, LONG_LISTS_MAX + " long lists are being sent already: try again, or use per_page"));
        }
    }

    private static Found find(Route.Read read, Call call, RegionState state) {
        call.authorize(state.view());
        // Restored rows keep their old indexes, and the index of a response must not go back.
        return read.read().apply(call, state).notBefore(state.view().shift().restoreIndex());
    }

    /** Adds what cached responses do not have: the age of the state, and an index no lower than that of the request. */
    private static Response forRequest(Response response, long index, Call call, RegionState state) {
        long after = call.query().index();
        if (after == 0 && !isStale(call)) {
            return response;
        }
        long ageMs = TimeUnit.NANOSECONDS.toMillis(call.region().barrier().ageNs());
        // A client whose index the region never had must learn the true one, or it would miss changes.
        long shownIndex = after <= state.view().index() ? Math.max(index, after) : index;
        return ageMs == 0 && shownIndex == index ? response : Responses.asOf(response, shownIndex, ageMs);
    }
}
