package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.voteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.raft.core.CoreSettings.Times;
import dev.steppe.raft.core.RaftCore.Role;
import org.junit.jupiter.api.Test;

class ElectionTimeoutChosenTest {
    private static final long LEAST_NS = 1_000;
    private static final long MOST_NS = 4_000;
    private static final Times TIMES = new Times(100, LEAST_NS, MOST_NS, true);

    private static OneCore follower() {
        return OneCore.timed(TIMES, Quarantine.NONE).receives(append(2, 1, 0, 0));
    }

    private static OneCore leader(long chosenNs) {
        return OneCore.timed(TIMES, Quarantine.NONE)
                .step(new RaftInput.ElectionTimeoutChosen(LEAST_NS))
                .leadsAndHasCommitted()
                .step(new RaftInput.ElectionTimeoutChosen(chosenNs));
    }

    private static boolean answersAtOnce(OneCore server) {
        return server.step(new RaftInput.ReadRequested().set(7)).output.readCount() == 1;
    }

    @Test
    void startAtTheUpperBound() {
        OneCore server = OneCore.timed(TIMES, Quarantine.NONE);
        assertEquals(MOST_NS, server.core.electionMinNs());
        assertEquals(Role.FOLLOWER, server.waits(MOST_NS - 1).core.role());
        assertEquals(Role.PRE_CANDIDATE, server.waits(MOST_NS + 1).core.role());
    }

    /** The time-out is drawn between the chosen time and twice that, whatever the seed. */
    @Test
    void delayTheElectionOfAFollower() {
        for (long chosenNs : new long[] {1_000, 1_700, 3_999}) {
            OneCore server = follower().step(new RaftInput.ElectionTimeoutChosen(chosenNs));
            for (int attempt = 0; attempt < 50; attempt++) {
                server.receives(append(2, 1, 0, 0));
                long inNs = server.core.nextDeadlineNs() - server.nowNs;
                assertTrue(inNs >= chosenNs && inNs < 2 * chosenNs, chosenNs + ": " + inNs);
            }
            assertEquals(Role.FOLLOWER, server.waits(chosenNs - 1).core.role());
            assertEquals(Role.PRE_CANDIDATE, server.waits(chosenNs + 1).core.role());
        }
    }

    /** The time-out in progress is replaced. */
    @Test
    void takeEffectAtOnce() {
        OneCore server = follower();
        server.nowNs += 10;
        server.step(new RaftInput.ElectionTimeoutChosen(LEAST_NS));
        assertTrue(server.core.nextDeadlineNs() < server.nowNs + 2 * LEAST_NS);
        server.step(new RaftInput.ElectionTimeoutChosen(MOST_NS));
        assertTrue(server.core.nextDeadlineNs() >= server.nowNs + MOST_NS);
    }

    @Test
    void keepAFollowerFromVotingForOthers() {
        OneCore server =
                follower().step(new RaftInput.ElectionTimeoutChosen(3_000)).receives(append(2, 1, 0, 0));
        server.nowNs += 2_999;
        assertFalse(server.receives(voteRequest(3, 1, true, 0, 0)).granted());
        server.nowNs += 1;
        assertTrue(server.receives(voteRequest(3, 1, true, 0, 0)).granted());
    }

    @Test
    void limitHowLongALeaderStaysWithoutAMajority() {
        assertEquals(Role.LEADER, leader(3_000).waits(2_999).core.role());
        assertEquals(Role.FOLLOWER, leader(3_000).waits(3_000).core.role());
        assertEquals(Role.FOLLOWER, leader(LEAST_NS).waits(LEAST_NS).core.role());
    }

    /** Other members may have chosen the lower bound, and a lease must not last longer than their time-out. */
    @Test
    void neverExtendALeaseBeyondTheLowerBound() {
        OneCore server = leader(MOST_NS).sendsHeartbeat(2);
        server.nowNs += LEAST_NS - 2;
        assertTrue(answersAtOnce(server));
        server.nowNs += 1;
        assertFalse(answersAtOnce(server));
    }

    /** A candidate that uses the upper bound counts votes for twice that. */
    @Test
    void doNotShortenAQuarantine() {
        OneCore server = OneCore.timed(TIMES, Quarantine.DOUBTFUL).step(new RaftInput.ElectionTimeoutChosen(LEAST_NS));
        for (long passedNs = 500; passedNs < 4 * MOST_NS; passedNs += 500) {
            assertTrue(server.waits(500).core.isQuarantined(), passedNs + " ns");
        }
        server.waits(500).forcesHardState();
        assertFalse(server.core.isQuarantined());
    }

    @Test
    void stayWithinTheirBounds() {
        OneCore server = follower();
        assertThrows(InvariantBroken.class, () -> server.step(new RaftInput.ElectionTimeoutChosen(LEAST_NS - 1)));
        assertThrows(InvariantBroken.class, () -> server.step(new RaftInput.ElectionTimeoutChosen(MOST_NS + 1)));
        OneCore fixed = new OneCore(3, 1);
        assertThrows(InvariantBroken.class, () -> fixed.step(new RaftInput.ElectionTimeoutChosen(1_500)));
        assertEquals(OneCore.TIMES.electionMinNs(), OneCore.TIMES.bounded(1_500));
    }

    @Test
    void belongToTheState() {
        OneCore server = follower();
        long hash = server.core.stateHash();
        RaftCore copy = server.core.copy();
        assertEquals(hash, copy.stateHash());
        copy.step(new RaftInput.ElectionTimeoutChosen(LEAST_NS), server.nowNs, server.output);
        assertEquals(MOST_NS, server.core.electionMinNs());
        assertFalse(hash == copy.stateHash());
        assertEquals(LEAST_NS, copy.copy().electionMinNs());
    }
}
