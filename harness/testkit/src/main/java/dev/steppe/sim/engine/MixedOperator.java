package dev.steppe.sim.engine;

import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fault.SeededRandom;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.volume.Volume;
import dev.steppe.workload.Workload;
import dev.steppe.workload.Workload.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Submits and updates the jobs of a {@link MixedWork}, and changes quotas, weights, reservations and volumes. */
final class MixedOperator {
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
    private static final long RETRY_MS = 100;
    private static final long CONTENDER_MS = 300;

    private final EngineWorld world;
    private final SimFleet fleet;
    private final JobOperator jobs;
    private final MixedWork work;

    MixedOperator(EngineWorld world, SimFleet fleet, JobOperator jobs, MixedWork work) {
        this.world = world;
        this.fleet = fleet;
        this.jobs = jobs;
        this.work = work;
    }

    /** Runs until the region has the workload's settings, with quotas and a reservation that suit the small fleet. */
    void start() {
        Deque<Command> settings = new ArrayDeque<>(work.settings(fleet.clients().size()));
        proposeInOrder(settings);
        if (!world.run(600 * world.setup().swarm().pace().heartbeatMs(), settings::isEmpty)) {
            throw new InvariantViolated("LIVENESS", "the new region does not accept " + settings.peek());
        }
        SeededRandom random = new SeededRandom(world.setup().seed() + 1);
        Quota.TABLE.keys(world.view()).forEach(quota -> limit(quota, random));
        reserve(random);
        namespaces().stream().filter(namespace -> random.hits(700)).forEach(namespace -> register(namespace, true));
    }

    private void proposeInOrder(Deque<Command> commands) {
        if (!commands.isEmpty()) {
            world.request(id -> new GatewayMessage.Propose(id, commands.element()), response -> {
                boolean isAccepted = response instanceof GatewayMessage.Accepted;
                if (isAccepted) {
                    commands.remove();
                }
                world.after(isAccepted ? 0 : RETRY_MS, () -> proposeInOrder(commands));
            });
        }
    }

    void act(SeededRandom random) {
        if (work.isSteered() && random.hits(500)) {
            new WorkOperator(world, fleet, jobs, work).act(random);
        }
        Kind kind = random.of(KINDS);
        // There are few jobs of each kind, so that requests meet each other.
        int jobCount = kind == Kind.SERVICE || kind == Kind.BATCH || kind == Kind.ALL_AT_ONCE ? 6 : 2;
        Job drawn = work.job(100 * KINDS.indexOf(kind) + random.below(jobCount), kind, random);
        JobVersion job = world.view().job(drawn.key());
        int dice = random.below(100);
        if (dice < 8) {
            burst(random);
        } else if (dice < 10) {
            contend(random);
        } else if (dice < 25) {
            configure(random);
        } else if (dice < 26) {
            jobs.collect();
        } else if (job == null || dice < 36) {
            jobs.submit(drawn, "submits");
        } else if (dice < 60) {
            jobs.submit(work.update(job.spec(), random), "updates");
        } else if (dice < 80) {
            jobs.change(job, random);
        } else {
            jobs.steer(job, random);
        }
    }

    private void burst(SeededRandom random) {
        long first = 1_000L * (1 + random.below(1_000));
        for (int i = 2 + (int) random.skewed(BURST_MAX); i > 0; i--) {
            jobs.submit(work.job(first + i, random.hits(150) ? Kind.ALL_AT_ONCE : Kind.BATCH, random), "submits");
        }
    }

