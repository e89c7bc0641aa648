package dev.steppe.client.setup;

import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a task, and the values of targets such as {@code ${attr.kernel.name}} in its texts. A target that
 * has no value stays as it is written, since shells use the same signs.
 */
public final class TaskEnvironment {
    /** Only a list of dependencies may be longer. Linux starts no program with a variable of twice this size. */
    private static final int META_MAX_CHARS = 65_536;

    /** The variable with the address of the socket on which a task reaches the API. */
    public static final String API_SOCKET = "NOMAD_UNIX_ADDR";

    private static final int SHORT_ID = 8;

    private final Node node;
    private final SortedMap<String, String> env = new TreeMap<>();
    private final Set<String> added = new HashSet<>();

    /** What the variables show of an allocation. */
    public record Assignment(AllocationId id, Slot slot, Job job, Held held) {
        private TaskGroup group() {
            return job.group(slot.group()).orElseThrow();
        }
    }

    /**
     * The variables of one task.
     *
     * @param region of the client
     * @param ports as the task sees them
     * @param network the allocation's place in a network of its own
     * @param isInside whether the task sees its directories under {@code /}
     */
    public TaskEnvironment(
            Assignment allocation,
            Task task,
            Node node,
            String region,
            TaskLaunch.Directories directories,
            List<TaskLaunch.Port> ports,
            NetworkStatus network,
            TaskLimits limits,
            boolean isInside) {
        this.node = node;
        env.put("NOMAD_ALLOC_DIR", isInside ? "/alloc" : directories.shared().toString());
        env.put("NOMAD_TASK_DIR", isInside ? "/local" : directories.local().toString());
        env.put(
                "NOMAD_SECRETS_DIR",
                isInside ? "/secrets" : directories.secrets().toString());
        env.put("NOMAD_REGION", region);
        env.put("NOMAD_DC", node.datacenter());
        identity(new PublicIds(region).text(allocation.id()), allocation, task);
        addresses(ports, network);
        devices(allocation.held(), task);
        limits(limits);
        for (var meta : List.of(allocation.job().meta(), allocation.group().meta(), task.meta())) {
            meta.forEach((name, value) -> {
                if (value.length() > META_MAX_CHARS) {
                    return;
                }
                env.put("NOMAD_META_" + identifier(name), replaced(value));
                env.put("NOMAD_META_" + identifier(name).toUpperCase(Locale.ROOT), replaced(value));
            });
        }
        SortedMap<String, String> own = new TreeMap<>();
        task.env().forEach((name, value) -> own.put(replaced(name), replaced(value)));
        env.putAll(own);
    }

    private void identity(String id, Assignment allocation, Task task) {
        env.put("NOMAD_ALLOC_ID", id);
        env.put("NOMAD_SHORT_ALLOC_ID", id.substring(0, SHORT_ID));
        env.put("NOMAD_ALLOC_NAME", allocation.slot().name());
        env.put("NOMAD_ALLOC_INDEX", Integer.toString(allocation.slot().ordinal()));
        env.put("NOMAD_NAMESPACE", allocation.job().key().namespace());
        env.put("NOMAD_JOB_ID", allocation.job().key().id());
        env.put("NOMAD_JOB_NAME", allocation.job().name());
        if (!allocation.job().lineage().parentId().isEmpty()) {
            env.put("NOMAD_JOB_PARENT_ID", allocation.job().lineage().parentId());
        }
        env.put("NOMAD_GROUP_NAME", allocation.slot().group());
        env.put("NOMAD_TASK_NAME", task.name());
    }

    private void addresses(List<TaskLaunch.Port> ports, NetworkStatus network) {
        for (TaskLaunch.Port port : ports) {
            String label = identifier(port.label());
            String endpoint = endpoint(port.address(), port.number());
            env.put("NOMAD_IP_" + label, port.address());
            env.put("NOMAD_PORT_" + label, Integer.toString(port.to()));
            env.put("NOMAD_ADDR_" + label, endpoint);
            env.put((port.address().contains(":") ? "NOMAD_IPv6_" : "NOMAD_IPv4_") + label, port.address());
            env.put("NOMAD_HOST_PORT_" + label, Integer.toString(port.number()));
            // Nomad keeps the dashes of a label in the remaining names.
            for (String spelling : List.of(label, identifier(port.label(), "-"))) {
                env.put("NOMAD_HOST_IP_" + spelling, port.address());
                env.put("NOMAD_HOST_ADDR_" + spelling, endpoint);
                env.put("NOMAD_ALLOC_PORT_" + spelling, Integer.toString(port.to()));
                if (!network.preferredAddress().isEmpty()) {
                    env.put("NOMAD_ALLOC_INTERFACE_" + spelling, network.interfaceName());
                    env.put("NOMAD_ALLOC_IP_" + spelling, network.preferredAddress());
                    env.put("NOMAD_ALLOC_ADDR_" + spelling, endpoint(network.preferredAddress(), port.to()));
                }
            }
        }
    }

    private static String endpoint(String address, int port) {
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + port;
    }

