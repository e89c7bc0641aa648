package dev.steppe.state;

import dev.steppe.base.Internal;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.volume.Volume;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reads that the verification of a plan needs: implemented by a view, and by the running transaction of apply.
 * Look-ups of unknown ids return null.
 */
public interface VerifyView {
    /** The prefix of the keys of jobs that are held or await other jobs. */
    @Internal
    String GATE_PREFIX = "job-gate/";

    /** The prefix of the keys that list a job's moves in progress. */
    @Internal
    String MOVING_PREFIX = "moving/";

    /** The prefix of the keys of the outcomes of runs. */
    String OUTCOME_PREFIX = "job-outcome/";

    /** The evaluation, or null. */
    @Nullable
    Evaluation evaluation(long evalId);

    /** The current version of the job, also if it is stopped; or null. */
    @Nullable
    JobVersion job(JobKey key);

    /** A stored version of the current incarnation, or null. */
    @Nullable
    JobVersion jobVersion(JobKey key, long version);

    /**
     * A version of the incarnation that began at {@code createIndex}, if it is in the history or an allocation runs it;
     * or null. Use this for the version that an allocation runs: its job may have been purged and registered again.
     */
    @Nullable
    JobVersion jobVersion(JobKey key, long createIndex, long version);

    /** The newest version marked stable, or null. */
    @Nullable
    JobVersion stableVersion(JobKey key);

    /** The deployment, or null. */
    @Nullable
    Deployment deployment(long deploymentId);

    /** The job's deployments, ordered by id; the last one is the latest. */
    List<Deployment> deploymentsOfJob(JobKey key);

    /**
     * The active deployment of this job version, or null: its latest deployment that is running, blocked or unblocking.
     * Pending deployments do not count.
     */
    default @Nullable Deployment activeDeployment(JobVersion row) {
        Deployment active = null;
        for (Deployment deployment : deploymentsOfJob(row.key())) {
            boolean isOfVersion = deployment.version().jobVersion() == row.version()
                    && deployment.version().jobCreateIndex() == row.indexes().createIndex();
            if (isOfVersion && deployment.status().isActive()) {
                active = deployment;
            }
        }
        return active;
    }

    /** The allocation, or null. */
    @Nullable
    Allocation allocation(AllocationId id);

    /** All stored allocations of the job, terminal ones too, ordered by id. */
    List<Allocation> allocationsOfJob(JobKey key);

    /** Non-terminal allocations on the node, ordered by id. */
    List<Allocation> liveAllocationsOn(int nodeOrdinal);

    /** The allocations of {@link #allocationsOfJob}, without their records. */
    default AllocationCursor cursorOfJob(JobKey key) {
        return AllocationCursor.of(allocationsOfJob(key));
    }

    /** The number of allocations in {@link #allocationsOfJob}. */
    default int allocationCountOf(JobKey key) {
        return allocationsOfJob(key).size();
    }

    /** The allocations of {@link #liveAllocationsOn}, without their records. */
    default AllocationCursor liveCursorOn(int nodeOrdinal) {
        return AllocationCursor.of(liveAllocationsOn(nodeOrdinal));
    }

    /**
     * Allocations that are shutting down on the node, ordered by id. They keep their ports, cores, devices and volumes,
     * but no amounts of CPU, memory and disk. Empty if apply does not follow {@link ApplyRule#HELD_UNTIL_ENDED}.
     */
    default List<Allocation> shuttingDownOn(int nodeOrdinal) {
        return List.of();
    }

    /** Visits {@link #shuttingDownCursorOn} of each node for which it is not empty. */
    default void forEachShuttingDown(Consumer<AllocationCursor> visitor) {
        for (int ordinal = 0; ordinal < nodeCount(); ordinal++) {
            AllocationCursor rows = shuttingDownCursorOn(ordinal);
            if (rows.count() > 0) {
                visitor.accept(rows);
            }
        }
    }

    /** The allocations of {@link #shuttingDownOn}, without their records. */
    default AllocationCursor shuttingDownCursorOn(int nodeOrdinal) {
        return AllocationCursor.of(shuttingDownOn(nodeOrdinal));
    }

    /**
     * Whether apply follows {@code rule} in this state; planners must follow the same rules, or apply rejects their
     * plans. An embedder's view that was written for release 0.1.0 follows none.
     */
    default boolean follows(ApplyRule rule) {
        return false;
    }

    /** The name of the quota that limits the namespace; null if none does. */
    default @Nullable String quotaOf(String namespace) {
        return null;
    }

    /** What the live allocations of all namespaces with this quota use. */
    default Usage quotaUsage(String quota) {
        return Usage.NONE;
    }

    /** The value under {@code key}, or null. */
    default @Nullable KeyValue keyValue(String key) {
        return null;
    }

    /** The scheduler configuration of the region. */
    SchedulerConfig config();

    /** The stored node pool, or one that overrides nothing. */
    NodePool pool(String name);

    /** All registered volumes, by namespace and id. */
    List<Volume> volumes();

    /** The volume, or null. */
    default @Nullable Volume volume(String namespace, String id) {
        return volumes().stream()
                .filter(each -> each.namespace().equals(namespace) && each.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** Number of nodes; ordinals are below it. */
    int nodeCount();

    /** The node, or null. */
    @Nullable
    NodeRow node(String nodeId);

    /** Writes to {@code byRow}, which is empty, those nodes of {@code places} that are cheaper to find together. */
    @Internal
    default void findNodes(PlaceColumns places, @Nullable NodeRow[] byRow) {}

    /** Capacity less the resources of live allocations, MHz; negative if the capacity was reduced below them. */
    int freeCpuMhz(int nodeOrdinal);

    /** Memory capacity less the memory of live allocations, MiB; may be negative like {@link #freeCpuMhz}. */
    int freeMemoryMb(int nodeOrdinal);

    /** Disk capacity less the disk of live allocations, MiB; may be negative like {@link #freeCpuMhz}. */
    int freeDiskMb(int nodeOrdinal);

    /** False only if no node limits the number of its allocations. */
    default boolean mayLimitAllocations() {
        return true;
    }

    /** False only if no allocation that is live or shutting down on the node holds this port. */
    @Internal
    default boolean mayHoldPort(String nodeId, int number) {
        return true;
    }

    /** The named amounts of the node that no live allocation has. */
    @Internal
    default NamedAmounts freeAmounts(int nodeOrdinal) {
        return NamedAmounts.NONE;
    }

    /** The amounts of the region's limits that allocations hold. */
    @Internal
    default NamedAmounts limitUsage() {
        return NamedAmounts.NONE;
    }

    /** Whether a key begins with {@link #GATE_PREFIX}; in most regions this saves a look-up for each plan. */
    @Internal
    default boolean hasGates() {
        return false;
    }

    /** Whether a key begins with {@link #MOVING_PREFIX}. */
    @Internal
    default boolean hasMoves() {
        return false;
    }

    /** The allocation's optional fields; none if it does not exist. */
    @Internal
    default Fields allocationFields(AllocationId id) {
        return Fields.NONE;
    }
}
