package dev.steppe.client.process;

import dev.steppe.base.Invariant;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the drivers of this package share. They differ in the command, the user and the limits of a task. */
public abstract class ProcessDriver implements DriverValidator {
    private @Nullable DriverContext context;
    private @Nullable ControlGroups groups;
    private @Nullable RunTable runs;
    private @Nullable TaskEntry entry;

    /** How a task with this config is run; refuses what cannot work on any node. */
    abstract Invocation invocation(TaskOptions config) throws DriverFault;

    /** Who runs a task that wants this user, empty for the client's own; refuses what this node does not allow. */
    abstract String user(String wanted) throws DriverFault;

    /**
     * How a task is run.
     *
     * @param command its first word may be a name to be looked up
     * @param isLimited whether the task has the limits of its launch
     * @param isCpuHard whether idle processors are of no use to it
     * @param workDir where it starts; empty = in its directory
     * @param oomScoreAdj how much sooner than others the kernel kills it when the machine lacks memory
     */
    record Invocation(List<String> command, boolean isLimited, boolean isCpuHard, String workDir, int oomScoreAdj) {
        Invocation(List<String> command, boolean isLimited, boolean isCpuHard, String workDir) {
            this(command, isLimited, isCpuHard, workDir, 0);
        }
    }

    /** What a task has for itself on this node; refuses what the node does not allow. */
    Isolation isolation(TaskLaunch launch) throws DriverFault {
        return Isolation.NONE;
    }

    /** How many processes and threads a task with limits may have; 0 = any number. */
    int pidsMax() {
        return 0;
    }

    /** The numbers of groups that a task has beside those of its user. */
    List<String> extraGroups() {
        return List.of();
    }

    /** The option {@code work_dir}: an absolute path, or empty. */
    static String workDir(TaskOptions config) throws DriverFault {
        String path = config.text("work_dir", "");
        if (!path.isEmpty() && (!path.startsWith("/") || path.indexOf('\0') >= 0)) {
            throw DriverFault.lasting(
                    "\"work_dir\" in the task's config must be an absolute path, not \"" + path + "\"");
        }
        return path;
    }

    @Override
    public final void open(DriverContext given) {
        context = given;
        String owner = Integer.toHexString(given.directory().toAbsolutePath().hashCode());
        groups = new ControlGroups(GroupHierarchy.ofClient(), name() + "-" + owner);
        entry = new TaskEntry(given.directory(), given.view());
        new OpenCommands(given.directory()).killAbandoned();
        StrayRuns.remove(given.directory(), groups());
        if (missing().isEmpty()) {
            SupervisorLink.warmUp(given.directory());
        }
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
    private synchronized RunTable runs() throws IOException {
        RunTable known = runs;
        if (known == null) {
            groups().retain(RunFiles.started(context().directory()));
            known = new RunTable(context().directory(), groups());
            runs = known;
        }
        return known;
    }

    @Override
    public void check(TaskLaunch launch) throws DriverFault {
        user(launch.user());
        invocation(launch.config().unread());
        VolumeMounts.check(launch, isolation(launch));
    }

    @Override
    public List<DriverOption> options() {
        return List.of();
    }

    @Override
    public List<String> validate(TaskLaunch launch) throws DriverFault {
        invocation(launch.config().unread());
        return List.of();
    }

    @Override
    public final boolean hasMounts() {
        return true;
    }

    @Override
    public final boolean hasGroupNetwork() {
        return true;
    }

    @Override
    public final void prepareDirectories(TaskLaunch launch) throws DriverFault {
        opened(entry).onSetup();
        try {
            FileOwner.give(launch.directories(), user(launch.user()));
        } catch (IOException e) {
            throw DriverFault.passing("the task's directories could not be given to its user: " + e);
        }
    }

    @Override
    public final RunningTask start(TaskLaunch launch) throws DriverFault {
        String user = user(launch.user());
        Invocation how = invocation(launch.config().unread());
        try {
            RunTable starter = runs(); // The first call removes groups that belong to no run.
            FileOwner.give(launch.directories(), user);
            Isolation isolation = isolation(launch);
            List<Path> inGroups = groups().create(
                            launch.runId(), how.isLimited() ? launch.limits() : null, how.isCpuHard(), pidsMax());
            try (TaskEntry.Prepared prepared = opened(entry)
                    .prepare(launch, how, TaskUser.named(user).withGroups(extraGroups()), isolation, inGroups)) {
                return new ProcessTask(starter.start(launch, prepared.command()), starter, opened(entry), groups());
            } catch (IOException | DriverFault e) {
                RunFiles files = new RunFiles(context().directory(), launch.runId());
                if (!files.isClaimed()) {
                    starter.forget(files);
                }
                throw e;
            }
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
            return Optional.of(new ProcessTask(runs().follow(handle), runs(), opened(entry), groups()));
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
        if (runs != null) {
            try {
                runs.close();
            } catch (IOException e) {
                throw Invariant.broken("a watch on a directory could not be closed", e.toString());
            }
        }
    }

    /** Whether this machine has what every driver of the package needs; otherwise the reason. */
    static Optional<String> missing() {
        if (!Files.exists(Path.of("/proc/self/stat"))) {
            return Optional.of("it needs Linux");
        }
        for (String program : List.of("sh", "setsid", "setpriv", "id", "getent")) {
            if (Programs.find(program, Programs.PATH).isEmpty()) {
                return Optional.of("the program " + program + " is missing; install util-linux and coreutils");
            }
        }
        return Optional.empty();
    }
}
