package dev.steppe.keyvalue;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.StateReads;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * All tables. A table whose values are a record is defined in that record. The keys and their values:
 *
 * <ul>
 *   <li>{@code namespace/NAME}: {@code Namespace}.
 *   <li>{@code quota/spec/NAME}: {@code Quota}.
 *   <li>{@code quota/namespace/NAME}: name of the namespace's quota.
 *   <li>{@code queue/region}: {@code ReservationConfig}.
 *   <li>{@code queue/pool/NAME}: {@code ReservationConfig}. Owned by the pool.
 *   <li>{@code queue/weight/NAME}: the namespace's weight in the queue.
 *   <li>{@code queue/policy}: {@code QueuePolicy}.
 *   <li>{@code queue-use/NAME}: {@code StoredUse} of the namespace.
 *   <li>{@code node-pool/NAME}: {@code NodePoolDetails}. Owned by the pool.
 *   <li>{@code volume/NAMESPACE/ID}: {@code VolumeDetails}. Owned by the volume.
 *   <li>{@code variable/NAMESPACE/PATH}: variable, encrypted by the agent.
 *   <li>{@code signing-key/ID}: a key that signs workload identities, its private part encrypted by the agent. Deleted
 *       by the leader's agent.
 *   <li>{@code lock/NAMESPACE/PATH}: {@code VariableLock}. Deleted when it has ended.
 *   <li>{@code submission/NAMESPACE/JOB/VERSION}: {@code JobSource}. Owned by the version.
 *   <li>{@code scaling-indexes/NAMESPACE/JOB/}: {@code ScalingIndexes}. Owned by the job.
 *   <li>{@code batch-run/NAMESPACE/JOB/}: {@code BatchRun}. Owned by the job.
 *   <li>{@code job-gate/NAMESPACE/JOB/}: {@code JobGate}: its hold, and how many jobs it awaits. Owned by the job.
 *   <li>{@code job-outcome/NAMESPACE/JOB/}: see {@link RunOutcomes}. Outlives the job for its own retention.
 *   <li>{@code dependency/NAMESPACE/JOB/ROLE/OTHER}: see {@link DependencyRows}. Deleted by apply.
 *   <li>{@code skipped-launch/NAMESPACE/JOB/}: {@code SkippedLaunch}. Owned by the job.
 *   <li>{@code amount/NAME}: empty; the amount was declared, or a node has had it.
 *   <li>{@code limit/NAME}: the amount of a limit of the region.
 *   <li>{@code move/ALLOCATION}: {@code StoredMove}. Owned by the allocation.
 *   <li>{@code moving/NAMESPACE/JOB/}: see {@link MovesUnderWay}. Deleted by apply.
 *   <li>{@code report-message/ALLOCATION}: the message of a worker's report. Owned by the allocation.
 *   <li>{@code worker-session/NODE}: the id of its worker's session. Owned by the node.
 *   <li>{@code worker-removed}: empty; has the index of the last removal of a node with a session.
 *   <li>{@code version-tag/NAMESPACE/JOB/VERSION}: {@code TagDetails}. Owned by the version.
 *   <li>{@code scaling/NAMESPACE/JOB/}: {@code ScalingHistory}: each group's last 20 events. Owned by the job.
 *   <li>{@code task-states/ALLOCATION}: task states, as in the HTTP API; the first task also has the allocation's
 *       {@code Registrations}. Owned by the allocation. Written below level 4.
 *   <li>{@code acl/…}: see {@code AclTables}. Tokens are deleted after expiry.
 *   <li>{@code rollout-grant/NAMESPACE/JOB/VERSION}: {@code RolloutGrant}. Owned by the version's deployment.
 *   <li>{@code global-stop/NAMESPACE/JOB/REGION:KIND}: {@code StopIntent}. Deleted when that region confirms.
 *   <li>{@code replication/…}: see {@link ReplicationStatus} and {@link ReplicationHistory}.
 *   <li>{@code region/NAME}: {@code FederatedRegion}: its identity and voters, or that it has left.
 *   <li>{@code receipt/TIME/HASH}: a forwarded write's claim, then its encrypted response. Deleted after ten minutes.
 *   <li>{@code operator/autopilot}: {@code AutopilotConfig}.
 *   <li>{@code operator/http/MEMBER}: a server's HTTP address. Deleted by the leader's autopilot.
 *   <li>{@code operator/non-voting/MEMBER}: empty; the server is never promoted. Deleted by the leader's autopilot.
 *   <li>{@code operator/state-budget/MEMBER}: the server's budget in bytes. Deleted by the leader's autopilot.
 *   <li>{@code operator/archiving/MEMBER}: empty; the server keeps an archive. Deleted by the leader's autopilot.
 *   <li>{@code operator/namespaces-declared}: empty; makes apply enforce namespaces.
 *   <li>{@code operator/scheduler-configured}: empty; has the indexes of the scheduler configuration.
 *   <li>{@code operator/strict-templates}: empty; templates read only what their tasks are granted.
 *   <li>{@code operator/swept-since}: empty; has the index of the upgrade that began the sweep.
 * </ul>
 */
