package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a command in a root of its own, as a user without rights, within the memory, processors and cores that its job
 * requests.
 */
public final class ExecDriver extends IsolatingDriver {
    /** Found by {@link java.util.ServiceLoader}. */
    public ExecDriver() {
        // Opened later, by its client.
    }

    @Override
    public String name() {
        return "exec";
    }

    @Override
    public DriverStatus status() {
        return missing().map(DriverStatus::absent).orElseGet(() -> status(Map.of()));
    }

    @Override
    List<String> command(TaskOptions config) throws DriverFault {
        List<String> command = new ArrayList<>(List.of(config.text("command")));
        command.addAll(config.texts("args"));
        return command;
    }
}
