package dev.steppe.sim.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Move;
import dev.steppe.sim.Mutants;
import dev.steppe.sim.SeedOutcome.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each rule of moves finds a mistake, in a scene that is clean without it. Jobs begin on one node, and move to "to".
 */
class MoveMutantTest {
    @ParameterizedTest
    @CsvSource({
        "EM70, PL30, starts-first",
        "EM71, PL30, broken-target",
        "EM72, PL30, stops-first",
        "EM73, PL31, starts-first",
        "EM74, PL31, groups",
        "EM75, PL31, outage",
        "EM76, PL31, drain",
        "EM77, PL31, update",
        "EM78, PL32, stops-first",
        "EM79, PL33, stops-first",
        "EM80, PL33, broken-target",
        "EM81, PL33, broken-target",
        "EM82, PL34, starts-first",
        "EM83, PL13, waiting-job",
        "EM84, PL31, failing",
        "EM85, PL31, failing-member"
    })
    @Tag("extended")
    void findsMistakesOfMoves(String mutant, String rule, String scene) throws Exception {
        assertEquals("", violatedRule(scene));
        assertEquals(rule, Mutants.violatedRule(mutant, MoveMutantTest.class, scene));
    }

    @ParameterizedTest
    @ValueSource(strings = {"failing", "failing-member"})
    void updateWaitsWhileAnUpdatedReplicaIsFailing(String scene) {
        assertEquals("", violatedRule(scene));
    }

    /** Runs in the program of a mutant too. */
    static String violatedRule(String scene) {
        EngineRun run = CalmRuns.of(1);
        Failure failure = run.play(() -> new Scene(run).play(scene)).failure();
        return failure == null ? "" : failure.invariant();
    }

    private record Scene(EngineRun run) {
        private static final long HANG_MS = 8_000;

        void play(String name) {
            switch (name) {
                case "starts-first" -> move(start(Job.of("web", group("web", 2))));
                case "stops-first" -> move(start(Job.of("web", stoppingFirst(2))));
                case "outage" -> move(start(Job.of("web", stoppingFirst(1))));
                case "groups" -> move(start(Job.of("web", group("web", 1), group("api", 1))));
                case "broken-target" -> {
                    List<Allocation> rows = start(IntStream.range(0, 7)
                            .mapToObj(number -> Job.of("web-" + number, group("web", 1)))
                            .toArray(Job[]::new));
                    run.execute(new Action.Break("to", SimClient.Defect.UNHEALTHY, HANG_MS));
                    move(rows);
                }
                case "drain" -> {
                    moveSlowly(start(Job.of("web", group("web", 2))).subList(0, 1));
                    run.execute(new Action.Drain(List.of("node-0"), DrainSpec.within(Duration.ofMinutes(1))));
                }
                case "update" -> {
                    moveSlowly(start(Job.of("web", stoppingFirst(3))).subList(1, 2));
                    run.jobs().submit(Job.of("web", MixedWork.withEnv(stoppingFirst(3), "RELEASE", "2")));
                }
                case "failing" -> updateBesideFailing(Job.of("web", group("web", 3)));
                case "failing-member" ->
                    updateBesideFailing(
                            Job.of("web", group("web", 3)).withAllAtOnce(true).withMemberLoss(MemberLoss.RESTART));
                case "waiting-job" -> {
                    moveSlowly(start(Job.of("web", group("web", 3))));
                    run.jobs().submit(Job.of("wide", TaskGroup.of("web", 2, Task.of("main", "exec", 3_000, 100))));
                }
                default -> throw new IllegalArgumentException(name);
            }
            run.world().run(HANG_MS);
        }

        private static TaskGroup group(String name, int count) {
            GroupPolicies usual = GroupPolicies.OF_SERVICE;
            Migrate migrate = new Migrate(1, HealthSource.CHECKS, 500, 60_000);
            return TaskGroup.of(name, count, Task.of("main", "exec", 100, 100))
                    .withUpdate(new Update(1, 500, 60_000, 120_000, false))
                    .withPolicies(new GroupPolicies(usual.reschedule(), migrate, usual.disconnect(), 0, null));
        }

        private static TaskGroup stoppingFirst(int count) {
            return group("web", count).withMeta(new TreeMap<>(Map.of(SpecSettings.MOVE_STOPS_FIRST.key(), "true")));
        }

        /** Runs the jobs until they are healthy, lets the target join, and returns their allocations. */
        private List<Allocation> start(Job... jobs) {
            Stream.of(jobs).forEach(run.jobs()::submit);
            run.world().run(3_000);
            run.execute(new Action.Join(CalmRuns.node("to")));
            run.world().run(500);
            return run.world().view().liveAllocationsOn(0);
        }

        /** The first replica of the new version passes as healthy, but has a failing check. */
        private void updateBesideFailing(Job job) {
            start(job);
            run.jobs()
                    .submit(job.withGroups(
                            List.of(MixedWork.withEnv(job.groups().get(0), "RELEASE", "2"))));
            run.world()
                    .await(
                            () -> run.world().view().allocationsOfJob(job.key()).stream()
                                    .anyMatch(row -> row.origin().jobVersion() == 1
                                            && row.status().client() == ClientStatus.RUNNING),
                            "the update does not begin");
            run.execute(new Action.Falter(job.key(), "web", 0, HANG_MS));
        }

        private void move(List<Allocation> rows) {
            List<Move> moves = rows.stream()
                    .map(row -> new Move(row.slot(), row.nodeId(), "to"))
                    .toList();
            run.execute(new Action.Queue(moves, false, null));
        }

        /** Returns while the first successor hangs. */
        private void moveSlowly(List<Allocation> rows) {
            run.execute(new Action.Break("to", SimClient.Defect.HANGS, HANG_MS));
            move(rows);
            run.world().run(500);
        }
    }
}
