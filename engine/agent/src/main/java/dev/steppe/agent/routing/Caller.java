package dev.steppe.agent.routing;

import dev.steppe.model.acl.Rights;

/**
 * The sender of a request.
 *
 * @param secret of the token that the request carries; empty if it has none
 * @param rights as they were when the request arrived
 */
public record Caller(String secret, Rights rights) {
    @Override
    public String toString() {
        return rights.toString();
    }
}
