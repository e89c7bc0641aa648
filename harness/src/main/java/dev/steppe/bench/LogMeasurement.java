package dev.steppe.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.bench.raft.ClosedLoop;
import dev.steppe.bench.raft.SteppeGroup;
import dev.steppe.bench.raft.WindowFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Commits of three voters, with one command in flight and with many, in windows that take turns. */
final class LogMeasurement {
    static final int COMMAND_BYTES = 256;
    static final int IN_FLIGHT_COUNT = 1_024;

    private static final int VOTER_COUNT = 3;
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(30);

    private LogMeasurement() {}

    /** The medians of {@code windowCount} windows of each kind, which follow as many unmeasured ones. */
    static ObjectNode measure(Path directory, int windowCount, int windowMs) throws OperatingFault, IOException {
        long windowNs = TimeUnit.MILLISECONDS.toNanos(windowMs);
        ClosedLoop client = new ClosedLoop(COMMAND_BYTES);
        List<WindowFigures> many = new ArrayList<>();
        List<WindowFigures> single = new ArrayList<>();
        try (SteppeGroup group = new SteppeGroup(new SteppeGroup.Setup(directory, VOTER_COUNT, false, false), client)) {
            for (int i = 0; i < 2 * windowCount; i++) {
                many.add(client.run(group, IN_FLIGHT_COUNT, windowNs, STALL_NS));
                single.add(client.run(group, 1, windowNs, STALL_NS));
            }
        }
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        medians(document.putObject("many"), many.subList(windowCount, many.size()));
        medians(document.putObject("one"), single.subList(windowCount, single.size()));
        return document;
    }

    private static void medians(ObjectNode node, List<WindowFigures> windows) {
        node.put("commitsPerSecond", Median.of(windows, WindowFigures::commitsPerSecond));
        node.put("p50Us", Median.of(windows, WindowFigures::p50Us));
        node.put("p99Us", Median.of(windows, WindowFigures::p99Us));
        node.put("cpuUs", Median.of(windows, WindowFigures::processorUs));
        node.put("heapBytes", Median.of(windows, WindowFigures::allocatedBytes));
    }
}
