package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.keyvalue.JobGate;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.workload.Workload;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Submits, changes and stops jobs, and steers their deployments. A request that fails is not repeated. */
final class JobOperator {

    /** What a valid job names may be gone, or still on its way. */
    private static final Set<RefusalCode> UNKNOWN_NAMES =
            EnumSet.of(RefusalCode.AMOUNT_UNKNOWN, RefusalCode.DEPENDENCY_UNKNOWN);

    private static final int SERVICE_COUNT = 6;
    private static final int BATCH_COUNT = 6;
    private static final int GROUP_COUNT_MAX = 30;
    private static final int BURST_MAX = 40;
    private static final int FILLING_COUNT_MAX = 700;
    private static final List<Integer> FILLING_NUMBERS = List.of(100, 101);

    private final EngineWorld world;
    private final SimFleet fleet;

    JobOperator(EngineWorld world, SimFleet fleet) {
        this.world = world;
        this.fleet = fleet;
    }

    /** One request of the basic workload. */
    void act(SeededRandom random) {
        JobType type = random.hits(100) ? JobType.SYSTEM : random.hits(650) ? JobType.SERVICE : JobType.BATCH;
        int jobCount = type == JobType.SYSTEM ? 2 : type == JobType.SERVICE ? SERVICE_COUNT : BATCH_COUNT;
        JobKey key = RandomJobs.key(type, random.below(jobCount));
        JobVersion job = world.view().job(key);
        RandomJobs jobs = new RandomJobs(random);
        int dice = random.below(100);
        if (dice < 5) {
            burst(random, jobs);
        } else if (dice < 7) {
            fill(random, jobs);
        } else if (dice < 11) {
            configure(random);
        } else if (dice < 12) {
            collect();
        } else if (job == null || dice < 22) {
            submit(
                    jobs.job(
                            key,
                            type,
                            Math.min(GROUP_COUNT_MAX, 2 * fleet.clients().size())),
                    "submits");
        } else if (dice < 50) {
            submit(jobs.changed(job.spec()), "updates");
        } else if (dice < 75) {
            change(job, random);
        } else {
            steer(job, random);
        }
    }

    void collect() {
        world.tell("operator", "collects garbage");
        world.request(GatewayMessage.Collect::new, response -> {});
    }

    void submit(Job job, String verb) {
        List<Integer> counts = job.groups().stream().map(TaskGroup::count).toList();
        world.tell("operator", verb + " " + job.key().id() + " " + counts);
        submit(job);
    }

    /** Submits without a line in the report. */
    void submit(Job job) {
        world.request(id -> new GatewayMessage.Submit(id, job, Command.ANY_INDEX, 0), response -> {
            if (response instanceof GatewayMessage.Refused refused
                    && refused.refusal().code().category() == RefusalCode.Category.INVALID_JOB
                    && !UNKNOWN_NAMES.contains(refused.refusal().code())) {
                throw new IllegalStateException("the simulation drew an invalid job: " + refused);
            }
        });
    }

    /** Many small jobs at once share entries, and make planners collide. */
    private void burst(SeededRandom random, RandomJobs jobs) {
        int count = 2 + (int) random.skewed(BURST_MAX);
        long first = 1_000L * (1 + random.below(1_000));
        world.tell("operator", "submits " + count + " batch jobs from " + first);
        int size = 100 * (1 + random.below(15));
        boolean haveParts = random.hits(300);
        for (int i = 0; i < count; i++) {
            JobKey key = RandomJobs.key(JobType.BATCH, first + i);
            Job job = jobs.plain(key, JobType.BATCH, 1 + (int) random.skewed(4), size, 200 + random.skewed(8_000));
            submit(haveParts ? jobs.withCoreOrDevice(job) : job);
        }
    }

    /** A job that is about as large as the fleet. */
    private void fill(SeededRandom random, RandomJobs jobs) {
        JobType type = random.hits(500) ? JobType.SERVICE : JobType.BATCH;
        int count = (int) Math.min(FILLING_COUNT_MAX, fleet.clients().size() * random.between(2, 10));
        int size = (int) (fleet.cpuMhz() * random.between(80, 130) / 100 / count);
        JobKey key = RandomJobs.key(type, random.of(FILLING_NUMBERS));
        submit(jobs.plain(key, type, count, size, 2_000 + random.skewed(10_000)), "fills the fleet with");
    }

    void configure(SeededRandom random) {
        SchedulerConfig config = new SchedulerConfig(
                random.hits(700) ? SchedulerConfig.Algorithm.BINPACK : SchedulerConfig.Algorithm.SPREAD,
                new SchedulerConfig.Preemption(true, false, random.hits(600), random.hits(800)),
                false,
                false,
                false);
        propose(new Command.SetSchedulerConfig(config));
    }

