package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.steppe.gateway.GatewayCodec;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.transport.Link;
import dev.steppe.transport.OfferVerdict;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** The links of server 1 to servers 2 and 3, which record what it sends. */
final class RecordedMembers implements MemberLinks {
    final List<Integer> dialledIds = new ArrayList<>();
    final List<Ask> sent = new ArrayList<>();

    private final ManualLog log;

    RecordedMembers(ManualLog log) {
        this.log = log;
    }

    static ServerPlace place(int memberId) {
        return new ServerPlace(memberId, List.of("host-" + memberId + ":4648"));
    }

    /** A new link to a server whose build knows {@code level}. */
    LinkEvent.Up up(int memberId, int level) {
        return new LinkEvent.Up(memberId, new Link() {
            @Override
            public OfferVerdict offer(DirectBuffer buffer, int offset, int length) {
                sent.add((Ask) assertDoesNotThrow(() -> new GatewayCodec().decode(buffer, offset, length)));
                return OfferVerdict.SENT;
            }

            @Override
            public PeerIdentity peer() {
                return new PeerIdentity(1, "local", PeerRole.SERVER, memberId, 0);
            }

            @Override
            public int peerVersion() {
                return Math.min(1, level);
            }

            @Override
            public int peerLevel() {
                return level;
            }

            @Override
            public int frameMaxBytes() {
                return 1 << 20;
            }

            @Override
            public void close() {}
        });
    }

    /** The id of the newest request. */
    long lastId() {
        return sent.get(sent.size() - 1).requestId();
    }

    @Override
    public LeaderRequests.Timeouts timeout() {
        return new LeaderRequests.Timeouts(5_000, 10_000, false);
    }

    @Override
    public long clockMs() {
        return log.nowMs;
    }

    @Override
    public void connect(int memberId) {
        dialledIds.add(memberId);
    }

    @Override
    public List<ServerPlace> places() {
        return List.of(place(1), place(2), place(3));
    }

    @Override
    public ServerPlace placeOf(int memberId) {
        return place(memberId);
    }
}