public final class Tables {
    /** Variables, encrypted by the agent, whose first byte is a version. They keep their namespace from deletion. */
    public static final KeyValueTable<NamespacedName, Opaque> VARIABLES =
            new KeyValueTable<>("variable/", NamespacedName.CODEC, RowCodec.BYTES, KeyValueTable.Owner.none());

    /** The keys that sign workload identities, by id. The agent encodes them, and encrypts their private part. */
    public static final KeyValueTable<String, Opaque> SIGNING_KEYS =
            new KeyValueTable<>("signing-key/", KeyCodec.NAME, RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * Where each server has its HTTP API, {@code HOST:PORT} by member id. Members are not part of the state, so it is
     * the leader's autopilot that removes the row of a former member.
     */
    public static final KeyValueTable<Integer, String> SERVER_ADDRESSES = new KeyValueTable<>(
            "operator/http/",
            new KeyCodec<>(String::valueOf, text -> (int) KeyCodec.numberOf(text)),
            RowCodec.TEXT,
            KeyValueTable.Owner.none());

    /**
     * The non-voting servers by member id, each a row without a value. The leader's autopilot removes the row of a
     * former member.
     */
    public static final KeyValueTable<Integer, Opaque> NON_VOTERS = new KeyValueTable<>(
            "operator/non-voting/", SERVER_ADDRESSES.keys(), RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * How many bytes of its heap each server of a group gives to the state, by member id. The leader's autopilot
     * removes the row of a former member.
     */
    public static final KeyValueTable<Integer, Long> STATE_BUDGETS = new KeyValueTable<>(
            "operator/state-budget/",
            SERVER_ADDRESSES.keys(),
            RowCodec.json(1, bytes -> new JsonFields().put("Bytes", bytes), fields -> fields.number("Bytes")),
            KeyValueTable.Owner.none());

    /** The servers that keep an archive of collected allocations, in the form of {@link #NON_VOTERS}. */
    public static final KeyValueTable<Integer, Opaque> ARCHIVING_SERVERS = new KeyValueTable<>(
            "operator/archiving/", SERVER_ADDRESSES.keys(), RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * The states of an allocation's tasks as levels below 4 store them, in the JSON of the HTTP API. The allocation
     * owns the row. {@link StateReads#taskStates} reads the states of every level.
     */
    public static final KeyValueTable<AllocationId, String> TASK_STATES = new KeyValueTable<>(
            TaskStateKeys.PREFIX,
            new KeyCodec<>(AllocationId::toString, text -> TaskStateKeys.allocationOf(TaskStateKeys.PREFIX + text)),
            RowCodec.TEXT,
            (state, id, row) -> state.allocation(id) == null);

    /** The last message that an embedder's worker has reported for an allocation, which owns the row. */
    public static final KeyValueTable<AllocationId, String> REPORT_MESSAGES =
            new KeyValueTable<>("report-message/", TASK_STATES.keys(), RowCodec.TEXT, TASK_STATES.owner());

    /** One row without a value, whose key is the empty text: the region has declared its namespaces. */
    public static final KeyValueTable<String, Opaque> NAMESPACES_DECLARED = new KeyValueTable<>(
            "operator/namespaces-declared", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    /** One row without a value, whose key is the empty text. Its indexes are those of the scheduler configuration. */
    public static final KeyValueTable<String, Opaque> SCHEDULER_CONFIGURED = new KeyValueTable<>(
            "operator/scheduler-configured", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * One row without a value, whose key is the empty text. The entry that took over jobs from a level without the
     * sweep wrote it; a region that never had such jobs has no row.
     */
    public static final KeyValueTable<String, Opaque> SWEPT_SINCE =
            new KeyValueTable<>("operator/swept-since", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    /**
     * One row without a value, whose key is the empty text: under ACLs, templates read only what the identities of
     * their tasks are granted. A new region begins with it.
     */
    public static final KeyValueTable<String, Opaque> STRICT_TEMPLATES = new KeyValueTable<>(
            "operator/strict-templates", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    /** Every table: what the garbage collector scans, and what must have a golden file. */
    public static final List<KeyValueTable<?, ?>> ALL = List.of(
            Namespace.TABLE,
            NAMESPACES_DECLARED,
            NodePoolDetails.TABLE,
            VolumeDetails.TABLE,
            VARIABLES,
            SIGNING_KEYS,
            VariableLock.TABLE,
            JobSource.TABLE,
            TagDetails.TABLE,
            ScalingHistory.TABLE,
            ScalingIndexes.TABLE,
            BatchRun.TABLE,
            JobGate.TABLE,
            RunOutcomes.TABLE,
            DependencyRows.TABLE,
            SkippedLaunch.TABLE,
            StoredMove.TABLE,
            MovesUnderWay.TABLE,
            KnownAmounts.TABLE,
            RegionLimits.TABLE,
            REPORT_MESSAGES,
            WorkerSessions.TABLE,
            WorkerSessions.REMOVED,
            AutopilotConfig.TABLE,
            SCHEDULER_CONFIGURED,
            SWEPT_SINCE,
            STRICT_TEMPLATES,
            QueueSettings.OF_REGION,
            QueueSettings.OF_POOLS,
            QueueSettings.WEIGHTS,
            QueueSettings.POLICY,
            StoredUse.TABLE,
            Quota.TABLE,
            Quota.ASSIGNMENTS,
            SERVER_ADDRESSES,
            FederatedRegion.TABLE,
            Receipts.TABLE,
            NON_VOTERS,
            STATE_BUDGETS,
            ARCHIVING_SERVERS,
            TASK_STATES,
            RolloutGrant.TABLE,
            StopIntent.TABLE,
            AclTables.POLICIES,
            AclTables.ROLES,
            AclTables.TOKENS,
            AclTables.ACCESSORS,
            AclTables.TOMBSTONES,
            ReplicationHistory.TABLE,
            ReplicationStatus.TABLE,
            ReplicationStatus.COMPLETED,
            ReplicationStatus.COPIES,
            ReplicationStatus.REVOCATIONS,
            ReplicationStatus.CONFLICTS,
            ReplicationStatus.WITHDRAWALS,
            ReplicationStatus.WITHDRAWN,
            FollowerProgress.TABLE,
            AclTables.ONE_TIME_TOKENS,
            AclTables.BOOTSTRAP,
            AclTables.ENABLED);

    private static final NavigableMap<String, KeyValueTable<?, ?>> BY_PREFIX = new TreeMap<>();

    static {
        ALL.forEach(table -> BY_PREFIX.put(table.prefix(), table));
    }

    private Tables() {}

    /** Whether the row is of a table, and its owner is gone. */
    public static boolean isOrphan(StateReads state, KeyValue row) {
        // No prefix begins with another, so only the nearest one below the key can match.
        Map.Entry<String, KeyValueTable<?, ?>> nearest = BY_PREFIX.floorEntry(row.key());
        return nearest != null && nearest.getValue().isOrphan(state, row);
    }
}
