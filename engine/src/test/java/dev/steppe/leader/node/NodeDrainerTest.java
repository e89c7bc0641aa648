package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the drainer proposes when proposals are lost or late; {@code cases/drains.txt} has the rules. */
final class NodeDrainerTest {
    private static final Job WEB = StateSamples.job("web", 600, 1);

    private final StateStore store = StateStore.ofEmptyLog();
    private final List<Command> proposals = new ArrayList<>();
    private final NodeDrainer drainer = new NodeDrainer((view, leaving, nowMs, moves) -> Long.MAX_VALUE);
    private long index = 1;

    @Test
    void emptiesNodesThatWereSetToDrainingBeforeTheLevelRose() {
        store.tx().putNode(StateSamples.node("n1", 100), NodeStatus.READY, Eligibility.DRAINING, 1);
        drainer.start(store.commit(index, 0), 0, proposals::add);
        assertEquals(List.of(), proposals);
        store.tx().putLevel(1);
        publish(10);
        assertEquals(List.of(new Command.FinishDrain(List.of("n1"))), proposals);
    }

    @Test
    void repeatsWhatWasLost() {
        store.tx().putLevel(1);
        drain(DrainSpec.atOnce());
        drainer.start(store.commit(index, 0), 0, proposals::add);
        assertEquals(List.of(new Command.FinishDrain(List.of("n1"))), proposals);
        publish(2_000);
        drainer.onTime(4_999, proposals::add);
        assertEquals(1, proposals.size());
        assertEquals(5_000, drainer.nextDeadlineMs());
        drainer.onTime(5_000, proposals::add);
        assertEquals(2, proposals.size());
        drainer.stop();
        drainer.onTime(50_000, proposals::add);
        assertEquals(2, proposals.size());
    }

    @Test
    void marksVeryManyAllocationsInBatches() {
        store.tx().putLevel(1);
        drain(DrainSpec.atOnce());
        store.tx().putJob(JobFixture.row(WEB, 0));
        for (int i = 0; i < 600; i++) {
            store.tx().putAllocation(StateSamples.allocation(new AllocationId(1, i + 1), WEB, i, "n1", 1));
        }
        drainer.start(store.commit(index, 0), 0, proposals::add);
        assertEquals(
                List.of(256, 256, 88),
                proposals.stream()
                        .map(command ->
                                ((Command.MarkAllocations) command).ids().size())
                        .toList());
    }

    @Test
    void countsAReconnectingAllocationAndItsReplacementAsOne() {
        Job job = StateSamples.job("web", 4, 1);
        Allocation.Status serving = Allocation.Status.of(
                Allocation.DesiredStatus.RUN, Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY, "");
        History away = History.NONE.withStates(List.of(new History.ServerState(Allocation.ClientStatus.UNKNOWN, 0)), 0);
        store.tx().putLevel(1);
        drain(DrainSpec.withoutDeadline());
        store.tx().putNode(StateSamples.node("n2", "dc1", new Resources(6_000, 6_000, 180_000)), NodeStatus.READY, 1);
        store.tx().putJob(JobFixture.row(job, 0));
        for (int name = 0; name < 4; name++) {
            Allocation original = StateSamples.allocation(new AllocationId(1, 2L * name + 1), job, name, "n1", 1);
            Allocation next = StateSamples.allocation(new AllocationId(1, 2L * name + 2), job, name, "n2", 1);
            History replaced = away.withSuccessor(next.id(), null);
            store.tx()
                    .putAllocation(original.toBuilder()
                            .status(serving)
                            .history(replaced)
                            .build());
            store.tx().putAllocation(next.toBuilder().status(serving).build());
        }
        drainer.start(store.commit(index, 0), 0, proposals::add);
        assertEquals(List.of(new AllocationId(1, 1)), ((Command.MarkAllocations) proposals.get(0)).ids());
    }

    @Test
    void leavesTheSystemJobsThatADrainIgnores() {
        Job agent = StateSamples.job("agent", 1, 1).withType(JobType.SYSTEM);
        store.tx().putLevel(1);
        drain(DrainSpec.atOnce().ignoringSystemJobs());
        store.tx().putJob(JobFixture.row(agent, 0));
        store.tx().putAllocation(StateSamples.allocation(new AllocationId(1, 1), agent, 0, "n1", 1));
        drainer.start(store.commit(index, 0), 0, proposals::add);
        assertEquals(List.of(new Command.FinishDrain(List.of("n1"))), proposals);
    }

    private void drain(DrainSpec spec) {
        store.tx()
                .putDrains(
                        store.tx()
                                .putNode(
                                        StateSamples.node("n1", "dc1", new Resources(6_000, 6_000, 180_000)),
                                        NodeStatus.READY,
                                        1),
                        Eligibility.DRAINING,
                        Drains.NONE.begin(spec, 0),
                        1);
    }

    private void publish(long nowMs) {
        index++;
        drainer.published(store.commit(index, nowMs), nowMs, proposals::add);
    }
}
