package dev.steppe.oracle;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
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
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Jobs of all types with all that they may ask for, drawn from a seed; most of them are plain in most ways. */
final class JobDraw {
    private static final Constraint[] CONDITIONS = {
        new Constraint("${attr.kernel.name}", Operator.EQUAL, "linux"),
        new Constraint("${attr.kernel.name}", Operator.NOT_EQUAL, "windows"),
        new Constraint("${meta.rack}", Operator.NOT_EQUAL, "r1"),
        new Constraint("${meta.rack}", Operator.IS_SET, ""),
        new Constraint("${meta.rack}", Operator.IS_NOT_SET, ""),
        new Constraint("${attr.cpu.count}", Operator.GREATER_OR_EQUAL, "2"),
        new Constraint("${attr.cpu.count}", Operator.LESS, "8"),
        new Constraint("${attr.os.version}", Operator.VERSION, ">= 1.3, < 3"),
        new Constraint("${attr.os.version}", Operator.VERSION, "~> 1.2"),
        new Constraint("${attr.os.version}", Operator.SEMVER, ">= 1.2.3"),
        new Constraint("${node.class}", Operator.REGEXP, "^(big|small)$"),
        new Constraint("${attr.features}", Operator.SET_CONTAINS, "ssd,avx"),
        new Constraint("${attr.features}", Operator.SET_CONTAINS_ANY, "gpu, tpu"),
        new Constraint("${attr.unique.serial}", Operator.NOT_EQUAL, "s1"),
        new Constraint("${node.datacenter}", Operator.EQUAL, "dc1"),
    };
    private static final Constraint[] DEVICE_CONDITIONS = {
        new Constraint("${device.model}", Operator.EQUAL, "t4"),
        new Constraint("${device.model}", Operator.NOT_EQUAL, "t4"),
        new Constraint("${device.vendor}", Operator.REGEXP, "^nvi"),
        new Constraint("${device.attr.memory}", Operator.GREATER_OR_EQUAL, "40 GiB"),
        new Constraint("${device.attr.memory}", Operator.LESS, "50000 MB"),
        new Constraint("${device.attr.memory}", Operator.GREATER, "20"),
        new Constraint("${device.attr.ecc}", Operator.EQUAL, "true"),
        new Constraint("${device.attr.ecc}", Operator.IS_NOT_SET, ""),
        new Constraint("${device.ids}", Operator.SET_CONTAINS, "a100-1"),
        new Constraint("${device.ids}", Operator.SET_CONTAINS_ANY, "t4-2, a100-2"),
    };
    private static final Constraint[] SIBLINGS = {
        new Constraint("", Operator.DISTINCT_HOSTS, "true"),
        new Constraint("${meta.rack}", Operator.DISTINCT_PROPERTY, ""),
        new Constraint("${meta.rack}", Operator.DISTINCT_PROPERTY, "2"),
        new Constraint("${node.datacenter}", Operator.DISTINCT_PROPERTY, "2"),
    };

    private final SplittableRandom random;

    JobDraw(SplittableRandom random) {
        this.random = random;
    }

    /** A version of the job {@code key}, which has the same type each time. */
    Job job(JobKey key, JobType type) {
        List<TaskGroup> groups = new ArrayList<>();
        groups.add(group("web", type));
        if (random.nextInt(3) == 0) {
            groups.add(group("api", type));
        }
        boolean isEverywhere = type.isOnEveryNode();
        return Job.of(key.id())
                .withKey(key)
                .withPriority(new int[] {20, 50, 60, 90}[random.nextInt(4)])
                .withAllAtOnce(random.nextInt(12) == 0)
                .withDatacenters(random.nextInt(3) == 0 ? List.of("dc0") : List.of("dc*"))
                .withConstraints(conditions(6, isEverywhere))
                .withGroups(groups)
                .withType(type)
                .withNodePool(
                        new String[] {"default", "default", "default", "all", NodeDraw.OTHER_POOL}[random.nextInt(5)])
                .withPreferences(preferences(isEverywhere));
    }

