package dev.steppe.access;

import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.TokenRights;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.acl.WorkloadIdentity;
import dev.steppe.model.job.Opaque;
import dev.steppe.state.StateView;
import java.util.List;

/**
 * Carries the rights of a token from the servers to the agent of a client, which has no tables. Stateless, any thread.
 */
public final class RightsTransfer {
    private RightsTransfer() {}

    /**
     * The rows from which the rights follow; the sources of policies are left out.
     *
     * @param hasAcls also true for a region that has yet to copy the authoritative region
     */
    public static TokenRights respond(ReadRights request, StateView view, boolean hasAcls, boolean copiesTokens) {
        Rights rights = request.secretHash().isEmpty()
                ? AclTables.anonymousRights(view)
                : AclTables.rightsOfHash(view, request.secretHash());
        return respond(request.requestId(), rights, view, hasAcls, copiesTokens);
    }

    /** The response for rights that were found already, such as those of a workload identity. */
    public static TokenRights respond(
            long requestId, Rights rights, StateView view, boolean hasAcls, boolean copiesTokens) {
        return new TokenRights(
                requestId,
                hasAcls,
                copiesTokens,
                holderOf(rights),
                AclTables.existing(AclTables.POLICIES, view, rights.policies()).stream()
                        .map(policy -> AclTables.POLICIES
                                .values()
                                .encode(new AclPolicy(policy.name(), "", "", policy.rules())))
                        .toList());
    }

    private static Opaque holderOf(Rights rights) {
        AclToken token = rights.token();
        WorkloadIdentity workload = rights.workload();
        if (workload != null) {
            return AclTables.WORKLOADS.encode(workload);
        }
        return token == null ? Opaque.NONE : AclTables.TOKENS.values().encode(token);
    }

    /**
     * The rights in the response for {@code secretHash}, regardless of expiry. An unreadable row results in no rights.
     */
    public static Rights rights(String secretHash, TokenRights response) {
        try {
            List<AclPolicy> policies = response.policies().stream()
                    .map(AclTables.POLICIES.values()::decode)
                    .toList();
            if (secretHash.isEmpty()) {
                return Rights.anonymous(policies);
            } else if (response.token().lengthBytes() == 0) {
                return Rights.UNKNOWN;
            }
            return Secrets.isJwt(secretHash)
                    ? Rights.ofWorkload(AclTables.WORKLOADS.decode(response.token()), policies)
                    : Rights.of(AclTables.TOKENS.values().decode(response.token()), policies);
        } catch (IllegalArgumentException unreadable) {
            return Rights.UNKNOWN;
        }
    }
}
