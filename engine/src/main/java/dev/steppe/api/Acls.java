package dev.steppe.api;

import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The policies, roles and tokens of a region ({@code engine/docs/operate/access.md}). The first change turns ACLs on.
 * Behind {@link Engine#withToken}, all methods but {@link #rights} need a management token. Threads and futures are as
 * in {@link Engine}.
 */
public interface Acls {
    /**
     * A new token. Its secret is stored only as a hash, so it cannot be read again.
     *
     * @param response unless it is {@code Accepted} or {@code Unknown}, the token does not exist
     * @param secret empty if the request ended before a token was made
     */
    record Issued(EngineAnswer response, String accessorId, String secret) {
        @Override
        public String toString() {
            return "Issued[response=" + response + ", accessorId=" + accessorId + "]";
        }
    }

    /** Creates or replaces a policy. */
    CompletableFuture<EngineAnswer> putPolicy(AclPolicy policy);

    /** Deletes a policy, if it exists. */
    CompletableFuture<EngineAnswer> deletePolicy(String name);

    /** Creates or replaces a role. Refused if a policy is missing, or another role has the name. */
    CompletableFuture<EngineAnswer> putRole(AclRole role);

    /** Deletes a role, if it exists. */
    CompletableFuture<EngineAnswer> deleteRole(String id);

    /**
     * Creates a token. Refused if a role is missing.
     *
     * @param ttl after which the token expires; zero = never
     */
    CompletableFuture<Issued> createToken(AclToken.Spec spec, Duration ttl);

    /**
     * Creates a token with which workers speak for some nodes, and which may do nothing else. It never expires. Its
     * policy has one block {@link AclRule#worker}, and a name that begins with {@code worker-}.
     *
     * @param nodeIds the id of a node, in which {@code *} matches any text
     */
    default CompletableFuture<Issued> createWorkerToken(String nodeIds) {
        AclRule rule = AclRule.worker(nodeIds);
        AclPolicy policy = AclPolicy.of("worker-" + Secrets.hash(nodeIds).substring(0, 16), rule);
        return putPolicy(policy)
                .thenCompose(response -> response instanceof EngineAnswer.Accepted
                        ? createToken(AclToken.Spec.client("workers " + nodeIds, policy.name()), Duration.ZERO)
                        : CompletableFuture.completedFuture(new Issued(response, "", "")));
    }

    /** Changes a token. Refused if the token or a role is missing, or if {@code isGlobal} differs. */
    CompletableFuture<EngineAnswer> updateToken(String accessorId, AclToken.Spec spec);

    /** Deletes a token, if it exists. */
    CompletableFuture<EngineAnswer> deleteToken(String accessorId);

    /** The policies in the newest state, by name. */
    List<AclPolicy> policies();

    /** The roles in the newest state, by ID. */
    List<AclRole> roles();

    /** The tokens in the newest state, by accessor. */
    List<AclToken> tokens();

    /** What this engine may do in the newest state; {@link Rights#DISABLED} for an engine without a token. */
    Rights rights();
}
