package dev.steppe.keyvalue;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateReads;

/** The stored {@link TimeLimitPolicy} of the region, and those of the node pools that have their own. */
public final class TimeLimitSettings {
    /** Completes "this region cannot … yet" in a region below the level of these settings. */
    public static final String ACTION = "have a default or a highest time limit";

    private static final RowCodec<TimeLimitPolicy> POLICY = RowCodec.json(
            1,
            policy -> new JsonFields().put("DefaultMs", policy.defaultLimitMs()).put("MaxMs", policy.maxLimitMs()),
            fields -> TimeLimitPolicy.ofMillis(fields.number("DefaultMs"), fields.number("MaxMs")));

    /** One row, whose key is the empty text. */
    public static final KeyValueTable<String, TimeLimitPolicy> OF_REGION =
            new KeyValueTable<>("time-limits/region", KeyCodec.SINGLE, POLICY, KeyValueTable.Owner.none());

    /** The policies, keyed by the name of the pool, which owns the row. */
    public static final KeyValueTable<String, TimeLimitPolicy> OF_POOLS =
            new KeyValueTable<>("time-limits/pool/", KeyCodec.NAME, POLICY, NodePoolDetails::isOwnerGone);

    private TimeLimitSettings() {}

    /**
     * The policy for a job of this pool; an empty name gives the region's policy. A row that cannot be read sets no
     * limits.
     */
    public static TimeLimitPolicy in(StateReads state, String pool) {
        if (!state.follows(ApplyRule.POOLS_LIMIT_TIME)) {
            return TimeLimitPolicy.NONE;
        }
        KeyValue own = state.isPoolStored(pool) ? OF_POOLS.stored(state, pool) : null;
        KeyValue row = own != null ? own : OF_REGION.stored(state, "");
        try {
            return row == null ? TimeLimitPolicy.NONE : (own != null ? OF_POOLS : OF_REGION).decode(row);
        } catch (UnreadableRow unreadable) {
            return TimeLimitPolicy.NONE;
        }
    }

    /** Whether the row under {@code key} is one of these settings. */
    public static boolean isStoredUnder(String key) {
        return OF_REGION.keyOf(key) != null || OF_POOLS.keyOf(key) != null;
    }
}
