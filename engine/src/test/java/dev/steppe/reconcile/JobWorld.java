package dev.steppe.reconcile;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One job's rows over time; {@link #apply} simulates apply and the clients. */
final class JobWorld {
    private static final long CREATE_INDEX = 10;

    final TreeMap<Long, JobVersion> versions = new TreeMap<>();
    final TreeMap<AllocationId, Allocation> allocations = new TreeMap<>();
    final TreeMap<Long, Deployment> deployments = new TreeMap<>();
    final TreeMap<String, NodeStatus> nodes = new TreeMap<>();
    final TreeMap<Long, Long> looks = new TreeMap<>();
    long nowMs = 10_000_000_000L;
    private long index = 100;

    JobWorld submit(Job job) {
        long version = versions.isEmpty() ? 0 : versions.lastKey() + 1;
        versions.put(version, JobFixture.row(job, version, false, false));
        return this;
    }

    void stopJob() {
        versions.put(
                current().version(), JobFixture.row(current().spec(), current().version(), false, true));
    }

    JobVersion current() {
        return versions.lastEntry().getValue();
    }

    /** Reconciles for a new evaluation, or for the earliest follow-up that is due. */
    ReconcileResult reconcile() {
        return reconcile(UnaryOperator.identity());
    }

    /** The same, with each allocation as {@code disguise} shows it. */
    ReconcileResult reconcile(UnaryOperator<Allocation> disguise) {
        long due = looks.entrySet().stream()
                .filter(look -> look.getValue() <= nowMs)
                .map(look -> look.getKey())
                .findFirst()
                .orElse(1L);
        return JobFixture.oneByOne(Reconciler.reconcile(reconcileInput(due, disguise)));
    }

    private ReconcileInput reconcileInput(long evaluationId, UnaryOperator<Allocation> disguise) {
        Evaluation evaluation = new Evaluation(
                evaluationId,
                current().key(),
                50,
                Evaluation.Trigger.JOB_REGISTER,
                Evaluation.Status.PENDING,
                0,
                0,
                0,
                List.of(),
                1,
                1);
        return new ReconcileInput(
                current().key(),
                current(),
                null,
                evaluation,
                nowMs,
                JobFixture.columns(allocations.values().stream().map(disguise).toList(), current(), -1),
                List.copyOf(deployments.values()),
                this::followUp,
                versions::get,
                new ReconcileInput.NodeState() {
                    @Override
                    public @Nullable NodeRow node(String nodeId) {
                        Node node = Node.of(nodeId, "dc1", new Resources(1, 1, 1));
                        return new NodeRow(node, nodes.getOrDefault(nodeId, NodeStatus.READY), 0, 1, 1, 1);
                    }

                    @Override
                    public boolean canUpdateInPlace(Allocation allocation, JobVersion version, TaskGroup group) {
                        return true;
                    }
                },
                unused -> true,
                JobMoves.NONE);
    }

    /** Commits a result, without the placements that {@code finds} rejects and their stops. */
    void apply(ReconcileResult result, Predicate<ReconcileResult.Placement> finds) {
        looks.values().removeIf(dueMs -> dueMs <= nowMs);
        long deploymentId = applyDeployment(result);
        List<Long> followUps = new ArrayList<>();
        for (Plan.FollowUp followUp : result.followUps()) {
            followUps.add(++index);
            looks.put(index, followUp.waitUntilMs());
        }
        result.marks().forEach(mark -> mark(mark, mark.followUp() == 0 ? 0 : followUps.get(mark.followUp() - 1)));
        result.stops().forEach(this::stop);
        for (Plan.InPlace update : result.updates()) {
            change(update.id(), allocation -> {
                long id = update.inDeployment() ? deploymentId : 0;
                Allocation.Status status = allocation.status();
                return allocation.withOrigin(
                        new Allocation.Origin(CREATE_INDEX, current().version(), id),
                        new Allocation.Status(status.desired(), status.client(), Health.UNKNOWN, ""),
                        ++index);
            });
        }
        for (ReconcileResult.Placement wanted : result.placements()) {
            if (finds.test(wanted)) {
                place(wanted, wanted.inDeployment() ? deploymentId : 0);
            }
        }
        recount();
    }

