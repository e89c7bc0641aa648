package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NamespaceDeclarationTest {
    private final ManualLog log = new ManualLog();
    private final NamespaceDeclaration declaration = new NamespaceDeclaration(log.proposals);

    @Test
    void proposesEveryFiveSecondsUntilTheRegionHasDeclaredThem() {
        declaration.lead(log.view(), 2, 1_000);
        log.decline();
        assertEquals(0, declaration.doWork(log.view(), 2, 5_999));
        assertEquals(1, declaration.doWork(log.view(), 2, 6_000));
        assertEquals(List.of(new Command.DeclareNamespaces()), log.commit());

        assertEquals(0, declaration.doWork(log.view(), 2, 11_000));
        assertEquals(List.of(), log.open());
    }

    @Test
    void waitsForTheLevelAtWhichJobsPassAdmission() {
        declaration.lead(log.view(), 1, 1_000);

        assertEquals(List.of(), log.open());
    }
}
