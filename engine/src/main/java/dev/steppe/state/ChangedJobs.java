package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The jobs that a batch changed. They are ordered by the first reader, so that apply does not sort. Any thread. */
final class ChangedJobs {
    /** The keys of the jobs in the order of their changes, with duplicates. */
    private final List<JobKey> changes;

    private final boolean hasPeriodic;
    private volatile @Nullable List<JobKey> ordered;

    /** Takes a copy. */
    ChangedJobs(List<JobKey> changes, boolean hasPeriodic) {
        this.changes = List.copyOf(changes);
        this.hasPeriodic = hasPeriodic;
    }

    boolean hasPeriodic() {
        return hasPeriodic;
    }

    /** The number of changes, which is at least the number of jobs. */
    int changeCount() {
        return changes.size();
    }

    /** Each job once, in order. */
    List<JobKey> ordered() {
        List<JobKey> known = changes.size() <= 1 ? changes : ordered;
        if (known == null) {
            List<JobKey> sorted = new ArrayList<>(changes);
            sorted.sort(null);
            int count = 1;
            for (int i = 1; i < sorted.size(); i++) {
                if (!sorted.get(i).equals(sorted.get(count - 1))) {
                    sorted.set(count++, sorted.get(i));
                }
            }
            known = List.copyOf(sorted.subList(0, count));
            ordered = known;
        }
        return known;
    }
}
