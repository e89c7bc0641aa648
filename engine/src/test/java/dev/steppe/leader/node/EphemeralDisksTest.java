package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.gateway.AwaitedDisk;
import dev.steppe.gateway.GatewayMessage.Disks;
import dev.steppe.gateway.GatewayMessage.Predecessors;
import dev.steppe.gateway.GatewayMessage.ReadDisks;
import dev.steppe.gateway.GatewayMessage.ReadPredecessors;
import dev.steppe.gateway.Predecessor;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Chains of allocations that replace each other; the first is on {@code n1}, all others on {@code n2}. */
final class EphemeralDisksTest {
    private static final Allocation.Status ENDED = NodeRows.stopped(ClientStatus.COMPLETE);

    private final NodeRows rows = new NodeRows();

    @ParameterizedTest
    @CsvSource({
        "RUN, PENDING, 1, of-n2",
        "RUN, RUNNING, 1, ",
        "RUN, FAILED, 1, ",
        "RUN, COMPLETE, 1, ",
        "STOP, COMPLETE, 1, ''",
        "STOP, LOST, 1, ''",
        "STOP, COMPLETE, 0, "
    })
    void keepsADiskWhileAReplacementIsToTakeItOver(DesiredStatus desired, ClientStatus client, int count, String heir) {
        StateView view =
                chain(job(count, true, false), ENDED, new Allocation.Status(desired, client, Health.UNKNOWN, ""));

        List<AwaitedDisk> awaited = heir == null ? List.of() : List.of(new AwaitedDisk(NodeRows.id(1), heir));
        assertEquals(new Disks(7, List.of(NodeRows.id(99)), awaited, 5), disks(view, 1, 2, 99));
        assertEquals("of-n2".equals(heir), EphemeralDisks.isAwaited(view.allocation(NodeRows.id(1)), view));
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1, false", "false, true, 1, true", "true, false, 8, true", "true, false, 9, false"})
    void followsUpToEightReplacementsOfAStickyOrMigratingDisk(
            boolean isSticky, boolean migrates, int endedCount, boolean isAwaited) {
        List<Allocation.Status> statuses = new ArrayList<>(Collections.nCopies(endedCount, ENDED));
        statuses.add(Allocation.Status.PENDING);
        StateView view = chain(job(1, isSticky, migrates), statuses.toArray(Allocation.Status[]::new));

        assertEquals(isAwaited ? 1 : 0, disks(view, 1).awaited().size());
        assertEquals(Math.min(8, endedCount), predecessors(view, endedCount + 1).size());
    }

    @Test
    void keepsEveryDiskInARegionThatMayStillBeRestored() {
        assertEquals(new Disks(7, List.of(), List.of(new AwaitedDisk(NodeRows.id(1), "")), 5), disks(rows.commit(), 1));
    }

    @Test
    void namesThePredecessorsBackToOneThatFailed() {
        StateView view = chain(
                job(1, true, true),
                ENDED,
                NodeRows.stopped(ClientStatus.FAILED),
                NodeRows.stopped(ClientStatus.LOST),
                NodeRows.running(ClientStatus.RUNNING, Health.HEALTHY),
                Allocation.Status.PENDING);

        assertEquals(
                List.of(
                        new Predecessor(NodeRows.id(3), "n2", "at-n2", true),
                        new Predecessor(NodeRows.id(2), "n2", "at-n2", false)),
                predecessors(view, 4));
        assertEquals(List.of(), predecessors(view, 5), "the predecessor of a canary still runs");
        assertEquals(List.of(), predecessors(view, 99));
    }

    private static Disks disks(StateView view, Integer... sequences) {
        List<AllocationId> ids = Stream.of(sequences).map(NodeRows::id).toList();
        return (Disks) EphemeralDisks.disks(new ReadDisks(7, "n1", ids), view, 5);
    }

    private static List<Predecessor> predecessors(StateView view, int sequence) {
        return ((Predecessors) EphemeralDisks.predecessors(new ReadPredecessors(7, NodeRows.id(sequence)), view))
                .predecessors();
    }

    private Job job(int count, boolean isSticky, boolean migrates) {
        Job plain = StateSamples.job("web", count, 10);
        GroupNeeds needs = new GroupNeeds(NetworkAsk.NONE, List.of(), isSticky, migrates);
        return rows.job(plain.withGroups(List.of(plain.groups().get(0).withNeeds(needs))));
    }

    private StateView chain(Job job, Allocation.Status... statuses) {
        IntStream.rangeClosed(1, statuses.length)
                .forEach(i -> rows.put(
                        i,
                        job,
                        i == 1 ? "n1" : "n2",
                        row -> row.status(statuses[i - 1])
                                .previous(i == 1 ? null : NodeRows.id(i - 1))
                                .history(History.NONE.withSuccessor(
                                        i == statuses.length ? null : NodeRows.id(i + 1), null))));
        return rows.commit();
    }
}
