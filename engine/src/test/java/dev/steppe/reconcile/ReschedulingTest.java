package dev.steppe.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Reschedule.Growth;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.History.Attempt;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** See {@code engine/docs/jobs/rescheduling.md}; times in seconds. */
final class ReschedulingTest {
    private static final long NOW_S = 100_000;

    /** {@code attempts}: seconds ago / delay, oldest first. */
    @ParameterizedTest
    @CsvSource({
        "CONSTANT,    5,  0, '',              5",
        "CONSTANT,    5,  0, 60/5 30/5,       5",
        "EXPONENTIAL, 5,  0, '',              5",
        "EXPONENTIAL, 5,  0, 60/5 30/10,     20",
        "EXPONENTIAL, 5, 90, 60/40 30/80,    90",
        "EXPONENTIAL, 5, 90, 900/80,          5",
        "EXPONENTIAL, 5, 90, 90/80,          90",
        "EXPONENTIAL, 5, 90, 900/45,         90",
        "FIBONACCI,   5,  0, 30/5,            5",
        "FIBONACCI,   5,  0, 60/5 30/5,      10",
        "FIBONACCI,   5,  0, 60/5 30/10,     15",
        "FIBONACCI,   5, 50, 60/30 30/50,    50",
        "FIBONACCI,   5, 50, 60/50 30/5,      5",
    })
    void increasesTheDelay(Growth growth, long delayS, long maxDelayS, String attempts, long expectedS) {
        Reschedule policy = new Reschedule(0, 0, delayS * 1_000, growth, maxDelayS * 1_000, true);
        assertEquals(expectedS * 1_000, Rescheduling.nextDelayMs(policy, attempts(attempts), NOW_S * 1_000));
    }

    @ParameterizedTest
    @CsvSource({
        "0, false, '',           false",
        "0, true,  60/5 30/5,    true",
        "2, false, '',           true",
        "2, false, 60/5,         true",
        "2, false, 60/5 30/5,    false",
        "2, false, 700/5 30/5,   true",
        "2, false, 600/5 30/5,   true",
        "2, true,  60/5 30/5,    true",
    })
    void countsAttemptsWithinTenMinutes(int allowed, boolean unlimited, String attempts, boolean expected) {
        Reschedule policy = new Reschedule(allowed, 600_000, 5_000, Growth.CONSTANT, 0, unlimited);
        assertEquals(expected, Rescheduling.hasAttemptLeft(policy, attempts(attempts), NOW_S * 1_000));
    }

    @Test
    void leavesNoAttemptWhoseDelayIsLongerThanTheInterval() {
        Reschedule policy = new Reschedule(5, 60_000, 5_000, Growth.EXPONENTIAL, 0, false);
        assertEquals(false, Rescheduling.hasAttemptLeft(policy, attempts("20/40"), NOW_S * 1_000));
        assertEquals(false, Rescheduling.hasAttemptLeft(policy, attempts("20/30"), NOW_S * 1_000));
        assertEquals(true, Rescheduling.hasAttemptLeft(policy, attempts("20/29"), NOW_S * 1_000));
    }

    @ParameterizedTest
    @CsvSource({
        "RUN,  FAILED,   false, PLACED,        false, 30",
        "RUN,  LOST,     false, PLACED,        false, 30",
        "RUN,  RUNNING,  false, PLACED,        false, -1",
        "RUN,  RUNNING,  true,  PLACED,        true,  30",
        "RUN,  RUNNING,  true,  PLACED,        false, -1",
        "STOP, FAILED,   false, PLACED,        false, -1",
        "STOP, FAILED,   false, FOUND_NO_NODE, false, 30",
    })
    void isDueOnceItFailed(
            DesiredStatus desired,
            ClientStatus client,
            boolean isRequested,
            History.Last last,
            boolean isBatch,
            long expectedS) {
        Allocation allocation = allocation(desired, client, isRequested, new History.Tracker(List.of(), last));
        long dueMs = Rescheduling.dueMs(Reschedule.OF_SERVICE, allocation, isBatch);
        assertEquals(expectedS < 0 ? Rescheduling.NEVER : (NOW_S + expectedS) * 1_000, dueMs);
    }

    @Test
    void remembersTheLastFiveAttemptsOrThoseWithinTheInterval() {
        List<Attempt> before = attempts("700/5 600/10 500/20 400/40 300/80 200/160");
        Allocation allocation = allocation(
                DesiredStatus.RUN, ClientStatus.FAILED, false, new History.Tracker(before, History.Last.PLACED));
        List<Attempt> expected = new ArrayList<>(before.subList(1, 6));
        expected.add(new Attempt(NOW_S * 1_000, allocation.id(), "n1", 320_000));
        History.Tracker unlimited = Rescheduling.carriedOver(Reschedule.OF_SERVICE, allocation, NOW_S * 1_000);
        assertEquals(new History.Tracker(expected, History.Last.PLACED), unlimited);
        Reschedule limited = new Reschedule(9, 400_000, 5_000, Growth.CONSTANT, 0, false);
        assertEquals(
                4,
                Rescheduling.carriedOver(limited, allocation, NOW_S * 1_000)
                        .attempts()
                        .size());
    }

    private static List<Attempt> attempts(String text) {
        List<Attempt> attempts = new ArrayList<>();
        for (String word : text.isEmpty() ? new String[0] : text.split(" ")) {
            String[] parts = word.split("/", -1);
            long atMs = (NOW_S - Long.parseLong(parts[0])) * 1_000;
            attempts.add(new Attempt(atMs, null, "n0", Long.parseLong(parts[1]) * 1_000));
        }
        return attempts;
    }

    private static Allocation allocation(
            DesiredStatus desired, ClientStatus client, boolean isRequested, History.Tracker tracker) {
        History history = History.NONE
                .withTracker(tracker)
                .withTransition(new History.Transition(false, isRequested, false, false))
                .withTasks(new History.Tasks(NOW_S * 1_000, false, 0), 0);
        return new Allocation(
                AllocationId.of(1, 1, 0),
                new Allocation.Slot(JobKey.of("j"), "web", 0),
                "n1",
                new Allocation.Origin(1, 0, 0),
                Resources.NONE,
                null,
                0,
                new Allocation.Status(desired, client, Health.UNKNOWN, ""),
                1,
                1,
                Held.NONE,
                history);
    }
}
