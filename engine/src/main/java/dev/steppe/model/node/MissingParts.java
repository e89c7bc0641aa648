package dev.steppe.model.node;

import dev.steppe.base.Internal;
import dev.steppe.model.job.Resources;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What a client has offered earlier and no longer detects, while nobody has confirmed the loss
 * ({@code engine/docs/operate/nodes.md#a-node-that-shrinks}). These parts get no new work and keep their allocations.
 * They travel as attributes, which servers of every release store. A missing device stays listed, as unhealthy.
 *
 * @param resources beyond the node's capacity
 * @param cores beyond the node's reservable cores, ascending
 * @param deviceProblem why devices are missing; empty if none is
 */
@Internal
public record MissingParts(Resources resources, List<Integer> cores, String deviceProblem) {
    /** The client detects all that it has offered. */
    public static final MissingParts NONE = new MissingParts(Resources.NONE, List.of(), "");

    private static final String RECORD = "unique.size.record";
    private static final String PREFIX = "unique.size.missing.";
    private static final String CPU = PREFIX + "cpu_mhz";
    private static final String MEMORY = PREFIX + "memory_mb";
    private static final String DISK = PREFIX + "disk_mb";
    private static final String CORES = PREFIX + "cores";
    private static final String DEVICES = PREFIX + "devices";
    /** An attribute that the clients of all releases measure. */
    private static final String MEASURED = "unique.storage.bytesfree";

    /** Takes a copy. */
    public MissingParts {
        cores = List.copyOf(cores);
    }

    /** Whether a client has detected the node's size; otherwise the caller of the API has stated it. */
    public static boolean isSizeDetected(Node node) {
        return node.attributes().containsKey(RECORD) || node.attributes().containsKey(MEASURED);
    }

    /**
     * Whether the client has compared both registrations with one record of its size. Only then does {@code now} name
     * every part of {@code before} that is merely missing. Clients up to 1.0.0 keep no record, and a record may be
     * lost.
     */
    public static boolean shareRecord(Node now, Node before) {
        String record = now.attributes().get(RECORD);
        return record != null && record.equals(before.attributes().get(RECORD));
    }

    /** Whether the client has lost what it knew of its size and amounts between the two registrations. */
    public static boolean hasLostRecord(Node now, Node before) {
        return now.attributes().containsKey(RECORD)
                && before.attributes().containsKey(RECORD)
                && !shareRecord(now, before);
    }

    /** The parts that the node's client misses. A number that cannot be read counts as absent. */
    public static MissingParts of(Node node) {
        SortedMap<String, String> attributes = node.attributes();
        SortedMap<String, String> from = attributes.tailMap(PREFIX);
        if (from.isEmpty() || !from.firstKey().startsWith(PREFIX)) {
            return NONE;
        }
        return new MissingParts(
                new Resources(amount(node, CPU), amount(node, MEMORY), amount(node, DISK)),
                Arrays.stream(attributes.getOrDefault(CORES, "").split(",", -1))
                        .map(MissingParts::number)
                        .filter(core -> core >= 0)
                        .toList(),
                attributes.getOrDefault(DEVICES, ""));
    }

    private static int amount(Node node, String attribute) {
        return Math.max(0, number(node.attributes().getOrDefault(attribute, "0")));
    }

    private static int number(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException unreadable) {
            return -1;
        }
    }

    /**
     * Returns {@code node} with the attributes that name these missing parts and the client's record {@code recordId}.
     */
    public Node publishedBy(Node node, String recordId) {
        TreeMap<String, String> parts = new TreeMap<>();
        parts.put(CPU, text(resources.cpuMhz()));
        parts.put(MEMORY, text(resources.memoryMb()));
        parts.put(DISK, text(resources.diskMb()));
        parts.put(CORES, cores.stream().map(String::valueOf).collect(Collectors.joining(",")));
        parts.put(DEVICES, deviceProblem);
        TreeMap<String, String> attributes = new TreeMap<>(node.attributes());
        attributes.keySet().removeAll(parts.keySet());
        parts.values().removeIf(String::isEmpty);
        attributes.putAll(parts);
        attributes.put(RECORD, recordId);
        return node.toBuilder().attributes(attributes).build();
    }

    /** {@code node} as a registration that cannot be compared with the next. */
    public static Node withoutRecord(Node node) {
        TreeMap<String, String> attributes = new TreeMap<>(node.attributes());
        attributes.computeIfPresent(RECORD, (name, id) -> "");
        return node.toBuilder().attributes(attributes).build();
    }

    private static String text(int amount) {
        return amount == 0 ? "" : Integer.toString(amount);
    }

    /** The parts in words, such as {@code 512 MiB of memory, 2 cores}; empty if none is missing. */
    public String list() {
        List<String> parts = new ArrayList<>();
        add(resources.cpuMhz(), "MHz of CPU", parts);
        add(cores.size(), cores.size() == 1 ? "core" : "cores", parts);
        add(resources.memoryMb(), "MiB of memory", parts);
        add(resources.diskMb(), "MiB of disk", parts);
        if (!deviceProblem.isEmpty()) {
            parts.add(deviceProblem);
        }
        return String.join(", ", parts);
    }

    private static void add(int amount, String unit, List<String> parts) {
        if (amount > 0) {
            parts.add(amount + " " + unit);
        }
    }

    /**
     * The message about the node for the log, the API, the command line and the web page; empty if no part is missing.
     */
    public String message() {
        String parts = list();
        return parts.isEmpty()
                ? ""
                : "the node seems to have lost " + parts + ". These parts get no new work, and running tasks stay."
                        + " If the loss is real, run: steppe node confirm-size";
    }
}
