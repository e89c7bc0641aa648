package dev.steppe.agent.routing;

import dev.steppe.agent.state.Region;
import dev.steppe.model.acl.Rights;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a request, and what the route needs of it.
 *
 * @param secret of the token that the request carries; empty if it has none
 * @param rights as they were when the request was last checked
 * @param rule that of the route; null if the route has none
 * @param resolver finds the rights again: later, or in another region
 * @param isServer whether a server of the region has made the request itself, and shown its certificate; known for the
 *     routes of clients and of the key file only
 */
public record Caller(String secret, Rights rights, @Nullable Rule rule, Resolver resolver, boolean isServer) {
    /** Resolves secrets without waiting. Any thread. */
    @FunctionalInterface
    public interface Resolver {
        /** The rights that {@code secret} has now in a region of this process. */
        Rights rights(Region region, String secret);
    }

    Caller with(Rights newRights) {
        return new Caller(secret, newRights, rule, resolver, isServer);
    }

    @Override
    public String toString() {
        return rights.toString();
    }
}
