package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.api.ChangeWords;
import dev.steppe.raft.node.InvokedGroup.Server;
import dev.steppe.runtime.Signals;
import dev.steppe.runtime.WakeableAgent;
import org.junit.jupiter.api.Test;

/** The agents of an idle member may sleep for long, so they are woken for work and know their deadlines. */
class SleepingAgentsTest {
    private static WakeableAgent agent(Server server, String role) {
        return (WakeableAgent) server.node.agents().stream()
                .filter(agent -> agent.roleName().equals(role))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theLogAgentIsWokenForANewTerm() {
        InvokedGroup group = new InvokedGroup(3, 25);
        Server follower = group.follower();
        group.agree();
        long term = follower.node.status().term();
        Signals.take(agent(follower, "log"));

        group.leader().node.transferLeadership(follower.id, new ChangeWords());
        for (int round = 0; round < 200 && follower.node.status().term() == term; round++) {
            InvokedGroup.work(agent(follower, "consensus"));
            group.roundBeside(follower);
        }

        assertEquals(term + 1, follower.node.status().term());
        assertTrue(Signals.take(agent(follower, "log")));
    }

    @Test
    void aLeaderSleepsUntilItsNextHeartbeat() {
        Server leader = new InvokedGroup(3, 25).leader();

        assertTrue(agent(leader, "consensus").untilDueNs()
                < leader.node.status().timing().electionTimeoutMs() * 500_000);
    }

    @Test
    void theHeartbeatsOfALeaderWithoutOtherMembersAreNoWork() throws Exception {
        InvokedGroup group = new InvokedGroup(1, 25);
        WakeableAgent consensus = agent(group.leader(), "consensus");
        while (group.leader().node.doWork() > 0) {
            group.round();
        }

        consensus.doWork();
        group.clock.advanceNs(10_000_000_000L);

        assertEquals(0, consensus.doWork());
        assertEquals(Long.MAX_VALUE, consensus.untilDueNs());
    }
}
