package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routes.MetricsRoute;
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

/**
 * Checks tokens at the agent of a client. With ACLs, it requests the rights from its servers for each request; without,
 * it requests nothing. Any thread.
 */
final class ClientTokens implements TokenResolver {
    private static final long WAIT_MS = 5_000;

    private final AclConfig config;
    private final RemoteRights remote;
    private final LongSupplier wallClock;
    private final ReplicationWaits waits;

    ClientTokens(AclConfig config, RemoteRights remote, LongSupplier wallClock, ReplicationWaits waits) {
        this.config = config;
        this.remote = remote;
        this.wallClock = wallClock;
        this.waits = waits;
    }

    private boolean isEnforced() {
        return config.isEnforced(remote.hasAcls());
    }

    @Override
    public Rights rights(String secret) {
        return isEnforced() ? known(secret) : Rights.DISABLED;
    }

    private Rights known(String secret) {
        return remote.rights(hash(secret)).at(wallClock.getAsLong());
    }

    @Override
    public @Nullable CompletionStage<Void> lookUp(Route route, Request request, Rights known) {
        if (route.rule() != Rule.ANYONE || request.lacksCertificate()) {
            return lookUp(request.secret());
        }
        // The rights decide which metrics are shown. The open ones are wanted most when no server responds.
        CompletionStage<Void> lookUp = route.path().equals(MetricsRoute.PATH) ? lookUp(request.secret()) : null;
        return lookUp == null ? null : lookUp.exceptionally(unanswered -> null);
    }

    /**
     * Completes when {@link #rights} is as current as it can be, and fails if that is too old to decide on; null
     * without ACLs.
     */
    @Nullable
    CompletionStage<Void> lookUp(String secret) {
        return isEnforced() ? request(secret) : null;
    }

    @Override
    public CompletionStage<Boolean> authenticate(String secret) {
        return request(secret).thenApply(_ -> known(secret).status() == Rights.Status.VALID);
    }

    private CompletionStage<Void> request(String secret) {
        return remote.refresh(hash(secret))
                .completeOnTimeout(false, WAIT_MS, TimeUnit.MILLISECONDS)
                .thenCompose(hasResponse -> {
                    if (isKnown(secret)) {
                        return CompletableFuture.completedFuture(null);
                    } else if (!hasResponse) {
                        throw new RequestRefused(
                                UNAVAILABLE, "no server has checked the token for this client: try again");
                    }
                    return awaitCopy(secret);
                });
    }

    private boolean isKnown(String secret) {
        return known(secret).status() != Rights.Status.UNKNOWN;
    }

    /** A global token may still be on its way from the authoritative region. */
    private CompletionStage<Void> awaitCopy(String secret) {
        if (!remote.copiesTokens() || !Secrets.isUuid(secret)) {
            return CompletableFuture.completedFuture(null);
        }
        return waits.until(() -> {
            refresh(secret); // The next check sees the response.
            return isKnown(secret);
        });
    }

    @Override
    public void refresh(String secret) {
        if (isEnforced()) {
            var _ = remote.refresh(hash(secret));
        }
    }

    /** Only the servers can verify a workload identity, so they get it whole. */
    private static String hash(String secret) {
        return secret.isEmpty() || Secrets.isJwt(secret) ? secret : Secrets.hash(secret);
    }
}
