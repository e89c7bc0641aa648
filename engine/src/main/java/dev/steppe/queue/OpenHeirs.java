package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The jobs that have left the queue's index as heirs, and whose entries are not applied yet. Apply may give them
 * nothing, for example because their node has begun to drain. Until then no lower priority inherits. Owned by
 * {@link JobQueue}.
 */
final class OpenHeirs {
    private final Map<JobKey, Integer> priorities = new HashMap<>(); // look-up only
    private final NavigableMap<Integer, Integer> countsByPriority = new TreeMap<>();

    void add(JobKey job, int priority) {
        remove(job);
        priorities.put(job, priority);
        countsByPriority.merge(priority, 1, Integer::sum);
    }

    void remove(JobKey job) {
        Integer priority = priorities.isEmpty() ? null : priorities.remove(job);
        if (priority != null) {
            countsByPriority.computeIfPresent(priority, (unused, count) -> count == 1 ? null : count - 1);
        }
    }

    /** {@code Integer.MIN_VALUE} if there is none. */
    int highestPriority() {
        return countsByPriority.isEmpty() ? Integer.MIN_VALUE : countsByPriority.lastKey();
    }

    void clear() {
        priorities.clear();
        countsByPriority.clear();
    }
}
