package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fault.SeededRandom;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.volume.Volume;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scenes in which a job must not wait, although it nearly has an excuse. Each is clean without its mutant. */
class QueueMutantTest {
    @ParameterizedTest
    @CsvSource({
        "QM5, PL13, quota",
        "QM6, PL13, volume",
        "QM7, PL13, reservation all-at-once deployment paused canary system sysbatch failure",
        "QM8, PL13, delay",
        "EM27, PL13, loss",
        "QM9, PL20, gpus",
        "QM10, PL21, by-priority by-age by-share by-quota",
        "QM10, PL21, whole:node:DISK whole:node:CORES whole:node:BANDWIDTH whole:quota:GPUS whole:quota:BANDWIDTH",
        "QM11, PL21, whole:limit:SEATS",
        "QM12, PL13, freed:node:BANDWIDTH",
        "QM13, PL13, freed:limit:SEATS",
        "QM14, PL13, backfill:limit:SEATS backfill:quota:CORES",
        "QM15, PL20, spare:limit:SEATS",
        "QM16, PL28, past-use",
        "QM17, PL21, raise:limit:SEATS raise:node:BANDWIDTH preference",
        "QM18, PL21, second",
        "QM19, PL29, topology",
        "QM10, PL21, rack:CPU rack:GPUS",
        "QM30, PL13, freed-rack:CPU freed-rack:GPUS",
        "QM31, PL22, free-rack:CPU free-rack:GPUS"
    })
    @Tag("extended")
    void findsTheMistakeBesideEachExemption(String mutant, String rule, String scenes) throws Exception {
        assertEquals(each(scenes, scene -> "clean"), violatedRule(scenes));
        assertEquals(each(scenes, scene -> rule), Mutants.violatedRule(mutant, QueueMutantTest.class, scenes));
    }

    /** Also runs in the program of a mutant. */
    static String violatedRule(String scenes) {
        return each(scenes, name -> {
            Scene scene = new Scene();
            Failure failure = scene.run.play(() -> scene.play(name)).failure();
            return failure == null ? "clean" : failure.invariant();
        });
    }

    private static String each(String scenes, UnaryOperator<String> result) {
        return Stream.of(scenes.split(" "))
                .map(scene -> scene + ": " + result.apply(scene))
                .collect(Collectors.joining(", "));
    }

    private static final class Scene {
        private static final int NODE_MHZ = 4_000;
        private static final long LONG_MS = 600_000;
        private static final Update ROLLING = new Update(1, 500, 5_000, 60_000, false);

        private final EngineRun run = CalmRuns.of(0);
        private final EngineWorld world = run.world();

        /** Ends with no jobs, so that only the scene itself can violate a rule. */
        void play(String name) {
            node("a", NODE_MHZ);
            switch (name) {
                case "quota" -> {
                    limit(1_000);
                    submit(service("web", 2, 500));
                }
                case "volume" -> shareVolume();
                case "delay" -> {
                    submit(partlyBlocked(Disconnect.DEFAULT));
                    crash("web");
                    world.run(5_000);
                }
                case "loss" -> {
                    submit(partlyBlocked(new Disconnect(0, 2_000, true, Disconnect.Keep.BEST_SCORE)));
                    node("b", NODE_MHZ);
                    run.fleet().client("a").fallSilent(SimClient.FOR_EVER, true);
                    world.run(35_000);
                }
                case "gpus" -> waitForGpus();
                case "by-priority", "by-age", "by-share", "by-quota" -> waitBesideSmallJobs(name);
                case "second" -> waitAsSecondJob();
                case "topology" -> {
                    node("b", NODE_MHZ);
                    run.fleet().client("a").moveTo("r0");
                    run.fleet().client("b").moveTo("r1");
                    world.run(1_000);
                    submit(service("web", 2, NODE_MHZ)
                            .withAllAtOnce(true)
                            .withTopology(Topology.require(RandomJobs.RACK)));
                }
                case "preference" -> raiseBeforeAGangOnTwoRacks();
                case "past-use" -> {
                    weigh(2_000);
                    submit(service("web", 1, 100));
                }
                default -> {
                    String[] words = name.split(":");
                    if (words.length == 1) {
                        waitBehindAnotherJob(name);
                    } else if (words.length == 2) {
                        contendForARack(words[0], Scarcity.valueOf(words[1]));
                    } else {
                        contend(words[0], words[1], Scarcity.valueOf(words[2]));
                    }
                }
            }
            world.run(5_000);
            world.view().forEachJob(job -> world.propose(new Command.StopJob(job.key())));
            world.run(100);
        }

