package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverOption;
import dev.steppe.text.DurationText;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** What the operator has configured for a driver of containers. */
record EngineSettings(DriverContext context) {
    /** The labels that {@code extra_labels} selects from, and the variables that have their values. */
    private static final Map<String, String> LABEL_VARIABLES = Map.of(
            "job_name", "NOMAD_JOB_NAME",
            "job_id", "NOMAD_JOB_ID",
            "parent_job_id", "NOMAD_JOB_PARENT_ID",
            "task_group_name", "NOMAD_GROUP_NAME",
            "task_name", "NOMAD_TASK_NAME",
            "namespace", "NOMAD_NAMESPACE");

    /** The options of both drivers. */
    static final List<DriverOption> OPTIONS = List.of(
            DriverOption.flag("allow_privileged"),
            DriverOption.flag("allow_host_volumes"),
            DriverOption.flag("volumes.enabled"),
            new DriverOption("volumes.selinuxlabel", "z or Z", List.of("", "z", "Z")::contains),
            text("allow_caps"),
            text("auth.config"),
            text("auth.helper"),
            text("extra_labels"),
            new DriverOption("pids_limit", "a whole number", value -> number(value) >= 0),
            new DriverOption("oom_score_adj", "0 to 1000", value -> number(value) >= 0 && number(value) <= 1000),
            duration("image_pull_timeout"),
            duration("pull_activity_timeout"),
            DriverOption.flag("gc.image"),
            duration("gc.image_delay"),
            DriverOption.flag("gc.container"),
            DriverOption.flag("gc.dangling_containers.enabled"),
            DriverOption.flag("gc.dangling_containers.dry_run"),
            duration("gc.dangling_containers.period"));

    /** For validation, which must accept what any node would. */
    static final EngineSettings ALLOWS_ALL = new EngineSettings(
            new DriverContext(Path.of("/"), Map.of("allow_privileged", "true", "allow_host_volumes", "true")));

    static DriverOption text(String name) {
        return new DriverOption(name, "a text", value -> true);
    }

    private static DriverOption duration(String name) {
        return new DriverOption(name, "a duration such as 3m", value -> DurationText.nanosOf(value) >= 0);
    }

    private static long number(String digits) {
        try {
            return digits.isEmpty() ? -1 : Long.parseLong(digits);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** The text of an option; empty if it is not set. */
    String value(String option) {
        return context.options().getOrDefault(option, "");
    }

    /** The elements of a list; empty if it is not set. */
    List<String> list(String option) {
        if (!has(option)) {
            return List.of();
        }
        return Arrays.stream(value(option).split(",", -1))
                .map(String::strip)
                .filter(element -> !element.isEmpty())
                .toList();
    }

    /** The options of a block, by their names in it. */
    SortedMap<String, String> block(String name) {
        SortedMap<String, String> options = new TreeMap<>();
        context.options().forEach((option, value) -> {
            if (option.startsWith(name + ".")) {
                options.put(option.substring(name.length() + 1), value);
            }
        });
        return options;
    }

    boolean has(String option) {
        return context.options().containsKey(option);
    }

    private boolean isOn(String option) {
        return !has(option) || context.isSet(option);
    }

    private long durationMs(String option, long defaultMs) {
        long nanos = has(option) ? DurationText.nanosOf(value(option)) : -1;
        return nanos < 0 ? defaultMs : TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    boolean allowsPrivileged() {
        return context.isSet("allow_privileged");
    }

    boolean allowsHostVolumes() {
        return context.isSet("allow_host_volumes") || context.isSet("volumes.enabled");
    }

    /** The limit on the number of processes in each container; 0 = no limit. */
    long pidsLimit() {
        return Math.max(0, number(value("pids_limit")));
    }

    long oomScoreAdjustment() {
        return Math.max(0, number(value("oom_score_adj")));
    }

    /** The labels of a task with this environment. A name that ends in {@code *} selects all that begin like it. */
    SortedMap<String, String> extraLabels(Map<String, String> env) {
        SortedMap<String, String> labels = new TreeMap<>();
        for (String pattern : list("extra_labels")) {
            LABEL_VARIABLES.forEach((label, variable) -> {
                boolean isSelected = pattern.endsWith("*")
                        ? label.startsWith(pattern.substring(0, pattern.length() - 1))
                        : label.equals(pattern);
                if (isSelected && env.containsKey(variable)) {
                    labels.put(ContainerSpec.NOMAD_LABEL + label, env.get(variable));
                }
            });
        }
        return labels;
    }

    RegistryLogins logins() {
        return RegistryLogins.of(value("auth.config"), value("auth.helper"));
    }

    /** For tasks that set none; 0 = none. */
    long pullTimeoutMs() {
        return durationMs("image_pull_timeout", 0);
    }

    long pullSilenceMaxMs(long defaultMs) {
        long configuredMs = durationMs("pull_activity_timeout", 0);
        return configuredMs == 0 ? defaultMs : configuredMs;
    }

    boolean collectsImages() {
        return isOn("gc.image");
    }

    long imageDelayMs() {
        return durationMs("gc.image_delay", TimeUnit.MINUTES.toMillis(3));
    }

    boolean removesContainers() {
        return isOn("gc.container");
    }

    /** Between two searches for containers that no task needs; 0 = only at the client's start. */
    long sweepIntervalMs() {
        boolean isOn = isOn("gc.dangling_containers.enabled") && !context.isSet("gc.dangling_containers.dry_run");
        return isOn ? durationMs("gc.dangling_containers.period", TimeUnit.MINUTES.toMillis(5)) : 0;
    }
}
