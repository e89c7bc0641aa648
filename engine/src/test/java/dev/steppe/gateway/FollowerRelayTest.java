package dev.steppe.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that has no link to the leader, server 1, over links in memory and on a clock of the test. */
final class FollowerRelayTest {
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final int CUT_OFF = 3;

    private final MemoryNetwork network = new MemoryNetwork(1_000, 100_000);
    private final List<Long> acceptingIds = new ArrayList<>();
    private final Set<GatewayMessage> received = new HashSet<>();
    private long nowMs;
    private long nextRequestId = 1;
    private final LeaderRequests requests = new LeaderRequests(
            new LeaderRequests.Route() {}, new LeaderRequests.Timeouts(60_000, 60_000, true), () -> nowMs);

    /** Accepts requests with its own id as the index. */
    private final class Server implements LinkListener {
        private final int id;
        private final int namedLeaderId;

        Server(int id, int namedLeaderId) {
            this.id = id;
            this.namedLeaderId = namedLeaderId;
        }

        @Override
        public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            try {
                GatewayCodec codec = new GatewayCodec();
                GatewayMessage request = codec.decode(buffer, offset, length);
                received.add(request);
                boolean accepts = id == LEADER || (id == FOLLOWER && request instanceof GatewayMessage.ViaFollower);
                GatewayMessage response = accepts
                        ? new Accepted(request.requestId(), id, -1)
                        : new NotLeader(request.requestId(), namedLeaderId);
                ExpandableArrayBuffer out = new ExpandableArrayBuffer();
                link.offer(out, 0, codec.encode(response, out, 0));
                return true;
            } catch (MalformedBytes e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void onUp(Link link) {}

        @Override
        public void onDown(Link link, LinkDown reason) {}

        @Override
        public void onRefused(String address, String message) {}
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, LEADER, FOLLOWER})
    void usesTheFollowerThatReachesTheLeaderUntilItHasALinkItself(int namedByCutOff) throws Exception {
        connect(new Server(FOLLOWER, LEADER), ApplyRule.NEWEST_LEVEL);
        connect(new Server(CUT_OFF, namedByCutOff), ApplyRule.NEWEST_LEVEL);
        request();
        request();
        assertTrue(requests.isLeaderMissing(), "the client keeps looking for the leader");
        connect(new Server(LEADER, LEADER), ApplyRule.NEWEST_LEVEL);
        requests.askMember(FOLLOWER, new GatewayMessage.FindServers(nextRequestId++), response -> {});
        passASecond();
        request();
        assertEquals(List.of(2L, 2L, 1L), acceptingIds);
    }

    @Test
    void sendsNoEnvelopeToAnOlderFollower() throws Exception {
        connect(new Server(FOLLOWER, LEADER), 2);
        request();
        assertEquals(List.of(), acceptingIds);
    }

    @Test
    void sendsAFollowerOfAnEarlierReleaseAPlainWatch() throws Exception {
        connect(new Server(FOLLOWER, LEADER), 3);
        var watch = new GatewayMessage.Watch(1, "n1", 0);
        requests.ask(new GatewayMessage.WatchWithSpecs(watch), response -> {});
        passASecond();

        assertEquals(Set.of(watch, new GatewayMessage.ViaFollower(watch)), received);
    }

    private void connect(Server server, int level) throws Exception {
        String address = "server" + server.id;
        Transport transport = network.join(new PeerIdentity(1, "eu", PeerRole.SERVER, server.id, 1));
        transport.announceLevel(level);
        transport.listen(address, PeerPolicy.sameRegion(), server);
        network.join(new PeerIdentity(1, "eu", PeerRole.CLIENT, 10 + server.id, 1))
                .dial(address, PeerPolicy.server(server.id), new ServerListener(server.id, event -> {
                    event.deliver(requests);
                    return true;
                }));
        network.deliverAll(100);
    }

    private void request() {
        requests.ask(
                new GatewayMessage.Beat(nextRequestId++, List.of("n1")),
                response -> acceptingIds.add(((Accepted) response).index()));
        passASecond();
    }

    private void passASecond() {
        for (int step = 0; step < 100; step++) {
            nowMs += 10;
            requests.doWork();
            network.deliverAll(100);
        }
    }
}
