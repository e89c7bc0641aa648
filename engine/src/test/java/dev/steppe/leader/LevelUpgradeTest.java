package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LevelUpgradeTest {
    private final ManualLog log = new ManualLog(0);
    private final LevelUpgrade upgrade = new LevelUpgrade(log, log.proposals);

    @Test
    void nothingOvertakesARaiseThatTheLogHasDeclined() {
        log.membersLevel = OptionalInt.of(5);
        upgrade.lead(4, 1_000);
        Command later = new Command.CreateEvaluations(List.of());
        log.decline();

        log.proposals.propose(later, Proposals.UNANSWERED);

        assertEquals(List.of(new Command.RaiseLevel(5), later), log.open());
    }

    @Test
    void neverGivesUpARaise() {
        log.membersLevel = OptionalInt.of(5);
        upgrade.lead(4, 1_000);

        for (int second = 2; second < 1_000 && !log.open().isEmpty(); second++) {
            log.decline();
            log.proposals.repeat(second * 1_000L);
            log.proposals.doWork();
        }

        assertEquals(List.of(new Command.RaiseLevel(5)), log.open());
    }

    @Test
    void raisesANewRegionAtOnceButNotBeyondItsOwnBuild() {
        log.membersLevel = OptionalInt.of(ApplyRule.NEWEST_LEVEL + 1);

        upgrade.lead(0, 1_000);

        assertEquals(List.of(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL)), log.open());
        assertEquals(ApplyRule.NEWEST_LEVEL, upgrade.level());
        assertEquals(0, upgrade.doWork(2_000));
    }

    @Test
    void checksTheMembersTenTimesASecond() {
        upgrade.lead(1, 1_000);
        log.membersLevel = OptionalInt.of(2);

        assertEquals(
                List.of(0, 1, 0),
                Stream.of(1_099, 1_100, 1_200).map(upgrade::doWork).toList());
        assertEquals(List.of(new Command.RaiseLevel(2)), log.open());
    }
}
