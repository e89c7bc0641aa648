package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.keyvalue.AutopilotConfig;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers 1 to 3 vote, and server 4 is a learner. Only the leader and server 2 are heard. */
final class AutopilotTest {
    private static final ChangeMembers JOIN = new ChangeMembers(7, MemberChange.ADD_NON_VOTING, 5, "new", 1);
    private static final Answer DONE = new Accepted(7, 0, -1);

    private final ManualLog log = new ManualLog();
    private final Autopilot autopilot = new Autopilot(new GroupRequests(log, log.inbox, log.published), log.proposals);
    private final List<Answer> responses = new ArrayList<>();

    @BeforeEach
    void lead() {
        log.membership = ManualLog.group(3, 1);
        log.followers = List.of(ManualLog.follower(2, 0, 0));
        autopilot.lead(log.nowMs);
    }

    @Test
    void dropsTheRowsOfFormerMembersEveryTenSeconds() {
        for (int id : List.of(2, 9)) {
            log.write(
                    Tables.ARCHIVING_SERVERS.put(id, Opaque.NONE, 0),
                    Tables.SERVER_ADDRESSES.put(id, "a:1", 0),
                    Tables.STATE_BUDGETS.put(id, 1L << 30, 0),
                    Tables.NON_VOTERS.put(id, Opaque.NONE, 0));
        }

        assertEquals(List.of(0, 1), List.of(checkAfter(9_999), checkAfter(1)));
        assertEquals(4, log.commit().size());
        assertEquals(List.of(0, 1), List.of(checkAfter(9_999), checkAfter(1)));

        assertEquals(List.of(), log.open());
        Stream.of(Tables.ARCHIVING_SERVERS, Tables.SERVER_ADDRESSES, Tables.STATE_BUDGETS, Tables.NON_VOTERS)
                .forEach(table -> assertEquals(List.of(2), table.keys(log.view())));
    }

    @Test
    void removesOneSilentServerAtATimeAndSaysSo() {
        removeDead(true);
        checkMinutely(10);
        assertEquals(0, log.changes.size());
        checkMinutely(2);
        assertEquals(1, log.changes.size());
        ManualLog.Change first = log.changes.remove();
        assertEquals(new MembershipChange.Remove(3), first.request());

        first.listener().onDone();
        assertEquals(
                List.of("server 3 at host-3:4647 was silent for 10 minutes and is no member of the region any more"),
                Warnings.of(log::deliver));
        log.membership = log.membership.without(3);
        checkMinutely(1);
        log.changes.remove().listener().onRefused("no");

        assertEquals(
                List.of("server 4 at host-4:4647 is gone and could not be removed: "
                        + Refusal.of(RefusalCode.REFUSED_BY_LOG, "no").message()),
                Warnings.of(log::deliver));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keepsANonVotingServerHoweverLongItIsSilent(boolean stillVotes) {
        log.membership = stillVotes ? ManualLog.group(3, 0) : ManualLog.group(2, 1);
        log.write(Tables.NON_VOTERS.put(3, Opaque.NONE, 0));
        removeDead(true);

        checkMinutely(11);

        assertEquals(stillVotes ? 1 : 0, log.changes.size());
    }

    @ParameterizedTest
    @CsvSource({"70000, 1", "70001, 0"})
    void countsNoSilenceFromBeforeItsOwnPause(long gapMs, int removalCount) {
        removeDead(true);
        checkMinutely(10);

        checkAfter(gapMs);

        assertEquals(removalCount, log.changes.size());
    }

    @Test
    void countsNoSilenceFromBeforeItsLeadership() {
        removeDead(true);
        checkMinutely(10);

        autopilot.lead(log.nowMs);
        checkMinutely(1);

        assertEquals(0, log.changes.size());
    }

    @Test
    void countsAnewAfterTheRemovalWasSwitchedOff() {
        removeDead(true);
        checkMinutely(10);
        removeDead(false);
        checkMinutely(1);
        removeDead(true);
        checkMinutely(1);

        assertEquals(0, log.changes.size());
    }

    @Test
    void writesTheRowOfANonVoterBeforeItBecomesAMemberAndKeepsItMeanwhile() {
        join(JOIN);
        assertEquals(0, log.changes.size());
        log.commit();
        checkMinutely(1);
        assertEquals(List.of(), log.open());

        log.membership = log.membership.withLearner(new Membership.Server(5, 0, "new", 1));
        log.changes.remove().listener().onDone();
        log.deliver();

        assertEquals(List.of(DONE), responses);
        assertEquals(List.of(5), Tables.NON_VOTERS.keys(log.view()));
    }

    @Test
    void dropsTheRowOfANonVoterThatTheLogRefused() {
        join(JOIN);
        log.commit();
        log.changes.remove().listener().onUnknown("no majority");
        log.deliver();

        checkMinutely(1);
        log.commit();

        assertEquals(List.of(new Unknown(7, "no majority")), responses);
        assertEquals(List.of(), Tables.NON_VOTERS.keys(log.view()));
    }

    @Test
    void demotesAVoterThatHasItsRowWithoutWritingAgain() {
        log.write(Tables.NON_VOTERS.put(3, Opaque.NONE, 0));

        join(new ChangeMembers(7, MemberChange.ADD_NON_VOTING, 3, "host-3", 4_647));

        assertEquals(List.of(), log.open());
        assertEquals(new MembershipChange.Demote(3), log.changes.remove().request());
    }

    @Test
    void saysWhyANonVoterCannotJoin() {
        autopilot.addNonVoter(JOIN, log.view(), 1, responses::add);
        join(new ChangeMembers(7, MemberChange.ADD_NON_VOTING, 5, "new", 0));
        join(JOIN);
        log.decline();
        while (!log.proposals.isFull()) {
            log.proposals.propose(new Command.PurgeNode("n1"), Proposals.UNANSWERED);
        }
        join(JOIN);

        assertEquals(
                List.of(
                        new Refused(7, Refusal.of(RefusalCode.LEVEL_TOO_LOW, "have non-voting servers")),
                        new Refused(7, Refusal.of(RefusalCode.MEMBER_WITHOUT_PORT, 5)),
                        new NotLeader(7, -1),
                        new Busy(7)),
                responses);
    }

    private void join(ChangeMembers request) {
        autopilot.addNonVoter(request, log.view(), ApplyRule.NEWEST_LEVEL, responses::add);
    }

    private void removeDead(boolean isOn) {
        var config = new AutopilotConfig(isOn, "2s", 1, 0, "0s", AutopilotConfig.DEFAULT.unsupported());
        log.write(AutopilotConfig.TABLE.put("", config, Command.ANY_INDEX));
    }

    private void checkMinutely(int count) {
        for (int i = 0; i < count; i++) {
            assertEquals(1, checkAfter(60_000));
        }
    }

    private int checkAfter(long passedMs) {
        log.nowMs += passedMs;
        return autopilot.doWork(log.view(), log.nowMs);
    }
}
