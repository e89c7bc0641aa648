package dev.steppe.server;

import dev.steppe.api.Acls;
import dev.steppe.api.EngineAnswer;
import dev.steppe.base.Required;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.replication.Authority;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.EpochClock;

/** The ACLs of an {@link EmbeddedEngine}. Thread-safe. */
record EmbeddedAcls(EngineSender sender, EpochClock wallClock, Authority authority) implements Acls {
    @Override
    public CompletableFuture<EngineAnswer> putPolicy(AclPolicy policy) {
        Write write = AclTables.POLICIES.put(Required.value("policy", policy).name(), policy, Command.ANY_INDEX);
        return sender.onceCurrentIf(Rights::isManagement, view -> {
            Refusal tooEarly = AclTables.levelRefusal(view, policy);
            if (tooEarly != null) {
                return CompletableFuture.completedFuture(EngineAnswer.Refused.of(tooEarly));
            }
            return authority.isHere() ? write(view, write) : write(write);
        });
    }

    @Override
    public CompletableFuture<EngineAnswer> deletePolicy(String name) {
        return write(AclTables.POLICIES.delete(Required.value("name", name), Command.ANY_INDEX));
    }

    @Override
    public CompletableFuture<EngineAnswer> putRole(AclRole role) {
        Write write = AclTables.ROLES.put(Required.value("role", role).id(), role, Command.ANY_INDEX);
        return sender.onceCurrentIf(
                Rights::isManagement, view -> writeUnless(AclTables.missingPolicy(view, role), view, write));
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteRole(String id) {
        return write(AclTables.ROLES.delete(Required.value("id", id), Command.ANY_INDEX));
    }

    @Override
    public CompletableFuture<Issued> createToken(AclToken.Spec spec, Duration ttl) {
        String secret = UUID.randomUUID().toString();
        long nowMs = wallClock.time();
        long expirationTimeMs = Required.value("ttl", ttl).isZero() ? 0 : Math.addExact(nowMs, ttl.toMillis());
        AclToken token = new AclToken(
                UUID.randomUUID().toString(),
                Secrets.hash(secret),
                Required.value("spec", spec),
                nowMs,
                expirationTimeMs);
        Write write = AclTables.TOKENS.put(token.accessorId(), token, 0);
        return sender.onceCurrentIf(
                        Rights::isManagement, view -> writeUnless(AclTables.missingRole(view, spec), view, write))
                .thenApply(response -> new Issued(response, token.accessorId(), secret));
    }

    @Override
    public CompletableFuture<EngineAnswer> updateToken(String accessorId, AclToken.Spec spec) {
        Required.value("accessorId", accessorId);
        Required.value("spec", spec);
        return sender.onceCurrentIf(Rights::isManagement, view -> {
            KeyValueTable.Row<String, AclToken> row = AclTables.TOKENS.get(view, accessorId);
            return row == null
                    ? EngineSender.refused(RefusalCode.TOKEN_NOT_FOUND, accessorId)
                    : writeUnless(
                            AclTables.missingRole(view, spec),
                            view,
                            AclTables.TOKENS.replace(
                                    view, accessorId, row.value().with(spec)));
        });
    }

    @Override
    public CompletableFuture<EngineAnswer> deleteToken(String accessorId) {
        Required.value("accessorId", accessorId);
        return sender.onceCurrentIf(Rights::isManagement, view -> {
            AclToken revoker = sender.rights(view).token();
            return sender.propose(new Command.WriteKeyValues(
                    authority.tokenDeletion(view, accessorId, revoker == null ? "" : revoker.accessorId())));
        });
    }

    @Override
    public List<AclPolicy> policies() {
        return all(AclTables.POLICIES);
    }

    @Override
    public List<AclRole> roles() {
        return all(AclTables.ROLES);
    }

    @Override
    public List<AclToken> tokens() {
        return all(AclTables.TOKENS);
    }

    @Override
    public Rights rights() {
        return sender.rights(sender.viewIf(rights -> true));
    }

    private <V> List<V> all(KeyValueTable<String, V> table) {
        StateView view = sender.viewIf(Rights::isManagement);
        return AclTables.existing(table, view, table.keys(view));
    }

    private CompletableFuture<EngineAnswer> writeUnless(String violation, StateView view, Write write) {
        return violation.isEmpty() ? write(view, write) : EngineSender.refused(RefusalCode.ACL_INVALID, violation);
    }

    private CompletableFuture<EngineAnswer> write(Write write) {
        return authority.isHere()
                ? sender.onceCurrentIf(Rights::isManagement, view -> write(view, write))
                : sender.propose(new Command.WriteKeyValues(List.of(write)));
    }

    private CompletableFuture<EngineAnswer> write(StateView view, Write write) {
        return sender.propose(new Command.WriteKeyValues(authority.aclChange(view, write, wallClock.time())));
    }
}
