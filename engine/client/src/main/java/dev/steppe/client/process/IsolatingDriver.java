package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A driver whose tasks have limits, a user without rights, and namespaces with a root of their own. Where the client
 * cannot create namespaces, tasks run without them, unless the operator or the job has demanded isolation.
 */
public abstract class IsolatingDriver extends ProcessDriver {
    private static final System.Logger LOG = System.getLogger(IsolatingDriver.class.getName());
    private static final String PRIVATE = "private";
    private static final String HOST = "host";
    private static final String ALLOW_CAPS = "allow_caps";
    /** Fewer than Nomad allows: a task sees the machine's files, not copies, so most of those would make it root. */
    private static final String CAPS_DEFAULT = "net_bind_service";

    private static final String PIDS_LIMIT = "pids_limit";
    private static final int PIDS_DEFAULT = 16_384;
    private static final int PIDS_MAX_DIGITS = 6;

    /** Why tasks cannot be isolated; empty if they can, null before the first attempt. */
    private volatile @Nullable String obstacle;

    /** The program and its arguments. */
    abstract List<String> command(TaskOptions config) throws DriverFault;

    /** What a task's config requests; an empty mode leaves the choice to the operator. */
    private record Request(String pidMode, String ipcMode, SortedSet<String> added, SortedSet<String> dropped) {
        static Request of(TaskOptions config) throws DriverFault {
            return new Request(
                    mode(config, "pid_mode"),
                    mode(config, "ipc_mode"),
                    Capabilities.of("cap_add", config.texts("cap_add")),
                    Capabilities.of("cap_drop", config.texts("cap_drop")));
        }

        private static String mode(TaskOptions config, String option) throws DriverFault {
            String mode = config.text(option, "");
            if (!mode.isEmpty() && !isMode(mode) && !mode.contains("${")) {
                throw DriverFault.lasting(
                        "\"" + option + "\" in the task's config must be private or host, not \"" + mode + "\"");
            }
            return mode;
        }
    }

    private static boolean isMode(String text) {
        return text.equals(PRIVATE) || text.equals(HOST);
    }

    @Override
    public final List<DriverOption> options() {
        return List.of(
                new DriverOption("default_pid_mode", "private or host", IsolatingDriver::isMode),
                new DriverOption("default_ipc_mode", "private or host", IsolatingDriver::isMode),
                new DriverOption(
                        ALLOW_CAPS,
                        "a list of Linux capabilities, or all",
                        value -> items(value).stream().allMatch(Capabilities::isName)),
                new DriverOption(
                        PIDS_LIMIT, "a whole number below a million; 0 for no limit", IsolatingDriver::isCount));
    }

