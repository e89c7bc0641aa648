package dev.steppe.benchmarks.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.benchmarks.fixture.Printed;
import dev.steppe.state.page.PageCopies;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CopyMainTest {
    @Test
    void comparesSmallAndLargeStates() {
        String text = Printed.by(new CopyMain(), "2", "1024", "1000", "20000");
        List<String> rows = text.lines().filter(line -> line.startsWith("|")).toList();
        assertEquals(2 + 4, rows.size(), text);
    }

    @Test
    void numberOfCopiedPagesDoesNotGrowWithState() {
        PageCopies few = copiesOfOneBatch(new CrowdedFleet(1_024, 1_024));
        PageCopies many = copiesOfOneBatch(new CrowdedFleet(1_024, 51_200));
        assertEquals(few.pageCount(), many.pageCount());
        assertTrue(many.bytes() <= few.bytes() * 1.01, () -> few + " and " + many);
    }

    private static PageCopies copiesOfOneBatch(CrowdedFleet fleet) {
        fleet.turnOver(1_024, 1);
        PageCopies before = fleet.view().copies();
        fleet.place();
        fleet.publish();
        return fleet.view().copies().since(before);
    }
}
