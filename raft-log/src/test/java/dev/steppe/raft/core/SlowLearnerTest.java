package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.server;
import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

/**
 * A leader under load with two near voters, and a learner behind a link with a delay and a bandwidth. A heartbeat
 * interval is 100 ns, and the shortest election time-out 1,000 ns.
 */
final class SlowLearnerTest {
    private static final int LEARNER = 4;
    private static final long TICK_NS = 10;
    private static final long LONG_NS = 30_000;

    private final OneCore leader = new OneCore(
                    voters(3).withLearner(server(LEARNER)).pinned(1, OneCore.DIRECTORY),
                    Quarantine.NONE,
                    CoreSettings.NO_LEASE,
                    4,
                    1,
                    4)
            .leadsAndHasCommitted();
    private final ArrayDeque<Delivery> replies = new ArrayDeque<>();

    private long roundTripNs;
    private long bytesPerNs = 1_000_000;
    private int entryBytes = 1_000;
    private long entryEveryNs = 50;
    private boolean hasReads;
    private boolean isLinkCut;

    private long linkFreeNs;
    private long learnerIndex = 2;
    private long sentEntryCount;
    private long roundId;

    private record Delivery(long dueNs, AppendReply reply) {}

    @Test
    void promotesALearnerWhoseRoundTripSpansSeveralHeartbeats() {
        roundTripNs = 500;
        assertTrue(isPromotedWithin(LONG_NS));
    }

    @Test
    void promotesALearnerWhileReadsStartRoundsMuchFasterThanItConfirmsThem() {
        roundTripNs = 800;
        hasReads = true;
        assertTrue(isPromotedWithin(LONG_NS));
    }

    @Test
    void promotesALearnerWhoseEntriesEachTakeSeveralHeartbeatsToSend() {
        roundTripNs = 110;
        entryBytes = 200_000;
        bytesPerNs = 500;
        entryEveryNs = 600;
        run(LONG_NS);
        assertTrue(isPromotedWithin(LONG_NS));
    }

    @Test
    void sendsEntriesOnlyOnceOverALinkThatLosesNone() {
        roundTripNs = 900;
        entryEveryNs = 2_000;
        run(LONG_NS);
        long entryCount = leader.core.logTerms().lastIndex() - 2;
        assertTrue(learnerIndex >= entryCount, "the learner follows");
        assertTrue(sentEntryCount <= entryCount + 1, sentEntryCount + " sent of " + entryCount);
    }

    @Test
    void refusesALearnerOnceItsLinkCarriesLessThanTheLoadAndPromotesItWhenTheLoadFalls() {
        roundTripNs = 20;
        run(1_000);
        bytesPerNs = 10;
        run(3_000);
        assertFalse(isPromotedWithin(LONG_NS));

        entryEveryNs = 1_000;
        assertTrue(isPromotedWithin(3 * LONG_NS));
    }

    @Test
    void refusesALearnerThatRepliesLaterThanAnElectionTimeout() {
        roundTripNs = 1_200;
        assertFalse(isPromotedWithin(LONG_NS));
    }

    @Test
    void commitsWithoutADistantLearnerAndResendsWhatItsLinkHasLost() {
        roundTripNs = 500;
        run(2_000);
        isLinkCut = true;
        run(LONG_NS);
        long lastIndex = leader.core.logTerms().lastIndex();
        assertEquals(lastIndex, leader.core.commitIndex());

        isLinkCut = false;
        entryEveryNs = 1_000;
        run(LONG_NS);
        assertTrue(learnerIndex > lastIndex, learnerIndex + " of " + lastIndex);
    }

    private boolean isPromotedWithin(long durationNs) {
        for (long passedNs = 0; passedNs < durationNs; passedNs += TICK_NS) {
            run(TICK_NS);
            leader.changes(leader.core.membership().promoted(LEARNER));
            if (leader.output.membershipVerdict() != MembershipVerdict.NOT_CAUGHT_UP) {
                assertEquals(MembershipVerdict.ACCEPTED, leader.output.membershipVerdict());
                return true;
            }
            transmit();
        }
        return false;
    }

    private void run(long durationNs) {
        for (long passedNs = 0; passedNs < durationNs; passedNs += TICK_NS) {
            leader.waits(TICK_NS);
            transmit();
            if (leader.nowNs % entryEveryNs == 0) {
                step(new RaftInput.Proposed().set(1, entryBytes));
            }
            if (hasReads) {
                step(new RaftInput.ReadRequested().set(leader.nowNs));
            }
            long lastIndex = leader.core.logTerms().lastIndex();
            step(new RaftInput.Forced().set(lastIndex, leader.core.truncationCount()));
            step(new RaftInput.Arrived(leader.agreedInRound(2, lastIndex, roundId)));
            step(new RaftInput.Arrived(leader.agreedInRound(3, lastIndex, roundId)));
            while (!replies.isEmpty() && replies.getFirst().dueNs() <= leader.nowNs) {
                step(new RaftInput.Arrived(replies.removeFirst().reply()));
            }
        }
    }

    private void step(RaftInput input) {
        leader.step(input);
        transmit();
    }

    /** The link keeps the order of messages, so the learner's reply to each is known when it is sent. */
    private void transmit() {
        for (AppendRequest request : leader.appendsTo(LEARNER)) {
            roundId = Math.max(roundId, request.roundId());
            sentEntryCount += request.entryCount();
            if (!isLinkCut) {
                linkFreeNs = Math.max(linkFreeNs, leader.nowNs) + (long) request.entryCount() * entryBytes / bytesPerNs;
                replies.addLast(new Delivery(linkFreeNs + roundTripNs, replyTo(request)));
            }
        }
    }

    private AppendReply replyTo(AppendRequest request) {
        if (request.prevIndex() > learnerIndex) {
            return leader.agreedInRound(LEARNER, 0, request.roundId())
                    .refusing(request.prevIndex(), learnerIndex + 1, 0);
        }
        learnerIndex = Math.max(learnerIndex, request.lastIndex());
        return leader.agreedInRound(LEARNER, learnerIndex, request.roundId());
    }
}
