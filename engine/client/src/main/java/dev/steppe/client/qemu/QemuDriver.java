package dev.steppe.client.qemu;

import dev.steppe.base.Invariant;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.client.process.ExecDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs virtual machines by QEMU, each as a process with the user, limits and isolation of {@code exec}. */
public final class QemuDriver implements DriverValidator {
    private static final String NAME = "qemu";
    private static final Path KVM = Path.of("/dev/kvm");
    /** What the emulator may use beside the guest's memory. */
    private static final long OVERHEAD_BYTES = 256L << 20;

    private final ExecDriver processes = new ExecDriver(NAME, List.of(KVM));
    /** Guarded by this. */
    private final Map<Path, Emulator> emulators = new HashMap<>();

    private @Nullable DriverContext context;

    /** Found by {@link java.util.ServiceLoader}. */
    public QemuDriver() {
        // Opened later, by its client.
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<DriverOption> options() {
        return List.of(
                new DriverOption("image_paths", "a list of absolute paths", value -> allBeginWith("/", value)),
                new DriverOption("args_allowlist", "a list of options such as -vnc", value -> allBeginWith("-", value)),
                new DriverOption("emulators_allowlist", "a list of architectures such as x86_64", value -> true));
    }

    private static boolean allBeginWith(String prefix, String list) {
        return elements(list).stream().allMatch(element -> element.startsWith(prefix));
    }

    private static List<String> elements(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::strip)
                .filter(element -> !element.isEmpty())
                .toList();
    }

    @Override
    public void open(DriverContext given) throws DriverFault {
        context = given;
        try {
            Files.createDirectories(monitors());
            Path runs = Files.createDirectories(given.directory().resolve("runs"));
            processes.open(new DriverContext(runs, Map.of(), given.view()));
        } catch (IOException e) {
            throw DriverFault.passing("the directory of the driver qemu cannot be used: " + e);
        }
    }

    private DriverContext context() {
        DriverContext opened = context;
        if (opened == null) {
            throw Invariant.broken("a driver was used before it was opened", NAME);
        }
        return opened;
    }

    private Path monitors() {
        return context().directory().resolve("monitors");
    }

    private List<String> listOption(String option) {
        return elements(context().options().getOrDefault(option, ""));
    }

    /** The programs that tasks may use, by architecture. */
    private SortedMap<String, Path> programs() throws IOException {
        SortedMap<String, Path> programs = Emulator.installed();
        List<String> allowed = listOption("emulators_allowlist");
        programs.keySet().removeIf(architecture -> !allowed.isEmpty() && !allowed.contains(architecture));
        return programs;
    }

    private synchronized Emulator describe(Path program) throws IOException {
        Emulator known = emulators.get(program);
        if (known == null) {
            known = Emulator.describe(program, context().directory().resolve("help"));
            emulators.put(program, known);
        }
        return known;
    }

    @Override
    public DriverStatus status() {
        try {
            SortedMap<String, Path> programs = programs();
            if (programs.isEmpty()) {
                return DriverStatus.absent("there is no qemu-system-x86_64 or other emulator in /usr/bin");
            }
            DriverStatus ofProcesses = processes.status();
            SortedMap<String, String> attributes = new TreeMap<>(ofProcesses.attributes());
            attributes.put(
                    "driver.qemu.version",
                    describe(programs.values().iterator().next()).version());
            attributes.put("driver.qemu.emulators", String.join(",", programs.keySet()));
            attributes.put("driver.qemu.kvm", Boolean.toString(processes.canUse(KVM)));
            return new DriverStatus(
                    ofProcesses.detected(), ofProcesses.healthy(), ofProcesses.description(), attributes);
        } catch (IOException e) {
            return DriverStatus.absent("QEMU does not run: " + e.getMessage());
        }
    }

    @Override
    public boolean hasOwnRoot() {
        return processes.hasOwnRoot();
    }

    @Override
    public boolean seesClientMounts() {
        return processes.seesClientMounts();
    }

    @Override
    public List<String> validate(TaskLaunch launch) throws DriverFault {
        GuestConfig guest = new GuestConfig(launch);
        processes.validate(asProcess(launch, guest, NAME, List.of()));
        GuestFiles anyFiles = new GuestFiles(launch.directories(), List.of(Path.of("/")), true, false);
        anyFiles.resolve(guest.imagePath());
        try {
            GuestArguments.byDefault(guest.args(), anyFiles);
            return List.of();
        } catch (DriverFault e) {
            return List.of("without args_allowlist, a node refuses the task: " + e.getMessage());
        }
    }

    @Override
    public List<String> policyOptions() {
        return options().stream().map(DriverOption::name).toList();
    }

