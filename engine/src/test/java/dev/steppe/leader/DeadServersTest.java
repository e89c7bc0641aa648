package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.gateway.GatewayMessage.MemberState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which servers the leader removes. */
final class DeadServersTest {
    private static final long LONG_MS = 10 * 60_000;

    private final DeadServers dead = new DeadServers();

    /** Server 1 leads; the others have been silent for these times. */
    private static List<MemberState> group(long... silentMs) {
        List<MemberState> members = new ArrayList<>(List.of(new MemberState(1, "a:1", true, true, 0, 0)));
        for (int i = 0; i < silentMs.length; i++) {
            members.add(new MemberState(i + 2, "a:" + (i + 2), true, false, 0, silentMs[i]));
        }
        return members;
    }

    private int removed(List<MemberState> members, int votersMinCount, long nowMs) {
        MemberState gone = dead.gone(members, votersMinCount, nowMs);
        return gone == null ? 0 : gone.memberId();
    }

    @Test
    void removesOneServerAtATimeOnceItIsSilentForLong() {
        assertEquals(0, removed(group(0, LONG_MS - 1), 0, LONG_MS));
        assertEquals(2, removed(group(LONG_MS, LONG_MS, 0, 0), 0, LONG_MS));
    }

    @Test
    void waitsAsLongForAServerThatANewLeaderHasNeverHeard() {
        assertEquals(0, removed(group(0, -1), 0, 5));
        assertEquals(0, removed(group(0, -1), 0, 4 + LONG_MS));
        assertEquals(3, removed(group(0, -1), 0, 5 + LONG_MS));
        assertEquals(0, removed(group(0, 7), 0, 6 + LONG_MS), "it has returned");
        assertEquals(0, removed(group(0, -1), 0, 7 + LONG_MS), "a new silence");
    }

    @Test
    void keepsAsManyVotersAsOperatorsWant() {
        assertEquals(0, removed(group(0, LONG_MS), 3, LONG_MS));
        assertEquals(3, removed(group(0, LONG_MS), 2, LONG_MS));
    }

    /** As a follower, it last heard of the other follower in an election a day ago. */
    @Test
    void countsOnlyTheSilenceThatANewLeaderHasObserved() {
        long dayMs = 86_400_000;
        dead.listenFrom(dayMs);
        assertEquals(0, removed(group(0, dayMs + 10_000), 0, dayMs + 10_000));
        assertEquals(3, removed(group(0, dayMs + LONG_MS), 0, dayMs + LONG_MS));
    }
}
