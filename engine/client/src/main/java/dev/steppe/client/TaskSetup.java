package dev.steppe.client;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.artifact.ArtifactFault;
import dev.steppe.client.disk.TaskDirectories;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.LogLimits;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.client.files.EscapingPathException;
import dev.steppe.client.files.Owner;
import dev.steppe.client.files.SecretsDirectory;
import dev.steppe.client.files.TaskFiles;
import dev.steppe.client.setup.Prerequisite;
import dev.steppe.client.setup.TaskEnvironment;
import dev.steppe.client.setup.TaskNetwork;
import dev.steppe.client.setup.TaskRules;
import dev.steppe.client.setup.TemplateFiles;
import dev.steppe.client.setup.TemplateInputs;
import dev.steppe.client.setup.WrittenTemplate;
import dev.steppe.jobspec.DispatchedPayload;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettings.Artifact;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.placement.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Brings a task to the point where its driver can start it. Owned by one worker. */
final class TaskSetup {
    private static final long MIB = 1 << 20;
    private static final int SECRETS_DEFAULT_MB = 16;
    private static final int CORE_MHZ = 1_000; // as the engine counts cores of unknown speed
    private static final int FILE_MODE = 0644;
    private static final String SHARED = "alloc/";

    private final ClientParts parts;
    private final AssignedAllocation allocation;
    private final Task task;
    private final GroupSettings.Task settings;
    private final TaskDriver driver;
    private final TaskDirectories directories;
    private final boolean hasNomadAddresses;

    TaskSetup(
            ClientParts parts,
            AssignedAllocation allocation,
            Task task,
            GroupSettings.Task settings,
            TaskDirectories directories,
            boolean hasNomadAddresses)
            throws DriverFault {
        this.parts = parts;
        this.allocation = allocation;
        this.task = task;
        this.settings = settings;
        this.directories = directories;
        this.hasNomadAddresses = hasNomadAddresses;
        driver = parts.driver(task.driver());
    }

    /** Refuses what could never start. Writes nothing and sends no request. */
    void check() throws DriverFault, ArtifactFault {
        for (TaskRules.Rule rule :
                TaskRules.of(allocation.group(), settings, directories.of(task.name()), variables(false)::replaced)) {
            rule.check().run();
        }
        payload();
        network().check();
        driver.check(describe("check", Map.of()));
    }

    /** What the job was dispatched with, if this task wants it; else empty. */
    private byte[] payload() throws DriverFault {
        try {
            return settings.payloadFile().isEmpty() ? new byte[0] : DispatchedPayload.of(allocation.job());
        } catch (OperatingFault e) {
            throw DriverFault.lasting(String.valueOf(e.getMessage()));
        }
    }

    private void writePayload(TaskFiles files) throws IOException, DriverFault {
        byte[] payload = payload();
        if (payload.length > 0) {
            Path file = TaskRules.payloadPath(directories.of(task.name()), settings.payloadFile());
            files.write(file, FILE_MODE, Owner.NONE, out -> out.write(payload));
        }
    }

    /** Creates the directories that are missing. */
    void createDirectories() throws IOException {
        if (driver.seesClientMounts()) {
            directories.reserveSecrets(task.name());
        }
        directories.create(task.name());
    }

    /** Creates the directories, writes the payload, and downloads artifacts. */
    void prepare() throws IOException, DriverFault, ArtifactFault {
        createDirectories();
        driver.prepareDirectories(describe("prepare", Map.of()));
        mountSecrets();
        try (TaskFiles files = files()) {
            linkSharedDirectory(files);
            makeMountPoints(files);
            writePayload(files);
            TaskEnvironment onMachine = variables(false);
            for (Artifact artifact : settings.artifacts()) {
                parts.artifacts().fetch(TaskRules.download(artifact, onMachine::replaced), files);
            }
        } catch (EscapingPathException e) {
            throw DriverFault.lasting(String.valueOf(e.getMessage()));
        }
    }

    /** False if the secrets are in memory already, or belong on the disk. */
    private boolean mountSecrets() throws IOException {
        SecretsDirectory secrets = directories.secrets(task.name());
        if (!secrets.isReserved() || secrets.isMounted()) {
            return false;
        }
        int sizeMb = task.needs().secretsMb();
        secrets.mount((sizeMb == 0 ? SECRETS_DEFAULT_MB : sizeMb) * MIB);
        return true;
    }

