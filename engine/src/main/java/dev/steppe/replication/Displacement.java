package dev.steppe.replication;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.JobAcl;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Moves a region's own policy, role or token out of the way of the authoritative region's ACLs. A policy or role gets a
 * new name, and the region's own tokens and roles follow it, so their rights stay as they were. Each step follows from
 * the state alone, so any leader can take the next. Throws {@link IllegalArgumentException} for an unreadable value.
 *
 * @param objects a whole version of the authoritative region
 */
record Displacement(Authority authority, ObjectSet objects, StateView view) {
    private static final int REFERENCES_PER_STEP_MAX = 128;
    private static final int KEPT_NAME_CHARS_MAX = 110;
    private static final int SUFFIX_CHARS = 8;

    /** The writes of one entry, and what the operator must know once it is applied; empty before the last step. */
    record Step(List<Write> writes, String warning) {}

    /** The next step before the object may have {@code value}; null if nothing is in its way. */
    @Nullable
    Step before(ObjectKey key, String value) {
        if (value.isEmpty()) {
            return null;
        }
        return switch (key.kind()) {
            case POLICY -> ofPolicies(List.of(key.name()));
            case ROLE -> beforeRole(key, AclTables.ROLES.values().decode(Opaque.of(value)));
            case TOKEN -> beforeToken(key, AclTables.TOKENS.values().decode(Opaque.of(value)));
            case QUOTA, NAMESPACE, NODE_POOL -> null;
        };
    }

    private @Nullable Step beforeRole(ObjectKey key, AclRole role) {
        Step step = ofPolicies(role.policies());
        if (step != null || isInTheWay(key)) {
            return step == null ? ofRole(role.id()) : step;
        }
        AclRole present = readable(AclTables.ROLES, role.id());
        if (present != null && present.name().equals(role.name())) {
            return null;
        }
        for (String id : AclTables.ROLES.keys(view)) {
            AclRole own = isInTheWay(new ObjectKey(ReplicatedKind.ROLE, id)) ? readable(AclTables.ROLES, id) : null;
            if (own != null && own.name().equals(role.name())) {
                return ofRole(id);
            }
        }
        return null;
    }

    /**
     * The next step before a token is copied. The authoritative region's tokens also bring its rule for requests
     * without a token.
     */
    private @Nullable Step beforeToken(ObjectKey key, AclToken token) {
        if (AclTables.TOMBSTONES.stored(view, key.name()) != null) {
            return null;
        }
        List<String> policies = new ArrayList<>(token.spec().policies());
        policies.add(AclPolicy.ANONYMOUS);
        Step step = ofPolicies(policies);
        if (step != null) {
            return step;
        }
        for (String id : token.spec().roleIds()) {
            if (isInTheWay(new ObjectKey(ReplicatedKind.ROLE, id))) {
                return ofRole(id);
            }
        }
        for (String id : List.of(key.name(), AclTables.ACCESSORS.valueOr(view, token.secretHash(), key.name()))) {
            if (isInTheWay(ObjectKey.ofToken(id))) {
                return last(
                        ObjectKey.ofToken(id),
                        new ArrayList<>(),
                        "is deleted: token " + key.name() + " of region " + authority.source()
                                + " has the same accessor or secret");
            }
        }
        return null;
    }

    /** Whether the region has an object of its own that will not simply become a copy. */
    private boolean isInTheWay(ObjectKey key) {
        KeyValue row = rowOf(key);
        return row != null && !key.isCopyIn(view) && !row.value().text().equals(objects.get(key.text()));
    }

    private @Nullable Step ofPolicies(List<String> names) {
        return names.stream()
                .filter(name -> isInTheWay(new ObjectKey(ReplicatedKind.POLICY, name)))
                .findFirst()
                .map(this::ofPolicy)
                .orElse(null);
    }

    private Step ofPolicy(String name) {
        ObjectKey key = new ObjectKey(ReplicatedKind.POLICY, name);
        AclPolicy own = AclTables.POLICIES.values().decode(valueOf(key));
        String newName = newName(name, key);
        boolean isDetached = isAttachedLikeItsRival(own);
        List<Write> writes = new ArrayList<>();
        if (AclTables.POLICIES.stored(view, newName) == null) {
            JobAcl tasks = isDetached ? JobAcl.NONE : own.jobAcl();
            writes.add(AclTables.POLICIES.put(
                    newName, new AclPolicy(newName, own.description(), own.source(), own.rules(), tasks), 0));
        }
        for (String id : AclTables.ROLES.keys(view)) {
            AclRole role = new ObjectKey(ReplicatedKind.ROLE, id).isCopyIn(view) ? null : readable(AclTables.ROLES, id);
            if (role != null && role.policies().contains(name) && writes.size() < REFERENCES_PER_STEP_MAX) {
                List<String> policies = replaced(role.policies(), name, newName);
                writes.add(replacing(AclTables.ROLES, id, new AclRole(id, role.name(), role.description(), policies)));
            }
        }
        changeOwnTokens(
                writes,
                spec -> new AclToken.Spec(
                        spec.name(),
                        spec.isManagement(),
                        spec.isGlobal(),
                        replaced(spec.policies(), name, newName),
                        spec.roleIds()));
        String consequence = name.equals(AclPolicy.ANONYMOUS)
                ? ", and no longer applies to requests without a token"
                : isDetached ? ", and is no longer attached to tasks" : "";
        return lastUnlessFull(key, writes, newName + consequence);
    }

