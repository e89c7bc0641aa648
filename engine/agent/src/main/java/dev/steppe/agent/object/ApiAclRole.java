package dev.steppe.agent.object;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.model.acl.AclRole;
import java.util.List;

/** An ACL role. */
@Schema("ACLRole")
public record ApiAclRole(
        String id,
        String name,
        String description,
        List<PolicyLink> policies,
        String hash,
        long createIndex,
        long modifyIndex) {
    /** A policy of the role. */
    public record PolicyLink(String name) {}

    public static ApiAclRole of(Row<String, AclRole> row) {
        AclRole role = row.value();
        return new ApiAclRole(
                role.id(),
                role.name(),
                role.description(),
                role.policies().stream().map(PolicyLink::new).toList(),
                ApiAclPolicy.hashOf(AclTables.ROLES, row),
                row.createIndex(),
                row.modifyIndex());
    }
}
