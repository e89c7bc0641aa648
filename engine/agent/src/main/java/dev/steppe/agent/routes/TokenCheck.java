package dev.steppe.agent.routes;

import dev.steppe.access.RightsCache;
import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Caller;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.RemoteRights;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Finds the rights of requests: a server in its state, a client with the help of its servers. Any thread. */
final class TokenCheck implements Caller.Resolver {
    private final AclConfig config;
    private final LongSupplier wallClock;
    private final ScheduledExecutorService executor;
    private final SecretHashes hashes = new SecretHashes();

    /** By region, for those with a server in this process. Look-up only. */
    private final Map<String, RightsCache> caches = new HashMap<>();

    /** The same for regions of which only a client runs here. */
    private final Map<String, ClientTokens> clients = new HashMap<>();

    /** {@code executor} runs the checks that recur. */
    TokenCheck(
            AclConfig config, List<RegionAccess> accesses, LongSupplier wallClock, ScheduledExecutorService executor) {
        this.config = config;
        this.wallClock = wallClock;
        this.executor = executor;
        for (RegionAccess access : accesses) {
            RemoteRights remote = access.remoteRights();
            if (remote == null) {
                caches.put(access.region(), new RightsCache());
            } else if (config.mode() != AclConfig.Mode.OFF) {
                ClientTokens client = new ClientTokens(config, remote, wallClock);
                clients.put(access.region(), client);
                ScheduledFuture<?> unused =
                        executor.scheduleWithFixedDelay(client::probe, 0, ClientTokens.PROBE_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    @Override
    public Rights rights(Region region, String secret) {
        RightsCache cache = caches.get(region.name());
        if (cache == null) {
            ClientTokens client = clients.get(region.name());
            return client == null ? Rights.DISABLED : client.rights(secret);
        }
        StateView view = region.access().view();
        boolean hasAcls =
                AclTables.marker(view) != null || region.access().authority().isAwaitedIn(view);
        return config.isEnforced(hasAcls) ? resolve(cache, secret, view) : Rights.DISABLED;
    }

    private Rights resolve(RightsCache cache, String secret, StateView view) {
        long nowMs = wallClock.getAsLong();
        return secret.isEmpty()
                ? cache.resolve(secret, view, nowMs)
                : cache.resolveHash(hashes.of(secret), view, nowMs);
    }

    /** What the request must wait for before its rights are known; null if they are known now. */
    @Nullable
    CompletionStage<Void> lookUp(Route route, Region region, Request request) {
        ClientTokens client = clients.get(region.name());
        boolean needsRights = route.rule() != Rule.ANYONE || request.lacksCertificate();
        return client != null && needsRights ? client.lookUp(request.secret()) : null;
    }

    /** Whether the secret may be that of a global token which is still on its way to this server. */
    static boolean mayArrive(Region region, Caller caller) {
        return caller.rights().status() == Rights.Status.UNKNOWN
                && !region.access().authority().source().isEmpty()
                && Secrets.isUuid(caller.secret());
    }

    /** The sender of a request to {@code route}; {@link Call#authorize} decides whether it may proceed. */
    Caller caller(Route route, Region region, Request request, Exchange exchange) {
        boolean isServer =
                route.path().startsWith(ApiPaths.CLIENT) && !request.isForwarded() && exchange.isFromServer();
        return new Caller(request.secret(), rights(region, request.secret()), route.rule(), this, isServer);
    }

    /** The exchange for the response. A stream on it ends when the sender loses the right to it. */
    Exchange guard(Route route, Call call, Exchange exchange) {
        return route.endpoint() instanceof Route.Streaming && config.mode() != AclConfig.Mode.OFF
                ? new StreamGuard(exchange, call, this, executor)
                : exchange;
    }

    /** Keeps the rights of an open stream current. */
    void refresh(Region region, String secret) {
        ClientTokens client = clients.get(region.name());
        if (client != null) {
            client.refresh(secret);
        }
    }
}
