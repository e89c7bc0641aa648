package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.History;
import dev.steppe.model.retention.Retention;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.sim.Course;
import dev.steppe.sim.Fault;
import dev.steppe.sim.Scene;
import dev.steppe.sim.SeedOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The leader fails in each way after each single step of placing a service and updating it with a canary. */
class LeaderFaultSweepTest {
    private static final Setup SETUP = new Setup(
            1,
            Setup.CALM.network(),
            Setup.CALM.pace(),
            4 << 10,
            new Setup.Scheduling(2, 2, 1_000, Retention.DEFAULT),
            0,
            true,
            false);

    @Test
    @Tag("extended")
    void updateSucceedsWhereverTheLeaderFails() {
        EngineRun calm = CalmRuns.of(SETUP, 3);
        assertNull(play(calm).failure());
        SortedMap<String, Long> coverage = new TreeMap<>();
        for (Course.Point point : calm.world().course().reached()) {
            for (String fault : point.choices().subList(1, point.choices().size())) {
                SeedOutcome outcome = play(CalmRuns.of(SETUP, 3, new Scene.Reaction(point.name(), fault)));
                assertNull(outcome.failure(), fault + " of the " + point.name());
                outcome.coverage().forEach((mark, count) -> coverage.merge(mark, count, Long::sum));
            }
        }
        for (Step step : Step.values()) {
            assertTrue(coverage.getOrDefault("leader-failed-after-" + Findings.label(step), 0L) > 0, step.name());
        }
        assertTrue(coverage.getOrDefault("conflict-cut", 0L) > 0, "no log was truncated");
    }

    @Test
    void leaderThatMissedItsReelectionGivesNoNodeUp() {
        EngineRun run = CalmRuns.of(SETUP, 3);
        SeedOutcome outcome = run.play(() -> reelectUnnoticed(
                run.world(), () -> run.fleet().clients().forEach(client -> client.fallSilent(6_000, false))));
        assertNull(outcome.failure());
        assertEquals(0, outcome.coverage().get("node-expired"));
    }

    @Test
    void leaderThatMissedItsReelectionEnforcesNoDeadline() {
        EngineRun run = CalmRuns.of(SETUP, 3);
        EngineWorld world = run.world();
        JobKey key = RandomJobs.key(JobType.BATCH, 0);
        SeedOutcome outcome = run.play(() -> {
            run.jobs().submit(new RandomJobs(new SeededRandom(1)).plain(key, JobType.BATCH, 1, 100, 20_000));
            world.run(100);
            List<String> nodeIds =
                    List.of(world.view().allocationsOfJob(key).get(0).nodeId());
            Command drain = new Command.DrainNodes(nodeIds, DrainSpec.within(Duration.ofSeconds(2)));
            reelectUnnoticed(world, () -> world.propose(drain));
            world.run(3_000);
            Allocation row = world.view().allocationsOfJob(key).get(0);
            assertEquals(History.Transition.NONE, row.history().transition());
        });
        assertNull(outcome.failure());
    }

    @Test
    void leaderThatMissedItsReelectionCommitsNoPlanOfTheOldTerm() {
        EngineRun run = CalmRuns.of(SETUP, 3);
        EngineWorld world = run.world();
        SeedOutcome outcome = run.play(() -> {
            reelectUnnoticed(world, () -> {
                run.execute(new Fault.Stall(Fault.LEADER, "applier", 2_000));
                run.jobs().submit(service(0));
            });
            world.run(3_000);
        });
        assertNull(outcome.failure());
        assertEquals(1, outcome.coverage().get("entry-of-old-term"));
    }

    /**
     * Soon after {@code prelude}, the leader's apply agent hangs for 5 s, and its server is replaced and elected again.
     */
    private static void reelectUnnoticed(EngineWorld world, Runnable prelude) {
        // A server that has never followed would refuse to lead again while its state is behind.
        Objects.requireNonNull(world.leader()).transferLeadership(0);
        world.run(3_000);
        EngineServer first = Objects.requireNonNull(world.leader());
        prelude.run();
        world.run(1_200);
        world.group().inject(new Fault.Stall(first.memberId(), "apply", 5_000));
        first.transferLeadership(first.memberId() % Setup.SERVER_COUNT + 1);
        world.run(300);
        Objects.requireNonNull(world.leader()).transferLeadership(first.memberId());
        world.run(100);
        assertEquals(RaftStatus.Role.LEADER, first.node().status().role());
    }

    private static SeedOutcome play(EngineRun run) {
        return run.play(() -> {
            release(run, 0);
            release(run, 1);
        });
    }

    /** Submits a release until it is stored, and runs until it is stable. */
    private static void release(EngineRun run, int version) {
        EngineWorld world = run.world();
        Job job = service(version);
        for (int attempt = 0; attempt < 30 && !isStable(world, job); attempt++) {
            JobVersion stored = world.view().job(job.key());
            if (stored == null || !stored.spec().equals(job)) {
                run.jobs().submit(job);
            }
            world.run(1_000, () -> isStable(world, job));
        }
        JobVersion stable = world.view().stableVersion(job.key());
        assertEquals(job, stable == null ? null : stable.spec(), () -> String.join("\n", world.steps()));
    }

    private static boolean isStable(EngineWorld world, Job job) {
        JobVersion stable = world.view().stableVersion(job.key());
        return stable != null && stable.spec().equals(job);
    }

    private static Job service(int version) {
        Job job = new RandomJobs(new SeededRandom(1))
                .plain(RandomJobs.key(JobType.SERVICE, 0), JobType.SERVICE, 3, 100 + version, 0);
        NetworkAsk network = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 0, 0, "", false)));
        return job.withGroups(List.of(job.groups()
                .get(0)
                .withUpdate(new Update(2, 500, 5_000, 60_000, false).withCanary(1, true))
                .withNeeds(new GroupNeeds(network, List.of(), false, false))));
    }
}
