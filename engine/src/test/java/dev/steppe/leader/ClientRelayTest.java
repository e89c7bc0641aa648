package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.access.Principal;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Beat;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Read;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Relayed;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.gateway.GatewayMessage.WithEffect;
import dev.steppe.gateway.LeaderRequests;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Server 2 leads. */
final class ClientRelayTest {
    private static final Ask BEAT = new Beat(7, List.of("n1"));
    private static final Answer DONE = new Accepted(7, 0, -1);

    private final ManualLog log = new ManualLog(0);
    private final RecordedMembers members = new RecordedMembers(log);
    private final ClientRelay relay = relayOf(log, members);
    private final List<Answer> responses = new ArrayList<>();

    /** The relay of a follower of server 2. */
    static ClientRelay relayOf(ManualLog log, RecordedMembers members) {
        log.leaderId = 2;
        return new ClientRelay(log, members, new LeaderRequests.Route() {
            @Override
            public int leaderId(int learned) {
                return 2;
            }

            @Override
            public boolean connect(int leaderId) {
                members.connect(leaderId);
                return true;
            }
        });
    }

    @Test
    void carriesTheRequestsOfClientsAndNodesAndNoOthers() {
        join(ApplyRule.NEWEST_LEVEL);

        assertTrue(relay(Principal.client(4), BEAT, false));
        assertTrue(relay(Principal.node(5), BEAT, false));
        assertFalse(relay(Principal.SERVER, BEAT, false));
        assertFalse(relay(Principal.node(5), new WithEffect(BEAT), false));
        assertEquals(2, relay.doWork());

        long id = 1L << 62;
        assertEquals(List.of(new Relayed(id, 4, true, BEAT), new Relayed(id + 1, 5, false, BEAT)), members.sent);
    }

    static Stream<Arguments> responsesOfTheLeader() {
        long id = 1L << 62;
        Refusal tooOld = Refusal.of(RefusalCode.LEADER_TOO_OLD, 2);
        Refusal lacking = Refusal.of(RefusalCode.PEER_TOO_OLD, 2, "knows no relays");
        Answer elsewhere = new NotLeader(7, 2);
        return Stream.of(
                Arguments.of(new RelayedResponse(id, DONE), DONE, DONE),
                Arguments.of(new Refused(id, "no"), new Refused(7, "no"), new Refused(7, "no")),
                Arguments.of(new Unknown(id, "lost"), new Unknown(7, "lost"), new Unknown(7, "lost")),
                Arguments.of(new Refused(id, tooOld), new Refused(7, tooOld), elsewhere),
                Arguments.of(new Refused(id, lacking), new Refused(7, lacking), elsewhere),
                Arguments.of(new Busy(id), null, elsewhere));
    }

    @ParameterizedTest
    @MethodSource("responsesOfTheLeader")
    void sendsAClientOnADetourElsewhereOnlyFromADeadEnd(Answer response, Answer direct, Answer onDetour) {
        join(ApplyRule.NEWEST_LEVEL);
        for (boolean isDetour : List.of(false, true)) {
            ClientRelay fresh = relayOf(log, members);
            fresh.onServerEvent(members.up(2, ApplyRule.NEWEST_LEVEL));
            fresh.relay(new LeaderMessage.Request(BEAT, Principal.node(5), responses::add), isDetour);
            fresh.doWork();
            fresh.onServerEvent(new LinkEvent.Answered(response));

            assertEquals(Stream.ofNullable(isDetour ? onDetour : direct).toList(), ManualLog.take(responses));
        }
    }

    @Test
    void slowsAClientDownWhileItReachesNoLeader() {
        log.skip(1);
        relay.onServerEvent(members.up(3, ApplyRule.NEWEST_LEVEL));
        assertFalse(relay.reachesLeader());
        assertEquals(List.of(2), members.dialledIds);

        relay(Principal.node(5), BEAT, false);
        relay.doWork();
        log.nowMs += 249;
        assertEquals(0, relay.doWork());
        log.nowMs++;

        assertEquals(1, relay.doWork());
        assertEquals(List.of(new Busy(7)), responses);
    }

    @Test
    void usesAnyConfiguredServerUntilItsFirstEntry() {
        assertFalse(relay.reachesLeader());
        assertEquals(List.of(1, 2, 3), members.dialledIds);

        relay.onServerEvent(members.up(3, ApplyRule.NEWEST_LEVEL));

        assertTrue(relay.reachesLeader());
    }

    @Test
    void sendsNothingToALeaderThatTakesNoRequestsOfServers() {
        join(0);

        relay(Principal.node(5), BEAT, false);
        relay.doWork();

        assertEquals(List.of(new Refused(7, Refusal.of(RefusalCode.LEADER_TOO_OLD, 2))), responses);
    }

    @Test
    void isBusyAtOnceWhenTooManyRequestsAreOpen() {
        relay(Principal.node(5), BEAT, false);
        relay.doWork();
        IntStream.range(1, 65_536).forEach(i -> relay.send(Read::new, responses::add));
        assertEquals(List.of(), responses);

        relay(Principal.node(5), BEAT, false);

        assertEquals(List.of(new Busy(7)), responses);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void handsTheLeaderTheRequestAsItsClientSentIt(boolean ownsJobs) {
        LeaderMessage.Request request = ClientRelay.unwrap(new Relayed(9, 4, ownsJobs, BEAT), responses::add);
        request.onResponse().accept(DONE);
        request.onResponse().accept(new NotLeader(7, 3));

        assertEquals(BEAT, request.message());
        assertEquals(4, request.clientId());
        assertEquals(ownsJobs ? Principal.client(4) : Principal.node(4), request.principal());
        assertEquals(List.of(new RelayedResponse(9, DONE), new NotLeader(9, 3)), responses);
    }

    private void join(int leaderLevel) {
        log.skip(1);
        relay.onServerEvent(members.up(2, leaderLevel));
    }

    private boolean relay(Principal sender, Ask request, boolean isDetour) {
        return relay.relay(new LeaderMessage.Request(request, sender, responses::add), isDetour);
    }
}