    /** GPUs are chosen by variables that their libraries read. */
    private void devices(Held held, Task task) {
        List<String> gpus = new ArrayList<>();
        for (Held.Device device : held.devices()) {
            if (device.task().equals(task.name()) && device.group().startsWith("nvidia/gpu/")) {
                gpus.addAll(device.instances());
            }
        }
        if (!gpus.isEmpty()) {
            env.put("NVIDIA_VISIBLE_DEVICES", String.join(",", gpus));
            env.put("CUDA_VISIBLE_DEVICES", String.join(",", gpus));
        }
    }

    /** Adds the limits, in the units of the job file. */
    private void limits(TaskLimits limits) {
        env.put("NOMAD_CPU_LIMIT", Integer.toString(limits.cpuMhz()));
        env.put("NOMAD_MEMORY_LIMIT", Long.toString(limits.memoryBytes() >> 20));
        if (limits.memoryMaxBytes() > limits.memoryBytes()) {
            env.put("NOMAD_MEMORY_MAX_LIMIT", Long.toString(limits.memoryMaxBytes() >> 20));
        }
        if (!limits.cores().isEmpty()) {
            String cores = String.join(
                    ",", limits.cores().stream().map(String::valueOf).toList());
            env.put("NOMAD_CPU_CORES", cores);
        }
    }

    /** Adds variables that a prerequisite or a template has set. */
    public void add(Map<String, String> variables) {
        variables.forEach((name, value) -> {
            if (name.equals(API_SOCKET) || name.startsWith("NOMAD_TOKEN")) {
                fillIn("${" + name + "}", value);
            }
        });
        env.putAll(variables);
        added.addAll(variables.keySet());
    }

    /** Replaces a target that had no value yet when the job's own variables were computed. */
    private void fillIn(String target, String value) {
        for (Map.Entry<String, String> variable : env.entrySet()) {
            if (variable.getValue().contains(target)) {
                variable.setValue(variable.getValue().replace(target, value));
                added.add(variable.getKey());
            }
        }
    }

    /** Whether a variable comes from {@link #add}, and may therefore be secret. */
    boolean isAdded(String name) {
        return added.contains(name);
    }

    /** The whole environment. */
    public SortedMap<String, String> env() {
        return env;
    }

    /** {@code text} with the values of its targets. */
    public String replaced(String text) {
        int start = text.indexOf("${");
        if (start < 0) {
            return text;
        }
        StringBuilder result = new StringBuilder();
        int done = 0;
        while (start >= 0) {
            int end = text.indexOf('}', start);
            if (end < 0) {
                break;
            }
            String value = value(text.substring(start + 2, end).strip());
            result.append(text, done, start).append(value == null ? text.substring(start, end + 1) : value);
            done = end + 1;
            start = text.indexOf("${", done);
        }
        return result.append(text, done, text.length()).toString();
    }

    private @Nullable String value(String target) {
        if (target.startsWith("env[\"") && target.endsWith("\"]")) {
            return env.getOrDefault(target.substring("env[\"".length(), target.length() - "\"]".length()), "");
        } else if (target.startsWith("attr.")) {
            return node.attributes().get(target.substring("attr.".length()));
        } else if (target.startsWith("meta.")) {
            return node.meta().get(target.substring("meta.".length()));
        }
        return switch (target) {
            case "node.unique.id" -> node.id();
            case "node.unique.name" -> node.name();
            case "node.datacenter" -> node.datacenter();
            case "node.class" -> node.nodeClass();
            case "node.pool" -> node.nodePool();
            case "node.region" -> env.get("NOMAD_REGION");
            default -> env.get(target.startsWith("NOMAD_") && !env.containsKey(target) ? identifier(target) : target);
        };
    }

    /** Whether a variable or target has a value. */
    public boolean has(String name) {
        return value(name) != null;
    }

    /** The value of a variable or target; empty if it has none. */
    String valueOf(String name) {
        String value = value(name);
        return value == null ? "" : value;
    }

    /**
     * A config with the values of all targets in its texts, at any depth. Only here, as in Nomad, a doubled sign before
     * a brace stands for a single one, and begins no target.
     */
    public Map<String, Object> replaced(Map<?, ?> values) {
        Map<String, Object> result = new LinkedHashMap<>();
        values.forEach((name, value) -> result.put(replaced(String.valueOf(name)), replacedValue(value)));
        return result;
    }

    private Object replacedValue(Object value) {
        return switch (value) {
            case String text -> unescaped(text);
            case Map<?, ?> map -> replaced(map);
            case List<?> list -> list.stream().map(this::replacedValue).toList();
            case null, default -> value;
        };
    }

    private String unescaped(String text) {
        StringBuilder result = new StringBuilder();
        int done = 0;
        for (int brace = text.indexOf('{'); brace >= 0; brace = text.indexOf('{', brace + 1)) {
            if (text.startsWith("$$", brace - 2) || text.startsWith("%%", brace - 2)) {
                result.append(replaced(text.substring(done, brace - 2))).append(text, brace - 1, brace + 1);
                done = brace + 1;
            }
        }
        return result.append(replaced(text.substring(done))).toString();
    }

    private static String identifier(String name) {
        return identifier(name, "");
    }

    /** @param kept the characters that stay beside letters and digits */
    private static String identifier(String name, String kept) {
        StringBuilder result = new StringBuilder();
        name.chars()
                .map(c -> (c < 128 && Character.isLetterOrDigit(c)) || kept.indexOf(c) >= 0 ? c : '_')
                .forEach(c -> result.append((char) c));
        return result.toString();
    }
}
