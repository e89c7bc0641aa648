package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.message.RaftMessage.AppendRequest;
import org.junit.jupiter.api.Test;

class ReadRulesTest {
    private static final long READ = 77;

    private static OneCore asks(OneCore server) {
        return server.step(new RaftInput.ReadRequested().set(READ));
    }

    private static long roundOf(OneCore server) {
        return ((AppendRequest) server.messageTo(2)).roundId();
    }

    @Test
    void refusesWhileItDoesNotLead() {
        OneCore server = asks(new OneCore(3, 4, 1));
        assertEquals(1, server.output.readCount());
        assertEquals(-1, server.output.readIndex(0));
    }

    @Test
    void waitsForARoundThatBeginsAfterTheRead() {
        OneCore server = new OneCore(3, 4, 1, 4).leadsAndHasCommitted();
        server.waits(OneCore.TIMES.heartbeatNs());
        long earlierRound = roundOf(server);
        asks(server);
        long round = roundOf(server);
        assertTrue(round > earlierRound);
        assertEquals(
                0,
                server.receives(server.agreedInRound(2, 3, earlierRound)).output.readCount());
        assertEquals(0, server.receives(server.agreedInRound(2, 3, 0)).output.readCount());
        server.receives(server.agreedInRound(2, 3, round));
        assertEquals(1, server.output.readCount());
        assertEquals(READ, server.output.readId(0));
        assertEquals(3, server.output.readIndex(0));
    }

    @Test
    void waitsForAnEntryOfItsOwnTermToBeCommitted() {
        OneCore server = new OneCore(3, 4, 1, 4).leads();
        asks(server);
        server.waits(OneCore.TIMES.heartbeatNs());
        long round = roundOf(server);
        server.receives(server.agreedInRound(2, 2, round));
        assertEquals(0, server.output.readCount());
        server.forces(3);
        server.receives(server.agreedInRound(2, 3, round));
        long laterRound = roundOf(server);
        assertEquals(0, server.output.readCount());
        server.receives(server.agreedInRound(2, 3, laterRound));
        assertEquals(3, server.output.readIndex(0));
    }

    @Test
    void needsAMajorityOfFive() {
        OneCore server = asks(new OneCore(5, 4, 1, 4).leadsAndHasCommitted());
        long round = roundOf(server);
        assertEquals(
                0, server.receives(server.agreedInRound(2, 3, round)).output.readCount());
        assertEquals(
                1, server.receives(server.agreedInRound(3, 3, round)).output.readCount());
    }

    @Test
    void combinesLaterReadsInOneRound() {
        OneCore server = asks(new OneCore(3, 4, 1, 4).leadsAndHasCommitted());
        long round = roundOf(server);
        assertEquals(0, asks(server).output.messageCount());
        assertEquals(0, asks(server).output.messageCount());
        server.receives(server.agreedInRound(2, 3, round));
        assertEquals(1, server.output.readCount());
        server.receives(server.agreedInRound(2, 3, roundOf(server)));
        assertEquals(2, server.output.readCount());
    }

    @Test
    void refusesEveryReadWhenItStepsDown() {
        OneCore server = asks(asks(new OneCore(3, 4, 1, 4).leadsAndHasCommitted()));
        server.waits(OneCore.TIMES.electionMinNs());
        assertEquals(2, server.output.readCount());
        assertEquals(-1, server.output.readIndex(1));
    }

    @Test
    void refusesReadsBeyondItsCapacity() {
        OneCore server = new OneCore(3, 4, 1, 4).leads();
        int refused = 0;
        for (int i = 0; i < 300; i++) {
            refused += asks(server).output.readCount();
        }
        assertEquals(300 - 256, refused);
    }

    @Test
    void answersAtOnceWithOneVoter() {
        OneCore server = new OneCore(1, 0).waits(0).forcesHardState().forces(1);
        assertEquals(1, asks(server).output.readIndex(0));
    }
}
