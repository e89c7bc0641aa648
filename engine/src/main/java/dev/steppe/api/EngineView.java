package dev.steppe.api;

import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.DependencyStatus;
import dev.steppe.model.placement.DrainObstacle;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.quota.LimitStatus;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.volume.Volume;
import java.util.List;
import java.util.Optional;

/** An immutable snapshot of the state; may be kept, and read from any thread. */
public interface EngineView {
    /** Index of the last log entry that the view contains. */
    long index();

    /**
     * False if the engine has not learned the state since its opening, as without a majority. The view is then empty,
     * which does not mean that anything is absent: stop, submit and conclude nothing because of it.
     */
    default boolean isKnown() {
        return index() > 0;
    }

    /** Hash of the state; equal for equal states. */
    long stateHash();

    /** The node with this id; empty if it is not registered. */
    Optional<NodeRow> node(String nodeId);

    /** The job's current version. */
    Optional<JobVersion> job(JobKey job);

    /** All allocations of the job, ended ones too, ordered by id. */
    List<Allocation> allocations(JobKey job);

    /** Live allocations on a node, ordered by id. */
    List<Allocation> allocationsOn(String nodeId);

    /**
     * The allocations that must have ended before this one may be started, ordered by id: they are shutting down, and
     * it replaces or preempts them, or needs their ports, cores, devices, volumes or memory. Empty if it may start now.
     * Call it again on each later view: the list may change, and for memory the end of some of them may be enough.
     */
    default List<AllocationId> startsAfter(AllocationId id) {
        throw notSupported();
    }

    /** The allocations of a node that were stopped, and whose end its worker still has to report, ordered by id. */
    default List<Allocation> stoppingOn(String nodeId) {
        throw notSupported();
    }

    /**
     * The job in the version that the allocation must run, which need not be the newest. Empty if the job was purged,
     * or the allocation has ended and its version is no longer kept.
     */
    default Optional<Job> spec(Allocation allocation) {
        throw notSupported();
    }

    /**
     * The last {@linkplain AllocationReport#message() message} that was reported for the allocation. A state that is
     * short of room has only its beginning, or a note in its place.
     */
    default Optional<String> message(AllocationId id) {
        throw notSupported();
    }

    /** How far the job has come; empty if it does not exist. Reads all its allocations while it is unfinished. */
    default Optional<Progress> progress(JobKey job) {
        throw notSupported();
    }

    /**
     * The progress at the end of the job's last run, with its {@linkplain Progress#message() message}. The outcome of a
     * batch or sysbatch job outlives the job for {@code Retention.outcomeMs()}. Empty while the job is unfinished, and
     * if nothing is known of it.
     */
    default Optional<Progress> outcome(JobKey job) {
        throw notSupported();
    }

    /** Whether the job is held, which jobs it awaits, and why it was canceled; empty if it does not exist. */
    default Optional<DependencyStatus> dependencies(JobKey job) {
        throw notSupported();
    }

    /** The names of the amounts that were declared, or that a node has had, in order. Reads all nodes. */
    default List<String> amounts() {
        throw notSupported();
    }

    /** The limits of the region with their use, ordered by name. */
    default List<LimitStatus> limits() {
        throw notSupported();
    }

    /**
     * The moves of the last rebalancing and the single moves since, in order, until their allocations are collected.
     * The moves of drains are listed while they are under way.
     */
    default List<MoveStatus> moves() {
        throw notSupported();
    }

    /** Why the allocations of services and batch jobs are still on the node; empty unless it is draining. */
    default List<DrainObstacle> drainObstacles(String nodeId) {
        throw notSupported();
    }

    /** The job's deployments, oldest first. */
    List<Deployment> deployments(JobKey job);

    /** The current version of every job, stopped ones too, in the order in which the jobs first appeared. */
    default List<JobVersion> jobs() {
        throw notSupported();
    }

    /** All registered nodes, in no particular order. Reads the view as it is iterated, and copies nothing. */
    default List<NodeRow> nodes() {
        throw notSupported();
    }

    /** The allocation; empty if it does not exist or was collected. */
    default Optional<Allocation> allocation(AllocationId id) {
        throw notSupported();
    }

    /** The evaluation; empty if it does not exist or was collected. */
    default Optional<Evaluation> evaluation(long evaluationId) {
        throw notSupported();
    }

    /** The job's evaluations, oldest first. */
    default List<Evaluation> evaluations(JobKey job) {
        throw notSupported();
    }

    /** The deployment; empty if it does not exist or was collected. */
    default Optional<Deployment> deployment(long deploymentId) {
        throw notSupported();
    }

    /** The deployments of all jobs that are not over, oldest first. */
    default List<Deployment> openDeployments() {
        throw notSupported();
    }

    /** The node pools that were stored, ordered by name. A pool that has nodes exists even if it was never stored. */
    default List<NodePool> nodePools() {
        throw notSupported();
    }

    /** The registered volumes with their claims. */
    default List<Volume> volumes() {
        throw notSupported();
    }

    private static UnsupportedOperationException notSupported() {
        return new UnsupportedOperationException(Engine.NOT_SUPPORTED);
    }
}
