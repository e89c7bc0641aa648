package dev.steppe.fsm;

import dev.steppe.backlog.Backlog;
import dev.steppe.backlog.NextNames;
import dev.steppe.backlog.TaskChunk;
import dev.steppe.backlog.TaskIndex;
import dev.steppe.claim.KeptRoom;
import dev.steppe.claim.LostHandlers;
import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.StoredUse;
import dev.steppe.keyvalue.AbortIntent;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.AutopilotConfig;
import dev.steppe.keyvalue.CatchUpStatus;
import dev.steppe.keyvalue.FederatedRegion;
import dev.steppe.keyvalue.FollowerProgress;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.NodePoolDetails;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.keyvalue.ReplicationHistory;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.keyvalue.RolloutGrant;
import dev.steppe.keyvalue.RolloutObstacle;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.keyvalue.ScalingIndexes;
import dev.steppe.keyvalue.SkippedLaunch;
import dev.steppe.keyvalue.StopIntent;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.TagDetails;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.keyvalue.VolumeDetails;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.move.FailedSuccessors;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.move.StoredMove;
import dev.steppe.move.WatchedSuccessor;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.OpenResumption;
import dev.steppe.pipeline.ResumptionPart;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateReads;
import dev.steppe.worker.WorkerSessions;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The key-value tables of all subjects. The keys and their values:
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
 *   <li>{@code time-limits/region}: {@code TimeLimitPolicy}.
 *   <li>{@code time-limits/pool/NAME}: {@code TimeLimitPolicy}. Owned by the pool.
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
 *   <li>{@code job-outcome/NAMESPACE/JOB/}: see {@code RunOutcomes}. Outlives the job for its own retention.
 *   <li>{@code dependency/NAMESPACE/JOB/ROLE/OTHER}: see {@code DependencyRows}. Deleted by apply.
 *   <li>{@code releasing/ORIGIN/ENTRY/STEP/}: {@code DependentRelease}. Deleted by apply.
 *   <li>{@code resuming}: {@code OpenResumption}. Deleted by apply.
 *   <li>{@code resumption/SEEN/PART/}: {@code ResumptionPart}. Deleted ten minutes after its use.
 *   <li>{@code skipped-launch/NAMESPACE/JOB/}: {@code SkippedLaunch}. Owned by the job.
 *   <li>{@code backlog/NAMESPACE/JOB/}: {@code Backlog}. Deleted by apply.
 *   <li>{@code backlog-tasks/NUMBER-CHUNK}: {@code TaskChunk}. Deleted by apply.
 *   <li>{@code backlog-index/BUCKET}: see {@code TaskIndex}. Deleted by apply.
 *   <li>{@code backlog-newest/NAMESPACE/PRIORITY-HANDLER/}: the id of a backlog or task, which owns the row.
 *   <li>{@code next-names/NAMESPACE/JOB/}: {@code NextNames}. Owned by the job.
 *   <li>{@code amount/NAME}: empty; the amount was declared, or a node has had it.
 *   <li>{@code limit/NAME}: the amount of a limit of the region.
 *   <li>{@code move/ALLOCATION}: {@code StoredMove}. Owned by the allocation.
 *   <li>{@code moving/NAMESPACE/JOB/}: see {@code MovesUnderWay}. Deleted by apply.
 *   <li>{@code failed-successors/NODE}: {@code FailedSuccessors}. Owned by the node.
 *   <li>{@code watched-successor/ALLOCATION}: {@code WatchedSuccessor}. Owned by the allocation.
 *   <li>{@code queue/kept-room}: {@code KeptRoom}. Deleted by the leader.
 *   <li>{@code report-message/ALLOCATION}: the message of a report. Owned by the allocation. Written below level 5.
 *   <li>{@code worker-session/NODE}: the id of its worker's session. Owned by the node.
 *   <li>{@code worker-closed/NODE}: empty; the node's session is closed. Owned by the node.
 *   <li>{@code worker-removed}: empty; has the index of the last removal of a node with a session.
 *   <li>{@code lost-handlers/NODE}: {@code LostHandlers}. Owned by the node.
 *   <li>{@code version-tag/NAMESPACE/JOB/VERSION}: {@code TagDetails}. Owned by the version.
 *   <li>{@code scaling/NAMESPACE/JOB/}: {@code ScalingHistory}: each group's last 20 events. Owned by the job.
 *   <li>{@code task-states/ALLOCATION}: task states, as in the HTTP API; the first task also has the allocation's
 *       {@code Registrations}. Owned by the allocation. Written below level 4.
 *   <li>{@code acl/…}: see {@code AclTables}. Tokens are deleted after expiry.
 *   <li>{@code rollout-grant/NAMESPACE/JOB/VERSION}: {@code RolloutGrant}. Owned by the version's deployment.
 *   <li>{@code rollout-obstacle/NAMESPACE/JOB/}: {@code RolloutObstacle}. Owned by the job's deployments.
 *   <li>{@code catch-up/NAMESPACE/JOB/REGION}: {@code CatchUpStatus}. Owned by the job's deployments.
 *   <li>{@code rollout-abort/NAMESPACE/JOB/REGION:ROLLOUT}: {@code AbortIntent}. Deleted when that region responds.
 *   <li>{@code global-stop/NAMESPACE/JOB/REGION:KIND}: {@code StopIntent}. Deleted when that region confirms.
 *   <li>{@code replication/…}: see {@code ReplicationStatus} and {@code ReplicationHistory}.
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
public final class AllTables {
    /** Every table. The garbage collector scans these tables, and each must have a golden file. */
    public static final List<KeyValueTable<?, ?>> ALL = List.of(
            Namespace.TABLE,
            Tables.NAMESPACES_DECLARED,
            NodePoolDetails.TABLE,
            VolumeDetails.TABLE,
            Tables.VARIABLES,
            Tables.SIGNING_KEYS,
            VariableLock.TABLE,
            JobSource.TABLE,
            TagDetails.TABLE,
            ScalingHistory.TABLE,
            ScalingIndexes.TABLE,
            BatchRun.TABLE,
            JobGate.TABLE,
            RunOutcomes.TABLE,
            DependencyRows.TABLE,
            DependentRelease.TABLE,
            OpenResumption.TABLE,
            ResumptionPart.TABLE,
            SkippedLaunch.TABLE,
            Backlog.TABLE,
            TaskChunk.TABLE,
            TaskIndex.TABLE,
            TaskCommands.NEWEST,
            NextNames.TABLE,
            StoredMove.TABLE,
            MovesUnderWay.TABLE,
            FailedSuccessors.TABLE,
            WatchedSuccessor.TABLE,
            KeptRoom.TABLE,
            KnownAmounts.TABLE,
            RegionLimits.TABLE,
            Tables.REPORT_MESSAGES,
            WorkerSessions.TABLE,
            WorkerSessions.CLOSED,
            WorkerSessions.REMOVED,
            LostHandlers.TABLE,
            AutopilotConfig.TABLE,
            Tables.SCHEDULER_CONFIGURED,
            Tables.SWEPT_SINCE,
            Tables.STRICT_TEMPLATES,
            QueueSettings.OF_REGION,
            QueueSettings.OF_POOLS,
            QueueSettings.WEIGHTS,
            QueueSettings.POLICY,
            TimeLimitSettings.OF_REGION,
            TimeLimitSettings.OF_POOLS,
            StoredUse.TABLE,
            Quota.TABLE,
            Quota.ASSIGNMENTS,
            Tables.SERVER_ADDRESSES,
            FederatedRegion.TABLE,
            Receipts.TABLE,
            Tables.NON_VOTERS,
            Tables.STATE_BUDGETS,
            Tables.ARCHIVING_SERVERS,
            Tables.TASK_STATES,
            RolloutGrant.TABLE,
            RolloutObstacle.TABLE,
            CatchUpStatus.TABLE,
            AbortIntent.TABLE,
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

    private AllTables() {}

    /** Whether the row belongs to a known table and its owner is gone. */
    public static boolean isOrphan(StateReads state, KeyValue row) {
        // No prefix begins with another, so only the nearest one below the key can match.
        Map.Entry<String, KeyValueTable<?, ?>> nearest = BY_PREFIX.floorEntry(row.key());
        return nearest != null && nearest.getValue().isOrphan(state, row);
    }
}
