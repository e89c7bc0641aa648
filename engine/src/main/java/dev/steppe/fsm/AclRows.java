package dev.steppe.fsm;

import dev.steppe.command.Command.WriteKeyValues.Kind;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the writes of one command to the {@link AclTables}, and maintains the rows that follow from them. A reference
 * to a missing policy or role is valid state: it grants nothing, and a deletion or a copy may leave it behind.
 */
final class AclRows {
    private final StateReads state;
    private final List<Write> writes;
    private final Set<String> secretHashes = new TreeSet<>();
    private @Nullable Set<String> roleNames;

    private AclRows(StateReads state, List<Write> writes) {
        this.state = state;
        this.writes = writes;
    }

    /** Whether the write changes a row of the ACL tables. */
    static boolean isChangedBy(Write write) {
        return write.kind() != Kind.CHECK && write.key().startsWith(AclTables.PREFIX);
    }

    /** Why the writes are refused; null if they are not. */
    static @Nullable Refusal check(StateReads state, List<Write> writes) {
        AclRows rows = null;
        for (Write write : writes) {
            if (isChangedBy(write)) {
                rows = rows == null ? new AclRows(state, writes) : rows;
                String violation = rows.violation(write);
                if (!violation.isEmpty()) {
                    return Refusal.of(RefusalCode.ACL_INVALID, violation);
                }
            }
        }
        return null;
    }

    /** Updates the accessors and the marker; called before {@code write} is stored. */
    static void derive(StateTx state, Write write, long index) {
        String accessorId = AclTables.TOKENS.keyOf(write.key());
        if (accessorId != null && write.kind() == Kind.PUT) {
            String hash = AclTables.TOKENS.values().decode(write.value()).secretHash();
            state.putKeyValue(AclTables.ACCESSORS.storedKey(hash), Opaque.of(accessorId), index);
        } else if (accessorId != null) {
            AclToken deleted = readable(AclTables.TOKENS, state, accessorId);
            if (deleted != null) {
                state.dropKeyValue(AclTables.ACCESSORS.storedKey(deleted.secretHash()), index);
            }
        }
        state.putKeyValue(AclTables.ENABLED.storedKey(""), Opaque.NONE, index);
    }

    private String violation(Write write) {
        if (AclTables.ACCESSORS.keyOf(write.key()) != null || AclTables.ENABLED.keyOf(write.key()) != null) {
            return "key " + write.key() + " is maintained by the servers";
        }
        try {
            return write.kind() == Kind.PUT ? violation(write.key(), write.value()) : "";
        } catch (IllegalArgumentException malformed) {
            return "the value of " + write.key() + " cannot be read";
        }
    }

    private String violation(String key, Opaque value) {
        if (AclTables.POLICIES.keyOf(key) != null) {
            AclPolicy policy = AclTables.POLICIES.values().decode(value);
            return key.equals(AclTables.POLICIES.storedKey(policy.name()))
                    ? policy.violation(state.follows(ApplyRule.POLICIES_NAME_WORKERS))
                    : misplaced(key);
        }
        if (AclTables.ROLES.keyOf(key) != null) {
            AclRole role = AclTables.ROLES.values().decode(value);
            return key.equals(AclTables.ROLES.storedKey(role.id())) ? violation(role) : misplaced(key);
        }
        if (AclTables.TOKENS.keyOf(key) != null) {
            AclToken token = AclTables.TOKENS.values().decode(value);
            return key.equals(AclTables.TOKENS.storedKey(token.accessorId())) ? violation(token) : misplaced(key);
        }
        return "";
    }

    private static String misplaced(String key) {
        return "the value of " + key + " belongs under another key";
    }

    private String violation(AclRole role) {
        if (roleNames == null) {
            roleNames = namesOfUnchangedRoles();
        }
        return roleNames.add(role.name()) ? role.violation() : "role with name " + role.name() + " already exists";
    }

    private Set<String> namesOfUnchangedRoles() {
        Set<String> ids = new TreeSet<>(AclTables.ROLES.keys(state));
        for (Write write : writes) {
            String id = isChangedBy(write) ? AclTables.ROLES.keyOf(write.key()) : null;
            if (id != null) {
                ids.remove(id);
            }
        }
        Set<String> names = new TreeSet<>();
        for (String id : ids) {
            AclRole role = readable(AclTables.ROLES, state, id);
            if (role != null) {
                names.add(role.name());
            }
        }
        return names;
    }

    private String violation(AclToken token) {
        String accessorId = token.accessorId();
        if (AclTables.TOMBSTONES.stored(state, accessorId) != null) {
            return "token " + accessorId + " has been deleted";
        }
        AclToken before = readable(AclTables.TOKENS, state, accessorId);
        if (before != null && before.spec().isGlobal() != token.spec().isGlobal()) {
            return "cannot toggle global mode of " + accessorId;
        }
        if (before != null && before.expirationTimeMs() != token.expirationTimeMs()) {
            return "cannot update expiration time of " + accessorId;
        }
        if (before != null && !before.secretHash().equals(token.secretHash())) {
            return "cannot change the secret of " + accessorId;
        }
        String owner = AclTables.ACCESSORS.valueOr(state, token.secretHash(), accessorId);
        return owner.equals(accessorId) && secretHashes.add(token.secretHash())
                ? token.violation()
                : "another token has the same secret";
    }

    /**
     * The value under {@code key}; null if the row is missing or unreadable. An unreadable row can thus be replaced or
     * deleted.
     */
    private static <V> @Nullable V readable(KeyValueTable<String, V> table, StateReads state, String key) {
        try {
            KeyValue row = table.stored(state, key);
            return row == null ? null : table.decode(row);
        } catch (UnreadableRow unreadable) {
            return null;
        }
    }
}
