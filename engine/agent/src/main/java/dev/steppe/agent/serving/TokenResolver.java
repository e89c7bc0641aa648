package dev.steppe.agent.serving;

import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.routing.Route;
import dev.steppe.model.acl.Rights;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Resolves secrets in one region: {@link ServerTokens} or {@link ClientTokens}. Any thread; no method blocks. */
interface TokenResolver {
    /** The rights of the secret as this agent knows them now. */
    Rights rights(String secret);

    /** Completes when {@link #rights} is recent enough to decide on the request; null if {@code known} already is. */
    @Nullable
    CompletionStage<Void> lookUp(Route route, Request request, Rights known);

    /** Whether the secret is a valid token. Workload identities are verified also where ACLs are off. */
    CompletionStage<Boolean> authenticate(String secret);

    /** Keeps the rights of an open stream current. */
    void refresh(String secret);
}
