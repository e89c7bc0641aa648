package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs a command as the client itself would: as the client's user and without limits. Off unless the operator sets
 * {@code enabled}, since whoever may submit a job then has the client's rights.
 */
public final class RawExecDriver extends ProcessDriver {
    private static final int OOM_SCORE_ADJ_MAX = 1_000;

    /** Found by {@link java.util.ServiceLoader}. */
    public RawExecDriver() {
        // Opened later, by its client.
    }

    @Override
    public String name() {
        return "raw_exec";
    }

    @Override
    public DriverStatus status() {
        if (!context().isSet("enabled")) {
            return DriverStatus.absent("it is off; set its option \"enabled\" to true to allow it");
        }
        return missing()
                .map(DriverStatus::absent)
                .orElseGet(() -> DriverStatus.healthy("", new TreeMap<>(Map.of("driver.raw_exec", "1"))));
    }

    @Override
    public List<DriverOption> options() {
        return List.of(DriverOption.flag("enabled"));
    }

    @Override
    String user(String wanted) throws DriverFault {
        if (!context().isSet("enabled")) {
            throw DriverFault.lasting("the driver raw_exec is off on this node; its operator can allow it");
        }
        return TaskUser.of(wanted, "");
    }

    @Override
    Invocation invocation(TaskOptions config) throws DriverFault {
        List<String> command = new ArrayList<>(List.of(config.text("command")));
        command.addAll(config.texts("args"));
        String workDir = workDir(config);
        long oomScoreAdj = config.number("oom_score_adj");
        if (oomScoreAdj > OOM_SCORE_ADJ_MAX) {
            throw DriverFault.lasting("\"oom_score_adj\" in the task's config must be from 0 to " + OOM_SCORE_ADJ_MAX
                    + ", not " + oomScoreAdj);
        }
        config.refuseRest(name());
        return new Invocation(command, false, false, workDir, (int) oomScoreAdj);
    }
}
