package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.Busy;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.Propose;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.job.Opaque;
import dev.steppe.raft.api.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NonVoterRegistrationTest {
    private static final Member SELF = new Member(1, "host-1", 4_647);
    private static final Ask JOIN = new ChangeMembers(7, MemberChange.ADD_NON_VOTING, 1, "host-1", 4_647);

    private final List<Ask> requests = new ArrayList<>();
    private Consumer<Answer> onResponse;

    @Test
    void asksToJoinWithOneRequestAtATimeWhileItsLogIsEmpty() {
        ManualLog log = new ManualLog(0);
        NonVoterRegistration registration = registration(log, SELF);

        assertEquals(1, registration.doWork(log.view(), 0));
        assertEquals(0, registration.doWork(log.view(), 250));
        onResponse.accept(new Busy(7));
        assertEquals(0, registration.doWork(log.view(), 249));
        assertEquals(1, registration.doWork(log.view(), 250));

        assertEquals(List.of(JOIN, JOIN), requests);
    }

    @ParameterizedTest
    @CsvSource({
        "learner, true, 0",
        "learner, false, 1",
        "voter, true, 1",
        "removed, false, 0",
        "absent, false, 0",
    })
    void asksAgainOnlyAsAMemberThatCouldVote(String role, boolean hasRow, int requestCount) {
        ManualLog log = new ManualLog();
        log.membership = switch (role) {
            case "voter" -> ManualLog.group(2, 0);
            case "absent" -> ManualLog.group(2, 0).without(1);
            default -> ManualLog.group(2, 0).demoted(1);
        };
        log.isRemoved = role.equals("removed");
        log.write(Tables.NON_VOTERS.put(hasRow ? 1 : 2, Opaque.NONE, 0));

        assertEquals(requestCount, registration(log, SELF).doWork(log.view(), 0));
        assertEquals(Collections.nCopies(requestCount, JOIN), requests);
    }

    @Test
    void deletesItsRowWhenItMayVoteAgain() {
        ManualLog log = new ManualLog();
        NonVoterRegistration registration = registration(log, null);
        assertEquals(0, registration.doWork(log.view(), 0));

        log.write(Tables.NON_VOTERS.put(1, Opaque.NONE, 0));
        registration.doWork(log.view(), 250);

        Command deletion = new Command.WriteKeyValues(List.of(Tables.NON_VOTERS.delete(1, Command.ANY_INDEX)));
        assertEquals(List.of(new Propose(7, deletion)), requests);
    }

    @Test
    void logsEachRefusalOnce() {
        ManualLog log = new ManualLog(0);
        registration(log, SELF).doWork(log.view(), 0);

        List<String> warnings = Warnings.of(
                () -> Stream.of("old", "old", "full").forEach(reason -> onResponse.accept(new Refused(7, reason))));

        String prefix = "the region does not record whether this server votes: ";
        assertEquals(List.of(prefix + "old", prefix + "full"), warnings);
    }

    private NonVoterRegistration registration(ManualLog log, Member self) {
        return new NonVoterRegistration(log, self, (request, receiver) -> {
            requests.add(request.apply(7));
            onResponse = receiver;
        });
    }
}
