package dev.steppe.keyvalue;

import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRole;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.JobAcl;
import dev.steppe.model.acl.OneTimeToken;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.WorkloadIdentity;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The tables of access control, and the rights that follow from their rows. Stateless, any thread. */
public final class AclTables {
    /** The default retention of a token after its expiry. */
    public static final long EXPIRED_TOKEN_AGE_MS = 3_600_000;

    /** The prefix of the keys of all these tables. */
    public static final String PREFIX = "acl/";

    /** The policies, by name. */
    public static final KeyValueTable<String, AclPolicy> POLICIES =
            table("policy/", KeyCodec.NAME, RowCodec.json(1, AclTables::fields, AclTables::policy));

    /** The roles, by ID. */
    public static final KeyValueTable<String, AclRole> ROLES =
            table("role/", KeyCodec.NAME, RowCodec.json(1, AclTables::fields, AclTables::role));

    /** The tokens, by accessor. */
    public static final KeyValueTable<String, AclToken> TOKENS =
            table("token/", KeyCodec.NAME, RowCodec.json(1, AclTables::fields, AclTables::token));

    /** The accessor of each token, by the hash of its secret. Only apply writes it, together with the token. */
    public static final KeyValueTable<String, String> ACCESSORS = table("accessor/", KeyCodec.NAME, RowCodec.TEXT);

    /** The expiration times of deleted copies of global tokens, by accessor. Apply refuses to store such a token. */
    public static final KeyValueTable<String, Long> TOMBSTONES = table(
            "tombstone/",
            KeyCodec.NAME,
            RowCodec.json(
                    1,
                    timeMs -> new JsonFields().put("ExpirationTimeMs", timeMs.longValue()),
                    fields -> fields.number("ExpirationTimeMs")));

    /** The one-time tokens, by the hash of the one-time secret. */
    public static final KeyValueTable<String, OneTimeToken> ONE_TIME_TOKENS =
            table("one-time/", KeyCodec.NAME, RowCodec.json(1, AclTables::fields, AclTables::oneTimeToken));

    /** One row with the accessor of the latest bootstrap token. Its modify index is the reset index. */
    public static final KeyValueTable<String, String> BOOTSTRAP = table("bootstrap", KeyCodec.SINGLE, RowCodec.TEXT);

    /** One row without a value: the region uses ACLs. Only apply writes it, with every other key of {@link #PREFIX}. */
    public static final KeyValueTable<String, Opaque> ENABLED = table("enabled", KeyCodec.SINGLE, RowCodec.BYTES);

    /** The encoding in which the agent of a client receives a verified identity. No row has this form. */
    public static final RowCodec<WorkloadIdentity> WORKLOADS = RowCodec.json(1, AclTables::fields, AclTables::workload);

    /** The key of the marker, built once, as every request reads it. */
    private static final String ENABLED_KEY = ENABLED.storedKey("");

    private AclTables() {}

    /** The row of {@link #ENABLED}, which every change of these tables replaces; null if the region has no ACLs. */
    public static @Nullable KeyValue marker(StateReads state) {
        return state.follows(ApplyRule.KEEPS_ACLS) ? state.keyValue(ENABLED_KEY) : null;
    }

    /** The rights of the secret that has this hash, regardless of expiry: see {@link Rights#at}. */
    public static Rights rightsOfHash(StateReads state, String secretHash) {
        String accessorId = ACCESSORS.valueOr(state, secretHash, "");
        Rights rights = rightsOfAccessor(state, accessorId);
        AclToken token = rights.token();
        return token != null && token.secretHash().equals(secretHash) ? rights : Rights.UNKNOWN;
    }

