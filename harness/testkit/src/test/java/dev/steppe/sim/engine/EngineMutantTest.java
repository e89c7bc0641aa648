package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation of the engine finds every mistake of scheduling in the engine's {@code src/mutants}. */
class EngineMutantTest {
    private static final long FAULTS_MS = 40_000;
    private static final int SEEDS_MAX = 1_000;

    private static List<String> mutants() throws Exception {
        return Mutants.killedBy("sim.engine.EngineMutantTest.findsKnownMistakes");
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @Tag("extended")
    void findsKnownMistakes(String mutant) throws Exception {
        Object rule = Mutants.violatedRule(mutant, Search.class, Integer.toString(SEEDS_MAX));
        assertNotEquals("", rule, mutant + " survives " + SEEDS_MAX + " seeds");
    }

    /** The seeds of {@link EngineSimulation}, which would take longer to shrink a failure than to find it. */
    static final class Search {
        private Search() {}

        static String violatedRule(String lastSeed) {
            return Seeds.firstViolatedRule(List.of(EngineSimulation.BASIC), Long.parseLong(lastSeed), FAULTS_MS);
        }
    }

    /** A checker that excuses a case must still find the mistake that is most like it. */
    @ParameterizedTest
    @CsvSource({"EM12, PL10, update", "EM13, PL10, drain", "EM26, PL10, drain", "EM17, PL9, crash"})
    @Tag("extended")
    void findsTheMistakeBesideEachExemption(String mutant, String rule, String scene) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, EngineMutantTest.class, scene));
        assertEquals("", violatedRule(scene));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNHEALTHY", "CRASHES"})
    @Tag("extended")
    void findsABadSystemVersionThatSpreads(SimClient.Fate fate) throws Exception {
        assertEquals("PL10", Mutants.violatedRule("EM50", EngineMutantTest.class, "system " + fate));
        assertEquals("", violatedRule("system " + fate));
    }

    @ParameterizedTest
    @CsvSource({"EM51, PL19, batch", "EM52, PL23, join"})
    @Tag("campaign")
    void findsWhatDoesNotConverge(String mutant, String rule, String scene) throws Exception {
        assertEquals(rule, Mutants.violatedRule(mutant, EngineMutantTest.class, scene));
        assertEquals("", violatedRule(scene));
    }

    @Test
    @Tag("campaign")
    void findsAJobThatIsCollectedEarly() throws Exception {
        assertEquals("PL27", Mutants.violatedRule("EM60", EngineMutantTest.class, "budget"));
        assertEquals("", violatedRule("budget"));
    }

    @Test
    @Tag("campaign")
    void acceptsThatANewNodeLacksASysbatchJobThatWasEditedAfterItsEnd() {
        assertEquals("", violatedRule("edited sysbatch"));
    }

    /** Scenes, since every change of the generator gives a seed another history. */
    static String violatedRule(String scene) {
        EngineRun run = CalmRuns.of(3);
        Failure failure = run.play(() -> play(run, scene)).failure();
        return failure == null ? "" : failure.invariant();
    }

    private static void play(EngineRun run, String scene) {
        EngineWorld world = run.world();
        if (scene.startsWith("system ")) {
            run.jobs().submit(system(SimClient.Fate.WORKS.name()));
            world.run(3_000);
            run.jobs().submit(system(scene.substring("system ".length())));
            world.run(3_000);
            return;
        }
        if (scene.equals("batch")) {
            run.jobs().submit(plain(JobType.BATCH, 1, 100));
            world.run(1_000);
            return;
        }
        if (scene.equals("edited sysbatch")) {
            Job job = plain(JobType.SYSBATCH, 1, 100);
            run.jobs().submit(job);
            world.run(15_000);
            run.jobs().submit(job.withPriority(job.priority() + 1));
            world.run(3_000);
            run.fleet().add(CalmRuns.node("new"));
            world.run(3_000);
            return;
        }
        if (scene.equals("budget")) {
            Job stopped = service(100);
            run.jobs().submit(stopped);
            world.run(3_000);
            run.execute(new Action.LimitState(130));
            world.run(100);
            world.propose(new Command.StopJob(stopped.key()));
            world.run(15_000);
            return;
        }
        if (scene.equals("join")) {
            run.jobs().submit(system(SimClient.Fate.WORKS.name()));
            world.run(3_000);
            run.fleet().add(CalmRuns.node("new"));
            world.run(12_000);
            return;
        }
        Job job = service(100);
        run.jobs().submit(job);
        world.run(12_000); // Longer than a change of the job excuses a drain.
        Allocation first = world.view().allocationsOfJob(job.key()).get(0);
        switch (scene) {
            case "update" -> run.jobs().submit(service(101));
            case "drain" ->
                world.propose(
                        new Command.DrainNodes(List.of(first.nodeId()), DrainSpec.within(Duration.ofSeconds(30))));
            default -> {
                run.jobs().submit(service(101));
                world.run(10_000, () -> healthyUpdate(world, job).isPresent());
                Allocation healthy = healthyUpdate(world, job).orElseThrow();
                run.fleet().client(healthy.nodeId()).crash(healthy.id());
            }
        }
        world.run(5_000);
    }

    private static Optional<Allocation> healthyUpdate(EngineWorld world, Job job) {
        return world.view().allocationsOfJob(job.key()).stream()
                .filter(row -> row.origin().jobVersion() == 1 && row.status().health() == Allocation.Health.HEALTHY)
                .findFirst();
    }

    private static Job plain(JobType type, int count, int cpuMhz) {
        return new RandomJobs(new SeededRandom(1)).plain(RandomJobs.key(type, 0), type, count, cpuMhz, 0);
    }

    private static Job service(int cpuMhz) {
        Job job = plain(JobType.SERVICE, 4, cpuMhz);
        return job.withGroups(List.of(job.groups().get(0).withUpdate(new Update(2, 500, 5_000, 60_000, false))));
    }

    private static Job system(String fate) {
        Job job = plain(JobType.SYSTEM, 1, 100);
        TaskGroup web = job.groups().get(0).withUpdate(new Update(1, 500, 5_000, 60_000, true));
        Task task = web.tasks().get(0).withEnv(new TreeMap<>(Map.of(RandomJobs.FATE, fate)));
        return job.withGroups(List.of(web.withTasks(List.of(task))));
    }
}
