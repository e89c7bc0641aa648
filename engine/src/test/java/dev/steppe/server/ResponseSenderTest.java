package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.Renewed;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.gateway.ServerListener;
import dev.steppe.transport.Link;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A leader responds faster than its link carries the responses; the link holds about 25 of them. */
final class ResponseSenderTest {
    private final MemoryNetwork network = new MemoryNetwork(1_000, 1_000);
    private final ResponseSender sender = new ResponseSender();
    private final List<Long> receivedIds = new ArrayList<>();
    private Link link;
    private boolean isDown;

    private void connect(PeerRole role) throws Exception {
        network.join(new PeerIdentity(1, "eu", PeerRole.SERVER, 1, 1))
                .listen("leader", PeerPolicy.sameRegion(), new ServerListener(2, this::onLeaderEvent));
        network.join(new PeerIdentity(1, "eu", role, 2, 1))
                .dial("leader", PeerPolicy.server(1), new ServerListener(1, this::onPeerEvent));
        network.deliverAll(100);
    }

    private boolean onLeaderEvent(LinkEvent event) {
        if (event instanceof LinkEvent.Up up) {
            link = up.link();
        }
        return true;
    }

    private boolean onPeerEvent(LinkEvent event) {
        if (event instanceof LinkEvent.Answered answered) {
            receivedIds.add(answered.answer().requestId());
        }
        isDown |= event instanceof LinkEvent.Down;
        return true;
    }

    private void respond(int count) {
        for (long id = 0; id < count; id++) {
            sender.send(link, new RelayedResponse(id, new Accepted(id, 7, -1)));
        }
    }

    private void deliver() {
        while (network.deliverAll(1_000) > 0) {
            sender.flush();
        }
    }

    @Test
    void deliversABurstToAProxyInOrderWithTheRenewalOfALeaseAhead() throws Exception {
        connect(PeerRole.SERVER);
        respond(2_000);
        sender.send(link, new RelayedResponse(2_000, new Renewed(1, 10_000, List.of())));
        deliver();

        assertFalse(isDown);
        int renewalAt = receivedIds.indexOf(2_000L);
        assertTrue(renewalAt < 50, "the renewal came at " + renewalAt);
        receivedIds.remove(renewalAt);
        assertEquals(LongStream.range(0, 2_000).boxed().toList(), receivedIds);
    }

    @Test
    void disconnectsAClientThatDoesNotRead() throws Exception {
        connect(PeerRole.CLIENT);
        respond(100);
        deliver();
        assertTrue(isDown);
    }

    @Test
    void disconnectsAServerForWhichMoreResponsesWaitThanItKeepsOpen() throws Exception {
        connect(PeerRole.SERVER);
        respond(ResponseSender.WAITING_MAX + 100);
        deliver();
        assertTrue(isDown);
    }
}
