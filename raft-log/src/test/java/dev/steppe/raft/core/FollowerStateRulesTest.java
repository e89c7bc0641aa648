package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.append;
import static dev.steppe.raft.core.OneCore.withEntries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import org.junit.jupiter.api.Test;

class FollowerStateRulesTest {
    @Test
    void storesNewEntriesAndRepliesOnlyWhenTheyAreForced() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(withEntries(append(2, 4, 2, 4), 4, 3));
        assertEquals(AppendSource.ARRIVED, server.output.appendSource());
        assertEquals(3, server.output.appendFirstIndex());
        assertEquals(5, server.output.appendLastIndex());
        assertEquals(0, server.output.messageCount());
        AppendReply reply = (AppendReply) server.forces(5).onlyMessage();
        assertEquals(5, reply.matchIndex());
        assertEquals(5, server.outgoingTo(2).afterForced());
    }

    @Test
    void repliesToARoundAtOnceWithTheForcedIndex() {
        OneCore server = new OneCore(3, 4, 1, 4);
        server.receives(withEntries(append(2, 4, 2, 4), 4, 3).round(17));
        AppendReply reply = (AppendReply) server.onlyMessage();
        assertEquals(2, reply.matchIndex());
        assertEquals(5, reply.storedIndex());
        assertEquals(17, reply.roundId());
    }

    @Test
    void delaysTheReplyUntilALaterTermIsForced() {
        OneCore server = new OneCore(3, 4, 1, 4).receives(append(2, 6, 2, 4).round(1));
        assertEquals(6, server.output.hardTerm());
        assertEquals(server.output.hardSequence(), server.outgoingTo(2).afterHardState());
    }

    @Test
    void reportsTheFirstMissingIndex() {
        AppendReply reply = (AppendReply)
                new OneCore(3, 4, 1, 4).receives(append(2, 4, 9, 4).round(1)).onlyMessage();
        assertFalse(reply.accepted());
        assertEquals(9, reply.refusedPrevIndex());
        assertEquals(3, reply.conflictIndex());
        assertEquals(0, reply.conflictTerm());
    }

    @Test
    void reportsTheFirstEntryOfAConflictingTerm() {
        OneCore server = new OneCore(3, 6, 1, 2, 2, 2).receives(append(2, 6, 4, 5));
        AppendReply reply = (AppendReply) server.onlyMessage();
        assertEquals(2, reply.conflictIndex());
        assertEquals(2, reply.conflictTerm());
        assertEquals(0, server.output.truncateFromIndex());
    }

    @Test
    void truncatesAtTheFirstConflictAndSkipsExistingEntries() {
        OneCore server = new OneCore(3, 6, 1, 2, 2, 2).receives(withEntries(append(2, 6, 1, 1), 2, 2));
        assertEquals(0, server.output.truncateFromIndex());
        server.receives(withEntries(append(2, 6, 3, 2), 5, 2));
        assertEquals(4, server.output.truncateFromIndex());
        assertEquals(4, server.output.appendFirstIndex());
        assertEquals(0, server.output.skipCount());
        assertEquals(5, server.core.logTerms().lastIndex());
    }

    @Test
    void skipsExistingEntries() {
        OneCore server = new OneCore(3, 6, 1, 2, 2).receives(withEntries(append(2, 6, 1, 1), 2, 5));
        assertEquals(2, server.output.skipCount());
        assertEquals(4, server.output.appendFirstIndex());
        assertEquals(6, server.output.appendLastIndex());
    }

    @Test
    void keepsEntriesAfterAnOldAppend() {
        OneCore server = new OneCore(3, 4, 1, 4, 4, 4).receives(withEntries(append(2, 4, 1, 1), 4, 1));
        assertEquals(0, server.output.truncateFromIndex());
        assertEquals(AppendSource.NONE, server.output.appendSource());
        assertEquals(4, server.core.logTerms().lastIndex());
    }

    @Test
    void commitsOnlyEntriesKnownToMatch() {
        OneCore server = new OneCore(3, 4, 1, 2, 2, 2);
        server.receives(append(2, 4, 2, 2).after(2, 2, 4));
        assertEquals(2, server.core.commitIndex());
        assertEquals(2, server.output.applyUpTo());
    }

    @Test
    void neverLowersItsCommitIndex() {
        OneCore server = new OneCore(3, 4, 1, 2, 2, 2);
        server.receives(append(2, 4, 4, 2).after(4, 2, 4));
        server.receives(append(2, 4, 4, 2).after(4, 2, 1));
        assertEquals(4, server.core.commitIndex());
        assertEquals(0, server.output.applyUpTo());
    }

    @Test
    void ignoresForceFromBeforeATruncation() {
        OneCore server = new OneCore(3, 6, 1, 2, 2).receives(withEntries(append(2, 6, 1, 1), 5, 2));
        assertEquals(2, server.output.truncateFromIndex());
        server.step(new RaftInput.Forced().set(3, 0));
        assertEquals(1, server.core.forcedIndex());
        assertEquals(0, server.output.messageCount());
        server.step(new RaftInput.Forced().set(3, 1));
        assertEquals(3, ((AppendReply) server.onlyMessage()).matchIndex());
    }

    @Test
    void acknowledgesToANewLeaderOnlyEntriesKnownToMatch() {
        OneCore server = new OneCore(3, 4, 1)
                .receives(withEntries(append(2, 4, 1, 1), 4, 2))
                .forces(3);
        assertEquals(3, ((AppendReply) server.onlyMessage()).matchIndex());
        server.receives(append(3, 5, 1, 1).round(9));
        assertEquals(1, ((AppendReply) server.onlyMessage()).matchIndex());
    }

    @Test
    void repliesToAnOldLeaderWithTheLaterTermAndKeepsItsTimer() {
        OneCore server = new OneCore(3, 6, 1, 2);
        long deadlineNs = server.core.nextDeadlineNs();
        server.receives(append(2, 5, 2, 2));
        assertEquals(6, server.onlyMessage().term());
        assertEquals(deadlineNs, server.core.nextDeadlineNs());
    }

    /** The sender may lead the later term with a new directory, whose rounds count from the start. */
    @Test
    void confirmsARoundInARefusalOnlyIfTheRequestIsOfItsTerm() {
        OneCore server = new OneCore(3, 6, 1, 2);
        AppendReply toEarlier =
                (AppendReply) server.receives(append(2, 5, 9, 5).round(17)).onlyMessage();
        assertFalse(toEarlier.accepted());
        assertEquals(0, toEarlier.roundId());

        AppendReply toCurrent =
                (AppendReply) server.receives(append(2, 6, 9, 5).round(17)).onlyMessage();
        assertFalse(toCurrent.accepted());
        assertEquals(17, toCurrent.roundId());
    }

    @Test
    void stopsWhenALeaderContradictsACommittedEntry() {
        OneCore first = new OneCore(3, 4, 1, 2).receives(append(2, 4, 2, 2).after(2, 2, 2));
        assertThrows(InvariantBroken.class, () -> first.receives(append(2, 4, 2, 3)));
        OneCore second = new OneCore(3, 4, 1, 2).receives(append(2, 4, 2, 2).after(2, 2, 2));
        assertThrows(InvariantBroken.class, () -> second.receives(withEntries(append(2, 4, 1, 1), 4, 1)));
    }

    @Test
    void stopsWhenAnotherLeadsItsTerm() {
        OneCore server = new OneCore(3, 4, 1).leads();
        assertThrows(InvariantBroken.class, () -> server.receives(append(2, 5, 1, 1)));
    }

    @Test
    void knowsItsLeader() {
        OneCore server = new OneCore(3, 4, 1).receives(append(2, 4, 1, 1));
        assertEquals(2, server.core.leaderId());
        assertTrue(server.output.roleChanged());
        assertFalse(server.receives(append(2, 4, 1, 1)).output.roleChanged());
    }
}
