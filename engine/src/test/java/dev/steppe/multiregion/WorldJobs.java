package dev.steppe.multiregion;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.RolloutStrategy;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Multi-region jobs for tests. */
final class WorldJobs {
    /** The regions of the example job, in its order. */
    static final List<String> TALK_REGIONS = List.of("tokyo", "bangalore", "amsterdam", "sao-paulo");

    static final JobKey APP = JobKey.of("app");

    private WorldJobs() {}

    /**
     * The job {@code app} in {@code regions}, with three allocations each; the first unhealthy one fails the
     * deployment.
     */
    static Job app(String release, List<String> regions, int maxParallel, OnFailure onFailure, boolean autoRevert) {
        List<RegionSpec> specs = regions.stream()
                .map(region -> new RegionSpec(region, 3, List.of(), new TreeMap<>()))
                .toList();
        return job(List.of(web(release, 0, autoRevert)), new Multiregion(maxParallel, onFailure, specs));
    }

    /** The same job with a strategy. */
    static Job with(RolloutStrategy strategy, Job job) {
        return job.withMultiregion(new Multiregion(strategy, job.multiregion().regions()));
    }

    static Job job(List<TaskGroup> groups, Multiregion multiregion) {
        return Job.of("app").withKey(APP).withGroups(groups).withMultiregion(multiregion);
    }

    static TaskGroup web(String release, int count, boolean autoRevert) {
        SortedMap<String, String> env = new TreeMap<>();
        env.put("RELEASE", release);
        Task task = Task.of("server", "exec", 100, 64).withEnv(env);
        Update update = new Update(100, 1_000, 60_000, 0, autoRevert); // RegionWorker replaces all at once.
        return TaskGroup.of("web", count, task).withUpdate(update).withDiskMb(100);
    }

    /** The release of a job. */
    static String release(Job job) {
        return job.groups().get(0).tasks().get(0).env().getOrDefault("RELEASE", "");
    }
}
