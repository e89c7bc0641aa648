package dev.steppe.sim.region;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskLaunch;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The fake driver: starts {@link SimTask}s on a node, and keeps the contract of drivers. */
final class SimDriver implements TaskDriver {
    /** How a start goes. The first one is that on a calm day. */
    private enum Start {
        SUCCEEDS,
        FAILS,
        /** The task runs, but the response of its engine is lost. */
        SEEMS_TO_FAIL,
        /** The agent is killed before it learns that the task runs. */
        KILLS_AGENT;

        private static final List<Start> ALL = List.of(values());
    }

    private final String name;
    private final SimNode node;

    SimDriver(String name, SimNode node) {
        this.name = name;
        this.node = node;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void open(DriverContext context) {
        // The node has the tasks.
    }

    @Override
    public DriverStatus status() {
        return DriverStatus.healthy("", Collections.emptySortedMap());
    }

    @Override
    public void check(TaskLaunch launch) {
        // Any config will do.
    }

    @Override
    public RunningTask start(TaskLaunch launch) throws DriverFault {
        SimTask known = node.tasks().get(launch.runId());
        if (known != null) {
            return known;
        }
        RegionWorld world = node.region().world();
        SimTask task = new SimTask(node, name, launch);
        Start start = node.choose("start", Start.ALL);
        if (start != Start.FAILS) {
            task.start();
        }
        if (start == Start.KILLS_AGENT) {
            node.killAgent("right after it has started " + task);
        } else if (start != Start.SUCCEEDS) {
            world.met(RegionMark.START_FAILED);
            world.tell(node.name(), "the start of " + task + (start == Start.FAILS ? " fails" : " seems to fail"));
            node.region().taskChecker().failedToStart(task);
            throw DriverFault.passing("the engine does not respond");
        }
        return task;
    }

    @Override
    public Optional<RunningTask> attach(String handle) {
        return Optional.ofNullable(node.tasks().get(handle));
    }

    @Override
    public Map<String, String> handles() {
        Map<String, String> handles = new TreeMap<>();
        for (SimTask task : node.tasks().values()) {
            if (task.driverName().equals(name)) {
                handles.put(task.handle(), task.handle());
            }
        }
        return handles;
    }

    @Override
    public void close() {
        // Tasks go on.
    }
}
