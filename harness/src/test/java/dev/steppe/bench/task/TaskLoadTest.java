package dev.steppe.bench.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class TaskLoadTest {
    private final TaskLoad load = new TaskLoad();
    private final InlineSystem system = new InlineSystem();

    /** Runs each task twice as it is submitted, and books an hour of external processor time for it. */
    private final class InlineSystem implements TaskSystem {
        private final List<Long> numbers = new ArrayList<>();
        private final List<String> calls = new ArrayList<>();

        @Override
        public void submit(List<byte[]> inputs) {
            calls.add("submit " + inputs.size());
            for (byte[] input : inputs) {
                assertEquals(TaskLoad.INPUT_BYTES, input.length);
                numbers.add(TaskLoad.numberOf(input));
                load.handle(input);
                load.handle(input);
            }
        }

        @Override
        public void awaitStoredEnds() {
            calls.add("await");
        }

        @Override
        public long externalCpuNs() {
            return TimeUnit.HOURS.toNanos(numbers.size());
        }

        @Override
        public void close() {}
    }

    @Test
    void submitsDistinctTasksInListsAndAwaitsTheirStoredEnds() throws Exception {
        load.run(system, 1_001, 0);
        load.run(system, 2, 0);

        assertEquals(List.of("submit 500", "submit 500", "submit 1", "await", "submit 2", "await"), system.calls);
        assertEquals(LongStream.range(0, 1_003).boxed().toList(), system.numbers);
    }

    @Test
    void countsWhatOtherProcessesUseDuringEachBurst() throws Exception {
        List<JsonNode> costs = load.measure(system, new TaskLoad.Sizes(3, 2, 1)).findValues("cpuUs");

        assertEquals(4, costs.size());
        assertTrue(costs.stream().allMatch(cost -> TimeUnit.MICROSECONDS.toHours(cost.asLong()) == 1), costs::toString);
    }
}
