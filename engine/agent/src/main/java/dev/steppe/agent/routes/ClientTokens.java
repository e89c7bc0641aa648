package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.RemoteRights;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Checks tokens at the agent of a client, which requests the rights from its servers for each request. Any thread. */
final class ClientTokens implements TokenResolver {
    /** How often {@link #probe} runs. */
    static final long PROBE_SECONDS = 30;

    private static final long WAIT_MS = 5_000;

    /** The wait where ACLs are not known to be on: such an agent works without its servers. */
    private static final long BRIEF_WAIT_MS = 1_000;

    private final AclConfig config;
    private final RemoteRights remote;
    private final LongSupplier wallClock;

    /** Whether the servers have let the last request time out, and have not responded since. */
    private volatile boolean areServersSilent;

    ClientTokens(AclConfig config, RemoteRights remote, LongSupplier wallClock) {
        this.config = config;
        this.remote = remote;
        this.wallClock = wallClock;
    }

    private boolean isEnforced() {
        return config.isEnforced(remote.hasAcls());
    }

    @Override
    public Rights rights(String secret) {
        return isEnforced() ? remote.rights(hash(secret)).at(wallClock.getAsLong()) : Rights.DISABLED;
    }

    @Override
    public @Nullable CompletionStage<Void> lookUp(Route route, Request request, Rights known) {
        return route.rule() != Rule.ANYONE || request.lacksCertificate() ? lookUp(request.secret()) : null;
    }

    /** Completes when {@link #rights} is as current as it can be; fails if that is too old to decide on. */
    private CompletionStage<Void> lookUp(String secret) {
        boolean waits = isEnforced() || !areServersSilent;
        CompletableFuture<Boolean> responded = request(secret);
        return !waits
                ? CompletableFuture.completedFuture(null)
                : responded
                        .completeOnTimeout(false, isEnforced() ? WAIT_MS : BRIEF_WAIT_MS, TimeUnit.MILLISECONDS)
                        .thenAccept(hasResponse -> {
                            areServersSilent = !hasResponse;
                            if (!hasResponse && rights(secret).status() == Rights.Status.UNKNOWN) {
                                throw new RequestRefused(
                                        UNAVAILABLE,
                                        "this client reaches no server that could check the token: try again");
                            }
                        });
    }

    @Override
    public void refresh(String secret) {
        if (isEnforced()) {
            CompletableFuture<Boolean> unused = request(secret);
        }
    }

    /** Finds out whether the region has turned ACLs on, so that the agent knows it when it is cut off later. */
    void probe() {
        if (!isEnforced()) {
            CompletableFuture<Boolean> unused = request("");
        }
    }

    private CompletableFuture<Boolean> request(String secret) {
        return remote.refresh(hash(secret)).thenApply(hasResponse -> {
            areServersSilent = !hasResponse;
            return hasResponse;
        });
    }

    private static String hash(String secret) {
        return secret.isEmpty() ? "" : Secrets.hash(secret);
    }
}