        /** The job "web" waits for the node "a", which then becomes free. */
        private void waitBehindAnotherJob(String name) {
            submit(service("filler", 1, NODE_MHZ));
            node("b", 2 * NODE_MHZ);
            int aheadMhz = 100 * NODE_MHZ;
            switch (name) {
                case "reservation" -> {
                    reserve(ReservationConfig.BY_PRIORITY);
                    submit(job("work", JobType.BATCH, 1, 2 * NODE_MHZ, LONG_MS));
                    submit(service("web", 1, 1_000));
                    aheadMhz = 2 * NODE_MHZ;
                }
                case "all-at-once" -> submit(service("web", 3, NODE_MHZ).withAllAtOnce(true));
                case "deployment" -> submit(changed(service("web", 3, NODE_MHZ), group -> group.withUpdate(ROLLING)));
                case "paused" -> {
                    Update slow = new Update(1, 50_000, 55_000, 60_000, false);
                    submit(changed(service("web", 1, NODE_MHZ), group -> group.withUpdate(slow)));
                    Deployment deployment =
                            world.view().deploymentsOfJob(JobKey.of("web")).get(0);
                    world.propose(new Command.PauseDeployment(deployment.id(), true));
                    run.fleet().client("b").fallSilent(SimClient.FOR_EVER, true);
                    world.run(20_000);
                }
                case "canary" -> {
                    UnaryOperator<TaskGroup> withCanary = group -> group.withUpdate(ROLLING.withCanary(1, true));
                    submit(changed(service("web", 2, NODE_MHZ), withCanary));
                    world.run(2_000);
                    submit(changed(service("web", 2, NODE_MHZ - 1), withCanary));
                }
                case "failure" -> {
                    Reschedule late = new Reschedule(0, 0, LONG_MS, Reschedule.Growth.CONSTANT, 0, true);
                    submit(changed(service("web", 3, NODE_MHZ), group -> group.withReschedule(late)));
                    submit(service("next", 1, NODE_MHZ).withPriority(90));
                    crash("web");
                }
                default -> {
                    JobType type = name.equals("system") ? JobType.SYSTEM : JobType.SYSBATCH;
                    submit(changed(job("web", type, 1, 100, LONG_MS), group -> group.withReschedule(Reschedule.NEVER)));
                    crash("web");
                }
            }
            submit(service("ahead", 1, aheadMhz).withPriority(70));
            world.propose(new Command.StopJob(JobKey.of("filler")));
        }

        /** The job that reserves leaves most of the CPU to a less important one. */
        private void waitForGpus() {
            reserve(ReservationConfig.BY_PRIORITY);
            TaskNeeds gpu = new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", 1, 0, List.of(), List.of())));
            submit(changed(
                    job("training", JobType.BATCH, 2, 100, LONG_MS).withPriority(70),
                    group -> group.withTasks(List.of(group.tasks().get(0).with(gpu, TaskLife.MAIN)))));
            submit(service("filler", 1, NODE_MHZ / 2));
            submit(service("web", 1, NODE_MHZ / 2));
            world.propose(new Command.StopJob(JobKey.of("filler")));
            world.run(5_000);
        }

