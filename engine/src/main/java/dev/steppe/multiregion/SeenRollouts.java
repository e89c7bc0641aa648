package dev.steppe.multiregion;

import dev.steppe.model.job.JobKey;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent.Looked;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What was last read of each job in each region. Operators who watch a rollout are answered from here, so that their
 * questions cause no reads in other regions. Bounded; owned by the watcher.
 */
final class SeenRollouts {
    private static final int JOBS_MAX = 1_000;

    /** A view, and the log time of this region at which it was read. */
    record Seen(RegionView view, long atMs) {}

    private static final class Job {
        private final TreeMap<String, Seen> regions = new TreeMap<>();
        private long lookedMs;
    }

    private final LinkedHashMap<JobKey, Job> jobs = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<JobKey, Job> eldest) {
            return size() > JOBS_MAX;
        }
    };

    /** Adds what a look shows; regions that did not answer keep what was read before. */
    void add(JobKey key, Looked looked, long nowMs) {
        Job job = jobs.computeIfAbsent(key, _ -> new Job());
        job.lookedMs = nowMs;
        for (Looked.Seen region : looked.seen()) {
            if (region.view() != null) {
                job.regions.put(region.region(), new Seen(region.view(), nowMs));
            }
        }
    }

    /** Whether the regions of the job were read at {@code sinceMs} or later, and nothing has changed since. */
    boolean isFresh(JobKey key, long sinceMs) {
        Job job = jobs.get(key);
        return job != null && job.lookedMs >= sinceMs;
    }

    /** The job has changed in some region: the next request reads it again. */
    void changed(JobKey key) {
        Job job = jobs.get(key);
        if (job != null) {
            job.lookedMs = Long.MIN_VALUE;
        }
    }

    /** What was read, by region; null if nothing was. */
    @Nullable
    Map<String, Seen> regions(JobKey key) {
        Job job = jobs.get(key);
        return job == null ? null : job.regions;
    }

    void clear() {
        jobs.clear();
    }
}
