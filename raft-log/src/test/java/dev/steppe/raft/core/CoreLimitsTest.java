package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both sides of the limits of the core's settings, queues and measurements. */
class CoreLimitsTest {
    private static final long MS = 1_000_000;

    @ParameterizedTest
    @CsvSource({
        "1, 1, 1, true",
        "127, 1, 1, true",
        "0, 1, 1, false",
        "128, 1, 1, false",
        "1, 0, 1, false",
        "1, 1, 0, false"
    })
    void aMemberHasAnIdAnIncarnationAndAWindow(int memberId, long incarnation, int windowBytes, boolean isValid) {
        assertValid(isValid, () -> new CoreSettings(memberId, 0, incarnation, OneCore.TIMES, windowBytes, 0));
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 3, true", "0, 2, 3, false", "5, 10, 11, true", "5, 9, 11, false", "5, 10, 10, false"})
    void anElectionTimeOutIsARangeFromTwoHeartbeatsOn(long heartbeatNs, long minNs, long maxNs, boolean isValid) {
        assertValid(isValid, () -> new CoreSettings.Times(heartbeatNs, minNs, maxNs));
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 1, true", "0, 1, 1, false", "1, 0, 1, false", "1, 1, 0, false"})
    void aSnapshotHasAnIndexATermAndBytes(long index, long term, long totalBytes, boolean isValid) {
        assertValid(isValid, () -> new StoredSnapshot(index, term, totalBytes, voters(1)));
    }

    @ParameterizedTest
    @CsvSource({"1, 1, true", "0, 1, false", "2, 1, false"})
    void theBoundsOfAChosenTimeOutArePositiveAndInOrder(long lowestNs, long highestNs, boolean isValid) {
        assertValid(isValid, () -> new ElectionTimeoutRule(lowestNs, highestNs));
    }

    @ParameterizedTest
    @CsvSource({
        "10, 2030000, 1, 21",
        "10, 2000000, 1, 20",
        "100, 5000000, 1000, 50",
        "100, 5000000, 999, 100",
        "100, 5000001, 1000, 100"
    })
    void choosesWholeMillisecondsAndFallsOnlyByHalfAfter1000Broadcasts(
            long currentMs, long broadcastNs, long count, long chosenMs) {
        ElectionTimeoutRule rule = new ElectionTimeoutRule(10 * MS, 1_000 * MS);

        assertEquals(chosenMs * MS, rule.chosenNs(currentMs * MS, latency(count, broadcastNs), true));
    }

    @ParameterizedTest
    @CsvSource({"100, OK", "101, BROADCAST_SLOW"})
    void aBroadcastMayTakeATenthOfTheTimeOut(long broadcastNs, TimingReport.Verdict verdict) {
        assertEquals(verdict, new TimingReport(latency(1, broadcastNs), 1_000, 0, 0).verdict());
    }

    @ParameterizedTest
    @CsvSource({"0, NEAR", "50, NEAR", "51, FAR"})
    void aMemberIsNearUpToTheLimit(long tripNs, RoundTrips.Verdict verdict) {
        RoundTrips trips = new RoundTrips();
        trips.requestSent(2, 1, 1_000);
        trips.replyReceived(2, 1, 1_000 + tripNs);

        assertEquals(verdict, trips.verdict(2, 50));
    }

    @Test
    void aWindowOfBroadcastsIsReportedOnceItHasEnded() {
        long startNs = 7 * BroadcastTimer.WINDOW_NS;
        long endNs = startNs + BroadcastTimer.WINDOW_NS;
        BroadcastTimer timer = new BroadcastTimer(1_000, startNs);
        timer.appended(1, startNs);
        timer.committed(1, startNs + MS);

        assertEquals(7, timer.windowOrdinal(endNs - 1));
        assertEquals(Latency.NONE, timer.lastEnded(endNs - 1));
        assertEquals(8, timer.windowOrdinal(endNs));
        assertEquals(1, timer.lastEnded(endNs).count());
    }

    @Test
    void atMost256ReadsWaitHoweverManyWereAnswered() {
        PendingReads reads = new PendingReads();
        RaftOutput output = new RaftOutput();
        for (long roundId = 1; roundId <= 2; roundId++) {
            assertEquals(256, LongStream.range(0, 300).filter(reads::offer).count());
            reads.join(roundId, 10 * roundId);
            reads.confirm(roundId, output);
        }

        assertEquals(512, output.readCount());
        assertEquals(List.of(10L, 20L), List.of(output.readIndex(255), output.readIndex(256)));
        assertEquals(255, output.readId(511));
    }

    @Test
    void aStepSendsAnyNumberOfMessages() {
        RaftOutput output = new RaftOutput();

        IntStream.range(0, 100).forEach(id -> output.appendRequest(id, 0));

        IntStream.range(0, 100)
                .forEach(id -> assertEquals(id, output.message(id).toMember()));
    }

    /** Members of different releases compare these ids. */
    @Test
    void theIdOfAHashKindIsFixed() {
        assertEquals(0x3C6EF372FE94F82DL, new HashKind(3, 2).id());
    }

    private static Latency latency(long count, long latencyNs) {
        return new Latency(count, latencyNs, latencyNs, latencyNs, latencyNs);
    }

    private static void assertValid(boolean isValid, Executable construction) {
        if (isValid) {
            assertDoesNotThrow(construction);
        } else {
            assertThrows(IllegalArgumentException.class, construction);
        }
    }
}
