package dev.steppe.client.process;

import static dev.steppe.client.process.EnvironmentScript.quoted;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A shell script that leads from the client's surroundings into those of a task, and ends by executing its arguments.
 * It starts as few programs as it can, since each takes about as long as a short task.
 *
 * <p>Every program that runs as root comes from the machine's own files: the mount namespace is entered by the same
 * program that gives up root. So neither a volume nor the task can supply a program or library that root would run.
 */
final class EntryScript {
    /** Where the script holds the mount namespace open. */
    private static final String MOUNTS = "/proc/self/fd/9";

    private final List<String> lines = new ArrayList<>();
    private final List<String> namespaceOptions = new ArrayList<>();
    private String announcement = "";
    private boolean staysOutside;

    /** Joins the control groups, opens the {@link EnvironmentScript} and drops what the client would pass on. */
    EntryScript(List<Path> groups, EnvironmentScript environment, int oomScoreAdj) {
        groups.forEach(group -> lines.add("echo 0 > " + quoted(group + "/cgroup.procs") + " || exit 125"));
        lines.add("exec 3< " + quoted(environment.file().toString()));
        lines.add("umask 022");
        lines.add("echo " + oomScoreAdj + " 2> /dev/null > /proc/self/oom_score_adj");
    }

    /** Writes a byte to descriptor 4 as the last step; see {@link EntryCommand}. */
    void announceStart() {
        announcement = "echo >&4; ";
    }

    /** Enters the mount namespace that {@code file} refers to. */
    void enterMounts(Path file) {
        lines.add("exec 9< " + quoted(file.toString()));
        lines.add("[ ! " + MOUNTS + " -ef /proc/self/ns/mnt ] || exit 125"); // never the machine's, by a stale pid
        namespaceOptions.add("--mount=" + MOUNTS);
    }

    /** Enters the pid, ipc or net namespace that {@code file} refers to. */
    void enter(String namespace, String file) {
        namespaceOptions.add("--" + namespace + "=" + quoted(file));
    }

    /**
     * Populates the new pid namespace that the shell's children are in. Its first process is an init that only lets the
     * kernel reap orphans; as the first, the task would receive no signal for which it has no handler. The shell stays
     * outside, waits for the task and ends with its code.
     */
    void startInit() {
        lines.add("env --ignore-signal=CHLD sleep infinity > /dev/null 2>&1 3<&- 4>&- 9<&- &");
        // Tasks that share a directory must not have the same pid, since programs name files and locks by it.
        lines.add("(echo $$ 2> /dev/null > /proc/sys/kernel/ns_last_pid; exec mount --namespace " + MOUNTS
                + " -inc -t proc -o nosuid,nodev,noexec proc /proc) || exit 125");
        staysOutside = true;
    }

    /** The command line that runs {@code command} as {@code user}. */
    List<String> words(TaskUser user, List<String> capabilities, List<String> command) {
        List<String> script = new ArrayList<>(lines);
        script.add("read -r" + " _".repeat(18) + " niceness _ < /proc/self/stat");
        script.add("[ $niceness = 0 ] || renice 0 -g 0 > /dev/null 2>&1");
        String last = announcement + ". /proc/self/fd/3; exec \"$@\" 3<&- 4>&- 9<&-";
        List<String> programs = programs(user, capabilities);
        String entry = programs.isEmpty()
                ? last
                : "exec " + String.join(" ", programs) + " /bin/sh -c " + quoted(last) + " task \"$@\"";
        script.add(staysOutside ? inChild(entry) : entry);
        List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", String.join("\n", script), "task"));
        words.addAll(command);
        return words;
    }

    /**
     * Runs commands in a child. The shell outlasts the signals that a task sends to its process group, and adds no
     * "Killed" to the task's standard error.
     */
    private static String inChild(String commands) {
        return "trap : HUP INT QUIT TERM ALRM USR1 USR2\nexec 5>&2 2> /dev/null\n(exec 2>&5 5>&-; " + commands
                + ")\nexit $?";
    }

    private List<String> programs(TaskUser user, List<String> capabilities) {
        List<String> programs = new ArrayList<>();
        if (!user.isOwn()) {
            programs.add("setpriv");
            programs.addAll(user.groupOptions());
            String added = String.join(
                    "", capabilities.stream().map(name -> ",+" + name).toList());
            programs.add("--inh-caps=-all" + added);
            if (!capabilities.isEmpty()) {
                // Otherwise the change of the user would clear them.
                programs.addAll(List.of("--ambient-caps=-all" + added, "--securebits=+no_setuid_fixup"));
            }
        }
        if (!namespaceOptions.isEmpty()) {
            programs.add("nsenter");
            programs.addAll(namespaceOptions);
        }
        if (!user.isOwn()) {
            programs.add((namespaceOptions.isEmpty() ? "--reuid=" : "--setuid=") + user.uid());
        }
        return programs;
    }
}
