package dev.steppe.feasible;

import static dev.steppe.feasible.FeasibleWorld.constraint;
import static dev.steppe.feasible.FeasibleWorld.equipment;
import static dev.steppe.feasible.FeasibleWorld.group;
import static dev.steppe.feasible.FeasibleWorld.job;
import static dev.steppe.feasible.FeasibleWorld.node;
import static dev.steppe.model.reason.ReasonTexts.textsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.steppe.effort.ScaledTries;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class FleetFeasibilityTest {
    /** More than two pages. */
    private static final int NODES = 600;

    /** With a check of an embedder, a survey reads every node. */
    private static final FeasibilityCheck ACCEPTS_ALL = (node, job, group) -> null;

    @Property(tries = 3)
    @ScaledTries
    void countsCohortsLikeSingleNodesWhileTheFleetChanges(@ForAll long seed) {
        Random random = new Random(seed);
        StateStore store = new StateStore();
        FeasibilityMemo lasting = new FeasibilityMemo(8, List.of());
        for (int index = 1; index <= 40; index++) {
            for (int i = index == 1 ? 2 * NODES : random.nextInt(3); i > 0; i--) {
                store.tx().putNode(anyNode(random), random.nextInt(8) == 0 ? NodeStatus.DOWN : NodeStatus.READY, index);
            }
            StateView view = store.commit(index, index);
            TaskGroup group = group("g", anyConstraint(random), anyConstraint(random));
            Job job = job("j", List.of(anyConstraint(random)), group);

            assertEquals(
                    report(new FeasibilityMemo(1, List.of(ACCEPTS_ALL)).of(job, group, view)),
                    report(lasting.of(job, group, view)));
        }
    }

    @Test
    void keepsOnlyTheLatestSurveys() {
        StateView view = new FeasibleWorld().with(node("n0", Map.of())).view();
        FeasibilityMemo memo = new FeasibilityMemo(1_000, List.of());
        FleetFeasibility first = pinnedTo("n0", memo, view);
        assertSame(first, pinnedTo("n0", memo, view));

        for (int i = 1; i < 100; i++) {
            assertEquals(1, pinnedTo("n" + i, memo, view).refusals().count());
        }

        assertNotSame(first, pinnedTo("n0", memo, view));
    }

    private static FleetFeasibility pinnedTo(String id, FeasibilityMemo memo, StateView view) {
        TaskGroup group = group("g", constraint("${node.unique.id}", "=", id));
        return memo.of(job("j", List.of(), group), group, view).survey();
    }

    private static List<Object> report(GroupFeasibility group) {
        FilteredNodes filtered = group.refusals();
        return List.of(
                Arrays.toString(filtered.admitted()),
                textsOf(filtered.byReason()),
                filtered.byClass(),
                filtered.admittedByClass(place -> place % 2 == 0),
                group.survey().candidateCount(),
                group.survey().poolNodeCount(),
                group.survey().availableIn(),
                ClassVerdicts.of(List.of(group), number -> "class " + number));
    }

    private static Node anyNode(Random random) {
        Map<String, String> attributes = Map.of(
                "rack",
                "r" + random.nextInt(3),
                "serial",
                "s" + random.nextInt(20),
                "unique.slot",
                "" + random.nextInt(30));
        Map<String, Boolean> drivers = Map.of("exec", random.nextInt(10) > 0);
        return node("n" + random.nextInt(NODES), attributes, equipment(drivers, List.of(), List.of(NodeNetwork.HOST)))
                .toBuilder()
                .datacenter("dc" + random.nextInt(2))
                .nodeClass(List.of("", "small", "large").get(random.nextInt(3)))
                .nodePool(random.nextInt(5) == 0 ? "other" : Job.DEFAULT_POOL)
                .build();
    }

    private static Constraint anyConstraint(Random random) {
        String operator = random.nextBoolean() ? "=" : "!=";
        return switch (random.nextInt(8)) {
            case 0 -> constraint("${node.unique.id}", operator, "n" + random.nextInt(NODES));
            case 1 -> constraint("${attr.unique.slot}", operator, "" + random.nextInt(30));
            case 2 -> constraint("${node.class}", operator, "small");
            default -> constraint("${attr.rack}", "!=", "r" + random.nextInt(4));
        };
    }
}
