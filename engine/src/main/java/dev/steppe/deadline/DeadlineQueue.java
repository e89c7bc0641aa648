package dev.steppe.deadline;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * At most one deadline for each key. A change costs the logarithm of the number of keys; {@link #nextMs()} reads one
 * field, so that a duty cycle may call it. Owned by one thread.
 */
public final class DeadlineQueue<K extends Comparable<K>> {
    /** The deadline of a key that has none. */
    public static final long NEVER = Long.MAX_VALUE;

    private record Deadline<K>(long dueMs, K key) {}

    private final TreeMap<K, Deadline<K>> byKey = new TreeMap<>();
    private final TreeSet<Deadline<K>> byTime =
            new TreeSet<>(Comparator.<Deadline<K>>comparingLong(Deadline::dueMs).thenComparing(Deadline::key));
    private long nextMs = NEVER;

    /** An empty queue. */
    public DeadlineQueue() {}

    /** Replaces the deadline of {@code key}; {@link #NEVER} removes it. */
    public void set(K key, long dueMs) {
        Deadline<K> old = byKey.get(key);
        if ((old == null ? NEVER : old.dueMs()) == dueMs) {
            return;
        }
        if (old != null) {
            byTime.remove(old);
        }
        if (dueMs == NEVER) {
            byKey.remove(key);
        } else {
            Deadline<K> deadline = new Deadline<>(dueMs, key);
            byKey.put(key, deadline);
            byTime.add(deadline);
        }
        nextMs = byTime.isEmpty() ? NEVER : byTime.first().dueMs();
    }

    /** Removes the deadline of {@code key}, if it has one. */
    public void remove(K key) {
        set(key, NEVER);
    }

    /** The earliest deadline; {@link #NEVER} if there is none. */
    public long nextMs() {
        return nextMs;
    }

    /** Removes the deadlines up to and including {@code nowMs}, and returns their keys in ascending order. */
    public List<K> takeDue(long nowMs) {
        return takeDue(nowMs, Integer.MAX_VALUE);
    }

    /**
     * Removes the earliest {@code limit} deadlines up to and including {@code nowMs}, and returns their keys in
     * ascending order.
     */
    public List<K> takeDue(long nowMs, int limit) {
        if (nowMs < nextMs) {
            return List.of();
        }
        List<K> due = new ArrayList<>();
        while (!byTime.isEmpty() && nextMs <= nowMs && due.size() < limit) {
            K key = byTime.first().key();
            due.add(key);
            remove(key);
        }
        Collections.sort(due);
        return Collections.unmodifiableList(due);
    }

    /** Removes all deadlines. */
    public void clear() {
        byKey.clear();
        byTime.clear();
        nextMs = NEVER;
    }
}
