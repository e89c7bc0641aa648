package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.raft.core.MemberStateHashes.Divergence;
import dev.steppe.raft.core.MemberStateHashes.DivergentMember;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which reports of state hashes are compared with each other, in a group of three voters. */
class HashReportsTest {
    private static final long MARK = StateHashHistory.STRIDE_COUNT;

    private final MemberStateHashes hashes = new MemberStateHashes();

    @Test
    void comparesLateReportsOfAnEarlierMarkAndNamesMembersInOrder() {
        take(MARK, 3, 7);
        take(MARK, 1, 5);
        take(2 * MARK, 1, 9);

        assertEquals(
                new Divergence(MARK, 0, false, List.of(member(1, 5), member(2, 6), member(3, 7))), take(MARK, 2, 6));
    }

    @Test
    void forgetsAllReportsWhenItIsCleared() {
        IntStream.of(1, 2, 3).forEach(id -> take(MARK, id, 5));

        hashes.clear();

        assertNull(take(MARK, 1, 5));
        assertNull(take(MARK, 2, 6));
        assertEquals(new Divergence(MARK, 6, true, List.of(member(1, 5))), take(MARK, 3, 6));
    }

    @Test
    void judgesEachOfAtMost15MembersOnce() {
        IntStream.rangeClosed(1, 13).forEach(id -> take(MARK, id, 5));
        assertEquals(List.of(member(14, 6)), take(MARK, 14, 6).members());

        assertNull(take(MARK, 14, 6));
        assertEquals(List.of(member(14, 6)), take(MARK, 15, 5).members());
        assertNull(take(MARK, 16, 7));
    }

    /** Members after the third are learners. */
    private Divergence take(long index, int memberId, long hash) {
        return hashes.take(index, new MemberStateHashes.Report().set(memberId, memberId <= 3, hash), 3);
    }

    private static DivergentMember member(int memberId, long hash) {
        return new DivergentMember(memberId, hash);
    }
}
