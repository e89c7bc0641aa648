package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.sim.Script;
import java.util.List;

/** Draws requests that submit, change and stop jobs, and steer their deployments. */
record JobGenerator(EngineRun run, Script script, SeededRandom random) {
    private static final int SERVICE_COUNT = 6;
    private static final int BATCH_COUNT = 6;
    private static final int GROUP_COUNT_MAX = 30;
    private static final int BURST_MAX = 40;
    private static final int FILLING_COUNT_MAX = 700;

    /** One request of the basic workload. */
    void act() {
        JobType type = random.hits(100) ? JobType.SYSTEM : random.hits(650) ? JobType.SERVICE : JobType.BATCH;
        int jobCount = type == JobType.SYSTEM ? 2 : type == JobType.SERVICE ? SERVICE_COUNT : BATCH_COUNT;
        JobKey key = RandomJobs.key(type, random.below(jobCount));
        JobVersion job = run.world().view().job(key);
        RandomJobs jobs = new RandomJobs(random);
        int dice = random.below(100);
        if (dice < 5) {
            burst(jobs);
        } else if (dice < 7) {
            fill(jobs);
        } else if (dice < 11) {
            configure();
        } else if (dice < 12) {
            script.act(new Action.Collect());
        } else if (job == null || dice < 22) {
            int countMax = Math.min(GROUP_COUNT_MAX, 2 * run.fleet().clients().size());
            submit(jobs.job(key, type, countMax));
        } else if (dice < 50) {
            submit(jobs.changed(job.spec()));
        } else if (dice < 75) {
            change(job);
        } else {
            steer(job);
        }
    }

    void submit(Job job) {
        script.act(new Action.Submit(job));
    }

    /** Many small jobs at once share entries, and make planners collide. */
    private void burst(RandomJobs jobs) {
        int count = 2 + (int) random.skewed(BURST_MAX);
        long first = 1_000L * (1 + random.below(1_000));
        int size = 100 * (1 + random.below(15));
        boolean haveParts = random.hits(300);
        for (int i = 0; i < count; i++) {
            JobKey key = RandomJobs.key(JobType.BATCH, first + i);
            Job job = jobs.plain(key, JobType.BATCH, 1 + (int) random.skewed(4), size, 200 + random.skewed(8_000));
            submit(haveParts ? jobs.withCoreOrDevice(job) : job);
        }
    }

    /** A job that is about as large as the fleet. */
    private void fill(RandomJobs jobs) {
        JobType type = random.hits(500) ? JobType.SERVICE : JobType.BATCH;
        int count = (int) Math.min(FILLING_COUNT_MAX, run.fleet().clients().size() * random.between(2, 10));
        int size = (int) (run.fleet().cpuMhz() * random.between(80, 130) / 100 / count);
        JobKey key = RandomJobs.key(type, random.of(JobOperator.FILLING_NUMBERS));
        submit(jobs.plain(key, type, count, size, 2_000 + random.skewed(10_000)));
    }

    void configure() {
        script.act(new Command.SetSchedulerConfig(new SchedulerConfig(
                random.hits(700) ? SchedulerConfig.Algorithm.BINPACK : SchedulerConfig.Algorithm.SPREAD,
                new SchedulerConfig.Preemption(true, false, random.hits(600), random.hits(800)),
                false,
                false,
                false)));
    }

    void change(JobVersion job) {
        JobKey key = job.key();
        String group = job.spec().groups().get(0).name();
        int countMax = job.spec().type().isOnEveryNode() ? 2 : GROUP_COUNT_MAX;
        script.act(
                switch (random.below(8)) {
                    case 0, 1 -> new Command.StopJob(key);
                    case 2 -> new Command.PurgeJob(key, 0);
                    case 3 -> new Command.RevertJob(key, random.below((int) job.version() + 1), Command.ANY_INDEX, 0);
                    case 4 -> new Command.EvaluateJob(key, random.hits(500));
                    default -> new Command.ScaleGroup(key, group, (int) random.skewed(countMax), Command.ANY_INDEX, 0);
                });
    }

    void steer(JobVersion job) {
        Deployment deployment = run.world().view().activeDeployment(job);
        List<Allocation> live = new JobDemand(run.world().view(), job.key()).live();
        if (deployment != null && random.hits(700)) {
            script.act(
                    random.hits(700)
                            ? new Action.Promote(job.key())
                            : new Action.PauseRollout(job.key(), deployment.status() != DeploymentStatus.PAUSED));
        } else if (!live.isEmpty()) {
            Allocation victim = random.of(live);
            Allocation.Slot slot = victim.slot();
            int twin = run.jobs().liveIn(slot).indexOf(victim);
            script.act(new Action.Crash(slot.job(), slot.group(), slot.ordinal(), twin));
        }
    }
}
