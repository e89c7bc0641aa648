package dev.steppe.demo;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The two versions of the job that the demo submits. */
final class DemoJob {
    private static final String MARK = "STEPPE_DEMO";

    private final Job job;
    private final DemoOptions options;

    DemoJob(Job job, DemoOptions options) {
        this.job = job;
        this.options = options;
    }

    /** The same job, at no less than {@code speed}. */
    DemoJob atLeastAt(double speed) {
        return new DemoJob(job, options.withSpeed(Math.max(speed, options.speed())));
    }

    /** Version 0: the given job, with the operator's update policy and all durations divided by the speed. */
    Job first() {
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : job.groups()) {
            groups.add(group.withUpdate(faster(group.update())));
        }
        return job.withGroups(groups).withMultiregion(strategy());
    }

    /** Version 1: the same job, with a different environment variable in every task. */
    Job second() {
        Job first = first();
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : first.groups()) {
            List<Task> tasks = new ArrayList<>();
            for (Task task : group.tasks()) {
                TreeMap<String, String> env = new TreeMap<>(task.env());
                env.put(MARK, "1");
                tasks.add(task.withEnv(env));
            }
            groups.add(group.withTasks(tasks));
        }
        return first.withGroups(groups);
    }

    /**
     * Why a rollout of {@code job} would never start, or would need an operator to finish, and what to do about it;
     * empty if it finishes on its own.
     */
    static Optional<String> hindrance(Job job) {
        boolean isDeployed = false;
        for (TaskGroup group : job.groups()) {
            Update update = group.update();
            boolean isWanted =
                    group.count() > 0 || job.multiregion() != null || job.type().isOnEveryNode();
            isDeployed |= isWanted && !update.isNone();
            if (!update.isNone() && update.canary() > 0 && !update.autoPromote()) {
                return Optional.of("group " + group.name()
                        + " has canaries that an operator must promote: set AutoPromote, or leave out Canary");
            }
        }
        return isDeployed
                ? Optional.empty()
                : Optional.of("the job has no deployment to watch: name a service with an Update block and a Count");
    }

    /**
     * The longest of the job's durations, divided by the speed: a rollout may pause for this long and still continue.
     */
    long longestRestMs() {
        long longestMs = 0;
        for (TaskGroup group : first().groups()) {
            Update update = group.update();
            longestMs = Math.max(longestMs, Math.max(update.minHealthyTimeMs(), update.progressDeadlineMs()));
        }
        return longestMs;
    }

    /** The datacenters of {@code region}; a glob is replaced by a name that it matches. */
    static List<String> datacenters(Job job, String region) {
        List<String> wanted = job.datacenters();
        Multiregion multiregion = job.multiregion();
        if (multiregion != null) {
            for (Multiregion.RegionSpec spec : multiregion.regions()) {
                wanted = spec.name().equals(region) && !spec.datacenters().isEmpty() ? spec.datacenters() : wanted;
            }
        }
        return wanted.stream().map(glob -> glob.replace("*", "dc1")).toList();
    }

    private @Nullable Multiregion strategy() {
        Multiregion given = job.multiregion();
        if (given == null) {
            return null;
        }
        return new Multiregion(
                options.maxParallel().orElse(given.maxParallel()),
                options.onFailure().orElse(given.onFailure()),
                given.regions());
    }

    private Update faster(Update update) {
        return update.toBuilder()
                .minHealthyTimeMs(scaled(update.minHealthyTimeMs()))
                .healthyDeadlineMs(scaled(update.healthyDeadlineMs()))
                .progressDeadlineMs(scaled(update.progressDeadlineMs()))
                .staggerMs(scaled(update.staggerMs()))
                .build();
    }

    private long scaled(long durationMs) {
        return durationMs == 0 ? 0 : Math.max(1, Math.round(durationMs / options.speed()));
    }
}
