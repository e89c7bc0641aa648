package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.InvariantBroken;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compaction and truncation of the terms and memberships of a log. A stride is 100 bytes. */
class LogCutsTest {
    @Test
    void knowsTheTermsAndLengthsAfterItsNewBase() {
        LogTerms terms = upTo(6);

        terms.compact(3);
        terms.compact(3);

        assertEquals(List.of(2L, 3L, 3L), List.of(terms.termAt(3), terms.termAt(4), terms.termAt(6)));
        assertEquals(100, terms.bytesBetween(3, 5));
        assertEquals(40, terms.bytesBetween(5, 6));
        assertEquals(0, terms.bytesBetween(0, 3));
        assertEquals(0, terms.bytesBetween(6, 6));
        assertEquals(5, terms.messageLastIndex(4));
        assertThrows(InvariantBroken.class, () -> terms.runFirstIndex(3));
    }

    @Test
    void beginsItsFirstRunAfterTheBase() {
        LogTerms terms = upTo(6);

        terms.compact(4);

        assertEquals(5, terms.runFirstIndex(6));
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 4, 5, 6})
    void keepsNoTraceOfCompactedEntries(long baseIndex) {
        LogTerms terms = upTo(6);
        LogTerms other = new LogTerms(100);
        other.append(2, 3, 300);
        other.append(3, 2, 100);
        other.append(3, 1, 40);
        assertNotEquals(other.fold(0), terms.fold(0));

        terms.compact(baseIndex);
        other.compact(baseIndex);

        assertEquals(other.fold(0), terms.fold(0));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 5, 6})
    void keepsNoTraceOfTruncatedEntries(long keptIndex) {
        LogTerms terms = upTo(6);

        terms.truncateAfter(keptIndex);

        assertEquals(upTo(keptIndex).fold(0), terms.fold(0));
    }

    @Test
    void cutsDownToTheBaseAndNoFurther() {
        LogTerms terms = upTo(6);
        terms.truncateAfter(0);
        assertEquals(List.of(0L, 0L), List.of(terms.lastIndex(), terms.lastTerm()));

        assertThrows(InvariantBroken.class, () -> terms.truncateAfter(-1));
        assertThrows(InvariantBroken.class, () -> terms.truncateAfter(1));
        assertThrows(InvariantBroken.class, () -> terms.compact(1));
    }

    @ParameterizedTest
    @CsvSource({"0, 4", "150, 3", "151, 2"})
    void endsAMessageBeforeAnAppendThatWouldExceedTwoStrides(long appendedBytes, long lastIndex) {
        LogTerms terms = upTo(1);
        terms.append(1, 1, 50);
        terms.append(1, 1, appendedBytes);
        terms.append(1, 1, 1);

        assertEquals(lastIndex, terms.messageLastIndex(2));
    }

    @Test
    void remembersAnyNumberOfTerms() {
        LogTerms terms = new LogTerms(100);
        LongStream.rangeClosed(1, 70).forEach(term -> terms.append(term, 2, 100));

        LongStream.rangeClosed(1, 70).forEach(term -> assertEquals(2 * term, terms.lastIndexOfTermUpTo(term)));
    }

    @Test
    void keepsTheMembershipAtTheBaseAndThoseAfterIt() {
        MembershipHistory history = fourMemberships();

        history.compact(5);

        assertEquals(List.of(voters(3), voters(4)), List.of(history.at(5), history.at(6)));
        assertThrows(InvariantBroken.class, () -> history.at(3));
    }

    @Test
    void countsEachTruncatedMembershipAsAChangeAndKeepsTheFirst() {
        MembershipHistory history = fourMemberships();
        history.compact(2);

        history.truncateAfter(1);

        assertEquals(voters(2), history.latest());
        assertEquals(6, history.changeCount());
    }

    private static MembershipHistory fourMemberships() {
        return new MembershipHistory(0, voters(1))
                .push(2, voters(2))
                .push(4, voters(3))
                .push(6, voters(4));
    }

    /** Entries of the terms 1, 1, 2, 3, 3, 3; strides end at the entries 1, 2, 3 and 5. */
    private static LogTerms upTo(long lastIndex) {
        int[][] appends = {{1, 1, 100}, {1, 1, 100}, {2, 1, 100}, {3, 2, 100}, {3, 1, 40}};
        LogTerms terms = new LogTerms(100);
        for (int i = 0; terms.lastIndex() < lastIndex; i++) {
            terms.append(appends[i][0], appends[i][1], appends[i][2]);
        }
        return terms;
    }
}
