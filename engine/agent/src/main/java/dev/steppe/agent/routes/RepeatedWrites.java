package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.Provenance;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ResponseCollector;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.StatePoller;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.model.job.Opaque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a forwarded write once, however many servers of the region receive it. A server claims the write's
 * receipt through the log before it begins, and then stores its response there. Every other server returns that
 * response, or reports an unknown outcome if the first has ended in between. Thread-safe.
 */
final class RepeatedWrites {
    /** Claims of this server in {@link Receipts#KEPT_MS}, after which it offers no receipts. Bounds the state. */
    private static final int OFFERED_MAX = 5_000;
    /** The same for writes that arrive nevertheless. */
    private static final int CLAIMS_MAX = 2 * OFFERED_MAX;

    private static final int BODY_MAX_BYTES = 8 << 10;
    private static final int CLAIM_TRIES = 3;
    private static final long RESPONSE_WAIT_MS = 10_000;

    private final LongSupplier wallClock;
    private final StatePoller poller;
    private long period;
    private int claimCount;

    RepeatedWrites(LongSupplier wallClock, StatePoller poller) {
        this.wallClock = wallClock;
        this.poller = poller;
    }

    /** The time for the id of a new write; 0 if the sender must not repeat one, as some server would not notice. */
    long offerTimeMs(Region region) {
        return region.commitsTogether() && countClaims(0) < OFFERED_MAX ? wallClock.getAsLong() : 0;
    }

    private synchronized int countClaims(int newCount) {
        long now = wallClock.getAsLong() / Receipts.KEPT_MS;
        claimCount = (now == period ? claimCount : 0) + newCount;
        period = now;
        return claimCount;
    }

    /** Runs {@code write} on a worker unless another attempt has, and responds in either case. */
    void once(Region region, Request request, Exchange exchange, Consumer<Exchange> write) {
        requireValid(request);
        if (countClaims(1) > CLAIMS_MAX) {
            throw new RequestRefused(UNAVAILABLE, "this server keeps too many receipts of writes: try again");
        }
        ReceiptCodec codec = new ReceiptCodec(request);
        claim(region, codec.rowKey(), ReceiptCodec.newClaim(), CLAIM_TRIES)
                .thenCompose(isOwn -> {
                    if (!isOwn) {
                        return storedResponse(region, codec);
                    }
                    requireValid(request); // After a long pause, the claim may have replaced a collected receipt.
                    ResponseCollector collector = new ResponseCollector();
                    write.accept(collector);
                    return collector.response().thenApply(response -> store(region, codec, response));
                })
                .whenComplete((response, fault) ->
                        exchange.respond(fault == null ? Provenance.asOutcome(response) : Responses.refusal(fault)));
    }

    private void requireValid(Request request) {
        long timeMs = Receipts.timeMsOf(request.provenance().writeId());
        if (timeMs <= 0 || Math.abs(wallClock.getAsLong() - timeMs) > Receipts.VALID_MS) {
            throw new RequestRefused(
                    BAD_REQUEST,
                    "the id of this forwarded write has expired: check that the clocks of the region's servers agree");
        }
    }

    /** Whether this attempt holds the claim. An election leaves the outcome of a claim open, so it is tried again. */
    private static CompletionStage<Boolean> claim(Region region, String key, Opaque claim, int triesLeft) {
        return region.write(Receipts.TABLE.put(key, claim, 0))
                .thenApply(attempt ->
                        claim.equals(Receipts.TABLE.valueOr(attempt.state().view(), key, Opaque.NONE)))
                .exceptionallyCompose(fault -> triesLeft > 1 && region.access().isReady()
                        ? claim(region, key, claim, triesLeft - 1)
                        : CompletableFuture.failedFuture(fault));
    }

    /** The sender does not wait for this entry: without it, a repetition only learns less. */
    private static Response store(Region region, ReceiptCodec codec, Response response) {
        Response stored = response.body().bytes().length <= BODY_MAX_BYTES
                ? response
                : Response.text(ERROR, "the request ended with status " + response.status() + "; its response is lost");
        CompletionStage<Region.Attempt> unused =
                region.write(Receipts.TABLE.put(codec.rowKey(), codec.encode(stored), Command.ANY_INDEX));
        return response;
    }

    private CompletionStage<Response> storedResponse(Region region, ReceiptCodec codec) {
        return poller.await(() -> find(region, codec) != null, RESPONSE_WAIT_MS).thenApply(ended -> {
            Response stored = find(region, codec);
            return stored != null
                    ? stored
                    : Response.text(
                            ERROR, "the outcome is not known: another server has begun the request, and is silent");
        });
    }

    private static @Nullable Response find(Region region, ReceiptCodec codec) {
        return codec.decode(Receipts.TABLE.valueOr(region.access().view(), codec.rowKey(), Opaque.NONE));
    }
}
