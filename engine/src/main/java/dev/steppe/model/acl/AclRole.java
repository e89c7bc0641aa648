package dev.steppe.model.acl;

import dev.steppe.base.Api;
import dev.steppe.base.Required;
import java.util.List;

/**
 * A named set of policies. Tokens refer to a role by its ID, so they follow when it is renamed.
 *
 * @param name unique among roles
 * @param policies their names; a policy that has been deleted grants nothing
 */
@Api
public record AclRole(String id, String name, String description, List<String> policies) {
    /** Refuses null, and takes a copy. */
    public AclRole {
        Required.value("AclRole.id", id);
        Required.value("AclRole.name", name);
        Required.value("AclRole.description", description);
        policies = Required.list("AclRole.policies", policies);
    }

    /** The first rule that the role breaks; empty if none. */
    public String violation() {
        if (!Secrets.isUuid(id)) {
            return "the ID of a role must be a UUID";
        }
        return policies.isEmpty() ? "at least one policy should be specified" : AclNames.violation(name, description);
    }
}