    private @Nullable Evaluation followUp(long id) {
        Long atMs = looks.get(id);
        return atMs == null ? null : CaseWorld.evaluation(id, Evaluation.Trigger.ALLOC_RESCHEDULE, atMs);
    }

    private void mark(Plan.Mark mark, long followUpId) {
        change(mark.id(), allocation -> {
            List<History.ServerState> states =
                    new ArrayList<>(allocation.history().states());
            Allocation.Status status = allocation.status();
            if (mark.kind() == Plan.MarkKind.DISCONNECTED) {
                states.add(new History.ServerState(ClientStatus.UNKNOWN, nowMs));
                status = new Allocation.Status(status.desired(), ClientStatus.UNKNOWN, status.health(), "");
            } else if (mark.kind() == Plan.MarkKind.RECONNECTED) {
                states.add(new History.ServerState(status.client(), nowMs));
            }
            return allocation.with(
                    allocation.origin(), status, allocation.history().withStates(states, followUpId), ++index);
        });
    }

    private void stop(Plan.Stop stop) {
        change(stop.id(), allocation -> {
            boolean hasEnded = allocation.status().client().isTerminal();
            ClientStatus client = stop.lost()
                    ? ClientStatus.LOST
                    : hasEnded ? allocation.status().client() : ClientStatus.COMPLETE;
            return allocation.withStatus(
                    new Allocation.Status(
                            DesiredStatus.STOP, client, allocation.status().health(), ""),
                    ++index);
        });
    }

    private void place(ReconcileResult.Placement wanted, long deploymentId) {
        AllocationId id = AllocationId.of(1, ++index, 0);
        Allocation previous = wanted.previous() == null ? null : allocations.get(wanted.previous());
        History history = History.NONE;
        if (previous != null) {
            change(
                    previous.id(),
                    allocation -> allocation.with(
                            allocation.origin(),
                            allocation.status(),
                            allocation.history().withSuccessor(id, null),
                            index));
            history = wanted.rescheduled()
                    ? history.withTracker(Rescheduling.carriedOver(Reschedule.OF_SERVICE, previous, nowMs))
                    : history;
        }
        if (wanted.stop() != null) {
            stop(wanted.stop());
        }
        allocations.put(
                id,
                new Allocation(
                        id,
                        new Allocation.Slot(current().key(), wanted.group(), wanted.ordinal()),
                        "node" + id.sequence(),
                        new Allocation.Origin(CREATE_INDEX, wanted.version().version(), deploymentId, wanted.canary()),
                        Resources.NONE,
                        wanted.previous(),
                        0,
                        Allocation.Status.PENDING,
                        index,
                        index,
                        Held.NONE,
                        history));
    }

    private long applyDeployment(ReconcileResult result) {
        Plan.DeploymentChange change = result.deployment();
        if (change.cancelId() != 0) {
            setStatus(change.cancelId(), DeploymentStatus.CANCELLED);
        }
        Deployment active = result.active();
        if (change.complete() && active != null) {
            setStatus(active.id(), DeploymentStatus.SUCCESSFUL);
        }
        if (change.create().isEmpty()) {
            return active == null ? 0 : active.id();
        }
        List<Deployment.GroupState> groups = new ArrayList<>();
        for (Plan.GroupGoal goal : change.create()) {
            groups.add(new Deployment.GroupState(
                    goal.group(),
                    false,
                    0,
                    0,
                    goal.desiredTotal(),
                    0,
                    0,
                    0,
                    new Deployment.Canaries(goal.desiredCanaries(), List.of(), false, false)));
        }
        long id = ++index;
        Deployment.Version version =
                new Deployment.Version(CREATE_INDEX, current().version());
        deployments.put(
                id,
                new Deployment(
                        id,
                        current().key(),
                        version,
                        DeploymentStatus.RUNNING,
                        StatusReason.NONE,
                        "",
                        groups,
                        null,
                        id,
                        id));
        return id;
    }

