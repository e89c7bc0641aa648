package dev.steppe.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.bench.task.SteppeTasks;
import dev.steppe.bench.task.TaskLoad;
import java.nio.file.Path;

/** The whole life of tasks in a durable engine with one worker. */
final class TaskMeasurement {
    private TaskMeasurement() {}

    /** The document of {@link TaskLoad#measure}. */
    static ObjectNode measure(Path directory, TaskLoad.Sizes sizes) throws OperatingFault, InterruptedException {
        TaskLoad load = new TaskLoad();
        try (SteppeTasks steppe =
                new SteppeTasks(EngineConfig.builder().directory(directory), TaskLoad.SLOT_COUNT, load)) {
            return load.measure(steppe, sizes);
        }
    }
}
