package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome.Failure;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** PL22 finds each kind of needless eviction, for a port or a limit, on three nodes. */
class EvictionCheckerTest {
    @ParameterizedTest
    @CsvSource({"EM40, shutdown", "EM41, gang", "EM42, gang"})
    @Tag("campaign")
    void findsNeedlessEvictions(String mutant, String scene) throws Exception {
        assertEquals("PL22", Mutants.violatedRule(mutant, EvictionCheckerTest.class, scene));
        assertEquals("", violatedRule(scene));
    }

    @ParameterizedTest
    @CsvSource({"EM43, PL22", "EM44, PL24"})
    @Tag("extended")
    void findsMistakesInEvictingForALimit(String mutant, String rule) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, EvictionCheckerTest.class, "limit"));
        assertEquals("", violatedRule("limit"));
    }

    /** Runs in the program of a mutant too. */
    static String violatedRule(String scene) {
        EngineRun run = CalmRuns.of(3);
        Failure failure = run.play(() -> play(run, scene)).failure();
        return failure == null ? "" : failure.invariant();
    }

    private static void play(EngineRun run, String scene) {
        EngineWorld world = run.world();
        world.propose(new Command.SetSchedulerConfig(new SchedulerConfig(
                SchedulerConfig.Algorithm.BINPACK,
                new SchedulerConfig.Preemption(true, true, true, true),
                false,
                false,
                false)));
        if (scene.equals("limit")) {
            evictForLimit(run);
            return;
        }
        Job single = service(1, 1);
        run.jobs().submit(single);
        run.jobs().submit(service(4, 2).withAllAtOnce(true));
        world.run(3_000);
        if (scene.equals("shutdown")) {
            String nodeId = world.view().allocationsOfJob(single.key()).get(0).nodeId();
            run.fleet().client(nodeId).fallSilent(SimClient.FOR_EVER, true);
            world.propose(new Command.StopJob(single.key()));
            world.run(200);
        }
        run.jobs().submit(service(2, scene.equals("gang") ? 2 : 1));
        world.run(1_000);
    }

    /** Of three holders, one is shutting down on a silent node. The newcomer needs its part and one more. */
    private static void evictForLimit(EngineRun run) {
        EngineWorld world = run.world();
        world.propose(RegionLimits.put(Scarcity.LIMIT, 3));
        world.run(100);
        Job stopped = seated(1, 1, 4_000, 1);
        run.jobs().submit(stopped);
        run.jobs().submit(seated(4, 2, 100, 1));
        world.run(3_000);
        String nodeId = world.view().allocationsOfJob(stopped.key()).get(0).nodeId();
        run.fleet().client(nodeId).fallSilent(2_000, false);
        world.propose(new Command.StopJob(stopped.key()));
        world.run(200);
        run.jobs().submit(seated(2, 1, 100, 2));
        world.run(4_000);
    }

    private static Job seated(int number, int count, int cpuMhz, int seatCount) {
        Job job = new RandomJobs(new SeededRandom(1))
                .plain(RandomJobs.key(JobType.SERVICE, number), JobType.SERVICE, count, cpuMhz, 0);
        return job.withGroups(List.of(Scarcity.SEATS.requestedBy(job.groups().get(0), seatCount)));
    }

    /** The numbers 1 and 4 have a low priority, and 2 a high one. */
    private static Job service(int number, int count) {
        Job job = new RandomJobs(new SeededRandom(1))
                .plain(RandomJobs.key(JobType.SERVICE, number), JobType.SERVICE, count, 100, 0);
        NetworkAsk port = new NetworkAsk("", List.of(new NetworkAsk.Port("static", 8_080, 0, "", false)));
        return job.withGroups(List.of(job.groups().get(0).withNeeds(new GroupNeeds(port, List.of(), false, false))));
    }
}
