package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.access.Principal;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ApiAddresses;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Beat;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.FindApiAddresses;
import dev.steppe.gateway.GatewayMessage.FindServers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.Proxy;
import dev.steppe.gateway.GatewayMessage.Read;
import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Relayed;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.ServerPlace;
import dev.steppe.gateway.GatewayMessage.Servers;
import dev.steppe.gateway.GatewayMessage.TokenRights;
import dev.steppe.gateway.GatewayMessage.ViaFollower;
import dev.steppe.gateway.LinkEvent;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.Member;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What server 1 does with requests while server 2 leads. */
final class FollowerRequestsTest {
    private static final Ask BEAT = new Beat(7, List.of("n1"));
    private static final Principal NODE = Principal.node(5);
    private static final Answer ELSEWHERE = new NotLeader(7, 2);

    private final ManualLog log = new ManualLog();
    private final ManualServer server = new ManualServer(log);
    private final RecordedMembers members = server.members;

    @BeforeEach
    void follow() {
        log.membership = ManualLog.group(3, 0);
        server.follow(2);
    }

    @Test
    void namesTheLeaderAndRests() {
        assertEquals(ELSEWHERE, server.ask(NODE, BEAT));
        assertEquals(ELSEWHERE, server.ask(NODE, new FindApiAddresses(7)));
        assertEquals(ELSEWHERE, server.ask(NODE, new ReadRights(7, "")));
        assertEquals(ELSEWHERE, server.ask(new ViaFollower(BEAT)));

        assertEquals(List.of(), members.dialledIds);
        assertTrue(server.leader.isDormant());
        assertFalse(server.leader.hasLed());
    }

    @Test
    void namesOnlyTheVotingServersToClients() {
        log.write(
                Tables.NON_VOTERS.put(3, Opaque.NONE, 0),
                Tables.SERVER_ADDRESSES.put(1, "first:4646", 0),
                Tables.SERVER_ADDRESSES.put(3, "third:4646", 0));

        assertEquals(
                new Servers(7, 2, List.of(RecordedMembers.place(1), RecordedMembers.place(2))),
                server.ask(NODE, new FindServers(7)));
        assertEquals(new ApiAddresses(7, List.of("first:4646")), server.lead().ask(NODE, new FindApiAddresses(7)));
    }

    @Test
    void relaysForAClientThatCannotReachTheLeader() {
        connect();
        assertNull(server.ask(NODE, new ViaFollower(BEAT)));
        assertEquals(List.of(new Relayed(members.lastId(), 5, false, BEAT)), members.sent);

        server.receive(new LinkEvent.Answered(new RelayedResponse(members.lastId(), new Accepted(7, 0, -1))));

        assertEquals(new Accepted(7, 0, -1), server.response());
    }

