package dev.steppe.claim;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.NodePoolDetails;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.state.StateReads;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What operators have set about the queue of waiting jobs ({@code engine/docs/jobs/queue.md}).
 *
 * @param pools the reservation settings of node pools that have their own
 * @param weights the weights of the namespaces that have one; empty = namespaces have no shares
 * @param roomFor the job of the {@link KeptRoom}; null if there is none
 */
public record QueueSettings(
        ReservationConfig region,
        SortedMap<String, ReservationConfig> pools,
        SortedMap<String, Integer> weights,
        QueuePolicy policy,
        @Nullable JobKey roomFor) {
    /** Nothing is set. */
    public static final QueueSettings NONE =
            new QueueSettings(ReservationConfig.OFF, new TreeMap<>(), new TreeMap<>(), QueuePolicy.NONE, null);

    /** The weight of a namespace that has none set, once another namespace has a weight. */
    public static final int DEFAULT_WEIGHT = 1;

    /** The highest weight. */
    public static final int WEIGHT_MAX = 10_000;

    static final String PREFIX = "queue/";

    private static final ReservationConfig AT_ONCE = new ReservationConfig(0, true);
    private static final RowCodec<ReservationConfig> RESERVATION = RowCodec.json(
            1,
            config -> new JsonFields().put("AfterMs", config.afterMs()).put("ByPriority", config.byPriority()),
            fields -> new ReservationConfig(fields.number("AfterMs"), fields.flag("ByPriority")));

    /** The region's reservation settings: one row, whose key is the empty text. */
    public static final KeyValueTable<String, ReservationConfig> OF_REGION =
            new KeyValueTable<>(PREFIX + "region", KeyCodec.SINGLE, RESERVATION, KeyValueTable.Owner.none());

    /** The reservation settings of node pools, by the name of the pool, which owns the row. */
    public static final KeyValueTable<String, ReservationConfig> OF_POOLS =
            new KeyValueTable<>(PREFIX + "pool/", KeyCodec.NAME, RESERVATION, NodePoolDetails::isOwnerGone);

    /** The weights, by the name of the namespace. A row has no owner, since an embedded engine stores no namespaces. */
    public static final KeyValueTable<String, Integer> WEIGHTS = new KeyValueTable<>(
            PREFIX + "weight/",
            KeyCodec.NAME,
            RowCodec.json(
                    1,
                    weight -> new JsonFields().put("Weight", weight),
                    fields -> checkedWeight(fields.intNumber("Weight"))),
            KeyValueTable.Owner.none());

    /** The queue's policy: one row, whose key is the empty text. */
    public static final KeyValueTable<String, QueuePolicy> POLICY = new KeyValueTable<>(
            PREFIX + "policy",
            KeyCodec.SINGLE,
            RowCodec.json(
                    1,
                    policy -> new JsonFields()
                            .put("SmallFirstMs", policy.smallFirstMs())
                            .put("ShareHalfLifeMs", policy.shareHalfLifeMs()),
                    fields -> QueuePolicy.ofMillis(fields.number("SmallFirstMs"), fields.number("ShareHalfLifeMs"))),
            KeyValueTable.Owner.none());

    /** Takes ordered copies. */
    public QueueSettings {
        pools = OrderedCopy.of(pools);
        weights = OrderedCopy.of(weights);
    }

    /**
     * The settings of a region. A setting is ignored if the region's level is too low for it, or its row cannot be
     * read.
     */
    public static QueueSettings of(StateReads state) {
        if (!state.follows(ApplyRule.QUEUE_HAS_SETTINGS)) {
            return NONE;
        }
        KeptRoom kept = KeptRoom.of(state);
        return new QueueSettings(
                readable(OF_REGION, state).getOrDefault("", ReservationConfig.OFF),
                readable(OF_POOLS, state),
                readable(WEIGHTS, state),
                state.follows(ApplyRule.QUEUE_HAS_A_POLICY)
                        ? readable(POLICY, state).getOrDefault("", QueuePolicy.NONE)
                        : QueuePolicy.NONE,
                kept == null ? null : kept.job());
    }

    /** Whether the row under {@code key} is one of these settings. */
    public static boolean isStoredUnder(String key) {
        return key.startsWith(PREFIX);
    }

    /** Returns {@code weight}, or throws IllegalArgumentException if it is out of range. */
    public static int checkedWeight(int weight) {
        if (weight < 1 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException("the weight of a namespace is 1 to " + WEIGHT_MAX + ": " + weight);
        }
        return weight;
    }

    /**
     * The setting for a job of this node pool. A job for which room is kept also needs its accounts, so it reserves at
     * once.
     */
    public ReservationConfig reservationOf(JobKey job, String pool) {
        return job.equals(roomFor) ? AT_ONCE : pools.getOrDefault(pool, region);
    }

    private static <V> SortedMap<String, V> readable(KeyValueTable<String, V> table, StateReads state) {
        SortedMap<String, V> values = new TreeMap<>();
        for (String key : table.keys(state)) {
            try {
                values.put(key, table.decode(Objects.requireNonNull(table.stored(state, key))));
            } catch (UnreadableRow unreadable) {
                values.remove(key); // The API reports the row when it is read; the queue must go on.
            }
        }
        return values;
    }
}
