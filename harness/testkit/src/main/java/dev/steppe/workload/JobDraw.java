package dev.steppe.workload;

import dev.steppe.fault.SeededRandom;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.volume.Volume;
import dev.steppe.workload.Workload.Feature;
import dev.steppe.workload.Workload.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Draws one job of a {@link Workload}. Whatever is not drawn from a {@link Distribution} is an assumption. */
final class JobDraw {
    static final String DRIVER = "exec";
    static final String RUN_SECONDS = "RUN_SECONDS";

    private static final int WHOLE_GPU = 1_000;
    /** Of groups that need GPUs, a static port or distinct hosts. */
    private static final int FEW_MAX = 4;

    private static final int ALL_AT_ONCE_MAX = 16;
    private static final List<Integer> SERVICE_PRIORITIES = List.of(50, 50, 70, 80);
    private static final List<Integer> BATCH_PRIORITIES = List.of(20, 30, 50, 50);
    private static final int SYSTEM_PRIORITY = 90;
    private static final List<Constraint> CONSTRAINTS = List.of(
            new Constraint("${attr.kernel.name}", Constraint.Operator.EQUAL, "linux"),
            new Constraint("${attr.cpu.arch}", Constraint.Operator.EQUAL, "amd64"),
            new Constraint("${attr.os.version}", Constraint.Operator.VERSION, ">= 22.04"),
            new Constraint("${meta.rack}", Constraint.Operator.NOT_EQUAL, "r1"));

    private final Set<Feature> features;
    private final Kind kind;
    private final SeededRandom random;
    private final String id;
    private final JobType type;
    private final boolean needsGpus;
    private final String pool;

    JobDraw(Set<Feature> features, Kind kind, long ordinal, SeededRandom random) {
        this.features = features;
        this.kind = kind;
        this.random = random;
        id = kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + ordinal;
        type = switch (kind) {
            case SERVICE -> JobType.SERVICE;
            case SYSTEM -> JobType.SYSTEM;
            case SYSBATCH -> JobType.SYSBATCH;
            case BATCH, PERIODIC, ALL_AT_ONCE -> JobType.BATCH;
        };
        needsGpus = !type.isOnEveryNode() && draws(Feature.GPUS, kind == Kind.ALL_AT_ONCE ? 200 : 15);
        pool = pool();
    }

    Job job() {
        List<TaskGroup> groups = new ArrayList<>(List.of(group(type == JobType.SERVICE ? "web" : "work")));
        if ((kind == Kind.SERVICE || kind == Kind.ALL_AT_ONCE) && !needsGpus && random.hits(100)) {
            groups.add(group("api"));
        }
        String namespace = features.contains(Feature.NAMESPACES)
                ? random.of(RegionSettings.NAMESPACE_BY_TENTH)
                : Namespace.DEFAULT;
        Job job = Job.of(id, groups.toArray(TaskGroup[]::new))
                .withKey(new JobKey(namespace, id))
                .withType(type)
                .withNodePool(pool)
                .withAllAtOnce(kind == Kind.ALL_AT_ONCE);
        if (features.contains(Feature.PRIORITIES)) {
            job = job.withPriority(
                    type.isOnEveryNode()
                            ? SYSTEM_PRIORITY
                            : random.of(type == JobType.SERVICE ? SERVICE_PRIORITIES : BATCH_PRIORITIES));
        }
        if (draws(Feature.CONSTRAINTS, 300)) {
            job = job.withConstraints(List.of(random.of(CONSTRAINTS)));
        }
        if (pool.equals(Job.DEFAULT_POOL) && draws(Feature.CONSTRAINTS, 100)) {
            job = job.withDatacenters(List.of("dc" + random.between(1, 2)));
        }
        if (kind == Kind.PERIODIC) {
            List<String> hourly = List.of(random.below(60) + " * * * *");
            job = job.withLineage(
                    new Lineage(new Lineage.Periodic(true, hourly, random.hits(500), "UTC"), null, "", false));
        }
        return job;
    }

