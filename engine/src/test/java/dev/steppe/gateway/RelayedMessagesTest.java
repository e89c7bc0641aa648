package dev.steppe.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.EntryEffect;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.FindServers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.Proxy;
import dev.steppe.gateway.GatewayMessage.Relayed;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import dev.steppe.gateway.GatewayMessage.Servers;
import java.util.HexFormat;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The messages that carry other messages, on the wire. */
final class RelayedMessagesTest {
    private static final String RELAYED = "c7" + "0100000000000000" + "0700000000000000" + "00";
    private static final String FIND_SERVERS = "28" + "0200000000000000";
    private static final ServerPlace SITE = new ServerPlace(4, List.of());
    private static final Proxy PROXY = new Proxy(1, SITE, List.of(new ServerPlace(1, List.of())), true);

    private final GatewayCodec codec = new GatewayCodec();

    private GatewayMessage decode(String hex) throws MalformedBytes {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return codec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private void assertGolden(String hex, GatewayMessage message) throws MalformedBytes {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int lengthBytes = codec.encode(message, buffer, 0);
        assertEquals(hex, HexFormat.of().formatHex(buffer.byteArray(), 0, lengthBytes));
        assertEquals(message, decode(hex));
    }

    @Test
    void keepTheirBytes() throws MalformedBytes {
        assertGolden("01" + RELAYED + FIND_SERVERS, new Relayed(1, 7, false, new FindServers(2)));
        assertGolden("01c8" + "0100000000000000" + "0d0200000000000000", new RelayedResponse(1, new Busy(2)));
        assertGolden("01c9" + "0100000000000000" + "0400000000" + "02" + "0100000000" + "01", PROXY);
    }

    @Test
    void aRequestThatIsRelayedAgainAndAgainIsMalformed() {
        assertThrows(MalformedBytes.class, () -> decode("01" + RELAYED.repeat(100_000) + FIND_SERVERS));
    }

    @Test
    void anOlderClientTakesItsProxyForTheOnlyServer() {
        assertEquals(new Servers(1, 4, List.of(SITE)), OlderPeers.readable(PROXY, 1));
        assertEquals(PROXY, OlderPeers.readable(PROXY, 2));
    }

    @Test
    void anOlderLeaderIsSentNothingOfANonVotingServer() {
        ChangeMembers joining = new ChangeMembers(1, MemberChange.ADD_NON_VOTING, 4, "site", 4_647);
        assertTrue(OlderPeers.lacksNonVoters(joining, 1));
        assertTrue(OlderPeers.lacksNonVoters(new Relayed(1, 7, false, new FindServers(2)), 1));
        assertFalse(OlderPeers.lacksNonVoters(joining, 2));
    }

    @Test
    void envelopesAndEffectsKeepTheirBytes() throws MalformedBytes {
        String id = "0200000000000000";
        assertGolden("01c6" + id + FIND_SERVERS, new GatewayMessage.ViaFollower(new FindServers(2)));
        assertGolden("01c5" + id + FIND_SERVERS, new GatewayMessage.WithEffect(new FindServers(2)));
        EntryEffect effect = new EntryEffect(1, 2, new EntryEffect.Subject(3, 4, -1), List.of(), true);
        assertGolden(
                "01cd" + id.repeat(3) + "0204" + "060801" + "0001",
                new GatewayMessage.Applied(new GatewayMessage.Accepted(2, 2, 2), effect));
        assertThrows(MalformedBytes.class, () -> decode("01" + ("c6" + id + "c5" + id).repeat(50_000) + FIND_SERVERS));
    }
}
