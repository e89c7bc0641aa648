package dev.steppe.jobspec;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.condition.Spread;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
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
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Scaling;
import dev.steppe.model.job.policy.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Generates valid jobs with any combination of fields. */
final class RandomJobs {
    private static final List<String> TEXTS =
            List.of("", "web", "\u2028", "\ud83d\ude00", "${attr.é}", "\\", "\"", "a b");

    private final Random random;

    RandomJobs(long seed) {
        random = new Random(seed);
    }

    Job job() {
        JobType type = pick(JobType.values());
        boolean spansRegions = type == JobType.SERVICE && random.nextBoolean();
        return Job.of("Job é")
                .withKey(new JobKey(random.nextBoolean() ? "default" : "team", "job/" + random.nextInt(9)))
                .withPriority(1 + random.nextInt(100))
                .withAllAtOnce(random.nextBoolean())
                .withDatacenters(some(1, i -> "dc" + i + "*"))
                .withConstraints(constraints())
                .withMeta(texts())
                .withGroups(some(1, i -> group(i, type)))
                .withMultiregion(spansRegions ? multiregion() : null)
                .withOpaque(kept("Payload", "Region", "UI"))
                .withType(type)
                .withNodePool(random.nextBoolean() ? Job.DEFAULT_POOL : "gpu")
                .withPreferences(preferences(type))
                .withLineage(lineage(type));
    }

    private TaskGroup group(int number, JobType type) {
        int count = random.nextInt(9);
        boolean hasUpdate = !type.runsToCompletion();
        return TaskGroup.of("group" + number, count)
                .withConstraints(constraints())
                .withTasks(some(1, i -> task(i, type)))
                .withUpdate(hasUpdate ? update() : Update.NONE)
                .withDiskMb(10 + random.nextInt(1_000))
                .withMeta(texts())
                .withOpaque(kept("Consul", "EphemeralDisk"))
                .withLoose(hasUpdate ? kept("RestartPolicy", "ShutdownDelay", "Update") : kept("RestartPolicy"))
                .withPreferences(preferences(type))
                .withPolicies(new GroupPolicies(
                        reschedule(type),
                        type == JobType.SERVICE
                                ? new Migrate(random.nextInt(3), pick(HealthSource.values()), 1, 2 + random.nextInt(9))
                                : Migrate.DEFAULT,
                        new Disconnect(
                                random.nextInt(2) * 60_000L, 0, random.nextBoolean(), pick(Disconnect.Keep.values())),
                        type.runsToCompletion() ? random.nextInt(9) : 0,
                        random.nextBoolean() ? null : new Scaling(count, count + 5, random.nextBoolean())))
                .withNeeds(needs());
    }

    private Update update() {
        int canary = random.nextInt(3);
        return new Update(
                1 + random.nextInt(4),
                random.nextInt(9),
                10 + random.nextInt(9),
                random.nextBoolean() ? 0 : 100,
                random.nextBoolean(),
                canary,
                canary > 0 && random.nextBoolean(),
                pick(HealthSource.values()),
                random.nextInt(9));
    }

    private Reschedule reschedule(JobType type) {
        if (type.isOnEveryNode()) {
            return Reschedule.NEVER;
        }
        boolean isUnlimited = random.nextBoolean();
        return new Reschedule(
                isUnlimited ? 0 : random.nextInt(4),
                15_000 + random.nextInt(9),
                5_000 + random.nextInt(9),
                pick(Reschedule.Growth.values()),
                random.nextBoolean() ? 0 : 3_600_000,
                isUnlimited);
    }

    private GroupNeeds needs() {
        List<NetworkAsk.Port> ports = new ArrayList<>(some(0, i -> port("static" + i, 80 + i)));
        ports.addAll(some(0, i -> port("dynamic" + i, 0)));
        NetworkAsk network = new NetworkAsk(random.nextBoolean() ? "" : "bridge", ports);
        return new GroupNeeds(
                network.isNone() ? NetworkAsk.NONE : network,
                some(
                        0,
                        i -> new VolumeAsk(
                                "volume" + i,
                                pick(VolumeAsk.Kind.values()),
                                "source",
                                random.nextBoolean(),
                                random.nextBoolean() ? "" : "single-node-writer",
                                "",
                                false,
                                random.nextBoolean())),
                random.nextBoolean(),
                random.nextBoolean());
    }

    private NetworkAsk.Port port(String label, int number) {
        return new NetworkAsk.Port(label, number, random.nextInt(3) - 1, "", random.nextBoolean());
    }

