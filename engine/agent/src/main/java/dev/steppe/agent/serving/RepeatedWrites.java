package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;

import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.Provenance;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ResponseCollector;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.StatePoller;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Opaque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a forwarded write once, however many servers of the region receive it. A server claims the write's
 * receipt through the log before it begins, and then stores its response there. Every other server returns that
 * response, or reports an unknown outcome if the first has ended in between. No write with an id begins without a
 * claim: a server that keeps no receipt of it declines it, and the sender then sends it once, without the id.
 * Thread-safe.
 */
final class RepeatedWrites {
    private static final int BODY_MAX_BYTES = 8 << 10;
    private static final int CLAIM_TRIES = 3;
    private static final long RESPONSE_WAIT_MS = 10_000;

    private final LongSupplier wallClock;
    private final StatePoller poller;
    private final ReceiptBudget budget = new ReceiptBudget();

    RepeatedWrites(LongSupplier wallClock, StatePoller poller) {
        this.wallClock = wallClock;
        this.poller = poller;
    }

    /** The time for the id of a new write; 0 if the sender must not repeat one, as some server would not notice. */
    long offerTimeMs(Region region) {
        return region.commitsTogether() ? wallClock.getAsLong() : 0;
    }

    /** Whether the sender may have sent the write before, or may send it again. */
    static boolean mayBeRepeated(Route route, Request request) {
        return !request.provenance().writeId().isEmpty() && route.isChange();
    }

    /** Runs {@code write} on a worker unless another attempt has, and responds in either case. */
    void once(Call call, Request request, Exchange exchange, Consumer<Exchange> write) {
        requireValid(request);
        if (!mayClaim(call)) {
            exchange.respond(Provenance.noReceipt());
            return;
        }
        Region region = call.region();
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

    /** Anybody can send the id of a write, and a caller that may change nothing must not fill the log with receipts. */
    private boolean mayClaim(Call call) {
        Rule rule = call.caller().rule();
        Rights rights = call.rights();
        AclToken token = rights.token();
        return call.region().access().isServer()
                && rule != Rule.ANYONE
                && rule != Rule.FILTERED
                && (rights.isManagement() || !rights.policies().isEmpty())
                && budget.tryTake(token == null ? "" : token.accessorId(), wallClock.getAsLong());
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
        var _ = region.write(Receipts.TABLE.put(codec.rowKey(), codec.encode(stored), Command.ANY_INDEX));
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
