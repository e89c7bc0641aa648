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
import dev.steppe.sim.Course;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The job that is rolled out. Its releases differ in one variable of the environment. */
final class SimJobs {
    static final JobKey APP = JobKey.of("app");

    static final String RELEASE = "RELEASE";
    static final String DRIVER = "exec";

    /** A check that keeps failing ends its task; it takes longer than the healthy deadline of a deployment. */
    private static final String CHECKED = """
            {"LogConfig": {"Disabled": true},
             "RestartPolicy": {"Attempts": ATTEMPTS, "Delay": 5000000000, "Interval": 1800000000000, "Mode": "fail"},
             "Services": [{"Name": "app", "Checks": [{"Type": "script", "Command": "check",
               "Interval": 3000000000, "Timeout": 1000000000, "CheckRestart": {"Limit": 6}}]}]}""";

    private static final Opaque UNCHECKED = Opaque.of("""
            {"LogConfig": {"Disabled": true}, "RestartPolicy": {"Attempts": 0}}""");

    private static final Reschedule SOON = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);

    /**
     * What differs between the groups of runs.
     *
     * @param maxParallel how many replicas an update may stop
     * @param restartCount how often a client restarts a task before its allocation fails
     * @param reschedulesSoon after 5 s; otherwise by the default policy, whose delay grows from 30 s to an hour
     */
    record Policies(int maxParallel, int restartCount, boolean reschedulesSoon) {
        static final Policies CALM = new Policies(2, 0, true);

        Policies {
            if (maxParallel < 1 || restartCount < 0) {
                throw new IllegalArgumentException("maxParallel must be positive, and restartCount not negative");
            }
        }

        static Policies draw(Course course) {
            return new Policies(2 - course.roll(2), course.roll(400, 2), course.roll(300, 2) == 0);
        }

        Reschedule reschedule() {
            return reschedulesSoon ? SOON : Reschedule.OF_SERVICE;
        }
    }

    private SimJobs() {}

    /** The job as an operator submits it. */
    static Job app(String release, Setting setting, List<String> regions) {
        SortedMap<String, String> env = new TreeMap<>();
        env.put(RELEASE, release);
        Opaque checked = Opaque.of(
                CHECKED.replace("ATTEMPTS", Integer.toString(setting.group().restartCount())));
        Task task = Task.of("server", DRIVER, 100, 64).withEnv(env).withOpaque(checked);
        Update update = new Update(
                setting.group().maxParallel(),
                2_000,
                setting.progressDeadlineMs() == 0 ? 15_000 : setting.progressDeadlineMs() / 2,
                setting.progressDeadlineMs(),
                setting.autoRevert(),
                setting.canaryCount(),
                setting.canaryCount() > 0,
                HealthSource.CHECKS,
                30_000);
        TaskGroup web = TaskGroup.of("web", 0, task).withUpdate(update).withDiskMb(100);
        web = web.withPolicies(web.policies().withReschedule(setting.group().reschedule()));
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
