package dev.steppe.client.qemu;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The options of a task of the driver {@code qemu}, and the arguments that follow from them. */
final class GuestConfig {
    /** Sockets in the task's directory, under the names that Nomad gives them. */
    static final String MONITOR = "qm.sock";

    private static final String GUEST_AGENT = "qa.sock";
    private static final List<String> DRIVE_INTERFACES =
            List.of("ide", "scsi", "sd", "mtd", "floppy", "pflash", "virtio", "none");
    /** Without a size, translated code may take 1 GiB. */
    private static final String EMULATION = "tcg,tb-size=64";

    private static final String SANDBOX = "on,obsolete=deny,elevateprivileges=deny,spawn=deny,resourcecontrol=deny";
    private static final int PORT_MAX = 65_535;

    private final TaskLaunch launch;
    private final String imagePath;
    private final String driveInterface;
    private final String accelerator;
    private final String architecture;
    private final String machineType;
    private final boolean isShutdownGraceful;
    private final boolean hasGuestAgent;
    private final boolean isCpuHard;
    private final List<String> forwards = new ArrayList<>();
    private final List<String> args;

    GuestConfig(TaskLaunch launch) throws DriverFault {
        this.launch = launch;
        TaskOptions config = launch.config().unread();
        imagePath = config.text("image_path");
        driveInterface = choice(config, "drive_interface", DRIVE_INTERFACES);
        accelerator = choice(config, "accelerator", List.of("kvm", "tcg"));
        architecture = name(config, "emulator", "x86_64").replace("qemu-system-", "");
        machineType = name(config, "machine_type", "pc");
        isShutdownGraceful = config.flag("graceful_shutdown", false);
        hasGuestAgent = config.flag("guest_agent", false);
        isCpuHard = config.flag("cpu_hard_limit", false);
        for (Map.Entry<String, String> mapping : config.textMap("port_map").entrySet()) {
            forward(mapping.getKey(), mapping.getValue());
        }
        args = config.texts("args");
        config.refuseRest("qemu");
    }

    private static String choice(TaskOptions config, String option, List<String> choices) throws DriverFault {
        String value = config.text(option, "");
        if (!value.isEmpty() && !choices.contains(value)) {
            throw DriverFault.lasting("\"" + option + "\" in the task's config must be one of "
                    + String.join(", ", choices) + ", not \"" + value + "\"");
        }
        return value;
    }

    /** After a comma, QEMU would read further options. */
    private static String name(TaskOptions config, String option, String whenAbsent) throws DriverFault {
        String value = config.text(option, whenAbsent);
        if (!value.chars().allMatch(c -> Character.isLetterOrDigit(c) || "-_.".indexOf(c) >= 0)) {
            throw DriverFault.lasting("\"" + option + "\" in the task's config must be a name such as " + whenAbsent
                    + ", not \"" + value + "\"");
        }
        return value;
    }

    private void forward(String label, String digits) throws DriverFault {
        long inside = TaskOptions.whole("port_map", digits);
        if (inside < 1 || inside > PORT_MAX) {
            throw DriverFault.lasting(
                    "\"port_map\" in the task's config has the port " + inside + "; use 1 to " + PORT_MAX);
        }
        TaskLaunch.Port port = launch.ports().stream()
                .filter(candidate -> candidate.label().equals(label))
                .findFirst()
                .orElseThrow(() -> DriverFault.lasting(
                        "the task publishes the port \"" + label + "\", which its group does not have"));
        if (port.address().contains(":")) {
            throw DriverFault.lasting("QEMU cannot forward the port \"" + label + "\" of an IPv6 address; give it a"
                    + " host_network with IPv4");
        }
        for (String protocol : List.of("tcp", "udp")) {
            forwards.add("hostfwd=" + protocol + ":" + port.address() + ":" + port.number() + "-:" + inside);
        }
    }

    String imagePath() {
        return imagePath;
    }

    /** Such as {@code x86_64}. */
    String architecture() {
        return architecture;
    }

    boolean needsKvm() {
        return accelerator.equals("kvm");
    }

    boolean isShutdownGraceful() {
        return isShutdownGraceful;
    }

    boolean isCpuHard() {
        return isCpuHard;
    }

    /** As the job has them, unchecked. */
    List<String> args() {
        return args;
    }

    /** The emulator's arguments, without {@link #args}. */
    List<String> arguments(Emulator emulator, GuestFiles files, boolean hasKvm) throws DriverFault {
        List<String> words = new ArrayList<>(List.of("-no-user-config", "-machine", machineType));
        if (needsKvm()) {
            words.addAll(List.of("-accel", "kvm", "-cpu", "host"));
        } else if (accelerator.isEmpty() && hasKvm) {
            words.addAll(List.of("-accel", "kvm", "-accel", EMULATION, "-cpu", "max")); // The first that works.
        } else {
            words.addAll(List.of("-accel", EMULATION));
        }
        words.addAll(List.of("-m", (launch.limits().memoryBytes() >> 20) + "M"));
        if (!launch.limits().cores().isEmpty()) {
            words.addAll(
                    List.of("-smp", Integer.toString(launch.limits().cores().size())));
        }
        String drive = "file=" + files.resolve(imagePath) + ",id=image0";
        words.addAll(List.of("-drive", driveInterface.isEmpty() ? drive : drive + ",if=" + driveInterface));
        words.addAll(List.of("-display", "none"));
        if (!args.contains("-serial")) {
            words.addAll(List.of("-serial", "stdio"));
        }
        words.addAll(List.of("-monitor", isShutdownGraceful ? "unix:" + MONITOR + ",server=on,wait=off" : "none"));
        if (hasGuestAgent) {
            words.addAll(List.of("-chardev", "socket,id=qga0,server=on,wait=off,path=" + GUEST_AGENT));
            words.addAll(List.of("-device", "virtio-serial"));
            words.addAll(List.of("-device", "virtserialport,chardev=qga0,name=org.qemu.guest_agent.0"));
        }
        if (!forwards.isEmpty()) {
            words.addAll(List.of("-netdev", "user,id=user.0," + String.join(",", forwards)));
            words.addAll(List.of("-device", "virtio-net,netdev=user.0"));
        }
        if (emulator.hasSandbox()) {
            words.addAll(List.of("-sandbox", SANDBOX));
        }
        return words;
    }
}
