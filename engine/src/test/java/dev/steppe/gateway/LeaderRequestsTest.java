package dev.steppe.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.transport.BuildVersions;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongFunction;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Requests of server 2 to server 1, over links in memory. */
final class LeaderRequestsTest {
    private static final PeerIdentity LEADER = new PeerIdentity(1, "eu", PeerRole.SERVER, 1, 1);
    private static final PeerIdentity SELF = new PeerIdentity(1, "eu", PeerRole.SERVER, 2, 1);

    private final MemoryNetwork network = new MemoryNetwork(1_000, 100_000);
    private final List<Answer> responses = new ArrayList<>();
    private final Server server = new Server();
    private long nowMs;
    private final LeaderRequests requests = new LeaderRequests(
            new LeaderRequests.Route() {
                @Override
                public boolean isServer() {
                    return true;
                }
            },
            new LeaderRequests.Timeouts(100, 1_000, false),
            () -> nowMs);

    /** Gives the responses that a test has prepared; records the ids of the requests. */
    private static final class Server implements LinkListener {
        private final GatewayCodec codec = new GatewayCodec();
        private final Deque<LongFunction<Answer>> prepared = new ArrayDeque<>();
        private final List<Long> received = new ArrayList<>();
        private Link link;

        @Override
        public void onUp(Link newLink) {
            link = newLink;
        }

        @Override
        public boolean onFrame(Link from, DirectBuffer buffer, int offset, int length) {
            try {
                long requestId = codec.decode(buffer, offset, length).requestId();
                received.add(requestId);
                if (!prepared.isEmpty()) {
                    ExpandableArrayBuffer out = new ExpandableArrayBuffer();
                    from.offer(out, 0, codec.encode(prepared.remove().apply(requestId), out, 0));
                }
                return true;
            } catch (MalformedBytes e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void onDown(Link ended, LinkDown reason) {}

        @Override
        public void onRefused(String address, String message) {}
    }

    private void connect(int leaderVersion) throws Exception {
        Transport leader = network.join(LEADER, leaderVersion);
        leader.listen("leader", PeerPolicy.sameRegion(), server);
        dial();
    }

    private void dial() throws Exception {
        network.join(SELF).dial("leader", PeerPolicy.server(1), new ServerListener(1, event -> {
            event.deliver(requests);
            return true;
        }));
        network.deliverAll(100);
    }

    private void request(long requestId) {
        requests.ask(new GatewayMessage.Read(requestId), responses::add);
        work();
    }

    private void work() {
        requests.doWork();
        network.deliverAll(100);
    }

    @Test
    void sendsAgainOnlyWhatNoServerTook() throws Exception {
        connect(BuildVersions.VERSION);
        server.prepared.add(id -> new NotLeader(id, -1));
        server.prepared.add(id -> new Accepted(id, 7, -1));
        request(5);
        assertEquals(List.of(), responses);
        nowMs += 50;
        work();
        assertEquals(List.of(new Accepted(5, 7, -1)), responses);
        nowMs += 5_000;
        work();
        assertEquals(List.of(5L, 5L), server.received);
        assertEquals(1, responses.size());
    }

    @Test
    void sendsToANewLeaderWhileItsClockIsNegative() throws Exception {
        nowMs = -1_000_000;
        request(5);
        connect(BuildVersions.VERSION);
        work();
        assertEquals(List.of(5L), server.received);
    }

    @Test
    void requestsNoRightsFromAServerWithoutTokens() throws Exception {
        connect(BuildVersions.VERSION);
        requests.ask(new GatewayMessage.ReadRights(5, ""), responses::add);
        work();
        assertEquals(List.of(), server.received);
        assertEquals(
                RefusalCode.PEER_TOO_OLD, ((Refused) responses.get(0)).refusal().code());
    }

    @Test
    void doesNotKnowTheOutcomeWhenTheLinkEnds() throws Exception {
        connect(BuildVersions.VERSION);
        request(5);
        server.link.close();
        for (int i = 0; i < 20; i++) {
            nowMs += 50;
            work();
        }
        assertEquals(List.of(new Unknown(5, "the link to server 1 ended before it answered")), responses);
        assertEquals(List.of(5L), server.received, "it may have been carried out");
    }

    /** As when an address of the configuration and one that was found lead to the same server. */
    @Test
    void keepsTheOtherLinkToAServerWhenOneEnds() throws Exception {
        connect(BuildVersions.VERSION);
        dial();
        server.link.close();
        network.deliverAll(100);
        assertTrue(requests.hasLink());
        server.prepared.add(id -> new Accepted(id, 7, -1));
        request(5);
        assertEquals(List.of(new Accepted(5, 7, -1)), responses);
    }

    @Test
    void isBusyWhenNobodyLeadsForLong() throws Exception {
        request(5);
        nowMs += 99;
        work();
        assertEquals(List.of(), responses);
        nowMs += 50;
        work();
        assertEquals(List.of(new Busy(5)), responses);
        connect(BuildVersions.VERSION);
        work();
        assertEquals(List.of(), server.received);
    }

    @Test
    void sendsNothingToAServerOfTheFirstReleaseWhichWouldCloseTheLink() throws Exception {
        connect(0);
        request(5);
        String message = "server 1 leads, and its older build takes no requests from other servers: upgrade it";
        assertEquals(List.of(new Refused(5, message)), responses);
        assertEquals(List.of(), server.received);
    }
}