    /**
     * The rights of a token, regardless of expiry. An unreadable row may have denied something, so the token then has
     * no rights.
     */
    public static Rights rightsOfAccessor(StateReads state, String accessorId) {
        try {
            KeyValue row = marker(state) == null ? null : TOKENS.stored(state, accessorId);
            if (row == null) {
                return Rights.UNKNOWN;
            }
            AclToken token = TOKENS.decode(row);
            SortedSet<String> names = new TreeSet<>(token.spec().policies());
            existing(ROLES, state, token.spec().roleIds()).forEach(role -> names.addAll(role.policies()));
            return Rights.of(token, existing(POLICIES, state, names));
        } catch (UnreadableRow unreadable) {
            return Rights.UNKNOWN;
        }
    }

    /** The rights of a request without a secret. */
    public static Rights anonymousRights(StateReads state) {
        try {
            return Rights.anonymous(
                    marker(state) == null ? List.of() : existing(POLICIES, state, List.of(AclPolicy.ANONYMOUS)));
        } catch (UnreadableRow unreadable) {
            return Rights.anonymous(List.of());
        }
    }

    /** The policies that are attached to tasks; decodes all policies. Throws {@link UnreadableRow}. */
    public static List<AclPolicy> attachedPolicies(StateReads state) {
        return existing(POLICIES, state, POLICIES.keys(state)).stream()
                .filter(policy -> !policy.jobAcl().equals(JobAcl.NONE))
                .toList();
    }

    /** Why the region cannot store the policy at its apply level; null if it can. */
    public static @Nullable Refusal levelRefusal(StateReads state, AclPolicy policy) {
        return !state.follows(ApplyRule.POLICIES_NAME_WORKERS)
                        && policy.rules().stream().anyMatch(AclRule::namesWorkers)
                ? Refusal.of(RefusalCode.LEVEL_TOO_LOW, "store a policy for workers")
                : null;
    }

    /** Why an operator may not store the role; empty if all its policies exist. A copy needs no such check. */
    public static String missingPolicy(StateReads state, AclRole role) {
        return missing(POLICIES, state, role.policies(), "cannot find policy ");
    }

    /**
     * Why an operator may not store the token; empty if all its roles exist. A token may name policies that are yet to
     * be written.
     */
    public static String missingRole(StateReads state, AclToken.Spec token) {
        return missing(ROLES, state, token.roleIds(), "cannot find role ");
    }

    private static String missing(KeyValueTable<String, ?> table, StateReads state, List<String> keys, String message) {
        return keys.stream()
                .filter(key -> table.stored(state, key) == null)
                .findFirst()
                .map(key -> message + key)
                .orElse("");
    }

    /** Whether the row is a readable token, tombstone or one-time token that has expired at {@code wallTimeMs}. */
    public static boolean isExpired(KeyValue row, long wallTimeMs) {
        try {
            if (TOMBSTONES.keyOf(row.key()) != null) {
                long expirationTimeMs = TOMBSTONES.decode(row);
                return expirationTimeMs != 0 && expirationTimeMs <= wallTimeMs;
            }
            return (TOKENS.keyOf(row.key()) != null && TOKENS.decode(row).isExpiredAt(wallTimeMs))
                    || (ONE_TIME_TOKENS.keyOf(row.key()) != null
                            && ONE_TIME_TOKENS.decode(row).expirationTimeMs() <= wallTimeMs);
        } catch (UnreadableRow unreadable) {
            return false;
        }
    }

    /** The values of those {@code keys} that have a row; throws {@link UnreadableRow}. */
    public static <V> List<V> existing(KeyValueTable<String, V> table, StateReads state, Collection<String> keys) {
        List<V> values = new ArrayList<>();
        for (String key : keys) {
            KeyValue row = table.stored(state, key);
            if (row != null) {
                values.add(table.decode(row));
            }
        }
        return values;
    }

    private static <V> KeyValueTable<String, V> table(String name, KeyCodec<String> keys, RowCodec<V> values) {
        return new KeyValueTable<>(PREFIX + name, keys, values, KeyValueTable.Owner.none());
    }

    private static JsonFields fields(AclPolicy policy) {
        JsonFields fields = new JsonFields()
                .put("Name", policy.name())
                .put("Description", policy.description())
                .put("Source", policy.source())
                .putObjects(
                        "Rules", policy.rules().stream().map(AclTables::fields).toList());
        return policy.jobAcl().equals(JobAcl.NONE) ? fields : fields.put("JobACL", fields(policy.jobAcl()));
    }

