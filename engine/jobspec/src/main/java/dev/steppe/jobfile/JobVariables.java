package dev.steppe.jobfile;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Values for the variables of a job file. An assignment wins over a file, a later file over an earlier one, each file
 * over the environment, and that over the default in the job file.
 *
 * @param environment of the process; {@code NOMAD_VAR_x} is the value of variable {@code x}
 * @param files of assignments, in HCL or JSON
 * @param assignments by name, as typed
 * @param text the contents of more files, after {@code files}, each beginning on a new line; empty = none
 */
public record JobVariables(
        SortedMap<String, String> environment, List<Path> files, Map<String, String> assignments, String text) {
    /** No values. */
    public static final JobVariables NONE = new JobVariables(Collections.emptySortedMap(), List.of(), Map.of());

    private static final String PREFIX = "NOMAD_VAR_";

    /** Takes copies; keeps only variables of the environment. */
    public JobVariables {
        SortedMap<String, String> own = new TreeMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith(PREFIX)) {
                own.put(name, value);
            }
        });
        environment = Collections.unmodifiableSortedMap(own);
        files = List.copyOf(files);
        assignments = Collections.unmodifiableMap(new TreeMap<>(assignments));
    }

    /** Without a text. */
    public JobVariables(SortedMap<String, String> environment, List<Path> files, Map<String, String> assignments) {
        this(environment, files, assignments, "");
    }

    /** The assignments in {@code text}, and no others. */
    public static JobVariables ofText(String text) {
        return new JobVariables(Collections.emptySortedMap(), List.of(), Map.of(), text);
    }

    /** With the environment of this process. */
    public static JobVariables of(List<Path> files, Map<String, String> assignments) {
        return new JobVariables(new TreeMap<>(System.getenv()), files, assignments);
    }

    /** Whether a user named values for this file. */
    boolean areGiven() {
        return !files.isEmpty() || !assignments.isEmpty() || !text.isBlank();
    }

    /** The name of the variable in the environment that sets {@code name}. */
    static String inEnvironment(String name) {
        return PREFIX + name;
    }
}
