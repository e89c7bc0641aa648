package dev.steppe.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

@StartsProcesses
final class StartsProcessesTest {
    private static final List<Process> CHILDREN = new ArrayList<>();

    @BeforeAll
    static void startChild() throws IOException {
        CHILDREN.add(new ProcessBuilder("sleep", "600").start());
    }

    @Nested
    final class Careless {
        @Test
        void isTaggedAndLeavesAChild(TestInfo test) throws IOException {
            assertTrue(test.getTags().contains("system"), test.getTags()::toString);
            startChild();
        }
    }

    @AfterAll
    static void onlyTheChildOfTheFinishedClassHasEnded() {
        assertEquals(2, CHILDREN.size());
        Eventually.equal(
                List.of(true, false),
                () -> CHILDREN.stream().map(Process::isAlive).toList());
    }
}