    /** Mounts {@code secrets/} again and downloads its artifacts, if a reboot has emptied it. False if none has. */
    boolean restoreSecrets() throws IOException, DriverFault, ArtifactFault {
        if (!(driver.hasOwnFiles() || driver.hasOwnRoot()) || !mountSecrets()) {
            return false;
        }
        boolean isFilled = false;
        try (TaskFiles files = files()) {
            TaskEnvironment onMachine = variables(false);
            for (Artifact artifact : settings.artifacts()) {
                if (files.isSecret(onMachine.replaced(artifact.destination()))) {
                    parts.artifacts().fetch(TaskRules.download(artifact, onMachine::replaced), files);
                }
            }
            isFilled = true;
            return true;
        } finally {
            if (!isFilled) {
                directories.secrets(task.name()).unmount(); // The next attempt begins anew.
            }
        }
    }

    TaskFiles files() throws IOException {
        return new TaskFiles(directories.of(task.name()).task());
    }

    /**
     * Makes {@code alloc/} in the task's directory lead to the shared one, if a template or an artifact names it. Not
     * for a container that mounts such a path: its volumes must lie in the task's own directory.
     */
    private void linkSharedDirectory(TaskFiles files) throws IOException, DriverFault {
        boolean isNamed = Stream.concat(
                        settings.artifacts().stream().map(Artifact::destination),
                        settings.templates().stream()
                                .flatMap(template -> Stream.of(template.destination(), template.sourcePath())))
                .map(variables(false)::replaced)
                .anyMatch(TaskSetup::namesShared);
        boolean isMounted = driver.hasOwnFiles() && namesShared(variables(true).replaced(settings.config()));
        Path link = files.resolve(SHARED);
        if (isNamed && !isMounted && !files.isTaken(link)) {
            files.createSymbolicLink(link, Path.of("..", SHARED));
        }
    }

