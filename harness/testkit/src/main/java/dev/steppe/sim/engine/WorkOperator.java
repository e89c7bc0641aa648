package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.fsm.JobReferences;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.rebalance.Rebalancer;
import dev.steppe.workload.Workload;
import java.util.ArrayList;
import java.util.List;

/** Holds, releases and chains jobs, changes the limit of the region and the sizes of nodes, and rebalances. */
record WorkOperator(EngineWorld world, SimFleet fleet, JobOperator jobs, MixedWork work) {
    private static final Rebalancer REBALANCER = new Rebalancer(List.of(), new PluginChecks(List.of()));
    private static final List<RebalanceGoal> GOALS =
            List.of(RebalanceGoal.even(), RebalanceGoal.even("cpu"), RebalanceGoal.compact(), RebalanceGoal.repair());
    private static final int MOVES_MAX = 12;
    private static final long HOLD_MAX_MS = 10_000;

    void act(SeededRandom random) {
        List<Job> all = new ArrayList<>();
        world.view().forEachJob(job -> all.add(job.spec()));
        all.removeIf(job -> job.type().isOnEveryNode() || job.lineage().isParent());
        if (all.isEmpty()) {
            return;
        }
        Job job = random.of(all);
        switch (random.below(15)) {
            case 0, 1 -> {
                jobs.propose(new Command.HoldJob(job.key(), true));
                world.after(random.skewed(HOLD_MAX_MS), () -> jobs.propose(new Command.HoldJob(job.key(), false)));
            }
            case 2 -> jobs.propose(RegionLimits.put(Workload.LICENCES, random.between(1, 20)));
            case 3, 4 -> {
                SimClient client = random.of(fleet.clients());
                long amount = random.hits(600) ? random.between(0, 500) : 2_000;
                world.tell("operator", "gives " + client.nodeId() + " the bandwidth " + amount);
                client.offer(Workload.BANDWIDTH, amount);
            }
            case 5 -> jobs.propose(Rebalancer.cancel(world.view()));
            case 6 ->
                rebalance(
                        JobReferences.check(world.view(), job) == null
                                        && job.lineage().parentId().isEmpty()
                                ? RebalanceGoal.roomFor(job)
                                : RebalanceGoal.repair());
            case 7, 8, 9 -> submitBehind(job.key().namespace(), all, random);
            case 10, 11 -> random.of(fleet.clients()).misjudgeSize();
            default -> rebalance(random.of(GOALS));
        }
    }

    private void submitBehind(String namespace, List<Job> all, SeededRandom random) {
        Job drawn = work.job(0, random.hits(200) ? Workload.Kind.ALL_AT_ONCE : Workload.Kind.BATCH, random);
        Job job = drawn.toBuilder()
                .key(new JobKey(namespace, "behind-" + random.below(1_000_000)))
                .build();
        for (Job other : all) {
            if (other.type() == JobType.BATCH && other.key().namespace().equals(namespace) && random.hits(400)) {
                job = random.hits(600)
                        ? job.afterSuccessOf(other.key().id())
                        : job.afterEndOf(other.key().id());
            }
        }
        jobs.submit(job, "submits");
    }

    private void rebalance(RebalanceGoal goal) {
        List<Move> moves = REBALANCER.plan(world.view(), goal, MOVES_MAX).moves();
        WorkChecker.checkPlan(world.view(), moves, world.findings());
        if (!moves.isEmpty()) {
            jobs.propose(Rebalancer.queue(world.view(), moves));
        }
    }
}