    void change(JobVersion job, SeededRandom random) {
        JobKey key = job.key();
        String group = job.spec().groups().get(0).name();
        int countMax = job.spec().type().isOnEveryNode() ? 2 : GROUP_COUNT_MAX;
        propose(
                switch (random.below(8)) {
                    case 0, 1 -> new Command.StopJob(key);
                    case 2 -> new Command.PurgeJob(key, 0);
                    case 3 -> new Command.RevertJob(key, random.below((int) job.version() + 1), Command.ANY_INDEX, 0);
                    case 4 -> new Command.EvaluateJob(key, random.hits(500));
                    default -> new Command.ScaleGroup(key, group, (int) random.skewed(countMax), Command.ANY_INDEX, 0);
                });
    }

    void steer(JobVersion job, SeededRandom random) {
        Deployment deployment = world.view().activeDeployment(job);
        List<Allocation> live = new JobDemand(world.view(), job.key()).live();
        if (deployment != null && random.hits(700)) {
            propose(
                    random.hits(700)
                            ? new Command.PromoteDeployment(deployment.id(), List.of())
                            : new Command.PauseDeployment(
                                    deployment.id(), deployment.status() != DeploymentStatus.PAUSED));
        } else if (!live.isEmpty()) {
            Allocation victim = random.of(live);
            world.tell(victim.nodeId(), "crashes " + victim.slot().name());
            fleet.client(victim.nodeId()).crash(victim.id());
        }
    }

    /** Resumes and promotes the deployments that wait for the operator. */
    void releaseDeployments() {
        world.view().forEachOpenDeployment(deployment -> {
            if (deployment.status() == DeploymentStatus.PAUSED) {
                world.propose(new Command.PauseDeployment(deployment.id(), false));
            } else if (awaitsOperator(deployment)) {
                world.propose(new Command.PromoteDeployment(deployment.id(), List.of()));
            }
        });
    }

    /** Stops the periodic jobs, which would never let the region rest. */
    void stopPeriodicJobs() {
        world.view().forEachJob(job -> {
            if (job.spec().lineage().isParent() && !job.stopped()) {
                propose(new Command.StopJob(job.key()));
            }
        });
    }

    /** Stops the batch jobs that are about as large as the fleet, and lifts the limits of the quotas. */
    void shortenBacklog() {
        long licences = RegionLimits.amountOf(world.view(), Workload.LICENCES);
        if (licences > 0 && licences < NamedAmounts.MAX) {
            propose(RegionLimits.put(Workload.LICENCES, NamedAmounts.MAX));
        }
        for (String quota : Quota.TABLE.keys(world.view())) {
            if (!Quota.limitOf(world.view(), quota).equals(QuotaLimit.NONE)) {
                propose(new Command.WriteKeyValues(
                        List.of(Quota.TABLE.put(quota, Quota.of(QuotaLimit.NONE), Command.ANY_INDEX))));
            }
        }
        for (int number : FILLING_NUMBERS) {
            JobVersion job = world.view().job(RandomJobs.key(JobType.BATCH, number));
            if (job != null && !job.stopped()) {
                propose(new Command.StopJob(job.key()));
            }
        }
    }

    /** Stops the batch jobs that still wait: with a single free slot, even the usual ones take too long. */
    void dropBacklog() {
        world.view().forEachOpenEvaluation(row -> {
            JobVersion job = world.view().job(row.job());
            if (row.status() == Evaluation.Status.BLOCKED
                    && job != null
                    && job.spec().type() == JobType.BATCH
                    && !job.stopped()) {
                propose(new Command.StopJob(job.key()));
            }
        });
    }

    private static boolean awaitsOperator(Deployment deployment) {
        List<Deployment.GroupState> waiting = deployment.groups().stream()
                .filter(group -> group.canaries().isWaiting())
                .toList();
        return waiting.stream().anyMatch(group -> !group.canaries().autoPromote())
                && waiting.stream()
                        .allMatch(group ->
                                group.healthyCount() >= group.canaries().desiredCount());
    }

    void propose(Command command) {
        world.tell("operator", command.toString());
        world.propose(command);
    }

    /** Ends the holds whose release was lost. */
    void releaseJobs() {
        for (JobKey job : JobGate.TABLE.keys(world.view())) {
            if (JobGate.of(world.view(), job).isHeld()) {
                propose(new Command.HoldJob(job, false));
            }
        }
    }
}
