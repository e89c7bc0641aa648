package dev.steppe.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.CheckResult;
import dev.steppe.client.TaskState;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a client reports a running allocation as failing. */
final class AllocationReportsTest {
    private static boolean isFailing(TaskState.Phase phase, int restartCount, CheckResult... checks) {
        SortedMap<String, TaskState> tasks = new TreeMap<>();
        tasks.put("t", new TaskState(phase, false, restartCount, 0, 1, 0, List.of()));
        AllocationUpdate update = new AllocationUpdate(
                new AllocationId(1, 1),
                Allocation.ClientStatus.RUNNING,
                0,
                Allocation.Health.HEALTHY,
                "",
                tasks,
                List.of(checks));
        return AllocationReports.of(update, true).isFailing();
    }

    @ParameterizedTest
    @CsvSource({"PENDING, 1, true", "PENDING, 0, false", "RUNNING, 1, false"})
    void whileATaskAwaitsItsRestart(TaskState.Phase phase, int restartCount, boolean isFailing) {
        assertEquals(isFailing, isFailing(phase, restartCount));
    }

    @ParameterizedTest
    @CsvSource({"false, 5, false, true", "true, 5, false, false", "false, 0, false, false", "false, 5, true, false"})
    void whileACheckFailsThatHasRunAndCounts(boolean passes, long timeMs, boolean isIgnored, boolean isFailing) {
        CheckResult check = new CheckResult("web", "alive", passes, "", timeMs, isIgnored);

        assertEquals(isFailing, isFailing(TaskState.Phase.RUNNING, 0, check));
    }
}
