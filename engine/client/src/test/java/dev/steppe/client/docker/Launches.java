package dev.steppe.client.docker;

import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Tasks for a driver of containers. */
final class Launches {
    private Launches() {}

    /** The run {@code name} of the task with that name, whose directories it creates. */
    static TaskLaunch of(Path allocation, String name, String user, Map<String, Object> config) throws IOException {
        Path shared = Files.createDirectories(allocation.resolve("alloc"));
        TaskLaunch.Directories directories = new TaskLaunch.Directories(
                allocation.resolve(name), shared, shared.resolve(name + ".stdout"), shared.resolve(name + ".stderr"));
        Files.createDirectories(directories.local());
        Files.createDirectories(directories.secrets());
        return new TaskLaunch(
                name,
                "allocation",
                name,
                user,
                TaskOptions.of(config),
                Collections.emptySortedMap(),
                directories,
                List.of(),
                List.of(),
                new TaskLimits(100, 100, List.of(), 64 << 20, 64 << 20));
    }
}
