package dev.steppe.model.node;

import dev.steppe.base.Internal;
import dev.steppe.model.job.SpecSettings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Validation of nodes, the counterpart of {@code JobRules}. Used when a registration arrives and again by apply: the
 * result depends on the nodes alone. A valid id fits every command that names nodes. Stateless, any thread.
 */
@Internal
public final class NodeRules {
    /** Longest id, name, datacenter and class. */
    static final int NAME_MAX_CHARS = 128;
    /** Longest key or value of an attribute, in UTF-8. */
    public static final int TEXT_MAX_BYTES = 4_096;
    /** Longest total of all attributes of a node, keys and values, in UTF-8 bytes. */
    static final int TEXTS_MAX_BYTES = 1 << 16;
    /** Most attributes, and most entries of meta. */
    static final int ATTRIBUTES_MAX = 1_024;
    /** Largest capacity in one dimension: sums of a few fit an int. */
    static final int CAPACITY_MAX = 1_000_000_000;
    /** Most nodes in one registration. */
    static final int NODES_MAX = 10_000;

    private NodeRules() {}

    /** Why {@code nodes} cannot be registered together, as a message about the first violation; empty if they can. */
    public static String refusal(List<Node> nodes) {
        if (nodes.isEmpty() || nodes.size() > NODES_MAX) {
            return nodes.size() + " nodes are registered at once; name 1 to " + NODES_MAX;
        }
        for (int i = 0; i < nodes.size(); i++) {
            String violation = violation(nodes.get(i));
            if (!violation.isEmpty()) {
                return "Nodes[" + i + "]." + violation;
            }
        }
        return "";
    }

    /**
     * Like {@link #refusal}, plus the rules for named amounts, which apply does not check: entries of earlier releases
     * may break them.
     */
    public static String refusalOfNew(List<Node> nodes) {
        String refusal = refusal(nodes);
        for (int i = 0; refusal.isEmpty() && i < nodes.size(); i++) {
            String violation =
                    SpecSettings.NODE_AMOUNTS.violationIn(nodes.get(i).meta());
            refusal = violation.isEmpty() ? "" : "Nodes[" + i + "].Meta has an invalid " + violation;
        }
        return refusal;
    }

    private static String violation(Node node) {
        String violation = name("ID", node.id(), "-_.~:@+/");
        violation = violation.isEmpty() ? label("Name", node.name()) : violation;
        violation = violation.isEmpty() ? name("Datacenter", node.datacenter(), "-_.~:@+") : violation;
        violation = violation.isEmpty() ? label("NodeClass", node.nodeClass()) : violation;
        violation = violation.isEmpty() ? texts("Attributes", node.attributes()) : violation;
        violation = violation.isEmpty() ? texts("Meta", node.meta()) : violation;
        violation = violation.isEmpty() ? volume(node) : violation;
        violation = violation.isEmpty() ? amount("CPU", node.capacity().cpuMhz(), 1) : violation;
        violation = violation.isEmpty() ? amount("MemoryMB", node.capacity().memoryMb(), 1) : violation;
        return violation.isEmpty() ? amount("DiskMB", node.capacity().diskMb(), 0) : violation;
    }

    private static String name(String field, String name, String marks) {
        if (name.isEmpty() || name.length() > NAME_MAX_CHARS) {
            return field + " has " + name.length() + " characters; it must have 1 to " + NAME_MAX_CHARS;
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            if (!letter && !(c >= '0' && c <= '9') && marks.indexOf(c) < 0) {
                return field + " has U+" + Integer.toHexString(0x10000 | c).substring(1) + " at character " + (i + 1)
                        + "; use letters, digits and " + marks;
            }
        }
        return "";
    }

    /** Checks text for display and constraints; may be empty. */
    private static String label(String field, String text) {
        if (text.length() > NAME_MAX_CHARS) {
            return field + " has " + text.length() + " characters; it may have at most " + NAME_MAX_CHARS;
        }
        if (text.chars().anyMatch(c -> c < ' ' || c == 0x7f)) {
            return field + " has a control character; remove it";
        }
        return wellFormed(field, text);
    }

    private static String texts(String field, SortedMap<String, String> texts) {
        if (texts.size() > ATTRIBUTES_MAX) {
            return field + " has " + texts.size() + " entries; it may have at most " + ATTRIBUTES_MAX;
        }
        for (Map.Entry<String, String> entry : texts.entrySet()) {
            if (entry.getKey().isEmpty()) {
                return field + " has an empty key; remove it";
            }
            String violation = text(field, entry.getKey());
            violation = violation.isEmpty() ? text(field, entry.getValue()) : violation;
            if (!violation.isEmpty()) {
                return violation;
            }
        }
        return "";
    }

    private static String text(String field, String text) {
        long bytes = bytesOf(text);
        return bytes > TEXT_MAX_BYTES
                ? field + " has a text of " + bytes + " bytes; each may have at most " + TEXT_MAX_BYTES
                : wellFormed(field, text);
    }

    private static String wellFormed(String field, String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) { // Rare, and an encoder costs far more than this loop.
                return StandardCharsets.UTF_8.newEncoder().canEncode(text)
                        ? ""
                        : field + " has half of a surrogate pair; it must be well-formed Unicode";
            }
        }
        return "";
    }

    private static String volume(Node node) {
        long bytes = volumeOf(node.attributes()) + volumeOf(node.meta());
        return bytes > TEXTS_MAX_BYTES
                ? "Attributes and Meta have " + bytes + " bytes together; they may have at most " + TEXTS_MAX_BYTES
                : "";
    }

    private static long volumeOf(SortedMap<String, String> texts) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : texts.entrySet()) {
            bytes += bytesOf(entry.getKey()) + bytesOf(entry.getValue());
        }
        return bytes;
    }

    private static long bytesOf(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static String amount(String field, int amount, int least) {
        return amount < least || amount > CAPACITY_MAX
                ? "Capacity." + field + " is " + amount + "; it must be " + least + " to " + CAPACITY_MAX
                : "";
    }
}
