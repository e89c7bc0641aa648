package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.gateway.GatewayMessage.AllocationState;
import dev.steppe.gateway.GatewayMessage.AllocationStates;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.gateway.GatewayMessage.ReadAllocationStates;
import dev.steppe.gateway.GatewayMessage.ReadShutdown;
import dev.steppe.gateway.GatewayMessage.ReadSpec;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Shutdown;
import dev.steppe.gateway.GatewayMessage.Spec;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AssignmentsTest {
    private final NodeRows rows = new NodeRows();

    @Test
    void namesTheLiveAllocationsOfEachNodeOnce() {
        Job job = rows.job(StateSamples.job("web", 2, 10));
        rows.put(1, job, "n1", Allocation.Status.PENDING);
        rows.put(2, job, "n1", NodeRows.stopped(ClientStatus.COMPLETE));
        StateView view = rows.commit();

        var slot = new Allocation.Slot(job.key(), "g", 0);
        Assignment first = new Assignment(NodeRows.id(1), "n1", slot, 0, 0, 10_000, 300_000, Held.NONE);
        assertEquals(new Assigned(7, 1, List.of(first)), Assignments.of(7, List.of("n1", "n1", "n9"), view));
        assertInstanceOf(Refused.class, Assignments.of(7, List.of("n".repeat(70_000)), view));
        assertInstanceOf(Refused.class, Assignments.of(7, "n".repeat(70_000), view, row -> true));
    }

    @Test
    void givesNoSpecForAnAllocationThatWasStoppedAfterItsAssignment() {
        Job job = rows.job(StateSamples.job("web", 2, 10));
        rows.put(1, job, "n1", NodeRows.stopped(ClientStatus.PENDING));

        assertInstanceOf(Refused.class, Assignments.spec(new ReadSpec(7, NodeRows.id(1)), rows.commit()));
    }

    @Test
    void namesTheVersionWhoseSpecARevertRunsAndItsTimes() {
        Job plain = StateSamples.job("web", 1, 10);
        Job job = plain.withGroups(List.of(plain.groups().get(0).withUpdate(new Update(1, 5, 50, 500, false))));
        rows.store.tx().putJob(new JobVersion(job, 3, 1, 9, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0)));
        rows.put(1, job, "n1", row -> row.origin(new Allocation.Origin(1, 3, 0)));
        StateView view = rows.commit();

        assertEquals(
                new Assignment(NodeRows.id(1), "n1", new Allocation.Slot(job.key(), "g", 0), 3, 1, 5, 50, Held.NONE),
                Assignments.assignment(view.allocation(NodeRows.id(1)), view));
    }

    @Test
    void tellsAClientWhatTheServersKnowOfItsAllocations() {
        Job job = rows.job(StateSamples.job("web", 2, 10));
        rows.put(1, job, "n1", NodeRows.running(ClientStatus.RUNNING, Health.HEALTHY));
        rows.put(2, StateSamples.job("purged", 1, 10), "n1", Allocation.Status.PENDING);
        rows.put(3, job, "n1", NodeRows.stopped(ClientStatus.RUNNING));
        rows.put(4, job, "n1", NodeRows.stopped(ClientStatus.PENDING));
        rows.put(5, job, "n1", NodeRows.stopped(ClientStatus.COMPLETE));
        Opaque taskStates = Opaque.of("{}");
        rows.store.tx().putKeyValue(TaskStateKeys.of(NodeRows.id(1)), taskStates, 1);
        StateView view = rows.commit();

        long specHash = view.job(job.key()).specHash();
        List<AllocationState> states = List.of(
                new AllocationState(
                        NodeRows.id(1), ClientStatus.RUNNING, Health.HEALTHY, 0, specHash, taskStates.hashCode()),
                new AllocationState(NodeRows.id(2), ClientStatus.PENDING, Health.UNKNOWN, 0, 0, 0));
        assertEquals(
                new AllocationStates(7, states, List.of(NodeRows.id(3), NodeRows.id(4)), false),
                Assignments.states(new ReadAllocationStates(7, "n1"), view));
    }

    @Test
    void namesTheDeploymentOfACanary() {
        Job job = rows.job(StateSamples.job("web", 1, 10));
        rows.put(1, job, "n1", row -> row.origin(new Allocation.Origin(1, 0, 4, true)));

        assertEquals(new Spec(7, 0, 4, job, true), Assignments.spec(new ReadSpec(7, NodeRows.id(1)), rows.commit()));
    }

    @Test
    void callsARegionNewThatHasNeverHadAJob() {
        assertEquals(
                new AllocationStates(7, List.of(), List.of(), true),
                Assignments.states(new ReadAllocationStates(7, "n9"), rows.commit()));
    }

    @Test
    void skipsTheShutdownDelayOnlyOnRequest() {
        Job job = rows.job(StateSamples.job("web", 2, 10));
        History hurried = History.NONE.withTransition(new Transition(false, false, false, false, true));
        rows.put(1, job, "n1", row -> row.history(hurried));
        rows.put(2, job, "n1", Allocation.Status.PENDING);
        StateView view = rows.commit();

        assertEquals(
                List.of(new Shutdown(1, true), new Shutdown(2, false), new Shutdown(3, false)),
                Stream.of(1, 2, 3)
                        .map(i -> Assignments.shutdown(new ReadShutdown(i, NodeRows.id(i)), view))
                        .toList());
    }
}
