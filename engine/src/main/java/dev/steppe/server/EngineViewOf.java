package dev.steppe.server;

import dev.steppe.api.EngineView;
import dev.steppe.base.Required;
import dev.steppe.feasible.StartOrder;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.RegionLimits;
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
import dev.steppe.move.DrainReport;
import dev.steppe.move.MoveReport;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.RandomAccess;

/** Adapts a {@link StateView} to the view that embedders read. */
record EngineViewOf(StateView state) implements EngineView {
    @Override
    public long index() {
        return state.index();
    }

    @Override
    public long stateHash() {
        return state.stateHash();
    }

    @Override
    public Optional<NodeRow> node(String nodeId) {
        return Optional.ofNullable(state.node(Required.value("nodeId", nodeId)));
    }

    @Override
    public Optional<JobVersion> job(JobKey job) {
        return Optional.ofNullable(state.job(Required.value("job", job)));
    }

    @Override
    public List<Allocation> allocations(JobKey job) {
        return state.allocationsOfJob(Required.value("job", job));
    }

    @Override
    public List<Allocation> allocationsOn(String nodeId) {
        NodeRow row = state.node(Required.value("nodeId", nodeId));
        return row == null ? List.of() : state.liveAllocationsOn(row.ordinal());
    }

    @Override
    public List<AllocationId> startsAfter(AllocationId id) {
        Allocation row = state.allocation(Required.value("id", id));
        return row == null ? List.of() : new StartOrder(state).before(row);
    }

    @Override
    public List<Deployment> deployments(JobKey job) {
        return state.deploymentsOfJob(Required.value("job", job));
    }

    @Override
    public List<JobVersion> jobs() {
        return Collections.unmodifiableList(state.jobsBetween(0, state.jobCount()));
    }

    @Override
    public List<NodeRow> nodes() {
        return new Nodes(state);
    }

    @Override
    public Optional<Allocation> allocation(AllocationId id) {
        return Optional.ofNullable(state.allocation(Required.value("id", id)));
    }

    @Override
    public Optional<Evaluation> evaluation(long evaluationId) {
        return Optional.ofNullable(state.evaluation(evaluationId));
    }

    @Override
    public List<Evaluation> evaluations(JobKey job) {
        return state.evaluationsOfJob(Required.value("job", job));
    }

    @Override
    public Optional<Deployment> deployment(long deploymentId) {
        return Optional.ofNullable(state.deployment(deploymentId));
    }

    @Override
    public List<Deployment> openDeployments() {
        List<Deployment> open = new ArrayList<>();
        state.forEachOpenDeployment(open::add);
        return Collections.unmodifiableList(open);
    }

    @Override
    public List<NodePool> nodePools() {
        return state.pools();
    }

    @Override
    public List<Volume> volumes() {
        return state.volumes();
    }

    @Override
    public List<Allocation> stoppingOn(String nodeId) {
        return NodeWork.stoppingOn(state.node(Required.value("nodeId", nodeId)), state);
    }

    @Override
    public Optional<Job> spec(Allocation allocation) {
        Allocation.Origin origin = Required.value("allocation", allocation).origin();
        return Optional.ofNullable(
                        state.jobVersion(allocation.slot().job(), origin.jobCreateIndex(), origin.jobVersion()))
                .map(JobVersion::spec);
    }

    @Override
    public Optional<String> message(AllocationId id) {
        return Optional.of(state.reportMessage(Required.value("id", id))).filter(message -> !message.isEmpty());
    }

    @Override
    public Optional<Progress> progress(JobKey job) {
        return job(job).map(current -> ProgressReader.of(state, current));
    }

    @Override
    public Optional<Progress> outcome(JobKey job) {
        return Optional.ofNullable(RunOutcomes.last(state, Required.value("job", job)));
    }

    @Override
    public Optional<DependencyStatus> dependencies(JobKey job) {
        return job(job).map(current -> JobGate.of(state, job).status(state, job));
    }

    @Override
    public List<String> amounts() {
        return List.copyOf(KnownAmounts.nodeCounts(state).keySet());
    }

    @Override
    public List<LimitStatus> limits() {
        return RegionLimits.statusIn(state);
    }

    @Override
    public List<MoveStatus> moves() {
        return List.copyOf(MoveReport.of(state).values());
    }

    @Override
    public List<DrainObstacle> drainObstacles(String nodeId) {
        return DrainReport.of(state, Required.value("nodeId", nodeId));
    }

    /** The nodes by ordinal, read from the state. */
    private static final class Nodes extends AbstractList<NodeRow> implements RandomAccess {
        private final StateView state;

        private Nodes(StateView state) {
            this.state = state;
        }

        @Override
        public NodeRow get(int index) {
            return state.nodeAt(Objects.checkIndex(index, size()));
        }

        @Override
        public int size() {
            return state.nodeCount();
        }
    }
}
