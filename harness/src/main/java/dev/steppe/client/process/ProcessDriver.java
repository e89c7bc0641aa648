package dev.steppe.client.process;

import dev.steppe.base.Invariant;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the drivers of this package share. They differ in the command, the user and the limits of a task. */
abstract class ProcessDriver implements TaskDriver {
    private static final Path CONTROL_GROUPS = Path.of("/sys/fs/cgroup");

    private @Nullable DriverContext context;
    private @Nullable ControlGroups groups;
    private @Nullable ProcessSupervisor supervisor;
    private @Nullable TaskShim shim;

    /** How the task of {@code launch} is run; refuses what cannot work. */
    abstract Invocation invocation(TaskLaunch launch) throws DriverFault;

    /**
     * How a task is run.
     *
     * @param command its first word may be a name to be looked up
     * @param user empty = the client's
     * @param isLimited whether the task has the limits of its launch
     * @param isCpuHard whether idle processors are of no use to it
     */
    record Invocation(List<String> command, String user, boolean isLimited, boolean isCpuHard) {}

    @Override
    public final void open(DriverContext given) {
        context = given;
        String owner = Integer.toHexString(given.directory().toAbsolutePath().hashCode());
        groups = ControlGroups.under(CONTROL_GROUPS, name() + "-" + owner);
    }

    final DriverContext context() {
        return opened(context);
    }

    final ControlGroups groups() {
        return opened(groups);
    }

    private static <T> T opened(@Nullable T part) {
        if (part == null) {
            throw Invariant.broken("a driver was used before it was opened", "client");
        }
        return part;
    }

    /** Starts the thread that waits for tasks, once there is a task. */
    private synchronized TaskShim shim() throws IOException {
        TaskShim known = shim;
        if (known == null) {
            groups().retain(RunFiles.started(context().directory()));
            supervisor = new ProcessSupervisor(context().directory(), groups());
            known = TaskShim.in(context().directory(), groups(), supervisor);
            shim = known;
        }
        return known;
    }

    private synchronized ProcessSupervisor supervisor() throws IOException {
        shim();
        return opened(supervisor);
    }

    @Override
    public void check(TaskLaunch launch) throws DriverFault {
        invocation(launch);
        VolumeMounts.check(launch);
    }

    @Override
    public final boolean hasMounts() {
        return true;
    }

    @Override
    public final RunningTask start(TaskLaunch launch) throws DriverFault {
        Invocation how = invocation(launch);
        try {
            TaskShim starter = shim(); // The first call removes groups that belong to no run.
            TaskUser.checkAccess(how.user(), launch.directories().task());
            FileOwner.give(launch.directories(), how.user());
            List<String> command = Programs.resolved(how.command(), launch);
            List<Path> inGroups =
                    groups().create(launch.runId(), how.isLimited() ? launch.limits() : null, how.isCpuHard());
            return new ProcessTask(starter.start(launch, how.user(), inGroups, command), starter, groups());
        } catch (IOException e) {
            throw DriverFault.passing("the task could not be set up: " + e);
        }
    }

    @Override
    public final Optional<RunningTask> attach(String handle) throws DriverFault {
        try {
            if (!new RunFiles(context().directory(), handle).isClaimed()) {
                return Optional.empty();
            }
            return Optional.of(new ProcessTask(supervisor().follow(handle), shim(), groups()));
        } catch (IOException e) {
            throw DriverFault.passing("the task " + handle + " cannot be found again: " + e);
        }
    }

    @Override
    public final Map<String, String> handles() throws DriverFault {
        try {
            Map<String, String> handles = new TreeMap<>();
            RunFiles.started(context().directory()).forEach(runId -> handles.put(runId, runId));
            return handles;
        } catch (IOException e) {
            throw DriverFault.passing("the tasks of " + name() + " cannot be listed: " + e);
        }
    }

    @Override
    public final synchronized void close() {
        if (supervisor != null) {
            try {
                supervisor.close();
            } catch (IOException e) {
                throw Invariant.broken("a watch on a directory could not be closed", e.toString());
            }
        }
    }

    /** Whether this machine has what every driver of the package needs; else a sentence. */
    static Optional<String> missing() {
        if (!Files.exists(Path.of("/proc/self/stat"))) {
            return Optional.of("it needs Linux");
        }
        for (String program : List.of("sh", "setsid", "setpriv", "id")) {
            if (Programs.find(program, Programs.PATH).isEmpty()) {
                return Optional.of("the program " + program + " is missing; install util-linux and coreutils");
            }
        }
        return Optional.empty();
    }
}
