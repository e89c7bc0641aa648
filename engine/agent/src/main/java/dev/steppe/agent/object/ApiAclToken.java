package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclToken;
import dev.steppe.state.StateView;
import dev.steppe.text.DurationText;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An ACL token. */
@Schema("ACLToken")
public record ApiAclToken(
        @JsonUnwrapped Stub stub,

        @JsonPropertyDescription("empty unless the token is new, or is that of the request")
        String secretId,

        @JsonProperty("ExpirationTTL") String expirationTtl) {
    /** How Go writes a time that is not set. */
    public static final String NO_TIME = "0001-01-01T00:00:00Z";

    /** What a request without a secret sees as its token. */
    public static final ApiAclToken ANONYMOUS = new ApiAclToken(
            new Stub(
                    "anonymous",
                    "Anonymous Token",
                    "client",
                    List.of(AclPolicy.ANONYMOUS),
                    null,
                    false,
                    null,
                    NO_TIME,
                    null,
                    0,
                    0),
            "",
            "");

    /** A token in a list. */
    @Schema("ACLTokenListStub")
    public record Stub(
            String accessorId,
            String name,
            String type,
            @Nullable List<String> policies,
            @Nullable List<RoleLink> roles,
            boolean global,
            @Nullable String hash,
            String createTime,
            @Nullable String expirationTime,
            long createIndex,
            long modifyIndex) {
        /** Roles that have been deleted are left out. */
        public static Stub of(Row<String, AclToken> row, StateView view) {
            AclToken token = row.value();
            AclToken.Spec spec = token.spec();
            boolean hasRoles = !spec.roleIds().isEmpty();
            List<RoleLink> roles = AclTables.existing(AclTables.ROLES, view, spec.roleIds()).stream()
                    .map(role -> new RoleLink(role.id(), role.name()))
                    .toList();
            return new Stub(
                    token.accessorId(),
                    spec.name(),
                    spec.isManagement() ? "management" : "client",
                    hasRoles ? spec.policies() : ApiAclPolicy.orNull(spec.policies()),
                    hasRoles ? roles : null,
                    spec.isGlobal(),
                    ApiAclPolicy.hashOf(AclTables.TOKENS, row),
                    Instant.ofEpochMilli(token.createTimeMs()).toString(),
                    token.expirationTimeMs() == 0
                            ? null
                            : Instant.ofEpochMilli(token.expirationTimeMs()).toString(),
                    row.createIndex(),
                    row.modifyIndex());
        }
    }

    /** A role of a token. */
    public record RoleLink(String id, String name) {}

    /** The response that creates a one-time token. */
    public record OneTimeCreated(long index, OneTime oneTimeToken) {}

    /** A one-time token. */
    public record OneTime(
            String oneTimeSecretId, String accessorId, String expiresAt, long createIndex, long modifyIndex) {
        @Override
        public String toString() {
            return "OneTime[" + accessorId + "]";
        }
    }

    /** The response that exchanges a one-time token. */
    public record Exchanged(long index, ApiAclToken token) {}

    /** {@code secret} is empty if it is not known. */
    public static ApiAclToken of(Row<String, AclToken> row, StateView view, String secret) {
        AclToken token = row.value();
        return new ApiAclToken(
                Stub.of(row, view),
                secret,
                token.expirationTimeMs() == 0
                        ? ""
                        : DurationText.ofMillis(token.expirationTimeMs() - token.createTimeMs()));
    }

    @Override
    public String toString() {
        return stub.toString();
    }
}
