package dev.steppe.leader;

import dev.steppe.gateway.GatewayMessage.MemberState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides which servers of a region are gone, in the eyes of its leader. Owned by {@link Autopilot}. */
final class DeadServers {
    /** Longer than a machine needs to start again: a server that was removed cannot return. */
    static final long GONE_MS = 600_000;

    /** Since when this leader waits for the first message of a server. Only for lookup, never iterated. */
    private final Map<Integer, Long> unheardSinceMs = new HashMap<>();

    private long listeningSinceMs;

    /**
     * Only silence from {@code nowMs} on counts. A follower hears nothing of the other followers, and a paused leader
     * nothing at all.
     */
    void listenFrom(long nowMs) {
        reset();
        listeningSinceMs = nowMs;
    }

    /** Forgets how long servers have been silent. */
    void reset() {
        unheardSinceMs.clear();
    }

    /** A server that is gone at log time {@code nowMs} and can be spared; null if there is none. */
    @Nullable
    MemberState gone(List<MemberState> members, int votersMinCount, long nowMs) {
        long voterCount = members.stream().filter(MemberState::isVoter).count();
        MemberState gone = null;
        for (MemberState member : members) {
            long silentMs = member.silentMs();
            if (silentMs < 0) {
                silentMs = nowMs - unheardSinceMs.computeIfAbsent(member.memberId(), id -> nowMs);
            } else {
                unheardSinceMs.remove(member.memberId());
            }
            boolean isSpare = !member.isVoter() || voterCount > votersMinCount;
            if (Math.min(silentMs, nowMs - listeningSinceMs) >= GONE_MS && isSpare && gone == null) {
                gone = member;
            }
        }
        return gone;
    }
}
