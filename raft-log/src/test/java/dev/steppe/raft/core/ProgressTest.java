package dev.steppe.raft.core;

import static dev.steppe.raft.core.OneCore.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a leader knows about follower 2, which counts and is next sent entry 5. */
class ProgressTest {
    private static final long LATE_NS = 100;
    private static final long STALL_NS = 300;
    private static final StoredSnapshot SNAPSHOT = new StoredSnapshot(5, 1, 1_000, voters(3));

    private final Progress progress = new Progress(2);
    private final SnapshotTransfer transfer = progress.snapshotTransfer();

    @BeforeEach
    void begin() {
        progress.begin(5, 0);
        progress.peerIncarnation().counts(true);
    }

    @Test
    void beginsALeadershipWithoutKnowledgeOfTheLastOne() {
        progress.peerIncarnation().observe(7, 20, 1);
        progress.matched(6, 7, 10);
        transfer.begin(SNAPSHOT, 10);
        transfer.send(10, 100);
        transfer.wants(100, 20);
        Progress fresh = new Progress(2);

        progress.begin(9, 50);
        fresh.begin(9, 50);

        assertEquals(fresh.fold(0), progress.fold(0));
        assertEquals(0, progress.matchIndex());
    }

    @Test
    void tellsAnIncarnationFromEarlierAndLaterOnes() {
        PeerIncarnation peer = progress.peerIncarnation();

        assertEquals(PeerIncarnation.Verdict.NEW, peer.observe(7, 20, 1));
        assertEquals(PeerIncarnation.Verdict.KNOWN, peer.observe(7, 20, 1));
        assertEquals(PeerIncarnation.Verdict.EARLIER, peer.observe(6, 20, 1));
    }

    @Test
    void continuesAfterTheHighestMatch() {
        assertTrue(progress.matched(4, 4, 0));
        assertFalse(progress.matched(4, 4, 0));
        assertTrue(progress.matched(9, 9, 0));

        assertEquals(10, progress.nextIndex());
    }

    @ParameterizedTest
    @CsvSource({"99, true", "100, false"})
    void judgesCatchingUpByAnEarlierRoundOnlyIfItsReplyIsNotLate(long delayNs, boolean isCaughtUp) {
        progress.matched(4, 4, 0);
        progress.roundSent(1, 4, 1_000, LATE_NS);
        progress.roundSent(2, 9, 1_000 + delayNs, LATE_NS);

        progress.heard(1, 2, 9, 1_000 + delayNs);

        assertEquals(isCaughtUp, progress.isCaughtUp());
    }

    @Test
    void doesNotJudgeCatchingUpByARoundBeforeTheTimedOne() {
        progress.matched(4, 4, 0);
        progress.roundSent(3, 4, 0, LATE_NS);

        progress.heard(2, 3, 4, 0);

        assertFalse(progress.isCaughtUp());
    }

    @ParameterizedTest
    @CsvSource({"7, 1, 300, true", "7, 1, 299, false", "8, 1, 300, false", "7, 0, 300, false"})
    void stallsWhenAConfirmedRoundShowsLostEntriesAndNothingHasMoved(
            long storedIndex, long confirmedRoundId, long quietNs, boolean isStalled) {
        progress.matched(4, storedIndex, 1_000);
        progress.sentUpTo(8);
        progress.roundSent(1, 4, 1_000, LATE_NS);
        progress.heard(confirmedRoundId, 1, 4, 1_000);

        assertEquals(isStalled, progress.isStalled(1_000 + quietNs, STALL_NS));
    }

    @Test
    void heedsOnlyRefusalsOfTheProbeOrOfEntriesInFlight() {
        assertEquals(List.of(4L), heededRefusals());

        progress.matched(4, 4, 0);
        progress.sentUpTo(7);

        assertEquals(List.of(5L, 6L, 7L), heededRefusals());
    }

    @Test
    void probesAgainButNeverFurtherAhead() {
        progress.probeFrom(5, 0);

        assertEquals(5, progress.nextIndex());
        assertThrows(InvariantBroken.class, () -> progress.probeFrom(6, 0));
    }

    @Test
    void countsASnapshotAsBeingRestoredUntilTheFollowerHasCaughtUp() {
        transfer.begin(SNAPSHOT, 0);
        progress.hasSnapshot(5, 0);
        assertEquals(0, transfer.index());
        assertEquals(6, progress.nextIndex());

        progress.heard(1, 1, 8, 0);
        progress.matched(7, 7, 0);
        assertEquals(1_000, progress.restoringBytes());

        progress.matched(8, 8, 0);
        assertEquals(0, progress.restoringBytes());
    }

    @ParameterizedTest
    @CsvSource({"99, 0", "100, 100", "101, 101", "999, 999", "1000, 0"})
    void resumesASnapshotWhereTheFollowerHasStopped(long wantedBytes, long offsetBytes) {
        transfer.begin(SNAPSHOT, 0);
        transfer.send(0, 100);

        transfer.wants(wantedBytes, 0);

        assertEquals(offsetBytes, transfer.offsetBytes());
        assertEquals(offsetBytes != 0, transfer.isWanted());
    }

    @Test
    void beginsEachSnapshotAtItsFirstByte() {
        transfer.begin(SNAPSHOT, 0);
        transfer.send(0, 100);
        transfer.wants(100, 0);

        transfer.begin(SNAPSHOT, 0);
        transfer.wants(300, 0);

        assertEquals(0, transfer.offsetBytes());
        assertFalse(transfer.isWanted());
    }

    private List<Long> heededRefusals() {
        return LongStream.range(0, 10).filter(progress::concerns).boxed().toList();
    }
}
