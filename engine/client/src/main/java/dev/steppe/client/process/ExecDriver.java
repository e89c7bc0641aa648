package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a command in a root of its own, as a user without rights, within the memory, processors and cores that its job
 * requests.
 */
public final class ExecDriver extends IsolatingDriver {
    private static final int GROUP_MAY_USE = 0060;
    private static final int OTHERS_MAY_USE = 0006;

    private final String name;
    private final List<Path> devices;

    /** Found by {@link java.util.ServiceLoader}. */
    public ExecDriver() {
        this("exec", List.of());
    }

    /**
     * Runs the programs of another driver.
     *
     * @param name of that driver, for messages and attributes
     * @param devices files such as {@code /dev/kvm}; tasks get the groups that may use them, except that of root
     */
    public ExecDriver(String name, List<Path> devices) {
        this.name = name;
        this.devices = List.copyOf(devices);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public DriverStatus status() {
        return missing().map(DriverStatus::absent).orElseGet(() -> status(Map.of()));
    }

    /** Whether tasks of any user can read and write one of its devices. */
    public boolean canUse(Path device) {
        if (!TaskUser.isRoot()) {
            return Files.isWritable(device);
        }
        return (attribute(device, "mode") & OTHERS_MAY_USE) == OTHERS_MAY_USE || groupOf(device) != 0;
    }

    @Override
    List<String> extraGroups() {
        return devices.stream()
                .map(ExecDriver::groupOf)
                .filter(gid -> gid != 0)
                .map(String::valueOf)
                .toList();
    }

    /** The group that may use a device; 0 if none. */
    private static int groupOf(Path device) {
        return (attribute(device, "mode") & GROUP_MAY_USE) == GROUP_MAY_USE ? attribute(device, "gid") : 0;
    }

    private static int attribute(Path device, String name) {
        try {
            return (int) Files.getAttribute(device, "unix:" + name);
        } catch (IOException absent) {
            return 0;
        }
    }

    @Override
    List<String> command(TaskOptions config) throws DriverFault {
        List<String> command = new ArrayList<>(List.of(config.text("command")));
        command.addAll(config.texts("args"));
        return command;
    }
}
