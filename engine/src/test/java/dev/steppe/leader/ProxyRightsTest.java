package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.access.Principal;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.TokenRights;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class ProxyRightsTest {
    private static final Answer OF_LEADER = new TokenRights(7, true, false, Opaque.NONE, List.of());
    private static final Answer OF_OWN_STATE = new TokenRights(7, false, false, Opaque.NONE, List.of());

    private final ManualLog log = new ManualLog();
    private final RecordedMembers members = new RecordedMembers(log);
    private final ClientRelay relay = ClientRelayTest.relayOf(log, members);
    private final ProxyRights rights =
            new ProxyRights(request -> request.onResponse().accept(OF_OWN_STATE));
    private final List<Answer> responses = new ArrayList<>();

    @Test
    void trustsItsStateOnceThatHasAnEntryWhichTheLeaderNamed() {
        connect();
        assertEquals(1, rights.doWork(relay, 1_000));
        assertEquals(0, rights.doWork(relay, 5_000));
        respond(Busy::new);
        assertEquals(0, rights.doWork(relay, 1_249));
        assertEquals(1, rights.doWork(relay, 1_250));
        respond(id -> new Accepted(id, log.view().index() + 1, -1));
        assertFalse(rights.isUsable(log.view()));

        log.skip(1);

        assertTrue(rights.isUsable(log.view()));
        assertEquals(0, rights.doWork(relay, 9_000));
    }

    static Stream<Arguments> responsesOfTheLeader() {
        return Stream.of(
                Arguments.of(OF_LEADER, OF_LEADER),
                Arguments.of(new Refused(7, "no"), new Refused(7, "no")),
                Arguments.of(new Busy(7), OF_OWN_STATE));
    }

    @ParameterizedTest
    @MethodSource("responsesOfTheLeader")
    void letsTheLeaderDecideIfItDoes(Answer response, Answer expected) {
        becomeCurrent();
        handle();

        respond(id -> new RelayedResponse(id, response));

        assertEquals(List.of(expected), responses);
        assertEquals(1, rights.doWork(relay, 1_000));
        assertFalse(rights.isWaiting());
        assertEquals(1, responses.size());
    }

    @Test
    void decidesAloneAfterTwoSecondsAndIgnoresALateResponse() {
        becomeCurrent();
        handle();
        assertEquals(0, rights.doWork(relay, 2_999));
        assertTrue(rights.isWaiting());

        assertEquals(1, rights.doWork(relay, 3_000));
        respond(id -> new RelayedResponse(id, OF_LEADER));

        assertEquals(List.of(OF_OWN_STATE), responses);
    }

    @Test
    void decidesAloneAtOnceWithoutALink() {
        handle();

        assertEquals(List.of(OF_OWN_STATE), responses);
    }

    private void connect() {
        relay.onServerEvent(members.up(2, ApplyRule.NEWEST_LEVEL));
    }

    private void becomeCurrent() {
        connect();
        rights.doWork(relay, 1_000);
        respond(id -> new Accepted(id, 1, -1));
    }

    private void handle() {
        rights.handle(
                new LeaderMessage.Request(new ReadRights(7, ""), Principal.node(5), responses::add), relay, 1_000);
    }

    private void respond(LongFunction<Answer> response) {
        relay.doWork();
        relay.onServerEvent(new LinkEvent.Answered(response.apply(members.lastId())));
    }
}