    /** See {@link Workload#update}. */
    static Job update(Job job, int revision, SeededRandom random) {
        int percentile = random.below(100);
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : job.groups()) {
            if (percentile < 70) {
                List<Task> tasks = new ArrayList<>(group.tasks());
                tasks.set(0, tasks.get(0).withEnv(with(tasks.get(0).env(), "RELEASE", revision)));
                groups.add(group.withTasks(tasks));
            } else if (percentile < 90 && !job.type().isOnEveryNode()) {
                int step = 1 + group.count() / 4;
                groups.add(group.withCount(group.count() + (group.count() > step && random.hits(500) ? -step : step)));
            } else {
                groups.add(group);
            }
        }
        return job.withGroups(groups).withMeta(with(job.meta(), "revision", revision));
    }

    private static SortedMap<String, String> with(SortedMap<String, String> map, String key, int value) {
        SortedMap<String, String> changed = new TreeMap<>(map);
        changed.put(key, Integer.toString(value));
        return changed;
    }

    private boolean draws(Feature feature, int permille) {
        return random.hits(permille) && features.contains(feature);
    }

    private String pool() {
        if (!features.contains(Feature.POOLS)) {
            return Job.DEFAULT_POOL;
        } else if (type.isOnEveryNode()) {
            return Job.ALL_POOL;
        } else if (needsGpus) {
            return NodeDraw.GPU_POOL;
        }
        return type == JobType.BATCH && random.hits(160) ? NodeDraw.BATCH_POOL : Job.DEFAULT_POOL;
    }

    private TaskGroup group(String name) {
        int count = count();
        List<Task> tasks = new ArrayList<>(List.of(withAmounts(mainTask())));
        if (type == JobType.SERVICE && random.hits(200)) {
            TaskLife sidecar = new TaskLife(TaskLife.Phase.PRESTART, true, false, TaskLife.MAIN.killTimeoutMs());
            tasks.add(smallTask("proxy").with(TaskNeeds.NONE, sidecar));
        }
        TaskGroup group = TaskGroup.of(name, count, tasks.toArray(Task[]::new))
                .withDiskMb((int) random.between(100, 2_000))
                .withNeeds(new GroupNeeds(network(count), volumes(), false, false));
        return type == JobType.SERVICE ? asService(group) : group;
    }

    private int count() {
        int count = type.isOnEveryNode() ? 1 : Distribution.COUNTS.drawInRange(random);
        if (kind == Kind.ALL_AT_ONCE) {
            count = Math.min(count + 1, ALL_AT_ONCE_MAX);
        }
        return needsGpus ? Math.min(count, FEW_MAX) : count;
    }

    private TaskGroup asService(TaskGroup plain) {
        Update update = Update.DEFAULT.toBuilder()
                .maxParallel(1 + plain.count() / 4)
                .autoRevert(random.hits(300))
                .build();
        // The id decides, since either all groups of a job promote themselves or none does.
        TaskGroup group = plain.withUpdate(Math.floorMod(id.hashCode(), 5) == 0 ? update.withCanary(1, true) : update);
        if (group.count() > 1 && draws(Feature.SPREADS, 500)) {
            group = group.withSpread(random.hits(500) ? "${meta.rack}" : "${node.datacenter}");
        }
        if (draws(Feature.SPREADS, 100)) {
            group = group.withAffinity(random.of(CONSTRAINTS), 50);
        }
        if (group.count() > 1 && group.count() <= FEW_MAX && draws(Feature.CONSTRAINTS, 200)) {
            group = group.withConstraints(List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true")));
        }
        return group;
    }

    /** Draws nothing without the features, so the other workloads stay what they are. */
    private Task withAmounts(Task plain) {
        Task task = plain;
        if (features.contains(Feature.AMOUNTS) && random.hits(333)) {
            task = task.withAmount(Workload.BANDWIDTH, random.between(10, type.isOnEveryNode() ? 200 : 700));
        }
        if (features.contains(Feature.LIMITS) && !type.isOnEveryNode() && random.hits(200)) {
            task = task.withLimit(Workload.LICENCES, random.between(1, 2));
        }
        return task;
    }

    private Task mainTask() {
        if (type.isOnEveryNode()) {
            return smallTask("main");
        }
        Distribution.Row size = (needsGpus ? Distribution.GPU_REQUESTS : Distribution.REQUESTS).draw(random);
        Task task = task("main", partOf(size.number(0)), partOf(size.number(1)));
        if (!needsGpus) {
            return task;
        }
        int thousandths = size.number(2);
        DeviceAsk gpus = new DeviceAsk("gpu", thousandths / WHOLE_GPU, thousandths % WHOLE_GPU, List.of(), List.of());
        return task.with(new TaskNeeds(0, 0, 0, List.of(gpus)), TaskLife.MAIN);
    }

    /** The traces have few sizes, since machines are sold in sizes. A task requests just what it needs. */
    private int partOf(int amount) {
        return (int) random.between(amount / 4, amount);
    }

    private Task smallTask(String name) {
        return task(name, (int) random.between(20, 200), (int) random.between(32, 256));
    }

    private Task task(String name, int cpuMhz, int memoryMb) {
        SortedMap<String, String> env = new TreeMap<>();
        env.put("APP", id);
        for (int i = random.below(6); i > 0; i--) {
            env.put("SETTING_" + i, Long.toHexString(random.nextLong()));
        }
        if (type.runsToCompletion()) {
            env.put(RUN_SECONDS, Integer.toString(Distribution.LIFETIMES.drawInRange(random)));
        }
        String config = "{\"Config\":{\"args\":[\"--name\",\"" + id + "\",\"--input\",\""
                + Long.toHexString(random.nextLong()) + "\"],\"command\":\"/opt/app/" + name + "\"}}";
        return Task.of(name, DRIVER, cpuMhz, memoryMb).withEnv(env).withOpaque(Opaque.of(config));
    }

    private NetworkAsk network(int count) {
        if (type != JobType.SERVICE || !draws(Feature.PORTS, 800)) {
            return NetworkAsk.NONE;
        }
        List<NetworkAsk.Port> ports = new ArrayList<>();
        if (count <= FEW_MAX && random.hits(100)) {
            ports.add(new NetworkAsk.Port("public", (int) random.between(8_000, 8_099), 0, "", false));
        }
        for (String label : List.of("http", "metrics", "admin").subList(0, 1 + random.below(3))) {
            ports.add(new NetworkAsk.Port(label, 0, 0, "", false));
        }
        return new NetworkAsk("", ports);
    }

    private List<VolumeAsk> volumes() {
        if (type.isOnEveryNode() || !pool.equals(Job.DEFAULT_POOL) || needsGpus) {
            return List.of();
        } else if (draws(Feature.HOST_VOLUMES, 40)) {
            return List.of(
                    new VolumeAsk("data", VolumeAsk.Kind.HOST, NodeDraw.HOST_VOLUME, false, "", "", false, false));
        } else if (draws(Feature.CSI_VOLUMES, 10)) {
            String source = random.of(RegionSettings.CSI_VOLUMES);
            Volume.Mode mode = RegionSettings.SHARED;
            return List.of(new VolumeAsk(
                    "data", VolumeAsk.Kind.CSI, source, false, mode.access(), mode.attachment(), false, false));
        }
        return List.of();
    }
}
