package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.gateway.GatewayMessage.Accepted;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.MemberState;
import dev.steppe.gateway.GatewayMessage.Members;
import dev.steppe.gateway.GatewayMessage.NotLeader;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Unknown;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.MembershipChange;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Servers 1 and 2 vote, and server 3 is a learner. */
final class GroupRequestsTest {
    private static final Answer DONE = new Accepted(7, 0, -1);
    private static final Membership MEMBERS = ManualLog.group(2, 1);

    private final ManualLog log = ManualLog.withoutPast();
    private final GroupRequests group = new GroupRequests(log, log.inbox, log.published);
    private final List<Answer> responses = new ArrayList<>();

    @BeforeEach
    void form() {
        log.membership = MEMBERS;
    }

    @Test
    void respondsToAReadWhenTheLogHasDecidedIt() {
        group.read(7, responses::add);
        group.read(8, responses::add);
        log.reads.remove().onReadable(5);
        log.reads.remove().onRefused("deposed");
        assertEquals(List.of(), responses);

        log.deliver();
        log.verdict = ProposeVerdict.BACK_PRESSURED;
        group.read(9, responses::add);
        log.verdict = ProposeVerdict.NOT_LEADER;
        group.read(10, responses::add);

        assertEquals(
                List.of(new Accepted(7, 5, -1), new NotLeader(8, -1), new Busy(9), new NotLeader(10, -1)), responses);
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "1, true", "2, false"})
    void readsAtOnceUnderALeaseIfTheViewHasAllThatIsCommitted(long leaseIndex, boolean isAtOnce) {
        log.leaseIndex = leaseIndex;

        group.readUnderLease(7, responses::add);

        assertEquals(isAtOnce ? List.of(new Accepted(7, 1, -1)) : List.of(), responses);
        assertEquals(isAtOnce ? 0 : 1, log.reads.size());
    }

    @Test
    void isBusyWhileTooManyRequestsAreOpen() {
        IntStream.range(0, 4_096).forEach(id -> group.read(id, responses::add));
        group.read(7, responses::add);
        change(MemberChange.PROMOTE, 3);
        assertEquals(List.of(new Busy(7), new Busy(7)), responses);

        log.reads.remove().onReadable(1);
        log.deliver();
        change(MemberChange.PROMOTE, 3);

        assertEquals(1, log.changes.size());
    }

    @Test
    void listsTheMembersByIdWithTheirProgress() {
        log.register("n1");
        log.register("n2");
        log.membership = ManualLog.group(4, 0).demoted(2);
        log.followers = List.of(ManualLog.follower(3, 1, 40), ManualLog.follower(2, 9, 0));

        assertEquals(
                new Members(
                        7,
                        List.of(
                                new MemberState(1, "host-1:4647", true, true, 0, 0),
                                new MemberState(2, "host-2:4647", false, false, 0, 0),
                                new MemberState(3, "host-3:4647", true, false, 2, 40),
                                new MemberState(4, "host-4:4647", true, false, 3, -1))),
                group.members(7));
    }

    static Stream<Arguments> changes() {
        MembershipChange added = new MembershipChange.AddLearner(new Membership.Server(4, 0, "new", 1));
        return Stream.of(
                Arguments.of(new ChangeMembers(7, MemberChange.ADD, 4, "new", 1), added),
                Arguments.of(new ChangeMembers(7, MemberChange.ADD_NON_VOTING, 4, "new", 1), added),
                Arguments.of(new ChangeMembers(7, MemberChange.PROMOTE, 3), new MembershipChange.Promote(3)),
                Arguments.of(new ChangeMembers(7, MemberChange.DEMOTE, 2), new MembershipChange.Demote(2)),
                Arguments.of(new ChangeMembers(7, MemberChange.REMOVE, 2), new MembershipChange.Remove(2)),
                Arguments.of(new ChangeMembers(7, MemberChange.LEAD, 2), 2),
                Arguments.of(new ChangeMembers(7, MemberChange.LEAD, 0), 0));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void passesAChangeToTheLog(ChangeMembers request, Object expected) {
        group.change(request, responses::add);
        ManualLog.Change change = log.changes.remove();
        assertEquals(expected, change.request());
        assertEquals(List.of(), responses);

        change.listener().onDone();
        log.deliver();

        assertEquals(List.of(DONE), responses);
    }

    static Stream<Arguments> changesWithoutAnEntry() {
        Answer exists = refused(RefusalCode.MEMBER_EXISTS, 3, "host-3:4647");
        return Stream.of(
                Arguments.of(new ChangeMembers(7, MemberChange.ADD, 3, "host-3", 4_647), DONE),
                Arguments.of(new ChangeMembers(7, MemberChange.PROMOTE, 2), DONE),
                Arguments.of(new ChangeMembers(7, MemberChange.DEMOTE, 3), DONE),
                Arguments.of(new ChangeMembers(7, MemberChange.LEAD, 1), DONE),
                Arguments.of(new ChangeMembers(7, MemberChange.ADD, 3, "other", 4_647), exists),
                Arguments.of(new ChangeMembers(7, MemberChange.ADD, 3, "host-3", 1), exists),
                Arguments.of(
                        new ChangeMembers(7, MemberChange.ADD, 3, "host-3", 0),
                        refused(RefusalCode.MEMBER_WITHOUT_PORT, 3)),
                Arguments.of(
                        new ChangeMembers(7, MemberChange.ADD, 4, "", 1),
                        refused(RefusalCode.MEMBER_INVALID, 4, "the host name is invalid: ''")),
                Arguments.of(
                        new ChangeMembers(7, MemberChange.LEAD, 3),
                        refused(RefusalCode.MEMBER_IS_NO_VOTER, 3, MEMBERS)),
                Arguments.of(
                        new ChangeMembers(7, MemberChange.REMOVE, 4),
                        refused(RefusalCode.MEMBER_NOT_FOUND, 4, MEMBERS)));
    }

    @ParameterizedTest
    @MethodSource("changesWithoutAnEntry")
    void respondsAtOnceToAChangeThatIsDoneOrImpossible(ChangeMembers request, Answer expected) {
        group.change(request, responses::add);

        assertEquals(List.of(expected), responses);
        assertEquals(0, log.changes.size());
    }

    @Test
    void keepsTheOnlyVoter() {
        log.membership = ManualLog.group(1, 1);

        change(MemberChange.REMOVE, 1);
        change(MemberChange.PROMOTE, 1);
        change(MemberChange.REMOVE, 2);

        assertEquals(List.of(refused(RefusalCode.MEMBER_IS_ONLY_VOTER, 1), DONE), responses);
        assertEquals(new MembershipChange.Remove(2), log.changes.remove().request());
    }

    @Test
    void neverPromotesANonVotingServerButRemovesIt() {
        log.write(Tables.NON_VOTERS.put(3, Opaque.NONE, 0));

        change(MemberChange.PROMOTE, 3);
        change(MemberChange.REMOVE, 3);

        assertEquals(List.of(refused(RefusalCode.MEMBER_IS_NON_VOTING, 3)), responses);
        assertEquals(new MembershipChange.Remove(3), log.changes.remove().request());
    }

    @Test
    void passesOnWhyTheLogMadeNoChange() {
        change(MemberChange.PROMOTE, 3);
        change(MemberChange.PROMOTE, 3);
        log.changes.remove().listener().onRefused("too many");
        log.changes.remove().listener().onUnknown("no majority");
        log.deliver();
        log.verdict = ProposeVerdict.BACK_PRESSURED;
        change(MemberChange.PROMOTE, 3);

        assertEquals(
                List.of(refused(RefusalCode.REFUSED_BY_LOG, "too many"), new Unknown(7, "no majority"), new Busy(7)),
                responses);
    }

    @Test
    void repeatsAChangeThatIsRefusedForNowForTenSeconds() {
        change(MemberChange.PROMOTE, 3);
        log.nowMs += 9_950;
        refuseForNow();
        log.nowMs += 49;
        assertEquals(0, group.doWork());
        log.nowMs++;
        assertEquals(1, group.doWork());
        assertEquals(List.of(), responses);

        refuseForNow();

        assertEquals(List.of(refused(RefusalCode.REFUSED_BY_LOG, "behind")), responses);
    }

    @Test
    void leavesADelayedChangeToTheNextLeader() {
        change(MemberChange.PROMOTE, 3);
        refuseForNow();

        group.follow();

        assertEquals(List.of(new NotLeader(7, -1)), responses);
    }

    private void refuseForNow() {
        log.changes.remove().listener().onRefusedForNow("behind");
        log.deliver();
    }

    private void change(MemberChange change, int memberId) {
        group.change(new ChangeMembers(7, change, memberId), responses::add);
    }

    private static Answer refused(RefusalCode code, Object... arguments) {
        return new Refused(7, Refusal.of(code, arguments));
    }
}