    void setStatus(long id, DeploymentStatus status) {
        deployments.computeIfPresent(id, (unused, row) -> row.withStatus(status, StatusReason.NONE, "", ++index));
    }

    /** Promotes all canaries of active deployments. */
    void promote() {
        deployments.replaceAll((id, row) -> row.status().isActive() ? with(row, true) : row);
        allocations.replaceAll((id, allocation) -> {
            Allocation.Origin origin = allocation.origin();
            boolean isPromoted = deployments.containsKey(origin.deploymentId())
                    && deployments.get(origin.deploymentId()).status().isActive();
            return isPromoted
                    ? allocation.withOrigin(
                            new Allocation.Origin(CREATE_INDEX, origin.jobVersion(), origin.deploymentId()),
                            allocation.status(),
                            allocation.modifyIndex())
                    : allocation;
        });
    }

    /** Updates the counters and canaries of the deployments from the allocations. */
    private void recount() {
        deployments.replaceAll((id, row) -> row.status().isTerminal() ? row : with(row, false));
    }

    private Deployment with(Deployment row, boolean promote) {
        List<Deployment.GroupState> groups = new ArrayList<>();
        for (Deployment.GroupState state : row.groups()) {
            List<Allocation> own = allocations.values().stream()
                    .filter(allocation -> allocation.origin().deploymentId() == row.id())
                    .filter(allocation -> allocation.slot().group().equals(state.group()))
                    .toList();
            Deployment.Canaries canaries = state.canaries();
            List<AllocationId> placed = new ArrayList<>(canaries.placed());
            own.stream()
                    .filter(allocation -> allocation.origin().canary() && !placed.contains(allocation.id()))
                    .forEach(allocation -> placed.add(allocation.id()));
            int healthyCount = (int) own.stream()
                    .filter(allocation -> allocation.status().health() == Health.HEALTHY && !allocation.isTerminal())
                    .count();
            groups.add(new Deployment.GroupState(
                    state.group(),
                    false,
                    0,
                    0,
                    state.desiredTotal(),
                    own.size(),
                    healthyCount,
                    0,
                    new Deployment.Canaries(canaries.desiredCount(), placed, canaries.promoted() || promote, false)));
        }
        return row.withGroups(groups, row.modifyIndex());
    }

    void change(AllocationId id, UnaryOperator<Allocation> change) {
        allocations.computeIfPresent(id, (unused, allocation) -> change.apply(allocation));
    }

    /** Applies a client's report. */
    void report(Allocation allocation, ClientStatus client, Health health) {
        change(allocation.id(), row -> {
            History.Tasks tasks =
                    new History.Tasks(client.isTerminal() ? nowMs : 0, client == ClientStatus.COMPLETE, nowMs);
            return row.with(
                    row.origin(),
                    new Allocation.Status(row.status().desired(), client, health, ""),
                    row.history().withTasks(tasks, nowMs),
                    ++index);
        });
        recount();
    }

    void migrate(Allocation allocation) {
        History.Transition transition = new History.Transition(true, false, false, false);
        change(
                allocation.id(),
                row -> row.with(row.origin(), row.status(), row.history().withTransition(transition), ++index));
    }

    List<Allocation> live() {
        return allocations.values().stream()
                .filter(allocation -> !allocation.isTerminal())
                .toList();
    }

    /** The number of live allocations that count for the group, without disconnected ones. */
    int workingCount(String group) {
        return (int) live().stream()
                .filter(allocation -> allocation.slot().group().equals(group)
                        && allocation.status().client() != ClientStatus.UNKNOWN)
                .count();
    }
}
