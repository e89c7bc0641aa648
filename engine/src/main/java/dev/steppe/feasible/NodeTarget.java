package dev.steppe.feasible;

import dev.steppe.model.node.Node;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A parsed side of a condition ({@code engine/docs/jobs/constraints.md#targets}). A target inside a longer text is not
 * interpolated.
 *
 * @param kind source of the value
 * @param text the key of an attribute or meta entry, or the literal itself
 * @param isUnique whether nodes of one class may differ in it ({@code engine/docs/operate/nodes.md#computed-class})
 */
public record NodeTarget(Kind kind, String text, boolean isUnique) {
    private static final String ATTRIBUTE = "${attr.";
    private static final String META = "${meta.";
    private static final List<String> UNIQUE =
            List.of("${node.unique.", "${attr.unique.", "${meta.unique.", "${unique.");

    /** All targets. */
    static final TargetNames NAMES = new TargetNames("node", Kind.names(), List.of("attr", "meta"));

    private static final Map<String, Kind> BY_TEXT = Kind.byText();

    /** The source of a value. */
    enum Kind {
        LITERAL(""),
        NODE_ID("node.unique.id"),
        NODE_NAME("node.unique.name"),
        DATACENTER("node.datacenter"),
        NODE_CLASS("node.class"),
        POOL("node.pool"),
        ATTRIBUTE(""),
        META(""),
        /** A target that does not exist: has no value on any node. */
        UNKNOWN("");

        private final String name; // empty if the target has a key

        Kind(String name) {
            this.name = name;
        }

        private static List<String> names() {
            return Arrays.stream(values())
                    .map(kind -> kind.name)
                    .filter(name -> !name.isEmpty())
                    .toList();
        }

        private static Map<String, Kind> byText() {
            return Arrays.stream(values())
                    .filter(kind -> !kind.name.isEmpty())
                    .collect(Collectors.toUnmodifiableMap(kind -> "${" + kind.name + "}", kind -> kind));
        }
    }

    /** Parses a side of a condition; accepts any text. */
    public static NodeTarget of(String written) {
        if (!written.startsWith("${")) {
            return new NodeTarget(Kind.LITERAL, written, false);
        }
        boolean isUnique = false;
        for (int i = 0; i < UNIQUE.size(); i++) {
            isUnique |= written.startsWith(UNIQUE.get(i));
        }
        Kind kind = BY_TEXT.get(written);
        return kind == null ? keyed(written, isUnique) : new NodeTarget(kind, "", isUnique);
    }

    private static NodeTarget keyed(String written, boolean isUnique) {
        if (written.endsWith("}") && written.startsWith(ATTRIBUTE)) {
            return new NodeTarget(
                    Kind.ATTRIBUTE, written.substring(ATTRIBUTE.length(), written.length() - 1), isUnique);
        }
        if (written.endsWith("}") && written.startsWith(META)) {
            return new NodeTarget(Kind.META, written.substring(META.length(), written.length() - 1), isUnique);
        }
        return new NodeTarget(Kind.UNKNOWN, "", isUnique);
    }

    /** Whether the value is the same on every node. */
    public boolean isLiteral() {
        return kind == Kind.LITERAL;
    }

    /** Whether no node can have a value for it. */
    public boolean isUnknown() {
        return kind == Kind.UNKNOWN || (text.isEmpty() && (kind == Kind.ATTRIBUTE || kind == Kind.META));
    }

    /** The value on {@code node}; null if it does not resolve there. Allocates nothing. */
    public @Nullable String valueOn(Node node) {
        return switch (kind) {
            case LITERAL -> text;
            case NODE_ID -> node.id();
            case NODE_NAME -> node.name();
            case DATACENTER -> node.datacenter();
            case NODE_CLASS -> node.nodeClass();
            case POOL -> node.nodePool();
            case ATTRIBUTE -> node.attributes().get(text);
            case META -> node.meta().get(text);
            case UNKNOWN -> null;
        };
    }
}
