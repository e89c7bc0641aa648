package dev.steppe.agent.serving;

import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.http.ApiPaths;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.rekey.KeyFiles;
import dev.steppe.agent.routes.IdentityServices;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Caller;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RemoteRights;
import dev.steppe.agent.state.StatePoller;
import dev.steppe.model.acl.Rights;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Finds the rights of requests: a server in its state, a client with the help of its servers. Any thread. */
final class TokenCheck implements Caller.Resolver {
    private final ScheduledExecutorService executor;

    private final boolean isOff;

    /** By region. Look-up only. */
    private final Map<String, TokenResolver> resolvers = new HashMap<>();

    /** {@code executor} runs the checks that recur, one at a time. */
    TokenCheck(
            AclConfig config,
            List<Region> regions,
            IdentityServices identities,
            LongSupplier wallClock,
            ScheduledExecutorService executor) {
        this.executor = executor;
        isOff = config.mode() == AclConfig.Mode.OFF;
        ReplicationWaits waits = new ReplicationWaits(new StatePoller(executor));
        for (Region region : regions) {
            RemoteRights remote = region.access().remoteRights();
            resolvers.put(
                    region.name(),
                    remote == null
                            ? new ServerTokens(region, identities.of(region), config, wallClock, waits)
                            : new ClientTokens(config, remote, wallClock, waits));
        }
    }

    /** Null if the agent has turned ACLs off. */
    private @Nullable TokenResolver resolverOf(Region region) {
        return isOff ? null : resolvers.get(region.name());
    }

    /** See {@link TokenResolver#authenticate}. */
    CompletionStage<Boolean> authenticate(Region region, String secret) {
        return secret.isEmpty()
                ? CompletableFuture.completedFuture(false)
                : Objects.requireNonNull(resolvers.get(region.name())).authenticate(secret);
    }

    @Override
    public Rights rights(Region region, String secret) {
        TokenResolver resolver = resolverOf(region);
        return resolver == null ? Rights.DISABLED : resolver.rights(secret);
    }

    /** The sender of a request to {@code route}; {@link Call#authorize} decides whether it may proceed. */
    Caller caller(Route route, Region region, Request request, Exchange exchange) {
        boolean isOfServers =
                route.path().startsWith(ApiPaths.CLIENT) || route.path().equals(KeyFiles.PATH);
        boolean isServer = isOfServers
                && !request.isForwarded()
                && exchange.isFromServer()
                && exchange.certificateRegion().equals(region.name());
        return new Caller(request.secret(), rights(region, request.secret()), route.rule(), this, isServer);
    }

    /** See {@link TokenResolver#lookUp}. */
    @Nullable
    CompletionStage<Void> lookUp(Route route, Call call, Request request) {
        TokenResolver resolver = resolverOf(call.region());
        return resolver == null ? null : resolver.lookUp(route, request, call.rights());
    }

    /** The exchange for the response. A stream on it ends when the sender loses the right to it. */
    Exchange guard(Route route, Call call, Exchange exchange) {
        TokenResolver resolver = resolverOf(call.region());
        return resolver != null && route.endpoint() instanceof Route.Streaming
                ? new StreamGuard(exchange, call, resolver, executor)
                : exchange;
    }
}
