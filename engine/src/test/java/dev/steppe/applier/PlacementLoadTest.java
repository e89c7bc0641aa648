package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.leader.Lease;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Two planner threads against one applier: 20,000 allocations on 2,000 nodes. {@link LoadRegion} checks the invariants
 * after every entry, {@link LoadFixture} the result; the number of lost races depends on the threads, and is printed.
 */
final class PlacementLoadTest {
    private static final int PLANNER_COUNT = 2;

    @Test
    void placesAllWithPlannersInShardsOfTheirOwn() throws InterruptedException {
        LoadRegion region = run(PlannerConfig.DEFAULT.at(0, PLANNER_COUNT), PlannerConfig.DEFAULT.at(1, PLANNER_COUNT));
        System.out.println("load, own shards: " + region.counters());
    }

    @Test
    void placesAllWithPlannersThatWantTheSameNodes() throws InterruptedException {
        PlannerConfig whole = new PlannerConfig(Shard.WHOLE, 4_096, 16);
        LoadRegion region = run(whole, whole);
        System.out.println("load, same nodes: " + region.counters());
    }

    private static LoadRegion run(PlannerConfig... configs) throws InterruptedException {
        LoadRegion region = new LoadRegion(ApplierConfig.DEFAULT);
        LoadFixture.fill(region);
        Queue queue = new Queue(region);
        List<Thread> threads = new ArrayList<>();
        for (PlannerConfig config : configs) {
            Thread thread = new Thread(() -> queue.work(new Planner(config)), "planner");
            thread.setDaemon(true); // A failed check must end the test even if threads wait.
            threads.add(thread);
            thread.start();
        }
        queue.lead();
        for (Thread thread : threads) {
            thread.join();
        }
        LoadFixture.check(region);
        return region;
    }

    private record Offered(Plan plan, Consumer<PlanAnswer> onResponse) {}

    private record Concluded(Evaluation evaluation, Step.Conclude end) {}

    private record Job(Lease lease, boolean isEnd) {}

    /** Connects the leader's thread with the planners' threads. */
    private static final class Queue {
        private final LoadRegion region;
        private final LinkedBlockingQueue<Job> leases = new LinkedBlockingQueue<>();
        private final ConcurrentLinkedQueue<Offered> offers = new ConcurrentLinkedQueue<>();
        private final ConcurrentLinkedQueue<Concluded> conclusions = new ConcurrentLinkedQueue<>();
        private final AtomicReference<Throwable> failure = new AtomicReference<>();
        private int leasedCount;

        Queue(LoadRegion region) {
            this.region = region;
        }

        /** The leader's thread: runs until no evaluation is open, and every planner has its response. */
        void lead() {
            while (leasedCount > 0 || region.broker().trackedCount() > 0 || !region.isLogEmpty()) {
                assertNull(failure.get());
                Lease lease = region.lease();
                if (lease != null) {
                    leasedCount++;
                    leases.add(new Job(lease, false));
                }
                List<Offered> taken = new ArrayList<>();
                for (Offered offered = offers.poll(); offered != null; offered = offers.poll()) {
                    taken.add(offered);
                }
                region.listen();
                taken.forEach(offered -> region.offer(offered.plan(), offered.onResponse()));
                region.flush();
                for (Concluded concluded = conclusions.poll(); concluded != null; concluded = conclusions.poll()) {
                    leasedCount--;
                    region.conclude(concluded.evaluation(), concluded.end());
                }
                if (!region.applyNext() && taken.isEmpty()) {
                    Thread.onSpinWait();
                    passIfIdle();
                }
            }
            for (int i = 0; i < PLANNER_COUNT; i++) {
                leases.add(new Job(null, true));
            }
        }

        /**
         * An evaluation that lost five races in a row is leased again a minute later: advances the time if nothing else
         * is left.
         */
        private void passIfIdle() {
            long deadlineMs = region.broker().nextDeadlineMs();
            if (leasedCount == 0 && region.broker().readyCount() == 0 && deadlineMs != Long.MAX_VALUE) {
                region.pass(deadlineMs - region.nowMs());
            }
        }

        /** A planner's thread: works on one lease after the other. */
        void work(Planner planner) {
            try {
                for (Job job = leases.take(); !job.isEnd(); job = leases.take()) {
                    respond(planner, job.lease());
                }
            } catch (InterruptedException | RuntimeException | AssertionError e) {
                failure.set(e);
            }
        }

        private void respond(Planner planner, Lease lease) throws InterruptedException {
            EvaluationRun run = new EvaluationRun(planner, lease.evaluation(), lease.waitIndex());
            LinkedBlockingQueue<PlanAnswer> responses = new LinkedBlockingQueue<>();
            Step step = run.plan(region.view());
            while (!(step instanceof Step.Conclude)) {
                if (step instanceof Step.Submit submit) {
                    offers.add(new Offered(submit.plan(), responses::add));
                    step = LoadRegion.step(run, responses.take());
                } else {
                    Thread.onSpinWait();
                    step = run.plan(region.view());
                }
            }
            conclusions.add(new Concluded(lease.evaluation(), (Step.Conclude) step));
        }
    }
}
