package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.access.RightsCache;
import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.identity.IdentityService;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.ReadBarrier;
import dev.steppe.agent.state.Region;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.state.StateView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks tokens at a server, in its own state. That state may be days old after a restart, while the leader carries out
 * whatever the server proposes. A change therefore waits until the state is known to be recent. Any thread.
 */
final class ServerTokens implements TokenResolver {
    /** How old the rights that admit a change may be. Under load, few changes then wait for the leader twice. */
    private static final long AGE_MAX_NS = TimeUnit.SECONDS.toNanos(1);

    private final Region region;
    private final IdentityService identities;
    private final AclConfig config;
    private final LongSupplier wallClock;
    private final ReplicationWaits waits;
    private final RightsCache cache = new RightsCache();
    private final SecretHashes hashes = new SecretHashes();

    ServerTokens(
            Region region,
            IdentityService identities,
            AclConfig config,
            LongSupplier wallClock,
            ReplicationWaits waits) {
        this.region = region;
        this.identities = identities;
        this.config = config;
        this.wallClock = wallClock;
        this.waits = waits;
    }

    @Override
    public Rights rights(String secret) {
        StateView view = region.access().view();
        if (!config.isEnforced(
                cache.hasMarker(view) || region.access().authority().hasAclsIn(view))) {
            return Rights.DISABLED;
        } else if (Secrets.isJwt(secret)) {
            return identities.rights(secret);
        }
        long nowMs = wallClock.getAsLong();
        return secret.isEmpty()
                ? cache.resolve(secret, view, nowMs)
                : cache.resolveHash(hashes.of(secret), view, nowMs);
    }

    @Override
    public @Nullable CompletionStage<Void> lookUp(Route route, Request request, Rights known) {
        boolean mayBeNew = known.status() == Rights.Status.UNKNOWN
                && (Secrets.isUuid(request.secret()) || Secrets.isJwt(request.secret()));
        // The routes of clients need no leader, and must work without a quorum.
        boolean needsRecentState = route.isChange() && !route.path().startsWith(ApiPaths.CLIENT) && !isRecent(known);
        if (!mayBeNew && !needsRecentState) {
            return null;
        }
        ReadBarrier barrier = region.barrier();
        CompletionStage<Boolean> passed = needsRecentState || (region.access().isReady() && !barrier.isOpen())
                ? barrier.pass()
                : CompletableFuture.completedFuture(false);
        return passed.thenCompose(isCurrent -> {
            if (needsRecentState && !isCurrent) {
                throw new RequestRefused(UNAVAILABLE, "region " + region.name() + " is busy: try again");
            }
            return mayBeNew ? awaitCopy(request.secret()) : CompletableFuture.completedFuture(null);
        });
    }

    /** A server that finds no ACLs must have caught up once: its state may be older than the bootstrap. */
    private boolean isRecent(Rights known) {
        ReadBarrier barrier = region.barrier();
        return known.status() == Rights.Status.DISABLED ? barrier.hasReplayed() : barrier.ageNs() <= AGE_MAX_NS;
    }

    /** A global token may still be on its way from the authoritative region. */
    private CompletionStage<Void> awaitCopy(String secret) {
        return region.access().authority().isElsewhere() && Secrets.isUuid(secret)
                ? waits.until(() -> rights(secret).status() != Rights.Status.UNKNOWN)
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Boolean> authenticate(String secret) {
        if (isValid(secret)) {
            return CompletableFuture.completedFuture(true);
        }
        return region.barrier()
                .pass()
                .thenApplyAsync(
                        isCurrent -> {
                            if (!isCurrent) {
                                throw Region.noLeader();
                            }
                            return isValid(secret);
                        },
                        region.workers());
    }

    private boolean isValid(String secret) {
        return (Secrets.isJwt(secret) ? identities.rights(secret) : rights(secret)).status() == Rights.Status.VALID;
    }

    @Override
    public void refresh(String secret) {
        // The state follows the log by itself.
    }
}
