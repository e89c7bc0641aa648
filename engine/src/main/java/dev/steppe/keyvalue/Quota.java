package dev.steppe.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.quota.QuotaStatus;
import dev.steppe.state.QuotaAccounts;
import dev.steppe.state.StateReads;
import dev.steppe.state.VerifyView;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a quota ({@code engine/docs/operate/quotas.md}).
 *
 * @param limit what this region enforces
 * @param otherRegions the limits that the specification gives for other regions, which have no effect here
 */
public record Quota(String description, QuotaLimit limit, SortedMap<String, QuotaLimit> otherRegions) {
    private static final String PREFIX = "quota/";
    private static final int NAME_MAX_CHARS = 128;

    /** The quotas, by name. */
    public static final KeyValueTable<String, Quota> TABLE = new KeyValueTable<>(
            PREFIX + "spec/",
            KeyCodec.NAME,
            RowCodec.json(1, Quota::fields, Quota::of).remembering(),
            KeyValueTable.Owner.none());

    /** The name of the quota of each namespace that has one. */
    public static final KeyValueTable<String, String> ASSIGNMENTS = new KeyValueTable<>(
            QuotaAccounts.ASSIGNMENT_PREFIX, KeyCodec.NAME, RowCodec.TEXT, KeyValueTable.Owner.none());

    /** The limit of a quota whose row cannot be read. */
    private static final QuotaLimit NOTHING_ALLOWED = QuotaLimit.of(QuotaLimit.NONE_ALLOWED, QuotaLimit.NONE_ALLOWED);

    /** Takes an ordered copy. */
    public Quota {
        otherRegions = Required.map("Quota.otherRegions", otherRegions);
    }

    /** A quota for this region only, without a description. */
    public static Quota of(QuotaLimit limit) {
        return new Quota("", limit, new TreeMap<>());
    }

    /** Returns {@code name}, or throws IllegalArgumentException if a quota cannot have it. */
    public static String checkedName(String name) {
        boolean isPlain = Required.value("name", name)
                .chars()
                .allMatch(c -> c == '-' || c == '_' || (c < 128 && Character.isLetterOrDigit(c)));
        if (!isPlain || name.isEmpty() || name.length() > NAME_MAX_CHARS) {
            throw new IllegalArgumentException(
                    "the name of a quota has 1 to " + NAME_MAX_CHARS + " letters, digits, dashes or underscores");
        }
        return name;
    }

    /** The budget that a plan for the namespace may use in {@code view}; null if the namespace has no quota. */
    public static @Nullable QuotaBudget budgetOf(VerifyView view, String namespace) {
        String name = view.quotaOf(namespace);
        return name == null ? null : new QuotaBudget(name, limitOf(view, name), view.quotaUsage(name));
    }

    /** The limit that is enforced: none if the quota does not exist, and nothing allowed if its row is unreadable. */
    public static QuotaLimit limitOf(VerifyView view, String name) {
        KeyValue row = view.keyValue(TABLE.storedKey(name));
        try {
            return row == null ? QuotaLimit.NONE : TABLE.decode(row).limit();
        } catch (UnreadableRow unreadable) {
            return NOTHING_ALLOWED;
        }
    }

    /** The namespaces that have the quota, ordered. */
    public static List<String> namespacesOf(StateReads state, String name) {
        return ASSIGNMENTS.keys(state).stream()
                .filter(namespace -> name.equals(state.quotaOf(namespace)))
                .toList();
    }

    /** All quotas with their use, ordered by name. */
    public static List<QuotaStatus> statusIn(StateReads state) {
        return TABLE.keys(state).stream()
                .map(name ->
                        new QuotaStatus(name, limitOf(state, name), namespacesOf(state, name), state.quotaUsage(name)))
                .toList();
    }

    /** Whether the row under {@code key} is a quota or an assignment. */
    public static boolean isStoredUnder(String key) {
        return key.startsWith(PREFIX);
    }

    private JsonFields fields() {
        JsonFields others = new JsonFields();
        otherRegions.forEach((region, other) -> others.put(region, fieldsOf(other)));
        JsonFields fields = new JsonFields().put("Description", description).put("Limit", fieldsOf(limit));
        return others.isEmpty() ? fields : fields.put("OtherRegions", others);
    }

    private static JsonFields fieldsOf(QuotaLimit limit) {
        JsonFields devices = new JsonFields();
        limit.devices().forEach((name, count) -> devices.put(name, count.longValue()));
        JsonFields amounts = new JsonFields();
        limit.amounts().toMap().forEach((name, amount) -> amounts.put(name, amount.longValue()));
        JsonFields fields = new JsonFields()
                .put("CPU", limit.cpuMhz())
                .put("Cores", limit.coreCount())
                .put("MemoryMB", limit.memoryMb())
                .put("MemoryMaxMB", limit.memoryMaxMb())
                .put("Devices", devices);
        return amounts.isEmpty() ? fields : fields.put("Amounts", amounts);
    }

    private static Quota of(JsonFields fields) {
        JsonFields others = fields.object("OtherRegions");
        SortedMap<String, QuotaLimit> otherRegions = new TreeMap<>();
        others.names().forEach(region -> otherRegions.put(region, readLimit(others.object(region))));
        return new Quota(fields.text("Description"), readLimit(fields.object("Limit")), otherRegions);
    }

    private static QuotaLimit readLimit(JsonFields fields) {
        JsonFields counts = fields.object("Devices");
        SortedMap<String, Integer> devices = new TreeMap<>();
        counts.names().forEach(name -> devices.put(name, counts.intNumber(name)));
        JsonFields named = fields.object("Amounts");
        SortedMap<String, Long> amounts = new TreeMap<>();
        named.names().forEach(name -> amounts.put(name, named.number(name)));
        return new QuotaLimit(
                fields.intNumber("CPU"),
                fields.intNumber("Cores"),
                fields.intNumber("MemoryMB"),
                fields.intNumber("MemoryMaxMB"),
                devices,
                NamedAmounts.of(amounts));
    }
}