    /** Whether a text within {@code value} is a relative path in {@code alloc/}, or a volume with such a source. */
    private static boolean namesShared(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.values().stream().anyMatch(TaskSetup::namesShared);
        } else if (value instanceof List<?> list) {
            return list.stream().anyMatch(TaskSetup::namesShared);
        }
        String path = value.toString().replace(':', '/') + "/";
        return path.startsWith(SHARED) || path.startsWith("./" + SHARED);
    }

    private TemplateFiles templates(TaskFiles files) throws DriverFault {
        return new TemplateFiles(files, driver.hasOwnFiles(), variables(false), variables(true));
    }

    /** Whether a reboot has taken {@code secrets/}. Nothing may reach the disk; the next start writes all files. */
    boolean lacksSecrets() throws IOException {
        SecretsDirectory secrets = directories.secrets(task.name());
        return secrets.isReserved() && !secrets.isMounted();
    }

    /** See {@link TemplateFiles#write}. */
    TemplateFiles.Outcome writeTemplates(TemplateInputs inputs, List<WrittenTemplate> before)
            throws IOException, DriverFault {
        if (lacksSecrets()) {
            return new TemplateFiles.Outcome(before, false, "", null, List.of());
        }
        if (!driver.hasOwnFiles() && before.stream().anyMatch(file -> file.missing() == null)) {
            // Earlier releases kept the task's directory for the client; new files would then be the client's too.
            driver.prepareDirectories(describe("prepare", Map.of()));
        }
        try (TaskFiles files = files()) {
            return templates(files).write(settings.templates(), before, inputs);
        }
    }

    /** See {@link TemplateFiles#verify}. */
    List<WrittenTemplate> verify(List<WrittenTemplate> recorded) throws IOException, DriverFault {
        try (TaskFiles files = files()) {
            return templates(files).verify(settings.templates(), recorded);
        }
    }

    /** Writes the files of a prerequisite. */
    void write(List<Prerequisite.File> supplied) throws IOException, DriverFault {
        if (supplied.isEmpty() || lacksSecrets()) {
            return;
        }
        try (TaskFiles files = files()) {
            for (Prerequisite.File file : supplied) {
                templates(files).store(file);
            }
        }
    }

    /** Texts of the job with the values of their targets, as the task sees them. */
    List<String> replaced(List<String> texts) throws DriverFault {
        return texts.stream().map(variables(true)::replaced).toList();
    }

    /** Replaces the targets in texts by their values, as the task sees them with these further variables. */
    UnaryOperator<String> replacement(Map<String, String> added) throws DriverFault {
        TaskEnvironment variables = variables(true);
        variables.add(added);
        return variables::replaced;
    }

    /** The task as its driver gets it for a run. May block, since a reboot takes the secrets with it. */
    TaskLaunch launch(String runId, Map<String, String> added) throws IOException, DriverFault, ArtifactFault {
        restoreSecrets();
        return describe(runId, added);
    }

    private TaskLaunch describe(String runId, Map<String, String> added) throws DriverFault {
        TaskEnvironment variables = variables(true);
        variables.add(added);
        return new TaskLaunch(
                runId,
                allocation.id().toString(),
                task.name(),
                variables.replaced(settings.user()),
                TaskOptions.of(variables.replaced(settings.config())),
                variables.env(),
                directoriesWithLogs(),
                network().isMember() ? parts.networks().mapped(ports()) : ports(),
                devices(),
                mounts(variables),
                limits(),
                network().dns(variables::replaced),
                fixedOwners(),
                network().launch(variables::replaced));
    }

    /** The network of its group, as it is now. */
    TaskNetwork network() {
        return new TaskNetwork(
                TaskNetwork.modeOf(allocation.group()),
                settings,
                driver,
                parts.networks().find(allocation.id().toString()));
    }

    private Map<Path, TaskLaunch.FixedOwner> fixedOwners() throws DriverFault {
        Path own = directories.of(task.name()).task();
        Map<Path, TaskLaunch.FixedOwner> owners = new TreeMap<>();
        for (GroupSettings.Template template : settings.templates()) {
            if (template.uid() != Owner.UNSET || template.gid() != Owner.UNSET) {
                try {
                    owners.put(
                            own.resolveSibling(
                                    TaskFiles.resolve(own, variables(false).replaced(template.destination()))),
                            new TaskLaunch.FixedOwner(template.uid() != Owner.UNSET, template.gid() != Owner.UNSET));
                } catch (EscapingPathException e) {
                    throw DriverFault.lasting(String.valueOf(e.getMessage()));
                }
            }
        }
        return owners;
    }

    private TaskLaunch.Directories directoriesWithLogs() {
        TaskLaunch.Directories own = directories.of(task.name());
        GroupSettings.Logs logs = settings.logs();
        if (logs.maxBytes() == 0) {
            Path nowhere = TaskLaunch.Directories.NOWHERE;
            return new TaskLaunch.Directories(own.task(), own.shared(), nowhere, nowhere);
        }
        LogLimits limits = new LogLimits(logs.maxFiles(), logs.maxBytes() / logs.maxFiles());
        return new TaskLaunch.Directories(own.task(), own.shared(), own.stdout(), own.stderr(), limits);
    }

    /** What a volume covers must exist. A task with files of its own has no part in that. */
    private void makeMountPoints(TaskFiles files) throws IOException, DriverFault {
        Path directory = directories.of(task.name()).task();
        for (TaskLaunch.Mount mount : driver.hasOwnFiles() ? List.<TaskLaunch.Mount>of() : mounts(variables(false))) {
            if (!directory.resolve(mount.destination()).normalize().startsWith(directory)) {
                continue;
            }
            Path point = files.resolve(mount.destination());
            if (Files.isDirectory(mount.source())) {
                files.createDirectories(point);
            } else if (!files.isTaken(point)) {
                files.write(point, FILE_MODE, Owner.NONE, out -> {});
            }
        }
    }

    /** What the task mounts of its group's volumes, as this node has them. */
    private List<TaskLaunch.Mount> mounts(TaskEnvironment variables) throws DriverFault {
        List<TaskLaunch.Mount> mounts = new ArrayList<>();
        for (GroupSettings.Mount mount : settings.mounts()) {
            VolumeAsk request = TaskRules.volume(allocation.group(), mount);
            String source = request.sourceOf(allocation.slot().ordinal());
            ClientConfig.Volume volume = parts.volumes().find(source);
            if (request.kind() != VolumeAsk.Kind.HOST) {
                throw DriverFault.lasting(
                        "the volume \"" + mount.volume() + "\" needs a CSI plugin, which clients do not run");
            } else if (volume == null) {
                throw DriverFault.lasting("this node no longer has the host volume \"" + source + "\"");
            } else if (!driver.hasMounts()) {
                throw DriverFault.lasting("the driver " + driver.name() + " cannot mount volumes; the task "
                        + task.name() + " wants \"" + mount.volume() + "\"");
            } else if (!mount.isPrivate() && !driver.hasOwnFiles()) {
                throw DriverFault.lasting("the driver " + driver.name() + " mounts volumes only privately; remove the"
                        + " propagation_mode of \"" + mount.volume() + "\"");
            }
            mounts.add(new TaskLaunch.Mount(
                    volume.path(),
                    variables.replaced(mount.destination()),
                    mount.isReadOnly() || request.readOnly() || volume.isReadOnly(),
                    mount.propagation(),
                    mount.selinuxLabel()));
        }
        return mounts;
    }

    private List<TaskLaunch.Device> devices() {
        return allocation.held().devices().stream()
                .filter(device -> device.task().equals(task.name()))
                .map(device -> new TaskLaunch.Device(device.group(), device.instances()))
                .toList();
    }

    /** @param isForTask whether paths are as the task sees them */
    private TaskEnvironment variables(boolean isForTask) throws DriverFault {
        return new TaskEnvironment(
                new TaskEnvironment.Assignment(allocation.id(), allocation.slot(), allocation.job(), allocation.held()),
                task,
                parts.node(),
                parts.config().region(),
                directories.of(task.name()),
                ports(),
                network().status(),
                limits(),
                isForTask && hasShortPaths());
    }

    /** A task that was set up without a root of its own keeps the machine's paths, which work with one as well. */
    private boolean hasShortPaths() {
        return driver.hasOwnFiles() || (driver.hasOwnRoot() && !directories.isWithoutOwnRoot(task.name()));
    }

    /** Whether the services of the task have its own address by default. */
    boolean advertisesAddress() throws DriverFault {
        return hasNomadAddresses
                && driver.hasOwnNetwork(TaskOptions.of(settings.config()))
                && driver.advertisesAddress(replacedConfig());
    }

    /** Whether the task listens on the addresses of the node. */
    boolean isInHostNetwork() throws DriverFault {
        return !network().isMember() && !driver.hasOwnNetwork(replacedConfig());
    }

    private TaskOptions replacedConfig() throws DriverFault {
        return TaskOptions.of(variables(true).replaced(settings.config()));
    }

    /**
     * The ports of the allocation. As in Nomad, a port has its {@code to} even where nothing maps it, unless an earlier
     * release began the allocation: its tasks listen on the node's port, and its templates must not change.
     */
    List<TaskLaunch.Port> ports() throws DriverFault {
        TaskOptions config = TaskOptions.of(settings.config());
        boolean isMapped = network().isMember() || driver.hasOwnNetwork(config);
        Map<String, Integer> mapped = driver.mappedPorts(config);
        List<TaskLaunch.Port> ports = new ArrayList<>();
        for (Held.Port port : allocation.held().ports()) {
            int to = isMapped ? mapped.getOrDefault(port.label(), port.to()) : port.to();
            int inside = to > 0 && (isMapped || hasNomadAddresses) ? to : port.number();
            ports.add(new TaskLaunch.Port(port.label(), address(port), port.number(), inside));
        }
        return ports;
    }

    /** Where a port of the allocation is reached; nodes with a single address may leave it out. */
    private String address(Held.Port port) {
        return port.address().isEmpty() ? parts.nodeAddress() : port.address();
    }

    private TaskLimits limits() {
        int coreMhz = parts.node().equipment().cores().coreMhz();
        int speedMhz = coreMhz == 0 ? CORE_MHZ : coreMhz;
        List<Integer> cores = cores();
        int cpuMhz = cores.isEmpty() ? task.cpuMhz() : cores.size() * speedMhz;
        long memoryMb = (long) task.memoryMb() + task.needs().secretsMb();
        // The allocation holds a maximum only where memory is oversubscribed.
        int maxMb = allocation.held().memoryMaxMb() == 0 ? 0 : task.needs().memoryMaxMb();
        long limitMb = maxMb == 0 ? memoryMb : Math.max(0, maxMb);
        int cpuThousandths = (int) Math.min(Integer.MAX_VALUE, cpuMhz * 1_000L / speedMhz);
        return new TaskLimits(cpuMhz, cpuThousandths, cores, memoryMb * MIB, limitMb * MIB);
    }

    /** The cores of an allocation are shared out in the order of its tasks. */
    private List<Integer> cores() {
        int first = 0;
        for (Task other : allocation.group().tasks()) {
            if (other.name().equals(task.name())) {
                break;
            }
            first += other.needs().coreCount();
        }
        List<Integer> all = allocation.held().cores();
        return all.subList(
                Math.min(first, all.size()), Math.min(first + task.needs().coreCount(), all.size()));
    }
}
