package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.raft.core.MemberStateHashes.Divergence;
import dev.steppe.raft.core.MemberStateHashes.DivergentMember;
import dev.steppe.raft.core.MemberStateHashes.Report;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberStateHashesTest {
    private static final long MARK = StateHashHistory.STRIDE_COUNT;

    private final MemberStateHashes hashes = new MemberStateHashes();
    private final Report report = new Report();

    private Divergence voter(int memberId, long index, long hash) {
        return hashes.take(index, report.set(memberId, true, hash), 3);
    }

    @Test
    void reportsNothingWhileAllAgree() {
        assertNull(voter(1, MARK, 5));
        assertNull(voter(2, MARK, 5));
        assertNull(voter(3, MARK, 5));
    }

    @Test
    void waitsForAMajorityBeforeItReportsAMember() {
        assertNull(voter(1, MARK, 5));
        assertNull(voter(2, MARK, 6), "one against one");
        Divergence divergence = voter(3, MARK, 5);
        assertEquals(new Divergence(MARK, 5, true, List.of(new DivergentMember(2, 6))), divergence);
    }

    @Test
    void reportsALateMemberToo() {
        voter(1, MARK, 5);
        voter(3, MARK, 5);
        Divergence divergence = voter(2, MARK, 7);
        assertNotNull(divergence);
        assertEquals(List.of(new DivergentMember(2, 7)), divergence.members());
    }

    @Test
    void countsOnlyVotersButReportsLearnersToo() {
        voter(1, MARK, 5);
        assertNull(hashes.take(MARK, report.set(8, false, 6), 3));
        assertNull(hashes.take(MARK, report.set(9, false, 6), 3), "learners are no majority");
        Divergence divergence = voter(2, MARK, 5);
        assertNotNull(divergence);
        assertEquals(List.of(new DivergentMember(8, 6), new DivergentMember(9, 6)), divergence.members());
    }

    @Test
    void reportsThatThereIsNoMajorityOnceEveryVoterHasReported() {
        voter(1, MARK, 5);
        assertNull(voter(2, MARK, 6));
        Divergence divergence = voter(3, MARK, 7);
        assertNotNull(divergence);
        assertFalse(divergence.hasMajority());
        assertEquals(3, divergence.members().size());
    }

    @Test
    void comparesNoHashesOfDifferentKinds() {
        assertNull(voter(1, MARK, 5));
        assertNull(hashes.take(MARK, report.set(2, true, 6).hashedAs(1), 3));
        assertNull(voter(3, MARK, 5));
        assertNull(hashes.take(MARK, report.set(8, false, 5).hashedAs(1), 3));
        Divergence divergence = hashes.take(MARK, report.set(9, false, 7), 3);
        assertEquals(new Divergence(MARK, 5, true, List.of(new DivergentMember(9, 7))), divergence);
    }

    @Test
    void reportsNoMemberWithAnotherHashKind() {
        assertNull(hashes.take(MARK, report.set(1, true, 5).hashedAs(1), 3));
        assertNull(voter(2, MARK, 6));
        Divergence divergence = voter(3, MARK, 7);
        assertEquals(
                new Divergence(MARK, 0, false, List.of(new DivergentMember(2, 6), new DivergentMember(3, 7))),
                divergence);
    }

    @Test
    void keepsTheFirstHashOfAMemberAndDropsOldMarks() {
        voter(1, MARK, 5);
        assertNull(voter(1, MARK, 6), "a repeated report");
        assertNull(voter(2, 17 * MARK, 1), "takes the place of the first mark");
        assertNull(voter(2, MARK, 9));
        assertNull(voter(3, MARK, 9), "a mark that is not kept");
    }

    @Test
    void keepsTheLastHashesByMark() {
        StateHashHistory history = new StateHashHistory();
        assertFalse(history.has(0));
        for (int i = 1; i <= 70; i++) {
            history.note(i * MARK, i);
        }
        assertEquals(70, history.hashAt(70 * MARK));
        assertTrue(history.has(7 * MARK));
        assertFalse(history.has(6 * MARK));
        assertEquals(7, history.hashAt(7 * MARK));
        assertThrows(InvariantBroken.class, () -> history.hashAt(6 * MARK));
        assertThrows(InvariantBroken.class, () -> history.note(70 * MARK, 1));
        assertThrows(InvariantBroken.class, () -> history.note(71 * MARK + 1, 1));
    }
}
