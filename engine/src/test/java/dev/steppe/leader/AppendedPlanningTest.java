package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.SteppedCluster.Server;
import dev.steppe.model.job.JobKey;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.StateView;
import dev.steppe.waiting.Eventually;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader plans on entries that are only appended, and shows them to nobody. Its node has room for eight. */
final class AppendedPlanningTest {
    private static final JobKey FIRST = JobKey.of("first");
    private static final JobKey SECOND = JobKey.of("second");

    private SteppedCluster region;
    private Server leader;

    @AfterEach
    void close() {
        region.close();
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 2"})
    void placesAJobAfterOneCommit(boolean isSpeculative, int expectedCommitCount) throws OperatingFault {
        open(isSpeculative);
        leader.submit(ServerFixture.job(FIRST, 3));
        leader.work();
        int commitCount = 0;
        while (leader.view().allocationCountOf(FIRST) < 3) {
            assertTrue(++commitCount < 10, "never placed");
            region.hop(); // To the followers.
            region.hop(); // And back.
        }
        assertEquals(expectedCommitCount, commitCount);
    }

    @Test
    void showsNothingBeforeTheCommit() throws OperatingFault {
        open(true);
        StateView before = leader.view();
        leader.submit(ServerFixture.job(FIRST, 3));
        leader.work();
        assertEquals(before.index() + 2, leader.lastIndex(), "the job and its plan");
        assertEquals(before, leader.view());
        assertEquals(List.of(), leader.responses);
        region.settledLeader();
        assertInstanceOf(GatewayMessage.Accepted.class, leader.responses.get(0));
    }

    @Test
    void plansOnUncommittedNodesAndPlans() throws OperatingFault {
        open(true);
        leader.submit(ServerFixture.job(FIRST, 5));
        leader.work();
        leader.propose(new Command.RegisterNodes(List.of(ServerFixture.node("n2"))));
        leader.submit(ServerFixture.job(SECOND, 11));
        leader.work();
        region.hop();
        region.hop();
        assertEquals(5, leader.view().allocationCountOf(FIRST));
        assertEquals(11, leader.view().allocationCountOf(SECOND));
    }

    @Test
    void showsTheQueueOfCommittedViewsOnly() throws OperatingFault {
        open(true);
        leader.submit(ServerFixture.job(FIRST, 9));
        region.until(() -> leader.leader.queueView() != null);
        region.settledLeader();
        leader.propose(new Command.RegisterNodes(List.of(ServerFixture.node("n2"))));
        leader.work();
        assertNotNull(leader.leader.queueView());
        assertEquals(1, leader.leader.queueView().view().nodeCount());
        region.until(() -> leader.leader.queueView() == null);
        assertEquals(9, leader.view().allocationCountOf(FIRST));
    }

    @Test
    void forgetsTruncatedEntriesAndPlansWithoutThem() throws OperatingFault {
        open(true);
        Server deposed = leader;
        region.isolate(deposed);
        deposed.submit(ServerFixture.job(FIRST, 8));
        region.until(() -> !deposed.leads() && region.servers.stream().anyMatch(Server::leads));
        region.heal();
        Server successor = region.settledLeader();
        assertNotSame(deposed, successor);
        assertInstanceOf(GatewayMessage.Unknown.class, deposed.responses.get(0));
        deposed.views.forEach(view -> assertNull(view.job(FIRST)));
        assertEquals(successor.view().stateHash(), deposed.view().stateHash());

        transfer(successor, deposed);
        deposed.submit(ServerFixture.job(SECOND, 8));
        region.until(() -> successor.view().allocationCountOf(SECOND) == 8);
        region.settledLeader();
        assertEquals(successor.view().stateHash(), deposed.view().stateHash());
    }

    @Test
    void keepsItsStateIfTheNextLeaderCommitsItsEntries() throws OperatingFault {
        open(true);
        leader.submit(ServerFixture.job(SECOND, 1));
        region.until(() -> leader.view().allocationCountOf(SECOND) == 1);
        region.settledLeader();
        leader.submit(ServerFixture.job(FIRST, 3));
        leader.work();
        region.servers.forEach(server -> region.mute(server, leader));
        region.until(() -> !leader.leads() && region.servers.stream().anyMatch(Server::leads));
        assertNull(leader.view().job(FIRST));
        int seenCount = leader.views.size();
        region.heal();
        region.settledLeader();
        StateView submitted = leader.views.get(seenCount);
        assertNotNull(submitted.job(FIRST));
        assertEquals(0, submitted.allocationCountOf(FIRST), "the view that the planner had, not one of a replay");
        assertEquals(3, leader.view().allocationCountOf(FIRST));
    }

    /** The state after the rollback shares no page with the one before. */
    @Test
    void releasesTheStateThatItHasRolledBack() throws OperatingFault {
        open(true);
        leader.submit(ServerFixture.job(SECOND, 1));
        region.until(() -> leader.view().allocationCountOf(SECOND) == 1);
        region.settledLeader();
        WeakReference<Object> nodes =
                new WeakReference<>(leader.view().nodes().page(0).nodeClass());
        region.isolate(leader);
        leader.submit(ServerFixture.job(FIRST, 7));
        region.until(() -> !leader.leads() && region.servers.stream().anyMatch(Server::leads));
        region.heal();
        region.settledLeader();
        leader.views.clear();
        Eventually.holds("the former state to be collected", () -> {
            System.gc();
            return nodes.get() == null;
        });
    }

    /** Only the former leader can win, as it has the longest log and the third server is away. */
    @Test
    void defersNoElectionForABatchThatIsCommittedInPart() throws OperatingFault {
        open(true);
        List<Server> followers =
                region.servers.stream().filter(server -> !server.leads()).toList();
        Server follower = followers.get(0);
        region.isolate(followers.get(1));
        long index = leader.lastIndex();
        leader.propose(new Command.RegisterNodes(List.of(ServerFixture.node("n2"))));
        leader.workWithout("apply");
        region.deliver();
        region.mute(leader, follower);
        leader.propose(new Command.RegisterNodes(List.of(ServerFixture.node("n3"))));
        leader.workWithout("apply");
        region.until(() -> !leader.leads());
        assertEquals(index + 1, leader.node.status().indexes().commitIndex());
        assertEquals(index, leader.view().index());

        region.reconnect(leader, follower);
        int electionMs = region.until(leader::leads);
        assertTrue(electionMs < 3 * RaftConfig.Timing.DEFAULT.electionMinMs(), electionMs + " simulated ms");
        region.until(() -> leader.view().nodeCount() == 3);
    }

    private void open(boolean isSpeculative) throws OperatingFault {
        region = new SteppedCluster(isSpeculative);
        leader = region.settledLeader();
        leader.propose(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
        region.until(() -> leader.view().nodeCount() == 1 && leader.view().level() > 0);
        region.settledLeader();
        leader.responses.clear();
    }

    private void transfer(Server from, Server to) {
        ProposeVerdict verdict = from.node.transferLeadership(to.node.status().memberId(), new ChangeListener() {
            @Override
            public void onDone() {}

            @Override
            public void onRefused(String reason) {}

            @Override
            public void onUnknown(String reason) {}
        });
        assertEquals(ProposeVerdict.ACCEPTED, verdict);
        region.until(to::leads);
        region.settledLeader();
    }
}
