package dev.steppe.agent.object;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The servers of a region, since the log entry {@code index}. */
@Schema("RaftConfiguration")
public record RaftConfiguration(long index, List<Server> servers) {
    /** A voter or a learner. */
    public record Server(String id, String node, String address, boolean leader, boolean voter, String raftProtocol) {}

    /** The response to a transfer of leadership. */
    @Schema("LeadershipTransfer")
    public record Transfer(
            Peer from, Peer to, boolean noop, @Nullable Object err) {}

    /** A side of a transfer. */
    public record Peer(String id, String address) {}
}
