package dev.steppe.agent.variable;

import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.Tables;
import java.util.Objects;

/**
 * Where a variable is: its path in a namespace.
 *
 * @param path words with slashes between them, such as {@code nomad/jobs/shop}
 */
public record VariablePath(String namespace, String path) {
    /** What the keys of all variables begin with. */
    public static final String TABLE = Tables.VARIABLES.prefix();

    /** The variable that every task may read; those of a job are below it. */
    static final String OF_JOBS = "nomad/jobs";

    private static final int NAME_MAX_CHARS = 128;
    private static final String RESERVED = "nomad";

    /** The variable that is stored under {@code key}. */
    public static VariablePath ofKey(String key) {
        NamespacedName name = Objects.requireNonNull(Tables.VARIABLES.keyOf(key), key);
        return new VariablePath(name.namespace(), name.name());
    }

    /** What identifies the variable, and its lock, in their tables. */
    public NamespacedName name() {
        return new NamespacedName(namespace, path);
    }

    /** The key under which the variable is stored. */
    public String key() {
        return Tables.VARIABLES.storedKey(name());
    }

    /** Why there can be no such variable; empty if there can be one. */
    public String refusal() {
        if (!isMadeOf(namespace, "-")) {
            return "namespace \"" + namespace + "\" is no name: use 1 to " + NAME_MAX_CHARS
                    + " letters, digits and \"-\"";
        }
        if (!isMadeOf(path, "-_~/")) {
            return "path \"" + path + "\" is no path of a variable: use 1 to " + NAME_MAX_CHARS
                    + " letters, digits and \"-\", \"_\", \"~\" or \"/\"";
        }
        if (path.startsWith("/") || path.endsWith("/") || path.contains("//")) {
            return "path \"" + path + "\" has a slash without a word before or behind it: remove the slash";
        }
        boolean isReserved = path.equals(RESERVED) || path.startsWith(RESERVED + "/");
        boolean isOfJobs = path.equals(OF_JOBS) || path.startsWith(OF_JOBS + "/");
        return isReserved && !isOfJobs
                ? "path \"" + path
                        + "\" is reserved: below \"nomad\", use \"nomad/jobs\", \"nomad/jobs/JOB\", and so on"
                : "";
    }

    private static boolean isMadeOf(String text, String others) {
        return !text.isEmpty()
                && text.length() <= NAME_MAX_CHARS
                && text.chars().allMatch(c -> isLetterOrDigit(c) || others.indexOf(c) >= 0);
    }

    private static boolean isLetterOrDigit(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    }
}