    @Test
    void forwardsItsOwnRequestAndRespondsWhenItsViewHasTheEntry() {
        forward();
        assertEquals(List.of(2), members.dialledIds);
        assertFalse(server.leader.isDormant());
        connect();
        assertEquals(List.of(BEAT), members.sent);

        Accepted accepted = new Accepted(7, log.view().index() + 1, -1);
        server.receive(new LinkEvent.Answered(accepted));
        assertNull(server.response());
        assertFalse(server.leader.isDormant());
        log.skip(1);

        assertEquals(2, server.leader.doWork());
        assertEquals(accepted, server.response());
        assertTrue(server.leader.isDormant());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void dialsNobodyWithoutAnotherLeaderAndGivesUpInTime(int leaderId) {
        connect();
        server.follow(leaderId);
        forward();
        server.pass(5_000);

        assertEquals(List.of(), members.dialledIds);
        assertEquals(List.of(), members.sent);
        assertEquals(new Busy(7), server.response());
    }

    @Test
    void sendsAWaitingRequestAsSoonAsAnotherServerLeads() {
        server.receive(members.up(3, ApplyRule.NEWEST_LEVEL));
        forward();

        server.follow(3);

        assertEquals(List.of(BEAT), members.sent);
    }

    @Test
    void handlesAWaitingRequestItselfAsSoonAsItLeads() {
        log.register("n1");
        forward();

        assertEquals(new Accepted(7, 0, -1), server.lead().response());
        assertEquals(List.of(), members.sent);
    }

    @Test
    void forwardsNothingToALeaderThatTakesNoRequestsOfServers() {
        server.receive(members.up(2, 0));
        forward();

        assertEquals(new Refused(7, Refusal.of(RefusalCode.LEADER_TOO_OLD, 2)), server.response());
    }

    @Test
    void isBusyWhenTooManyOfItsOwnRequestsWait() {
        IntStream.rangeClosed(0, 16_384)
                .forEach(id ->
                        server.leader.onToLeader(new LeaderMessage.ToLeader(new Read(id), server.responses::add)));

        assertEquals(List.of(new Busy(16_384)), server.responses);
    }

    @Test
    void sendsItsBudgetAndTheEndOfItsNonVotingToTheLeader() {
        connect();
        server.leader.limitState(1 << 30);
        log.nowMs += 250;
        assertEquals(1, server.leader.doWork());
        server.work();
        log.write(Tables.NON_VOTERS.put(1, Opaque.NONE, 0));
        server.work();
        log.nowMs += 250;
        assertEquals(1, server.leader.doWork());
        server.work();

        assertEquals(
                Stream.of(Tables.STATE_BUDGETS.put(1, 1L << 30, 0), Tables.NON_VOTERS.delete(1, Command.ANY_INDEX))
                        .map(write -> new Propose(0, new Command.WriteKeyValues(List.of(write))))
                        .toList(),
                members.sent);
    }

    @Test
    void offersItselfAsAProxyIfItNeverVotes() {
        becomeProxy();
        log.write(Tables.SERVER_ADDRESSES.put(1, "first:4646", 0), Tables.SERVER_ADDRESSES.put(2, "second:4646", 0));

        List<ServerPlace> voters = List.of(RecordedMembers.place(2), RecordedMembers.place(3));
        assertEquals(new Proxy(7, RecordedMembers.place(1), voters, true), server.ask(NODE, new FindServers(7)));
        assertEquals(new ApiAddresses(7, List.of("first:4646")), server.ask(NODE, new FindApiAddresses(7)));
        assertNull(server.ask(NODE, BEAT));
        assertEquals(BEAT, ((Relayed) members.sent.get(members.sent.size() - 1)).request());

        log.isRemoved = true;
        assertEquals(ELSEWHERE, server.ask(NODE, BEAT));
    }

    @Test
    void resolvesTokensAsAProxyOnlyOnceItsStateHasBeenCurrent() {
        becomeProxy();
        long readId = members.lastId();
        server.ask(NODE, new ReadRights(6, ""));
        server.pass(2_000);
        assertNull(server.response());

        server.receive(new LinkEvent.Answered(new Accepted(readId, 1, -1)));
        server.ask(NODE, new ReadRights(7, ""));
        assertFalse(server.leader.isDormant());
        server.pass(2_000);

        assertEquals(new TokenRights(7, false, false, Opaque.NONE, List.of()), server.response());
    }

    @Test
    void registersAsANonVoterThroughTheLeader() {
        connect();
        server.leader.neverVote(new Member(1, "host-1", 4_647));

        assertEquals(3, server.leader.doWork(), "it creates and sends the registration, and creates a read");

        assertEquals(
                List.of(new ChangeMembers(members.lastId(), MemberChange.ADD_NON_VOTING, 1, "host-1", 4_647)),
                members.sent);
    }

    private void becomeProxy() {
        log.membership = log.membership.demoted(1);
        log.write(Tables.NON_VOTERS.put(1, Opaque.NONE, 0));
        server.leader.neverVote(new Member(1, "host-1", 4_647));
        connect();
    }

    private void connect() {
        server.receive(members.up(2, ApplyRule.NEWEST_LEVEL));
    }

    private void forward() {
        assertTrue(server.leader.post(new LeaderMessage.ToLeader(BEAT, server.responses::add)));
        server.work();
    }
}
