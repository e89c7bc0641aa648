package dev.steppe.model.job;

import dev.steppe.base.Internal;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what was derived from a group, for all jobs from the same template ({@link Job#hasTemplateOf}). A look-up
 * compares objects, not their contents. Forgets everything when it is full. Owned by one thread.
 *
 * @param <V> what depends on the template alone
 */
@Internal
public final class TemplateCache<V> {
    private static final int GROUPS_MAX = 1 << 10;

    private final IdentityHashMap<TaskGroup, Entry<V>> entries = new IdentityHashMap<>(); // look-up only

    private record Entry<V>(Job job, V value) {}

    /** The value for {@code group} of a job with the template of {@code job}; null if there is none. */
    public @Nullable V get(Job job, TaskGroup group) {
        Entry<V> entry = entries.get(group);
        return entry != null && entry.job.hasTemplateOf(job) ? entry.value : null;
    }

    /** Remembers the value for {@code group} of {@code job}. */
    public void put(Job job, TaskGroup group, V value) {
        if (entries.size() == GROUPS_MAX) {
            entries.clear();
        }
        entries.put(group, new Entry<>(job, value));
    }

    /** Forgets everything. */
    public void clear() {
        entries.clear();
    }
}