        /** Small allocations end one by one, and their job has always more. */
        private void waitBesideSmallJobs(String name) {
            reserve(name.equals("by-age") ? new ReservationConfig(0, false) : ReservationConfig.BY_PRIORITY);
            Job large = job("large", JobType.BATCH, 1, NODE_MHZ, 500);
            switch (name) {
                case "by-share" -> {
                    write(Namespace.TABLE.put("shop", Namespace.UNRESTRICTED, Command.ANY_INDEX));
                    write(QueueSettings.WEIGHTS.put("shop", 3, Command.ANY_INDEX));
                    large = large.named(new JobKey("shop", "large"), "large");
                }
                case "by-quota" -> {
                    node("b", NODE_MHZ);
                    limit(NODE_MHZ);
                    large = large.withPriority(70);
                }
                case "by-priority" -> large = large.withPriority(70);
                default -> {}
            }
            for (int i = 0; i < 2; i++) {
                submit(job("first-" + i, JobType.BATCH, 1, NODE_MHZ / 2, 2_000 + 500 * i));
            }
            submit(large);
            submit(job("small", JobType.BATCH, 30, NODE_MHZ / 2, 2_000));
            world.run(8_000);
        }

        /** The first job waits for disk all the time. The second needs most of the CPU, which small jobs share. */
        private void waitAsSecondJob() {
            reserve(ReservationConfig.BY_PRIORITY);
            submit(changed(
                    job("long", JobType.BATCH, 1, 100, LONG_MS), group -> Scarcity.DISK.requestedBy(group, 3_000)));
            submit(changed(
                    job("ahead", JobType.BATCH, 1, 100, 500).withPriority(58),
                    group -> Scarcity.DISK.requestedBy(group, 3_000)));
            for (int i = 0; i < 2; i++) {
                submit(job("first-" + i, JobType.BATCH, 1, 1_800, 2_000 + 500 * i));
            }
            submit(job("large", JobType.BATCH, 1, 3_600, 500).withPriority(55));
            submit(job("small", JobType.BATCH, 30, 1_800, 2_000));
            world.run(8_000);
        }

        /** The gang prefers one rack, but can start sooner on two, unless the first job gets its higher limit. */
        private void raiseBeforeAGangOnTwoRacks() {
            reserve(ReservationConfig.BY_PRIORITY);
            Job first = job("first", JobType.BATCH, 1, NODE_MHZ, LONG_MS);
            submit(timed(first, LONG_MS));
            node("b", NODE_MHZ);
            submit(timed(job("long", JobType.BATCH, 1, NODE_MHZ, LONG_MS), 3 * LONG_MS));
            node("c", NODE_MHZ + 100);
            List.of("a", "b", "c").forEach(id -> run.fleet().client(id).moveTo(id.equals("c") ? "r1" : "r0"));
            world.run(1_000);
            submit(job("gang", JobType.BATCH, 2, NODE_MHZ, 500)
                    .withPriority(70)
                    .withAllAtOnce(true)
                    .withTopology(Topology.prefer(RandomJobs.RACK)));
            submit(service("web", 1, 100));
            submit(timed(first, 2 * LONG_MS));
        }

