package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import java.util.ArrayList;
import java.util.List;

/** The jobs that a batch changes. Owned by the apply agent. */
final class ChangedJobs {
    private final List<JobKey> keys = new ArrayList<>(); // unordered, with duplicates

    void add(JobKey key) {
        keys.add(key);
    }

    /** Removes the jobs and returns each once, in order. */
    List<JobKey> take() {
        if (keys.size() <= 1) {
            List<JobKey> few = keys.isEmpty() ? List.of() : List.of(keys.get(0));
            keys.clear();
            return few;
        }
        keys.sort(null);
        List<JobKey> distinct = new ArrayList<>(keys.size());
        JobKey last = null;
        for (JobKey key : keys) {
            if (!key.equals(last)) {
                distinct.add(key);
                last = key;
            }
        }
        keys.clear();
        return distinct;
    }
}
