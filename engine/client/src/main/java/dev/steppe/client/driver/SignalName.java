package dev.steppe.client.driver;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The names of signals, as jobs write them. */
public final class SignalName {
    private static final Set<String> NAMES = Set.of(
            "ABRT", "ALRM", "BUS", "CHLD", "CONT", "FPE", "HUP", "ILL", "INT", "IO", "KILL", "PIPE", "PROF", "QUIT",
            "SEGV", "STOP", "SYS", "TERM", "TRAP", "TSTP", "TTIN", "TTOU", "URG", "USR1", "USR2", "WINCH", "XCPU",
            "XFSZ");

    private SignalName() {}

    /** All signals that a task can be sent, with {@code SIG}, sorted. */
    public static List<String> all() {
        return NAMES.stream().sorted().map(name -> "SIG" + name).toList();
    }

    /** The signal without {@code SIG}, in capitals; refuses unknown ones. */
    public static String bare(String signal) throws DriverFault {
        String upper = signal.strip().toUpperCase(Locale.ROOT);
        String name = upper.startsWith("SIG") ? upper.substring(3) : upper;
        if (!NAMES.contains(name)) {
            throw DriverFault.lasting("there is no signal \"" + signal + "\"; write one such as SIGTERM or SIGHUP");
        }
        return name;
    }
}
