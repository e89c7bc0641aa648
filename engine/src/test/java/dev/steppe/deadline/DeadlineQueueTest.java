package dev.steppe.deadline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class DeadlineQueueTest {
    private static final long SEED = 7;

    @Test
    void agreesWithAScanOfAllDeadlines() {
        SplittableRandom random = new SplittableRandom(SEED);
        DeadlineQueue<Integer> queue = new DeadlineQueue<>();
        TreeMap<Integer, Long> deadlines = new TreeMap<>();
        for (long nowMs = 0; nowMs < 5_000; nowMs++) {
            int key = random.nextInt(40);
            long dueMs = random.nextInt(5) == 0 ? DeadlineQueue.NEVER : nowMs + random.nextInt(-5, 60);
            queue.set(key, dueMs);
            deadlines.put(key, dueMs);
            if (random.nextInt(8) == 0) {
                long untilMs = nowMs;
                List<Integer> due = deadlines.keySet().stream()
                        .filter(candidate -> deadlines.getOrDefault(candidate, 0L) <= untilMs)
                        .toList();
                due.forEach(deadlines::remove);
                assertEquals(due, queue.takeDue(nowMs), "seed " + SEED);
            }
            long earliestMs = deadlines.values().stream().reduce(DeadlineQueue.NEVER, Math::min);
            assertEquals(earliestMs, queue.nextMs(), "seed " + SEED);
        }
    }
}
