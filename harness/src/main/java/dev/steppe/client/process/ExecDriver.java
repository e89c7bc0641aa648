package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs a command as a user without rights, within the memory, processors and cores that its job requests. */
public final class ExecDriver extends ProcessDriver {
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
        return missing()
                .map(DriverStatus::absent)
                .orElseGet(() -> DriverStatus.healthy(
                        TaskUser.restriction(groups().problem()), new TreeMap<>(Map.of("driver.exec", "1"))));
    }

    @Override
    String user(String wanted) throws DriverFault {
        return TaskUser.withoutRights(name(), wanted);
    }

    @Override
    Invocation invocation(TaskOptions config) throws DriverFault {
        List<String> command = new ArrayList<>(List.of(config.text("command")));
        command.addAll(config.texts("args"));
        boolean isCpuHard = config.flag("cpu_hard_limit", false);
        String workDir = workDir(config);
        config.refuseRest(name());
        return new Invocation(command, true, isCpuHard, workDir);
    }
}
