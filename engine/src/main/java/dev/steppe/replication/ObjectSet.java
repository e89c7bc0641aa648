package dev.steppe.replication;

import dev.steppe.model.acl.Secrets;
import java.util.Set;
import java.util.TreeMap;

/** The values of objects by their keys, with a hash that does not depend on the order of the changes. */
final class ObjectSet {
    private static final int HEX_DIGITS_OF_LONG = 16;

    private final TreeMap<String, String> values = new TreeMap<>();
    private long hash;

    /** The value of an object; empty if there is no such object. */
    String get(String key) {
        return values.getOrDefault(key, "");
    }

    /** Stores the value, or removes the object if it is empty; returns whether that changed anything. */
    boolean put(String key, String value) {
        String before = get(key);
        if (before.equals(value)) {
            return false;
        }
        hash += hashOf(key, value) - hashOf(key, before);
        if (value.isEmpty()) {
            values.remove(key);
        } else {
            values.put(key, value);
        }
        return true;
    }

    Set<String> keys() {
        return values.keySet();
    }

    long hash() {
        return hash;
    }

    void clear() {
        values.clear();
        hash = 0;
    }

    private static long hashOf(String key, String value) {
        return value.isEmpty()
                ? 0
                : Long.parseUnsignedLong(Secrets.hash(key.length() + ":" + key + value), 0, HEX_DIGITS_OF_LONG, 16);
    }
}
