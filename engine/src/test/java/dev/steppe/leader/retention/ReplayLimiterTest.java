package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.server.SteppedRegion;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ReplayLimiterTest {
    private int snapshotCount;

    @Test
    void aLargerStateWaitsForMoreRows() {
        ReplayLimiter limiter = new ReplayLimiter(() -> snapshotCount++);
        IntStream.range(0, 6_000).forEach(view -> limiter.onView(1_000, 1 << 20));
        assertEquals(3, snapshotCount);
        IntStream.range(0, 20_000).forEach(view -> limiter.onView(1_000, 160_000_000));
        assertEquals(5, snapshotCount);
    }

    @Test
    @Tag("campaign")
    void aServerTakesASnapshotAfterMuchWorkInAShortLog() throws OperatingFault {
        List<String> ids =
                IntStream.range(0, 2_000).mapToObj(number -> "n" + number).toList();
        try (SteppedRegion region = SteppedRegion.builder().open()) {
            region.write(new Command.RegisterNodes(ids.stream()
                    .map(id -> Node.of(id, "dc1", new Resources(4_000, 8_192, 100_000)))
                    .toList()));
            long firstIndex = region.settle().index();
            for (int round = 0; round < ReplayLimiter.ROWS_MIN / ids.size(); round++) {
                region.write(new Command.SetEligibility(
                        ids, round % 2 == 0 ? Eligibility.INELIGIBLE : Eligibility.ELIGIBLE));
            }
            region.advance(1_000);
            assertTrue(region.server().status().group().snapshotIndex() > firstIndex);
        }
    }
}
