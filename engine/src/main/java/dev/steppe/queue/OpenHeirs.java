package dev.steppe.queue;

import dev.steppe.command.Heir;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that have left the queue's index as heirs, and whose entries are not applied yet. Apply may give them
 * nothing, for example because their node has begun to drain. Until then no lower priority inherits. Owned by
 * {@link JobQueue}.
 */
final class OpenHeirs {
    /** The heirs in the order of their entries. */
    private final Map<JobKey, Open> byJob = new LinkedHashMap<>();

    private final NavigableMap<Integer, Integer> countsByPriority = new TreeMap<>();

    /** {@code ending} is an allocation that the heir's entry ends. */
    private record Open(Heir heir, int priority, AllocationId ending) {}

    void add(Heir heir, int priority, AllocationId ending) {
        remove(heir.job());
        byJob.put(heir.job(), new Open(heir, priority, ending));
        countsByPriority.merge(priority, 1, Integer::sum);
    }

    /** Whether the heir is still open; false if a later entry has named its job again. */
    boolean contains(Heir heir) {
        Open open = byJob.get(heir.job());
        return open != null && open.heir().equals(heir);
    }

    /** The oldest heir if the view shows the ends of its entry, which has thus given it nothing; else null. */
    @Nullable
    Heir firstRefused(StateView view) {
        if (byJob.isEmpty()) {
            return null;
        }
        Open first = byJob.values().iterator().next();
        AllocationCursor row = view.cursorAt(first.ending());
        return row == null || row.status().client().isTerminal() ? first.heir() : null;
    }

    void remove(JobKey job) {
        Open open = byJob.isEmpty() ? null : byJob.remove(job);
        if (open != null) {
            countsByPriority.computeIfPresent(open.priority(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /** The highest priority of an open heir; {@code Integer.MIN_VALUE} if there is none. */
    int highestPriority() {
        return countsByPriority.isEmpty() ? Integer.MIN_VALUE : countsByPriority.lastKey();
    }

    void clear() {
        byJob.clear();
        countsByPriority.clear();
    }
}
