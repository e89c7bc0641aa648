package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.volume.Volume;
import dev.steppe.workload.Workload;
import dev.steppe.workload.Workload.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The {@link Workload} of one run, reduced to a few small nodes and to seconds, so that its jobs contend for capacity
 * and their timers expire.
 */
final class MixedWork {
    /** The access mode of a volume that only one job may write. */
    static final Volume.Mode SINGLE_WRITER = new Volume.Mode("single-node-writer", "file-system");
    /** The id of such a volume, which the operator registers and removes during the run. */
    static final String EXCLUSIVE_VOLUME = "exclusive";
    /** Periodic jobs launch at the multiples of this time. */
    static final int PERIOD_SECONDS = 6;
    /** The ordinal of a node that has GPUs in every fleet. */
    static final int GPU_NODE = 2;

    /** These keep jobs apart or in a fixed order, which hides mistakes. Many runs lack them. */
    private static final List<Feature> SEPARATING =
            List.of(Feature.POOLS, Feature.PRIORITIES, Feature.OWN_META, Feature.CONSTRAINTS);

    private static final Equipment.Cores CORES = new Equipment.Cores(List.of(0, 1, 2, 3), 100);
    private static final String ROW = "row";
    private static final int NODES_PER_ROW = 6;
    private static final int COUNT_MAX = 30;
    private static final int TIME_DIVISOR = 500;
    private static final long RUN_MAX_MS = 15_000;

    private final Workload workload;
    private final boolean isSteered;

    MixedWork(long seed) {
        SeededRandom random = new SeededRandom(seed).split().split();
        Set<Feature> features = Feature.mixed();
        SEPARATING.stream().filter(feature -> random.hits(300)).forEach(features::remove);
        isSteered = random.hits(400);
        if (isSteered) {
            features.addAll(List.of(Feature.AMOUNTS, Feature.LIMITS, Feature.DEPENDENCIES));
        }
        workload = Workload.of(seed, features);
    }

    /** Whether the run has amounts, limits, dependencies and a {@link WorkGenerator}. */
    boolean isSteered() {
        return isSteered;
    }

    List<Command> settings(int nodeCount) {
        return workload.settings(nodeCount);
    }

    /** Room for about four allocations, or for two with GPUs. Every third node has cores to reserve. */
    Node node(int ordinal) {
        Node node = workload.node(ordinal);
        Resources full = node.capacity();
        int divisor = node.equipment().devices().isEmpty() ? 16 : 4;
        SortedMap<String, String> meta = new TreeMap<>(node.meta());
        if (ordinal % 5 != 3) {
            meta.put(ROW, "w" + ordinal / NODES_PER_ROW);
        }
        Node small = node.toBuilder()
                .meta(meta)
                .capacity(new Resources(full.cpuMhz() / divisor, full.memoryMb() / divisor, full.diskMb() / divisor))
                .equipment(
                        ordinal % 3 == 1
                                ? node.equipment().toBuilder().cores(CORES).build()
                                : node.equipment())
                .build();
        return isSteered ? new Probes(small).whole(small) : small;
    }

    /** Key, priority, pool and sizes depend on kind and ordinal alone; policies and times are drawn anew. */
    Job job(long ordinal, Workload.Kind kind, SeededRandom random) {
        Job job = workload.job(ordinal, kind);
        if (job.isGang() && random.hits(400)) {
            job = job.withMemberLoss(MemberLoss.RESTART);
        }
        if (job.isGang() && random.hits(500)) {
            job = job.withTopology(topology(random));
        }
        long runMs = job.type().runsToCompletion() ? 200 + Math.min(RUN_MAX_MS, Workload.runMs(job) / TIME_DIVISOR) : 0;
        boolean promotesItself = random.hits(500);
        List<TaskGroup> groups = new ArrayList<>();
        for (TaskGroup group : job.groups()) {
            TaskGroup quick = quickened(group, job.type(), runMs, random);
            groups.add(promotesItself ? RandomJobs.promotingItself(quick) : quick);
        }
        Lineage.Periodic hourly = job.lineage().periodic();
        if (hourly == null) {
            return job.withGroups(groups);
        }
        List<String> often = List.of("*/" + PERIOD_SECONDS + " * * * * * *");
        return job.withGroups(groups)
                .withLineage(new Lineage(
                        new Lineage.Periodic(true, often, hourly.prohibitOverlap(), hourly.timeZone()),
                        null,
                        "",
                        false));
    }

