package dev.steppe.raft.node;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tcp.PortReservations;
import java.util.List;
import java.util.stream.IntStream;

/** First members of a group on loopback, at ports that no other test gets. */
public final class LoopbackMembers {
    private LoopbackMembers() {}

    /** Members 1 to {@code count}. */
    public static List<Member> draw(int count) {
        try {
            int first = PortReservations.reserve(count);
            return IntStream.range(0, count)
                    .mapToObj(i -> new Member(i + 1, "127.0.0.1", first + i))
                    .toList();
        } catch (OperatingFault noPort) {
            throw new AssertionError(noPort);
        }
    }
}
