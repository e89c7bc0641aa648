package dev.steppe.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.DeploymentChange;
import dev.steppe.model.placement.Plan.Place;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateTx;
import java.util.List;
import java.util.function.UnaryOperator;

/** A state that is written row by row, with the nodes n1 and n2 and an open evaluation of job {@code web}. */
final class PlanScene {
    static final Job WEB = StateSamples.job("web", 2, 100);
    static final long NOW_MS = 10_000;
    static final long DEPLOYMENT_ID = 9;

    private final StateTx state = new StateStore().tx();
    private final Evaluation evaluation = StateSamples.evaluation(5, 0, WEB.key());
    private long allocationCount;

    PlanScene(Job... versions) {
        node(StateSamples.node("n1", 1_000), NodeStatus.READY);
        node(StateSamples.node("n2", 1_000), NodeStatus.READY);
        for (int version = 0; version < versions.length; version++) {
            state.putJob(StateSamples.version(versions[version], version, version + 1L));
        }
        state.putEvaluation(evaluation);
    }

    StateTx state() {
        return state;
    }

    void node(Node node, NodeStatus status) {
        state.putNode(node, status, 1);
    }

    /** Stores a running allocation of version 0. */
    AllocationId running(int ordinal, String nodeId) {
        return allocation(ordinal, nodeId, DesiredStatus.RUN, ClientStatus.RUNNING);
    }

    AllocationId running(int ordinal, String nodeId, Held held) {
        return allocation(ordinal, nodeId, DesiredStatus.RUN, ClientStatus.RUNNING, held);
    }

    AllocationId allocation(int ordinal, String nodeId, DesiredStatus desired, ClientStatus client) {
        return allocation(ordinal, nodeId, desired, client, Held.NONE);
    }

    private AllocationId allocation(int ordinal, String nodeId, DesiredStatus desired, ClientStatus client, Held held) {
        AllocationId id = AllocationId.of(1, ++allocationCount, 0);
        state.putAllocation(StateSamples.allocation(id, WEB, ordinal, nodeId, 3).toBuilder()
                .status(new Allocation.Status(desired, client, Health.UNKNOWN, ""))
                .held(held)
                .build());
        return id;
    }

    void change(AllocationId id, UnaryOperator<Allocation.Builder> change) {
        state.putAllocation(change.apply(state.allocation(id).toBuilder()).build());
    }

    void deployment(long version, DeploymentStatus status, int healthyCount, Canaries canaries) {
        GroupState group = new GroupState("g", false, 0, 0, 2, 2, healthyCount, 0, canaries);
        state.putDeployment(new Deployment(
                DEPLOYMENT_ID,
                WEB.key(),
                new Deployment.Version(1, version),
                status,
                StatusReason.NONE,
                "",
                List.of(group),
                null,
                4,
                4));
    }

    /** A placement of the current version, outside of a deployment. */
    Place place(int ordinal, String nodeId) {
        long version = state.job(WEB.key()).version();
        return new Place("g", ordinal, nodeId, state.node(nodeId).specIndex(), version, false, null, 0);
    }

    /** An empty plan on the current state. */
    Plan.Builder plan() {
        JobVersion job = state.job(WEB.key());
        Deployment active = state.activeDeployment(job);
        Plan.Basis basis = new Plan.Basis(
                1, job.version(), 0, active == null ? 0 : active.id(), active == null ? 0 : active.modifyIndex());
        return new Plan(
                        evaluation.id(),
                        WEB.key(),
                        basis,
                        false,
                        List.of(),
                        List.of(),
                        List.of(),
                        DeploymentChange.NONE)
                .toBuilder();
    }

    Plan.Builder placing(Place... places) {
        return plan().places(List.of(places));
    }

    /** The first reason against the plan, or the empty string. */
    String refusal(Plan.Builder plan) {
        PlanVerdict verdict = new PlanVerifier().verify(plan.build(), state, NOW_MS);
        if (verdict instanceof PlanVerdict.Refused refused) {
            return refused.reason();
        }
        return verdict.refusals().isEmpty() ? "" : verdict.refusals().get(0).reason();
    }

    void accepts(Plan.Builder plan) {
        assertEquals("", refusal(plan));
    }

    /** The plan is refused for a reason that contains the text. */
    void refuses(Plan.Builder plan, String text) {
        String refusal = refusal(plan);
        assertTrue(refusal.contains(text), () -> "'" + refusal + "' lacks '" + text + "'");
    }

    static Job webWith(UnaryOperator<TaskGroup> change) {
        return WEB.withGroups(List.of(change.apply(WEB.groups().get(0))));
    }
}
