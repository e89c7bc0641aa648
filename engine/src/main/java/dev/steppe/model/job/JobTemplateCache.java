package dev.steppe.model.job;

import dev.steppe.base.Internal;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what was derived from a group, for all jobs from the same template ({@link Job#hasTemplateOf}). A look-up
 * compares objects, not their contents. Forgets everything when it is full. If it filled up without a hit, it admits
 * only a sample of the jobs until the next hit: distinct jobs then pay for little more than the look-up. Owned by one
 * thread.
 *
 * @param <V> what depends on the template alone
 */
@Internal
public final class JobTemplateCache<V> {
    private static final int GROUPS_MAX = 1 << 10;
    /** A prime, so that templates that come in turns are all sampled. */
    private static final int SAMPLE_PERIOD = 31;
    /** The cache keeps jobs on the heap that were refused or purged, and which the state's budget does not count. */
    private static final int KEPT_MAX_BYTES = 2 << 20;

    private final IdentityHashMap<TaskGroup, Entry<V>> entries = new IdentityHashMap<>(); // look-up only
    private long keptBytes;
    /** The groups of a job come one after the other, and the job counts once. */
    private @Nullable Job latest;

    private boolean hasHit;
    private boolean isSampling;
    private int offerCount;

    private record Entry<V>(Job job, V value) {}

    /** The value for {@code group} of a job with the template of {@code job}; null if there is none. */
    public @Nullable V get(Job job, TaskGroup group) {
        Entry<V> entry = entries.get(group);
        if (entry == null || !entry.job.hasTemplateOf(job)) {
            return null;
        }
        hasHit = true;
        return entry.value;
    }

    /** May remember the value for {@code group} of {@code job}. */
    @SuppressWarnings("ReferenceEquality") // An equal job takes memory of its own.
    public void put(Job job, TaskGroup group, V value) {
        if (isSampling && !hasHit && ++offerCount % SAMPLE_PERIOD != 0) {
            return;
        }
        if (entries.size() == GROUPS_MAX || (job != latest && keptBytes > KEPT_MAX_BYTES)) {
            isSampling = !hasHit && entries.size() == GROUPS_MAX;
            hasHit = false;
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
