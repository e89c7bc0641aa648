package dev.steppe.sim.engine;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fault.SeededRandom;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.volume.Volume;
import dev.steppe.sim.Script;
import dev.steppe.state.StateView;
import dev.steppe.workload.Workload;
import dev.steppe.workload.Workload.Kind;
import java.util.ArrayList;
import java.util.List;

/** Draws the jobs of a {@link MixedWork} and their updates, and changes of the region's settings. */
final class MixedGenerator {
    private static final List<Kind> KINDS = List.of(
            Kind.SERVICE,
            Kind.SERVICE,
            Kind.SERVICE,
            Kind.BATCH,
            Kind.BATCH,
            Kind.ALL_AT_ONCE,
            Kind.ALL_AT_ONCE,
            Kind.PERIODIC,
            Kind.SYSTEM,
            Kind.SYSBATCH);
    private static final int BURST_MAX = 30;
    private static final long CONTENDER_MS = 300;

    private final EngineRun run;
    private final Script script;
    private final SeededRandom random;
    private final JobGenerator jobs;
    private final MixedWork work;

    MixedGenerator(EngineRun run, Script script, SeededRandom random, MixedWork work) {
        this.run = run;
        this.script = script;
        this.random = random;
        this.work = work;
        jobs = new JobGenerator(run, script, random);
    }

    /** Draws the workload's settings, with quotas and a reservation that suit the small run.fleet(). */
    void prepare() {
        work.settings(run.fleet().clients().size()).forEach(setting -> script.act((Record) setting));
        Quota.TABLE.keys(view()).forEach(this::limit);
        reserve();
        for (String namespace : namespaces()) {
            if (random.hits(700)) {
                register(namespace, true);
            }
        }
    }

    private StateView view() {
        return run.world().view();
    }

    void act() {
        if (work.isSteered() && random.hits(500)) {
            new WorkGenerator(run, script, random, work).act();
        }
        Kind kind = random.of(KINDS);
        // There are few jobs of each kind, so that requests meet each other.
        int jobCount = kind == Kind.SERVICE || kind == Kind.BATCH || kind == Kind.ALL_AT_ONCE ? 6 : 2;
        Job drawn = work.job(100 * KINDS.indexOf(kind) + random.below(jobCount), kind, random);
        JobVersion job = view().job(drawn.key());
        int dice = random.below(100);
        if (dice < 8) {
            burst();
        } else if (dice < 10) {
            contend();
        } else if (dice < 25) {
            configure();
        } else if (dice < 26) {
            script.act(new Action.Collect());
        } else if (job == null || dice < 36) {
            jobs.submit(drawn);
        } else if (dice < 60) {
            jobs.submit(work.update(job.spec(), random));
        } else if (dice < 80) {
            jobs.change(job);
        } else {
            jobs.steer(job);
        }
    }

    private void burst() {
        long first = 1_000L * (1 + random.below(1_000));
        for (int i = 2 + (int) random.skewed(BURST_MAX); i > 0; i--) {
            jobs.submit(work.job(first + i, random.hits(150) ? Kind.ALL_AT_ONCE : Kind.BATCH, random));
        }
    }

    /** A job that needs a node's GPUs, or most or all of its CPU, arrives between jobs with many small allocations. */
    private void contend() {
        Node node = work.node(
                random.hits(400)
                        ? MixedWork.GPU_NODE
                        : random.below(run.fleet().clients().size()));
        long number = random.below(1_000_000);
        int cpuMhz = node.capacity().cpuMhz();
        List<DeviceGroup> gpus = node.equipment().devices();
        int gpuCount = gpus.isEmpty() ? 0 : gpus.get(0).instances().size();
        int largeMhz = gpuCount > 0 ? cpuMhz / 10 : random.hits(200) ? cpuMhz : cpuMhz * 3 / 4;
        Job large = MixedWork.onNode(node, key("large-" + number), 2, largeMhz, gpuCount, random);
        jobs.submit(MixedWork.onNode(node, key("early-" + number), 4, cpuMhz / 3, 0, random));
        script.after(CONTENDER_MS, () -> jobs.submit(large));
        Job late = MixedWork.onNode(node, key("late-" + number), 12, cpuMhz / 4, 0, random);
        script.after(2 * CONTENDER_MS, () -> jobs.submit(late));
    }

    private JobKey key(String id) {
        return new JobKey(random.of(namespaces()), id);
    }

    private void configure() {
        String namespace = random.of(namespaces());
        String quota = random.of(Quota.TABLE.keys(view()));
        switch (random.below(8)) {
            case 0, 1 -> limit(quota);
            case 2 ->
                write(
                        random.hits(600)
                                ? Quota.ASSIGNMENTS.put(namespace, quota, Command.ANY_INDEX)
                                : Quota.ASSIGNMENTS.delete(namespace, Command.ANY_INDEX));
            case 3 -> {
                int weight = random.below(5);
                write(
                        weight == 0
                                ? QueueSettings.WEIGHTS.delete(namespace, Command.ANY_INDEX)
                                : QueueSettings.WEIGHTS.put(namespace, weight, Command.ANY_INDEX));
            }
            case 4 -> reserve();
            case 5 -> register(namespace, random.hits(800));
            case 6 -> script.act(new Command.DropVolume(namespace, MixedWork.EXCLUSIVE_VOLUME));
            default -> jobs.configure();
        }
    }

    private List<String> namespaces() {
        List<String> namespaces = new ArrayList<>(Namespace.TABLE.keys(view()));
        namespaces.add(Namespace.DEFAULT);
        return namespaces;
    }

    private void limit(String quota) {
        int cpuMhz = (int) (run.fleet().cpuMhz() * random.between(5, 50) / 100);
        QuotaLimit limit = QuotaLimit.of(cpuMhz, random.hits(500) ? 2 * cpuMhz : QuotaLimit.UNLIMITED)
                .withDevices("gpu", random.below(3));
        if (work.isSteered() && random.hits(500)) {
            limit = limit.withAmount(Workload.BANDWIDTH, random.between(700, 3_000));
        }
        write(Quota.TABLE.put(quota, Quota.of(limit), Command.ANY_INDEX));
    }

    private void reserve() {
        ReservationConfig config = new ReservationConfig(
                random.hits(600) ? random.skewed(10_000) : ReservationConfig.NEVER, random.hits(700));
        write(QueueSettings.OF_REGION.put("", config, Command.ANY_INDEX));
    }

    private void register(String namespace, boolean isReady) {
        Volume shared = view().volumes().stream()
                .filter(volume -> !volume.id().equals(MixedWork.EXCLUSIVE_VOLUME))
                .findFirst()
                .orElseThrow();
        script.act(new Command.PutVolume(shared.toBuilder()
                .namespace(namespace)
                .id(MixedWork.EXCLUSIVE_VOLUME)
                .name(MixedWork.EXCLUSIVE_VOLUME)
                .ready(isReady)
                .modes(List.of(MixedWork.SINGLE_WRITER))
                .claims(List.of())
                .build()));
    }

    private void write(Write row) {
        script.act(new Command.WriteKeyValues(List.of(row)));
    }
}