    private static boolean isCount(String text) {
        return !text.isEmpty()
                && text.length() <= PIDS_MAX_DIGITS
                && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    private static List<String> items(String list) {
        return Arrays.stream(list.split(",", -1))
                .filter(item -> !item.isBlank())
                .toList();
    }

    private String option(String name, String whenAbsent) {
        return context().options().getOrDefault(name, whenAbsent);
    }

    @Override
    final String user(String wanted) throws DriverFault {
        return TaskUser.withoutRights(name(), wanted);
    }

    @Override
    final Invocation invocation(TaskOptions config) throws DriverFault {
        List<String> command = command(config);
        boolean isCpuHard = config.flag("cpu_hard_limit", false);
        String workDir = workDir(config);
        Request.of(config);
        config.refuseRest(name());
        return new Invocation(command, true, isCpuHard, workDir);
    }

    @Override
    final int pidsMax() {
        String limit = option(PIDS_LIMIT, "");
        return isCount(limit) ? Integer.parseInt(limit) : PIDS_DEFAULT;
    }

    @Override
    final Isolation isolation(TaskLaunch launch) throws DriverFault {
        Request request = Request.of(launch.config().unread());
        List<String> capabilities = capabilities(request);
        if (hasOwnRoot()) {
            return new Isolation(
                    true,
                    isPrivate(request.pidMode(), "default_pid_mode"),
                    isPrivate(request.ipcMode(), "default_ipc_mode"),
                    capabilities);
        }
        if (isIsolationDemanded()
                || request.pidMode().equals(PRIVATE)
                || request.ipcMode().equals(PRIVATE)) {
            throw DriverFault.lasting("the task must be isolated, but this node cannot do that: " + obstacle());
        }
        if (!launch.dns().equals(TaskLaunch.Dns.NONE)) {
            LOG.log(Level.WARNING, "{0} has the machine''s resolver, since tasks are not isolated", launch.task());
        }
        return new Isolation(false, false, false, capabilities);
    }

    private boolean isPrivate(String mode, String defaultOption) {
        return !(mode.isEmpty() ? option(defaultOption, PRIVATE) : mode).equals(HOST);
    }

    private boolean isIsolationDemanded() {
        return !context().view().chrootEnv().isEmpty();
    }

    /** A task has none but those that it adds. As in Nomad, what is both dropped and added is added. */
    private List<String> capabilities(Request request) throws DriverFault {
        if (request.added().isEmpty()) {
            return List.of();
        }
        List<String> own = ownCapabilities();
        SortedSet<String> allowed = Capabilities.of(ALLOW_CAPS, items(option(ALLOW_CAPS, CAPS_DEFAULT)));
        Set<String> granted = new TreeSet<>(request.added());
        if (granted.remove(Capabilities.ALL)) {
            own.stream()
                    .filter(name -> allowed.contains(name) || allowed.contains(Capabilities.ALL))
                    .filter(name -> !request.dropped().contains(name))
                    .forEach(granted::add);
        }
        for (String name : granted) {
            requireAllowed(name, allowed);
            if (!own.contains(name) || !TaskUser.isRoot()) {
                throw DriverFault.lasting("the task wants the capability " + name
                        + ", but only a client that is root and has it can grant it");
            }
        }
        return List.copyOf(granted);
    }

    private void requireAllowed(String capability, Set<String> allowed) throws DriverFault {
        if (!allowed.contains(capability) && !allowed.contains(Capabilities.ALL)) {
            throw DriverFault.lasting("the task wants the capability " + capability + ", which this node does not"
                    + " allow; its operator can add it to allow_caps of the driver " + name());
        }
    }

    @Override
    public final List<String> policyOptions() {
        return List.of(ALLOW_CAPS);
    }

    @Override
    public final void checkPolicy(TaskLaunch launch, Map<String, String> policy) throws DriverFault {
        SortedSet<String> allowed = Capabilities.of(ALLOW_CAPS, items(policy.getOrDefault(ALLOW_CAPS, CAPS_DEFAULT)));
        for (String capability : Request.of(launch.config().unread()).added()) {
            if (!capability.equals(Capabilities.ALL)) {
                requireAllowed(capability, allowed);
            }
        }
    }

    private static List<String> ownCapabilities() throws DriverFault {
        String field = "CapEff:";
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith(field))
                    .map(line -> Long.parseUnsignedLong(
                            line.substring(field.length()).strip(), 16))
                    .flatMap(mask -> Capabilities.inMask(mask).stream())
                    .toList();
        } catch (IOException e) {
            throw DriverFault.passing("the client's capabilities cannot be read: " + e);
        }
    }

    @Override
    public final List<String> validate(TaskLaunch launch) throws DriverFault {
        invocation(launch.config().unread());
        if (launch.user().equals("root")) {
            throw TaskUser.notAsRoot(name());
        }
        return Request.of(launch.config().unread()).pidMode().equals(HOST)
                ? List.of("with pid_mode host, the task can signal other tasks of its user and read their secrets")
                : List.of();
    }

    @Override
    public final boolean hasOwnDns() {
        return true;
    }

    @Override
    public final boolean hasOwnRoot() {
        return obstacle().isEmpty();
    }

    @Override
    public final boolean seesClientMounts() {
        return hasOwnRoot();
    }

    private String obstacle() {
        String known = obstacle;
        if (known == null) {
            known = IsolationProbe.obstacle(context());
            obstacle = known;
        }
        return known;
    }

    /** The status of a driver whose programs are there, with what it cannot do on this machine. */
    final DriverStatus status(Map<String, String> attributes) {
        SortedMap<String, String> all = new TreeMap<>(attributes);
        all.put("driver." + name(), "1");
        all.put("driver." + name() + ".isolated", Boolean.toString(hasOwnRoot()));
        if (!hasOwnRoot() && isIsolationDemanded()) {
            return new DriverStatus(true, false, "chroot_env cannot be honoured: " + obstacle(), all);
        }
        List<String> restrictions = new ArrayList<>();
        if (!hasOwnRoot()) {
            restrictions.add("tasks are not isolated from the machine and each other, because " + obstacle());
        }
        if (!TaskUser.isRoot()) {
            restrictions.add("they run as the client's user");
        }
        if (!groups().problem().isEmpty()) {
            restrictions.add(groups().problem());
        }
        return DriverStatus.healthy(String.join("; ", restrictions), all);
    }
}