    private Task task(int number, JobType type) {
        int coreCount = random.nextInt(3);
        int memoryMb = 10 + random.nextInt(100);
        TaskLife.Phase phase = pick(TaskLife.Phase.values());
        boolean canBeSidecar = phase == TaskLife.Phase.PRESTART || phase == TaskLife.Phase.POSTSTART;
        return Task.of("task" + number, "exec", coreCount == 0 ? 1 + random.nextInt(1_000) : 0, memoryMb)
                .withConstraints(constraints())
                .withEnv(texts())
                .withMeta(texts())
                .withOpaque(kept("Config", "Resources", "Templates"))
                .withLoose(kept("KillSignal", "Services"))
                .withAffinities(type.isOnEveryNode() ? List.of() : affinities())
                .withNeeds(new TaskNeeds(
                        coreCount,
                        random.nextInt(3) == 0 ? -1 : random.nextBoolean() ? 0 : memoryMb,
                        random.nextInt(9),
                        some(0, i -> device())))
                .withLife(
                        new TaskLife(phase, canBeSidecar && random.nextBoolean(), number == 0, random.nextInt(9_000)));
    }

    private DeviceAsk device() {
        int thousandths = random.nextInt(2) * 250;
        return new DeviceAsk(
                "nvidia/gpu",
                thousandths == 0 ? 2 : 0,
                thousandths,
                constraints("${device.attr.x}"),
                deviceAffinities());
    }

    private Lineage lineage(JobType type) {
        Lineage.Periodic periodic =
                new Lineage.Periodic(random.nextBoolean(), some(1, i -> i + " 3 * * *"), random.nextBoolean(), "UTC");
        Lineage.Parameterized parameterized = new Lineage.Parameterized(
                pick(Lineage.PayloadRule.values()), some(0, i -> "r" + i), some(0, i -> "o" + i));
        return switch (random.nextInt(4)) {
            case 0 -> type == JobType.SYSTEM ? Lineage.NONE : new Lineage(periodic, null, "", false);
            case 1 -> new Lineage(null, parameterized, "", false);
            case 2 -> new Lineage(null, null, "parent", true);
            default -> Lineage.NONE;
        };
    }

    private Multiregion multiregion() {
        return new Multiregion(
                random.nextInt(3),
                pick(OnFailure.values()),
                some(
                        1,
                        i -> new Multiregion.RegionSpec(
                                "region" + i,
                                random.nextInt(9),
                                some(0, dc -> "dc" + dc),
                                texts(),
                                i == 0 ? "" : "gpu")));
    }

    private Preferences preferences(JobType type) {
        return type.isOnEveryNode()
                ? Preferences.NONE
                : new Preferences(
                        affinities(),
                        some(
                                0,
                                i -> new Spread(
                                        "${node.datacenter}",
                                        1 + random.nextInt(100),
                                        some(0, value -> new Spread.Share("dc" + value, 20)))));
    }

    private List<Affinity> affinities() {
        return some(0, i -> new Affinity(new Constraint("${node.class}", Operator.EQUAL, text()), -50 + i));
    }

    private List<Affinity> deviceAffinities() {
        return some(0, i -> new Affinity(new Constraint("${device.model}", Operator.EQUAL, "T4"), -50 + i));
    }

    private List<Constraint> constraints() {
        return constraints("${attr.x}");
    }

    private List<Constraint> constraints(String target) {
        return some(0, i -> {
            Operator operator = pick(Operator.values());
            operator = operator == Operator.OTHER ? Operator.EQUAL : operator; // no job is accepted with it
            String right = switch (operator) {
                case REGEXP -> "^(a|b)+$";
                case DISTINCT_PROPERTY, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> "2";
                case VERSION, SEMVER -> ">= 1.2, < 2";
                case SET_CONTAINS, SET_CONTAINS_ANY -> "a, b";
                case EQUAL, NOT_EQUAL -> "x y";
                default -> text();
            };
            return new Constraint(target, operator, right);
        });
    }

    private SortedMap<String, String> texts() {
        TreeMap<String, String> texts = new TreeMap<>();
        some(0, i -> texts.put("key" + i, text()));
        return texts;
    }

    private String text() {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    /** Uninterpreted fields with these names, in the order in which a reader keeps them. */
    private Opaque kept(String... names) {
        StringBuilder fields = new StringBuilder();
        for (String name : names) {
            if (random.nextBoolean()) {
                fields.append(fields.isEmpty() ? "" : ",")
                        .append('"')
                        .append(name)
                        .append("\":");
                fields.append(random.nextBoolean() ? "{\"x\":1.50}" : "{\"a\":[null,-0,1e99],\"b\":\"\u2028é\"}");
            }
        }
        return fields.isEmpty() ? Opaque.NONE : Opaque.of("{" + fields + "}");
    }

    private <T> T pick(T[] all) {
        return all[random.nextInt(all.length)];
    }

    /** {@code least} to {@code least + 2} items. */
    private <T> List<T> some(int least, IntFunction<T> maker) {
        List<T> list = new ArrayList<>();
        for (int i = 0, count = least + random.nextInt(3); i < count; i++) {
            list.add(maker.apply(i));
        }
        return list;
    }
}
