package dev.steppe.sim.engine;

import dev.steppe.fault.SeededRandom;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Draws the jobs of the basic workload. The name of a job determines its type and priority. Each group has one task,
 * whose environment tells the {@link SimClient} how it behaves.
 */
final class RandomJobs {
    static final String RACK = "${meta.rack}";
    static final String DATACENTER = "${node.datacenter}";
    static final Constraint DISTINCT_HOSTS = new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true");
    static final List<String> DATACENTERS = List.of("dc1", "dc2");
    static final int RACK_COUNT = 3;
    /** A {@link SimClient.Fate}. */
    static final String FATE = "FATE";
    /** How long a batch task runs. */
    static final String RUN_MS = "RUN_MS";

    private static final List<Integer> PRIORITIES = List.of(50, 30, 70);
    private static final int SYSTEM_PRIORITY = 90;
    private static final Reschedule ALWAYS = new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);

    private final SeededRandom random;

    RandomJobs(SeededRandom random) {
        this.random = random;
    }

    /** The job with this number; there are few of each type, so that requests meet each other. */
    static JobKey key(JobType type, long number) {
        return JobKey.of(type.text() + "-" + number);
    }

    private static int priorityOf(JobKey key) {
        int lastDigit = key.id().charAt(key.id().length() - 1) - '0';
        return key.id().startsWith("system") ? SYSTEM_PRIORITY : PRIORITIES.get(lastDigit % PRIORITIES.size());
    }

    /** A job whose groups have up to {@code countMax} allocations each. */
    Job job(JobKey key, JobType type, int countMax) {
        List<TaskGroup> groups = new ArrayList<>(List.of(group("web", type, countMax)));
        if (type != JobType.SYSTEM && random.hits(250)) {
            groups.add(group("api", type, countMax));
        }
        if (random.hits(500)) {
            groups.replaceAll(RandomJobs::promotingItself);
        }
        return job(key, type, groups)
                .withAllAtOnce(type != JobType.SYSTEM && random.hits(60))
                .withDatacenters(random.hits(150) ? DATACENTERS.subList(0, 1) : DATACENTERS);
    }

    static TaskGroup promotingItself(TaskGroup group) {
        Update update = group.update();
        return group.withUpdate(update.withCanary(update.canary(), update.canary() > 0));
    }

    /** A job without constraints, ports, cores, devices and deployments. */
    Job plain(JobKey key, JobType type, int count, int cpuMhz, long runMs) {
        TaskGroup group = TaskGroup.of("web", count, task(cpuMhz, TaskNeeds.NONE, runMs))
                .withUpdate(Update.NONE)
                .withDiskMb(10);
        return job(key, type, List.of(group.withReschedule(ALWAYS)));
    }

    /** A {@link #plain} job whose allocations are small, and need a core or a device each. */
    Job withCoreOrDevice(Job job) {
        TaskNeeds needs = random.hits(600) ? new TaskNeeds(1, 0, 0, List.of()) : new TaskNeeds(0, 0, 0, gpus(1));
        return job.withGroups(List.of(
                job.groups().get(0).withTasks(List.of(task(100, needs, 200 + random.skewed(3_000))))));
    }

    static List<DeviceAsk> gpus(int count) {
        return List.of(new DeviceAsk("gpu", count, 0, List.of(), List.of()));
    }

    private static Job job(JobKey key, JobType type, List<TaskGroup> groups) {
        return Job.of(key.id(), groups.toArray(TaskGroup[]::new))
                .withType(type)
                .withPriority(priorityOf(key))
                .withDatacenters(DATACENTERS);
    }

    /** Another version: a new release replaces the allocations, and other changes keep most of them. */
    Job changed(Job job) {
        List<TaskGroup> groups = new ArrayList<>();
        boolean isRelease = random.hits(650);
        for (TaskGroup group : job.groups()) {
            Task task = group.tasks().get(0);
            SortedMap<String, String> env = new TreeMap<>(task.env());
            env.put("RELEASE", Integer.toString(random.below(1_000)));
            env.put(FATE, fate().name());
            groups.add(
                    isRelease
                            ? group.withTasks(List.of(task.withEnv(env)))
                            : group.withConstraints(constraints(job.type())));
        }
        return job.withGroups(groups);
    }

    private TaskGroup group(String name, JobType type, int countMax) {
        int count = type == JobType.SYSTEM ? 1 : 1 + (int) random.skewed(countMax);
        Task task = task(100 * (1 + (int) random.skewed(12)), needs(), 200 + random.skewed(15_000));
        TaskGroup group = TaskGroup.of(name, count, task)
                .withConstraints(constraints(type))
                .withUpdate(update(type))
                .withDiskMb(10 + (int) random.skewed(600))
                .withPolicies(policies(type))
                .withNeeds(new GroupNeeds(new NetworkAsk("", ports()), List.of(), false, false));
        return type != JobType.SYSTEM && random.hits(150) ? group.withSpread(RACK) : group;
    }

    private Task task(int cpuMhz, TaskNeeds needs, long runMs) {
        SortedMap<String, String> env = new TreeMap<>();
        env.put(RUN_MS, Long.toString(runMs));
        int memoryMb = random.hits(700) ? cpuMhz : 50 + random.below(cpuMhz);
        return Task.of("main", "exec", needs.coreCount() > 0 ? 0 : cpuMhz, memoryMb)
                .with(needs, TaskLife.MAIN)
                .withEnv(env);
    }

    SimClient.Fate fate() {
        return random.hits(800) ? SimClient.Fate.WORKS : random.of(List.of(SimClient.Fate.values()));
    }

    private TaskNeeds needs() {
        int coreCount = random.hits(80) ? 1 + random.below(2) : 0;
        List<DeviceAsk> devices = random.hits(80) ? gpus(1 + random.below(2)) : List.of();
        return new TaskNeeds(coreCount, 0, 0, devices);
    }

    private List<NetworkAsk.Port> ports() {
        List<NetworkAsk.Port> ports = new ArrayList<>();
        if (random.hits(150)) {
            ports.add(new NetworkAsk.Port("static", 8_080 + random.below(2), 0, "", false));
        }
        for (int i = random.hits(450) ? 1 + random.below(3) : 0; i > 0; i--) {
            ports.add(new NetworkAsk.Port("dynamic" + i, 0, 0, "", false));
        }
        return ports;
    }

    private List<Constraint> constraints(JobType type) {
        List<Constraint> constraints = new ArrayList<>();
        if (random.hits(250)) {
            Constraint.Operator operator = random.hits(500) ? Constraint.Operator.EQUAL : Constraint.Operator.NOT_EQUAL;
            constraints.add(new Constraint(RACK, operator, "r" + random.below(RACK_COUNT)));
        }
        if (type != JobType.SYSTEM && random.hits(120)) {
            constraints.add(DISTINCT_HOSTS);
        }
        return constraints;
    }

    Update update(JobType type) {
        if (type.runsToCompletion() || random.hits(200)) {
            return Update.NONE;
        }
        Update update = new Update(1 + (int) random.skewed(8), 500, 5_000, 12_000, random.hits(400));
        return type == JobType.SERVICE && random.hits(400) ? update.withCanary(1 + random.below(2), false) : update;
    }

    GroupPolicies policies(JobType type) {
        Reschedule reschedule = type.isOnEveryNode() || random.hits(200) ? Reschedule.NEVER : ALWAYS;
        Disconnect disconnect = random.hits(280) ? disconnect(type) : Disconnect.DEFAULT;
        Migrate migrate = new Migrate(1 + random.below(3), HealthSource.CHECKS, 500, 5_000);
        return new GroupPolicies(reschedule, migrate, disconnect, 0, null);
    }

    Disconnect disconnect(JobType type) {
        long timeoutMs = random.between(5_000, 20_000);
        if (!type.isOnEveryNode() && random.hits(300)) {
            return new Disconnect(0, timeoutMs, true, Disconnect.Keep.BEST_SCORE);
        }
        return new Disconnect(timeoutMs, 0, random.hits(700), random.of(List.of(Disconnect.Keep.values())));
    }
}
