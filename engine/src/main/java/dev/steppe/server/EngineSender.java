package dev.steppe.server;

import dev.steppe.access.Authorizer;
import dev.steppe.access.Principal;
import dev.steppe.access.RightsCache;
import dev.steppe.api.EngineAnswer;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of an engine. The process that opened the engine may send any request, and the holder of a token
 * only those that the {@link Authorizer} allows. The token is resolved anew for each request. Thread-safe.
 */
final class EngineSender {
    static final Refusal DENIAL = Refusal.of(RefusalCode.PERMISSION_DENIED);
    static final String DENIED = DENIAL.message();

    private final RegionServer server;
    private final LeaderClient leader;
    private final EpochClock wallClock;
    private final RightsCache cache;
    /** The hash of the token's secret; null without a token, and empty for the anonymous token. */
    private final @Nullable String secretHash;

    EngineSender(RegionServer server, LeaderClient leader, EpochClock wallClock) {
        this.server = server;
        this.leader = leader;
        this.wallClock = wallClock;
        cache = new RightsCache();
        secretHash = null;
    }

    /** Creates a sender like {@code other} with the rights of the token {@code secret}. */
    EngineSender(EngineSender other, String secret) {
        server = other.server;
        leader = other.leader;
        wallClock = other.wallClock;
        cache = other.cache;
        secretHash = secret.isEmpty() ? "" : Secrets.hash(secret);
    }

    boolean hasToken() {
        return secretHash != null;
    }

    void requireNoToken() {
        if (hasToken()) {
            throw new SecurityException(DENIED);
        }
    }

    Rights rights(StateView view) {
        if (secretHash == null) {
            return Rights.DISABLED;
        }
        return secretHash.isEmpty()
                ? cache.resolve("", view, wallClock.time())
                : cache.resolveHash(secretHash, view, wallClock.time());
    }

    /** See {@link Recovery#view}; throws {@link SecurityException} unless the rights in it suffice. */
    StateView viewIf(Predicate<Rights> isSufficient) {
        return require(isSufficient, leader.recovery().view());
    }

    /** Returns {@code view}; throws {@link SecurityException} unless the rights in it suffice. */
    StateView require(Predicate<Rights> isSufficient, StateView view) {
        if (!isSufficient.test(rights(view))) {
            throw new SecurityException(DENIED);
        }
        return view;
    }

    /** Whether the request is allowed in the newest view of this server. */
    boolean allows(LongFunction<Ask> request) {
        return !hasToken() || refusal(request, leader.recovery().view()) == null;
    }

    private @Nullable Refusal refusal(LongFunction<Ask> request, StateView view) {
        return new Authorizer().authorize(Principal.token(rights(view)), request.apply(0), view);
    }

    /**
     * Sends a request. A token is checked against all that was committed before the call, so a deleted token changes
     * nothing more.
     */
    CompletableFuture<EngineAnswer> send(LongFunction<Ask> request) {
        return hasToken() ? onceCurrent(view -> sendIfAllowed(request, view)) : leader.send(request);
    }

    private CompletableFuture<EngineAnswer> sendIfAllowed(LongFunction<Ask> request, StateView view) {
        Refusal refusal = refusal(request, view);
        return refusal == null
                ? leader.send(withToken(request, view))
                : CompletableFuture.completedFuture(EngineAnswer.Refused.of(refusal));
    }

    /** Adds the token to the request, since other regions check it as well. */
    private LongFunction<Ask> withToken(LongFunction<Ask> request, StateView view) {
        Rights rights = rights(view);
        return requestId -> GatewayMessage.WithToken.of(rights, request.apply(requestId));
    }

    CompletableFuture<EngineAnswer> propose(Command command) {
        return send(requestId -> new GatewayMessage.Propose(requestId, command));
    }

    /**
     * Sends a request that depends on the state, if the rights suffice. They are checked first, so that its refusals do
     * not reveal the state to other callers.
     */
    CompletableFuture<EngineAnswer> onceCurrentIf(
            Predicate<Rights> isSufficient, Function<StateView, CompletableFuture<EngineAnswer>> request) {
        return onceCurrent(view -> isSufficient.test(rights(view)) ? request.apply(view) : denied());
    }

    /**
     * Runs {@code request} on a current view. It waits briefly for an unknown token, which may be on its way from the
     * authoritative region.
     */
    private CompletableFuture<EngineAnswer> onceCurrent(Function<StateView, CompletableFuture<EngineAnswer>> request) {
        return leader.onceCurrent(view -> server.authority().isElsewhere() && !knowsToken(view)
                ? leader.soon(this::knowsToken).thenCompose(request)
                : request.apply(view));
    }

    private boolean knowsToken(StateView view) {
        return rights(view).status() != Rights.Status.UNKNOWN;
    }

    static CompletableFuture<EngineAnswer> denied() {
        return CompletableFuture.completedFuture(EngineAnswer.Refused.of(DENIAL));
    }

    static CompletableFuture<EngineAnswer> refused(RefusalCode code, Object... arguments) {
        return CompletableFuture.completedFuture(EngineAnswer.Refused.of(Refusal.of(code, arguments)));
    }
}
