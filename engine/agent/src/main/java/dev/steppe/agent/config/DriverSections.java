package dev.steppe.agent.config;

import dev.steppe.client.driver.DriverOption;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.driver.TaskDriver;
import dev.steppe.hcl.NearestName;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the options of drivers: the {@code plugin} blocks, and {@code client.options}, which is their older form. */
final class DriverSections {
    private static final String OPTIONS = "options";
    private static final String PLUGIN_PREFIX = "nomad-driver-";
    /** Keys of {@code client.options}, with the driver and the option that each stands for. */
    private static final Map<String, List<String>> OLDER_FORMS = Map.of(
            "driver.raw_exec.enable", List.of("raw_exec", "enabled"),
            "docker.endpoint", List.of("docker", "endpoint"),
            "docker.privileged.enabled", List.of("docker", "allow_privileged"),
            "docker.volumes.enabled", List.of("docker", "volumes.enabled"),
            "docker.auth.config", List.of("docker", "auth.config"),
            "docker.auth.helper", List.of("docker", "auth.helper"),
            "docker.cleanup.image", List.of("docker", "gc.image"),
            "docker.cleanup.image.delay", List.of("docker", "gc.image_delay"),
            "docker.caps.allowlist", List.of("docker", "allow_caps"),
            "docker.caps.whitelist", List.of("docker", "allow_caps"));

    private final SortedMap<String, TaskDriver> installed = new TreeMap<>();
    private final Map<String, Map<String, String>> options = new TreeMap<>();
    private final Set<String> disabled = new TreeSet<>();

    DriverSections(ConfigSection root) {
        ServiceLoader.load(TaskDriver.class, TaskDriver.class.getClassLoader())
                .forEach(driver -> installed.put(driver.name(), driver));
        ConfigSection client = root.section("client");
        client.mergedMap(OPTIONS).forEach((key, value) -> readOlderForm(client, key, value));
        root.labelled("plugin").forEach(this::readPlugin);
    }

    /** The options of each driver, by its name. */
    Map<String, Map<String, String>> options() {
        return options;
    }

    /** The drivers that the node does not offer. */
    Set<String> disabled() {
        return disabled;
    }

    private void readOlderForm(ConfigSection client, String key, String value) {
        List<String> listed = Stream.of(value.split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        List<String> meant = OLDER_FORMS.get(key);
        if (meant != null) {
            String spelt = Map.of("1", "true", "0", "false").getOrDefault(value, value);
            set(client, OPTIONS, meant.get(0), meant.get(1), spelt);
        } else if (key.equals("driver.allowlist") || key.equals("driver.whitelist")) {
            installed.keySet().stream()
                    .filter(driver -> !listed.isEmpty() && !listed.contains(driver))
                    .forEach(disabled::add);
        } else if (key.equals("driver.denylist") || key.equals("driver.blacklist")) {
            disabled.addAll(listed);
        } else {
            Set<String> known = new TreeSet<>(OLDER_FORMS.keySet());
            known.addAll(List.of("driver.allowlist", "driver.denylist"));
            NomadSettings.judgeClientOption(client, key, listed, known);
        }
    }

    private void readPlugin(String label, ConfigSection plugin) {
        String driver = label.startsWith(PLUGIN_PREFIX) ? label.substring(PLUGIN_PREFIX.length()) : label;
        SortedMap<String, String> config = plugin.mergedMap("config");
        plugin.ignore("args", "drivers run inside the agent");
        if (installed.containsKey(driver)) {
            options.putIfAbsent(driver, new TreeMap<>());
            config.forEach((option, value) -> set(plugin, "config", driver, option, value));
        } else if (NomadSettings.isPlugin(label)) {
            plugin.warn("is ignored: Steppe does not run Nomad's plugins");
        } else {
            plugin.problem("names no driver" + NearestName.advice(driver, installed.keySet(), "remove it"));
        }
    }

    /** Sets an option that stands in the setting {@code name} of {@code section}, if the driver accepts it. */
    private void set(ConfigSection section, String name, String driver, String written, String value) {
        if (installed.get(driver) instanceof DriverValidator validator) {
            List<String> known =
                    validator.options().stream().map(DriverOption::name).toList();
            DriverOption declared = validator.options().stream()
                    .filter(candidate -> candidate.matches(written))
                    .findFirst()
                    .orElse(null);
            if (declared == null) {
                NomadSettings.judgeDriverOption(section, name, driver, Map.entry(written, value), known);
                return;
            }
            if (!declared.accepts().test(value)) {
                section.problem(name, "has " + written + " = \"" + value + "\"; it must be " + declared.expected());
            }
        }
        options.computeIfAbsent(driver, absent -> new TreeMap<>()).put(written, value);
    }
}
