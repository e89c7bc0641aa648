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
    /** The cache keeps jobs on the heap that were refused or purged, and which the state's budget does not count. */
    private static final int KEPT_MAX_BYTES = 2 << 20;

    private final IdentityHashMap<TaskGroup, Entry<V>> entries = new IdentityHashMap<>(); // look-up only
    private long keptBytes;
    /** The groups of a job come one after the other, and the job counts once. */
    private @Nullable Job latest;

    private record Entry<V>(Job job, V value) {}

    /** The value for {@code group} of a job with the template of {@code job}; null if there is none. */
    public @Nullable V get(Job job, TaskGroup group) {
        Entry<V> entry = entries.get(group);
        return entry != null && entry.job.hasTemplateOf(job) ? entry.value : null;
    }

    /** Remembers the value for {@code group} of {@code job}. */
    @SuppressWarnings("ReferenceEquality") // An equal job takes memory of its own.
    public void put(Job job, TaskGroup group, V value) {
        if (entries.size() == GROUPS_MAX || (job != latest && keptBytes > KEPT_MAX_BYTES)) {
            clear();
        }
        keptBytes += job == latest ? 0 : HeapSize.of(job);
        latest = job;
        entries.put(group, new Entry<>(job, value));
    }

    /** Forgets everything. */
    public void clear() {
        entries.clear();
        keptBytes = 0;
        latest = null;
    }
}
