package dev.steppe.doctor;

import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The JVM that the doctor judges.
 *
 * @param process its directory below {@code /proc}
 * @param version empty if it is unknown
 * @param flags those that begin with {@code -X}
 * @param collector its names; empty if it is unknown
 * @param heapMaxMb 0 if no flag gives its size
 */
public record AgentJvm(
        String process, String name, String version, List<String> flags, String collector, long heapMaxMb) {
    /** The variables from which a JVM takes options before those of its command line. */
    private static final List<String> VARIABLES = List.of("JAVA_TOOL_OPTIONS=", "JDK_JAVA_OPTIONS=");

    /** This JVM, to which the launcher of the packages gives the flags of an agent. */
    public static AgentJvm own() {
        return new AgentJvm(
                "self",
                System.getProperty("java.vm.name", ""),
                String.valueOf(Runtime.version()),
                Machine.flags(),
                Machine.collector(),
                Runtime.getRuntime().maxMemory() >> 20);
    }

    /** The JVM of a running agent; rejects any other process, and one that this user may not inspect. */
    public static AgentJvm of(MachineFiles files, long pid) throws OperatingFault {
        String directory = "proc/" + pid;
        List<String> words = List.of(files.text(directory + "/cmdline").split("\0", -1));
        int jar = words.indexOf("-jar");
        int main = jar >= 0 ? jar + 1 : words.indexOf("dev.steppe.cli.SteppeMain");
        if (main < 1 || !words.subList(main, words.size()).contains("agent")) {
            throw new OperatingFault("no agent of Steppe runs as process " + pid
                    + ": name the process that `systemctl status steppe` shows, or leave out --pid");
        }
        String environment = files.text(directory + "/environ");
        if (environment.isEmpty() && !files.isReadable(directory + "/environ")) {
            throw new OperatingFault(
                    "process " + pid + " belongs to another user: run doctor as that user, or as root");
        }
        List<String> options = new ArrayList<>();
        for (String variable : VARIABLES) {
            List.of(environment.split("\0", -1)).stream()
                    .filter(entry -> entry.startsWith(variable))
                    .forEach(entry -> options.addAll(
                            List.of(entry.substring(variable.length()).split(" ", -1))));
        }
        options.addAll(words.subList(1, main));
        List<String> flags = Machine.flags(options);
        String version = files.valueBeside(directory + "/exe", "../release", "JAVA_VERSION");
        return new AgentJvm(
                String.valueOf(pid), "Java", version.replace("\"", ""), flags, collector(flags), heapMaxMb(flags));
    }

    private static String collector(List<String> flags) {
        return flags.stream()
                .filter(flag -> flag.startsWith("-XX:+Use") && flag.endsWith("GC"))
                .map(flag -> flag.substring("-XX:+Use".length(), flag.length() - "GC".length()))
                .findFirst()
                .orElse("");
    }

    private static long heapMaxMb(List<String> flags) {
        long heapMb = 0;
        for (String flag : flags) {
            if (flag.startsWith("-Xmx") || flag.startsWith("-XX:MaxHeapSize=")) {
                String size = flag.substring(Math.max("-Xmx".length(), flag.indexOf('=') + 1));
                int unit = "kmgt".indexOf(flag.toLowerCase(Locale.ROOT).charAt(flag.length() - 1));
                heapMb = (MachineFiles.number(size) << (10 * (unit + 1))) >> 20;
            }
        }
        return heapMb;
    }
}
