package dev.steppe.model.acl;

import dev.steppe.base.Api;
import dev.steppe.base.Required;
import java.util.List;

/**
 * A token as it is stored, without its secret.
 *
 * @param accessorId the public name of the token, a UUID
 * @param secretHash see {@link Secrets#hash}
 * @param createTimeMs since 1970
 * @param expirationTimeMs since 1970; 0 = never
 */
@Api
public record AclToken(String accessorId, String secretHash, Spec spec, long createTimeMs, long expirationTimeMs) {
    /**
     * What the creator of a token chooses.
     *
     * @param isManagement whether the token may do everything; otherwise it is a client token
     * @param isGlobal whether the token is valid in all regions; never changes
     * @param policies their names; a policy that does not exist grants nothing
     */
    public record Spec(
            String name, boolean isManagement, boolean isGlobal, List<String> policies, List<String> roleIds) {
        /** Refuses null, and takes copies. */
        public Spec {
            Required.value("AclToken.name", name);
            policies = Required.list("AclToken.policies", policies);
            roleIds = Required.list("AclToken.roleIds", roleIds);
        }

        /** A local client token. */
        public static Spec client(String name, String... policies) {
            return new Spec(name, false, false, List.of(policies), List.of());
        }

        /** A local management token. */
        public static Spec management(String name) {
            return new Spec(name, true, false, List.of(), List.of());
        }

        /** A copy that is valid in all regions. */
        public Spec global() {
            return new Spec(name, isManagement, true, policies, roleIds);
        }
    }

    /** Refuses null. */
    public AclToken {
        Required.value("AclToken.accessorId", accessorId);
        Required.value("AclToken.secretHash", secretHash);
        Required.value("AclToken.spec", spec);
    }

    /** The same token with another name or other rights. */
    public AclToken with(Spec newSpec) {
        return new AclToken(accessorId, secretHash, newSpec, createTimeMs, expirationTimeMs);
    }

    /** Whether the token is no longer valid at {@code wallTimeMs}. */
    public boolean isExpiredAt(long wallTimeMs) {
        return expirationTimeMs != 0 && wallTimeMs >= expirationTimeMs;
    }

    /** The first rule that the token breaks; empty if none. */
    public String violation() {
        if (!Secrets.isUuid(accessorId) || !Secrets.isHash(secretHash)) {
            return "a token needs a UUID as its accessor, and the SHA-256 hash of its secret";
        }
        if (spec.name().length() > AclNames.DESCRIPTION_MAX_LENGTH) {
            return "token name too long";
        }
        if (expirationTimeMs != 0 && expirationTimeMs < createTimeMs) {
            return "expiration time cannot be before create time";
        }
        boolean hasGrants = !spec.policies().isEmpty() || !spec.roleIds().isEmpty();
        if (spec.isManagement()) {
            return hasGrants ? "management token cannot be associated with policies or roles" : "";
        }
        return hasGrants ? "" : "client token missing policies or roles";
    }
}