    /** A job that needs a node's GPUs, or most or all of its CPU, arrives between jobs with many small allocations. */
    private void contend(SeededRandom random) {
        Node node = work.node(
                random.hits(400)
                        ? MixedWork.GPU_NODE
                        : random.below(fleet.clients().size()));
        long number = random.below(1_000_000);
        int cpuMhz = node.capacity().cpuMhz();
        List<DeviceGroup> gpus = node.equipment().devices();
        int gpuCount = gpus.isEmpty() ? 0 : gpus.get(0).instances().size();
        int largeMhz = gpuCount > 0 ? cpuMhz / 10 : random.hits(200) ? cpuMhz : cpuMhz * 3 / 4;
        Job large = MixedWork.onNode(node, key("large-" + number, random), 2, largeMhz, gpuCount, random);
        jobs.submit(MixedWork.onNode(node, key("early-" + number, random), 4, cpuMhz / 3, 0, random), "submits");
        world.after(CONTENDER_MS, () -> jobs.submit(large, "submits"));
        Job late = MixedWork.onNode(node, key("late-" + number, random), 12, cpuMhz / 4, 0, random);
        world.after(2 * CONTENDER_MS, () -> jobs.submit(late, "submits"));
    }

    private JobKey key(String id, SeededRandom random) {
        return new JobKey(random.of(namespaces()), id);
    }

    private void configure(SeededRandom random) {
        String namespace = random.of(namespaces());
        String quota = random.of(Quota.TABLE.keys(world.view()));
        switch (random.below(8)) {
            case 0, 1 -> limit(quota, random);
            case 2 -> {
                boolean isAssigned = random.hits(600);
                write(
                        "gives " + namespace + (isAssigned ? " the quota " + quota : " no quota"),
                        isAssigned
                                ? Quota.ASSIGNMENTS.put(namespace, quota, Command.ANY_INDEX)
                                : Quota.ASSIGNMENTS.delete(namespace, Command.ANY_INDEX));
            }
            case 3 -> {
                int weight = random.below(5);
                write(
                        "gives " + namespace + " the weight " + weight,
                        weight == 0
                                ? QueueSettings.WEIGHTS.delete(namespace, Command.ANY_INDEX)
                                : QueueSettings.WEIGHTS.put(namespace, weight, Command.ANY_INDEX));
            }
            case 4 -> reserve(random);
            case 5 -> register(namespace, random.hits(800));
            case 6 -> jobs.propose(new Command.DropVolume(namespace, MixedWork.EXCLUSIVE_VOLUME));
            default -> jobs.configure(random);
        }
    }

    private List<String> namespaces() {
        List<String> namespaces = new ArrayList<>(Namespace.TABLE.keys(world.view()));
        namespaces.add(Namespace.DEFAULT);
        return namespaces;
    }

    private void limit(String quota, SeededRandom random) {
        int cpuMhz = (int) (fleet.cpuMhz() * random.between(5, 50) / 100);
        QuotaLimit limit = QuotaLimit.of(cpuMhz, random.hits(500) ? 2 * cpuMhz : QuotaLimit.UNLIMITED)
                .withDevices("gpu", random.below(3));
        if (work.isSteered() && random.hits(500)) {
            limit = limit.withAmount(Workload.BANDWIDTH, random.between(700, 3_000));
        }
        write("sets the quota " + quota + " to " + limit, Quota.TABLE.put(quota, Quota.of(limit), Command.ANY_INDEX));
    }

    private void reserve(SeededRandom random) {
        reserve(new ReservationConfig(
                random.hits(600) ? random.skewed(10_000) : ReservationConfig.NEVER, random.hits(700)));
    }

    void reserve(ReservationConfig config) {
        write("sets " + config, QueueSettings.OF_REGION.put("", config, Command.ANY_INDEX));
    }

    private void register(String namespace, boolean isReady) {
        Volume shared = world.view().volumes().stream()
                .filter(volume -> !volume.id().equals(MixedWork.EXCLUSIVE_VOLUME))
                .findFirst()
                .orElseThrow();
        world.tell("operator", "registers the exclusive volume of " + namespace + (isReady ? "" : " as not ready"));
        world.propose(new Command.PutVolume(shared.toBuilder()
                .namespace(namespace)
                .id(MixedWork.EXCLUSIVE_VOLUME)
                .name(MixedWork.EXCLUSIVE_VOLUME)
                .ready(isReady)
                .modes(List.of(MixedWork.SINGLE_WRITER))
                .claims(List.of())
                .build()));
    }

    private void write(String what, Write row) {
        world.tell("operator", what);
        world.propose(new Command.WriteKeyValues(List.of(row)));
    }
}
