package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.HttpForwarder;
import dev.steppe.agent.http.HttpServer.Answer;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.HeldReads.HeldRead;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.SharedAnswers;
import dev.steppe.agent.state.SharedAnswers.Known;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests that read the state of a region: at once or after a change, from an answer to an equal request if it
 * still holds. Any thread.
 */
public final class StateReads {
    private final HttpForwarder forwarder;
    private final BiConsumer<List<Exchange>, Runnable> workers;

    /** {@code workers} run what answers these exchanges, or refuse them if there is too much to do. */
    public StateReads(HttpForwarder forwarder, BiConsumer<List<Exchange>, Runnable> workers) {
        this.forwarder = forwarder;
        this.workers = workers;
    }

    /** The answer to a request whose equal was answered in the same state of {@code own}; null if there is none. */
    public static @Nullable Answer known(Region own, Request request) {
        if (!request.method().equals("GET") || SharedAnswers.hasOwnTerms(request.query())) {
            return null;
        }
        String key = SharedAnswers.key(request.path(), request.query());
        Known known = recent(own, key, own.feed().state(), true);
        return known == null || !own.barrier().isOpen() ? null : known.answer();
    }

    private static @Nullable Known recent(Region region, String key, RegionState state, boolean hasLeader) {
        return region.answers().findRecent(key, state, hasLeader, region.feed().writtenIndex(), System.nanoTime());
    }

    private static boolean hasLeader(Region region) {
        return region.access().status().leaderId() >= 0;
    }

    /** Answers reads that were held; most of them are equal, so one worker computes them all. */
    public void wake(List<HeldRead> reads) {
        workers.accept(reads.stream().map(HeldRead::exchange).toList(), () -> reads.forEach(HeldRead::answer));
    }

    /** Answers {@code request}, or holds it until what it reads has changed. */
    public void answer(Route.Read read, Call call, Request request, Exchange exchange) {
        Region region = call.region();
        boolean isStale = call.query().flag("stale");
        if (!isStale && !hasLeader(region)) {
            throw Region.noLeader();
        }
        if (isStale || call.query().index() > 0 || region.barrier().isOpen()) {
            answerLocally(read, call, request, exchange);
            return;
        }
        region.barrier()
                .pass()
                .thenAccept(isCurrent -> workers.accept(List.of(exchange), () -> {
                    try {
                        if (!isCurrent) {
                            throw Region.noLeader();
                        }
                        answerLocally(read, call, request, exchange);
                    } catch (RuntimeException fault) {
                        exchange.answer(Answers.refusal(fault));
                    }
                }));
    }

    private void answerLocally(Route.Read read, Call call, Request request, Exchange exchange) {
        Region region = call.region();
        long after = call.query().index();
        long waitMs = call.query().waitMs();
        String key = SharedAnswers.key(request.path(), request.query());
        RegionState state = region.feed().state();
        Known known = after == 0
                ? recent(region, key, state, hasLeader(region))
                : region.answers().find(key, state, hasLeader(region));
        if (known != null && (after == 0 || known.index() > after)) {
            exchange.answer(known.answer());
            return;
        }
        Found found = find(read, call, state);
        if (after == 0 || found.index() > after) {
            answer(found, new Asked(read, call, key, exchange), state);
            return;
        }
        HeldRead held = new HeldRead(
                key,
                newer -> find(read, call, newer),
                after,
                found.interest(),
                exchange,
                () -> answerHeld(new Asked(read, call, key, exchange)));
        Runnable giveUp = region.heldReads().hold(held, waitMs, region.feed()::state);
        if (giveUp == null) {
            throw new RequestRefused(
                    UNAVAILABLE, "too many reads are waiting for a change already: ask without an index");
        }
        exchange.onClosed(giveUp);
    }

    private record Asked(Route.Read read, Call call, String key, Exchange exchange) {}

    private void answerHeld(Asked asked) {
        try {
            Region region = asked.call().region();
            RegionState state = region.feed().state();
            Known known = region.answers().find(asked.key(), state, hasLeader(region));
            if (known == null) {
                answer(find(asked.read(), asked.call(), state), asked, state);
            } else {
                asked.exchange().answer(known.answer());
            }
        } catch (RuntimeException fault) {
            asked.exchange().answer(Answers.refusal(fault));
        }
    }

    private void answer(Found found, Asked asked, RegionState state) {
        Call call = asked.call();
        Exchange exchange = asked.exchange();
        boolean hasLeader = hasLeader(call.region());
        Found.Remote remote = found.remote();
        if (remote == null) {
            Answer answer = Answers.found(found, call.query(), hasLeader);
            if (!asked.read().tables().isEmpty()) {
                long tablesIndex = state.changes().of(asked.read().tables());
                call.region()
                        .answers()
                        .keep(
                                asked.key(),
                                new Known(
                                        found.index(),
                                        asked.read().tables(),
                                        tablesIndex,
                                        hasLeader,
                                        answer,
                                        state.view().index(),
                                        System.nanoTime()));
            }
            exchange.answer(answer);
            return;
        }
        forwarder
                .read(remote.address(), remote.path())
                .thenAccept(value -> workers.accept(List.of(exchange), () -> {
                    Found whole = value == null ? found : found.with(remote.name(), value);
                    exchange.answer(Answers.found(whole, call.query(), hasLeader));
                }));
    }

    /** Restored rows keep their old indexes, and the index of a response must not go back. */
    private static Found find(Route.Read read, Call call, RegionState state) {
        return read.read().apply(call, state).notBefore(state.view().shift().restoreIndex());
    }
}
