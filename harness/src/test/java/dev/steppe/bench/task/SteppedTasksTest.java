package dev.steppe.bench.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.bench.task.SteppedTasks.Ending;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SteppedTasksTest {
    private static final int TASK_COUNT = 3 * TaskLoad.SLOT_COUNT;

    private static long entryCount(Ending ending) throws OperatingFault {
        try (SteppedTasks tasks = new SteppedTasks()) {
            return tasks.play(TASK_COUNT, ending);
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyRunWritesAsManyEntries(Ending ending) throws OperatingFault {
        assertEquals(entryCount(ending), entryCount(ending));
    }

    @Test
    void onlyTasksThatEndTogetherShareEntries() throws OperatingFault {
        assertTrue(entryCount(Ending.SINGLY) >= TASK_COUNT);
        assertTrue(entryCount(Ending.TOGETHER) < TASK_COUNT);
    }
}
