package dev.steppe.doctor;

import dev.steppe.doctor.Check.Verdict;
import java.util.List;
import java.util.Map;

/** Judges the Java runtime and its flags. */
final class JvmChecks {
    private static final String LEVEL = "-XX:TieredStopAtLevel=";

    /** Flags with which compiled code is slow or missing, and what is wrong with each. */
    private static final Map<String, String> SLOW_FLAGS = Map.of(
            "-Xint",
            "nothing is compiled",
            LEVEL,
            "code is compiled by the quick compiler only",
            "-XX:-TieredCompilation",
            "code stays interpreted for long after the start",
            "-Xcheck:jni",
            "each native call is checked",
            "-XX:+UseSerialGC",
            "one thread collects garbage while all others wait");

    private static final int JAVA_MIN = 25;

    private JvmChecks() {}

    static Check jdk(String version, String machine) {
        if (version.isEmpty()) {
            return Check.unknown("jdk", "release file beside the agent's java");
        }
        String value = machine + " " + version;
        if (version.contains("debug") || machine.contains("debug")) {
            return new Check(
                    "jdk", value, Verdict.UNFIT, "use a release build: this is a debug build, several times slower");
        }
        int feature = (int) MachineFiles.number(version);
        return feature >= JAVA_MIN
                ? Check.ok("jdk", value)
                : new Check(
                        "jdk",
                        value,
                        Verdict.ADVICE,
                        "install Java " + JAVA_MIN
                                + " before you upgrade this agent: this release of Steppe does not run on Java "
                                + feature);
    }

    /** {@code flags} begin with {@code -X}. */
    static Check flags(List<String> flags) {
        String value = flags.isEmpty() ? "none" : String.join(" ", flags);
        for (String flag : flags) {
            for (Map.Entry<String, String> slow : SLOW_FLAGS.entrySet()) {
                if (flag.startsWith(slow.getKey()) && !isUndone(flag, flags)) {
                    return new Check(
                            "flags",
                            value,
                            flag.equals("-XX:+UseSerialGC") ? Verdict.ADVICE : Verdict.UNFIT,
                            "remove " + flag + ": with it, " + slow.getValue());
                }
            }
        }
        return Check.ok("flags", value);
    }

    /** The last level wins, and 4 is the default. */
    private static boolean isUndone(String flag, List<String> flags) {
        return flag.startsWith(LEVEL)
                && flags.stream()
                        .filter(other -> other.startsWith(LEVEL))
                        .reduce((earlier, later) -> later)
                        .filter(last -> last.equals(LEVEL + 4) || !last.equals(flag))
                        .isPresent();
    }

    /** The JVM chooses the serial collector by itself on small machines. */
    static Check collector(String names, int coreCount) {
        if (names.isEmpty()) {
            return new Check(
                    "collector",
                    "unknown",
                    Verdict.UNKNOWN,
                    "set -XX:+UseG1GC: no flag names a collector, and small machines get the serial one");
        }
        return !(names.contains("MarkSweepCompact") || names.equals("Serial")) || coreCount == 1
                ? Check.ok("collector", names)
                : new Check(
                        "collector",
                        names,
                        Verdict.ADVICE,
                        "set -XX:+UseG1GC: the serial collector stops all threads while one of " + coreCount
                                + " cores collects");
    }
}