    @Override
    public void checkPolicy(TaskLaunch launch, Map<String, String> policy) throws DriverFault {
        GuestConfig guest = new GuestConfig(launch);
        List<String> emulators = elements(policy.getOrDefault("emulators_allowlist", ""));
        if (!emulators.isEmpty() && !emulators.contains(guest.architecture())) {
            throw DriverFault.lasting("the emulator \"" + guest.architecture()
                    + "\" is off on this node; its operator can add it to emulators_allowlist");
        }
        GuestFiles files = files(launch, policy, true, false);
        files.resolve(guest.imagePath());
        allowedArguments(guest, files, policy);
    }

    private static GuestFiles files(
            TaskLaunch launch, Map<String, String> options, boolean hasOwnRoot, boolean isOnDisk) {
        List<Path> imagePaths = elements(options.getOrDefault("image_paths", "")).stream()
                .map(Path::of)
                .toList();
        return new GuestFiles(launch.directories(), imagePaths, hasOwnRoot, isOnDisk);
    }

    private static List<String> allowedArguments(GuestConfig guest, GuestFiles files, Map<String, String> options)
            throws DriverFault {
        List<String> allowlist = elements(options.getOrDefault("args_allowlist", ""));
        return allowlist.isEmpty()
                ? GuestArguments.byDefault(guest.args(), files)
                : GuestArguments.byAllowlist(guest.args(), allowlist);
    }

    @Override
    public void check(TaskLaunch launch) throws DriverFault {
        processes.check(asProcess(launch, false));
    }

    @Override
    public void prepareDirectories(TaskLaunch launch) throws DriverFault {
        processes.prepareDirectories(launch);
    }

    @Override
    public RunningTask start(TaskLaunch launch) throws DriverFault {
        Optional<RunningTask> earlier = attach(launch.runId());
        if (earlier.isPresent()) {
            return earlier.get();
        }
        TaskLaunch process = asProcess(launch, true);
        Path monitorLink = monitors().resolve(launch.runId());
        try {
            Files.deleteIfExists(monitorLink);
            if (new GuestConfig(launch).isShutdownGraceful()) {
                Files.createSymbolicLink(
                        monitorLink, launch.directories().task().resolve(GuestConfig.MONITOR));
            }
        } catch (IOException e) {
            throw DriverFault.passing("the guest's monitor cannot be recorded: " + e);
        }
        return new GuestTask(processes.start(process), monitorLink);
    }

    /** @param isOnDisk whether the task's files are there */
    private TaskLaunch asProcess(TaskLaunch launch, boolean isOnDisk) throws DriverFault {
        GuestConfig guest = new GuestConfig(launch);
        boolean hasKvm = processes.canUse(KVM);
        if (guest.needsKvm() && !hasKvm) {
            throw DriverFault.lasting("the task needs KVM, but tasks cannot use " + KVM + " on this node; add the"
                    + " constraint that ${attr.driver.qemu.kvm} is true, or remove \"accelerator\"");
        }
        Emulator emulator = emulatorOf(guest.architecture());
        GuestFiles files = files(launch, context().options(), hasOwnRoot(), isOnDisk);
        List<String> arguments = new ArrayList<>(guest.arguments(emulator, files, hasKvm));
        arguments.addAll(allowedArguments(guest, files, context().options()));
        return asProcess(launch, guest, emulator.program().toString(), arguments);
    }

    private Emulator emulatorOf(String architecture) throws DriverFault {
        try {
            SortedMap<String, Path> programs = programs();
            Path program = programs.get(architecture);
            if (program == null) {
                throw DriverFault.lasting(
                        "this node has no emulator \"" + architecture + "\"; it has " + programs.keySet());
            }
            return describe(program);
        } catch (IOException e) {
            throw DriverFault.passing("QEMU does not run: " + e.getMessage());
        }
    }

    /** The job's environment is left out: QEMU and the libraries that it loads take options from there. */
    private static TaskLaunch asProcess(TaskLaunch launch, GuestConfig guest, String program, List<String> arguments) {
        TaskLimits limits = launch.limits();
        long memoryMaxBytes = Math.max(limits.memoryMaxBytes(), limits.memoryBytes() + OVERHEAD_BYTES);
        return new TaskLaunch(
                launch.runId(),
                launch.allocationId(),
                launch.task(),
                launch.user(),
                TaskOptions.of(Map.of("command", program, "args", arguments, "cpu_hard_limit", guest.isCpuHard())),
                new TreeMap<>(),
                launch.directories(),
                launch.ports(),
                List.of(),
                new TaskLimits(
                        limits.cpuMhz(),
                        limits.cpuThousandths(),
                        limits.cores(),
                        limits.memoryBytes(),
                        limits.memoryMaxBytes() == 0 ? 0 : memoryMaxBytes));
    }

    @Override
    public Optional<RunningTask> attach(String handle) throws DriverFault {
        return processes
                .attach(handle)
                .map(emulator -> new GuestTask(emulator, monitors().resolve(handle)));
    }

    @Override
    public Map<String, String> handles() throws DriverFault {
        return processes.handles();
    }

    @Override
    public void close() {
        processes.close();
    }
}