    /** The same with a few members of another version: most of what runs goes on in place. */
    Job changed(Job now) {
        Job other = job(now.key(), now.type());
        TaskGroup like = other.groups().get(0);
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : now.groups()) {
            groups.add(TaskGroup.of(group.name(), either(group.count(), like.count()))
                    .withConstraints(either(group.constraints(), like.constraints()))
                    .withTasks(random.nextInt(8) == 0 ? like.tasks() : group.tasks())
                    .withUpdate(either(group.update(), like.update()))
                    .withDiskMb(group.diskMb())
                    .withMeta(group.meta())
                    .withOpaque(group.opaque())
                    .withLoose(group.loose())
                    .withPreferences(either(group.preferences(), like.preferences()))
                    .withPolicies(either(group.policies(), like.policies()))
                    .withNeeds(group.needs()));
        }
        return Job.of(now.name())
                .withKey(now.key())
                .withPriority(either(now.priority(), other.priority()))
                .withAllAtOnce(either(now.allAtOnce(), other.allAtOnce()))
                .withDatacenters(either(now.datacenters(), other.datacenters()))
                .withConstraints(either(now.constraints(), other.constraints()))
                .withMeta(now.meta())
                .withGroups(groups)
                .withType(now.type())
                .withNodePool(random.nextInt(10) == 0 ? other.nodePool() : now.nodePool())
                .withPreferences(either(now.preferences(), other.preferences()));
    }

    private <T> T either(T often, T seldom) {
        return random.nextInt(4) == 0 ? seldom : often;
    }

    private List<Constraint> conditions(int rarity, boolean isEverywhere) {
        List<Constraint> drawn = new ArrayList<>();
        if (random.nextInt(rarity) == 0) {
            drawn.add(CONDITIONS[random.nextInt(CONDITIONS.length)]);
        }
        if (!isEverywhere && random.nextInt(2 * rarity) == 0) {
            drawn.add(SIBLINGS[random.nextInt(SIBLINGS.length)]);
        }
        return drawn;
    }

    private Preferences preferences(boolean isEverywhere) {
        if (isEverywhere || random.nextInt(3) > 0) {
            return Preferences.NONE;
        }
        List<Affinity> affinities = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            int weight = (random.nextBoolean() ? 1 : -1) * (1 + random.nextInt(100));
            affinities.add(new Affinity(CONDITIONS[random.nextInt(CONDITIONS.length)], weight));
        }
        List<Spread> spreads = new ArrayList<>();
        if (random.nextBoolean()) {
            spreads.add(
                    random.nextBoolean()
                            ? new Spread("${meta.rack}", 1 + random.nextInt(100), shares("r0", "r1"))
                            : new Spread("${node.datacenter}", 1 + random.nextInt(100), List.of()));
        }
        return new Preferences(affinities, spreads);
    }

    private List<Spread.Share> shares(String first, String second) {
        int percent = 10 * random.nextInt(11);
        return random.nextInt(3) == 0
                ? List.of(new Spread.Share(first, percent))
                : List.of(new Spread.Share(first, percent), new Spread.Share(second, 100 - percent));
    }

    private TaskGroup group(String name, JobType type) {
        boolean isEverywhere = type.isOnEveryNode();
        List<Task> tasks = new ArrayList<>();
        tasks.add(task("main", TaskLife.MAIN));
        if (random.nextInt(5) == 0) {
            boolean sidecar = random.nextBoolean();
            tasks.add(task("first", new TaskLife(TaskLife.Phase.PRESTART, sidecar, false, 5_000)));
        }
        int count = isEverywhere ? 1 : random.nextInt(5);
        return TaskGroup.of(name, count)
                .withConstraints(conditions(9, isEverywhere))
                .withTasks(tasks)
                .withUpdate(update(type))
                .withDiskMb(10 + 50 * random.nextInt(5))
                .withPreferences(preferences(isEverywhere))
                .withPolicies(policies(type))
                .withNeeds(needs());
    }

    private Update update(JobType type) {
        if (type.runsToCompletion() || random.nextInt(6) == 0) {
            return Update.NONE;
        }
        Update plain = new Update(1 + random.nextInt(3), 1_000, 5_000, 20_000, random.nextInt(3) == 0);
        if (random.nextInt(3) > 0) {
            return plain;
        }
        int canaries = type == JobType.SYSTEM ? 50 : 1 + random.nextInt(2);
        return plain.withCanary(canaries, random.nextBoolean());
    }

    private Task task(String name, TaskLife life) {
        List<DeviceAsk> devices = new ArrayList<>();
        if (random.nextInt(10) == 0) {
            boolean isShared = random.nextInt(3) == 0;
            devices.add(new DeviceAsk(
                    new String[] {"gpu", "nvidia/gpu", "nvidia/gpu/a100"}[random.nextInt(3)],
                    isShared ? 0 : 1 + random.nextInt(2),
                    isShared ? 300 + 100 * random.nextInt(4) : 0,
                    random.nextBoolean() ? List.of() : List.of(deviceCondition()),
                    random.nextBoolean() ? List.of() : List.of(new Affinity(deviceCondition(), 50))));
        }
        int coreCount = random.nextInt(12) == 0 ? 1 + random.nextInt(2) : 0;
        int memoryMb = 100 * (1 + random.nextInt(6));
        int memoryMaxMb = random.nextInt(5) == 0 ? memoryMb + 100 : 0;
        TaskNeeds needs = new TaskNeeds(coreCount, memoryMaxMb, 0, devices);
        TreeMap<String, String> env = new TreeMap<>();
        env.put("release", "r" + random.nextInt(2));
        int cpuMhz = coreCount > 0 ? 0 : 100 * (1 + random.nextInt(7));
        return Task.of(name, random.nextInt(6) == 0 ? "docker" : "exec", cpuMhz, memoryMb)
                .with(needs, life)
                .withEnv(env);
    }

    private Constraint deviceCondition() {
        return DEVICE_CONDITIONS[random.nextInt(DEVICE_CONDITIONS.length)];
    }

    private GroupNeeds needs() {
        List<NetworkAsk.Port> ports = new ArrayList<>();
        if (random.nextInt(5) == 0) {
            String alias = random.nextInt(4) == 0 ? "public" : "";
            ports.add(new NetworkAsk.Port("http", 8_080 + 2 * random.nextInt(2), 0, alias, random.nextInt(6) == 0));
        }
        if (random.nextInt(5) == 0) {
            ports.add(new NetworkAsk.Port("any", 0, random.nextBoolean() ? -1 : 0, "", false));
        }
        String mode = random.nextInt(20) == 0 ? "bridge" : "";
        List<VolumeAsk> volumes = new ArrayList<>();
        if (random.nextInt(10) == 0) {
            volumes.add(hostVolume());
        }
        if (random.nextInt(8) == 0) {
            volumes.add(pluginVolume());
        }
        return new GroupNeeds(new NetworkAsk(mode, ports), volumes, random.nextInt(6) == 0, random.nextInt(8) == 0);
    }

    private VolumeAsk hostVolume() {
        boolean readOnly = random.nextBoolean();
        String access =
                random.nextInt(3) > 0 ? "" : VolumeDraw.HOST_MODES[random.nextInt(VolumeDraw.HOST_MODES.length)];
        boolean isSticky = random.nextInt(5) == 0;
        return new VolumeAsk("v", VolumeAsk.Kind.HOST, "data", readOnly, access, "", false, isSticky);
    }

    private VolumeAsk pluginVolume() {
        boolean isOneEach = random.nextInt(3) == 0;
        String source = isOneEach ? "each" : VolumeDraw.SHARED[random.nextInt(VolumeDraw.SHARED.length)];
        String access = random.nextInt(4) > 0 ? "" : "multi-node-multi-writer";
        return new VolumeAsk("c", VolumeAsk.Kind.CSI, source, random.nextInt(3) == 0, access, "", isOneEach, false);
    }

    private GroupPolicies policies(JobType type) {
        Reschedule reschedule = switch (random.nextInt(4)) {
            case 0 -> Reschedule.NEVER;
            case 1 -> Reschedule.OF_BATCH;
            case 2 -> new Reschedule(2, 60_000, 5_000, Reschedule.Growth.FIBONACCI, 60_000, false);
            default -> Reschedule.OF_SERVICE;
        };
        boolean isEverywhere = type.isOnEveryNode();
        Disconnect.Keep[] keeps = Disconnect.Keep.values();
        Disconnect.Keep keep = keeps[random.nextInt(keeps.length)];
        Disconnect disconnect = switch (random.nextInt(6)) {
            case 0, 1 -> Disconnect.DEFAULT;
            case 2, 3, 4 ->
                new Disconnect(new int[] {10_000, 30_000, 600_000}[random.nextInt(3)], 0, random.nextInt(3) > 0, keep);
            default -> new Disconnect(0, isEverywhere ? 0 : 10_000, true, keep);
        };
        long runMaxMs = type.runsToCompletion() ? 60_000L * random.nextInt(3) : 0;
        return new GroupPolicies(reschedule, Migrate.DEFAULT, disconnect, runMaxMs, null);
    }
}
