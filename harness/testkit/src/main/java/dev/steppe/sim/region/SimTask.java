package dev.steppe.sim.region;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskStats;
import dev.steppe.model.placement.AllocationId;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One run of a task on a {@link SimNode}. It outlives agents, and ends with the machine. */
final class SimTask implements RunningTask {
    /**
     * In the environment of a task that succeeds after so many milliseconds. Other tasks run until they are stopped.
     */
    static final String RUNS_MS = "RUNS_MS";

    /** Shorter than the minimum healthy time. */
    private static final long CRASH_MS = 500;

    private static final long FAIL_MS = 4_000;
    private static final long SHUTDOWN_MS = 20;
    private static final TaskExit TERMINATED = TaskExit.of(143, false);
    private static final TaskExit KILLED = TaskExit.of(137, false);
    private static final TaskExit FAILED = TaskExit.of(1, false);

    /** How a run goes. The first one is that on a calm day. */
    enum Fate {
        WORKS,
        /** Fails before it is healthy. */
        CRASHES,
        /** Runs, but its checks fail. */
        HANGS,
        /** Is healthy, and fails after a while. */
        FAILS_LATER,
        /** Works, and ignores the stop signal. */
        IGNORES_SIGNAL,
        /** Is healthy, and its checks fail after a while. */
        HANGS_LATER;

        static final List<Fate> ALL = List.of(values());
    }

    private final SimNode node;
    private final RegionWorld world;
    private final TaskChecker checker;
    private final String driverName;
    private final TaskLaunch launch;
    private final AllocationId allocationId;
    private final CompletableFuture<TaskExit> exit = new CompletableFuture<>();
    private Fate fate = Fate.WORKS;
    private boolean isUp;

    SimTask(SimNode node, String driverName, TaskLaunch launch) {
        this.node = node;
        this.driverName = driverName;
        this.launch = launch;
        world = node.region().world();
        checker = node.region().taskChecker();
        allocationId = AllocationId.parse(launch.allocationId());
    }

    /** Begins to run. */
    void start() throws DriverFault {
        try {
            fate = world.fleet().fate(node.region(), release());
        } catch (DriverFault refused) {
            checker.failedToStart(this);
            throw refused;
        }
        world.trace(node.name(), "starts " + this + ", which " + fate);
        checker.starting(this);
        node.tasks().put(handle(), this);
        isUp = fate != Fate.HANGS;
        if (isUp) {
            node.region().replicas().up(this);
        }
        if (fate == Fate.HANGS_LATER) {
            world.after(FAIL_MS, this::goDown);
        }
        String runsMs = launch.env().get(RUNS_MS);
        if (fate == Fate.CRASHES || fate == Fate.FAILS_LATER) {
            world.after(fate == Fate.CRASHES ? CRASH_MS : FAIL_MS, this::crash);
        } else if (runsMs != null) {
            world.after(Long.parseLong(runsMs), () -> end(TaskExit.of(0, false)));
        }
    }

    SimNode node() {
        return node;
    }

    String driverName() {
        return driverName;
    }

    AllocationId allocationId() {
        return allocationId;
    }

    /** The name of its task. */
    String name() {
        return launch.task();
    }

    /** Empty if its job has no releases. */
    String release() {
        return launch.env().getOrDefault(SimJobs.RELEASE, "");
    }

    boolean isRunning() {
        return !exit.isDone();
    }

    /** Whether it runs, passes its checks and will go on doing so. */
    boolean serves() {
        return isRunning() && (fate == Fate.WORKS || fate == Fate.IGNORES_SIGNAL);
    }

    /** Whether it runs, and its checks fail. */
    boolean hangs() {
        return isRunning() && !isUp;
    }

    private void goDown() {
        if (isUp) {
            isUp = false;
            node.region().replicas().down(this);
        }
    }

    /** Fails by itself. */
    void crash() {
        if (isRunning()) {
            world.met(RegionMark.TASK_FAILED);
            checker.failed(this);
            end(FAILED);
        }
    }

    /** Ends with its machine. */
    void vanish() {
        end(TaskExit.unseen("the machine was restarted"));
    }

    private void end(TaskExit how) {
        if (isRunning()) {
            world.trace(node.name(), this + " ends with " + how.exitCode());
            checker.ended(this, how);
            goDown();
            exit.complete(how);
        }
    }

    @Override
    public String handle() {
        return launch.runId();
    }

    @Override
    public CompletionStage<TaskExit> exit() {
        return exit;
    }

    @Override
    public void signal(String signal) {
        // Only the stop signal has a meaning here.
    }

    @Override
    public void stop(String signal) {
        if (isRunning()) {
            world.trace(node.name(), "signals " + this);
            checker.stopping(this);
            if (fate != Fate.IGNORES_SIGNAL) {
                world.after(SHUTDOWN_MS, () -> end(TERMINATED));
            }
        }
    }

    @Override
    public void kill() {
        if (isRunning()) {
            world.met(RegionMark.TASK_KILLED);
            checker.stopping(this);
            end(KILLED);
        }
    }

    @Override
    public TaskStats stats() {
        return TaskStats.NONE;
    }

    /** Every command is the task's check, and ends at once. */
    @Override
    public ExecSession exec(ExecCommand command, ExecOutput output) {
        if (hangs()) {
            checker.failedCheck(this);
        }
        return new EndedCommand(isUp ? 0 : 2);
    }

    @Override
    public void remove() {
        if (!isRunning()) {
            node.tasks().remove(handle(), this);
        }
    }

    @Override
    public String toString() {
        return launch.env().get("NOMAD_ALLOC_NAME") + " (" + handle() + ")";
    }

    private record EndedCommand(int exitCode) implements ExecSession {
        @Override
        public OutputStream input() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public CompletionStage<Integer> exit() {
            return CompletableFuture.completedFuture(exitCode);
        }

        @Override
        public void kill() {
            // It has ended.
        }
    }
}
