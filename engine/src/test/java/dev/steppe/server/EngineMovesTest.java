package dev.steppe.server;

import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.EngineConfig;
import dev.steppe.api.Planning;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.placement.RebalanceGoal;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An engine adopts running work, and carries out moves. */
final class EngineMovesTest {
    private static final Job WEB = Job.of("web", TaskGroup.of("g", 6, task()));
    private static final List<Assignment> CROWDED =
            IntStream.range(0, 6).mapToObj(i -> Assignment.of(WEB, "g", i, "a")).toList();

    private ManualEngine manual;

    @BeforeEach
    void adopt(@TempDir Path directory) {
        manual = new ManualEngine(EngineConfig.builder().directory(directory));
        manual.register(node("a"), node("b"), node("c"));
        manual.must(manual.engine.adopt(CROWDED));
    }

    @AfterEach
    void close() {
        manual.close();
    }

    private List<Move> rebalance() {
        List<Move> moves = IntStream.range(0, 4)
                .mapToObj(i -> new Move(CROWDED.get(i).slot(), "a", i % 2 == 0 ? "b" : "c"))
                .toList();
        manual.must(manual.engine.rebalance(moves));
        return moves;
    }

    private String states() {
        return manual.engine.view().moves().stream()
                .map(move -> move.state().name().substring(0, 1))
                .collect(Collectors.joining());
    }

    @Test
    void leavesAdoptedWorkAloneAndPlacesWhatIsMissing() {
        List<Allocation> adopted = manual.live("web");
        manual.must(manual.engine.adopt(CROWDED));
        manual.submit(WEB);
        manual.must(manual.engine.adopt(List.of(Assignment.of(service("db", 2, task()), "g", 1, "c"))));
        manual.restart();
        IntStream.range(0, 20).forEach(second -> manual.pass(1_000));
        assertEquals(adopted, manual.live("web"));
        assertEquals(List.of("c", "a"), manual.nodesOf("db"));
        assertEquals(Optional.of(JobState.CONVERGED), manual.engine.state(WEB.key()));
    }

    @Test
    void adoptsNothingIfAnythingDoesNotFit() {
        List<Assignment> running = List.of(
                Assignment.of(service("fits", 1, task()), "g", 0, "b"),
                Assignment.of(service("db", 1, Task.of("run", "exec", 100, 7_500)), "g", 0, "a"));
        assertEquals(
                "db.g[0] does not fit on node a: it needs 7500 MiB of memory, and 7400 are left; correct the node or the job,"
                        + " or leave the work out",
                manual.refusal(manual.engine.adopt(running)));
        assertEquals(1, manual.engine.view().jobs().size());
    }

    @Test
    void adoptsMoreThanOneEntryHolds() {
        manual.register(Node.of("huge", "dc1", new Resources(1 << 24, 1 << 24, 1 << 24)));
        manual.must(manual.engine.adopt(IntStream.range(0, 3_000)
                .mapToObj(i -> Assignment.of(service("s" + i, 1, task()), "g", 0, "huge"))
                .toList()));
        assertEquals(3_000, manual.engine.view().allocationsOn("huge").size());
    }

    @Test
    void movesOneAtATimeAlsoUnderTheNextLeader() {
        assertEquals(
                Planning.of(List.of(node("a"), node("b"), node("c")), CROWDED)
                        .rebalance(RebalanceGoal.even(), 10)
                        .moves(),
                manual.done(manual.engine.planMoves(RebalanceGoal.even(), 10)).moves());
        List<Move> moves = rebalance();
        manual.pass(5_000);
        assertEquals("MWWW", states());
        assertTrue(manual.refusal(manual.engine.rebalance(moves.subList(1, 2)))
                .startsWith("3 earlier moves are still waiting"));
        manual.restart();
        for (String expected : List.of("DMWW", "DDMW", "DDDM", "DDDD")) {
            manual.start("web");
            assertEquals(expected, states());
        }
        assertEquals(List.of("a", "a", "b", "c", "b", "c"), manual.nodesOf("web"));
        assertTrue(manual.refusal(manual.engine.rebalance(moves)).endsWith("it is not on node a; plan again"));
    }

    @Test
    void movesAsManyAtOnceAsTheGroupAllows() {
        GroupPolicies three = new GroupPolicies(
                Reschedule.OF_SERVICE,
                new Migrate(3, HealthSource.CHECKS, 10_000, 300_000),
                Disconnect.DEFAULT,
                0,
                null);
        manual.submit(
                WEB.withGroups(List.of(WEB.groups().get(0).withPolicies(three).withUpdate(Update.NONE))));
        rebalance();
        assertEquals("MMMW", states());
    }

    @Test
    void skipsMovesThatAreNoLongerValidOrAreCanceled() {
        rebalance();
        manual.must(manual.engine.down("c"));
        manual.start("web");
        manual.must(manual.engine.cancelMoves());
        manual.start("web");
        assertEquals(
                List.of("", "node c refuses it (it takes no allocations)", "", "it was canceled"),
                manual.engine.view().moves().stream().map(MoveStatus::reason).toList());
        assertEquals(List.of("a", "a", "a", "a", "b", "b"), manual.nodesOf("web"));
    }
}
