package dev.steppe.sim.engine;

import dev.steppe.fault.SeededRandom;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.sim.Script;
import dev.steppe.workload.Workload;
import java.util.ArrayList;
import java.util.List;

/** Draws holds and chains of jobs, and changes of the region's limit and of the sizes of nodes. */
record WorkGenerator(EngineRun run, Script script, SeededRandom random, MixedWork work) {
    private static final long HOLD_MAX_MS = 10_000;
    private static final long MISJUDGEMENT_MAX_MS = 15_000;

    void act() {
        List<Job> all = new ArrayList<>();
        run.world().view().forEachJob(job -> all.add(job.spec()));
        all.removeIf(job -> job.type().isOnEveryNode() || job.lineage().isParent());
        if (all.isEmpty()) {
            return;
        }
        Job job = random.of(all);
        String node = random.of(run.fleet().clients()).nodeId();
        script.act(
                switch (random.below(10)) {
                    case 0, 1 -> new Action.Hold(job.key(), random.skewed(HOLD_MAX_MS));
                    case 2 -> (Record) RegionLimits.put(Workload.LICENCES, random.between(1, 20));
                    case 3, 4 ->
                        new Action.Offer(node, Workload.BANDWIDTH, random.hits(600) ? random.between(0, 500) : 2_000);
                    case 5, 6, 7 -> new Action.Submit(behind(job.key().namespace(), all));
                    default -> misjudgement(node);
                });
    }

    private Record misjudgement(String node) {
        int permille = (int) random.between(100, 900);
        return new Action.Misjudge(node, permille, random.skewed(MISJUDGEMENT_MAX_MS), random.hits(400));
    }

    private Job behind(String namespace, List<Job> all) {
        Job drawn = work.job(0, random.hits(200) ? Workload.Kind.ALL_AT_ONCE : Workload.Kind.BATCH, random);
        Job job = drawn.withKey(new JobKey(namespace, "behind-" + random.below(1_000_000)));
        for (Job other : all) {
            if (other.type() == JobType.BATCH && other.key().namespace().equals(namespace) && random.hits(400)) {
                job = random.hits(600)
                        ? job.afterSuccessOf(other.key().id())
                        : job.afterEndOf(other.key().id());
            }
        }
        return job;
    }
}
