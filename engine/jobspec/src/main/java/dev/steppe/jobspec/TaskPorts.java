package dev.steppe.jobspec;

import dev.steppe.model.job.Task;
import dev.steppe.model.job.need.NetworkAsk.Port;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Ports in the older form, inside the resources of a task. They become ports of the group, so what the form implies is
 * spelled out: a container publishes them, and the other tasks have variables for them.
 */
final class TaskPorts {
    private static final Set<String> CONTAINER_DRIVERS = Set.of("docker", "podman");
    private static final Set<String> NETWORKS_WITHOUT_PORTS = Set.of("container", "host", "none", "task");

    private final List<Port> ports = new ArrayList<>();
    /** The name of each port's task. */
    private final List<String> owners = new ArrayList<>();

    /** Whether a task of the job has a network in its resources. */
    static boolean areIn(Json.Obj job) {
        for (Json group : items(job, "TaskGroups")) {
            for (Json task : items(group, "Tasks")) {
                if (task instanceof Json.Obj fields
                        && !items(fields.field("Resources"), "Networks").isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static List<Json> items(@Nullable Json owner, String name) {
        return owner instanceof Json.Obj object && object.field(name) instanceof Json.Arr list
                ? list.items()
                : List.of();
    }

    List<Port> all() {
        return ports;
    }

    void add(String task, List<Port> more) {
        for (Port port : more) {
            ports.add(port);
            owners.add(task);
        }
    }

    /** Adds the task's ports to {@code ports} in its config, unless that or {@code port_map} has them. */
    void publish(String task, String driver, SortedMap<String, Json> fields) {
        if (!owners.contains(task)
                || !CONTAINER_DRIVERS.contains(driver)
                || !(fields.get("Config") instanceof Json.Obj config)
                || (config.fields().get("network_mode") instanceof Json.Text mode
                        && NETWORKS_WITHOUT_PORTS.contains(mode.value().split(":", 2)[0]))) {
            return;
        }
        Json written = config.fields().getOrDefault("ports", new Json.Arr(List.of(), config.place()));
        if (!(written instanceof Json.Arr listed)) {
            return; // The driver says what is wrong with it.
        }
        List<Json> labels = new ArrayList<>(listed.items());
        for (int i = 0; i < ports.size(); i++) {
            String label = ports.get(i).label();
            if (owners.get(i).equals(task)
                    && !names(listed, label)
                    && !names(config.fields().getOrDefault("port_map", listed), label)) {
                labels.add(new Json.Text(label, config.place()));
            }
        }
        if (labels.size() > listed.items().size()) {
            Map<String, Json> options = new LinkedHashMap<>(config.fields());
            options.put("ports", new Json.Arr(labels, listed.place()));
            fields.put("Config", new Json.Obj(options, config.place()));
        }
    }

    private static boolean names(Json value, String label) {
        if (value instanceof Json.Arr list) {
            return list.items().stream().anyMatch(item -> names(item, label));
        }
        return value instanceof Json.Obj map
                ? map.fields().containsKey(label)
                : value instanceof Json.Text text && text.value().equals(label);
    }

    /** Gives each task {@code NOMAD_ADDR_TASK_LABEL}, and the same for IP and PORT, for the ports of the others. */
    void announce(List<Task> tasks) {
        for (int k = 0; k < tasks.size() && tasks.size() > 1 && !ports.isEmpty(); k++) {
            Task task = tasks.get(k);
            SortedMap<String, String> env = new TreeMap<>(task.env());
            for (int i = 0; i < ports.size(); i++) {
                String label = ports.get(i).label();
                String suffix = (owners.get(i) + "_" + label).replace('-', '_');
                for (String kind :
                        owners.get(i).equals(task.name()) ? List.<String>of() : List.of("ADDR", "IP", "PORT")) {
                    env.putIfAbsent("NOMAD_" + kind + "_" + suffix, "${NOMAD_HOST_" + kind + "_" + label + "}");
                }
            }
            tasks.set(k, task.withEnv(env));
        }
    }
}
