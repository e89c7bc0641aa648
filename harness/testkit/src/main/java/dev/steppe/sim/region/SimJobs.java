package dev.steppe.sim.region;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.Multiregion.RegionSpec;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The job that is rolled out. Its releases differ in one variable of the environment. */
final class SimJobs {
    static final JobKey APP = JobKey.of("app");

    static final String RELEASE = "RELEASE";
    static final String DRIVER = "exec";
    static final int MAX_PARALLEL = 2;

    /** A failure of the task fails its allocation, and so does a check that never passes. */
    private static final Opaque CHECKED = Opaque.of("""
            {"LogConfig": {"Disabled": true}, "RestartPolicy": {"Attempts": 0}, "Services": [{"Name": "app", "Checks": [
              {"Type": "script", "Command": "check", "Interval": 3000000000, "Timeout": 1000000000}]}]}""");

    private static final Opaque UNCHECKED = Opaque.of("""
            {"LogConfig": {"Disabled": true}, "RestartPolicy": {"Attempts": 0}}""");

    /** The default delay grows to an hour, which no run would await. */
    private static final Reschedule SOON = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);

    private SimJobs() {}

    /** The job as an operator submits it. */
    static Job app(String release, Setting setting, List<String> regions) {
        SortedMap<String, String> env = new TreeMap<>();
        env.put(RELEASE, release);
        Task task = Task.of("server", DRIVER, 100, 64).withEnv(env).withOpaque(CHECKED);
        Update update = new Update(
                MAX_PARALLEL,
                2_000,
                setting.progressDeadlineMs() == 0 ? 15_000 : setting.progressDeadlineMs() / 2,
                setting.progressDeadlineMs(),
                setting.autoRevert(),
                setting.canaryCount(),
                setting.canaryCount() > 0,
                HealthSource.CHECKS,
                30_000);
        TaskGroup web = TaskGroup.of("web", 0, task).withUpdate(update).withDiskMb(100);
        web = web.withPolicies(web.policies().withReschedule(SOON));
        List<RegionSpec> specs = new ArrayList<>();
        for (String region : regions) {
            int count = setting.counts().get(setting.regions().indexOf(region));
            specs.add(new RegionSpec(region, count, List.of(), new TreeMap<>()));
        }
        return Job.of(APP.id(), web).withMultiregion(new Multiregion(setting.strategy(), specs));
    }

    /**
     * A release of a user's job that the fake driver can run. The scheduler sees the same job; downloads, templates and
     * checks are left out, and tasks that are to end do so at once.
     */
    static Job rehearsed(Job job, String release) {
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : job.groups()) {
            groups.add(group.withTasks(group.tasks().stream()
                            .map(task -> rehearsed(task, release))
                            .toList())
                    .withUpdate(group.update().toBuilder()
                            .health(HealthSource.TASK_STATES)
                            .build())
                    .withOpaque(Opaque.NONE)
                    .withLoose(Opaque.NONE));
        }
        return job.withGroups(groups);
    }

    private static Task rehearsed(Task task, String release) {
        SortedMap<String, String> env = new TreeMap<>();
        env.put(RELEASE, release);
        if (task.life().phase() != TaskLife.Phase.MAIN && !task.life().sidecar()) {
            env.put(SimTask.RUNS_MS, "0");
        }
        return task.withEnv(env).withOpaque(UNCHECKED).withLoose(Opaque.NONE);
    }

    static String release(Job job) {
        return job.groups().get(0).tasks().get(0).env().getOrDefault(RELEASE, "");
    }
}