        /** A gang needs all that two nodes of one rack have of a resource. */
        private void contendForARack(String plot, Scarcity scarcity) {
            int whole = scarcity.on(world.view().nodeAt(0).node());
            BiFunction<Job, Integer, Job> needing =
                    (job, halves) -> changed(job, group -> scarcity.requestedBy(group, whole * halves / 2));
            Job gang = needing.apply(job("gang", JobType.BATCH, 2, 100, 500), 2)
                    .withPriority(70)
                    .withAllAtOnce(true)
                    .withTopology(Topology.require(RandomJobs.RACK));
            node("b", NODE_MHZ);
            List.of("a", "b").forEach(id -> run.fleet().client(id).moveTo("r0"));
            world.run(1_000);
            switch (plot) {
                case "rack" -> {
                    reserve(ReservationConfig.BY_PRIORITY);
                    for (int i = 0; i < 2; i++) {
                        submit(needing.apply(job("first-" + i, JobType.BATCH, 2, 100, 2_000 + 500 * i), 1));
                    }
                    submit(gang);
                    submit(needing.apply(job("small", JobType.BATCH, 60, 100, 2_000), 1));
                    world.run(8_000);
                }
                case "freed-rack" -> {
                    submit(needing.apply(job("first", JobType.BATCH, 1, 100, 1_000), 2));
                    submit(gang);
                    world.run(1_000);
                }
                default -> {
                    var all = new SchedulerConfig.Preemption(true, true, true, true);
                    world.propose(new Command.SetSchedulerConfig(
                            new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
                    submit(needing.apply(job("first", JobType.BATCH, 2, 100, LONG_MS), 2));
                    for (String id : List.of("c", "d")) {
                        node(id, NODE_MHZ);
                        run.fleet().client(id).moveTo("r1");
                    }
                    world.run(1_000);
                    submit(gang);
                }
            }
        }

        /** Jobs need quarters of what the node, a quota or a limit has of one resource. */
        private void contend(String plot, String owner, Scarcity scarcity) {
            reserve(ReservationConfig.BY_PRIORITY);
            int whole = owner.equals("limit")
                    ? 4
                    : scarcity.on(world.view().nodeAt(0).node());
            if (owner.equals("limit")) {
                world.propose(RegionLimits.put(Scarcity.LIMIT, whole));
            } else if (owner.equals("quota")) {
                assign(scarcity.quotaOf(whole));
            }
            if (!owner.equals("node")) {
                node("b", NODE_MHZ);
            }
            BiFunction<Job, Integer, Job> needing =
                    (job, quarters) -> changed(job, group -> scarcity.requestedBy(group, whole * quarters / 4));
            Job large = needing.apply(job("large", JobType.BATCH, 1, 100, 500).withPriority(70), 4);
            switch (plot) {
                case "whole" -> {
                    for (int i = 0; i < 2; i++) {
                        submit(needing.apply(job("first-" + i, JobType.BATCH, 1, 100, 2_000 + 500 * i), 2));
                    }
                    submit(large);
                    submit(needing.apply(job("small", JobType.BATCH, 30, 100, 2_000), 2));
                    world.run(8_000);
                }
                case "freed" -> {
                    submit(needing.apply(job("first", JobType.BATCH, 1, 100, 1_000), 4));
                    if (!owner.equals("node")) {
                        node("c", 2 * NODE_MHZ);
                    }
                    // For an account, it needs another node than the one that comes free.
                    submit(needing.apply(service("web", 1, owner.equals("node") ? 100 : 2 * NODE_MHZ), 4));
                    world.run(1_000);
                }
                case "backfill" -> {
                    submit(needing.apply(timed(job("first", JobType.BATCH, 1, 100, LONG_MS), LONG_MS), 2));
                    submit(large);
                    submit(needing.apply(timed(job("short", JobType.BATCH, 1, 100, 1_000), 2_000), 1));
                }
                case "raise" -> {
                    Job first = needing.apply(job("first", JobType.BATCH, 1, 100, LONG_MS), 2);
                    submit(timed(first, LONG_MS));
                    submit(large);
                    submit(service("web", 1, 100));
                    submit(timed(first, 2 * LONG_MS));
                }
                default -> { // The job ahead waits for a node, and needs only a quarter.
                    submit(job("first", JobType.BATCH, 2, 3 * NODE_MHZ / 4, LONG_MS));
                    submit(needing.apply(
                            job("large", JobType.BATCH, 1, NODE_MHZ, 500).withPriority(70), 1));
                    submit(needing.apply(service("web", 1, 100), 3));
                }
            }
        }

        private static Job timed(Job job, long limitMs) {
            return changed(job, group -> group.withMaxRunDuration(Duration.ofMillis(limitMs)));
        }

        private void weigh(long halfLifeMs) {
            QueuePolicy policy = QueuePolicy.builder()
                    .shareHalfLife(Duration.ofMillis(halfLifeMs))
                    .build();
            write(QueueSettings.POLICY.put("", policy, Command.ANY_INDEX));
            write(QueueSettings.WEIGHTS.put(Namespace.DEFAULT, 2, Command.ANY_INDEX));
        }

        private void shareVolume() {
            Volume.Mode mode = new Volume.Mode("multi-node-multi-writer", "file-system");
            world.propose(new Command.PutVolume(new Volume(
                    Namespace.DEFAULT,
                    "data",
                    Volume.Kind.CSI,
                    "data",
                    "csi",
                    true,
                    true,
                    true,
                    List.of(mode),
                    List.of(),
                    List.of())));
            VolumeAsk request = new VolumeAsk(
                    "data", VolumeAsk.Kind.CSI, "data", false, mode.access(), mode.attachment(), false, false);
            GroupNeeds needs = new GroupNeeds(NetworkAsk.NONE, List.of(request), false, false);
            for (String id : List.of("first", "second")) {
                submit(changed(service(id, 1, 100), group -> group.withNeeds(needs)));
            }
        }

        /** One group fits nowhere, so the job always has a blocked evaluation. */
        private static Job partlyBlocked(Disconnect disconnect) {
            TaskGroup web = service("web", 1, 100).groups().get(0);
            TaskGroup huge = service("web", 1, 100 * NODE_MHZ).groups().get(0).withName("huge");
            return service("web", 1, 100)
                    .withGroups(List.of(
                            web.with(web.preferences(), web.policies().withDisconnect(disconnect), web.needs()), huge));
        }

        private static Job service(String id, int count, int cpuMhz) {
            return job(id, JobType.SERVICE, count, cpuMhz, 0);
        }

        private static Job job(String id, JobType type, int count, int cpuMhz, long runMs) {
            return new RandomJobs(new SeededRandom(1))
                    .plain(JobKey.of(id), type, count, cpuMhz, runMs)
                    .withPriority(50);
        }

        private static Job changed(Job job, UnaryOperator<TaskGroup> change) {
            return job.withGroups(job.groups().stream().map(change).toList());
        }

        private void node(String id, int cpuMhz) {
            Equipment equipment = Equipment.PLAIN.toBuilder()
                    .plugins(new TreeMap<>(Map.of("csi", new Equipment.Plugin(true, 0, new TreeMap<>()))))
                    .cores(new Equipment.Cores(List.of(0, 1, 2, 3), 100))
                    .devices(List.of(new DeviceGroup(
                            "acme", "gpu", "g1", List.of(new DeviceGroup.Instance("gpu-0", true)), new TreeMap<>())))
                    .build();
            run.fleet()
                    .add(Node.of(id, "dc1", new Resources(cpuMhz, cpuMhz, cpuMhz)).toBuilder()
                            .equipment(equipment)
                            .build()
                            .withAmount(Workload.BANDWIDTH, 1_000));
            world.run(100);
        }

        private void submit(Job job) {
            run.jobs().submit(job);
            world.run(500);
        }

        private void crash(String jobId) {
            Allocation row =
                    new JobDemand(world.view(), JobKey.of(jobId)).live().get(0);
            run.fleet().client(row.nodeId()).crash(row.id());
            world.run(300);
        }

        private void limit(int cpuMhz) {
            assign(Scarcity.CPU.quotaOf(cpuMhz));
        }

        private void assign(QuotaLimit limit) {
            write(Quota.TABLE.put("all", Quota.of(limit), Command.ANY_INDEX));
            write(Quota.ASSIGNMENTS.put(Namespace.DEFAULT, "all", Command.ANY_INDEX));
        }

        private void reserve(ReservationConfig config) {
            write(QueueSettings.OF_REGION.put("", config, Command.ANY_INDEX));
        }

        private void write(Write row) {
            world.propose(new Command.WriteKeyValues(List.of(row)));
            world.run(100);
        }
    }
}
