package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.planner.NodeAmounts;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the periodic review of reservations changes, and what it costs. */
final class ReservationReviewTest {
    private static final ReservationConfig AT_ONCE = new ReservationConfig(0, false);

    @Test
    void movesNoMemberOfAnAllAtOnceJobBetweenItsNodes() {
        try (QueueWorld world = new QueueWorld()) {
            world.reserve(AT_ONCE);
            world.register(node("a", 8), node("b", 8));
            IntStream.range(0, 16).forEach(i -> world.run(batch("small" + i, 1, 0.7 + 0.1 * (i % 5))));
            world.run(batch("gang", 3, 3).toBuilder().allAtOnce(true).build());
            review(world);
            NodeAmounts held = world.claims().on(0).reservations().get(0).amounts();

            for (int ending : List.of(7, 15, 6, 14, 5, 13)) {
                world.finish("small" + ending);
                review(world);
                assertEquals(held, world.claims().on(0).reservations().get(0).amounts());
            }
        }
    }

    @Test
    void allocatesInProportionToTheHoldersOfANode() {
        long ofFour = bytesOfAReview(4);
        long ofSixteen = bytesOfAReview(16);

        assertTrue(ofSixteen < 6 * ofFour, ofFour + " and " + ofSixteen + " bytes");
    }

    private static long bytesOfAReview(int holderCount) {
        try (QueueWorld world = new QueueWorld()) {
            world.reserve(AT_ONCE);
            world.register(node("n", 300));
            world.run(batch("first", 300, 1));
            IntStream.range(0, holderCount).forEach(i -> world.run(batch("holder" + i, 1, 1)));
            assertEquals(holderCount, world.claims().on(0).reservations().size());
            ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long leastBytes = Long.MAX_VALUE;
            for (int i = 0; i < 5; i++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                review(world);
                leastBytes = Math.min(leastBytes, threads.getCurrentThreadAllocatedBytes() - before);
            }
            return leastBytes;
        }
    }

    private static void review(QueueWorld world) {
        world.pass(ReservationTracker.REVIEW_MS);
        world.settle();
    }
}