    /** Racks are small and change, a datacenter has about half of the nodes, and some nodes are in no row. */
    static Topology topology(SeededRandom random) {
        String attribute = random.of(List.of(RandomJobs.RACK, RandomJobs.DATACENTER, "${meta." + ROW + "}"));
        return random.hits(700) ? Topology.require(attribute) : Topology.prefer(attribute);
    }

    /** A batch job that can run only on this node, with allocations of a second or two. */
    static Job onNode(Node node, JobKey key, int count, int cpuMhz, int gpuCount, SeededRandom random) {
        List<DeviceAsk> gpus = gpuCount == 0 ? List.of() : RandomJobs.gpus(gpuCount);
        Task task = Task.of("main", "exec", cpuMhz, 100).with(new TaskNeeds(0, 0, 0, gpus), TaskLife.MAIN);
        TaskGroup group =
                quickened(TaskGroup.of("work", count, task), JobType.BATCH, random.between(500, 2_000), random);
        return Job.batch(key.id(), group)
                .withKey(key)
                .withPriority(random.hits(500) ? 50 : random.hits(500) ? 45 : 55)
                .withNodePool(node.nodePool())
                .withConstraints(List.of(only(node)));
    }

    static Constraint only(Node node) {
        return new Constraint("${attr.unique.hostname}", Constraint.Operator.EQUAL, node.id());
    }

    /** The next version, which may not work. */
    Job update(Job job, SeededRandom random) {
        Job next = workload.update(job, 1 + random.below(1_000));
        if (!random.hits(300)) {
            return next;
        }
        String fate = new RandomJobs(random).fate().name();
        return next.withGroups(next.groups().stream()
                .map(group -> withEnv(group, RandomJobs.FATE, fate))
                .toList());
    }

    private static TaskGroup quickened(TaskGroup group, JobType type, long runMs, SeededRandom random) {
        RandomJobs basic = new RandomJobs(random);
        GroupPolicies drawn = basic.policies(type);
        // Only a limit of the run time lets a job backfill reserved nodes.
        long runMaxMs = runMs > 0 && random.hits(400) ? 2 * runMs + 1_000 : 0;
        Update update = basic.update(type);
        if (type == JobType.SYSTEM && !update.isNone() && random.hits(400)) {
            update = update.withCanary((int) random.between(10, 100), false); // in percent
        }
        TaskGroup quick = withEnv(group, RandomJobs.RUN_MS, Long.toString(runMs))
                .withCount(Math.min(group.count(), COUNT_MAX))
                .withUpdate(update)
                .withPolicies(
                        new GroupPolicies(drawn.reschedule(), drawn.migrate(), drawn.disconnect(), runMaxMs, null));
        if (!type.isOnEveryNode() && random.hits(120)) {
            VolumeAsk exclusive = new VolumeAsk(
                    "data",
                    VolumeAsk.Kind.CSI,
                    EXCLUSIVE_VOLUME,
                    false,
                    SINGLE_WRITER.access(),
                    SINGLE_WRITER.attachment(),
                    false,
                    false);
            return quick.withCount(1)
                    .withNeeds(new GroupNeeds(group.needs().network(), List.of(exclusive), false, false));
        }
        return quick;
    }

    static TaskGroup withEnv(TaskGroup group, String name, String value) {
        List<Task> tasks = new ArrayList<>(group.tasks());
        SortedMap<String, String> env = new TreeMap<>(tasks.get(0).env());
        env.put(name, value);
        tasks.set(0, tasks.get(0).withEnv(env));
        return group.withTasks(tasks);
    }
}
