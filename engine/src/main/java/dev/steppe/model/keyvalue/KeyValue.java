package dev.steppe.model.keyvalue;

import dev.steppe.base.Required;
import dev.steppe.model.job.Opaque;
import java.nio.charset.StandardCharsets;

/**
 * A value that operators or agents keep in the state of a region, as bytes; its table says what they mean.
 *
 * @param key a path such as {@code namespace/web}
 * @param createIndex the log entry that created the key; a later one if the key was deleted in between
 * @param modifyIndex the log entry that wrote the value
 */
public record KeyValue(String key, Opaque value, long createIndex, long modifyIndex) {
    /** Longest key, in bytes of UTF-8. */
    public static final int KEY_MAX_BYTES = 1_024;

    /** Refuses null. */
    public KeyValue {
        Required.value("KeyValue.key", key);
        Required.value("KeyValue.value", value);
    }

    /** Why nothing can be stored under {@code key}; empty if something can. */
    public static String refusal(String key) {
        if (key.isEmpty()) {
            return "a key of a value is empty; name it";
        }
        if (key.length() > KEY_MAX_BYTES) { // Not to encode a text of any length.
            return "a key of a value has " + key.length() + " characters; it may have at most " + KEY_MAX_BYTES
                    + " bytes";
        }
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > KEY_MAX_BYTES) {
            return "key " + key + " has " + bytes.length + " bytes; it may have at most " + KEY_MAX_BYTES;
        }
        return new String(bytes, StandardCharsets.UTF_8).equals(key)
                ? ""
                : "a key of a value has half of a surrogate pair; it must be well-formed Unicode";
    }

    /** Compares keys by code point, as their UTF-8 bytes are ordered: keys with the same beginning are neighbours. */
    public static int compare(String left, String right) {
        int end = Math.min(left.length(), right.length());
        for (int i = 0; i < end; i++) {
            char first = left.charAt(i);
            char second = right.charAt(i);
            if (first != second) {
                boolean isSurrogate = Character.isSurrogate(first);
                // A surrogate begins a code point above all that fit into one char.
                return isSurrogate == Character.isSurrogate(second)
                        ? Character.compare(first, second)
                        : isSurrogate ? 1 : -1;
            }
        }
        return Integer.compare(left.length(), right.length());
    }
}
