package dev.steppe.client.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.gateway.GatewayCodec;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.FindServers;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Proxy;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import dev.steppe.gateway.GatewayMessage.Servers;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** A client that is configured with a proxy, over links in memory and on a clock of the test. */
final class FoundServersTest {
    private static final ServerPlace LEADER = new ServerPlace(1, List.of("leader"));
    private static final ServerPlace PROXY = new ServerPlace(2, List.of("proxy"));

    private final MemoryNetwork network = new MemoryNetwork(1_000, 100_000);
    private final List<Long> acceptingIds = new ArrayList<>();
    private final List<Integer> linkedIds = new ArrayList<>();
    private long nowNs;
    private boolean isProxyRemoved;
    private boolean isProxyCutOff;

    /** Accepts requests with its own id as the index. */
    private final class Server implements LinkListener {
        private final GatewayCodec codec = new GatewayCodec();
        private final ServerPlace place;

        private Server(ServerPlace place) {
            this.place = place;
        }

        private Answer respond(GatewayMessage request) {
            long id = request.requestId();
            boolean isRelaying = place.equals(PROXY) && !isProxyRemoved;
            if (request instanceof FindServers) {
                return isRelaying
                        ? new Proxy(id, PROXY, List.of(LEADER), !isProxyCutOff)
                        : new Servers(id, -1, List.of(LEADER));
            } else if (isRelaying && isProxyCutOff) {
                return new Busy(id);
            }
            return isRelaying || place.equals(LEADER) ? new Accepted(id, place.memberId(), -1) : new NotLeader(id, -1);
        }

        @Override
        public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            try {
                ExpandableArrayBuffer out = new ExpandableArrayBuffer();
                link.offer(out, 0, codec.encode(respond(codec.decode(buffer, offset, length)), out, 0));
                return true;
            } catch (MalformedBytes e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void onUp(Link link) {
            linkedIds.add(place.memberId());
        }

        @Override
        public void onDown(Link link, LinkDown reason) {}

        @Override
        public void onRefused(String address, String message) {}
    }

    private GatewayClient start() throws Exception {
        for (ServerPlace place : List.of(LEADER, PROXY)) {
            network.join(new PeerIdentity(1, "eu", PeerRole.SERVER, place.memberId(), 1))
                    .listen(place.addresses().get(0), PeerPolicy.sameRegion(), new Server(place));
        }
        PeerIdentity self = new PeerIdentity(1, "eu", PeerRole.CLIENT, 7, 1);
        GatewayClient client = GatewayClient.of("farm", List.of("proxy"), network.join(self), () -> nowNs, 60_000);
        client.onStart();
        return client;
    }

    /** Otherwise the nodes of a site would miss their heartbeats when an operator removes its proxy. */
    @Test
    void turnsToTheVotersWithinASecondOnceItsProxyIsRemoved() throws Exception {
        GatewayClient client = start();

        request(client, 1);
        isProxyRemoved = true;
        request(client, 1);

        assertEquals(List.of(2L, 1L), acceptingIds);
    }

    @Test
    void returnsToAProxyThatCountedAsRemovedWhenItsLinkBegan() throws Exception {
        isProxyRemoved = true;
        GatewayClient client = start();
        request(client, 1);

        isProxyRemoved = false;
        pass(client, 3);
        request(client, 1);

        assertEquals(List.of(1L, 2L), acceptingIds);
    }

    @Test
    void usesTheVotersOnlyWhileItsProxyReachesNoLeader() throws Exception {
        GatewayClient client = start();
        request(client, 1);

        isProxyCutOff = true;
        for (int i = 0; i < 10; i++) {
            request(client, 6);
        }
        isProxyCutOff = false;
        pass(client, 3);
        request(client, 1);

        assertEquals(List.of(2L, 1L, 1L, 1L, 1L, 1L, 1L, 1L, 1L, 1L, 1L, 2L), acceptingIds);
    }

    @Test
    void findsTheVotersThroughAProxyThatIsCutOffFromTheStart() throws Exception {
        isProxyCutOff = true;
        request(start(), 4);
        assertEquals(List.of(1L), acceptingIds);
    }

    /** Otherwise all clients of all sites would connect to the voters at each election. */
    @Test
    void staysWithItsProxyDuringAnElection() throws Exception {
        GatewayClient client = start();
        pass(client, 1);

        isProxyCutOff = true;
        request(client, 2);
        isProxyCutOff = false;
        pass(client, 5);

        assertEquals(List.of(2L), acceptingIds);
        assertEquals(List.of(2), linkedIds);
    }

    private void request(GatewayClient client, int seconds) {
        client.request(GatewayMessage.Read::new, response -> acceptingIds.add(((Accepted) response).index()));
        pass(client, seconds);
    }

    private void pass(GatewayClient client, int seconds) {
        for (int step = 0; step < 100 * seconds; step++) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(10);
            network.deliverAll(100);
            client.doWork();
        }
    }
}
