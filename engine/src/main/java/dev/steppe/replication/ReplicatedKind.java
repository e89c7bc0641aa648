package dev.steppe.replication;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.NodePoolDetails;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of objects that regions copy from the authoritative region, each before the kinds that refer to it. An
 * object is the rows of one name in the kind's tables. Its value is a text that is equal in all regions, and empty if
 * there is no such object. Stateless, any thread.
 */
public enum ReplicatedKind {
    POLICY,
    ROLE,
    /** Global tokens only. */
    TOKEN,
    /** The value lists the limit of every region; a region's row sets its own limit apart. */
    QUOTA,
    NAMESPACE,
    NODE_POOL;

    /** All kinds, in the order of the constants. */
    public static final List<ReplicatedKind> ALL = List.of(values());

    private static final String POOL = "Pool";
    private static final String OVERSUBSCRIPTION = "MemoryOversubscription";

    /** The name in keys and messages. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** {@code KIND/NAME}: how the tables of replication and its status name an object. */
    public String keyOf(String name) {
        return word() + "/" + name;
    }

    /** Whether the rows belong to the {@link AclTables}. */
    public boolean isAcl() {
        return this == POLICY || this == ROLE || this == TOKEN;
    }

    /** The tables that hold the rows of an object. */
    public List<KeyValueTable<String, ?>> tables() {
        return switch (this) {
            case POLICY -> List.of(AclTables.POLICIES);
            case ROLE -> List.of(AclTables.ROLES);
            case TOKEN -> List.of(AclTables.TOKENS);
            case QUOTA -> List.of(Quota.TABLE);
            case NAMESPACE -> List.of(Namespace.TABLE, Quota.ASSIGNMENTS, QueueSettings.WEIGHTS);
            case NODE_POOL -> List.of(NodePoolDetails.TABLE, QueueSettings.OF_POOLS, TimeLimitSettings.OF_POOLS);
        };
    }

    /** The value of an object in {@code region}, whose state is given. */
    public String read(StateReads state, String region, String name) {
        if (this == NAMESPACE || this == NODE_POOL) {
            return readParts(state, name);
        }
        KeyValue row = tables().get(0).stored(state, name);
        if (row == null) {
            return "";
        }
        try {
            if (this == QUOTA) {
                return forAllRegions(Quota.TABLE.decode(row), region);
            }
            return this == TOKEN && !AclTables.TOKENS.decode(row).spec().isGlobal()
                    ? ""
                    : row.value().text();
        } catch (UnreadableRow unreadable) {
            return this == TOKEN ? "" : row.value().text();
        }
    }

    private String readParts(StateReads state, String name) {
        JsonFields parts = new JsonFields();
        if (this == NODE_POOL) {
            if (state.pools().stream().noneMatch(pool -> pool.name().equals(name))) {
                return "";
            }
            parts.put(POOL, fields(state.pool(name)));
        }
        for (KeyValueTable<String, ?> table : tables()) {
            KeyValue row = table.stored(state, name);
            if (row != null) {
                parts.put(table.prefix(), row.value().text());
            }
        }
        return parts.isEmpty() ? "" : parts.bytes().text();
    }

    /**
     * The writes that give an object {@code value} in {@code region}, on condition that its rows are still those of
     * {@code state}. Throws {@link IllegalArgumentException} if this build cannot read the value.
     */
    public List<Write> writes(StateReads state, String region, String name, String value) {
        List<Write> writes = new ArrayList<>();
        for (KeyValueTable<String, ?> table : tables()) {
            KeyValue row = table.stored(state, name);
            String text = value.isEmpty() ? "" : rowText(table, region, value);
            if (!text.isEmpty()) {
                writes.add(Write.put(table.storedKey(name), Opaque.of(text), row == null ? 0 : row.modifyIndex()));
            } else if (row != null) {
                writes.add(table.delete(name, row.modifyIndex()));
            }
        }
        return writes;
    }

    /** The command that must commit with the {@link #writes}; null if the rows are all of the object. */
    public Command.@Nullable Combinable command(String name, String value) {
        if (this != NODE_POOL) {
            return null;
        }
        return value.isEmpty()
                ? new Command.DropNodePool(name)
                : new Command.PutNodePool(pool(name, JsonFields.parse(value).object(POOL)));
    }

    private String rowText(KeyValueTable<String, ?> table, String region, String value) {
        return switch (this) {
            case POLICY, ROLE, TOKEN -> value;
            case QUOTA -> forRegion(Quota.TABLE.values().decode(Opaque.of(value)), region);
            case NAMESPACE, NODE_POOL -> JsonFields.parse(value).text(table.prefix());
        };
    }

    private static String forAllRegions(Quota quota, String region) {
        SortedMap<String, QuotaLimit> limits = new TreeMap<>(quota.otherRegions());
        limits.put(region, quota.limit());
        limits.values().removeIf(QuotaLimit.NONE::equals);
        return text(new Quota(quota.description(), QuotaLimit.NONE, limits));
    }

    private static String forRegion(Quota quota, String region) {
        SortedMap<String, QuotaLimit> others = new TreeMap<>(quota.otherRegions());
        QuotaLimit own = others.remove(region);
        return text(new Quota(quota.description(), own == null ? QuotaLimit.NONE : own, others));
    }

    private static String text(Quota quota) {
        return Quota.TABLE.values().encode(quota).text();
    }

    private static JsonFields fields(NodePool pool) {
        Algorithm algorithm = pool.algorithm();
        Boolean oversubscription = pool.memoryOversubscription();
        JsonFields fields = new JsonFields()
                .put("Description", pool.description())
                .put("Algorithm", algorithm == null ? "" : algorithm.name());
        return oversubscription == null ? fields : fields.put(OVERSUBSCRIPTION, oversubscription.booleanValue());
    }

    private static NodePool pool(String name, JsonFields fields) {
        String algorithm = fields.text("Algorithm");
        return new NodePool(
                name,
                fields.text("Description"),
                algorithm.isEmpty() ? null : Algorithm.valueOf(algorithm),
                fields.names().contains(OVERSUBSCRIPTION) ? (Boolean) fields.flag(OVERSUBSCRIPTION) : null);
    }
}