    /**
     * Whether the authoritative region's policy of this name may be attached to the same tasks. Both policies together
     * would give a task more than the authoritative region has given it under this name.
     */
    private boolean isAttachedLikeItsRival(AclPolicy own) {
        String value = objects.get(new ObjectKey(ReplicatedKind.POLICY, own.name()).text());
        JobAcl rival = value.isEmpty()
                ? JobAcl.NONE
                : AclTables.POLICIES.values().decode(Opaque.of(value)).jobAcl();
        JobAcl tasks = own.jobAcl();
        return !rival.equals(JobAcl.NONE)
                && rival.namespace().equals(tasks.namespace())
                && (rival.jobId().isEmpty()
                        || tasks.jobId().isEmpty()
                        || rival.jobId().equals(tasks.jobId()));
    }

    private Step ofRole(String id) {
        ObjectKey key = new ObjectKey(ReplicatedKind.ROLE, id);
        AclRole own = AclTables.ROLES.values().decode(valueOf(key));
        String newName = newName(own.name(), key);
        String newId = UUID.nameUUIDFromBytes(seed(key).getBytes(StandardCharsets.UTF_8))
                .toString();
        List<Write> writes = new ArrayList<>();
        if (AclTables.ROLES.stored(view, newId) == null) {
            writes.add(AclTables.ROLES.put(newId, new AclRole(newId, newName, own.description(), own.policies()), 0));
        }
        changeOwnTokens(
                writes,
                spec -> new AclToken.Spec(
                        spec.name(),
                        spec.isManagement(),
                        spec.isGlobal(),
                        spec.policies(),
                        replaced(spec.roleIds(), id, newId)));
        return lastUnlessFull(key, writes, newName + " and has the ID " + newId);
    }

    private void changeOwnTokens(List<Write> writes, UnaryOperator<AclToken.Spec> change) {
        for (String accessorId : AclTables.TOKENS.keys(view)) {
            AclToken token = writes.size() < REFERENCES_PER_STEP_MAX && isInTheWay(ObjectKey.ofToken(accessorId))
                    ? readable(AclTables.TOKENS, accessorId)
                    : null;
            if (token != null && !change.apply(token.spec()).equals(token.spec())) {
                writes.add(replacing(AclTables.TOKENS, accessorId, token.with(change.apply(token.spec()))));
            }
        }
    }

    private Step lastUnlessFull(ObjectKey key, List<Write> writes, String newName) {
        return writes.size() >= REFERENCES_PER_STEP_MAX
                ? new Step(writes, "")
                : last(
                        key,
                        writes,
                        "is now named " + newName + "; the region's own tokens and roles follow it, while copied ones"
                                + " grant what region " + authority.source() + " grants");
    }

    private Step last(ObjectKey key, List<Write> writes, String fate) {
        KeyValue row = Objects.requireNonNull(rowOf(key));
        writes.add(Write.delete(row.key(), row.modifyIndex()));
        writes.add(ReplicationStatus.CONFLICTS.put(key.text(), "the region's own " + fate, Command.ANY_INDEX));
        return new Step(writes, key.text() + " of region " + authority.region() + " " + fate);
    }

    /** A name that the authoritative region will not have. */
    private String newName(String name, ObjectKey key) {
        return name.substring(0, Math.min(name.length(), KEPT_NAME_CHARS_MAX)) + "-local-"
                + Secrets.hash(seed(key)).substring(0, SUFFIX_CHARS);
    }

    private String seed(ObjectKey key) {
        return authority.region() + " " + key.text() + " " + valueOf(key).text();
    }

    private static List<String> replaced(List<String> names, String name, String newName) {
        return names.stream().map(each -> each.equals(name) ? newName : each).toList();
    }

    private <V> Write replacing(KeyValueTable<String, V> table, String name, V value) {
        return table.put(
                name, value, Objects.requireNonNull(table.stored(view, name)).modifyIndex());
    }

    private @Nullable KeyValue rowOf(ObjectKey key) {
        return key.kind().tables().get(0).stored(view, key.name());
    }

    private Opaque valueOf(ObjectKey key) {
        return Objects.requireNonNull(rowOf(key)).value();
    }

    /** The decoded row; null if it is missing or unreadable, since an unreadable row grants nothing. */
    private <V> @Nullable V readable(KeyValueTable<String, V> table, String name) {
        try {
            KeyValue row = table.stored(view, name);
            return row == null ? null : table.values().decode(row.value());
        } catch (IllegalArgumentException unreadable) {
            return null;
        }
    }
}
