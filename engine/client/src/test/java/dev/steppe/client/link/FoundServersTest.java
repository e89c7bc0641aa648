package dev.steppe.client.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.gateway.GatewayCodec;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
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
    private long nowNs;
    private boolean isProxyRemoved;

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
                return isRelaying ? new Proxy(id, PROXY, List.of(LEADER)) : new Servers(id, -1, List.of(LEADER));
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
        public void onUp(Link link) {}

        @Override
        public void onDown(Link link, LinkDown reason) {}

        @Override
        public void onRefused(String address, String message) {}
    }

    /** Otherwise the nodes of a site would miss their heartbeats when an operator removes its proxy. */
    @Test
    void turnsToTheVotersWithinASecondOnceItsProxyIsRemoved() throws Exception {
        for (ServerPlace place : List.of(LEADER, PROXY)) {
            network.join(new PeerIdentity(1, "eu", PeerRole.SERVER, place.memberId(), 1))
                    .listen(place.addresses().get(0), PeerPolicy.sameRegion(), new Server(place));
        }
        PeerIdentity self = new PeerIdentity(1, "eu", PeerRole.CLIENT, 7, 1);
        GatewayClient client = GatewayClient.of("farm", List.of("proxy"), network.join(self), () -> nowNs, 60_000);
        client.onStart();

        requestForASecond(client);
        isProxyRemoved = true;
        requestForASecond(client);

        assertEquals(List.of(2L, 1L), acceptingIds);
    }

    private void requestForASecond(GatewayClient client) {
        client.request(GatewayMessage.Read::new, response -> acceptingIds.add(((Accepted) response).index()));
        for (int step = 0; step < 100; step++) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(10);
            network.deliverAll(100);
            client.doWork();
        }
    }
}