    private static AclPolicy policy(JsonFields fields) {
        return new AclPolicy(
                fields.text("Name"),
                fields.text("Description"),
                fields.text("Source"),
                fields.objects("Rules").stream().map(AclTables::rule).toList(),
                jobAcl(fields.object("JobACL")));
    }

    private static JsonFields fields(JobAcl tasks) {
        return new JsonFields()
                .put("Namespace", tasks.namespace())
                .put("JobID", tasks.jobId())
                .put("Group", tasks.group())
                .put("Task", tasks.task());
    }

    private static JobAcl jobAcl(JsonFields fields) {
        return new JobAcl(fields.text("Namespace"), fields.text("JobID"), fields.text("Group"), fields.text("Task"));
    }

    private static JsonFields fields(WorkloadIdentity workload) {
        return fields(new JobAcl(workload.namespace(), workload.jobId(), workload.group(), workload.task()))
                .put("AllocationID", workload.allocationId())
                .put("ExpirationTimeMs", workload.expirationTimeMs());
    }

    private static WorkloadIdentity workload(JsonFields fields) {
        JobAcl task = jobAcl(fields);
        return new WorkloadIdentity(
                task.namespace(),
                task.jobId(),
                task.group(),
                task.task(),
                fields.text("AllocationID"),
                fields.number("ExpirationTimeMs"));
    }

    private static JsonFields fields(AclRule rule) {
        return new JsonFields()
                .put("Scope", rule.scope().word())
                .put("Label", rule.label())
                .put("Path", rule.path())
                .put("Level", rule.level())
                .putUnlessEmpty("Capabilities", rule.capabilities());
    }

    private static AclRule rule(JsonFields fields) {
        return new AclRule(
                Scope.valueOf(fields.text("Scope").toUpperCase(Locale.ROOT)),
                fields.text("Label"),
                fields.text("Path"),
                fields.text("Level"),
                fields.texts("Capabilities"));
    }

    private static JsonFields fields(AclRole role) {
        return new JsonFields()
                .put("ID", role.id())
                .put("Name", role.name())
                .put("Description", role.description())
                .putUnlessEmpty("Policies", role.policies());
    }

    private static AclRole role(JsonFields fields) {
        return new AclRole(
                fields.text("ID"), fields.text("Name"), fields.text("Description"), fields.texts("Policies"));
    }

    private static JsonFields fields(AclToken token) {
        return new JsonFields()
                .put("AccessorID", token.accessorId())
                .put("SecretHash", token.secretHash())
                .put("Name", token.spec().name())
                .put("Management", token.spec().isManagement())
                .put("Global", token.spec().isGlobal())
                .putUnlessEmpty("Policies", token.spec().policies())
                .putUnlessEmpty("RoleIDs", token.spec().roleIds())
                .put("CreateTimeMs", token.createTimeMs())
                .put("ExpirationTimeMs", token.expirationTimeMs());
    }

    private static AclToken token(JsonFields fields) {
        AclToken.Spec spec = new AclToken.Spec(
                fields.text("Name"),
                fields.flag("Management"),
                fields.flag("Global"),
                fields.texts("Policies"),
                fields.texts("RoleIDs"));
        return new AclToken(
                fields.text("AccessorID"),
                fields.text("SecretHash"),
                spec,
                fields.number("CreateTimeMs"),
                fields.number("ExpirationTimeMs"));
    }

    private static JsonFields fields(OneTimeToken token) {
        return new JsonFields()
                .put("AccessorID", token.accessorId())
                .put("SealedSecret", token.sealedSecret())
                .put("ExpirationTimeMs", token.expirationTimeMs());
    }

    private static OneTimeToken oneTimeToken(JsonFields fields) {
        return new OneTimeToken(
                fields.text("AccessorID"), fields.text("SealedSecret"), fields.number("ExpirationTimeMs"));
    }
}
