package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.runtime.Mailbox;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** At most two proposals are in flight. */
final class ProposalsTest {
    private static final Command FIRST = new Command.CreateEvaluations(List.of());
    private static final Command SECOND = new Command.PurgeNode("n2");
    private static final Command THIRD = new Command.PurgeNode("n3");

    private final ManualLog log = new ManualLog();
    private final Proposals proposals = new Proposals(log, log.inbox, 2);
    private final List<String> outcomes = new ArrayList<>();
    private final List<CommandOutcome> ends = new ArrayList<>();
    private final Proposals.OutcomeHandler handler = new Proposals.OutcomeHandler() {
        @Override
        public void applied(CommandOutcome outcome) {
            outcomes.add(outcome.getClass().getSimpleName());
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            outcomes.add(loss + ": " + reason);
        }
    };

    @Test
    void holdsFurtherProposalsBackInOrderUntilOneEnds() {
        List.of(FIRST, FIRST).forEach(command -> proposals.propose(command, handler));
        assertFalse(proposals.isWaiting());
        proposals.propose(SECOND, handler);
        assertTrue(proposals.isWaiting());
        assertFalse(proposals.isFull());
        proposals.propose(THIRD, handler);
        assertTrue(proposals.isFull());
        assertEquals(4, proposals.backlogCount());
        assertEquals(List.of(FIRST, FIRST), log.open());

        log.commitFirst();
        assertEquals(1, proposals.doWork());
        log.loseTrack();
        assertEquals(1, proposals.doWork());

        assertEquals(List.of(SECOND, THIRD), log.open());
        assertEquals(List.of("Done", "UNKNOWN: no majority"), outcomes);
        assertEquals(2, proposals.backlogCount());
    }

    @Test
    void offersAgainAfterBackPressure() {
        log.verdict = ProposeVerdict.BACK_PRESSURED;
        proposals.propose(FIRST, handler);
        assertEquals(0, proposals.doWork());
        assertEquals(1, proposals.backlogCount());

        log.verdict = ProposeVerdict.ACCEPTED;
        assertEquals(1, proposals.doWork());

        assertEquals(List.of(FIRST), log.commit());
        assertEquals(List.of("Done"), outcomes);
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER, NOT_LED: this server does not lead",
        "CLOSED, NOT_LED: the server is closing",
        "TOO_LARGE, REFUSED: the command takes"
    })
    void reportsAVerdictOfTheLogByMailbox(ProposeVerdict verdict, String outcome) {
        log.verdict = verdict;
        proposals.propose(FIRST, handler);
        assertEquals(List.of(), outcomes);

        log.deliver();

        assertEquals(1, outcomes.size());
        assertTrue(outcomes.get(0).startsWith(outcome), outcomes.get(0));
        assertEquals(0, proposals.doWork());
        assertEquals(0, proposals.backlogCount());
    }

    @Test
    void refusesWithoutAnEntry() {
        proposals.refuse(new CommandOutcome.Refused(1, Refusal.of(RefusalCode.PLANNING_NOT_PAUSED)), handler);
        log.deliver();
        proposals.doWork();

        assertEquals(List.of("Refused"), outcomes);
        assertEquals(List.of(), log.open());
        assertEquals(0, proposals.backlogCount());
    }

    @Test
    void repeatsADeclinedCommandFourTimesASecond() {
        proposals.proposeRepeatedly(FIRST, ends::add);
        log.decline();
        assertEquals(List.of(FIRST), repeatAt(1_000));
        log.decline();
        assertEquals(List.of(), repeatAt(1_249));
        assertEquals(List.of(FIRST), repeatAt(1_250));
        assertTrue(proposals.hasRepetitions());

        log.commit();

        assertInstanceOf(CommandOutcome.Done.class, ends.get(0));
        assertFalse(proposals.hasRepetitions());
        assertEquals(List.of(), repeatAt(2_000));
    }

    @Test
    void givesUpAfterHalfAMinute() {
        proposals.proposeRepeatedly(FIRST, ends::add);
        log.decline();
        for (long nowMs = 0; nowMs < 30_000; nowMs += 250) {
            assertEquals(List.of(FIRST), repeatAt(nowMs));
            log.decline();
        }

        assertEquals(List.of(), repeatAt(30_000));
        assertEquals(Collections.singletonList(null), ends);
    }

    @Test
    void neverRepeatsWhatMayBeCommitted() {
        proposals.proposeRepeatedly(FIRST, ends::add);
        log.loseTrack();

        assertEquals(List.of(), repeatAt(1_000));
        assertEquals(Collections.singletonList(null), ends);
    }

    @Test
    void keepsOnlyTheProposalsOfOthersWhenTheLeadershipEnds() {
        proposals.proposeRepeatedly(FIRST, ends::add);
        log.decline();
        proposals.proposeRepeatedly(FIRST, ends::add);
        proposals.proposeRepeatedly(FIRST, ends::add);
        proposals.proposeRepeatedly(SECOND);
        proposals.propose(SECOND, Proposals.UNANSWERED);
        proposals.propose(THIRD, handler);

        proposals.dropOwn();
        log.decline();
        log.commit();

        assertEquals(List.of(THIRD), repeatAt(1_000));
        assertEquals(List.of(), ends);
        assertFalse(proposals.hasRepetitions());
    }

    @Test
    void stopsRatherThanLoseAnOutcome() {
        Mailbox<ProposalOutcome> small = new Mailbox<>(2);
        Proposals unread = new Proposals(log, small, 3);
        List.of(FIRST, SECOND, THIRD).forEach(command -> unread.propose(command, handler));

        assertThrows(InvariantBroken.class, log::commit);
    }

    private List<Command> repeatAt(long nowMs) {
        proposals.repeat(nowMs);
        proposals.doWork();
        return log.open();
    }
}
