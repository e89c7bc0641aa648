package dev.steppe.raft.core;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Measures the round-trip time to each peer, from sending a round to its reply, which waits for no disk. One round per
 * peer is timed at a time; the median of the last {@value #KEPT_COUNT} is used, so that a single pause has no effect.
 * Owned by the consensus agent; allocates nothing after the first round to a peer.
 */
public final class RoundTrips {
    private static final int MEMBER_ID_MAX = 127;
    private static final int KEPT_COUNT = 15;

    private final @Nullable Track[] tracks = new Track[MEMBER_ID_MAX + 1];
    private final long[] sorted = new long[KEPT_COUNT];

    /** Whether a peer is near enough to be a voter. */
    public enum Verdict {
        NEAR,
        /** Too far: every commit might have to wait for it. */
        FAR,
        /** It has not answered any round yet. */
        UNKNOWN
    }

    /** Measurements of one peer. */
    private static final class Track {
        private final long[] tripsNs = new long[KEPT_COUNT];
        private long tripCount;
        private long sentRoundId;
        private long sentNs;
    }

    /** Round {@code roundId}, above 0, was sent to {@code memberId}, 1..127. */
    public void requestSent(int memberId, long roundId, long nowNs) {
        Track track = tracks[memberId];
        if (track == null) {
            track = new Track();
            tracks[memberId] = track;
        }
        if (track.sentRoundId == 0) {
            track.sentRoundId = roundId;
            track.sentNs = nowNs;
        }
    }

    /**
     * {@code memberId} has replied to {@code roundId}. A reply to a later round than the timed one cancels the
     * measurement.
     */
    public void replyReceived(int memberId, long roundId, long nowNs) {
        Track track = tracks[memberId];
        if (track == null || track.sentRoundId == 0 || roundId < track.sentRoundId) {
            return;
        }
        if (roundId == track.sentRoundId) {
            track.tripsNs[(int) (track.tripCount++ % KEPT_COUNT)] = Math.max(0, nowNs - track.sentNs);
        }
        track.sentRoundId = 0;
    }

    /** This member has stopped leading: cancels the measurements in progress. */
    public void leadershipEnded() {
        for (Track track : tracks) {
            if (track != null) {
                track.sentRoundId = 0;
            }
        }
    }

    /** Median of the last round trips to {@code memberId} in nanoseconds; -1 if there were none. */
    public long medianNs(int memberId) {
        Track track = tracks[memberId];
        if (track == null || track.tripCount == 0) {
            return -1;
        }
        int count = (int) Math.min(track.tripCount, KEPT_COUNT);
        System.arraycopy(track.tripsNs, 0, sorted, 0, count);
        Arrays.sort(sorted, 0, count);
        return sorted[count / 2];
    }

    /** Whether {@code memberId} is near enough to be a voter. */
    public Verdict verdict(int memberId, long limitNs) {
        long medianNs = medianNs(memberId);
        if (medianNs < 0) {
            return Verdict.UNKNOWN;
        }
        return medianNs > limitNs ? Verdict.FAR : Verdict.NEAR;
    }
}
