package dev.steppe.client;

import dev.steppe.base.OperatingFault;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a node: that of its configuration, and the changes that operators have applied since.
 *
 * @param dynamic wins over {@code configured}; null hides a configured key
 */
public record NodeMeta(SortedMap<String, String> configured, SortedMap<String, @Nullable String> dynamic) {
    /** Half of what servers take for attributes and metadata together, so that a registration is never refused. */
    private static final int DYNAMIC_MAX_BYTES = 32 << 10;

    /** Takes ordered copies. */
    public NodeMeta {
        configured = Collections.unmodifiableSortedMap(new TreeMap<>(configured));
        dynamic = Collections.unmodifiableSortedMap(new TreeMap<>(dynamic));
    }

    /** What jobs see. */
    public SortedMap<String, String> merged() {
        SortedMap<String, String> merged = new TreeMap<>(configured);
        dynamic.forEach((key, value) -> {
            if (value == null) {
                merged.remove(key);
            } else {
                merged.put(key, value);
            }
        });
        return merged;
    }

    /** The same after {@code changes}, in which null removes a key. Refuses keys that a job could not name. */
    NodeMeta with(Map<String, @Nullable String> changes) throws OperatingFault {
        SortedMap<String, @Nullable String> changed = new TreeMap<>(dynamic);
        for (Map.Entry<String, @Nullable String> change : changes.entrySet()) {
            String key = change.getKey();
            if (change.getValue() != null) {
                check(key);
            }
            if (change.getValue() == null && !configured.containsKey(key)) {
                changed.remove(key);
            } else {
                changed.put(key, change.getValue());
            }
        }
        long bytes = changed.entrySet().stream()
                .mapToLong(entry -> (entry.getKey() + entry.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        if (bytes > DYNAMIC_MAX_BYTES) {
            throw new OperatingFault("the dynamic metadata would have " + bytes + " bytes; it may have "
                    + DYNAMIC_MAX_BYTES + ": unset some keys");
        }
        return new NodeMeta(configured, changed);
    }

    private static void check(String key) throws OperatingFault {
        if (key.isEmpty()) {
            throw new OperatingFault("metadata keys must not be empty");
        }
        for (String part : key.split("\\.", -1)) {
            boolean isIdentifier = !part.isEmpty()
                    && (Character.isLetter(part.codePointAt(0)) || part.charAt(0) == '_')
                    && part.codePoints()
                            .allMatch(letter -> Character.isLetterOrDigit(letter) || letter == '_' || letter == '-');
            if (!isIdentifier) {
                throw new OperatingFault(
                        "\"" + key + "\" is invalid; metadata keys must be valid dotted hcl identifiers");
            }
        }
    }
}
