package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.metrics.StateUsage;
import dev.steppe.model.job.Opaque;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leadership begins at time 0 and entry 90. */
final class EarlyCollectionTest {
    private final StateStore store = new StateStore();
    private long budgetBytes = StateBudget.UNLIMITED;
    private final EarlyCollection early = new EarlyCollection(() -> budgetBytes);
    private StateView view;

    @BeforeEach
    void lead() {
        store.tx().putKeyValue("a", Opaque.of(new byte[8_000]), 1);
        view = store.commit(90, 0);
        early.start(view, 0);
    }

    @Test
    void beginsAboveTwoThirdsOfTheBudget() {
        budgetBytes = view.sizeBytes() * 3 / 2;
        assertEquals(view.sizeBytes(), StateUsage.collectionMarkOf(budgetBytes));
        assertNull(early.begin(view, 0));

        budgetBytes -= 3;
        assertNotNull(early.begin(view, 0));
    }

    @Test
    void takesAThirdOfTheRemainingHistoryUpToAnEntryThatIsTwoSecondsOld() {
        budgetBytes = 1;
        early.onTime(view, 1_999);
        assertEquals(0, early.begin(view, 1_999).cutoffIndex());
        view = store.commit(150, 0);
        early.onTime(view, 2_000);

        List<Long> cutoffs = new ArrayList<>();
        for (int pass = 0; pass < 3; pass++) {
            cutoffs.add(early.begin(view, 2_000).cutoffIndex());
            early.end(EarlyCollection.Result.COLLECTED, 2_000);
        }

        assertEquals(List.of(51L, 85L, 90L), cutoffs);
        assertNull(early.begin(view, 3_999));
        early.onTime(view, 4_000);
        assertEquals(new EarlyCollection.Pass(111, false), early.begin(view, 4_000));
    }

    @Test
    void restsFourTimesAsLongAsAPassTookThatFoundAllHistoryGone() {
        budgetBytes = 1;
        early.begin(view, 100);
        early.end(EarlyCollection.Result.COLLECTED, 1_100);

        assertNull(early.begin(view, 5_099));
        assertNotNull(early.begin(view, 5_100));
    }

    @ParameterizedTest
    @CsvSource({"COLLECTED, 51", "FOUND_NOTHING, 90"})
    void takesAllHistoryForAWaitingRequestAfterAPassThatFoundNothing(EarlyCollection.Result result, long cutoffIndex) {
        early.onTime(view, 2_000);
        early.demand();
        assertEquals(31, early.begin(view, 2_000).cutoffIndex());
        early.end(result, 2_000);
        assertNull(early.begin(view, 2_000));

        early.demand();

        assertEquals(cutoffIndex, early.begin(view, 2_000).cutoffIndex());
    }

    @ParameterizedTest
    @CsvSource({"0, false", "-1, true"})
    void followsAPurgeOnlyAboveAnEighthOfTheBudget(long moreBytes, boolean isFollowed) {
        budgetBytes = 8 * view.sizeBytes() + moreBytes;

        early.onPurge(view, 100);

        assertNull(early.begin(view, 10_099));
        assertEquals(isFollowed ? new EarlyCollection.Pass(0, true) : null, early.begin(view, 10_100));
        assertNull(early.begin(view, 90_000));
    }

    @Test
    void followsTheFirstAndTheLastOfSeveralPurges() {
        budgetBytes = 4 * view.sizeBytes();
        early.onPurge(view, 100);
        budgetBytes = StateBudget.UNLIMITED;
        early.onPurge(view, 3_000);

        assertEquals(
                List.of(true, false, true, false),
                Stream.of(10_100, 12_999, 13_000, 90_000)
                        .map(nowMs -> early.begin(view, nowMs) != null)
                        .toList());
    }

    @Test
    void findsAStateFullOnlyWhenItsBudgetShrinks() {
        budgetBytes = LongStream.iterate(view.sizeBytes(), bytes -> bytes + 1)
                .filter(bytes -> StateUsage.admissionMarkOf(bytes) == view.sizeBytes())
                .findFirst()
                .orElseThrow();
        early.onTime(view, 0);
        store.tx().putKeyValue("b", Opaque.NONE, 91);
        view = store.commit(91, 0);
        early.onTime(view, 0);
        assertEquals(0, early.foundFullIndex());

        budgetBytes--;
        early.onTime(view, 0);

        assertEquals(91, early.foundFullIndex());
    }
}
