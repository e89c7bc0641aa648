package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecOutput;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.driver.MachineView;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.process.EnvironmentScript.Membership;
import dev.steppe.client.process.ProcessDriver.Invocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds the commands that enter the groups, namespaces, user and environment of a task. Any thread. */
final class TaskEntry {
    private static final String MOUNTS = "mnt";
    private static final String NETWORK = "net";
    private static final String MOUNT_POINTS = "mount-points";

    private final Path directory;
    private final MachineView view;
    private final MachineMounts machineMounts = new MachineMounts();

    /** @param directory the driver's */
    TaskEntry(Path directory, MachineView view) {
        this.directory = directory;
        this.view = view.hiding(List.of(directory));
    }

    /** A command that can be started until it is closed. Close it once the command has announced its start. */
    record Prepared(EntryCommand command, @Nullable MountNamespace mounts) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            if (mounts != null) {
                mounts.close();
            }
        }
    }

    /** A task is being set up, and will see the machine's mounts as they are now or later. */
    void onSetup() {
        machineMounts.invalidate();
    }

    /** Writes the file that the command of a run reads, and builds its mounts. */
    Prepared prepare(TaskLaunch launch, Invocation how, TaskUser user, Isolation isolation, List<Path> groups)
            throws IOException, DriverFault {
        boolean hasMounts = isolation.hasOwnRoot() || !launch.mounts().isEmpty();
        List<String> namespaces = new ArrayList<>(hasMounts ? List.of(MOUNTS) : List.of());
        namespaces.addAll(isolation.namespaces());
        Path network = launch.network().namespace();
        if (network != null) {
            namespaces.add(NETWORK);
        } else if (!launch.network().isHost()) {
            throw DriverFault.lasting("the network " + launch.network().mode() + " of the task's group is not set up");
        }
        Membership membership = new Membership(user.isOwn() ? "" : user.name(), namespaces, isolation.capabilities());
        RunFiles run = new RunFiles(directory, launch.runId());
        EnvironmentScript environment = new EnvironmentScript(run);
        List<String> command = new ArrayList<>();
        Resolution resolution = files -> {
            command.addAll(Programs.resolved(how.command(), launch, files));
            environment.write(
                    membership, launch.directories().task().resolve(how.workDir()), variables(launch, user, files));
        };

        MountNamespace mounts = null;
        if (isolation.hasOwnRoot()) {
            mounts = MountNamespace.create(run.mounts(), ownRoot(launch, how, user, isolation, resolution));
        } else {
            user.checkAccess(launch.directories().task());
            if (hasMounts) {
                mounts = MountNamespace.create(run.mounts(), machineWithVolumes(launch, resolution));
            } else {
                resolution.run(Optional::of);
            }
        }

        EntryScript script = new EntryScript(groups, environment, how.oomScoreAdj());
        script.announceStart();
        if (mounts != null) {
            script.enterMounts(run.mounts());
        }
        if (network != null) {
            script.enter(NETWORK, network.toString());
        }
        if (isolation.hasOwnPids()) {
            script.startInit();
        }
        List<String> words = new ArrayList<>();
        if (!isolation.namespaces().isEmpty()) {
            words.add(Programs.find("unshare", Programs.PATH).orElseThrow().toString());
            isolation.namespaces().forEach(namespace -> words.add("--" + namespace));
        }
        words.addAll(script.words(user, isolation.capabilities(), command));
        return new Prepared(new EntryCommand(words, isolation.hasOwnPids() ? 1 : 0), mounts);
    }

    /** The part of a start that depends on the files that the task will see. */
    private interface Resolution {
        void run(Programs.VisibleFiles files) throws IOException, DriverFault;
    }

    private MountNamespace.Mounting ownRoot(
            TaskLaunch launch, Invocation how, TaskUser user, Isolation isolation, Resolution resolution)
            throws IOException {
        TaskRoot.prepareDirectories(launch.directories());
        List<String> texts = new ArrayList<>(how.command());
        texts.add(how.workDir());
        return () -> {
            try (MountTree tree = MountTree.empty(directory.resolve(MOUNT_POINTS))) {
                new TaskRoot(tree, launch, view, user, machineMounts).build(isolation, texts);
                resolution.run(path -> tree.find(path).map(MountTree.Place::file));
                tree.pivot();
            }
        };
    }

    private MountNamespace.Mounting machineWithVolumes(TaskLaunch launch, Resolution resolution) {
        return () -> {
            try (MountTree tree = MountTree.ofMachine(directory.resolve(MOUNT_POINTS))) {
                VolumeMounts.mount(tree, launch, Map.of());
                resolution.run(Optional::of);
            }
        };
    }

    /** Adds those that describe the user, unless the job sets them. A user without a home gets the task's directory. */
    private static SortedMap<String, String> variables(TaskLaunch launch, TaskUser user, Programs.VisibleFiles files)
            throws IOException {
        boolean hasHome = user.home().startsWith("/")
                && files.find(Path.of(user.home())).filter(Files::isDirectory).isPresent();
        SortedMap<String, String> env = new TreeMap<>();
        env.put("USER", user.name());
        env.put("LOGNAME", user.name());
        env.put("HOME", hasHome ? user.home() : launch.directories().task().toString());
        env.putAll(launch.env());
        return env;
    }

    /**
     * Whether {@link #exec} enters a root other than the machine's. A run may have mounts of its own for volumes only.
     */
    boolean hasOwnRoot(String runId, long mainPid) throws DriverFault {
        try {
            Membership membership = new EnvironmentScript(new RunFiles(directory, runId)).membership();
            return membership.namespaces().contains(MOUNTS)
                    && !Files.isSameFile(Path.of("/proc/" + mainPid + "/root"), Path.of("/"));
        } catch (IOException e) {
            throw DriverFault.passing("the root directory of " + runId + " cannot be read: " + e);
        }
    }

    /**
     * Runs another command in the surroundings of a run, in a session of its own.
     *
     * @param mainPid of the run's main process
     */
    ExecSession exec(String runId, long mainPid, List<Path> groups, ExecCommand command, ExecOutput output)
            throws DriverFault {
        try {
            EnvironmentScript environment = new EnvironmentScript(new RunFiles(directory, runId));
            Membership membership = environment.membership();
            EntryScript script = new EntryScript(groups, environment, 0);
            for (String namespace : membership.namespaces()) {
                String file = "/proc/" + mainPid + "/ns/" + namespace;
                if (namespace.equals(MOUNTS)) {
                    script.enterMounts(Path.of(file));
                } else {
                    script.enter(namespace, file);
                }
            }
            List<String> line = new ArrayList<>(List.of("setsid"));
            line.addAll(DefaultSignals.PREFIX);
            line.addAll(script.words(
                    TaskUser.named(membership.user()),
                    membership.capabilities(),
                    command.hasTerminal() ? inTerminal(command.words()) : command.words()));
            String mark = UUID.randomUUID().toString();
            ProcessBuilder builder = builder(line);
            builder.environment().put(ProcessTree.MARK, mark);
            Process process = builder.start();
            new OpenCommands(directory).add(process);
            return new ProcessExecSession(process, mark, output);
        } catch (IOException e) {
            throw DriverFault.passing("the command could not be started: " + e);
        }
    }

    /** A child of Java ignores the signals that the agent was told to ignore, and a shell cannot undo that. */
    private static final class DefaultSignals {
        static final List<String> PREFIX = prefix();

        /** Empty before coreutils 8.31. */
        private static List<String> prefix() {
            try {
                Process trial =
                        builder(List.of("env", "--default-signal", "true")).start();
                return SignalSender.waitFor(trial) == 0 ? List.of("env", "--default-signal") : List.of();
            } catch (IOException e) {
                return List.of();
            }
        }
    }

    /** The program {@code script} makes a terminal and runs a shell command in it. */
    private static List<String> inTerminal(List<String> words) throws DriverFault {
        if (Programs.find("script", Programs.PATH).isEmpty()) {
            throw DriverFault.lasting(
                    "commands cannot have a terminal here; install the program script, or do without");
        }
        String command =
                String.join(" ", words.stream().map(EnvironmentScript::quoted).toList());
        return List.of("script", "-qefc", "exec " + command, "/dev/null");
    }

    /** A command with a plain environment: nothing of the client's reaches a task. */
    static ProcessBuilder builder(List<String> line) {
        ProcessBuilder builder = new ProcessBuilder(line).directory(MountTree.ROOT.toFile());
        builder.environment().clear();
        builder.environment().put("PATH", Programs.PATH);
        return builder;
    }
}
